"""Finds anomalies in what clients saw, as Elle does (Kingsbury and Alvaro, arXiv 2003.10554).

Transactions append unique values to lists and read whole lists. A list tells the order in which its
values were written, so the dependencies between transactions follow from what clients saw alone:

* ww: the second appended right behind the first;
* wr: the second read a list that ends with a value of the first;
* rw: the first read a list that lacks the value which the second appended next.

A cycle of them is an anomaly, and its edges say which (Adya):

* G0: ww alone;
* G1c: ww and wr;
* G-single: one rw among them, such as a lost update or a skewed read;
* G-nonadjacent: several rw, no two in a row, which snapshots exclude as well;
* G2: any number of rw, such as a skewed write.

A statement that reads several lists does so in one snapshot, whatever the isolation level is. If it
shows a commit by half, or a later commit without an earlier one, it is "fractured".

Without a graph it finds reads of values that were rolled back (G1a) or that their transaction
replaced later (G1b), lists that are no beginnings of each other, values that are there twice, reads
that miss the transaction's own appends (internal), values that are lost, and, if transactions say
when they began and ended, reads that miss what had been acknowledged before (stale).
"""

import bisect
import dataclasses
import enum
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator
from itertools import accumulate, pairwise


class Outcome(enum.Enum):
    COMMITTED = "committed"
    ABORTED = "aborted"
    # The answer to COMMIT was lost; what others read decides.
    UNKNOWN = "unknown"


@dataclasses.dataclass(frozen=True)
class Append:
    key: int
    value: int


@dataclasses.dataclass(frozen=True)
class Read:
    key: int
    values: tuple[int, ...]
    # Reads of a transaction with the same number come from one statement.
    statement: int | None = None


@dataclasses.dataclass(eq=False)
class Txn:
    """What one transaction did, in order, and what became of it."""

    operations: list[Append | Read]
    outcome: Outcome = Outcome.COMMITTED
    name: str = ""
    # When the client began, and when it knew that the transaction has committed, by one clock. None: a
    # follower may read what is a little old.
    began: float | None = None
    ended: float | None = None

    def __str__(self) -> str:
        return f"{self.name or 'transaction'} {' '.join(map(_show, self.operations))}"


@dataclasses.dataclass(frozen=True)
class Anomaly:
    kind: str
    text: str

    def __str__(self) -> str:
        return f"{self.kind}: {self.text}"


_ALWAYS = {
    "G0",
    "G1a",
    "G1b",
    "G1c",
    "fractured",
    "internal",
    "incompatible order",
    "duplicate",
    "lost",
    "stale",
}
_SNAPSHOT = _ALWAYS | {"G-single", "G-nonadjacent"}
# What each level excludes; REPEATABLE READ reads from one snapshot, as in PostgreSQL.
FORBIDDEN = {
    "READ COMMITTED": _ALWAYS,
    "REPEATABLE READ": _SNAPSHOT,
    "SERIALIZABLE": _SNAPSHOT | {"G2"},
}


def check(
    history: Iterable[Txn], level: str, final: dict[int, tuple[int, ...]] | None = None
) -> list[Anomaly]:
    """The anomalies that `level` forbids. `final`: the lists as they are after the last transaction."""
    found = find_anomalies(history, final, reads_repeat=level != "READ COMMITTED")
    return [anomaly for anomaly in found if anomaly.kind in FORBIDDEN[level]]


def find_anomalies(
    history: Iterable[Txn], final: dict[int, tuple[int, ...]] | None = None, reads_repeat: bool = True
) -> list[Anomaly]:
    """All anomalies; at most one cycle of each kind for each knot of transactions."""
    book = _Book(list(history), final or {})
    anomalies = book.problems
    for txn in book.committed:
        anomalies += _check_internal(txn, reads_repeat)
    if final is not None:
        anomalies += book.lost()
    anomalies += _find_cycles(book.edges(), _CYCLES)
    if not reads_repeat:
        # Otherwise the whole transaction has one snapshot, and its cycles say the same.
        anomalies += _find_cycles(book.statement_edges(), [_FRACTURED])
    return anomalies


class _Book:
    """Who wrote each value, and the lists in the order of their values."""

    def __init__(self, history: list[Txn], final: dict[int, tuple[int, ...]]) -> None:
        self.problems: list[Anomaly] = []
        self._writer: dict[tuple[int, int], Txn] = {}
        # The last value that a transaction appended to a key: others see that or nothing.
        self._last_append: dict[tuple[int, int], int] = {}
        for txn in history:
            for operation in txn.operations:
                if isinstance(operation, Append):
                    self._writer[operation.key, operation.value] = txn
                    self._last_append[id(txn), operation.key] = operation.value
        self._final = final
        self.committed = self._committed(history)
        # Of each key the longest list that anybody saw.
        self.order = self._longest_lists()
        self._places = {key: {v: i for i, v in enumerate(values)} for key, values in self.order.items()}
        self._check_values()
        for txn in self.committed:
            self._check_reads(txn)
        self._check_times()

    def edges(self) -> "_Graph":
        graph = self._write_edges()
        for txn in self.committed:
            self._add_seen(graph, txn)
            self._add_missed(graph, txn)
        return graph

    def statement_edges(self) -> "_Graph":
        """Only what statements that read several lists miss counts, each of them as a transaction."""
        graph = self._write_edges()
        for txn in self.committed:
            self._add_seen(graph, txn)
            for statement in _statements(txn):
                self._add_seen(graph, statement)
                self._add_missed(graph, statement)
        return graph

    def _write_edges(self) -> "_Graph":
        graph = _Graph()
        for key, values in self.order.items():
            for earlier, later in pairwise(values):
                graph.add(self._writer.get((key, earlier)), self._writer.get((key, later)), "ww", key)
        return graph

    def _add_seen(self, graph: "_Graph", txn: Txn) -> None:
        for key, values in _outside_reads(txn):
            # A value without a place was reported as an incompatible order.
            if values and values[-1] in self._places[key]:
                graph.add(self._writer.get((key, values[-1])), txn, "wr", key)

    def _add_missed(self, graph: "_Graph", txn: Txn) -> None:
        for key, values in _outside_reads(txn):
            # Where the read ends in the key's order; -1: before its first value.
            place = self._places[key].get(values[-1]) if values else -1
            following = self.order[key][place + 1 : place + 2] if place is not None else ()
            if following:
                graph.add(txn, self._writer.get((key, following[0])), "rw", key)

    def lost(self) -> list[Anomaly]:
        """Values of committed transactions that are in no final list."""
        final = {key: set(values) for key, values in self._final.items()}
        committed = {id(txn) for txn in self.committed}
        return [
            Anomaly("lost", f"key {key} lacks {value}, which {txn} appended")
            for (key, value), txn in self._writer.items()
            if id(txn) in committed and value not in final.get(key, ())
        ]

    def _committed(self, history: list[Txn]) -> list[Txn]:
        """Of the unknown transactions, those count of which a committed one or the end has a value."""
        seen = {(key, value) for key, values in self._final.items() for value in values}
        committed: list[Txn] = []
        pending = history
        while True:
            new = [txn for txn in pending if self._is_committed(txn, seen)]
            if not new:
                return committed
            committed += new
            pending = [txn for txn in pending if txn.outcome is Outcome.UNKNOWN and txn not in new]
            for txn in new:
                seen |= {(key, value) for key, values in _outside_reads(txn) for value in values}

    @staticmethod
    def _is_committed(txn: Txn, seen: set[tuple[int, int]]) -> bool:
        return txn.outcome is Outcome.COMMITTED or (
            txn.outcome is Outcome.UNKNOWN
            and any(isinstance(o, Append) and (o.key, o.value) in seen for o in txn.operations)
        )

    def _longest_lists(self) -> dict[int, tuple[int, ...]]:
        """Every other list that was seen of a key must be the beginning of its longest one."""
        reads: dict[int, dict[tuple[int, ...], str]] = defaultdict(dict)
        for key, values in self._final.items():
            reads[key][values] = "the end"
        for txn in self.committed:
            for key, values in _outside_reads(txn):
                reads[key].setdefault(values, txn.name)
        longest = {}
        for key, seen in reads.items():
            values = longest[key] = self._final.get(key) or max(seen, key=len)
            for other, reader in seen.items():
                if values[: len(other)] != other:
                    self._report(
                        "incompatible order", f"key {key} is {_tail(values)}, but {reader} saw {_tail(other)}"
                    )
        return longest

    def _check_values(self) -> None:
        for key, values in self.order.items():
            if len(set(values)) != len(values):
                twice = sorted({value for value in values if values.count(value) > 1})
                self._report("duplicate", f"key {key} has {twice[:5]} more than once")
            for value in values:
                txn = self._writer.get((key, value))
                if txn is None:
                    self._report("G1a", f"key {key} has {value}, which nobody appended")
                elif txn.outcome is Outcome.ABORTED:
                    self._report("G1a", f"key {key} has {value} of {txn}, which was rolled back")

    def _check_reads(self, txn: Txn) -> None:
        for key, values in _outside_reads(txn):
            writer = self._writer.get((key, values[-1])) if values else None
            if writer is not None and writer is not txn:
                last = self._last_append[id(writer), key]
                if last != values[-1]:
                    self._report("G1b", f"{txn} saw key {key} before {writer} appended {last}")

    def _check_times(self) -> None:
        """A read must show what was acknowledged before its transaction began."""
        # By key: when each value was acknowledged, and how long the list must be from then on.
        acknowledged: dict[int, list[tuple[float, int]]] = defaultdict(list)
        for txn in self.committed:
            for operation in txn.operations:
                if isinstance(operation, Append) and txn.ended is not None:
                    place = self._places.get(operation.key, {}).get(operation.value)
                    if place is not None:
                        acknowledged[operation.key].append((txn.ended, place + 1))
        lengths = {}
        for key, moments in acknowledged.items():
            moments.sort()
            lengths[key] = list(accumulate((length for _, length in moments), max))
        for txn in self.committed:
            if txn.began is None:
                continue
            for key, values in _outside_reads(txn):
                known = bisect.bisect_left(acknowledged.get(key, []), (txn.began, 0))
                if known and len(values) < lengths[key][known - 1]:
                    missing = self.order[key][len(values)]
                    self._report("stale", f"{txn} began after {missing} of key {key} was acknowledged")

    def _report(self, kind: str, text: str) -> None:
        self.problems.append(Anomaly(kind, text))


def _outside_reads(txn: Txn) -> Iterator[tuple[int, tuple[int, ...]]]:
    """What the transaction saw of others: its reads without its own appends at their end."""
    own: dict[int, set[int]] = defaultdict(set)
    for operation in txn.operations:
        if isinstance(operation, Append):
            own[operation.key].add(operation.value)
        else:
            values = operation.values
            while values and values[-1] in own[operation.key]:
                values = values[:-1]
            yield operation.key, values


def _statements(txn: Txn) -> list[Txn]:
    """Of each statement that reads several lists what it saw of others."""
    reads = [operation for operation in txn.operations if isinstance(operation, Read)]
    found: dict[int, list[Append | Read]] = defaultdict(list)
    for read, (key, values) in zip(reads, _outside_reads(txn), strict=True):
        if read.statement is not None:
            found[read.statement].append(Read(key, values))
    return [
        Txn(seen, name=f"statement {number} of {txn.name}") for number, seen in found.items() if len(seen) > 1
    ]


def _check_internal(txn: Txn, reads_repeat: bool) -> list[Anomaly]:
    """Whether the transaction sees its own appends, and the same list again if reads repeat."""
    known: dict[int, tuple[int, ...]] = {}
    own: dict[int, tuple[int, ...]] = defaultdict(tuple)
    for operation in txn.operations:
        key = operation.key
        if isinstance(operation, Append):
            own[key] += (operation.value,)
            if key in known:
                known[key] += (operation.value,)
            continue
        values = operation.values
        ends_well = not own[key] or values[-len(own[key]) :] == own[key]
        if not ends_well or (reads_repeat and known.get(key, values) != values):
            return [Anomaly("internal", f"{txn} saw {_tail(values)} in key {key}")]
        known[key] = values
    return []


@dataclasses.dataclass(frozen=True)
class _Cycle:
    """What makes a cycle an anomaly of this name."""

    name: str
    kinds: frozenset[str]
    # The edge that it cannot do without.
    first_kind: str
    # Where further rw edges may stand: "none", "apart" (never two in a row) or "any".
    later_rw: str


_STRENGTH = {"ww": 0, "wr": 1, "rw": 2}


class _Graph:
    """Transactions and the strongest dependency between each two."""

    def __init__(self) -> None:
        self.txns: dict[int, Txn] = {}
        # By transaction, by the one that depends on it: the kind and the key.
        self.next: dict[int, dict[int, tuple[str, int]]] = defaultdict(dict)

    def add(self, first: Txn | None, second: Txn | None, kind: str, key: int) -> None:
        if first is None or second is None or first is second:
            return
        self.txns[id(first)], self.txns[id(second)] = first, second
        known = self.next[id(first)].get(id(second))
        if known is None or _STRENGTH[kind] < _STRENGTH[known[0]]:
            self.next[id(first)][id(second)] = (kind, key)

    def knots(self, kinds: frozenset[str]) -> Iterator[list[int]]:
        """The strongly connected parts with more than one transaction, after Tarjan."""
        index: dict[int, int] = {}
        low: dict[int, int] = {}
        stack: list[int] = []
        on_stack: set[int] = set()
        for root in self.txns:
            if root in index:
                continue
            index[root] = low[root] = len(index)
            stack.append(root)
            on_stack.add(root)
            work = [(root, self._successors(root, kinds))]
            while work:
                node, successors = work[-1]
                for successor in successors:
                    if successor not in index:
                        index[successor] = low[successor] = len(index)
                        stack.append(successor)
                        on_stack.add(successor)
                        work.append((successor, self._successors(successor, kinds)))
                        break
                    if successor in on_stack:
                        low[node] = min(low[node], index[successor])
                else:
                    work.pop()
                    if work:
                        low[work[-1][0]] = min(low[work[-1][0]], low[node])
                    if low[node] == index[node]:
                        place = stack.index(node) if stack[-1] != node else len(stack) - 1
                        knot = stack[place:]
                        del stack[place:]
                        on_stack.difference_update(knot)
                        if len(knot) > 1:
                            yield knot

    def cycle(self, knot: list[int], wanted: _Cycle) -> list[int] | None:
        """A short one in `knot` that begins with the edge that is wanted."""
        members = set(knot)
        for start in knot:
            for second, (kind, _) in self.next[start].items():
                if kind != wanted.first_kind or second not in members:
                    continue
                path = self._path(second, start, members, wanted)
                if path is not None:
                    return [start, *path]
        return None

    def explain(self, cycle: list[int]) -> str:
        """The transactions of a cycle with what leads from each to the next."""
        parts = []
        for first, second in pairwise(cycle):
            kind, key = self.next[first][second]
            parts.append(f"{self.txns[first]} -{kind} on key {key}-> ")
        return "".join(parts) + (self.txns[cycle[0]].name or "the first")

    def _successors(self, node: int, kinds: frozenset[str]) -> Iterator[int]:
        return (successor for successor, (kind, _) in self.next[node].items() if kind in kinds)

    def _path(self, start: int, end: int, members: set[int], wanted: _Cycle) -> list[int] | None:
        """The shortest way by breadth; a state is a transaction and whether an rw edge led there."""
        begin = (start, wanted.first_kind == "rw")
        came_from: dict[tuple[int, bool], tuple[int, bool] | None] = {begin: None}
        queue = deque([begin])
        while queue:
            state = queue.popleft()
            node, came_by_rw = state
            for successor, (kind, _) in self.next[node].items():
                is_rw = kind == "rw"
                if successor not in members or kind not in wanted.kinds:
                    continue
                if is_rw and (wanted.later_rw == "none" or (wanted.later_rw == "apart" and came_by_rw)):
                    continue
                # The cycle begins with rw: with "apart" it must not end with one.
                if successor == end and not (is_rw and wanted.later_rw == "apart"):
                    path = [end]
                    back: tuple[int, bool] | None = state
                    while back is not None:
                        path.append(back[0])
                        back = came_from[back]
                    return path[::-1]
                following = (successor, is_rw)
                if following not in came_from:
                    came_from[following] = state
                    queue.append(following)
        return None


_WRITES, _SEEN, _ALL = frozenset({"ww"}), frozenset({"ww", "wr"}), frozenset({"ww", "wr", "rw"})
# From the strongest.
_CYCLES = [
    _Cycle("G0", _WRITES, "ww", "none"),
    _Cycle("G1c", _SEEN, "wr", "none"),
    _Cycle("G-single", _ALL, "rw", "none"),
    _Cycle("G-nonadjacent", _ALL, "rw", "apart"),
    _Cycle("G2", _ALL, "rw", "any"),
]
_FRACTURED = _Cycle("fractured", _ALL, "rw", "any")


def _find_cycles(graph: _Graph, wanted: list[_Cycle]) -> list[Anomaly]:
    anomalies = []
    explained: set[int] = set()
    for kind in wanted:
        for knot in graph.knots(kind.kinds):
            # A knot that has a stronger anomaly says nothing by the weaker ones in it.
            if explained & set(knot):
                continue
            cycle = graph.cycle(knot, kind)
            if cycle is not None:
                explained.update(knot)
                anomalies.append(Anomaly(kind.name, graph.explain(cycle)))
    return anomalies


def _show(operation: Append | Read) -> str:
    if isinstance(operation, Append):
        return f"append({operation.key}, {operation.value})"
    return f"read({operation.key}, {_tail(operation.values)})"


def _tail(values: tuple[int, ...]) -> str:
    """The end of a list, which is what matters of a long one."""
    shown = ", ".join(map(str, values[-4:]))
    return f"[…{len(values) - 4} more, {shown}]" if len(values) > 4 else f"[{shown}]"
