//! Servers that a test starts itself, to record them as a cluster that already runs. They listen on loopback only.

use std::fs::File;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};

pub use testing::ports::free_port;

use super::record_command::until;

/// A server that only one test uses. Its output is in `server.log`. The process is killed at the end of the test.
pub struct Server {
    pub child: Child,
    /// Address without TLS.
    pub endpoint: String,
}

impl Server {
    fn start(command: &mut Command, directory: &Path, port: u16) -> Server {
        let log = || {
            File::options()
                .create(true)
                .append(true)
                .open(directory.join("server.log"))
                .expect("a log")
        };
        let quiet = command.current_dir(directory).stdin(Stdio::null()).stdout(log()).stderr(log());
        let server = Server {
            child: quiet.spawn().expect("the server runs"),
            endpoint: format!("127.0.0.1:{port}"),
        };
        until("the server listens", || TcpStream::connect(&server.endpoint).is_ok());
        server
    }

    /// Starts Redis in a directory, with more options.
    pub fn redis(directory: &Path, options: &[&str]) -> Server {
        let (port, mut command) = (free_port(), Command::new("redis-server"));
        command
            .args(["--bind", "127.0.0.1", "--port", &port.to_string(), "--save", ""])
            .args(options);
        Server::start(&mut command, directory, port)
    }

    /// Starts a single member of etcd in a directory, with more options. `tls_url` is a second address for clients.
    pub fn etcd(directory: &Path, tls_url: Option<&str>, options: &[&str]) -> Server {
        let (port, peer) = (free_port(), format!("http://127.0.0.1:{}", free_port()));
        let urls = format!(
            "http://127.0.0.1:{port}{}",
            tls_url.map(|url| format!(",{url}")).unwrap_or_default()
        );
        let mut command = Command::new("etcd");
        command.args([
            "--listen-client-urls",
            &urls,
            "--advertise-client-urls",
            &urls,
            "--listen-peer-urls",
            &peer,
        ]);
        command.args([
            "--initial-advertise-peer-urls",
            &peer,
            "--initial-cluster",
            &format!("default={peer}"),
        ]);
        let server = Server::start(command.args(options), directory, port);
        until("etcd serves", || {
            answer(&server.endpoint, "GET /version HTTP/1.0\r\n\r\n").contains("etcdserver")
        });
        server
    }

    /// Starts ZooKeeper in a directory, with more lines for its configuration, and options for Java.
    pub fn zookeeper(directory: &Path, settings: &str, options: &[&str]) -> Server {
        let port = free_port();
        let text = format!(
            "tickTime=200\ndataDir=./data\nclientPort={port}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n\
             4lw.commands.whitelist=*\n{settings}\n"
        );
        std::fs::write(directory.join("zoo.cfg"), text).expect("it is written");
        // TLS needs the parts of Netty, which Debian does not add to the class path of ZooKeeper.
        let jars = [
            "zookeeper",
            "slf4j-log4j12",
            "log4j-1.2",
            "netty-codec",
            "netty-resolver",
            "netty-transport-native-unix-common",
        ]
        .map(|name| format!("/usr/share/java/{name}.jar"));
        let mut command = Command::new("java");
        command.args([
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-Dzookeeper.jmx.log4j.disable=true",
            "-cp",
            &jars.join(":"),
        ]);
        command
            .args(options)
            .args(["org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"]);
        let server = Server::start(&mut command, directory, port);
        until("ZooKeeper serves", || answer(&server.endpoint, "srvr").contains("Mode: "));
        server
    }

    /// Sends commands to Redis, separated by line breaks, and returns their answers.
    pub fn redis_answers(&self, commands: &str) -> String {
        answer(&self.endpoint, &format!("{commands}\nQUIT\n"))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Formats an HTTP request to the JSON interface of etcd.
pub fn post(path: &str, body: &str) -> String {
    format!("POST /v3/{path} HTTP/1.0\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// Sends a request, and returns everything that the server answers before it closes the connection.
pub fn answer(endpoint: &str, request: &str) -> String {
    let mut stream = TcpStream::connect(endpoint).expect("somebody listens");
    stream.set_read_timeout(Some(std::time::Duration::from_secs(10))).expect("a time-out");
    stream.write_all(request.as_bytes()).expect("it is sent");
    let mut answer = String::new();
    // Ignores an error, because a server that is still starting may reset the connection, or stay silent.
    let _ = stream.read_to_string(&mut answer);
    answer
}
