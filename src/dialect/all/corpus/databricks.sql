SELECT id, name FROM customers WHERE id = 4711
;
SELECT current_catalog(), current_database(), current_user()
;
USE CATALOG main
;
USE SCHEMA shop
;
SET spark.sql.shuffle.partitions = 8
;
SET TIME ZONE 'UTC'
;
SHOW TABLES IN main.shop LIKE 'ord*'
;
SHOW SCHEMAS IN main
;
SHOW COLUMNS IN main.shop.orders
;
SHOW TBLPROPERTIES main.shop.orders
;
DESCRIBE TABLE EXTENDED main.shop.orders
;
-- refused: 0A000
DESCRIBE HISTORY main.shop.orders
;
-- refused: 0A000
CREATE TABLE IF NOT EXISTS main.shop.orders (id BIGINT GENERATED ALWAYS AS IDENTITY, doc STRUCT<name: STRING, tags: ARRAY<STRING>>, attrs MAP<STRING, INT>, day DATE COMMENT 'of sale') USING DELTA PARTITIONED BY (day) LOCATION 's3://bucket/orders' TBLPROPERTIES ('delta.appendOnly' = 'true')
;
CREATE OR REPLACE TABLE totals CLUSTER BY (region) AS SELECT region, SUM(total) AS total FROM orders GROUP BY region
;
-- refused: 0A000
CREATE OR REPLACE TEMPORARY VIEW rows_csv USING csv OPTIONS (path '/data/rows.csv', header 'true')
;
CREATE OR REPLACE TEMP VIEW recent AS SELECT * FROM orders WHERE day > date_sub(current_date(), 7)
;
INSERT INTO orders (id, total) VALUES (1, 5.0), (2, DEFAULT)
;
INSERT OVERWRITE TABLE orders PARTITION (day = '2024-01-31') SELECT id, total FROM fresh
;
INSERT INTO orders REPLACE WHERE day = '2024-01-31' SELECT * FROM fresh
;
MERGE INTO stock t USING fresh s ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT * WHEN NOT MATCHED BY SOURCE THEN DELETE
;
-- refused: 0A000
MERGE WITH SCHEMA EVOLUTION INTO stock t USING fresh s ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET t.n = s.n
;
UPDATE orders SET total = total * 0.9 WHERE state = 'new'
;
DELETE FROM orders WHERE id = 5
;
-- refused: 0A000
COPY INTO orders FROM '/data/orders' FILEFORMAT = CSV FORMAT_OPTIONS ('header' = 'true') COPY_OPTIONS ('mergeSchema' = 'true')
;
OPTIMIZE orders WHERE day >= '2024-01-01' ZORDER BY (customer_id)
;
VACUUM orders RETAIN 168 HOURS
;
-- refused: 0A000
RESTORE TABLE orders TO VERSION AS OF 5
;
-- refused: 0A000
SELECT * FROM orders VERSION AS OF 5
;
-- refused: 0A000
SELECT * FROM orders TIMESTAMP AS OF '2024-01-31'
;
-- refused: 0A000
SELECT * FROM orders@v5
;
SELECT o.id, item FROM orders o LATERAL VIEW OUTER explode(o.items) t AS item
;
SELECT id, pos, item FROM orders LATERAL VIEW posexplode(items) AS pos, item
;
SELECT raw:store.name, raw:items[0].price::double, raw:['a b'] FROM logs
;
SELECT doc.name, attrs['size'], tags[0] FROM orders
;
SELECT transform(tags, t -> upper(t)), aggregate(nums, 0, (acc, x) -> acc + x) FROM orders
;
SELECT filter(tags, t -> t <> 'x'), map('a', 1), named_struct('a', 1), array(1, 2) FROM orders
;
SELECT * EXCEPT (note) FROM orders
;
SELECT * FROM orders QUALIFY row_number() OVER (PARTITION BY customer_id ORDER BY day DESC) = 1
;
SELECT name FROM customers WHERE name RLIKE '^a' AND name <=> 'b'
;
SELECT * FROM customers a LEFT ANTI JOIN blocked b ON a.id = b.id
;
SELECT * FROM customers a LEFT SEMI JOIN orders b USING (id)
;
SELECT /*+ BROADCAST(c) */ * FROM orders o JOIN customers c ON o.customer_id = c.id
;
SELECT region, count(*) FROM orders GROUP BY region WITH CUBE
;
SELECT * FROM orders DISTRIBUTE BY region SORT BY day
;
-- refused: 0A000
SELECT * FROM read_files('/data/orders', format => 'csv', header => true)
;
-- refused: 0A000
SELECT * FROM csv.`/data/rows.csv`
;
SELECT * FROM sales PIVOT (sum(total) FOR q IN ('q1' AS a, 'q2' AS b))
;
SELECT * FROM orders TABLESAMPLE (10 PERCENT)
;
SELECT try_cast('x' AS int), `my col`, 'it\'s', r'\d+', X'1F', 5L, 2.5BD, INTERVAL 3 DAYS, date'2024-01-31' FROM orders
;
SELECT CAST(total AS DECIMAL(10,2)), total DIV 2, total % 3, a || b FROM orders
;
SELECT * FROM orders WHERE day BETWEEN :start AND :end LIMIT 10 OFFSET 5
;
-- refused: 0A000
FROM orders |> WHERE total > 5 |> AGGREGATE sum(total) AS total GROUP BY region
;
-- refused: 0A000
ALTER TABLE orders ADD COLUMNS (channel STRING AFTER state)
;
ALTER TABLE orders SET TBLPROPERTIES ('delta.enableChangeDataFeed' = 'true')
;
ANALYZE TABLE orders COMPUTE STATISTICS FOR ALL COLUMNS
;
CREATE FUNCTION add_tax(v DOUBLE) RETURNS DOUBLE RETURN v * 1.19
;
-- refused: 0A000
DECLARE VARIABLE n INT DEFAULT 5
;
-- refused: 0A000
EXECUTE IMMEDIATE 'SELECT ?' USING 5
;
GRANT SELECT ON TABLE orders TO `analysts`
;
CACHE TABLE recent
;
REFRESH TABLE orders
;
SELECT a, stack(2, 'x', 1, 'y', 2) AS (k, v) FROM orders
