-- ts_rewrite. The order of operands is open, so results are compared by what they find.
CREATE TABLE query AS SELECT n, q FROM unnest('{a, a & b, b & c & a, a | b | c, !a, !(b & a) | c, a <-> b, b <-> a, a:* & !c, (a | b) & (c | d)}'::tsquery[]) WITH ORDINALITY u (q, n);
CREATE TABLE document AS SELECT n, to_tsvector('simple', d) AS d FROM unnest('{a, b, c, d, a b, b a, a c, c d, d b, a b c, b c d, e}'::text[]) WITH ORDINALITY u (d, n);
SELECT x.n, y.n, numnode(r), (SELECT array_agg(n ORDER BY n) FROM document WHERE d @@ r) FROM query x, query y, ts_rewrite(x.q, y.q, 'd | e') r ORDER BY 1, 2;
SELECT ts_rewrite(websearch_to_tsquery('simple', 'ab'), $$SELECT 'ab'::tsquery, 'ab:*'::tsquery$$);
SELECT n, numnode(ts_rewrite(q, $$SELECT q, 'd & e'::tsquery FROM query WHERE n < 3 ORDER BY n DESC$$)) FROM query ORDER BY n;
SELECT ts_rewrite('a', NULL), ts_rewrite('a', 'SELECT NULL::tsquery, NULL::tsquery');
SELECT ts_rewrite('a', 'SELECT 1');
SET client_min_messages = warning;
SELECT ts_rewrite('!a & b', 'a', ''), ts_rewrite('a & b & c', 'c & a', ''), ts_rewrite('a', '', 'b');
RESET client_min_messages;
