CREATE TABLE customer (id serial PRIMARY KEY, mail varchar(80) NOT NULL UNIQUE, city varchar(40) NOT NULL);
CREATE TABLE purchase (id serial PRIMARY KEY, customer_id int NOT NULL, placed timestamptz NOT NULL,
  state varchar(10) NOT NULL, note text NOT NULL);
CREATE TABLE item (id serial PRIMARY KEY, purchase_id int NOT NULL, article int NOT NULL, cents int NOT NULL);
INSERT INTO customer SELECT i, 'c' || i || '@example.org', 'city ' || i % 200 FROM generate_series(1, {n} / 10) i;
INSERT INTO purchase SELECT i, 1 + i * 37::bigint % ({n} / 10), timestamptz '2023-01-01Z' + i * interval '1 min',
  CASE WHEN i % 500 = 0 THEN 'open' ELSE 'sent' END, md5(i::text) FROM generate_series(1, {n}) i;
INSERT INTO item SELECT i, {n} - i / 2, i % 5000, i % 9000 FROM generate_series(1, {n}) i;
SELECT setval('purchase_id_seq', {n}), setval('item_id_seq', {n});
CREATE INDEX ON purchase (customer_id);
CREATE INDEX ON purchase (placed);
CREATE INDEX ON item (purchase_id);
ALTER TABLE purchase ADD FOREIGN KEY (customer_id) REFERENCES customer;
ALTER TABLE item ADD FOREIGN KEY (purchase_id) REFERENCES purchase;
VACUUM ANALYZE
