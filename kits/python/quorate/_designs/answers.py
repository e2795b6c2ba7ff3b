"""Answers the program's requests about a design. The program brings this kit along, so they are no public format."""

import contextlib
import inspect
from collections import Counter
from collections.abc import Callable
from typing import Any

from .._sandbox import Refusal, Sandbox, describe
from .._shared import Shared
from . import history
from .design import Cast, Design
from .handlers import actions_of
from .history_reads import refuse_reads
from .nodes import Json, Node
from .orders import multiplying_orders
from .reads import Messages, Reads, attribute_keys
from .role import Role, state_of
from .step import running
from .text import own_traceback, title, written
from .values import Values
from .world import Envelope, World


class Answerer:
    def __init__(self, design: Design) -> None:
        if not design._casts:
            raise Refusal("the design has no role; put `@design.role()` before a subclass of `quorate.Role`")
        refuse_reads(cast.kind for cast in design._casts)
        self.design = design
        self.shared = Shared(design._casts[0].kind, ())
        self.shared.kinds.update(cast.kind for cast in design._casts)
        self.shared.discover()
        self.values = Values(self.shared.values.values())
        self.nodes: list[Node] = []
        self.titles: Counter[str] = Counter()
        self.histories: dict[str, None] = {}

    def answer(self, verb: str, *arguments: Any) -> Any:
        sandbox = Sandbox(0)
        try:
            with sandbox:
                answer = getattr(self, verb)(*arguments)
        finally:
            # These explain any other error of the request.
            if sandbox.draws:
                raise Refusal("the design draws a random number; use `self.choose`, so that each outcome is tried")
            if sandbox.reader:
                raise Refusal("the design reads a clock; use a `@timer`, or an action, which can happen at any moment")
        return answer

    def begin(self) -> Json:
        design = self.design
        return design._faults | {
            "ordered": design._is_ordered,
            "ignored": design._ignored,
            "roles": [described_role(cast) for cast in design._casts],
            "own_bounds": [vars(bound) for bound in design._bounds],
            "properties": [described(kind, condition) for kind, condition in design._properties],
            "bugs": [(bug.name, bug.summary) for bug in design._bugs],
            "history": self.values.keep_history(design._history),
        }

    def set_up(self, nodes: list[tuple[str, int]], bounds: list[int], bug: str | None) -> None:
        self.nodes = [Node(name, self.design._casts[role], self.values) for name, role in nodes]
        running.nodes = {node.name: node.cast.kind for node in self.nodes}
        running.bounds = {bound.name: value for bound, value in zip(self.design._bounds, bounds, strict=True)}
        running.bug = bug

    def start(self, at: int, disk: str | None) -> list[Json]:
        return self.step(at, lambda node: node.start(disk))

    def act(self, at: int, state: str, action: int, arguments: str | None) -> list[Json]:
        return self.step(at, lambda node: node.act(state, action, arguments))

    def receive(self, at: int, state: str, sender: int, message: str) -> list[Json]:
        name = self.nodes[sender].name
        return self.step(
            at, lambda node: node.call(self.values.copy(state), "receive", name, self.values.copy(message))
        )

    def step(self, at: int, handler: Any) -> list[Json]:
        node = self.nodes[at]
        first, second = (node.outcomes(lambda: handler(node)) for _ in range(2))
        self.shared.after_step()
        if first != second or self.shared.changed:
            self.finish()
            raise Refusal(f"{node.name} is not deterministic: the same step has had two results")
        return first

    def record(self, before: str, changes: str) -> Json:
        if self.design._history is None:
            raise Refusal("a node uses `self.history`, so give the design one, such as `Design(history=[])`")
        value = self.values.copy(before)
        try:
            self.apply(changes, value)
        except AssertionError as error:
            return {"Err": self.values.keep(describe(error))}
        except Exception as error:
            raise Refusal(f"a change of the history {written(value)} has failed:\n{own_traceback(error)}") from None
        after = self.values.keep_history(value)
        self.histories[after] = None
        return {"Ok": after}

    def is_idempotent(self, before: str, changes: str) -> bool:
        """Whether these changes of a history have no further effect when they are repeated."""
        value = self.values.copy(before)
        try:
            self.apply(changes, value)
            once = self.values.key_of(value)
            self.apply(changes, value)
        except Exception:
            return False
        return self.values.key_of(value) == once

    def apply(self, changes: str, value: Any) -> None:
        for change in self.values.copy(changes):
            history.apply(self.values.copy(change), value)

    def judge(
        self, index: int, keys: list[str], in_flight: list[tuple[int, int, str]] | None, is_divisible: bool
    ) -> tuple[bool, list[Any]]:
        """Also returns the places that the property has read, on which alone its result depends."""
        (kind, condition), names = self.design._properties[index], [*running.nodes, "history"]

        def messages() -> list[Envelope]:
            return [Envelope(names[sender], names[to], self.values.copy(key)) for sender, to, key in in_flight or ()]

        def evaluate(world: World, sent: Any) -> object:
            return condition(world) if in_flight is None else condition(world, sent)

        reads = Reads()
        # Whatever goes wrong with stand-ins is tried again with the values themselves.
        with contextlib.suppress(Exception):
            result = evaluate(World(self.values, keys, reads, is_divisible), Messages(reads, messages))
            if isinstance(result, bool):
                return result, reads.all
        world = World(self.values, keys, reads, is_divided=False)
        if in_flight is not None:
            reads.note("Messages")
        try:
            result = evaluate(world, messages())
        except Exception as error:
            seen = "".join(f"\n  {names[part]}: {self.text(keys[part])}" for part in world._read)
            subject = f"`{condition.__name__}` has raised an exception"
            raise Refusal(f"{subject}:\n{own_traceback(error)}" + (seen and f"\nIt has read:{seen}")) from None
        if not isinstance(result, bool):
            raise Refusal(f"the {kind} `{condition.__name__}` has returned {written(result)}, and not True or False")
        return result, reads.all

    def text(self, key: str) -> str:
        value = self.values.copy(key)
        return written(state_of(value) if isinstance(value, Role) else value)

    def show(self, key: str) -> Json:
        value = self.values.copy(key)
        if isinstance(value, Role):
            keys = attribute_keys(self.values, value)
            return {
                "fields": [(name, written(one, (id(value),))) for name, one in state_of(value).items()],
                "attributes": [(name, int(key, 16)) for name, key in (keys or {}).items()],
                "is_indivisible": keys is None,
            }
        kind, text = title(value)
        self.titles[text] += 1
        return {"kind": kind, "text": text, "namesakes": self.titles[text] - 1}

    def orders(self) -> list[str]:
        """Names the values whose order multiplies the states."""
        states = {node.cast.kind: list(node.standings) for node in self.nodes}
        samples = [*states.values(), list(self.histories)]
        return [name for keys in samples for name in multiplying_orders(self.values, keys)]

    def finish(self) -> None:
        if name := self.shared.changed or next(self.shared.changes(), None):
            raise Refusal(
                f"the design changes `{name.removeprefix('__design__.')}`, which all nodes and all runs share; "
                "make it an attribute that `__init__` sets, or a part of `Design(history=...)`"
            )


def described_role(cast: Cast) -> Json:
    actions = [vars(action) | {"name": name, "when": None} for name, action in actions_of(cast.kind).items()]
    has_start = cast.kind.start is not Role.start
    return {"name": cast.name, "count": cast.count, "crash": cast.crash, "has_start": has_start, "actions": actions}


def described(kind: str, condition: Callable[..., bool]) -> Json:
    name = condition.__name__.replace("_", " ").strip()
    parameters = inspect.signature(condition).parameters.values()
    required = [one for one in parameters if one.default is one.empty and one.kind is one.POSITIONAL_OR_KEYWORD]
    statement = " ".join((inspect.getdoc(condition) or name).split())
    return {"kind": kind, "name": name, "statement": statement, "reads_messages": len(required) == 2}
