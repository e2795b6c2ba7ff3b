//! Requests to the JSON gateway of an etcd member, and the meaning of its errors.

use std::io::{BufRead, BufReader};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::transport;
use crate::RequestError;
use crate::access::{Address, Endpoint, NO_PERMISSION, USER_NEEDED, WRONG_PASSWORD};

/// Beginnings of errors that prove that a request takes no effect: etcd returns them before it proposes the
/// request, or instead of applying it.
///
/// Other errors can also belong to requests that take effect. `request timed out` and `leader changed` are
/// returned for requests that were proposed, and `mvcc: database space exceeded` even for one that was
/// applied.
const REFUSALS: [&str; 12] = [
    "etcdserver: authentication failed",
    "etcdserver: invalid auth token",
    "etcdserver: no leader",
    "etcdserver: not capable",
    "etcdserver: permission denied",
    "etcdserver: request is too large",
    "etcdserver: revision of auth store is old",
    "etcdserver: rpc not supported for learner",
    "etcdserver: too many requests",
    "etcdserver: user name is empty",
    "raft proposal dropped",
    // The gateway is off, or this version of etcd has it at another path.
    "404 page not found",
];

/// Refusals after which a request is sent again with a new token. A member forgets its tokens when it restarts.
const NO_TOKEN: [&str; 3] = [
    "etcdserver: invalid auth token",
    "etcdserver: revision of auth store is old",
    "etcdserver: user name is empty",
];

/// Refusal by a proxy in front of an open cluster, which asks for HTTP's own login.
const PROXY_LOGIN: &str = "a proxy in front of etcd demands another user or password";

/// Beginnings of errors that no further attempt can end, each with a sentence that says what the user can do.
const LASTING: [(&str, &str); 7] = [
    (PROXY_LOGIN, PROXY_LOGIN),
    ("etcdserver: authentication failed", WRONG_PASSWORD),
    ("etcdserver: user name is empty", USER_NEEDED),
    ("etcdserver: permission denied", NO_PERMISSION),
    (
        "etcdserver: rpc not supported for learner",
        "this member is a learner; leave it out of --endpoints",
    ),
    (
        "404 page not found",
        "the JSON gateway of etcd is off, or etcd is older than 3.4; start etcd with --enable-grpc-gateway, or add \
         `enable-grpc-gateway: true` to its configuration file",
    ),
    (
        "CommonName of client sending a request against gateway",
        "with authentication on, etcd's JSON gateway refuses certificates with a common name; use a --cert without \
         one, and --user",
    ),
];

/// The token that etcd has issued for the user, after the first request that needed one.
pub(super) type Token = Arc<Mutex<Option<String>>>;

/// The JSON gateway of one member.
pub(super) struct Gateway {
    agent: ureq::Agent,
    endpoint: Endpoint,
    base: String,
    token: Token,
}

/// What a member says about its identity, its leader and its term.
pub(super) struct Status {
    pub(super) member: String,
    pub(super) leader: String,
    pub(super) term: u64,
}

impl Gateway {
    pub(super) fn new(endpoint: Endpoint, token: Token, timeout: Duration) -> Gateway {
        // The scheme is always `http`, because the connections of the agent decide about TLS themselves.
        let base = format!("http://{}{}", endpoint.address.place(), endpoint.address.path);
        Gateway { agent: transport::agent(endpoint.clone(), timeout, None), endpoint, base, token }
    }

    /// Checks that the member answers, before a client sends its first operation. The socket of a killed
    /// member still accepts connections until the last thread of its process has ended. An operation that is
    /// sent to this socket would be lost, and its outcome would be unknown. Returns the version of the member.
    pub(super) fn greet(&self) -> Result<Option<String>, RequestError> {
        let answer = self.agent.get(format!("{}/version", self.base)).call();
        let mut answer = answer
            .map_err(|error| self.endpoint.with_tls_advice(transport::request_error(error)))?;
        let text = answer.body_mut().read_to_string().unwrap_or_default();
        if text.contains("HTTP request to an HTTPS server") {
            return Err(self.endpoint.with_tls_advice("the request was refused".to_owned().into()));
        }
        let fields: Value = serde_json::from_str(&text).unwrap_or_default();
        Ok(fields["etcdserver"].as_str().map(str::to_owned))
    }

    /// Sends a request and returns the answer of etcd. Logs in if etcd asks for that, and then sends the request again.
    /// The request takes effect at most once, because the first attempt was refused.
    pub(super) fn ask(&self, path: &str, body: &Value) -> Result<Value, RequestError> {
        let Address { user: Some(name), password: Some(password), .. } = &self.endpoint.address
        else {
            return self.post(path, body, None);
        };
        let known = self.token.lock().ok().and_then(|token| token.clone());
        let token = match self.post(path, body, known.as_deref()) {
            Err(RequestError::Refused(why)) if NO_TOKEN.contains(&why.as_str()) => {
                let answer = self.post(
                    "auth/authenticate",
                    &json!({ "name": name, "password": password }),
                    None,
                );
                answer.map_err(RequestError::into_refusal)?["token"].as_str().map(str::to_owned)
            }
            // Sends this form only to a proxy that asks for it, because etcd would write it to its log.
            Err(RequestError::Refused(why)) if why == PROXY_LOGIN => {
                Some(format!("Basic {}", BASE64_STANDARD.encode(format!("{name}:{password}"))))
            }
            answer => return answer,
        };
        if let Ok(mut shared) = self.token.lock() {
            shared.clone_from(&token);
        }
        self.post(path, body, token.as_deref())
    }

    fn post(
        &self,
        path: &str,
        body: &Value,
        authorization: Option<&str>,
    ) -> Result<Value, RequestError> {
        let mut request = self.agent.post(format!("{}/v3/{path}", self.base));
        if let Some(authorization) = authorization {
            request = request.header("Authorization", authorization);
        }
        let sent = request.send_json(body).map_err(transport::request_error);
        // A certificate that is refused in the middle of a recording may be accepted again, so no error is fatal.
        let mut response = sent.map_err(|error| match error {
            RequestError::Fatal(_) => error.into_refusal(),
            error => error,
        })?;
        let is_answer = response.status().is_success();
        let text = response.body_mut().read_to_string().map_err(|error| error.to_string())?;
        let challenge =
            response.headers().get("WWW-Authenticate").and_then(|value| value.as_bytes().get(..5));
        if response.status() == 401
            && challenge.is_some_and(|scheme| scheme.eq_ignore_ascii_case(b"Basic"))
        {
            return Err(RequestError::Refused(PROXY_LOGIN.to_owned()));
        }
        if !is_answer {
            return Err(refusal(&text));
        }
        Ok(serde_json::from_str(&text).map_err(|error| format!("{error} in {text}"))?)
    }

    /// Sends requests, and returns the responses that arrive within the time `length`, or until `is_over` is set.
    pub(super) fn stream(
        &self,
        path: &str,
        requests: &str,
        length: Duration,
        is_over: &Arc<AtomicBool>,
    ) -> Result<impl BufRead + use<>, RequestError> {
        let agent = transport::agent(self.endpoint.clone(), length, Some(Arc::clone(is_over)));
        let mut request = agent.post(format!("{}/v3/{path}", self.base));
        if let Some(token) = self.token.lock().ok().and_then(|token| token.clone()) {
            request = request.header("Authorization", token);
        }
        let response = request.send(requests).map_err(transport::request_error)?;
        Ok(BufReader::new(response.into_body().into_reader()))
    }

    pub(super) fn status(&self) -> Result<Status, RequestError> {
        let answer = self.ask("maintenance/status", &json!({}))?;
        let text = |value: &Value| value.as_str().unwrap_or("0").to_owned();
        Ok(Status {
            member: text(&answer["header"]["member_id"]),
            leader: text(&answer["leader"]),
            term: text(&answer["raftTerm"]).parse().unwrap_or(0),
        })
    }
}

/// Converts an answer with an error. Returns [`RequestError::Refused`] only if the error proves that the
/// request takes no effect.
fn refusal(text: &str) -> RequestError {
    let fields: Value = serde_json::from_str(text).unwrap_or_default();
    let message = fields["message"].as_str().or(fields["error"].as_str());
    let message = message.unwrap_or(text.trim()).to_owned();
    let is_certain = REFUSALS.iter().any(|beginning| message.starts_with(beginning));
    if is_certain { RequestError::Refused(message) } else { RequestError::UnknownOutcome(message) }
}

/// Makes an error of the first request fatal if it will last, and says what the user can do.
pub(super) fn explained(error: RequestError) -> RequestError {
    let text = error.to_string();
    match LASTING.iter().find(|(beginning, _)| text.starts_with(beginning)) {
        Some((_, sentence)) => RequestError::Fatal((*sentence).to_owned()),
        None => error.reworded(|what| format!("no key can be read: {what}")),
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;
    use crate::access::open_endpoint;
    use crate::live::unserved;

    #[test]
    fn greeting_a_server_that_does_not_answer_is_an_error() {
        assert!(
            Gateway::new(open_endpoint(&unserved()), Token::default(), Duration::from_secs(5))
                .greet()
                .is_err()
        );
    }

    #[test]
    fn a_proxy_gets_the_password_only_after_it_has_asked() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = format!("me:word@{}", listener.local_addr().expect("an address"));
        let proxy = std::thread::spawn(move || {
            ["401 No\r\nWWW-Authenticate: Basic realm=etcd", "200 OK"].map(|status| {
                let (mut stream, mut request) =
                    (BufReader::new(listener.accept().expect("a client").0), Vec::new());
                stream.read_until(b'}', &mut request).expect("a request");
                let answer = format!(
                    "HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{{}}"
                );
                stream.get_mut().write_all(answer.as_bytes()).expect("it is sent");
                String::from_utf8_lossy(&request).contains("Basic bWU6d29yZA==")
            })
        });
        let gateway =
            Gateway::new(open_endpoint(&address), Token::default(), Duration::from_secs(60));
        assert_eq!(gateway.ask("kv/range", &json!({})), Ok(json!({})));
        assert_eq!(proxy.join().expect("the proxy ends"), [false, true]);
    }

    #[test]
    fn only_errors_that_exclude_any_effect_count_as_refusals() {
        for (message, is_certain) in [
            ("etcdserver: user name is empty", true),
            ("etcdserver: no leader", true),
            ("etcdserver: leader changed", false),
            ("etcdserver: request timed out, possibly due to previous leader failure", false),
            ("etcdserver: mvcc: database space exceeded", false),
        ] {
            let text = json!({ "error": message, "code": 3, "message": message }).to_string();
            let refused = matches!(refusal(&text), RequestError::Refused(what) if what == message);
            assert_eq!(refused, is_certain, "{message}");
        }
        assert_eq!(
            refusal("Bad Gateway\n"),
            RequestError::UnknownOutcome("Bad Gateway".to_owned())
        );
    }
}
