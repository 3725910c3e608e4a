DECLARE @m money = 1234.7
SELECT CAST(@m AS int), CAST(COALESCE(@m, @m) AS int), CAST(@m + @m + @m + @m AS int), CAST(CAST(1234.7 AS decimal(19,4)) AS int)
> 1235|1235|4939|1234

CREATE TABLE prices (id int, price money, code varbinary(2), amount decimal(19,4))
INSERT prices VALUES (1, 2.75, 0x0102, 2.75), (2, 2.75, NULL, 2.75)

CREATE VIEW priced AS SELECT id, CAST(amount AS money) AS price FROM prices

SELECT CAST(p AS int) FROM (SELECT MAX(price) AS p FROM prices) s;
WITH w AS (SELECT price FROM prices UNION SELECT price FROM priced) SELECT CAST(price AS int) FROM w
SELECT CAST(SUM(price) AS int), CAST(SUM(amount) AS int) FROM prices
SELECT CAST((SELECT price FROM priced WHERE id = 1) AS int)
SELECT CAST(CASE WHEN id = 1 THEN price END AS int), price / 3 FROM prices WHERE id = 1
> 3
> 3
> 6|5
> 3
> 3|0.9166

SELECT DISTINCT CAST(amount AS money) FROM prices ORDER BY CAST(amount AS money)
SELECT CAST(amount AS money), COUNT(*) FROM prices GROUP BY CAST(amount AS money)
SELECT CAST(amount AS money), CAST(CAST(amount AS money) AS int), CAST(amount AS int) FROM prices GROUP BY amount
> 2.75
> 2.75|2
> 2.75|3|2

INSERT prices (code) VALUES (0x010203)
> error 2628

CREATE FUNCTION dbo.echo (@s varchar(3)) RETURNS varchar(10) AS BEGIN RETURN @s END

SELECT dbo.echo('abcdef')
> abc

CREATE TABLE moments (d datetime, s smalldatetime DEFAULT '2024-01-01 10:00:30')
INSERT moments (d) VALUES ('2024-01-01 23:59:59.999'), ('2024-01-01 23:59:59.995'), ('2024-01-01 23:59:59.991')

SELECT CONVERT(varchar, d, 121), DATEPART(minute, s) FROM moments ORDER BY d
SELECT COUNT(*) FROM moments WHERE d = '2024-01-01 23:59:59.998'
SELECT DATEPART(ms, CAST('2024-01-01 00:00:00.992' AS datetime)), DATEPART(ms, CAST('2024-01-01 00:00:00.992' AS datetime2(3)))
SELECT DATEPART(minute, CAST('2024-01-01 00:00:29.998' AS smalldatetime)), DATEPART(minute, CAST('2024-01-01 00:00:29.999' AS smalldatetime))
> 2024-01-01 23:59:59.990|1
> 2024-01-01 23:59:59.997|1
> 2024-01-02 00:00:00.000|1
> 1
> 993|992
> 0|1

CREATE TABLE codes (id int, code binary(4) UNIQUE, spare binary(2) DEFAULT 0x07)
INSERT codes (id, code) VALUES (1, 0x01), (2, 0x01020304)
UPDATE codes SET spare = 0x09 WHERE id = 2

DECLARE @short varbinary(9) = 0x0100
SELECT code, spare FROM codes ORDER BY id
SELECT id FROM codes WHERE code = @short
SELECT id FROM codes WHERE 0x010203040000 = code
> 0x01000000|0x0700
> 0x01020304|0x0900
> 1
> 2

INSERT codes (code) VALUES (0x0100)
> error 2627

CREATE FUNCTION fee (@amount money) RETURNS money AS BEGIN RETURN @amount * 2 END

SELECT CAST(dbo.fee(1.35) AS int), CONVERT(varchar, dbo.fee(1000), 1)
> 3|2,000.00
