"""Takes etcd through the procedures of its manual: etcd.py OUT [OPTION OF ETCD...]"""

import json
import os
import shutil
import signal
import subprocess
import sys

from cluster import HOST, Cluster, until


class Etcd(Cluster):
    def __init__(self, out, options):
        super().__init__(out)
        self.options = options
        self.peers = {node: f"http://{HOST}:{2400 + node}" for node in (1, 2, 3)}

    def membership(self, node):
        members = ",".join(f"n{other}={url}" for other, url in self.peers.items())
        own = [f"--name=n{node}", f"--initial-advertise-peer-urls={self.peers[node]}"]
        return [*own, f"--initial-cluster={members}", f"--data-dir={self.home(node)}/data"]

    def start(self, node, *options):
        urls = [f"--{kind}-client-urls=http://{HOST}:{2300 + node}" for kind in ("listen", "advertise")]
        urls.append(f"--listen-peer-urls={self.peers[node]}")
        self.spawn(node, ["etcd", *self.membership(node), *urls, "--snapshot-count=20", *self.options, *options])

    def ask(self, node, *words, given=None):
        command = ["etcdctl", f"--endpoints={HOST}:{2300 + node}", *map(str, words)]
        done = subprocess.run(command, input=given, capture_output=True, env={**os.environ, "ETCDCTL_API": "3"})
        # An attempt that timed out may have had its effect.
        was_done = any(words in done.stderr for words in (b"already exist", b"can only promote a learner member\n"))
        return (done.returncode == 0 or was_done) and (done.stdout or b"{}")

    def status(self, node):
        return json.loads(until(lambda: self.ask(node, "endpoint", "status", "-w=json")))[0]["Status"]

    def id(self, node):
        return f"{self.status(node)['header']['member_id']:x}"

    def leader(self):
        return until(lambda: [n for n in self.running if f"{self.status(n).get('leader', 0):x}" == self.id(n)])[0]

    def followers(self):
        return sorted(set(self.running) - {self.leader()})

    def command(self, *words):
        until(lambda: self.ask(self.leader(), *words))

    def done(self, name, **facts):
        for node in self.running:
            until(lambda node=node: self.ask(node, "put", name, node))
        status = until(lambda: (status := self.status(self.leader())).get("leader") and status)
        self.keep(name, leader=f"{status['leader']:x}", term=status["raftTerm"], **facts)


def elections(etcd):
    former = etcd.id(etcd.leader())
    etcd.command("move-leader", etcd.id(etcd.followers()[0]))
    etcd.done("move-leader", ended="transfer", former=former)
    leader = etcd.leader()
    former = etcd.id(leader)
    etcd.kill(leader)
    etcd.leader()
    etcd.start(leader)
    etcd.done("kill-leader", ended="leader-down", former=former)
    followers, leader = etcd.followers(), etcd.leader()
    etcd.kill(*followers)
    log = etcd.home(leader) / "server.log"
    begun = log.read_text().count("is starting a new election")
    until(lambda: log.read_text().count("is starting a new election") >= begun + 3)
    for node in followers:
        etcd.start(node)
    etcd.done("lose-quorum", ended="lost-quorum", former=etcd.id(leader))
    for node in list(etcd.running):
        etcd.kill(node, how=signal.SIGTERM)
        etcd.start(node)
        etcd.status(node)
    etcd.done("rolling-restart")


def remove_leader(etcd):
    leader, other = etcd.leader(), etcd.followers()[0]
    removed = etcd.id(leader)
    until(lambda: etcd.ask(other, "member", "remove", removed) or etcd.running[leader].poll() is not None)
    etcd.kill(leader)
    del etcd.peers[leader]


def members(etcd):
    etcd.peers[4] = f"http://{HOST}:2404"
    etcd.command("member", "add", "n4", "--learner", f"--peer-urls={etcd.peers[4]}")
    etcd.start(4, "--initial-cluster-state=existing")
    # etcd refuses a second learner only when it applies the entry.
    etcd.ask(etcd.leader(), "member", "add", "n5", "--learner", f"--peer-urls=http://{HOST}:2409")
    etcd.command("member", "promote", etcd.id(4))
    etcd.done("promote")
    moved = etcd.followers()[0]
    old, etcd.peers[moved] = etcd.peers[moved], f"http://{HOST}:2408"
    etcd.command("member", "update", etcd.id(moved), f"--peer-urls={etcd.peers[moved]}")
    etcd.kill(moved)
    etcd.start(moved)
    etcd.peers[5] = old
    etcd.command("member", "add", "n5", f"--peer-urls={old}")
    etcd.start(5, "--initial-cluster-state=existing")
    etcd.done("update-and-add")
    remove_leader(etcd)
    remove_leader(etcd)
    etcd.done("remove")


def recovery(etcd):
    backup = etcd.out / "backup.db"
    etcd.command("snapshot", "save", backup)
    etcd.kill(*etcd.running)
    for node in etcd.peers:
        shutil.move(etcd.home(node) / "data", etcd.home(node) / "data.old")
        assert etcd.ask(node, "snapshot", "restore", backup, *etcd.membership(node))
        etcd.start(node)
    etcd.done("restore")
    # A file of the write-ahead log has 64 MB. etcd purges the old ones at its start.
    leader = etcd.leader()
    for number in range(100):
        until(lambda number=number: etcd.ask(leader, "put", "large", given=b"x" * (1_400_000 if number < 50 else 1)))
    for node in list(etcd.running):
        etcd.kill(node)
        etcd.start(node, "--max-wals=1")
        until(lambda node=node: len(list(etcd.home(node).glob("data/member/wal/*.wal"))) == 1)
    etcd.done("purge")
    survivor = etcd.leader()
    etcd.kill(*etcd.running)
    etcd.start(survivor, "--force-new-cluster")
    etcd.done("force-new-cluster")


with Etcd(sys.argv[1], sys.argv[2:]) as cluster:
    for first in cluster.peers:
        cluster.start(first)
    cluster.done("start")
    elections(cluster)
    members(cluster)
    recovery(cluster)
