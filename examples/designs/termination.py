"""Safra's detection of termination on a ring, from Dijkstra's note EWD 998.

A token collects how many messages each node has sent and received. The first node knows that all work has ended if the
sum is zero, and no node has received anything since the token's last visit.
"""

from typing import Any

from quorate import Design, Envelope, Role, World, action

design = Design()
MESSAGES = design.bound("messages", 1, "the messages that each node can send")
NO_COLOUR = design.bug("no-colour", "A node that receives a message stays white.")


@design.role(count=3)
class Node(Role):
    def __init__(self) -> None:
        self.is_active, self.is_black = True, False
        self.sent = self.balance = 0
        # The sum of the balances so far, and whether the token is black.
        self.token: tuple[int, bool] | None = (0, True) if self.name == "node1" else None

    def neighbour(self, distance: int) -> str:
        names = Node.names()
        return names[(names.index(self.name) + distance) % len(names)]

    def send_work(self, distance: int) -> None:
        self.sent, self.balance = self.sent + 1, self.balance + 1
        self.send(self.neighbour(distance), "Work")

    @action(times=None, when=lambda self: self.is_active and self.sent < MESSAGES)
    def send_left(self) -> None:
        self.send_work(-1)

    @action(times=None, when=lambda self: self.is_active and self.sent < MESSAGES)
    def send_right(self) -> None:
        self.send_work(1)

    @action(times=None, when=lambda self: self.is_active)
    def finish(self) -> None:
        self.is_active = False

    def has_detected(self) -> bool:
        return self.name == "node1" and not (self.is_active or self.is_black) and self.token == (-self.balance, False)

    @action(times=None, when=lambda self: self.token and not (self.is_active or self.has_detected()))
    def pass_token(self) -> None:
        assert self.token
        total, is_black = self.token
        passed = (0, False) if self.name == "node1" else (total + self.balance, is_black or self.is_black)
        self.token, self.is_black = None, False
        self.send(self.neighbour(-1), ("Token", *passed))

    def receive(self, sender: str, message: Any) -> None:
        match message:
            case "Work":
                self.is_active, self.is_black = True, not NO_COLOUR
                self.balance -= 1
            case ("Token", total, is_black):
                self.token = (total, is_black)


@design.invariant
def detection_is_right(world: World, messages: list[Envelope]) -> bool:
    """Once the first node has detected termination, no node is active and no work is in flight."""
    nodes = world.all(Node)
    return not nodes[0].has_detected() or not (messages or any(node.is_active for node in nodes))


@design.sometimes
def termination_is_detected(world: World) -> bool:
    return world.all(Node)[0].has_detected()
