//! Drives headless Chromium over the DevTools protocol, on a pipe.

use std::{
    env, fs,
    io::{BufRead, BufReader, Write},
    os::unix::fs::MetadataExt,
    path::Path,
    process::{Child, Command, Stdio},
    sync::mpsc::{self, Receiver},
    thread,
    time::{Duration, Instant},
};

use alert_harness::process::{kill_group, not_run, spawn};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::stage::LIMIT;

/// Names a directory for screenshots.
const SCREENSHOTS: &str = "CONSOLE_SCREENSHOTS";
const POLL: Duration = Duration::from_millis(100);
const WIDTH: u32 = 1150;

pub struct Browser {
    child: Child,
    messages: Receiver<Value>,
    last_id: u64,
    session: Value,
    /// Script errors and violations of the content security policy.
    pub complaints: Vec<String>,
    _profile: TempDir,
}

impl Browser {
    /// `None`, and a NOT RUN line for `test`, if Chromium is not installed.
    pub fn start(test: &str) -> Option<Self> {
        Self::with_hosts(test, "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
    }

    /// The same on another computer, where the address `forwarded` leads into the tunnel at `tunnel`.
    pub fn behind_tunnel(test: &str, forwarded: &str, tunnel: &str) -> Option<Self> {
        Self::with_hosts(test, &format!("MAP {forwarded} {tunnel}, MAP * ~NOTFOUND"))
    }

    fn with_hosts(test: &str, rules: &str) -> Option<Self> {
        if !Command::new("chromium").arg("--version").output().is_ok_and(|output| output.status.success()) {
            not_run(test, "chromium is not installed");
            return None;
        }
        let profile = TempDir::new().unwrap();
        let mut command = Command::new("sh");
        // Chromium reads commands from descriptor 3 and responds on 4.
        command.args(["-c", r#"exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1"#, "sh"]);
        command.args(["--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-quic", "--no-first-run"]);
        command.args(["--disable-sync", "--disable-background-networking", "--disable-component-update"]);
        command.args(["--disable-dev-shm-usage", "--hide-scrollbars", "--no-proxy-server"]);
        command.arg(format!("--host-resolver-rules={rules}"));
        // Chromium refuses to start its sandbox as root.
        command.args((fs::metadata("/proc/self").unwrap().uid() == 0).then_some("--no-sandbox"));
        command.arg(format!("--user-data-dir={}", profile.path().display()));
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = spawn(command, false).unwrap();
        let (output, (sender, messages)) = (BufReader::new(child.stdout.take().unwrap()), mpsc::channel());
        thread::spawn(move || {
            let mut parsed = output.split(0).map_while(|bytes| serde_json::from_slice(&bytes.ok()?).ok());
            parsed.try_for_each(|message| sender.send(message))
        });
        let mut browser =
            Self { child, messages, last_id: 0, session: Value::Null, complaints: Vec::new(), _profile: profile };
        let target = browser.call("Target.createTarget", json!({ "url": "about:blank" }))["targetId"].take();
        let attach = json!({ "targetId": target, "flatten": true });
        browser.session = browser.call("Target.attachToTarget", attach)["sessionId"].take();
        browser.call("Log.enable", json!({}));
        browser.call("Runtime.enable", json!({}));
        browser.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
        let screen = json!({ "width": WIDTH, "height": 800, "deviceScaleFactor": 1, "mobile": false });
        browser.call("Emulation.setDeviceMetricsOverride", screen);
        Some(browser)
    }

    fn try_call(&mut self, method: &str, params: Value) -> Result<Value, Value> {
        self.last_id += 1;
        let mut request = json!({ "id": self.last_id, "method": method, "params": params });
        if !self.session.is_null() {
            request["sessionId"] = self.session.clone();
        }
        self.child.stdin.as_mut().unwrap().write_all(format!("{request}\0").as_bytes()).unwrap();
        loop {
            let mut message = self.messages.recv_timeout(LIMIT).unwrap_or_else(|error| panic!("{method}: {error}"));
            if message["id"] == self.last_id {
                return if message["error"].is_null() { Ok(message["result"].take()) } else { Err(message) };
            }
            if message["method"] == "Runtime.exceptionThrown" || message["params"]["entry"]["source"] == "security" {
                self.complaints.push(message["params"].to_string());
            }
        }
    }

    pub fn call(&mut self, method: &str, params: Value) -> Value {
        self.try_call(method, params).unwrap_or_else(|error| panic!("{method}: {error}"))
    }

    /// The value of a JavaScript expression.
    pub fn eval(&mut self, expression: &str) -> Value {
        let params = json!({ "expression": expression, "returnByValue": true, "awaitPromise": true });
        let mut result = self.call("Runtime.evaluate", params);
        assert!(result["exceptionDetails"].is_null(), "{expression}: {result}");
        result["result"]["value"].take()
    }

    /// The visible text of the page.
    pub fn text(&mut self) -> String {
        self.eval("document.body.innerText").as_str().unwrap().to_owned()
    }

    /// Waits until an expression is true. It may fail while the browser navigates.
    #[track_caller]
    pub fn wait(&mut self, condition: &str) {
        let end = Instant::now() + LIMIT;
        let params = json!({ "expression": format!("document.readyState === 'complete' && Boolean({condition})") });
        while !self.try_call("Runtime.evaluate", params.clone()).is_ok_and(|it| it["result"]["value"] == true) {
            assert!(Instant::now() < end, "never true: {condition}\n{}", self.text());
            thread::sleep(POLL);
        }
    }

    /// Waits until the page shows all of `texts`.
    #[track_caller]
    pub fn shows(&mut self, texts: &[&str]) {
        self.wait(&format!("{}.every((text) => document.body.innerText.includes(text))", json!(texts)));
    }

    /// Does something that loads another page, and waits for that page.
    #[track_caller]
    pub fn navigate(&mut self, action: impl FnOnce(&mut Self)) {
        self.eval("window.isOldPage = true");
        action(self);
        self.wait("!window.isOldPage && !document.querySelector('meta[http-equiv=refresh]')");
    }

    /// Enters an address, as in the address bar.
    #[track_caller]
    pub fn open(&mut self, url: &str) {
        self.navigate(|browser| drop(browser.call("Page.navigate", json!({ "url": url }))));
    }

    /// Follows a link or submits a form.
    #[track_caller]
    pub fn click(&mut self, selector: &str) {
        self.navigate(|browser| drop(browser.eval(&format!("document.querySelector({}).click()", json!(selector)))));
    }

    /// Sets form controls, by id.
    pub fn fill(&mut self, values: &[(&str, &str)]) {
        self.eval(&format!("for (const [id, value] of {}) document.getElementById(id).value = value", json!(values)));
    }

    pub fn upload(&mut self, id: &str, file: &str) {
        let input = self.call("Runtime.evaluate", json!({ "expression": format!("document.getElementById('{id}')") }));
        self.call("DOM.setFileInputFiles", json!({ "objectId": input["result"]["objectId"], "files": [file] }));
    }

    /// Types into the focused control.
    pub fn type_text(&mut self, text: &str) {
        self.call("Input.insertText", json!({ "text": text }));
    }

    /// Presses letter keys, which picks an entry in a selection.
    pub fn type_keys(&mut self, letters: &str) {
        for letter in letters.chars() {
            self.press(&letter.to_string(), letter.to_ascii_uppercase() as u8, &letter.to_string());
        }
    }

    fn press(&mut self, key: &str, code: u8, text: &str) {
        let event = |kind| json!({ "type": kind, "key": key, "windowsVirtualKeyCode": code, "text": text });
        self.call("Input.dispatchKeyEvent", event("keyDown"));
        self.call("Input.dispatchKeyEvent", event("keyUp"));
    }

    /// Presses Enter, and waits for the page that this loads.
    #[track_caller]
    pub fn enter(&mut self) {
        self.navigate(|browser| browser.press("Enter", 13, "\r"));
    }

    /// Presses Tab until the element has the focus.
    #[track_caller]
    pub fn tab_to(&mut self, selector: &str) {
        for _ in 0..50 {
            self.press("Tab", 9, "");
            if self.eval(&format!("document.activeElement.matches({})", json!(selector))) == true {
                return;
            }
        }
        panic!("Tab never reaches {selector}");
    }

    /// Checks what every page must have, and saves a screenshot if [`SCREENSHOTS`] is set.
    #[track_caller]
    pub fn inspect(&mut self, name: &str) {
        let unlabelled = "[...document.querySelectorAll('input:not([type=hidden]), select, textarea')]
            .filter((it) => !it.labels.length || (it.form && it.form.autocomplete !== 'off')).map((it) => it.name)";
        assert_eq!(self.eval(unlabelled), json!([]), "controls need a label, and no autocomplete");
        assert_eq!(self.eval("document.documentElement.scrollWidth <= innerWidth"), true, "the page is too wide");
        assert_eq!(self.eval("location.search + document.cookie"), "");
        assert_eq!(self.complaints, Vec::<String>::new());
        let Some(directory) = env::var_os(SCREENSHOTS) else { return };
        let height = self.eval("document.documentElement.scrollHeight");
        let clip = json!({ "x": 0, "y": 0, "width": WIDTH, "height": height, "scale": 1 });
        let image = self.call("Page.captureScreenshot", json!({ "clip": clip, "captureBeyondViewport": true }));
        let png = data_encoding::BASE64.decode(image["data"].as_str().unwrap().as_bytes()).unwrap();
        fs::write(Path::new(&directory).join(format!("{name}.png")), png).unwrap();
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        kill_group(self.child.id());
        self.child.wait().ok();
    }
}
