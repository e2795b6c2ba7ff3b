//! S1 keeps a list, which the others copy. With BUG, it forgets the list in a crash.

use std::time::Duration;

use quorate_tokio::{Error, Node, Options, Server};

#[derive(Clone)]
struct List(Node);

impl List {
    async fn start(node: Node) -> List {
        let server = List(node);
        if server.0.index() == 0 {
            if std::env::var_os("BUG").is_some() {
                server.0.disk().remove("list");
            }
            tokio::spawn(server.clone().replicate());
        }
        server
    }

    async fn replicate(self) {
        loop {
            tokio::time::sleep(Duration::from_millis(50)).await;
            self.0.peers().for_each(|peer| self.0.send(peer, &self.list()));
        }
    }

    fn list(&self) -> Vec<u64> {
        self.0.disk().get("list").unwrap_or_default()
    }
}

impl Server for List {
    type Message = Vec<u64>;
    type Reply = ();

    async fn receive(&self, _: usize, list: Vec<u64>) {
        if list.len() > self.list().len() {
            self.0.disk().set("list", &list);
        }
    }

    async fn command(&self, number: u64) -> Result<(), Error> {
        if self.0.index() != 0 {
            return Err("only S1 writes".into());
        }
        self.0.disk().set("list", &[self.list(), vec![number]].concat());
        Ok(())
    }

    fn state(&self) -> impl serde::Serialize {
        serde_json::json!({"applied": self.list()})
    }
}

#[test]
fn list() {
    quorate_tokio::simulate(List::start, Options::new().servers(2).runs(16));
}
