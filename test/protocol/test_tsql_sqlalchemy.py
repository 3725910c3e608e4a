"""SQLAlchemy's dialect for SQL Server, with two drivers: the ORM, and what reflection reads back."""

import datetime as dt
import decimal
import uuid
from collections.abc import Iterator

import pytest
import sqlalchemy as sa
from sqlalchemy import orm
from tds_site import HOST, PASSWORD, USER, Site, microsoft_driver


class Base(orm.DeclarativeBase):
    pass


class Shelf(Base):
    __tablename__ = "Shelf"
    id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    name: orm.Mapped[str] = orm.mapped_column(sa.Unicode(30), unique=True, comment="on its label")
    items: orm.Mapped[list["Item"]] = orm.relationship(back_populates="shelf", order_by="Item.id")


class Item(Base):
    __tablename__ = "item"
    __table_args__ = (sa.Index("ix_price", "price", mssql_include=["is_sold"]), {"comment": "for sale"})
    id: orm.Mapped[int] = orm.mapped_column(sa.BigInteger, sa.Identity(start=100, increment=2), primary_key=True)
    shelf_id: orm.Mapped[int] = orm.mapped_column(sa.ForeignKey("Shelf.id", ondelete="CASCADE", name="fk_shelf"))
    price: orm.Mapped[decimal.Decimal] = orm.mapped_column(sa.Numeric(8, 2))
    is_sold: orm.Mapped[bool] = orm.mapped_column(server_default=sa.text("0"))
    added: orm.Mapped[dt.datetime] = orm.mapped_column(server_default=sa.func.now())
    key: orm.Mapped[uuid.UUID | None]
    note: orm.Mapped[str | None] = orm.mapped_column(sa.UnicodeText)
    shelf: orm.Mapped[Shelf] = orm.relationship(back_populates="items")


@pytest.fixture(params=["pymssql", "pyodbc"])
def engine(tds_site: Site, request: pytest.FixtureRequest) -> Iterator[sa.Engine]:
    database = "alchemy_" + uuid.uuid4().hex
    tds_site.run(f"CREATE DATABASE {database}")
    url = sa.URL.create("mssql+pymssql", USER, PASSWORD, HOST, tds_site.port, database)
    if request.param == "pyodbc":
        text = tds_site.odbc_options(Driver=microsoft_driver(), Database=database)
        url = sa.URL.create("mssql+pyodbc", query={"odbc_connect": text})
    engine = sa.create_engine(url)
    Base.metadata.create_all(engine)
    yield engine
    Base.metadata.drop_all(engine)
    assert sa.inspect(engine).get_table_names() == []
    engine.dispose()


def test_the_orm(engine: sa.Engine) -> None:
    key = uuid.uuid4()
    with orm.Session(engine) as session:
        items = [Item(price=decimal.Decimal(n) / 4, key=key, note="ü" * 5000) for n in range(1, 6)]
        session.add_all([Shelf(name="Tea", items=items), Shelf(id=50, name="Rice")])
        session.commit()
        assert [item.id for item in items] == [100, 102, 104, 106, 108]
        assert (items[0].is_sold, items[0].key, items[0].note) == (False, key, "ü" * 5000)
        page = sa.select(Item.price).join(Shelf).where(Shelf.name == "tea", ~Item.is_sold).order_by(Item.id)
        assert session.scalars(page.offset(1).limit(2)).all() == [decimal.Decimal("0.50"), decimal.Decimal("0.75")]
        with pytest.raises(sa.exc.IntegrityError), session.begin_nested():
            session.add(Shelf(name="RICE"))
        items[0].is_sold = True
        session.delete(items[1])
        session.commit()
        assert session.scalar(sa.select(sa.func.sum(Item.price)).where(~Item.is_sold)) == 3
    with engine.connect().execution_options(isolation_level="SERIALIZABLE") as connection:
        assert connection.get_isolation_level() == "SERIALIZABLE"


def test_reflection(engine: sa.Engine) -> None:
    with engine.begin() as connection:
        connection.exec_driver_sql("CREATE VIEW cheap AS SELECT id FROM item WHERE price < 1")
    found = sa.inspect(engine)
    assert (found.default_schema_name, found.get_table_names()) == ("dbo", ["item", "Shelf"])
    assert found.get_view_definition("cheap") == "CREATE VIEW cheap AS SELECT id FROM item WHERE price < 1"
    columns = {column["name"]: column for column in found.get_columns("item")}
    types = [str(column["type"]).split(" COLLATE")[0] for column in columns.values()]
    assert types == ["BIGINT", "INTEGER", "NUMERIC(8, 2)", "BIT", "DATETIME", "UNIQUEIDENTIFIER", "NVARCHAR"]
    assert columns["id"]["identity"] == {"start": 100, "increment": 2}
    assert (columns["is_sold"]["default"], columns["is_sold"]["nullable"]) == ("(0)", False)
    assert found.get_pk_constraint("item")["constrained_columns"] == ["id"]
    (key,) = found.get_foreign_keys("item")
    assert (key["name"], key["referred_table"], key["options"]) == ("fk_shelf", "Shelf", {"ondelete": "CASCADE"})
    (index,) = found.get_indexes("item")
    assert (index["name"], index["column_names"], index["include_columns"]) == ("ix_price", ["price"], ["is_sold"])
    assert found.get_table_comment("item") == {"text": "for sale"}
    assert found.get_columns("Shelf")[1]["comment"] == "on its label"
    with engine.connect() as connection:
        connection.exec_driver_sql("CREATE TABLE #scratch (n tinyint)")
        assert str(sa.inspect(connection).get_columns("#scratch")[0]["type"]) == "TINYINT"
