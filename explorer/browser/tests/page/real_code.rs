//! Tests the page on real code, whose steps an adapter executes.

use quorate_browser::{Explorer, run_program, with_browser};

use crate::{assert_no_errors, open_trace, step, texts};

const ADAPTER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/small_raft_adapter.py");

#[test]
fn a_counterexample_of_real_code_has_its_logs_and_other_steps() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("found.json").display().to_string();
        let adapter = ["--", "python3", ADAPTER, "truncates-always"];
        run_program(
            &[&["check", "--set", "crashes=0", "--save", &file][..], &adapter].concat(),
            folder.path(),
        );
        let explorer = Explorer::start(&[&[&*file][..], &adapter].concat());
        open_trace(browser, &explorer).await;
        let headline = browser.text("h1").await;
        assert!(headline.contains("the entry 1, which is on only S2; S3"), "{headline}");
        assert!(browser.text(".marked-steps").await.contains("In step 6, S3 removed the entry"));
        let headings = texts(browser, "h2").await;
        assert!(headings.iter().any(|heading| heading.starts_with("Logs")), "{headings:?}");

        browser.click("#row-4").await;
        browser.until("document.querySelectorAll('.next li').length > 2").await;
        browser.js("document.querySelector('.next button:not(:has(.badge))').click()").await;
        browser
            .until("document.querySelector('.tab.on')?.textContent.includes('Branch 1') ?? false")
            .await;
        assert_eq!(step(browser).await, "5");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_server_within_a_step_can_crash_or_finish_its_sync() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("found.json").display().to_string();
        let script = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../tests/implementations/adapters/send_before_sync.py"
        );
        let adapter = ["--", "python3", "-B", script];
        run_program(
            &[&["check", "--set", "heartbeats=0", "--save", &file][..], &adapter].concat(),
            folder.path(),
        );
        let explorer = Explorer::start(&[&[&*file][..], &adapter].concat());
        open_trace(browser, &explorer).await;
        browser
            .until("document.body.textContent.includes('within its step: after sending Ack')")
            .await;
        browser.click("#row-2").await;
        browser
            .until("document.querySelector('.next')?.textContent.includes('syncs') ?? false")
            .await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_difference_from_the_model_opens_without_its_adapter() {
    crate::on_trace(&["drive", "raft", "--bug", "vote-not-persisted"], async |browser, _| {
        assert_eq!(browser.text("h1").await, "The servers differ from the model in step 3.");
        assert!(browser.text(".verdict .statement").await.contains("voted_for"));
        crate::readability::assert_readable(browser, "a difference").await;
    });
}

#[test]
fn a_design_has_the_names_of_its_roles_and_other_steps() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("found.json").display().to_string();
        let design = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/designs/saga.py");
        run_program(&["check", design, "--bug", "no-tombstone", "--save", &file], folder.path());
        let explorer = Explorer::start(&[&file, design]);
        open_trace(browser, &explorer).await;
        assert!(browser.text("body").await.contains("chooses Status.RESERVED"));
        browser.click("#row-1").await;
        browser.until("document.querySelector('.next')?.textContent.includes('service2 receives') ?? false").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
