SELECT 7 / 2, -7 / 2, 7 % 3, 2.0 / 3, 1.5 * 1.25, 1.5 + 2, 1e0 / 4, 5 ^ 1, ~5, 6 & 3, 4 | 1
> 3|-3|1|0.666666|1.875|3.5|0.25|4|-6|2|5

SELECT 'a' + 'b', '1' + 2, 1 + '2', 'a' + NULL, CAST('a' AS char(3)) + 'b', 0x01 + 0x02, N'é' + 'x'
> ab|3|3|NULL|a  b|0x0102|éx

SELECT 'a' + 1
> error 245

SELECT 2147483647 + 1
> error 8115

SELECT 1 / 0
> error 8134

SELECT IIF('a' = 'A', 1, 0), IIF('a' = 'a  ', 1, 0), IIF('e' = N'é', 1, 0), IIF('a' < 'B', 1, 0),
  IIF('a' = 'A' COLLATE Latin1_General_BIN, 1, 0), IIF('10' > 9, 1, 0), IIF(5 !< 5, 1, 0)
> 1|1|0|1|0|1|1

SELECT IIF('Bob' LIKE '[a-c]%', 1, 0), IIF('dog' LIKE '[^a-c]o_', 1, 0), IIF('a\b' LIKE 'A\b', 1, 0),
  IIF('5%' LIKE '5!%' ESCAPE '!', 1, 0), IIF('50' LIKE '5[%]', 1, 0), IIF('x' NOT LIKE 'y%', 1, 0)
> 1|1|1|1|0|1

SELECT CAST(2.9 AS int), CAST(-2.9 AS int), CAST(2.555 AS decimal(4,2)), CAST('' AS int), CAST(5 AS bit),
  CAST('true' AS bit), CAST(CAST(1 AS bit) AS varchar), CAST('abcdef' AS varchar(3)), CAST(1234567e0 AS varchar)
> 2|-2|2.56|0|1|1|1|abc|1.23457e+006

SELECT CAST(256 AS tinyint)
> error 8115

SELECT CAST(258 AS binary(2)), CAST(0x0102 AS int), CONVERT(varchar, 0xAB, 1), CONVERT(varbinary, 'AB', 2)
> 0x0102|258|0xAB|0xAB

SELECT TRY_CAST('x' AS int), TRY_CONVERT(date, '2024-13-01'), TRY_CAST('1.5' AS int), TRY_CAST('7' AS int)
> NULL|NULL|NULL|7

DECLARE @d datetime = '20240131 13:05:09.120'
SELECT CONVERT(varchar(10), @d, 120), CONVERT(varchar, @d, 112), CONVERT(varchar, @d, 104), CAST(@d AS varchar),
  CONVERT(varchar, @d, 126), CONVERT(varchar, @d, 108), @d + 1, CONVERT(date, '31/01/2024', 103), CAST(0 AS datetime)
> 2024-01-31|20240131|31.01.2024|Jan 31 2024  1:05PM|2024-01-31T13:05:09.120|13:05:09|2024-02-01 13:05:09.120000|2024-01-31|1900-01-01 00:00:00

SELECT CAST('now' AS datetime)
> error 241

SELECT DATEADD(month, 1, CAST('2024-01-31' AS date)), DATEADD(hh, -1, '2024-01-01'), EOMONTH('2024-02-10'),
  DATEDIFF(year, '2023-12-31', '2024-01-01'), DATEDIFF(hour, '2024-01-01 00:59', '2024-01-01 01:00'),
  DATEDIFF(week, '2024-01-06', '2024-01-07'), DATEDIFF(day, 0, '1900-01-03'), DATEFROMPARTS(2024, 2, 29)
> 2024-02-29|2023-12-31 23:00:00|2024-02-29|1|1|1|2|2024-02-29

SELECT DATEPART(weekday, '2024-01-07'), DATEPART(week, '2024-01-07'), DATENAME(month, '2024-01-07'), YEAR('2024-01-07')
SET DATEFIRST 1
SELECT DATEPART(weekday, '2024-01-07'), DATEPART(week, '2024-01-07'), DATETRUNC(week, CAST('2024-01-07' AS date))
> 1|2|January|2024
> 7|1|2024-01-01

SELECT IIF(ABS(DATEDIFF(second, GETDATE(), SYSUTCDATETIME())) < 2, 1, 0), LEN(NEWID())
> 1|36

SELECT LEN('ab  '), LEFT('hello', 2), RIGHT('hello', 2), SUBSTRING('hello', 0, 3), CHARINDEX('L', 'hello'),
  CHARINDEX('l', 'hello', 4), PATINDEX('%[0-9]%', 'ab3'), REPLACE('aAb', 'a', 'x'), STUFF('abcd', 2, 2, 'X')
> 2|he|lo|he|3|4|3|xxb|aXd

SELECT CONCAT('a', NULL, 1), CONCAT_WS('-', 'a', NULL, 'b'), QUOTENAME('a]b'), REPLICATE('ab', 2), STR(1.55, 4, 1),
  TRIM('x' FROM 'xax'), UPPER('a'), PARSENAME('[a.b].c', 2), ISNUMERIC('1e3'), ISDATE('x')
> a1|a-b|[a]]b]|abab| 1.6|a|A|a.b|1|0

SELECT ISNULL(NULL, 1), ISNULL(CAST(NULL AS varchar(2)), 'abc'), COALESCE(NULL, '2', 3), NULLIF(1, 1),
  CHOOSE(2, 'x', 'y'), CHOOSE(3, 'x', 'y'), GREATEST(1, 3, 2), CASE WHEN 1 = 1 THEN CAST(1 AS bit) ELSE 5 END
> 1|ab|2|NULL|y|NULL|3|1

SELECT ROUND(2.345, 2), ROUND(2.349, 2, 1), ROUND(150, -2), POWER(2, 10), CEILING(1.2), ABS(-3), SQRT(4)
> 2.35|2.34|200|1024|2|3|2.0

SELECT AVG(n), SUM(n), COUNT(*), COUNT(DISTINCT n), AVG(d), STRING_AGG(n, ',') WITHIN GROUP (ORDER BY n DESC)
FROM (VALUES (1, CAST(1.5 AS decimal(3,1))), (2, CAST(2.0 AS decimal(3,1)))) v (n, d)
> 1|3|2|2|1.75|2,1

SELECT ISJSON('{"a":1}'), ISJSON('x'), JSON_VALUE('{"a":{"b":"c"}}', '$.a.b'), JSON_QUERY('{"a":[1]}', '$.a')
> 1|0|c|[1]

SELECT 'a' 'b', total = 1 + 1, {d '2024-01-31'}
> a|2|2024-01-31 00:00:00

SELECT FORMAT(1, 'N')
> refused: the function FORMAT

SELECT LEN()
> error 174

CREATE TABLE padded (c char(4), n nchar(4))
INSERT padded VALUES ('ab', 'ab')
SELECT IIF(c LIKE '%B', 1, 0), IIF(c LIKE 'a_', 1, 0), IIF(c LIKE 'ab %', 1, 0), IIF(n LIKE N'%b', 1, 0) FROM padded
> 1|1|1|0
