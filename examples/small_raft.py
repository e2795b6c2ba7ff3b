"""A small Raft server: Figure 2 of the paper, without network, disk or clock.

`small_raft_adapter.py` connects this file to `quorate drive`. A server can be given one of the MISTAKES.
"""

MISTAKES = [
    "forgets-vote",  # Does not write its vote to the disk.
    "votes-twice",  # Grants a vote although it has voted for another candidate.
    "counts-old-votes",  # Counts votes from an earlier election.
    "compares-length-only",  # Calls a log up to date by its length, whatever its last term.
    "truncates-always",  # Cuts off its log behind each AppendEntries, even behind a late one.
    "obeys-old-leader",  # Accepts entries from the leader of an earlier term.
    "ignores-term-of-replies",  # Does not step down when a reply has a later term.
]


class Server:
    """A server with its `disk`, which is a dictionary that survives crashes. Messages collect in `outbox`."""

    def __init__(self, name, servers, disk, mistake=None):
        self.name, self.disk, self.mistake = name, disk, mistake
        self.others = [other for other in servers if other != name]
        self.term = disk.get("term", 0)
        self.voted_for = disk.get("voted_for")
        self.log = list(disk.get("log", []))
        self.role, self.commit_index, self.outbox = "follower", 0, []

    def save(self):
        self.disk.update(term=self.term, log=list(self.log))
        if self.mistake != "forgets-vote":
            self.disk["voted_for"] = self.voted_for

    def send(self, to, kind, **fields):
        self.outbox.append((to, kind, {"term": self.term, **fields}))

    def term_at(self, index):
        return self.log[index - 1]["term"] if index else 0

    def is_majority(self, count):
        return 2 * count > len(self.others) + 1

    def receive(self, sender, kind, fields):
        is_ignored = self.mistake == "ignores-term-of-replies" and kind.endswith("Reply")
        if fields["term"] > self.term and not is_ignored:
            self.term, self.voted_for, self.role = fields["term"], None, "follower"
        handlers = {
            "RequestVote": self.request_vote,
            "VoteReply": self.vote_reply,
            "AppendEntries": self.append_entries,
            "AppendReply": self.append_reply,
        }
        handlers[kind](sender, **fields)
        self.save()

    # Elections

    def start_election(self):
        self.term += 1
        self.role, self.voted_for, self.votes = "candidate", self.name, {self.name}
        self.save()
        for other in self.others:
            self.send(other, "RequestVote", last_log_index=len(self.log), last_log_term=self.term_at(len(self.log)))
        self.count_votes()

    def request_vote(self, candidate, term, last_log_index, last_log_term):
        is_free = self.voted_for in (None, candidate) or self.mistake == "votes-twice"
        is_up_to_date = (last_log_term, last_log_index) >= (self.term_at(len(self.log)), len(self.log))
        if self.mistake == "compares-length-only":
            is_up_to_date = last_log_index >= len(self.log)
        granted = term == self.term and is_free and is_up_to_date
        if granted:
            self.voted_for = candidate
        self.send(candidate, "VoteReply", granted=granted)

    def vote_reply(self, voter, term, granted):
        is_current = term == self.term or self.mistake == "counts-old-votes"
        if self.role == "candidate" and is_current and granted:
            self.votes.add(voter)
            self.count_votes()

    def count_votes(self):
        if self.is_majority(len(self.votes)):
            self.role = "leader"
            self.next_index = {other: len(self.log) + 1 for other in self.others}
            self.match_index = {other: 0 for other in self.others}
            self.replicate(self.others)

    # Replication

    def propose(self, command):
        if self.role == "leader":
            self.log.append({"term": self.term, "command": command})
            self.save()
            self.replicate(self.others)
            self.advance_commit_index()

    def replicate(self, followers):
        for follower in followers:
            prev = self.next_index[follower] - 1
            position = {"prev_log_index": prev, "prev_log_term": self.term_at(prev)}
            self.send(follower, "AppendEntries", **position, entries=self.log[prev:], leader_commit=self.commit_index)

    def append_entries(self, leader, term, prev_log_index, prev_log_term, entries, leader_commit):
        if term < self.term and self.mistake != "obeys-old-leader":
            return self.send(leader, "AppendReply", success=False, match_index=0)
        self.role = "follower"
        if prev_log_index > len(self.log) or self.term_at(prev_log_index) != prev_log_term:
            return self.send(leader, "AppendReply", success=False, match_index=0)
        if self.mistake == "truncates-always":
            del self.log[prev_log_index:]
        for index, entry in enumerate(entries, prev_log_index + 1):
            if index > len(self.log) or self.term_at(index) != entry["term"]:
                self.log[index - 1 :] = [entry]
        last_new = prev_log_index + len(entries)
        self.commit_index = max(self.commit_index, min(leader_commit, last_new))
        self.send(leader, "AppendReply", success=True, match_index=last_new)

    def append_reply(self, follower, term, success, match_index):
        if self.role != "leader" or term != self.term:
            return
        if success:
            self.match_index[follower] = max(self.match_index[follower], match_index)
            self.next_index[follower] = max(self.next_index[follower], match_index + 1)
            self.advance_commit_index()
        elif self.next_index[follower] > self.match_index[follower] + 1:
            self.next_index[follower] -= 1
            self.replicate([follower])

    def advance_commit_index(self):
        for index in range(len(self.log), self.commit_index, -1):
            copies = 1 + sum(matched >= index for matched in self.match_index.values())
            if self.is_majority(copies) and self.term_at(index) == self.term:
                self.commit_index = index
                return self.replicate(self.others)
