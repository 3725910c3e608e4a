CREATE TABLE parents (id NUMBER(3) PRIMARY KEY, name VARCHAR2(3) NOT NULL CHECK (name <> 'bad'))

CREATE TABLE children (parent NUMBER(3) REFERENCES parents)

INSERT INTO parents VALUES (1, 'a')

INSERT INTO children VALUES (1)

INSERT INTO parents VALUES (1, 'b')
> error 1

SELECT * FROM nobody
> error 942

SELECT nobody FROM parents
> error 904

SELEC 1
> error 900

INSERT INTO parents VALUES (2, '')
> error 1400

INSERT INTO parents VALUES (1000, 'a')
> error 1438

SELECT 1 / 0 FROM DUAL
> error 1476

SELECT TO_NUMBER(name) FROM parents
> error 1722

INSERT INTO parents VALUES (2, 'bad')
> error 2290

INSERT INTO children VALUES (2)
> error 2291

DELETE FROM parents
> error 2292

INSERT INTO parents VALUES (2, 'long')
> error 12899

INSERT INTO parents VALUES (2, 'a', 3)
> error 913

SELECT (SELECT 1 FROM DUAL UNION ALL SELECT 2 FROM DUAL) FROM DUAL
> error 1427

ROLLBACK TO nowhere
> error 1086

-- None of these has undone more than itself. DDL commits, even if it fails.
CREATE TABLE parents (id NUMBER)
> error 955

ROLLBACK

SELECT COUNT(*) FROM parents, children
> 1

DELETE FROM children

ALTER SESSION SET NLS_DATE_FORMAT = 'YYYY/MM/DD'

ROLLBACK

SELECT TO_CHAR(DATE '2024-01-31'), value FROM children, nls_session_parameters WHERE parameter = 'NLS_DATE_FORMAT'
> 2024/01/31|YYYY/MM/DD

SET TRANSACTION READ ONLY

DELETE FROM children
> error 1456

COMMIT

DELETE FROM children
