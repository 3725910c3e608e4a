"""The checker itself: small histories with one known anomaly each, and some with none."""

import pytest
from group.history import FORBIDDEN, Append, Outcome, Read, Txn, check, find_anomalies


def txn(name: str, *operations: tuple, outcome: Outcome = Outcome.COMMITTED) -> Txn:
    """("a", key, value) appends, ("r", key, values…) reads."""
    return Txn(
        [Append(*o[1:]) if o[0] == "a" else Read(o[1], tuple(o[2:])) for o in operations], outcome, name
    )


def kinds(*history: Txn, final: dict | None = None) -> list[str]:
    return [anomaly.kind for anomaly in find_anomalies(history, final)]


def test_serial_history_has_none() -> None:
    history = (
        txn("T1", ("r", 1), ("a", 1, 1), ("a", 2, 2)),
        txn("T2", ("r", 1, 1), ("a", 1, 3), ("r", 1, 1, 3)),
        txn("T3", ("r", 1, 1, 3), ("r", 2, 2)),
    )
    assert kinds(*history, final={1: (1, 3), 2: (2,)}) == []


def test_g0_writes_in_opposite_orders() -> None:
    history = (
        txn("T1", ("a", 1, 1), ("a", 2, 1)),
        txn("T2", ("a", 1, 2), ("a", 2, 2)),
        txn("T3", ("r", 1, 1, 2), ("r", 2, 2, 1)),
    )
    assert kinds(*history) == ["G0"]


def test_g1a_read_of_rolled_back_value() -> None:
    history = (txn("T1", ("a", 1, 1), outcome=Outcome.ABORTED), txn("T2", ("r", 1, 1)))
    assert kinds(*history) == ["G1a"]


def test_g1a_value_that_nobody_appended() -> None:
    assert kinds(txn("T1", ("r", 1, 7))) == ["G1a"]


def test_g1b_read_between_two_appends() -> None:
    history = (txn("T1", ("a", 1, 1), ("a", 1, 2)), txn("T2", ("r", 1, 1)), txn("T3", ("r", 1, 1, 2)))
    assert "G1b" in kinds(*history)


def test_g1c_each_reads_the_other() -> None:
    history = (txn("T1", ("a", 1, 1), ("r", 2, 2)), txn("T2", ("a", 2, 2), ("r", 1, 1)))
    assert kinds(*history) == ["G1c"]


def test_g_single_lost_update() -> None:
    history = (
        txn("T1", ("r", 1), ("a", 1, 1)),
        txn("T2", ("r", 1), ("a", 1, 2)),
        txn("T3", ("r", 1, 1, 2)),
    )
    assert kinds(*history) == ["G-single"]


def test_g_single_skewed_read() -> None:
    history = (
        txn("T1", ("a", 1, 1), ("a", 2, 1)),
        txn("T2", ("r", 1), ("r", 2, 1)),
        txn("T3", ("r", 1, 1)),
    )
    assert kinds(*history) == ["G-single"]


def test_g_nonadjacent_long_fork() -> None:
    """Two readers see two independent writes in opposite orders."""
    history = (
        txn("T1", ("a", 1, 1)),
        txn("T2", ("a", 2, 1)),
        txn("T3", ("r", 1, 1), ("r", 2)),
        txn("T4", ("r", 1), ("r", 2, 1)),
    )
    assert kinds(*history) == ["G-nonadjacent"]


def test_g2_skewed_write() -> None:
    history = (
        txn("T1", ("r", 1), ("a", 2, 1)),
        txn("T2", ("r", 2), ("a", 1, 1)),
        txn("T3", ("r", 1, 1), ("r", 2, 1)),
    )
    assert kinds(*history) == ["G2"]


def together(name: str, *reads: tuple[int, ...]) -> Txn:
    """A transaction that reads several lists with one statement."""
    return Txn([Read(key, tuple(values), statement=1) for key, *values in reads], name=name)


def test_statement_that_shows_half_of_a_commit() -> None:
    """READ COMMITTED allows that to two statements, and not to one."""
    writer = txn("T1", ("a", 1, 1), ("a", 2, 1))
    final = {1: (1,), 2: (1,)}
    found = check([writer, together("T2", (1, 1), (2,))], "READ COMMITTED", final)
    assert [anomaly.kind for anomaly in found] == ["fractured"]
    assert check([writer, txn("T2", ("r", 1, 1), ("r", 2))], "READ COMMITTED", final) == []


def test_statement_that_shows_a_commit_without_an_earlier_one() -> None:
    writers = [txn("T1", ("a", 1, 1)), txn("T2", ("r", 1, 1), ("a", 2, 1))]
    found = check([*writers, together("T3", (1,), (2, 1))], "READ COMMITTED")
    assert [anomaly.kind for anomaly in found] == ["fractured"]
    assert check([*writers, together("T3", (1, 1), (2,))], "READ COMMITTED") == []


def test_statements_that_show_two_commits_in_opposite_orders() -> None:
    writers = [txn("T1", ("a", 1, 1)), txn("T2", ("a", 2, 1))]
    readers = [together("T3", (1, 1), (2,)), together("T4", (1,), (2, 1))]
    assert [anomaly.kind for anomaly in check(writers + readers, "READ COMMITTED")] == ["fractured"]


def test_statement_sees_its_own_transaction() -> None:
    """What the transaction has appended itself says nothing about others."""
    writer = Txn([Append(1, 1), Append(2, 1), Read(1, (1,), 1), Read(2, (1,), 1)], name="T1")
    assert check([writer, together("T2", (1,), (2,))], "READ COMMITTED", final={1: (1,), 2: (1,)}) == []


def test_lists_that_are_no_beginnings_of_each_other() -> None:
    history = (
        txn("T1", ("a", 1, 1)),
        txn("T2", ("a", 1, 2)),
        txn("T3", ("r", 1, 1)),
        txn("T4", ("r", 1, 2, 1)),
    )
    assert "incompatible order" in kinds(*history)


def test_value_that_is_there_twice() -> None:
    assert "duplicate" in kinds(txn("T1", ("a", 1, 1)), txn("T2", ("r", 1, 1, 1)))


def test_lost_value() -> None:
    assert kinds(txn("T1", ("a", 1, 1)), final={1: ()}) == ["lost"]


def test_stale_read() -> None:
    """The same lists are right for a reader that began before the acknowledgement."""
    writer, reader = txn("T1", ("a", 1, 1)), txn("T2", ("r", 1))
    writer.ended, reader.began = 5.0, 6.0
    assert kinds(writer, reader, final={1: (1,)}) == ["stale"]
    reader.began = 4.0
    assert kinds(writer, reader, final={1: (1,)}) == []


def test_transaction_must_see_its_own_append() -> None:
    assert kinds(txn("T1", ("a", 1, 1), ("r", 1))) == ["internal"]


def test_second_read_differs() -> None:
    """REPEATABLE READ forbids it, READ COMMITTED does not."""
    history = (txn("T1", ("a", 1, 1)), txn("T2", ("r", 1), ("r", 1, 1)))
    assert check(history, "READ COMMITTED") == []
    assert "internal" in [anomaly.kind for anomaly in check(history, "REPEATABLE READ")]


def test_unknown_outcome_follows_what_others_saw() -> None:
    unseen = txn("T1", ("a", 1, 1), outcome=Outcome.UNKNOWN)
    assert kinds(unseen, txn("T2", ("r", 1)), final={1: ()}) == []
    # Its first append is seen: so it has committed, and the second one must be there.
    half = txn("T1", ("a", 1, 1), ("a", 2, 1), outcome=Outcome.UNKNOWN)
    assert kinds(half, final={1: (1,), 2: ()}) == ["lost"]


@pytest.mark.parametrize(
    ("level", "forbidden"),
    [("READ COMMITTED", False), ("REPEATABLE READ", False), ("SERIALIZABLE", True)],
)
def test_skewed_write_is_forbidden_to_serializable_alone(level: str, forbidden: bool) -> None:
    history = (txn("T1", ("r", 1), ("a", 2, 1)), txn("T2", ("r", 2), ("a", 1, 1)))
    assert bool(check(history, level, final={1: (1,), 2: (1,)})) == forbidden


def test_levels_build_on_each_other() -> None:
    assert FORBIDDEN["READ COMMITTED"] < FORBIDDEN["REPEATABLE READ"] < FORBIDDEN["SERIALIZABLE"]
