SELECT id, name FROM customers WHERE id = 4711
;
SELECT CURRENT_WAREHOUSE(), CURRENT_DATABASE(), CURRENT_SCHEMA(), CURRENT_ROLE()
;
USE WAREHOUSE compute_wh
;
USE SCHEMA shop.public
;
USE ROLE analyst
;
-- refused: 0A000
ALTER SESSION SET QUERY_TAG = 'nightly', TIMEZONE = 'UTC'
;
SHOW TABLES LIKE 'ord%' IN SCHEMA shop.public
;
SHOW TERSE DATABASES
;
SHOW PRIMARY KEYS IN TABLE shop.public.orders
;
DESCRIBE TABLE shop.public.orders
;
-- refused: 0A000
SELECT "name", "kind" FROM TABLE(RESULT_SCAN(LAST_QUERY_ID()))
;
SELECT * FROM orders QUALIFY ROW_NUMBER() OVER (PARTITION BY customer_id ORDER BY created DESC) = 1
;
SELECT doc:customer.name::string AS name, doc:items[0]:price::number(10,2), doc['a b'] FROM raw_orders
;
SELECT o.id, f.value:sku::string, f.index FROM raw_orders o, LATERAL FLATTEN(INPUT => o.doc:items, OUTER => TRUE) f
;
SELECT f.* FROM TABLE(FLATTEN(input => PARSE_JSON('[1,2]'))) f
;
SELECT OBJECT_CONSTRUCT('a', 1, 'b', ARRAY_CONSTRUCT(1, 2)), {'a': 1}, [1, 2]
;
SELECT * EXCLUDE (note) RENAME (id AS order_id) FROM orders
;
SELECT * ILIKE '%id%' FROM orders
;
-- refused: 0A000
SELECT $1, $2:name FROM @my_stage/rows.json (FILE_FORMAT => 'json_fmt') t
;
-- refused: 0A000
COPY INTO orders FROM @my_stage/orders/ FILE_FORMAT = (TYPE = CSV FIELD_DELIMITER = ',' SKIP_HEADER = 1) ON_ERROR = 'CONTINUE' PURGE = TRUE
;
-- refused: 0A000
COPY INTO @my_stage/out/ FROM (SELECT * FROM orders) FILE_FORMAT = (TYPE = PARQUET) OVERWRITE = TRUE
;
-- refused: 0A000
COPY INTO orders (id, total) FROM (SELECT t.$1, t.$2 FROM @my_stage t) PATTERN = '.*[.]csv'
;
-- refused: 0A000
PUT file:///tmp/rows.csv @my_stage AUTO_COMPRESS=TRUE
;
-- refused: 0A000
LIST @my_stage
;
-- refused: 0A000
CREATE OR REPLACE STAGE my_stage URL = 's3://bucket/path/' FILE_FORMAT = (TYPE = 'JSON')
;
-- refused: 0A000
CREATE OR REPLACE FILE FORMAT csv_fmt TYPE = CSV FIELD_OPTIONALLY_ENCLOSED_BY = '"' NULL_IF = ('', 'NULL')
;
CREATE OR REPLACE TRANSIENT TABLE orders (id NUMBER(38,0) AUTOINCREMENT START 1 INCREMENT 1, doc VARIANT, tags ARRAY, created TIMESTAMP_NTZ(9) DEFAULT CURRENT_TIMESTAMP(), name VARCHAR(100) COLLATE 'en-ci') CLUSTER BY (created) DATA_RETENTION_TIME_IN_DAYS = 1
;
-- refused: 0A000
CREATE TABLE orders_dev CLONE orders AT (OFFSET => -3600)
;
CREATE TABLE recent AS SELECT * FROM orders WHERE created > DATEADD('day', -7, CURRENT_DATE)
;
CREATE OR REPLACE SECURE VIEW open_orders COMMENT = 'not sent' AS SELECT id FROM orders
;
CREATE WAREHOUSE IF NOT EXISTS load_wh WITH WAREHOUSE_SIZE = 'XSMALL' AUTO_SUSPEND = 60 AUTO_RESUME = TRUE
;
ALTER WAREHOUSE load_wh SUSPEND
;
-- refused: 0A000
CREATE STREAM orders_stream ON TABLE orders
;
-- refused: 0A000
CREATE TASK hourly WAREHOUSE = load_wh SCHEDULE = '60 MINUTE' AS INSERT INTO totals SELECT SUM(total) FROM orders
;
MERGE INTO stock t USING fresh s ON t.sku = s.sku WHEN MATCHED AND s.n = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET n = s.n WHEN NOT MATCHED THEN INSERT (sku, n) VALUES (s.sku, s.n)
;
INSERT OVERWRITE INTO orders SELECT * FROM fresh
;
INSERT INTO raw_orders (doc) SELECT PARSE_JSON(column1) FROM VALUES ('{"a":1}'), ('{"a":2}')
;
INSERT ALL WHEN total > 100 THEN INTO big ELSE INTO small SELECT id, total FROM orders
;
UPDATE orders o SET total = f.total FROM fixes f WHERE f.id = o.id
;
DELETE FROM orders USING blocked b WHERE orders.customer_id = b.id
;
-- refused: 0A000
SELECT * FROM orders AT (TIMESTAMP => '2024-01-31 10:00:00'::timestamp_tz)
;
-- refused: 0A000
SELECT * FROM orders BEFORE (STATEMENT => '8e5d0ca9-005e-44e6-b858-a8f5b37c5726')
;
-- refused: 0A000
UNDROP TABLE orders
;
SELECT * FROM sales PIVOT (SUM(total) FOR q IN ('q1', 'q2')) AS p (region, q1, q2)
;
SELECT * FROM orders SAMPLE BERNOULLI (10)
;
SELECT LISTAGG(DISTINCT name, ', ') WITHIN GROUP (ORDER BY name), ARRAY_AGG(id) WITHIN GROUP (ORDER BY id) FROM customers
;
SELECT IFF(total > 0, 'a', 'b'), ZEROIFNULL(total), TRY_TO_NUMBER('x'), DATEDIFF(day, created, CURRENT_DATE()) FROM orders
;
SELECT * FROM trades ASOF JOIN quotes MATCH_CONDITION (trades.t >= quotes.t) ON trades.sym = quotes.sym
;
SELECT state, COUNT(*) FROM orders GROUP BY ALL
;
SET min_total = 100
;
-- refused: 0A000
SELECT * FROM IDENTIFIER($tab) WHERE total > $min_total
;
-- refused: 0A000
EXECUTE IMMEDIATE $$ BEGIN LET n INT := 1; RETURN n; END $$
;
-- refused: 0A000
CREATE OR REPLACE PROCEDURE raise_prices(pct FLOAT) RETURNS VARCHAR LANGUAGE SQL EXECUTE AS CALLER AS $$ BEGIN UPDATE products SET price = price * (1 + :pct / 100); RETURN 'ok'; END; $$
;
CREATE FUNCTION add_tax(v NUMBER) RETURNS NUMBER AS 'v * 1.19'
;
-- refused: 0A000
CALL raise_prices(3.5)
;
BEGIN TRANSACTION
;
GRANT SELECT ON ALL TABLES IN SCHEMA shop.public TO ROLE analyst
;
SELECT name FROM customers WHERE name LIKE ANY ('a%', 'b%') AND RLIKE(name, '^a')
;
SELECT table_name, row_count FROM shop.information_schema.tables WHERE table_schema = 'PUBLIC'
