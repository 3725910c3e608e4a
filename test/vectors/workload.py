"""Writers that change rows with vectors and know what they wrote, and searches with two answers.

Each writer owns the rows whose ids leave its number when divided by the number of writers, so that
writers never wait for each other and one thread can run them all in turns. A writer keeps a model
of its rows: as committed, as its open transaction sees them, and as each savepoint saw them.

A search runs twice in one snapshot: as written, so that an index may answer it, and with `+ 0` behind
the distance, which no index can. The lists of distances must agree. Rows of equal distance may take
each other's place at the end of a list, unless the query orders them.

Each commit also counts the writer's rows in a table of its own, and every snapshot must agree with
that. Where `HELIOSDB_GROUPS=3` sends new tables round, the three tables lie in three groups. So most
commits write in two of them, and their changes of the indexes come late.
"""

import dataclasses
import functools
import math
import random
from typing import TYPE_CHECKING

from harness.wire import Connection, ServerError, parse_fields, parse_row

if TYPE_CHECKING:
    from collections.abc import Callable

TENANT_COUNT = 12
PRICE_MAX = 100
# More rows than a search's candidates would make HNSW answer approximately.
ROWS_MAX = 600
EF_SEARCH = 1000
LISTS = 8
# Of the largest distance in an answer.
CODE_ERROR = 0.01
# The end of a transaction that its own conflict caused.
RETRY_STATES = {"40001", "40P01"}

# Operator, operator class of hnsw, and whether ivfflat has it too.
OPERATORS = {
    "<->": ("vector_l2_ops", True),
    "<=>": ("vector_cosine_ops", True),
    "<#>": ("vector_ip_ops", True),
    "<+>": ("vector_l1_ops", False),
}

Vector = tuple[float, ...]


@dataclasses.dataclass(frozen=True)
class Row:
    tenant: int
    price: int
    embedding: Vector | None


Rows = dict[int, Row]


def setup(dimensions: int, method: str) -> list[str]:
    """Tables and indexes; `method` is hnsw or ivfflat."""
    statements = [
        "CREATE EXTENSION IF NOT EXISTS vector",
        "CREATE TABLE tenant (id int PRIMARY KEY, plan int NOT NULL)",
        f"INSERT INTO tenant SELECT g, g % 3 FROM generate_series(0, {TENANT_COUNT - 1}) g",
        (
            "CREATE TABLE item (id int PRIMARY KEY, tenant int NOT NULL, price int NOT NULL,"
            f" embedding vector({dimensions}))"
        ),
        "CREATE INDEX item_tenant ON item (tenant)",
        "CREATE TABLE tally (writer int PRIMARY KEY, item_count int NOT NULL)",
    ]
    options = f"WITH (lists = {LISTS})" if method == "ivfflat" else ""
    for operators, (operator_class, has_ivfflat) in enumerate(OPERATORS.values()):
        if method == "hnsw" or has_ivfflat:
            statements.append(
                f"CREATE INDEX item_near_{operators} ON item USING {method}"
                f" (embedding {operator_class}) {options}"
            )
    statements.append(
        f"CREATE INDEX item_cheap ON item USING {method} (embedding vector_l2_ops) {options}"
        " WHERE price < 30"
    )
    return statements


def searched_operators(target: str, method: str) -> list[str]:
    """Those whose searches the index answers exactly when it looks at everything."""
    return [
        operator
        for operator, (_, has_ivfflat) in OPERATORS.items()
        if (method == "hnsw" or has_ivfflat)
        # pgvector's graph leaves short vectors without a way to them, whatever ef_search is.
        and not (target == "pg" and method == "hnsw" and operator == "<#>")
    ]


# A search looks at everything, so that it has to find what brute force finds.
EXACT = [
    f"SET hnsw.ef_search = {EF_SEARCH}",
    "SET hnsw.iterative_scan = strict_order",
    "SET hnsw.max_scan_tuples = 1000000",
    f"SET ivfflat.probes = {LISTS}",
    "SET enable_seqscan = off",
]


def literal(vector: Vector | None) -> str:
    return "NULL" if vector is None else f"'{text(vector)}'"


def text(vector: Vector) -> str:
    return "[" + ",".join(f"{x:g}" for x in vector) + "]"


def parse(value: str | None) -> Vector | None:
    return None if value is None else tuple(float(x) for x in value.strip("[]").split(","))


@functools.cache
def make_vector(number: int, dimensions: int) -> Vector:
    """The same number is the same vector in every session. Text and float4 keep it exactly."""
    if number == 0:
        return (0.0,) * dimensions  # Has no direction: a cosine index leaves it out.
    center, noise = random.Random(number % 10), random.Random(number)
    return tuple(
        coarse / 4 + fine / 8
        for coarse, fine in zip(
            center.choices(range(-32, 33), k=dimensions),
            noise.choices(range(-8, 9), k=dimensions),
            strict=True,
        )
    )


class Vectors:
    """Vectors in ten clusters, with doubles among them."""

    def __init__(self, rng: random.Random, dimensions: int) -> None:
        self._rng = rng
        self._dimensions = dimensions

    def any(self) -> Vector:
        return make_vector(self._rng.randrange(400), self._dimensions)

    def maybe(self) -> Vector | None:
        return None if self._rng.random() < 0.05 else self.any()


@dataclasses.dataclass(frozen=True)
class Search:
    """A query for both answers: `{distance}` stands where the order is told."""

    sql: str
    operator: str
    vector: Vector
    is_total: bool  # The order leaves no choice between rows.

    def by_index(self) -> str:
        return self.sql.format(distance=f"embedding {self.operator} $1")

    def by_scan(self) -> str:
        return self.sql.format(distance=f"(embedding {self.operator} $1) + 0")


def random_search(rng: random.Random, vectors: Vectors, operators: list[str]) -> Search:
    operator = rng.choice(operators)
    tenant, price = rng.randrange(TENANT_COUNT), rng.choice((3, 10, 29, 30, 70))
    limit = f"LIMIT {rng.choice((1, 3, 10, 10, 40))}"
    source, condition = "item", ""
    match rng.randrange(9):
        case 0:
            condition = f"WHERE tenant = {tenant}"
        case 1:
            condition = f"WHERE price < {price}"
        case 2:
            condition = f"WHERE tenant = {tenant} AND price < {price}"
        case 3:
            condition = f"WHERE tenant IN ({tenant}, {(tenant + 1) % TENANT_COUNT}) OR price = {price}"
        case 4:
            limit += f" OFFSET {rng.randint(0, 20)}"
        case 5:
            source = "item JOIN tenant ON tenant.id = item.tenant"
            condition = f"WHERE plan = {rng.randrange(3)}"
        case 6:
            condition = "WHERE price < 30"
    is_total = rng.random() < 0.3
    order = ", item.id DESC" if is_total else ""
    sql = (
        f"SELECT item.id, embedding {operator} $1 FROM {source} {condition}"
        f" ORDER BY {{distance}}{order} {limit}"
    )
    return Search(sql, operator, vectors.any(), is_total)


class Session:
    """A connection that prepares each statement once."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self._names: dict[str, str] = {}

    def execute(self, sql: str) -> list[tuple[str | None, ...]]:
        return self.connection.query(sql)[-1].text_rows()

    def ask(self, sql: str, vector: Vector) -> list[tuple[int, float | None]]:
        """The answer of a prepared statement: ids and distances."""
        connection = self.connection
        name = self._names.get(sql, "")
        if not name:
            name = f"s{len(self._names)}"
            connection.parse(sql, name)
        connection.bind((text(vector).encode(),), statement=name)
        connection.execute()
        connection.sync()
        rows = []
        error: ServerError | None = None
        for message in connection.until_ready():
            if message.kind == "E":
                error = ServerError(parse_fields(message.body))
            elif message.kind == "D":
                number, distance = parse_row(message.body)
                assert number is not None
                rows.append((int(number), None if distance is None else float(distance)))
        if error is not None:
            raise error
        self._names[sql] = name
        return rows


def compare(session: Session, search: Search) -> str:
    """What differs between the two answers, or nothing. Requires: one snapshot for both."""
    found = session.ask(search.by_index(), search.vector)
    wanted = session.ask(search.by_scan(), search.vector)
    problem = difference(found, wanted, search.is_total)
    if not problem:
        return ""
    return (
        f"{problem}\n    {search.by_index()}\n    $1 = {text(search.vector)}"
        f"\n    index: {found}\n    scan:  {wanted}"
    )


def difference(
    found: list[tuple[int, float | None]], wanted: list[tuple[int, float | None]], is_total: bool
) -> str:
    # What has no distance is in no index, and comes last in a scan.
    left = [(number, away) for number, away in found if away is not None and not math.isnan(away)]
    right = [(number, away) for number, away in wanted if away is not None and not math.isnan(away)]
    if len(left) != len(right):
        return f"{len(left)} rows instead of {len(right)}"
    if len({number for number, _ in left}) != len(left):
        return "a row came twice"
    # Indexes order by 8 bits a dimension and compare a few in full: near ties may be taken for each other.
    tolerance = 1e-3 + CODE_ERROR * max((abs(away) for _, away in right), default=0)

    def is_close(one: float, other: float) -> bool:
        return abs(one - other) <= tolerance

    for place, ((_, away), (_, nearest)) in enumerate(zip(left, right, strict=True)):
        if not is_close(away, nearest):
            return f"place {place} has distance {away} instead of {nearest}"
    if is_total and left != sorted(left, key=lambda row: (row[1], -row[0])):
        return "rows of equal distance are in another order"
    if right:
        # An OFFSET cuts through rows of equal distance as a LIMIT does.
        edges = (right[0][1], right[-1][1])
        inside = [
            {number for number, away in side if not any(is_close(away, edge) for edge in edges)}
            for side in (left, right)
        ]
        if inside[0] != inside[1]:
            return f"other rows: {sorted(inside[0] ^ inside[1])}"
    return ""


class Writer:
    """One session's transactions, a step at a time."""

    def __init__(
        self, number: int, writer_count: int, rng: random.Random, dimensions: int, operators: list[str]
    ) -> None:
        self.number = number
        self.committed: Rows = {}
        self.in_doubt: Rows | None = None  # What a COMMIT would leave whose answer is missing.
        self.search_count = 0
        self.problems: list[str] = []
        self._writer_count = writer_count
        self._rng = rng
        self._vectors = Vectors(rng, dimensions)
        self.operators = operators
        self._session: Session | None = None
        self._rows: Rows | None = None  # Of the open transaction.
        self._savepoints: list[Rows] = []
        self._rows_max = ROWS_MAX // writer_count

    def attach(self, connection: Connection) -> None:
        """Begins anew on a fresh connection; what was committed stays known."""
        self._session = Session(connection)
        self._rows = None
        self._savepoints = []
        for statement in EXACT:
            self._session.execute(statement)

    def step(self) -> None:
        """A statement or two. A conflict undoes the transaction; other errors are the caller's."""
        assert self._session is not None
        if self._rows is None:
            # Its snapshot stays for the whole transaction, so that a search can run twice in it.
            self._session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            self._rows = dict(self.committed)
            self._savepoints = []
        actions: list[tuple[int, Callable[[], None]]] = [
            (6, self._insert),
            (4, self._update),
            (3, self._delete),
            (8, self._search),
            (1, self._save),
            (1, self._roll_back_to),
            (3, self._commit),
            (1, self._roll_back),
        ]
        weights, choices = zip(*actions, strict=True)
        try:
            self._rng.choices(choices, weights)[0]()
        except ServerError as error:
            if error.sqlstate not in RETRY_STATES:
                raise
            self._roll_back()

    def finish(self) -> None:
        if self._rows is not None:
            self._commit()

    def settle(self, rows: Rows) -> str:
        """Compares the server's rows of this writer with the model, and goes on from them."""
        mine = {key: row for key, row in rows.items() if key % self._writer_count == self.number}
        allowed = [self.committed] + ([self.in_doubt] if self.in_doubt is not None else [])
        problem = ""
        if mine not in allowed:
            keys = sorted(
                key for key in mine.keys() | self.committed.keys()
                if mine.get(key) != self.committed.get(key)
            )
            problem = f"writer {self.number}: rows {keys[:10]} are not what was committed"
            if self.in_doubt is not None:
                problem += ", nor what the last COMMIT would have left"
        self.committed, self.in_doubt = mine, None
        return problem

    def _insert(self) -> None:
        assert self._rows is not None
        count = min(self._rng.choice((1, 1, 5, 20)), self._rows_max - len(self._rows))
        free = [
            key
            for key in range(self.number, 3 * self._rows_max * self._writer_count, self._writer_count)
            if key not in self._rows
        ]
        if count <= 0:
            return
        rows = {
            key: Row(
                self._rng.randrange(TENANT_COUNT), self._rng.randrange(PRICE_MAX), self._vectors.maybe()
            )
            for key in self._rng.sample(free, count)
        }
        values = ", ".join(
            f"({key}, {row.tenant}, {row.price}, {literal(row.embedding)})" for key, row in rows.items()
        )
        self._write(f"INSERT INTO item VALUES {values}", rows)

    def _update(self) -> None:
        keys = self._some_keys()
        if not keys:
            return
        assert self._rows is not None
        chosen = f"id IN ({', '.join(map(str, keys))})"
        if self._rng.random() < 0.5:
            embedding = self._vectors.maybe()
            self._write(
                f"UPDATE item SET embedding = {literal(embedding)} WHERE {chosen}",
                {key: dataclasses.replace(self._rows[key], embedding=embedding) for key in keys},
            )
        else:
            price = self._rng.randrange(PRICE_MAX)
            self._write(
                f"UPDATE item SET price = {price} WHERE {chosen}",
                {key: dataclasses.replace(self._rows[key], price=price) for key in keys},
            )

    def _delete(self) -> None:
        keys = self._some_keys()
        if keys:
            self._write(
                f"DELETE FROM item WHERE id IN ({', '.join(map(str, keys))})", dict.fromkeys(keys)
            )

    def _search(self) -> None:
        assert self._session is not None
        others = self._session.execute(
            "SELECT writer, item_count, n FROM tally, LATERAL (SELECT count(*) AS n FROM item"
            f" WHERE id % {self._writer_count} = writer) AS found"
            f" WHERE writer <> {self.number} AND item_count <> n"
        )
        if others:
            self.problems.append(f"writer {self.number}: sees commits by half: {others}")
        for _ in range(3):
            search = random_search(self._rng, self._vectors, self.operators)
            self.search_count += 1
            if problem := compare(self._session, search):
                self.problems.append(f"writer {self.number}: {problem}")

    def _save(self) -> None:
        assert self._session is not None and self._rows is not None
        self._session.execute(f"SAVEPOINT s{len(self._savepoints)}")
        self._savepoints.append(dict(self._rows))

    def _roll_back_to(self) -> None:
        if not self._savepoints:
            return
        assert self._session is not None
        place = self._rng.randrange(len(self._savepoints))
        self._session.execute(f"ROLLBACK TO SAVEPOINT s{place}")
        self._rows = dict(self._savepoints[place])
        del self._savepoints[place + 1 :]

    def _commit(self) -> None:
        assert self._session is not None and self._rows is not None
        if self._rows != self.committed:
            self._session.execute(
                f"INSERT INTO tally VALUES ({self.number}, {len(self._rows)})"
                " ON CONFLICT (writer) DO UPDATE SET item_count = excluded.item_count"
            )
        self.in_doubt = self._rows
        self._session.execute("COMMIT")
        self.committed, self.in_doubt, self._rows = self._rows, None, None

    def _roll_back(self) -> None:
        assert self._session is not None
        self._session.execute("ROLLBACK")
        self._rows = self.in_doubt = None

    def _some_keys(self) -> list[int]:
        assert self._rows is not None
        keys = sorted(self._rows)
        return self._rng.sample(keys, min(len(keys), self._rng.choice((1, 1, 3, 15))))

    def _write(self, sql: str, changes: dict[int, Row] | dict[int, None]) -> None:
        assert self._session is not None and self._rows is not None
        self._session.execute(sql)
        for key, row in changes.items():
            if row is None:
                del self._rows[key]
            else:
                self._rows[key] = row


def read_rows(connection: Connection) -> Rows:
    answer = connection.query("SELECT id, tenant, price, embedding FROM item")[0].text_rows()
    return {
        int(key or 0): Row(int(tenant or 0), int(price or 0), parse(embedding))
        for key, tenant, price, embedding in answer
    }
