SELECT a = 1 || b = 2
;
SELECT a ^ b * c
;
SELECT a || b && c
;
SELECT ! a = b
;
SELECT a < b < c
;
SELECT a & b = c
;
SELECT a XOR b AND c
;
SELECT -a ^ 2
;
SELECT a REGEXP b = c
;
SELECT NOT a IN (1) = 0
;
-- refused: 42601
SELECT a := b + 1
;
SELECT a -> '$.x' = 1
;
SELECT a << 1 + 2
;
SELECT a BETWEEN 1 AND 2 AND b
;
SELECT a COLLATE utf8mb4_bin = b
;
SELECT BINARY a = b
;
SELECT INTERVAL 1 DAY + a
;
SELECT a IS NULL = 0
;
SELECT a DIV b * c
