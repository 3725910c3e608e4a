"""TPC-C's nine tables, filled by the server itself, and what must hold of them at every moment."""

import psycopg
from harness.target import Server

DISTRICTS = 10
CUSTOMERS = 3000  # Of a district, and as many orders at the start.
NEW_ORDERS = 900
ITEMS = 100_000

SCHEMA = """
CREATE TABLE warehouse (
    w_id int PRIMARY KEY, w_name varchar(10), w_street_1 varchar(20), w_street_2 varchar(20),
    w_city varchar(20), w_state char(2), w_zip char(9), w_tax numeric(4,4), w_ytd numeric(12,2));
CREATE TABLE district (
    d_w_id int, d_id int, d_name varchar(10), d_street_1 varchar(20), d_street_2 varchar(20),
    d_city varchar(20), d_state char(2), d_zip char(9), d_tax numeric(4,4), d_ytd numeric(12,2),
    d_next_o_id int, PRIMARY KEY (d_w_id, d_id));
CREATE TABLE customer (
    c_w_id int, c_d_id int, c_id int, c_first varchar(16), c_middle char(2), c_last varchar(16),
    c_street_1 varchar(20), c_street_2 varchar(20), c_city varchar(20), c_state char(2),
    c_zip char(9), c_phone char(16), c_since timestamp, c_credit char(2), c_credit_lim numeric(12,2),
    c_discount numeric(4,4), c_balance numeric(12,2), c_ytd_payment numeric(12,2),
    c_payment_cnt int, c_delivery_cnt int, c_data varchar(500), PRIMARY KEY (c_w_id, c_d_id, c_id));
CREATE TABLE history (
    h_c_id int, h_c_d_id int, h_c_w_id int, h_d_id int, h_w_id int, h_date timestamp,
    h_amount numeric(6,2), h_data varchar(24));
CREATE TABLE orders (
    o_w_id int, o_d_id int, o_id int, o_c_id int, o_entry_d timestamp, o_carrier_id int,
    o_ol_cnt int, o_all_local int, PRIMARY KEY (o_w_id, o_d_id, o_id));
CREATE TABLE new_order (no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id));
CREATE TABLE order_line (
    ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_i_id int, ol_supply_w_id int,
    ol_delivery_d timestamp, ol_quantity int, ol_amount numeric(6,2), ol_dist_info char(24),
    PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number));
CREATE TABLE item (
    i_id int PRIMARY KEY, i_im_id int, i_name varchar(24), i_price numeric(5,2), i_data varchar(50));
CREATE TABLE stock (
    s_w_id int, s_i_id int, s_quantity int, s_dist char(24)[], s_ytd int, s_order_cnt int,
    s_remote_cnt int, s_data varchar(50), PRIMARY KEY (s_w_id, s_i_id));
"""

# The last names of TPC-C: three syllables, by the digits of a number.
LAST_NAME = (
    "(ARRAY['BAR','OUGHT','ABLE','PRI','PRES','ESE','ANTI','CALLY','ATION','EING'])[{n} / 100 + 1]"
    " || (ARRAY['BAR','OUGHT','ABLE','PRI','PRES','ESE','ANTI','CALLY','ATION','EING'])"
    "[{n} / 10 % 10 + 1]"
    " || (ARRAY['BAR','OUGHT','ABLE','PRI','PRES','ESE','ANTI','CALLY','ATION','EING'])"
    "[{n} % 10 + 1]"
)
ADDRESS = "'street', 'house', 'city', 'ST', '123456789'"

# One warehouse, {w}. Values are spread by arithmetic, so that both servers get the same rows.
WAREHOUSE = [
    f"INSERT INTO warehouse VALUES ({{w}}, 'w{{w}}', {ADDRESS}, 0.1, 300000)",
    f"""INSERT INTO district SELECT {{w}}, d, 'd' || d, {ADDRESS}, 0.1, 30000, {CUSTOMERS + 1}
        FROM generate_series(1, {DISTRICTS}) d""",
    f"""INSERT INTO customer SELECT {{w}}, d, c, md5(c::text)::varchar(16), 'OE',
            {LAST_NAME.format(n="(CASE WHEN c <= 1000 THEN c - 1 ELSE c * 7919 % 1000 END)")},
            {ADDRESS}, '0123456789012345', '2020-01-01',
            CASE WHEN c % 10 = 0 THEN 'BC' ELSE 'GC' END, 50000, c % 5000 / 10000.0, -10, 10, 1, 0,
            repeat(md5(c::text), 10)
        FROM generate_series(1, {DISTRICTS}) d, generate_series(1, {CUSTOMERS}) c""",
    f"""INSERT INTO history SELECT c, d, {{w}}, d, {{w}}, '2020-01-01', 10, 'a payment of the start'
        FROM generate_series(1, {DISTRICTS}) d, generate_series(1, {CUSTOMERS}) c""",
    f"""INSERT INTO orders SELECT {{w}}, d, o, o * 1009 % {CUSTOMERS} + 1, '2020-01-01',
            CASE WHEN o <= {CUSTOMERS - NEW_ORDERS} THEN o % 10 + 1 END, 5 + o % 11, 1
        FROM generate_series(1, {DISTRICTS}) d, generate_series(1, {CUSTOMERS}) o""",
    f"""INSERT INTO new_order SELECT {{w}}, d, o FROM generate_series(1, {DISTRICTS}) d,
            generate_series({CUSTOMERS - NEW_ORDERS + 1}, {CUSTOMERS}) o""",
    f"""INSERT INTO order_line SELECT {{w}}, d, o, l, (o * 31 + l * 7907) % {ITEMS} + 1, {{w}},
            CASE WHEN o <= {CUSTOMERS - NEW_ORDERS} THEN timestamp '2020-01-01' END, 5,
            CASE WHEN o <= {CUSTOMERS - NEW_ORDERS} THEN 0 ELSE (o * l) % 9999 + 1 END / 1.0,
            'district of this order..'
        FROM generate_series(1, {DISTRICTS}) d, generate_series(1, {CUSTOMERS}) o,
            generate_series(1, 5 + o % 11) l""",
    f"""INSERT INTO stock SELECT {{w}}, i, 10 + i % 91,
            array_fill(substr(md5(i::text), 1, 24)::char(24), ARRAY[10]), 0, 0, 0,
            CASE WHEN i % 10 = 0 THEN 'ORIGINAL ' ELSE '' END || md5(i::text)
        FROM generate_series(1, {ITEMS}) i""",
]

# Each returns no row. They hold in every snapshot, so a query beside the load may ask them too.
INVARIANTS = {
    "a warehouse has received what its districts have": """
        SELECT w_id FROM warehouse JOIN district ON d_w_id = w_id
        GROUP BY w_id, w_ytd HAVING w_ytd <> sum(d_ytd)""",
    "the newest order is the one before the next": """
        SELECT d_w_id, d_id FROM district JOIN orders ON o_w_id = d_w_id AND o_d_id = d_id
        GROUP BY d_w_id, d_id, d_next_o_id HAVING d_next_o_id - 1 <> max(o_id)""",
    "new orders have no gaps": """
        SELECT no_w_id, no_d_id FROM new_order
        GROUP BY no_w_id, no_d_id HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*)""",
    "orders have their lines": """
        SELECT w, d FROM (
            SELECT o_w_id AS w, o_d_id AS d, sum(o_ol_cnt) AS n FROM orders GROUP BY o_w_id, o_d_id
            UNION ALL
            SELECT ol_w_id, ol_d_id, -count(*) FROM order_line GROUP BY ol_w_id, ol_d_id) both_sides
        GROUP BY w, d HAVING sum(n) <> 0""",
    "orders without a carrier are new": """
        SELECT w, d FROM (
            SELECT o_w_id AS w, o_d_id AS d, 1 AS n FROM orders WHERE o_carrier_id IS NULL
            UNION ALL SELECT no_w_id, no_d_id, -1 FROM new_order) both_sides
        GROUP BY w, d HAVING sum(n) <> 0""",
}


def load(server: Server, warehouse_count: int, schema: str = SCHEMA) -> None:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute(schema)
        connection.execute(
            f"""INSERT INTO item SELECT i, i % 10000 + 1, 'item ' || i, 1 + i % 9900 / 100.0,
                CASE WHEN i % 10 = 0 THEN 'ORIGINAL ' ELSE '' END || md5(i::text)
            FROM generate_series(1, {ITEMS}) i"""
        )
        for warehouse in range(1, warehouse_count + 1):
            for statement in WAREHOUSE:
                connection.execute(statement.replace("{w}", str(warehouse)))
        connection.execute(
            "CREATE INDEX customer_by_name ON customer (c_w_id, c_d_id, c_last, c_first)"
        )
        connection.execute(
            "CREATE INDEX orders_by_customer ON orders (o_w_id, o_d_id, o_c_id, o_id)"
        )
        connection.execute("VACUUM ANALYZE")


def broken_invariants(connection: psycopg.Connection) -> list[str]:
    return [name for name, sql in INVARIANTS.items() if connection.execute(sql).fetchone()]
