"""SQLAlchemy's dialect for Oracle, unmodified, and the data dictionary that it reflects through."""

import datetime as dt
import decimal
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import sqlalchemy as sa
from oracle_site import OracleSite, ask, new_schema_user
from sqlalchemy import orm
from sqlalchemy.dialects import oracle

pytestmark = pytest.mark.filterwarnings("error::sqlalchemy.exc.SAWarning")
DICTIONARY = Path(__file__).parents[2] / "src/dialect/oracle/system_views/dictionary.def"


class Base(orm.DeclarativeBase):
    pass


class Author(Base):
    __tablename__ = "authors"
    __table_args__ = (sa.UniqueConstraint("name", name="one_name"), {"comment": "who writes"})
    id: orm.Mapped[int] = orm.mapped_column(sa.Identity(start=5, increment=2), primary_key=True)
    name: orm.Mapped[str] = orm.mapped_column(sa.String(30), comment="in full")
    state: orm.Mapped[str] = orm.mapped_column(sa.String(9), server_default="new")
    since: orm.Mapped[dt.datetime] = orm.mapped_column(server_default=sa.text("SYSDATE"))
    rank: orm.Mapped[int] = orm.mapped_column(
        sa.CheckConstraint("(rank + 1) * ABS(rank) < 9"), server_default=sa.text("-1")
    )
    books: orm.Mapped[list["Book"]] = orm.relationship(cascade="all, delete-orphan", order_by="Book.id")


class Book(Base):
    __tablename__ = "books"
    __table_args__ = (sa.CheckConstraint("price > 0", name="has_price"), sa.Index("by_title", "Title", "price"))
    id: orm.Mapped[int] = orm.mapped_column(sa.Sequence("book_ids"), primary_key=True)
    author_id: orm.Mapped[int] = orm.mapped_column(sa.ForeignKey("authors.id", name="of_author", ondelete="CASCADE"))
    title: orm.Mapped[str] = orm.mapped_column("Title", sa.Unicode(40))
    price: orm.Mapped[decimal.Decimal] = orm.mapped_column(sa.Numeric(8, 2))
    printed: orm.Mapped[dt.datetime | None]
    is_sold: orm.Mapped[bool] = orm.mapped_column(default=False)
    story: orm.Mapped[str | None] = orm.mapped_column(sa.Text)
    cover: orm.Mapped[bytes | None] = orm.mapped_column(sa.LargeBinary)


@pytest.fixture
def engine(oracle_site: OracleSite) -> Iterator[sa.Engine]:
    with new_schema_user(oracle_site) as user:
        made = sa.create_engine("oracle+oracledb://", connect_args=oracle_site.options(user=user))
        Base.metadata.create_all(made)
        yield made
        made.dispose()


def test_the_orm_writes_and_reads_objects(engine: sa.Engine) -> None:
    printed = dt.datetime.fromisoformat("2024-02-29 13:14:15")
    with orm.Session(engine) as session:
        books = [Book(title=f"Bücher {n}", price=decimal.Decimal("9.95") + n) for n in range(4)]
        books[0].printed, books[0].story, books[0].cover = printed, "long " * 9000, b"\x00\xff" * 20000
        session.add_all([Author(name="A", books=books), Author(name="B")])
        session.commit()
    with orm.Session(engine) as session:
        query = sa.select(Author).options(orm.joinedload(Author.books)).order_by(Author.id).limit(1)
        author = session.scalars(query).unique().one()
        first = author.books[0]
        assert (author.id, author.state, len(author.books)) == (5, "new", 4)
        assert (first.title, first.price, first.printed) == ("Bücher 0", decimal.Decimal("9.95"), printed)
        assert (first.is_sold, first.story, first.cover) == (False, "long " * 9000, b"\x00\xff" * 20000)
        first.is_sold = True
        author.books.pop()
        with pytest.raises(sa.exc.IntegrityError, match="ORA-00001"), session.begin_nested():
            session.add(Author(name="B"))
        session.commit()
        page = sa.select(Book.title, Book.is_sold).order_by(Book.id.desc()).offset(1).limit(5)
        assert session.execute(page).all() == [("Bücher 1", False), ("Bücher 0", True)]
        assert session.scalar(sa.select(sa.func.sum(Book.price))) == decimal.Decimal("32.85")
    Base.metadata.drop_all(engine)
    assert sa.inspect(engine).get_table_names() == []


def test_reflection_finds_what_was_created(engine: sa.Engine) -> None:
    with engine.begin() as connection:
        connection.exec_driver_sql("CREATE VIEW cheap AS SELECT id FROM books WHERE price < 5")
    inspector = sa.inspect(engine)
    assert sorted(inspector.get_table_names()) == ["authors", "books"]
    assert (inspector.get_view_names(), inspector.get_sequence_names()) == (["cheap"], ["book_ids"])
    assert inspector.get_view_definition("cheap") == "SELECT id FROM books WHERE price < 5"
    assert inspector.default_schema_name in inspector.get_schema_names()
    identity, name, state, since, rank = inspector.get_columns("authors")
    assert (identity["identity"]["start"], identity["identity"]["increment"], identity["nullable"]) == (5, 2, False)
    assert name["comment"] == "in full"
    assert (state["default"], since["default"], rank["default"]) == ("'new'", "sysdate", "-1")
    assert inspector.get_table_comment("authors") == {"text": "who writes"}
    assert inspector.get_pk_constraint("books")["constrained_columns"] == ["id"]
    (key,) = inspector.get_foreign_keys("books")
    assert (key["name"], key["constrained_columns"], key["options"]) == (
        "of_author",
        ["author_id"],
        {"ondelete": "CASCADE"},
    )
    assert (key["referred_schema"], key["referred_table"], key["referred_columns"]) == (None, "authors", ["id"])
    assert [(i["name"], i["column_names"]) for i in inspector.get_indexes("books")] == [
        ("by_title", ["Title", "price"])
    ]
    assert [(u["name"], u["column_names"]) for u in inspector.get_unique_constraints("authors")] == [
        ("one_name", ["name"])
    ]
    assert inspector.get_check_constraints("books") == [{"name": "has_price", "sqltext": "price > 0"}]
    assert inspector.get_check_constraints("authors")[0]["sqltext"] == "((rank + 1) * abs(rank)) < 9"
    # The reflected tables can be created again.
    metadata = sa.MetaData()
    metadata.reflect(engine)
    metadata.tables["authors"].indexes.clear()  # As in Oracle, a unique constraint shows as an index too.
    with engine.begin() as connection:
        connection.exec_driver_sql("DROP VIEW cheap")
    metadata.drop_all(engine)
    metadata.create_all(engine)
    assert sa.inspect(engine).get_foreign_keys("books") == [key]


def test_types_are_reflected_as_declared(engine: sa.Engine) -> None:
    types = [
        *("NUMBER", "NUMBER(7, 2)", "NUMBER(5, -2)", "INTEGER", "FLOAT(20)", "DOUBLE PRECISION", "BINARY_FLOAT"),
        *(
            "BINARY_DOUBLE",
            "VARCHAR(9 CHAR)",
            "CHAR(2)",
            "NVARCHAR2(7)",
            "NCHAR(3)",
            "CLOB",
            "NCLOB",
            "BLOB",
            "RAW(16)",
        ),
        *("DATE", "TIMESTAMP", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH LOCAL TIME ZONE", "INTERVAL DAY TO SECOND"),
    ]
    with engine.begin() as connection:
        connection.exec_driver_sql(f"CREATE TABLE kinds ({', '.join(f'c{n} {t}' for n, t in enumerate(types))})")
    columns = sa.inspect(engine).get_columns("kinds")
    assert [column["type"].compile(dialect=oracle.dialect()) for column in columns] == types


def test_the_isolation_level_is_set_and_read(engine: sa.Engine) -> None:
    count = sa.select(sa.func.count()).select_from(Author)
    with engine.connect() as writer, engine.connect().execution_options(isolation_level="SERIALIZABLE") as reader:
        assert (writer.get_isolation_level(), reader.get_isolation_level()) == ("READ COMMITTED", "SERIALIZABLE")
        assert reader.scalar(count) == 0
        writer.execute(sa.insert(Author).values(name="A"))
        writer.commit()
        assert reader.scalar(count) == 0
        reader.rollback()
        assert reader.scalar(count) == 1


def test_the_dictionary_shows_only_what_the_user_has_rights_to(oracle_site: OracleSite, engine: sa.Engine) -> None:
    owner = str(engine.dialect.default_schema_name)
    views = re.findall(r'^HELIOS_VIEW\("all_(\w+)"', DICTIONARY.read_text(), re.MULTILINE)
    with new_schema_user(oracle_site) as user, oracle_site.connect(user=user) as other:

        def shown() -> str:
            return str([ask(other, f"SELECT * FROM {kind}_{view}") for view in views for kind in ("all", "user")])

        assert owner.upper() not in shown()
        oracle_site.admin(f"GRANT USAGE ON SCHEMA {owner} TO {user}; GRANT SELECT ON {owner}.authors TO {user}")
        assert ("AUTHORS" in shown(), "BOOK" in shown()) == (True, False)
        assert ask(other, "SELECT table_name FROM sys.all_tables WHERE owner = :1", owner.upper()) == [("AUTHORS",)]
        assert ask(other, "SELECT table_name FROM user_tables") == []
        assert ask(other, "SELECT value FROM v$nls_parameters WHERE parameter = 'NLS_CHARACTERSET'") == [("AL32UTF8",)]
        assert str(ask(other, "SELECT banner FROM v$version")[0][0]).startswith("HeliosDB ")
