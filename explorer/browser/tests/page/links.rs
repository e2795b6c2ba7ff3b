//! Tests links that contain a path. A link must open its path again, or name the step that is now impossible.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::{assert_no_errors, open_trace, save_counterexample, step};

#[test]
fn a_shared_link_opens_its_path_or_names_the_impossible_step() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = save_counterexample(folder.path(), &crate::SEEDED);
        let explorer = Explorer::start(&[&file]);
        open_trace(browser, &explorer).await;
        browser.click("#row-5").await;
        let link = share(browser).await;
        assert!(link.starts_with(&explorer.page("#/path/")), "{link}");
        assert_no_errors(browser, explorer.address(), None).await;

        browser.goto(&link).await;
        browser.until("document.querySelector('.row.now') !== null").await;
        assert_eq!(step(browser).await, "5");
        assert_eq!(browser.text("h1").await, crate::VERDICT);
        browser.client().refresh().await.expect("it loads again");
        browser.until("document.querySelector('.row.now')?.id === 'row-5'").await;
        assert_no_errors(browser, explorer.address(), None).await;

        let stale = changed(browser, &link, "link.fingerprints[3] = '0'.repeat(32)").await;
        assert_refused(browser, &stale, &["stale", "step 4"]).await;
        let other =
            changed(browser, &link, "link.path.splice(2, 1); link.fingerprints.splice(2, 1)");
        assert_refused(browser, &other.await, &["stale", "step"]).await;
        let unknown = changed(browser, &link, "link.bug = 'vote-not-persistd'").await;
        assert_refused(browser, &unknown, &["vote-not-persistd"]).await;
        assert_refused(browser, &link[..link.len() - 40], &["damaged"]).await;
        assert_no_errors(browser, explorer.address(), Some("Failed to load resource")).await;
    });
}

/// Opens the dialog for sharing, and returns the link in it.
async fn share(browser: &Browser) -> String {
    browser.click(".tools .text-button").await;
    browser.until("document.querySelector('.share input')?.value.length > 0").await;
    let link = browser.js("document.querySelector('.share input').value").await;
    let about = browser.text(".dialog-body").await;
    assert!(about.contains("on this machine only") && about.contains("--report"), "{about}");
    let height = browser.js("document.querySelector('.share .text-button').offsetHeight").await;
    assert!(height.as_u64() < Some(36), "the button has one line: {height}");
    browser.click("dialog [aria-label=Close]").await;
    link.as_str().expect("a text").to_owned()
}

/// Edits the content of a link, and compresses it again as the page does.
async fn changed(browser: &Browser, link: &str, edit: &str) -> String {
    let script = format!(
        "(async () => {{
            const {{ decode, encode }} = await import('/common/links.js');
            const [before, rest] = '{link}'.split('#/path/');
            const [code, query] = rest.split('?');
            const link = await decode(code);
            {edit};
            return `${{before}}#/path/${{await encode(link)}}?${{query}}`;
        }})()"
    );
    browser.js(&script).await.as_str().expect("a text").to_owned()
}

async fn assert_refused(browser: &Browser, link: &str, said: &[&str]) {
    browser.goto(link).await;
    let text = browser.text("[role=alert]").await;
    for part in said {
        assert!(text.contains(part), "{part} is not in: {text}");
    }
}
