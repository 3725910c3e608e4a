"""SQLAlchemy and pandas, with the dialects that Snowflake and Databricks publish."""

import datetime as dt
from collections.abc import Iterator
from decimal import Decimal

import pandas as pd
import psycopg
import pytest
import sqlalchemy as sa
from harness.helios import HeliosServer
from harness.target import ConnInfo
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, relationship


class Base(DeclarativeBase):
    pass


class Customer(Base):
    __tablename__ = "customers"
    __table_args__ = ({"comment": "who buys"},)
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    name: Mapped[str] = mapped_column(sa.String(40), comment="the first name")
    orders: Mapped[list["Order"]] = relationship(order_by="Order.id")


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    customer_id: Mapped[int] = mapped_column(sa.ForeignKey("customers.id", name="of_customer"))
    total: Mapped[Decimal] = mapped_column(sa.Numeric(10, 2))
    day: Mapped[dt.date | None]
    paid: Mapped[bool]


@pytest.fixture(params=["snowflake", "databricks"])
def engine(request: pytest.FixtureRequest, server: HeliosServer, database: ConnInfo) -> Iterator[sa.Engine]:
    port = server.http_port
    if request.param == "snowflake":
        url = f"snowflake://{database.user}:any@helios/{database.database}/public"
        arguments = {"host": "127.0.0.1", "port": port, "protocol": "http", "disable_ocsp_checks": True}
    else:
        host, path = f"http://127.0.0.1:{port}", "/sql/1.0/warehouses/any"
        url = f"databricks://token:any@127.0.0.1?http_path={path}&catalog={database.database}&schema=default"
        arguments = {"server_hostname": host, "_connection_uri": host + path, "_port": port, "enable_telemetry": False}
    engine = sa.create_engine(url, connect_args=arguments)
    yield engine
    engine.dispose()


def test_objects_go_in_and_come_back(engine: sa.Engine, pg: psycopg.Connection) -> None:
    Base.metadata.create_all(engine)
    Base.metadata.create_all(engine)  # Finds the tables.
    day = dt.date(2024, 1, 31)
    with Session(engine) as session:
        first = Order(id=1, total=Decimal("10.50"), day=day, paid=True)
        session.add(Customer(id=7, name="O'Hara", orders=[first, Order(id=2, total=Decimal(3), paid=False)]))
        session.commit()
    with Session(engine) as session:
        customer = session.scalars(sa.select(Customer).where(Customer.name.like("O%"))).one()
        assert [(o.total, o.day, o.paid) for o in customer.orders] == [(Decimal("10.50"), day, True), (3, None, False)]
        customer.name = "Ann"
        session.delete(customer.orders[1])
        session.commit()
        paid = sa.select(Customer.name, sa.func.sum(Order.total)).join(Order).group_by(Customer.name).limit(5)
        assert session.execute(paid).all() == [("Ann", Decimal("10.50"))]
    assert pg.execute("select name from customers").fetchall() == [("Ann",)]
    Base.metadata.drop_all(engine)
    assert sa.inspect(engine).get_table_names() == []


def test_tables_are_reflected(engine: sa.Engine) -> None:
    Base.metadata.create_all(engine)
    with engine.begin() as connection:
        connection.exec_driver_sql("CREATE VIEW paid AS SELECT id FROM orders WHERE paid")
    inspector = sa.inspect(engine)
    assert sorted(inspector.get_table_names()) == ["customers", "orders"]
    assert inspector.get_view_names() == ["paid"]
    assert "information_schema" in inspector.get_schema_names()
    assert not inspector.has_table("missing")
    assert inspector.get_table_comment("customers") == {"text": "who buys"}

    metadata = sa.MetaData()
    metadata.reflect(engine)
    orders = metadata.tables["orders"]
    assert [(c.name, c.nullable) for c in orders.columns] == [(c.name, c.nullable) for c in Order.__table__.columns]
    assert isinstance(orders.c.total.type, sa.Numeric)
    assert (orders.c.total.type.precision, orders.c.total.type.scale) == (10, 2)
    assert isinstance(orders.c.day.type, sa.Date)
    assert [column.name for column in orders.primary_key] == ["id"]
    assert [(key.name, key.column.table.name, key.column.name) for key in orders.foreign_keys] == [
        ("of_customer", "customers", "id")
    ]
    assert metadata.tables["customers"].c.name.comment == "the first name"


def test_a_frame_goes_in_and_comes_back(engine: sa.Engine) -> None:
    frame = pd.DataFrame(
        {
            "id": [1, 2, 3],
            "name": ["a", None, "c\\'"],
            "price": [1.5, 2.25, None],
            "seen": pd.to_datetime(["2024-01-31 10:00:00", "2024-02-01 00:00:00", "2024-02-02 23:59:59"]),
        }
    )
    frame.head(1).to_sql("frame", engine, index=False)
    frame.head(2).to_sql("frame", engine, index=False, if_exists="replace")
    frame.tail(1).to_sql("frame", engine, index=False, if_exists="append")
    read = pd.read_sql("SELECT * FROM frame ORDER BY id", engine)
    pd.testing.assert_frame_equal(read, frame, check_dtype=False)
    assert len(pd.read_sql_table("frame", engine)) == 3
