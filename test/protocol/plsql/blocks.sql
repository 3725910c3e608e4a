CREATE TABLE staff (id NUMBER(10) PRIMARY KEY, name VARCHAR2(8) NOT NULL, pay NUMBER(7,2), hired DATE)

BEGIN
  FOR i IN 1..5 LOOP
    INSERT INTO staff VALUES (i, 'n' || i, i * 100, DATE '2024-01-31' + i);
  END LOOP;
  dbms_output.put_line(SQL%ROWCOUNT);
  COMMIT;
END;
> 1

DECLARE
  pay staff.pay%TYPE := 1.005;
  twice pay%TYPE := pay * 2;
  r staff%ROWTYPE;
  TYPE pair IS RECORD (a NUMBER, b VARCHAR2(3));
  p pair;
  q pair;
  SUBTYPE short IS VARCHAR2(2);
  s short := 12;
BEGIN
  SELECT * INTO r FROM staff WHERE id = 2;
  p.a := r.pay / 400;
  p.b := r.name;
  q := p;
  dbms_output.put_line(pay || ' ' || twice || ' ' || q.a || ' ' || q.b || ' ' || s);
  dbms_output.put_line(r.hired);
END;
> 1.01 2.02 .5 n2 12
> 02-FEB-24

-- A column wins over a variable, and a label names the variable.
<<outer>>
DECLARE
  id NUMBER := 3;
  n NUMBER;
BEGIN
  SELECT COUNT(*) INTO n FROM staff WHERE id = id;
  dbms_output.put_line(n);
  SELECT COUNT(*) INTO n FROM staff WHERE id = outer.id;
  dbms_output.put_line(n);
END;
> 5
> 1

DECLARE
  d DATE := TIMESTAMP '2024-01-31 10:00:00.7';
  t TIMESTAMP := TIMESTAMP '2024-01-31 10:00:00.7';
  e DATE := '01-FEB-24';
BEGIN
  dbms_output.put_line(TO_CHAR(d, 'HH24:MI:SS') || ' ' || TO_CHAR(t, 'SS.FF1') || ' ' || (e - TRUNC(d)));
  dbms_output.put_line(EXTRACT(HOUR FROM t - TIMESTAMP '2024-01-31 08:00:00'));
END;
> 10:00:00 00.7 1
> 2

-- A handler undoes only the statement that has failed.
BEGIN
  INSERT INTO staff (id, name) VALUES (6, 'kept');
  INSERT INTO staff (id, name) VALUES (1, 'twice');
EXCEPTION
  WHEN NO_DATA_FOUND OR DUP_VAL_ON_INDEX THEN dbms_output.put_line(SQLCODE || ' ' || SUBSTR(SQLERRM, 1, 28));
END;
> -1 ORA-00001: unique constraint

-- Without one, the whole block is undone, and nothing before it.
BEGIN
  INSERT INTO staff (id, name) VALUES (7, 'undone');
  raise_application_error(-20001, 'no');
END;
> error 20001

SELECT id FROM staff WHERE id > 5
> 6

-- What it has committed stays.
BEGIN
  INSERT INTO staff (id, name) VALUES (7, 'stays');
  COMMIT;
  INSERT INTO staff (id, name) VALUES (8, 'undone');
  RAISE ZERO_DIVIDE;
END;
> error 1476

BEGIN
  DELETE FROM staff WHERE id = 6;
  SAVEPOINT one;
  DELETE FROM staff WHERE id = 7;
END;

BEGIN
  ROLLBACK TO one;
  DELETE FROM staff;
  RAISE VALUE_ERROR;
END;
> error 6502

SELECT id FROM staff WHERE id > 4 ORDER BY id
> 5
> 7

DECLARE
  who staff.name%TYPE := 'old';
  n NUMBER;
BEGIN
  UPDATE staff SET pay = pay + 1 WHERE id = 1 RETURNING name, pay INTO who, n;
  dbms_output.put_line(who || ' ' || n);
  UPDATE staff SET pay = 0 WHERE id = 99;
  IF SQL%NOTFOUND THEN dbms_output.put_line('none'); END IF;
  UPDATE staff SET pay = 0 RETURNING name INTO who;
EXCEPTION
  WHEN TOO_MANY_ROWS THEN
    SELECT SUM(pay) INTO n FROM staff;
    dbms_output.put_line(n);
END;
> n1 101
> none
> 1501

DECLARE
  n NUMBER;
  who VARCHAR2(8);
  c SYS_REFCURSOR;
BEGIN
  EXECUTE IMMEDIATE 'CREATE TABLE made (a NUMBER)';
  EXECUTE IMMEDIATE 'INSERT INTO made VALUES (:x + :x) RETURNING a INTO :r' USING 1, 2 RETURNING INTO n;
  dbms_output.put_line(n);
  EXECUTE IMMEDIATE 'SELECT name FROM staff WHERE id = :1' INTO who USING n;
  EXECUTE IMMEDIATE 'BEGIN :a := :a * :b; END;' USING IN OUT n, 5;
  dbms_output.put_line(who || ' ' || n);
  OPEN c FOR 'SELECT a + :1 FROM made' USING 1;
  FETCH c INTO n;
  CLOSE c;
  dbms_output.put_line(n);
  EXECUTE IMMEDIATE 'DROP TABLE missing';
EXCEPTION
  WHEN OTHERS THEN
    IF SQLCODE != -942 THEN RAISE; END IF;
END;
> 3
> n3 15
> 4

-- The cursor neither sees the new rows, nor ends with the transaction.
DECLARE
  n PLS_INTEGER := 0;
BEGIN
  INSERT INTO made SELECT LEVEL FROM DUAL CONNECT BY LEVEL < 200;
  FOR r IN (SELECT a FROM made) LOOP
    INSERT INTO made VALUES (r.a);
    n := n + 1;
    IF n = 100 THEN COMMIT; END IF;
  END LOOP;
  dbms_output.put_line(n);
END;
> 200

DECLARE
  CURSOR c (least NUMBER DEFAULT 5) IS SELECT id FROM staff WHERE id >= least;
BEGIN
  OPEN c;
  OPEN c;
END;
> error 6511

DECLARE CURSOR c IS SELECT 1 FROM DUAL; BEGIN CLOSE c; END;
> error 1001

DECLARE n NUMBER NOT NULL := 1; BEGIN n := NULL; END;
> error 6502

DECLARE mine EXCEPTION; BEGIN RAISE mine; END;
> error 6510

-- Its own handlers do not get the errors of a block's declarations.
DECLARE s VARCHAR2(1) := 'ab'; BEGIN NULL; EXCEPTION WHEN OTHERS THEN NULL; END;
> error 6502

BEGIN raise_application_error(-1, 'x'); END;
> error 21000

BEGIN DELETE FROM missing; EXCEPTION WHEN OTHERS THEN NULL; END;
> error 6550

BEGIN nobody := 1; END;
> error 6550

BEGIN dbms_output.put_line(nobody); END;
> error 6550

BEGIN nobody(1); END;
> error 6550

DECLARE n CONSTANT NUMBER := 1; BEGIN n := 2; END;
> error 6550

DECLARE n NUMBER; BEGIN SELECT 1, 2 INTO n FROM DUAL; END;
> error 6550

BEGIN SELECT 1 FROM DUAL; END;
> error 6550

BEGIN EXIT; END;
> error 6550

BEGIN NULL END;
> error 6550

CREATE OR REPLACE PACKAGE prices AS PROCEDURE raise_all (pct NUMBER); END prices;
> refused: a package

DECLARE TYPE t IS TABLE OF NUMBER; BEGIN NULL; END;
> refused: a collection type

DECLARE PRAGMA AUTONOMOUS_TRANSACTION; BEGIN NULL; END;
> refused: PRAGMA AUTONOMOUS_TRANSACTION

DECLARE PROCEDURE p IS BEGIN NULL; END; BEGIN p; END;
> refused: a procedure or function inside a block

BEGIN FORALL i IN 1..2 DELETE FROM made; END;
> refused: FORALL

DECLARE n NUMBER; BEGIN SELECT a BULK COLLECT INTO n FROM made; END;
> refused: BULK COLLECT

BEGIN dbms_stats.gather_table_stats('a', 'b'); END;
> refused: the package DBMS_STATS
