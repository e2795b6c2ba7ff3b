//! The client's part of the SASL mechanism DIGEST-MD5, for authentication only: messages are not signed.

/// The answer to a challenge.
pub(super) struct Response {
    /// Message for the server.
    pub(super) text: String,
    /// Message with which the server must answer, to prove that it knows the password, too.
    pub(super) proof_of_server: String,
}

impl Response {
    /// Answers a challenge. `service` is `name/host`, and `own_nonce` a random text. Returns `None` if the challenge
    /// belongs to another mechanism.
    pub(super) fn new(
        challenge: &str,
        user: &str,
        password: &str,
        service: &str,
        own_nonce: &str,
    ) -> Option<Response> {
        let field = |name: &str| {
            let mut fields = challenge.split(',').filter_map(|field| field.trim().split_once('='));
            fields.find(|(key, _)| *key == name).map(|(_, value)| value.trim_matches('"'))
        };
        let (realm, nonce) = (field("realm").unwrap_or_default(), field("nonce")?);
        let secret = md5::compute([user, realm, password].map(latin1_if_possible).join(&b':'));
        let key = md5::compute([&secret[..], format!(":{nonce}:{own_nonce}").as_bytes()].concat());
        let proof = |method: &str| {
            let request = md5::compute(format!("{method}:{service}"));
            md5::compute(format!("{key:x}:{nonce}:00000001:{own_nonce}:auth:{request:x}"))
        };
        let name = user.replace('\\', "\\\\").replace('"', "\\\"");
        let text = format!(
            "charset=utf-8,username=\"{name}\",realm=\"{realm}\",nonce=\"{nonce}\",nc=00000001,cnonce=\"{own_nonce}\",\
             digest-uri=\"{service}\",response={:x},qop=auth",
            proof("AUTHENTICATE")
        );
        Some(Response { text, proof_of_server: format!("rspauth={:x}", proof("")) })
    }
}

/// Returns the bytes that Java's servers hash: ISO 8859-1 if that has all characters of the text, and else UTF-8.
fn latin1_if_possible(text: &str) -> Vec<u8> {
    text.chars()
        .map(u8::try_from)
        .collect::<Result<_, _>>()
        .unwrap_or_else(|_| text.as_bytes().to_vec())
}
