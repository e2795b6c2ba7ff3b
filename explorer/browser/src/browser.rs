//! Controls a Chromium browser through its driver.

use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use base64::Engine;
use fantoccini::elements::Element;
use fantoccini::key::Key;
use fantoccini::wd::WebDriverCompatibleCommand;
use fantoccini::{Client, ClientBuilder, Locator};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};
use tempfile::TempDir;

/// Error of a WebDriver command.
pub type Failure = fantoccini::error::CmdError;

/// Time after which waiting for the page fails. A busy machine needs less, so only a mistake in the page
/// leads to this failure.
const MOST_WAIT: Duration = Duration::from_secs(90);

/// Time between two looks at a page that a test waits for. Most changes show within a frame or two.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// JavaScript function that cancels the next click unless it hits an element that a CSS selector finds.
/// Afterwards, `endWatchingClick()` returns whether the click was cancelled, once the page has heard of a new URL.
const WATCH_CLICK: &str = "(selector) => {
    let hasMissed = false;
    const watch = (event) => {
        hasMissed = event.target.closest(selector) === null;
        if (hasMissed) { event.preventDefault(); event.stopImmediatePropagation(); }
    };
    addEventListener('click', watch, { capture: true, once: true });
    window.endWatchingClick = () => {
        removeEventListener('click', watch, true);
        return new Promise((done) => setTimeout(done, 0, hasMissed));
    };
}";

/// JavaScript expression: whether the page that is shown is that of the URL, and not the one that it will replace.
const IS_SETTLED: &str = "document.querySelector('#app[aria-busy=true]') === null";

/// A browser with one window.
pub struct Browser {
    client: Client,
    driver: Driver,
    downloads: TempDir,
}

/// Chromium without its user interface, which would take longer to start than many tests take to run.
const CHROMIUM: &str = "chromium-headless-shell";

/// Finds a program on the `PATH`.
fn installed(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).map(|folder| folder.join(name)).find(|file| file.is_file())
}

/// Names the program that is not installed, if one is missing.
pub(crate) fn missing() -> Option<&'static str> {
    ["chromedriver", CHROMIUM].into_iter().find(|name| installed(name).is_none())
}

/// Runs the driver until standard input closes, which also happens if the tests are killed. Then ends its whole
/// process group, because the driver ends only the script that has started the browser.
const SUPERVISOR: &str = r#"chromedriver "$@" & exec >&-; read -r _; kill -KILL 0"#;

/// The process that runs [`SUPERVISOR`].
struct Driver(Child);

impl Drop for Driver {
    fn drop(&mut self) {
        drop(self.0.stdin.take());
        let _ = self.0.wait();
    }
}

/// A command that Chromium's driver adds to WebDriver.
#[derive(Debug)]
struct Extra {
    path: &'static str,
    body: Value,
}

impl WebDriverCompatibleCommand for Extra {
    fn endpoint(
        &self,
        base: &url::Url,
        session: Option<&str>,
    ) -> Result<url::Url, url::ParseError> {
        base.join(&format!("session/{}/{}", session.unwrap_or_default(), self.path))
    }

    fn method_and_body(&self, _: &url::Url) -> (http::Method, Option<String>) {
        (http::Method::POST, Some(self.body.to_string()))
    }
}

impl Browser {
    /// Starts the driver and its browser.
    pub(crate) async fn start() -> Browser {
        let downloads = tempfile::tempdir().expect("a folder");
        let (driver, port) = start_driver().await;
        let mut arguments = vec!["--disable-gpu", "--hide-scrollbars"];
        // Chromium's sandbox does not work for the user root, and containers run everything as root.
        arguments.extend(["--no-sandbox", "--disable-dev-shm-usage", "--force-color-profile=srgb"]);
        let options = json!({
            "goog:chromeOptions": {
                "binary": installed(CHROMIUM),
                "args": arguments,
            },
            "timeouts": { "script": 300_000, "pageLoad": 300_000 },
            "goog:loggingPrefs": { "browser": "ALL", "performance": "ALL" },
        });
        let mut builder = ClientBuilder::new(HttpConnector::new());
        builder.capabilities(options.as_object().expect("an object").clone());
        let client = builder.connect(&format!("http://127.0.0.1:{port}")).await.expect("a session");
        let browser = Browser { client, driver, downloads };
        let saving = json!({"behavior": "allow", "downloadPath": browser.downloads()});
        browser.devtools("Browser.setDownloadBehavior", saving).await;
        browser.size(1440, 900).await;
        browser.theme("light").await;
        browser
    }

    pub(crate) async fn close(self) {
        let _ = self.client.close().await;
        drop(self.driver);
    }

    /// Returns the WebDriver client, for commands that [`Browser`] lacks.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Returns the folder that receives the downloads of the page.
    pub fn downloads(&self) -> &Path {
        self.downloads.path()
    }

    /// Opens a URL. An empty page is opened first, because the browser would not reload the current page if only
    /// the part behind `#` changed.
    pub async fn goto(&self, address: &str) {
        self.client.goto("about:blank").await.expect("an empty page");
        self.client.goto(address).await.expect("the page opens");
    }

    /// Sets the width and height of the visible page, in CSS pixels.
    pub async fn size(&self, width: u32, height: u32) {
        let metrics =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        self.devtools("Emulation.setDeviceMetricsOverride", metrics).await;
        self.next_frame().await;
    }

    /// Waits until a frame has been drawn. Only then does a chart or a diagram know its new size.
    pub async fn next_frame(&self) {
        self.js("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
            .await;
    }

    /// Sets the colour scheme that the page sees as the system's preference: `dark` or `light`.
    pub async fn theme(&self, scheme: &str) {
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        self.devtools("Emulation.setEmulatedMedia", features).await;
    }

    async fn devtools(&self, command: &str, parameters: Value) -> Value {
        let body = json!({"cmd": command, "params": parameters});
        let extra = Extra { path: "goog/cdp/execute", body };
        self.client.issue_cmd(extra).await.expect("the browser executes the DevTools command")
    }

    /// Evaluates a JavaScript expression on the page and returns its value. If the value is a promise,
    /// waits for its result.
    ///
    /// # Panics
    /// The expression throws an exception.
    pub async fn js(&self, expression: &str) -> Value {
        let script = format!(
            "const done = arguments[arguments.length - 1];\
             (async () => ({expression}))().then(\
               (value) => done({{value: value === undefined ? null : value}}),\
               (error) => done({{error: String(error && error.stack || error)}}));"
        );
        let answer = self.client.execute_async(&script, Vec::new()).await.expect("a script runs");
        assert!(answer["error"].is_null(), "{expression}\n{}", answer["error"]);
        answer["value"].clone()
    }

    /// Waits until a JavaScript expression is true.
    ///
    /// # Panics
    /// The expression does not become true in time.
    pub async fn until(&self, expression: &str) {
        let began = Instant::now();
        while self.js(expression).await != json!(true) {
            if began.elapsed() > MOST_WAIT {
                let text = self.js("document.body.innerText.slice(0, 1500)").await;
                panic!("not true within {MOST_WAIT:?}: {expression}; the page shows: {text}");
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// Waits for the element that a CSS selector finds, and clicks it. The driver clicks a position, so it
    /// misses an element that moves at that moment. Such a click is cancelled and repeated. If the click leads to
    /// another URL, waits for its page, because the previous page may have the same elements.
    ///
    /// # Panics
    /// The element does not appear, another element covers it, or every click misses it.
    pub async fn click(&self, selector: &str) {
        let began = Instant::now();
        loop {
            let element = self.element(selector).await;
            self.js(&format!("({WATCH_CLICK})({})", json!(selector))).await;
            element.click().await.unwrap_or_else(|error| panic!("{selector}: {error}"));
            if self.js("window.endWatchingClick?.()").await != json!(true) {
                return self.until(IS_SETTLED).await;
            }
            assert!(began.elapsed() < MOST_WAIT, "{selector}: every click missed the element");
        }
    }

    /// Waits for the element that a CSS selector finds, and returns its visible text.
    ///
    /// # Panics
    /// The element does not appear.
    pub async fn text(&self, selector: &str) -> String {
        self.element(selector)
            .await
            .text()
            .await
            .expect("the driver returns the text of the element")
    }

    async fn element(&self, selector: &str) -> Element {
        let wait = self.client.wait().at_most(MOST_WAIT).every(LOOK_EVERY);
        let element = wait.for_element(Locator::Css(selector)).await;
        element.unwrap_or_else(|error| panic!("{selector}: {error}"))
    }

    /// Types characters into the element that has the focus.
    ///
    /// # Panics
    /// The element does not accept keys.
    pub async fn keys(&self, keys: &str) {
        let focused = self.client.active_element().await.expect("an element has the focus");
        focused.send_keys(keys).await.expect("the element accepts keys");
    }

    /// Presses a key that produces no character, such as Tab.
    pub async fn key(&self, key: Key) {
        self.keys(&String::from(char::from(key))).await;
    }

    /// Returns the errors that the console has reported since the previous call.
    pub async fn errors(&self) -> Vec<String> {
        let entries = self.log("browser").await;
        let severe = entries.iter().filter(|entry| entry["level"] == "SEVERE");
        severe.map(|entry| entry["message"].as_str().unwrap_or_default().to_owned()).collect()
    }

    /// Returns the URLs that the page has requested since the previous call.
    pub async fn requests(&self) -> Vec<String> {
        let entries = self.log("performance").await;
        let messages = entries.iter().filter_map(|entry| {
            serde_json::from_str::<Value>(entry["message"].as_str().unwrap_or_default()).ok()
        });
        let sent = messages.filter(|one| one["message"]["method"] == "Network.requestWillBeSent");
        let address =
            |one: Value| one["message"]["params"]["request"]["url"].as_str().map(str::to_owned);
        sent.filter_map(address).collect()
    }

    async fn log(&self, kind: &str) -> Vec<Value> {
        let extra = Extra { path: "se/log", body: json!({ "type": kind }) };
        let answer = self.client.issue_cmd(extra).await.expect("a log");
        answer.as_array().cloned().unwrap_or_default()
    }

    /// Takes a screenshot of the visible page, as PNG.
    pub async fn picture(&self) -> Vec<u8> {
        let shot = self.devtools("Page.captureScreenshot", json!({"format": "png"})).await;
        let text = shot["data"].as_str().expect("a picture");
        base64::engine::general_purpose::STANDARD.decode(text).expect("base64")
    }

    /// Saves a screenshot after a test has failed, and prints its path.
    pub(crate) async fn leave_picture(&self) {
        if let Ok(picture) = self.client.screenshot().await {
            let path = std::env::temp_dir().join("quorate-browser-failure.png");
            if std::fs::write(&path, picture).is_ok() {
                eprintln!("screenshot of the page at the failure of the test: {}", path.display());
            }
        }
    }

    /// Waits for a download whose name has this extension, and returns its path.
    ///
    /// # Panics
    /// No such file arrives in time.
    pub async fn downloaded(&self, ending: &str) -> PathBuf {
        let began = Instant::now();
        loop {
            let entries = std::fs::read_dir(self.downloads()).expect("a folder").flatten();
            let paths: Vec<_> = entries.map(|entry| entry.path()).collect();
            let has = |path: &&PathBuf, ending: &str| {
                path.extension().is_some_and(|extension| extension == ending)
            };
            // Chromium writes a download into a file `*.crdownload` first. An empty file with the final
            // name may exist beside it.
            let is_whole = !paths.iter().any(|path| has(&path, "crdownload"));
            let found = paths.iter().find(|path| has(path, ending));
            let is_there = |path: &&PathBuf| path.metadata().is_ok_and(|file| file.len() > 0);
            if let Some(path) = found.filter(|path| is_whole && is_there(path)) {
                return path.clone();
            }
            assert!(began.elapsed() < MOST_WAIT, "the browser has downloaded no file *.{ending}");
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

// Starts the driver. The driver chooses a free port itself and prints the number.
async fn start_driver() -> (Driver, u16) {
    use std::io::{BufRead, BufReader};
    let mut command = Command::new("sh");
    command.args(["-c", SUPERVISOR, "sh"]).process_group(0);
    // With port 0, the driver chooses a port that is free for IPv6, and exits if IPv4 has it in use.
    command.arg(format!("--port={}", testing::ports::free_port()));
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().expect("chromedriver runs");
    let mut lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
    let driver = Driver(child);
    let port = lines.by_ref().map_while(Result::ok).find_map(|line| {
        let rest = line.split("started successfully on port ").nth(1)?;
        rest.trim_end_matches('.').parse().ok()
    });
    // Reads the remaining output, because the driver would block if the pipe were full.
    std::thread::spawn(move || lines.for_each(drop));
    (driver, port.expect("chromedriver prints its port"))
}
