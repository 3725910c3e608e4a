-- COPY with ON_ERROR, DEFAULT and the stars of FORCE_NULL.
CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
CREATE TABLE t (id serial PRIMARY KEY, note text DEFAULT repeat('long ', 9), n positive DEFAULT 7, day date);
COPY t FROM STDIN (FORMAT csv, ON_ERROR ignore, LOG_VERBOSITY verbose, DEFAULT '?');
x,first,1,
?,?,?,2020-01-01
5,no day,1,2020-02-30
?,"?",2,
6,below,-1,
7,null,,
9,,3,
10,last,x,
\.
COPY t FROM STDIN (DEFAULT '\D');
\D	\\D	\D	\N
\D	D	1	\N
\.
COPY t FROM STDIN (DEFAULT '\D');
20	a	1	\D
\.
COPY t (id) FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 1);
30
x
y
\.
COPY t (id) FROM STDIN (ON_ERROR ignore, REJECT_LIMIT 1, LOG_VERBOSITY silent);
x
31
\.
COPY t (id) FROM STDIN (ON_ERROR ignore);
x
32
31
\.
COPY t (id, n) FROM STDIN (ON_ERROR ignore);
33
\.
COPY t (id, note) FROM STDIN (FORMAT csv, FORCE_NULL *, FORCE_NOT_NULL *);
40,""
41,
\.
SELECT * FROM t ORDER BY id;
COPY t TO STDOUT (ON_ERROR ignore);
COPY t TO STDOUT (DEFAULT 'x');
COPY t FROM '/none' (ON_ERROR skip);
COPY t FROM '/none' (REJECT_LIMIT 1);
COPY t FROM '/none' (ON_ERROR ignore, REJECT_LIMIT 0);
COPY t FROM '/none' (FORMAT binary, ON_ERROR ignore);
COPY t FROM '/none' (DEFAULT '\N');
COPY t FROM '/none' (FORCE_NULL *);
CREATE MATERIALIZED VIEW kept AS SELECT 1 AS a, 'x' AS b;
COPY kept TO STDOUT;
REFRESH MATERIALIZED VIEW kept WITH NO DATA;
COPY kept (a) TO STDOUT;
