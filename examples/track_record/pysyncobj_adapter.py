"""Lets Quorate check PySyncObj in its default configuration. Only its clock, transport and journal are replaced.

    quorate check -- python3 examples/track_record/pysyncobj_adapter.py [large] [events] [one-entry]

With `large`, a command has 40 KB, so that three of them do not fit into one batch. `--set flush=1` adds the
timer that writes the commit index to the disk. `events` adds snapshots and changes of the voters.
`one-entry` sends at most one entry in a message.
"""

import copy
import gzip
import json
import logging
import pickle
import sys
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, journal, node, replicated, syncobj, transport  # type: ignore

HAS_EVENTS = "events" in sys.argv
PADDING = "x" * 40_000 if "large" in sys.argv else ""
# The private fields of SyncObj that influence later steps, apart from the journal and the times.
FIELDS = ["raftState", "raftCurrentTerm", "votedForNodeId", "votesCount", "raftLeader", "raftCommitIndex"]
FIELDS += ["raftLastApplied", "raftNextIndex", "raftMatchIndex"]
FIELDS += ["noopIDx", "lastSerializedEntry", "forceLogCompaction"] if HAS_EVENTS else []
# Time stands still, so a timer fires only if its deadline is moved into the past.
DEADLINES = {"Election": "raftElectionDeadline", "Heartbeat": "newAppendEntriesTime"}
syncobj.monotonicTime = lambda: 1
logging.disable()  # Each repetition of a step would repeat its warnings.


class Journal(journal.MemoryJournal):  # type: ignore
    """Keeps what FileJournal keeps. That writes the commit index once a second, and with the term if it has one."""

    snapshot: bytes | None = None  # Stands for the `fullDumpFile`.

    def __init__(self) -> None:
        super().__init__()
        self.commit_index = self.saved_commit_index = 1

    def setRaftCommitIndex(self, index: int) -> None:
        self.commit_index = index

    def getRaftCommitIndex(self) -> int:
        return self.saved_commit_index

    def onOneSecondTimer(self) -> None:
        self.saved_commit_index = self.commit_index

    def setCurrentTerm(self, term: int, vote: str | None) -> None:
        super().setCurrentTerm(term, vote)
        self.onOneSecondTimer()


class Wire(transport.Transport):  # type: ignore
    def send(self, to: Any, message: dict[str, Any]) -> bool:
        fields = dict(message)
        if "entries" in fields:
            fields["entries"] = [(number(command), index, term) for command, index, term in fields["entries"]]
        if part := fields.get("serialized"):
            fields["serialized"] = [unpacked(part[0]), *part[1:]]
        self.sent.append({"to": to.id, "message": {fields.pop("type"): fields}})
        return True

    def receive(self, sender: str, message: dict[str, Any]) -> None:
        [(kind, fields)] = message.items()
        if "entries" in fields:
            fields["entries"] = [(pickled(command), index, term) for command, index, term in fields["entries"]]
        if part := fields.get("serialized"):
            part[0] = packed(part[0])
        self._onMessageReceived(node.Node(sender), {"type": kind, **fields})

    def addNode(self, peer: Any) -> None:
        self._onNodeConnected(peer)

    def dropNode(self, peer: Any) -> None:
        self._onNodeDisconnected(peer)


def unpacked(snapshot: bytes | None) -> Any:
    """Turns a snapshot into JSON. Its bytes contain the time and the order of a set."""
    if not snapshot:
        return None
    fields, *entries, voters = pickle.loads(gzip.decompress(snapshot))
    return [fields, *plain(entries), sorted(voter.id for voter in voters)]


def packed(snapshot: Any) -> bytes:
    if not snapshot:
        return b""
    fields, *entries, voters = snapshot
    entries = [(pickled(command), index, term) for command, index, term in entries]
    return gzip.compress(pickle.dumps((fields, *entries, set(map(node.Node, voters)))))


def number(command: bytes) -> int | str | None:
    """Shortens a pickled call of `put` to its number, a change of the voters to words, and a no-op to None."""
    if command.startswith(b"\2"):
        return " ".join(pickle.loads(command[1:])[:2])
    return None if command == b"\1" else int(pickle.loads(command[1:])[1][0])


def pickled(command: int | str | None) -> bytes:
    if isinstance(command, str):
        return b"\2" + pickle.dumps(command.split())
    return b"\1" if command is None else b"\0" + pickle.dumps((0, (command, PADDING)), protocol=2)


class Server(SyncObj):  # type: ignore
    def __init__(self, name: str, names: list[str], disk: Journal) -> None:
        syncobj.createJournal = lambda _: disk
        self.wire = Wire(None, None, None)
        conf = SyncObjConf(autoTick=False, dynamicMembershipChange=HAS_EVENTS)
        super().__init__(name, names, conf, nodeClass=node.Node, transport=self.wire)
        self.applied: list[int] = []
        for peer in self.otherNodes:
            self.wire._onNodeConnected(peer)
        if disk.snapshot:  # What the first tick does if it finds the file.
            self._SyncObj__serializer._Serializer__inMemorySerializedData = disk.snapshot
            self._SyncObj__loadDumpFile(clearJournal=False)

    @replicated  # type: ignore
    def put(self, command: int, padding: str) -> None:
        self.applied.append(command)

    if "one-entry" in sys.argv:
        # A small batch size would not do, because the library splits an entry that fills a batch.
        def _SyncObj__getEntries(self, first: int, count: int | None = None, batch_size: int | None = None) -> Any:
            return super()._SyncObj__getEntries(first, 1 if batch_size else count)

    def change_voters(self) -> None:
        """Removes or adds the server that the length of the log picks. The library asks for one change at a time."""
        log = self._SyncObj__raftLog
        pending = [number(command) for command, index, _ in log if index > self.raftLastApplied]
        if self._isLeader() and not any(isinstance(command, str) for command in pending):
            peer = node.Node(names[log[-1][1] % len(names)])
            (self.removeNodeFromCluster if peer in self.otherNodes else self.addNodeToCluster)(peer)

    def step(self, question: dict[str, Any]) -> dict[str, Any]:
        self.wire.sent = []
        for timer, deadline in DEADLINES.items():
            setattr(self, "_SyncObj__" + deadline, 0 if timer == question.get("timer") else 2)
        # The real transport has no connection to a removed server.
        if question["do"] == "deliver" and node.Node(question["from"]) in self.otherNodes:
            self.wire.receive(question["from"], question["message"])
        elif question["do"] == "command" and self._isLeader():
            self.put(question["message"]["ClientCommand"]["command"], PADDING)
        elif question.get("event") == "snapshot":
            self.forceLogCompaction()
        elif question.get("event") == "membership":
            self.change_voters()
        elif question["do"] == "event":
            self._SyncObj__raftLog.onOneSecondTimer()
        self.doTick()
        if question.get("repeated"):  # Quorate knows the answer.
            return {}
        state = {
            "current_term": self._getTerm(),
            "role": ["follower", "candidate", "leader"][self._SyncObj__raftState],
            "log": [{"term": term, "command": number(command)} for command, _, term in self._SyncObj__raftLog],
            "commit_index": self.raftCommitIndex,
            "applied": self.applied,
        }
        dump = {field: getattr(self, "_SyncObj__" + field) for field in FIELDS}
        if HAS_EVENTS:
            state["snapshot_index"] = self._SyncObj__raftLog[0][1] - 1
            state["voters"] = sorted(voter.id for voter in [self.selfNode, *self.otherNodes])
            dump["serializer"] = vars(self._SyncObj__serializer)
        return {
            # The library sends in the order of a set, which differs between processes.
            "sent": sorted(self.wire.sent, key=lambda sent: sent["to"]),
            "timers": ["Heartbeat" if self._isLeader() else "Election"],
            "state": state,
            "dump": plain({**dump, "journal": vars(self._SyncObj__raftLog)}),
        }


def plain(value: Any) -> Any:
    """Turns the library's values into JSON."""
    if isinstance(value, dict):
        return {str(key): plain(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [plain(item) for item in value]
    if isinstance(value, bytes) and value.startswith(b"\x1f\x8b"):  # The mark of gzip.
        return unpacked(value)
    return number(value) if isinstance(value, bytes) else value.id if isinstance(value, node.Node) else value


def answer(question: dict[str, Any]) -> dict[str, Any]:
    do, name = question["do"], question.get("at", "")
    if do == "begin":
        names.extend(question["servers"])
        if HAS_EVENTS:
            return {"network": "ordered", "events": {"flush": 0, "snapshot": 1, "membership": 1}}
        return {"network": "ordered", "copies": True, "events": {"flush": 0}}
    if do == "start":
        servers[name] = Server(name, names, Journal())
    server = servers[name]
    if do == "save":
        keys = ["applied", *("_SyncObj__" + field for field in [*FIELDS, "raftLog", "lastResponseTime"])]
        copies[question["copy"]] = copy.deepcopy({key: getattr(server, key) for key in keys})
        return {}
    if do == "load":
        server.__dict__.update(copy.deepcopy(copies[question["copy"]]))
        return {}
    disk = server._SyncObj__raftLog
    if do == "crash":
        disk.commit_index = disk.saved_commit_index
        if HAS_EVENTS:
            disk.snapshot = server._SyncObj__serializer._Serializer__inMemorySerializedData
        return {"dump": plain(vars(disk))}
    if do == "restart":
        servers[name] = Server(name, names, disk)
    return servers[name].step(question)


names: list[str] = []
servers: dict[str, Server] = {}
copies: dict[int, dict[str, Any]] = {}
for line in sys.stdin:
    try:
        print(json.dumps(answer(json.loads(line))), flush=True)
    except Exception as error:
        print(json.dumps({"error": repr(error)}), flush=True)
