DECLARE @i int = 0, @s varchar(5) = ''
WHILE @i < 10 BEGIN SET @i += 1 IF @i = 2 CONTINUE IF @i = 8 BREAK SET @s = @s + CAST(@i AS varchar) END
SELECT @i, @s PRINT 'done'
> 8|13456
> done

IF 1 = 0 PRINT 'a' ELSE IF NULL = 1 PRINT 'b' ELSE PRINT 'c'
GOTO last PRINT 'skipped'
last: PRINT 'd' RETURN PRINT 'e'
> c
> d

PRINT 'nothing runs' SELECT @unknown
> error 137

PRINT 'nothing runs' SELECT FROM
> error 102

CREATE TABLE t (id int PRIMARY KEY, name nvarchar(3) NOT NULL, n tinyint CHECK (n <> 7))
INSERT t VALUES (1, 'a', 1), (2, 'b', 2) SELECT @@ROWCOUNT
> 2

DECLARE @all nvarchar(20), @last int = 9
SELECT @all = COALESCE(@all + ',', '') + name FROM t ORDER BY id DESC
SELECT @last = id FROM t WHERE id > 5
SELECT @all, @last, @@ROWCOUNT
> b,a|9|0

-- An error ends its statement, and the transaction goes on.
BEGIN TRAN INSERT t VALUES (3, 'c', 3) INSERT t VALUES (4, 'd', 4), (1, 'x', 1)
SELECT @@ERROR, @@TRANCOUNT COMMIT SELECT COUNT(*) FROM t
> 2627|1
> 3
> error 2627

INSERT t VALUES (5, NULL, 1)
> error 515

INSERT t VALUES (5, 'long', 1)
> error 2628

INSERT t VALUES (5, 'e', 7)
> error 547

INSERT t VALUES (5, 'e', 256)
> error 220

INSERT t VALUES (5, 'e')
> error 213

SELECT * FROM missing PRINT 'not reached'
> error 208

SELECT missing FROM t
> error 207

BEGIN TRAN BEGIN TRAN DELETE t SELECT @@TRANCOUNT COMMIT SELECT @@TRANCOUNT ROLLBACK
SELECT @@TRANCOUNT, COUNT(*) FROM t
> 2
> 1
> 0|3

BEGIN TRAN DELETE t WHERE id = 3 SAVE TRAN s DELETE t ROLLBACK TRAN s COMMIT SELECT COUNT(*) FROM t
> 2

COMMIT
> error 3902

SET XACT_ABORT ON BEGIN TRAN DELETE t WHERE id = 2 INSERT t VALUES (1, 'x', 1) PRINT 'not reached'
> error 2627

SELECT @@TRANCOUNT, COUNT(*) FROM t
BEGIN TRY BEGIN TRAN INSERT t VALUES (1, 'x', 1) END TRY
BEGIN CATCH SELECT XACT_STATE() ROLLBACK END CATCH SET XACT_ABORT OFF
> 0|2
> -1

SET IMPLICIT_TRANSACTIONS ON SELECT @@TRANCOUNT DELETE t SELECT @@TRANCOUNT ROLLBACK SET IMPLICIT_TRANSACTIONS OFF
> 0
> 1

BEGIN TRY
  BEGIN TRY
    SELECT 1 / 0
  END TRY BEGIN CATCH
    SELECT ERROR_NUMBER(), ERROR_LINE(), ERROR_SEVERITY(), ERROR_MESSAGE();
    THROW 50001, 'mine', 3
  END CATCH
END TRY BEGIN CATCH
  SELECT ERROR_NUMBER(), ERROR_STATE();
  THROW
END CATCH
PRINT 'not reached'
> 8134|3|16|Divide by zero error encountered.
> 50001|3
> error 50001

RAISERROR('%s has %03d', 10, 1, 'x', 5) RAISERROR('bad', 16, 1) PRINT 'goes on'
> x has 005
> error 50000
> goes on

CREATE PROCEDURE dbo.Adder @a int, @b int = 10, @sum int OUTPUT AS
SET NOCOUNT ON
CREATE TABLE #own (n int) SET @sum = @a + @b
IF @a < 0 SELECT * FROM missing
RETURN 7

DECLARE @code int, @out int
EXEC @code = adder 1, @sum = @out OUTPUT SELECT @code, @out, OBJECT_ID('tempdb..#own'), @@OPTIONS & 512
> 7|11|NULL|0

DECLARE @out int BEGIN TRY EXEC adder -1, 2, @out OUT END TRY BEGIN CATCH SELECT ERROR_NUMBER(), ERROR_PROCEDURE() END CATCH
> 208|Adder

adder
> error 201

EXEC nobody
> error 2812

CREATE PROC forever AS EXEC forever

forever
> error 217

DECLARE @n int EXEC sp_executesql N'SELECT @n = COUNT(*) FROM t WHERE id > @id', N'@id int, @n int OUTPUT', 1, @n OUTPUT
EXEC ('SELECT ' + '5') SELECT @n
> 5
> 1

CREATE FUNCTION dbo.Factorial(@n int) RETURNS bigint AS BEGIN
  DECLARE @f bigint = 1, @rows int SELECT @rows = COUNT(*) FROM T WHERE NAME = 'A'
  WHILE @n > 1 BEGIN SET @f *= @n SET @n -= 1 END
  RETURN @f + @rows
END

SELECT dbo.factorial(id + 3) FROM t ORDER BY id
> 25
> 121

DECLARE @id int, @sum int = 0 DECLARE c CURSOR LOCAL FAST_FORWARD FOR SELECT id FROM t
OPEN c FETCH NEXT FROM c INTO @id
WHILE @@FETCH_STATUS = 0 BEGIN SET @sum += @id FETCH NEXT FROM c INTO @id END
CLOSE c DEALLOCATE c SELECT @sum
> 3

SET FMTONLY ON SELECT * FROM t DELETE t SET FMTONLY OFF SELECT COUNT(*) FROM t
> 2

SET ROWCOUNT 1 DECLARE @last int SELECT id FROM t ORDER BY id SELECT @@ROWCOUNT
SELECT @last = id FROM t ORDER BY id SET ROWCOUNT 0 SELECT @last, COUNT(*) FROM t
> 1
> 1
> 1|2

SET ROWCOUNT 1 DELETE t
> refused: a write under SET ROWCOUNT

SET ROWCOUNT 0 SET TEXTSIZE 6
SELECT CAST(N'äbcdefgh' AS nvarchar(max)), CAST('abcdefgh' AS varchar(20)), CAST(NULL AS nvarchar(max)), @@TEXTSIZE
SET TEXTSIZE -1 SELECT CAST(N'äbcdefgh' AS nvarchar(max))
> äbc|abcdefgh|NULL|6
> äbcdefgh

SET CURSOR_CLOSE_ON_COMMIT ON DECLARE closing CURSOR FOR SELECT id FROM t
BEGIN TRAN OPEN closing COMMIT SET CURSOR_CLOSE_ON_COMMIT OFF CLOSE closing
> error 16917

SET ANSI_NULLS OFF
> refused: SET ANSI_NULLS OFF

USE master SELECT DB_NAME() USE Batches SELECT DB_NAME()
> helios
> batches

USE nowhere
> error 911
