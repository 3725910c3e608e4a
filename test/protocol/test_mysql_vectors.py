"""MySQL's DISTANCE over an index that a client of PostgreSQL has made."""

import pymysql
from harness.helios import HeliosServer

NEAREST = "SELECT id FROM {} ORDER BY DISTANCE(e, TO_VECTOR('[1,1]'), 'EUCLIDEAN') LIMIT 2"
TABLES = """
CREATE EXTENSION IF NOT EXISTS vector SCHEMA public;
CREATE SCHEMA near;
CREATE TABLE near.whole (id int PRIMARY KEY, e vector(2) NOT NULL);
CREATE TABLE near.gaps (id int PRIMARY KEY, e vector(2));
INSERT INTO near.whole SELECT i, ARRAY[i, i]::vector FROM generate_series(1, 500) i;
INSERT INTO near.gaps SELECT * FROM near.whole UNION ALL SELECT 0, NULL;
CREATE INDEX ON near.whole USING hnsw (e vector_l2_ops);
CREATE INDEX ON near.gaps USING hnsw (e vector_l2_ops);
ANALYZE near.whole, near.gaps;
"""


def test_distance_uses_the_index_unless_nulls_would_come_first(mysql: HeliosServer) -> None:
    with mysql.info.connect() as other:
        other.query(TABLES)
    connection = pymysql.connect(
        host="127.0.0.1", port=mysql.mysql_port, user="helios", database="near"
    )
    with connection, connection.cursor() as cursor:
        cursor.execute("EXPLAIN " + NEAREST.format("whole"))
        assert "whole_e_idx" in str(cursor.fetchall())
        cursor.execute(NEAREST.format("whole"))
        assert cursor.fetchall() == ((1,), (2,))
        cursor.execute(NEAREST.format("gaps"))
        assert cursor.fetchall() == ((0,), (1,))
        cursor.execute("DROP DATABASE near")
