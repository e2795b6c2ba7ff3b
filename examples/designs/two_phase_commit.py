"""Two-phase commit after Gray and Lamport, "Consensus on Transaction Commit"."""

from typing import Any

from quorate import Design, Role, World, action

design = Design()
HASTY = design.bug("hasty", "The coordinator commits as soon as one manager has prepared.")


@design.role()
class Coordinator(Role):
    def __init__(self) -> None:
        self.decision: str | None = None
        self.prepared: tuple[str, ...] = ()

    def receive(self, sender: str, message: Any) -> None:
        if not self.decision:
            self.prepared = tuple(sorted([*self.prepared, sender]))

    def can_commit(self) -> bool:
        return not self.decision and len(self.prepared) >= (1 if HASTY else len(Manager.names()))

    @action(times=None, when=can_commit, fair=True)
    def commit(self) -> None:
        self.decide("committed")

    @action(times=None, when=lambda self: not self.decision, fair=True)
    def abort(self) -> None:
        self.decide("aborted")

    def decide(self, decision: str) -> None:
        self.decision = decision
        self.send(Manager.names(), decision)


@design.role(count=3)
class Manager(Role):
    def __init__(self) -> None:
        self.state = "working"

    @action(times=None, when=lambda self: self.state == "working", fair=True)
    def prepare(self) -> None:
        self.state = "prepared"
        self.send("coordinator", "Prepared")

    @action(times=None, when=lambda self: self.state == "working", fair=False)
    def give_up(self) -> None:
        self.state = "aborted"

    def receive(self, sender: str, message: Any) -> None:
        self.state = message


@design.invariant
def consistent(world: World) -> bool:
    """No manager commits while another aborts."""
    return not {"committed", "aborted"} <= {manager.state for manager in world.all(Manager)}
