//! Finds the strongly connected components of a graph, by Tarjan's algorithm without recursion.

const UNSEEN: u32 = u32::MAX;

/// The strongly connected components of a graph. No edge leads to a component with a higher index.
pub struct Components {
    /// Index of each node's component.
    pub of: Vec<u32>,
    /// All nodes, sorted by their components.
    nodes: Vec<u32>,
}

impl Components {
    /// Finds the components of a graph with `count` nodes. `successors` returns the ends of a node's edges.
    pub fn new<I: Iterator<Item = u32>>(count: usize, successors: impl Fn(u32) -> I) -> Self {
        let (mut of, mut nodes) = (vec![UNSEEN; count], Vec::with_capacity(count));
        let (mut lowest, mut components) = (vec![UNSEEN; count], 0);
        // Nodes that were visited and have no component yet. The position of a node here serves as its number.
        let mut open: Vec<u32> = Vec::new();
        let mut path = Vec::new();
        for root in 0..count as u32 {
            let mut entered = Some(root).filter(|root| lowest[*root as usize] == UNSEEN);
            loop {
                if let Some(node) = entered.take() {
                    lowest[node as usize] = open.len() as u32;
                    path.push((node as usize, open.len(), successors(node)));
                    open.push(node);
                }
                let Some((node, position, rest)) = path.last_mut() else { break };
                let (node, position) = (*node, *position);
                match rest.next().map(|next| next as usize) {
                    Some(next) if lowest[next] == UNSEEN => entered = Some(next as u32),
                    Some(next) if of[next] == UNSEEN => {
                        lowest[node] = lowest[node].min(lowest[next])
                    }
                    Some(_) => {}
                    None if lowest[node] as usize == position => {
                        open[position..]
                            .iter()
                            .for_each(|member| of[*member as usize] = components);
                        nodes.extend(open.drain(position..));
                        components += 1;
                        path.pop();
                    }
                    None => {
                        path.pop();
                        let parent = path.last().map_or(node, |(parent, ..)| *parent);
                        lowest[parent] = lowest[parent].min(lowest[node]);
                    }
                }
            }
        }
        Components { of, nodes }
    }

    /// Iterates over the nodes of each component. A component comes after all others that it can reach.
    pub fn iter(&self) -> impl Iterator<Item = &[u32]> {
        self.nodes.chunk_by(|one, other| self.are_together(*one, *other))
    }

    /// Whether each of two nodes can be reached from the other.
    pub fn are_together(&self, one: u32, other: u32) -> bool {
        self.of[one as usize] == self.of[other as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::Components;

    #[test]
    fn components_agree_with_the_transitive_closure() {
        for seed in 0..500 {
            let mut random = fastrand::Rng::with_seed(seed);
            let edges: [u8; 8] =
                std::array::from_fn(|_| random.u8(..) & random.u8(..) & random.u8(..));
            let members = |set: u8| (0..8).filter(move |node| set >> node & 1 == 1);
            let grow = |set| members(set).fold(set, |all, node| all | edges[node as usize]);
            let reaches =
                |from: u32, to: u32| (0..8).fold(1 << from, |set, _| grow(set)) >> to & 1 == 1;
            let found = Components::new(8, |node| members(edges[node as usize]));
            for (a, b) in (0..64).map(|pair| (pair / 8, pair % 8)) {
                assert_eq!(found.are_together(a, b), reaches(a, b) && reaches(b, a), "seed {seed}");
                assert!(
                    !reaches(a, b) || found.of[a as usize] >= found.of[b as usize],
                    "seed {seed}"
                );
            }
        }
    }
}
