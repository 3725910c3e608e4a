-- ALTER SEQUENCE is part of its transaction, with the values that are drawn after it.
CREATE SEQUENCE counted;
SELECT nextval('counted');
BEGIN;
ALTER SEQUENCE counted INCREMENT 10;
SELECT currval('counted'), lastval();
SELECT nextval('counted');
ROLLBACK;
SELECT nextval('counted');
ALTER SEQUENCE counted INCREMENT 5;
SELECT nextval('counted');
ALTER SEQUENCE counted RESTART;
SELECT currval('counted');
CREATE SEQUENCE unused;
ALTER SEQUENCE unused START 7;
SELECT nextval('unused');
