CREATE TABLE products (id NUMBER PRIMARY KEY, price NUMBER(8,2))

CREATE TABLE changes (what VARCHAR2(40))

CREATE SEQUENCE products_seq START WITH 10

CREATE OR REPLACE TRIGGER products_bi BEFORE INSERT ON products FOR EACH ROW WHEN (new.id IS NULL)
BEGIN :NEW.id := products_seq.NEXTVAL; END;

CREATE PROCEDURE note (what VARCHAR2, tail VARCHAR2 DEFAULT '.') AS
BEGIN INSERT INTO changes VALUES (what || tail); END;

CREATE TRIGGER products_log AFTER UPDATE OF price OR DELETE ON products
REFERENCING NEW AS new OLD AS old FOR EACH ROW
DECLARE
  verb VARCHAR2(6) := 'delete';
BEGIN
  IF :NEW.price < 0 THEN raise_application_error(-20002, 'negative'); END IF;
  IF UPDATING THEN verb := 'update'; END IF;
  note(verb || ' ' || :OLD.price || '>' || :NEW.price);
  dbms_output.put_line(verb);
END;

INSERT INTO products (price) VALUES (100)

INSERT INTO products VALUES (1, 200)

CREATE OR REPLACE PROCEDURE raise_prices (pct IN NUMBER, changed OUT NUMBER) IS
BEGIN
  UPDATE products SET price = price * (1 + pct / 100);
  changed := SQL%ROWCOUNT;
END raise_prices;

DECLARE n NUMBER; BEGIN raise_prices(changed => n, pct => 10); dbms_output.put_line(n); END;
> update
> update
> 2

UPDATE products SET price = -1
> error 20002

DELETE FROM products WHERE id = 1
> delete

CALL note('call', '!')

SELECT what FROM changes ORDER BY what
> call!
> delete 220>.
> update 100>110.
> update 200>220.

ALTER TRIGGER products_log DISABLE

UPDATE products SET price = -1

SELECT id, price FROM products
> 10|-1.0

SELECT trigger_name, trigger_type, triggering_event, status FROM user_triggers ORDER BY 1
> PRODUCTS_BI|BEFORE EACH ROW|INSERT|ENABLED
> PRODUCTS_LOG|AFTER EACH ROW|UPDATE OR DELETE|DISABLED

CREATE TRIGGER products_bi BEFORE INSERT ON products BEGIN NULL; END;
> error 4081

DROP TRIGGER products_bi

DROP TRIGGER products_bi
> error 4080

INSERT INTO products (price) VALUES (1)
> error 1400

CREATE TRIGGER t AFTER INSERT ON products BEGIN COMMIT; END;
> error 3001

CREATE OR REPLACE FUNCTION add_tax (v NUMBER) RETURN NUMBER DETERMINISTIC IS BEGIN RETURN v * 1.19; END;

SELECT add_tax(100), add_tax('1') FROM DUAL
> 119|1.19

CREATE FUNCTION add_tax (v NUMBER) RETURN NUMBER IS BEGIN RETURN v; END;
> error 955

-- Another signature takes the place of the old one.
CREATE OR REPLACE FUNCTION add_tax (v NUMBER, rate NUMBER := 7) RETURN VARCHAR2 IS
BEGIN RETURN v + rate || '!'; END;

SELECT add_tax(100), (SELECT COUNT(*) FROM user_objects WHERE object_name = 'ADD_TAX') FROM DUAL
> 107!|1

SELECT line, RTRIM(text, CHR(10)) FROM user_source WHERE name = 'ADD_TAX' ORDER BY line
> 1|FUNCTION add_tax (v NUMBER, rate NUMBER := 7) RETURN VARCHAR2 IS
> 2|BEGIN RETURN v + rate || '!'; END;

CREATE FUNCTION counted (name VARCHAR2) RETURN NUMBER IS
  n NUMBER;
BEGIN
  EXECUTE IMMEDIATE 'SELECT COUNT(*) FROM ' || name INTO n;
  RETURN n;
END;

DECLARE n NUMBER; BEGIN n := counted('changes'); dbms_output.put_line(n); END;
> 4

SELECT counted('changes') FROM DUAL
> error 3001

CREATE FUNCTION missing RETURN NUMBER IS n NUMBER; BEGIN SELECT 1 INTO n FROM DUAL WHERE 1 = 0; RETURN n; END;

SELECT missing() FROM DUAL
> error 604

CREATE FUNCTION later (d DATE, t TIMESTAMP) RETURN DATE IS
BEGIN RETURN d + EXTRACT(DAY FROM t - TIMESTAMP '2024-01-01 00:00:00'); END;

SELECT later(DATE '2024-01-01', TIMESTAMP '2024-01-03 00:00:00') - DATE '2024-01-01' FROM DUAL
> 2

SELECT argument_name, position, data_type, in_out FROM user_arguments
WHERE object_name IN ('RAISE_PRICES', 'COUNTED') ORDER BY object_name, position
> None|0|NUMBER|OUT
> NAME|1|VARCHAR2|IN
> PCT|1|NUMBER|IN
> CHANGED|2|NUMBER|OUT

CREATE TRIGGER t BEFORE UPDATE ON products BEGIN IF UPDATING('PRICE') THEN NULL; END IF; END;
> refused: UPDATING with an argument

CREATE FUNCTION price_of (id NUMBER) RETURN NUMBER IS
  price NUMBER;
BEGIN
  SELECT price INTO price_of.price FROM products WHERE id = price_of.id;
  RETURN price;
END;

SELECT price_of(10) FROM DUAL
> -1

CREATE PROCEDURE endless IS BEGIN endless; END;

BEGIN endless; END;
> error 36

BEGIN raise_prices(1, 2); END;
> error 6550

BEGIN raise_prices(1); END;
> error 6550

BEGIN add_tax(1); END;
> error 6550

CREATE PROCEDURE p IS BEGIN :a := 1; END;
> error 6550

CREATE PROCEDURE p AUTHID DEFINER IS BEGIN NULL; END;
> refused: AUTHID DEFINER

DROP PROCEDURE add_tax
> error 4043

DROP FUNCTION add_tax

SELECT add_tax(1) FROM DUAL
> error 904

CREATE TABLE dated (day DATE, moment TIMESTAMP(0))

CREATE FUNCTION due RETURN dated.day%TYPE IS BEGIN RETURN DATE '2024-01-03'; END;

CREATE FUNCTION days_to (d dated.day%TYPE) RETURN NUMBER IS BEGIN RETURN d - DATE '2024-01-01'; END;

BEGIN
  FOR r IN (SELECT due() - DATE '2024-01-01' AS n, days_to(DATE '2024-01-04') AS m FROM dual) LOOP
    dbms_output.put_line(r.n || ' ' || r.m);
  END LOOP;
END;
> 2 3
