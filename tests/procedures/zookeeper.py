"""Takes ZooKeeper through the procedures of its manual: zookeeper.py OUT [LEVEL OF LOGGING]"""

import re
import shutil
import socket
import struct
import subprocess
import sys

from cluster import HOST, Cluster, until

JARS = ":".join(f"/usr/share/java/{name}.jar" for name in ("zookeeper", "slf4j-log4j12", "log4j-1.2"))
JAVA = ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", f".:{JARS}"]
JAVA += ["-Djava.net.preferIPv4Stack=true", "-Djdk.net.hosts.file=hosts", "-Dzookeeper.jmx.log4j.disable=true"]
SETTINGS = """tickTime=200 initLimit=100 syncLimit=20 dataDir=./data dataLogDir=./datalog snapCount=20 preAllocSize=16
    reconfigEnabled=true standaloneEnabled=false skipACL=yes admin.enableServer=false maxClientCnxns=0"""
LOGGING = """log4j.appender.OUT=org.apache.log4j.ConsoleAppender
log4j.appender.OUT.layout=org.apache.log4j.PatternLayout
log4j.appender.OUT.layout.ConversionPattern=%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n
"""
SET_DATA, MULTI, RECONFIG, CLOSE = 5, 14, 16, -11


def text(content):
    return struct.pack(">i", len(content)) + content if content else struct.pack(">i", -1)


def set_data(path):
    return text(path) + text(b"x") + struct.pack(">i", -1)


def server(node, role="participant"):
    return f"server.{node}={HOST}:{2500 + node}:{2600 + node}:{role};{HOST}:{2700 + node}"


class ZooKeeper(Cluster):
    def __init__(self, out, level="INFO"):
        super().__init__(out)
        self.level = level
        self.servers = {0: server(0), 1: server(1), 2: server(2), 7: server(7, "observer")}

    def start(self, node):
        home = self.home(node)
        (home / "data").mkdir(exist_ok=True)
        (home / "data/myid").write_text(f"{node}\n")
        (home / "hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        (home / "log4j.properties").write_text(f"log4j.rootLogger={self.level}, OUT\n{LOGGING}")
        if not (home / "zoo.cfg").exists():
            (home / "zoo.cfg").write_text("\n".join([*SETTINGS.split(), *self.servers.values()]))
        self.spawn(node, [*JAVA, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"])

    def ask(self, node, *requests):
        """Sends requests in one session. Returns whether all of them have succeeded."""
        hello = struct.pack(">iqiq", 0, 0, 4000, 0) + text(bytes(16))
        frames = [struct.pack(">ii", n + 1, kind) + body for n, (kind, body) in enumerate([*requests, (CLOSE, b"")])]
        try:
            with socket.create_connection((HOST, 2700 + node), 10) as link, link.makefile("rb") as answers:
                for frame in [hello, *frames]:
                    link.sendall(text(frame))
                    answer = answers.read(struct.unpack(">i", answers.read(4))[0])
                    if frame != hello and answer[12:16] != bytes(4):
                        return False
        except (OSError, struct.error):
            return False
        return True

    def epoch_if_leader(self, node):
        try:
            with socket.create_connection((HOST, 2700 + node), 10) as link, link.makefile() as answer:
                link.sendall(b"srvr")
                found = re.search(r"Zxid: (\w+)\nMode: leader", answer.read())
        except OSError:
            return None
        return found and int(found[1], 16) >> 32

    def leader_and_epoch(self):
        return until(lambda: [(node, epoch) for node in self.running if (epoch := self.epoch_if_leader(node))])[0]

    def leader(self):
        return self.leader_and_epoch()[0]

    def followers(self):
        return sorted({node for node in self.running if "observer" not in self.servers[node]} - {self.leader()})

    def write(self):
        steps = [struct.pack(">i?i", SET_DATA, False, -1) + set_data(path) for path in (b"/", b"/missing")]
        failing = (MULTI, b"".join(steps) + struct.pack(">i?i", -1, True, -1))
        for node in self.running:
            until(lambda node=node: self.ask(node, failing, *[(SET_DATA, set_data(b"/"))] * 3))

    def reconfigure(self):
        members = text(b"") * 2 + text(",".join(self.servers.values()).encode()) + struct.pack(">q", -1)
        until(lambda: self.ask(self.leader(), (RECONFIG, members)))

    def done(self, name, **facts):
        self.write()
        leader, epoch = self.leader_and_epoch()
        self.keep(name, leader=str(leader), term=epoch, **facts)


def elections(zk):
    leader = zk.leader()
    zk.kill(leader)
    zk.write()
    zk.start(leader)
    zk.done("kill-leader", ended="leader-down", former=str(leader))
    followers, leader = zk.followers(), zk.leader()
    log = zk.home(leader) / "server.log"
    begun = log.read_text().count("Notification time out")
    zk.kill(*followers)
    until(lambda: log.read_text().count("Notification time out") >= begun + 3)
    for node in followers:
        zk.start(node)
    zk.done("lose-quorum", ended="lost-quorum", former=str(leader))


def disks(zk):
    # The manual's cure for a damaged disk.
    node = zk.followers()[0]
    zk.kill(node)
    for folder in ("data", "datalog"):
        shutil.rmtree(zk.home(node) / folder / "version-2")
    zk.start(node)
    zk.done("restore")


def members(zk):
    zk.servers[3] = server(3)
    zk.start(3)
    zk.write()
    zk.reconfigure()
    zk.done("add")
    zk.servers[7] = server(7)
    zk.reconfigure()
    zk.done("promote")
    for _ in range(2):
        leader = zk.leader()
        del zk.servers[leader]
        zk.reconfigure()
        zk.kill(leader)
    zk.kill(zk.leader())
    zk.done("remove")


with ZooKeeper(*sys.argv[1:]) as cluster:
    for first in cluster.servers:
        cluster.start(first)
    cluster.done("start")
    elections(cluster)
    disks(cluster)
    members(cluster)
    for purged in cluster.running:
        purge = [*JAVA, "org.apache.zookeeper.server.PurgeTxnLog", "./datalog", "./data", "-n", "3"]
        subprocess.run(purge, cwd=cluster.home(purged), check=True, capture_output=True)
    cluster.done("purge")
