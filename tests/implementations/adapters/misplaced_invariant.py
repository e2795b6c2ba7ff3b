"""The invariant becomes false in the first step, but stands in "state" instead of beside it."""

from serving import Base, serve

BEGIN = {}


class Server(Base):
    def boot(self):
        self.balance = 0

    def on(self, kind, m, sender):
        self.balance -= 1

    def show(self):
        state = {"balance": self.balance, "applied": [1] if self.balance else []}
        state["invariants"] = {"no overdraft": self.balance >= 0}
        return {"timers": [], "state": state, "dump": {}}


serve(Server, BEGIN)
