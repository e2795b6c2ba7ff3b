//! Estimates of means, with their margins of error.

/// Estimated mean of a quantity over many runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// Mean of the values of all runs.
    pub mean: f64,
    /// Margin of error: with a confidence of 95 %, the true mean differs from `mean` by no more than this.
    /// `None` after a single run, because one value does not show how much the runs vary.
    pub margin: Option<f64>,
    /// Smallest value of any run.
    pub least: f64,
    /// Largest value of any run.
    pub most: f64,
}

/// Mean and variance of the values of all runs. They are updated after each run by Welford's method. A plain
/// sum of squares would lose precision, because the variance is a small difference of large numbers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sum {
    count: u32,
    mean: f64,
    /// Sum of the squared distances from the mean.
    squares: f64,
    least: f64,
    most: f64,
}

impl Default for Sum {
    fn default() -> Self {
        Sum { count: 0, mean: 0.0, squares: 0.0, least: f64::INFINITY, most: f64::NEG_INFINITY }
    }
}

impl Sum {
    pub(super) fn add(&mut self, number: f64) {
        self.count += 1;
        let distance = number - self.mean;
        self.mean += distance / f64::from(self.count);
        self.squares += distance * (number - self.mean);
        self.least = self.least.min(number);
        self.most = self.most.max(number);
    }

    /// Returns the estimated mean; `None` before the first run.
    pub(super) fn estimate(&self) -> Option<Estimate> {
        let Sum { count, mean, squares, least, most } = *self;
        let freedom = count.checked_sub(1)?;
        let error = || (squares / f64::from(freedom) / f64::from(count)).sqrt();
        let margin = (freedom > 0).then(|| student(freedom) * error());
        Some(Estimate { mean, margin, least, most })
    }
}

/// 97.5 % quantiles of Student's t distribution, for 1 to 30 degrees of freedom.
const STUDENT: [f64; 30] = [
    12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.160,
    2.145, 2.131, 2.120, 2.110, 2.101, 2.093, 2.086, 2.080, 2.074, 2.069, 2.064, 2.060, 2.056,
    2.052, 2.048, 2.045, 2.042,
];

/// Returns the margin of error of an estimated mean, as a multiple of its standard error. `freedom` is the
/// number of degrees of freedom, which is one less than the number of runs.
fn student(freedom: u32) -> f64 {
    let known = STUDENT.get(freedom as usize - 1).copied();
    // For more than 30 degrees of freedom, approximates the quantile by the first terms of its expansion
    // around the normal distribution.
    known.unwrap_or_else(|| 1.960 + 2.372 / f64::from(freedom) + 2.82 / f64::from(freedom).powi(2))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sum(numbers: &[f64]) -> Sum {
        let mut sum = Sum::default();
        numbers.iter().for_each(|number| sum.add(*number));
        sum
    }

    #[test]
    fn the_margin_of_a_mean_follows_from_students_t_distribution() {
        assert_eq!(sum(&[]).estimate(), None);
        let one = sum(&[7.0]).estimate().expect("a mean");
        assert_eq!(one, Estimate { mean: 7.0, margin: None, least: 7.0, most: 7.0 });
        // These nine numbers have a standard deviation of 1, and their mean has a standard error of 1/3.
        let nine = sum(&[9.0, 9.0, 9.0, 9.0, 10.0, 11.0, 11.0, 11.0, 11.0]).estimate();
        let nine = nine.expect("a mean");
        assert_eq!((nine.mean, nine.least, nine.most), (10.0, 9.0, 11.0));
        assert!((nine.margin.expect("a margin") - 2.306 / 3.0).abs() < 1e-9, "{nine:?}");
    }

    #[test]
    fn quantiles_are_approximated_beyond_the_end_of_the_table() {
        for (freedom, known) in [(40, 2.021), (60, 2.000), (120, 1.980), (1_000_000, 1.960)] {
            assert!((student(freedom) - known).abs() < 1e-3, "{freedom}: {}", student(freedom));
        }
        assert!(student(30) > student(31));
    }
}
