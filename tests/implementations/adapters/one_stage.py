"""A server with a mistake that one stage of a check finds, by the argument: `runs`, `five` or `search`. Or none."""

import sys

from serving import Base, serve

CODE = [2, 0, 3, 3, 1, 0, 2, 1, 3, 0]


class Server(Base):
    def boot(self):
        self.commands = self.digits = 0
        if "search" in sys.argv:
            self.offer()

    def offer(self):
        for digit in range(4):
            self.send([self.name], "Digit", place=self.digits, digit=digit)

    def on(self, kind, fields, sender):
        if kind == "ClientCommand":
            self.commands += 1
        elif fields["place"] == self.digits < len(CODE):
            self.digits = self.digits + 1 if fields["digit"] == CODE[self.digits] else -1
            if self.digits > 0:
                self.offer()

    def show(self):
        is_wrong = self.commands == 5 or self.digits == len(CODE)
        is_wrong |= "five" in sys.argv and self.name == "S5" and self.commands > 0
        return {"state": {"commands": self.commands, "digits": self.digits}, "invariants": {"anything": not is_wrong}}


BOUNDS = {"runs": {"servers": 1}, "search": {"servers": 1, "commands": 0, "stale": 0}}
serve(Server, {"bounds": {"crashes": 0} | BOUNDS.get(sys.argv[-1], {"commands": 1})})
