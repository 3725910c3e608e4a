"""SQLAlchemy makes tables, reads them back from SHOW CREATE TABLE and works with them; Alembic changes them."""

from collections.abc import Iterator
from decimal import Decimal

import pytest
import sqlalchemy as sa
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from alembic.operations import Operations
from mysql_database import Database
from sqlalchemy import orm
from sqlalchemy.dialects import mysql


class Base(orm.DeclarativeBase):
    pass


class Shelf(Base):
    __tablename__ = "shelves"
    id = sa.Column(mysql.INTEGER(unsigned=True), primary_key=True)
    name = sa.Column(sa.String(30), nullable=False, unique=True, comment="It's on the front")
    items = orm.relationship("Item", cascade="all, delete", passive_deletes=True, order_by="Item.price")


class Item(Base):
    __tablename__ = "items"
    __table_args__ = (
        sa.Index("by_note", "note", mysql_length=10),
        sa.CheckConstraint("price >= 0", name="price_ok"),
        {"comment": "For sale"},
    )
    id = sa.Column(sa.BigInteger, primary_key=True)
    shelf = sa.Column(sa.ForeignKey("shelves.id", ondelete="CASCADE", name="on_shelf"), nullable=False)
    price = sa.Column(sa.Numeric(8, 2), nullable=False, server_default="0.00")
    gross = sa.Column(sa.Numeric(9, 2), sa.Computed("price * 2", persisted=True))
    state = sa.Column(sa.Enum("new", "sold"), server_default="new")
    is_open = sa.Column(sa.Boolean, default=True)
    note = sa.Column(sa.Text)
    data = sa.Column(sa.JSON)
    made = sa.Column(sa.DateTime, server_default=sa.func.now())


@pytest.fixture(params=["pymysql", "mysqldb", "mysqlconnector"])
def engine(request: pytest.FixtureRequest, db: Database) -> Iterator[sa.Engine]:
    options = {"use_pure": True, "collation": "utf8mb4_unicode_ci"} if request.param == "mysqlconnector" else {}
    engine = sa.create_engine(f"mysql+{request.param}://{db.url}?charset=utf8mb4", connect_args=options)
    Base.metadata.create_all(engine)
    yield engine
    engine.dispose()


def test_objects_are_written_and_found(engine: sa.Engine) -> None:
    with orm.Session(engine) as session:
        session.add(Shelf(name="a", items=[Item(price=7, data={"size": {"cm": 3}}), Item(price=5, note="Red")]))
        session.commit()
        shelf = session.scalars(sa.select(Shelf).options(orm.joinedload(Shelf.items)).limit(1)).unique().one()
        assert [(it.gross, it.state, it.is_open) for it in shelf.items] == [(10, "new", True), (14, "new", True)]
        for condition, price in ((Item.data[("size", "cm")].as_integer() == 3, 7), (Item.note.startswith("r"), 5)):
            assert session.scalars(sa.select(Item.price).where(condition)).all() == [price]
        running = sa.func.sum(Item.price).over(order_by=Item.price)
        assert session.scalars(sa.select(running).order_by(Item.price)).all() == [5, 12]

        with pytest.raises(sa.exc.IntegrityError), session.begin_nested():
            session.add(Shelf(name="A"))
        insert = mysql.insert(Shelf).values(name="A")
        session.execute(insert.on_duplicate_key_update(name=insert.inserted.name + "2"))
        joined = sa.update(Item).where(Item.shelf == Shelf.id, Shelf.name == "a2").values(price=Item.price / 4)
        assert session.execute(joined, execution_options={"synchronize_session": False}).rowcount == 2
        assert session.scalar(sa.select(sa.func.min(Item.price))) == Decimal("1.25")
        session.execute(sa.delete(Shelf))
        assert session.scalar(sa.select(sa.func.count(Item.id))) == 0


def test_tables_are_reflected(engine: sa.Engine, db: Database) -> None:
    db.ask("CREATE VIEW prices AS SELECT price FROM items")
    found = sa.inspect(engine)
    assert (found.get_table_names(), found.get_view_names()) == (["items", "shelves"], ["prices"])
    assert found.has_table("items") and not found.has_table("nothing")
    assert [column["name"] for column in found.get_columns("prices")] == ["price"]
    columns = {column["name"]: column for column in found.get_columns("items")}
    assert list(columns) == Item.__table__.columns.keys()
    assert columns["id"]["autoincrement"] and columns["shelf"]["type"].unsigned
    assert (str(columns["price"]["type"]), columns["price"]["nullable"]) == ("DECIMAL(8, 2)", False)
    assert (columns["state"]["type"].enums, columns["state"]["default"]) == (["new", "sold"], "'new'")
    assert columns["is_open"]["type"].display_width == 1 and columns["gross"]["computed"]["persisted"]
    assert found.get_columns("shelves")[1]["comment"] == "It's on the front"
    assert found.get_table_comment("items") == {"text": "For sale"}
    [key] = found.get_foreign_keys("items")
    assert (key["name"], key["referred_table"], key["options"]) == ("on_shelf", "shelves", {"ondelete": "CASCADE"})
    indexes = {index["name"]: index for index in found.get_indexes("items")}
    assert indexes["by_note"]["dialect_options"] == {"mysql_length": {"note": 10}}
    assert [unique["column_names"] for unique in found.get_unique_constraints("shelves")] == [["name"]]
    assert [check["name"] for check in found.get_check_constraints("items")] == ["price_ok"]


@pytest.mark.parametrize("engine", ["pymysql"], indirect=True)
def test_alembic_finds_no_difference_until_it_makes_one(engine: sa.Engine) -> None:
    with engine.begin() as connection:
        context = MigrationContext.configure(connection)
        assert compare_metadata(context, Base.metadata) == []
        change = Operations(context)
        change.add_column("items", sa.Column("size", sa.Integer, server_default="1"))
        change.alter_column("shelves", "name", type_=sa.String(60), nullable=False, existing_comment=Shelf.name.comment)
        change.drop_constraint("price_ok", "items", type_="check")
        change.drop_index("by_note", "items")
        differences = compare_metadata(MigrationContext.configure(connection), Base.metadata)
    kinds = {(entry[0] if isinstance(entry, list) else entry)[0] for entry in differences}
    assert kinds - {"add_constraint"} == {"remove_column", "modify_type", "add_index"}
