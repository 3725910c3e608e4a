CREATE SCHEMA loading

CREATE TABLE loading.lines (n int) CREATE TABLE lines (n int) CREATE TABLE totals (n int)
INSERT loading.lines VALUES (1), (2) INSERT lines VALUES (40)

CREATE PROCEDURE loading.finish AS INSERT totals SELECT sum(n) FROM lines TRUNCATE TABLE lines

EXEC loading.finish
SELECT (SELECT n FROM totals), (SELECT n FROM lines), (SELECT count(*) FROM loading.lines)
> 3|40|0

CREATE PROCEDURE own_cursor AS DECLARE walk CURSOR LOCAL FOR SELECT 0 OPEN walk

DECLARE @n int DECLARE walk CURSOR LOCAL FOR SELECT n FROM lines
OPEN walk EXEC own_cursor FETCH walk INTO @n SELECT @n
> 40

OPEN walk
> error 16916

CREATE TABLE moments (early datetime, late smalldatetime)

INSERT moments (early) VALUES ('1752-12-31')
> error 242

INSERT moments (late) VALUES ('2080-01-01')
> error 242

SELECT CONVERT(varchar(40), HASHBYTES('SHA1', ''), 2)
> DA39A3EE5E6B4B0D3255BFEF95601890AFD80709
