-- Statements as applications and tools write them. Each means what it means to SQL Server, or is refused by name.
CREATE TABLE customers (id int PRIMARY KEY, name nvarchar(50), city nvarchar(50), tags varchar(20), vip bit, email varchar(50), total int)
INSERT customers VALUES (4711, 'Bea', 'Rome', 'x,y', 1, 'b@example.com', 5), (1, 'Dan', 'Oslo', NULL, 0, 'd@example.com', 9)
CREATE TABLE orders (id int IDENTITY PRIMARY KEY, customer_id int, total decimal(8,2), [Order Total] int, state nvarchar(20),
  created datetime2 DEFAULT '20200101', note nvarchar(9), INDEX ix_state (state))
INSERT orders VALUES (4711, 10, 5, 'new', '20240201', NULL), (4711, 20, 9, 'sent', '20230101', NULL)
SELECT TOP 0 * INTO archive FROM orders
CREATE TABLE log (created datetime) INSERT log VALUES ('20000101'), (GETDATE())
CREATE TABLE accounts (id int, balance int) INSERT accounts VALUES (1, 7)
CREATE TABLE products (price decimal(8,2)) INSERT products VALUES (100)
CREATE TABLE sales (y int, q char(2), total int) INSERT sales VALUES (2024, 'q1', 1), (2024, 'q1', 2), (2024, 'q2', 4)

SELECT id, name FROM dbo.customers WHERE id = 4711
> 4711|Bea

SET ANSI_NULLS ON

SET QUOTED_IDENTIFIER ON; SET ANSI_PADDING ON; SET ARITHABORT ON; SET TEXTSIZE 2147483647

SET TRANSACTION ISOLATION LEVEL READ COMMITTED

SET NOCOUNT ON; SELECT @@ROWCOUNT
> 0

USE [shop]

SELECT CAST(SERVERPROPERTY('ProductVersion') AS VARCHAR), @@VERSION, SCHEMA_NAME(), DB_NAME()
> 16.0.1000.0|Microsoft SQL Server's T-SQL as HeliosDB speaks it - 16.0.1000.0|dbo|shop

SELECT TOP (10) PERCENT WITH TIES [id], [Order Total] FROM [dbo].[orders] ORDER BY [Order Total] DESC
> 2|9

SELECT TOP 1 * FROM orders WITH (NOLOCK, INDEX(ix_state)) WHERE state = N'new'
> 1|4711|10|5|new|2024-02-01 00:00:00|NULL

SELECT c.name, o.total FROM customers c CROSS APPLY (SELECT TOP 1 total FROM orders WHERE customer_id = c.id ORDER BY id DESC) o
> Bea|20

SELECT c.name, s.value FROM customers c OUTER APPLY STRING_SPLIT(c.tags, ',') AS s
ORDER BY 1, 2
> Bea|x
> Bea|y
> Dan|NULL

DECLARE @p1 int = 1, @p2 int = 30
INSERT INTO orders (customer_id, total) OUTPUT INSERTED.id, INSERTED.created VALUES (@p1, @p2)
> 3|2020-01-01 00:00:00

SET IDENTITY_INSERT [orders] ON
SET IDENTITY_INSERT orders OFF

INSERT INTO orders (customer_id) VALUES (1); SELECT SCOPE_IDENTITY() AS id
> 4

UPDATE o SET o.total = o.total * 0.9 OUTPUT DELETED.total, INSERTED.total FROM orders o INNER JOIN customers c ON c.id = o.customer_id WHERE c.vip = 1
> 10|9
> 20|18

DELETE TOP (100) FROM log WHERE created < DATEADD(day, -30, GETDATE())
SELECT COUNT(*) FROM log
> 1

DELETE orders WHERE id > 2
DELETE FROM orders OUTPUT DELETED.* INTO archive WHERE state = 'sent'
SELECT id FROM archive
> 2

MERGE INTO stock AS t USING (VALUES ('A1', 5)) AS s (sku, n) ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED BY TARGET THEN INSERT (sku, n) VALUES (s.sku, s.n) WHEN NOT MATCHED BY SOURCE THEN DELETE OUTPUT $action, INSERTED.sku;
> refused: MERGE with OUTPUT

CREATE TABLE stock (sku varchar(5), n int) INSERT stock VALUES ('a1', 1), ('B2', 1)
MERGE INTO stock AS t USING (VALUES ('A1', 5)) AS s (sku, n) ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED BY TARGET THEN INSERT (sku, n) VALUES (s.sku, s.n) WHEN NOT MATCHED BY SOURCE THEN DELETE;
SELECT * FROM stock
> a1|6

SELECT TRY_CAST('x' AS int), TRY_CONVERT(date, '2024-13-01'), CONVERT(varchar(10), GETDATE(), 120), PARSE('1,5' AS decimal(5,2) USING 'de-DE')
> refused: the function PARSE

ALTER TABLE orders ADD name nvarchar(9)
SELECT ISNULL(note, N''), LEN(name), IIF(total > 0, 'a', 'b'), CHOOSE(2, 'x', 'y'), CONCAT(name, 1) + '!' FROM orders
ALTER TABLE orders DROP COLUMN name
> |NULL|a|y|1!

SELECT name + ' ' + city FROM customers WHERE name LIKE '[a-c]%' AND total !< 5
> Bea Rome

SELECT * FROM orders ORDER BY id OFFSET 20 ROWS FETCH NEXT 10 ROWS ONLY OPTION (RECOMPILE, MAXDOP 1)

SELECT id, total FROM orders FOR JSON PATH, ROOT('orders')
> refused: FOR JSON

SELECT id AS [@id], name FROM customers FOR XML PATH('c'), TYPE
> refused: FOR XML

SELECT * INTO #recent FROM orders WHERE created > '20240101'
SELECT id FROM #recent
> 1

CREATE TABLE #t (id int IDENTITY(1,1) PRIMARY KEY CLUSTERED, v nvarchar(max) NULL)
INSERT #t VALUES ('a') SELECT * FROM #t
> 1|a

CREATE TABLE [dbo].[orders](
	[id] [int] IDENTITY(1,1) NOT NULL,
	[state] [nvarchar](20) COLLATE SQL_Latin1_General_CP1_CI_AS NOT NULL CONSTRAINT [df_state] DEFAULT (N'new'),
	[created] [datetime2](7) NOT NULL DEFAULT (sysutcdatetime()),
	[rv] [rowversion] NOT NULL,
 CONSTRAINT [PK_orders] PRIMARY KEY CLUSTERED ([id] ASC) WITH (PAD_INDEX = OFF, FILLFACTOR = 80) ON [PRIMARY]
) ON [PRIMARY] TEXTIMAGE_ON [PRIMARY]
> refused: the type rowversion

DROP INDEX ix_state ON orders
CREATE NONCLUSTERED INDEX [ix_state] ON [dbo].[orders] ([state] ASC) INCLUDE ([created]) WHERE ([state] = N'new') WITH (ONLINE = ON)
SELECT has_filter FROM sys.indexes WHERE name = 'ix_state'
> 1

ALTER TABLE [dbo].[orders] WITH CHECK ADD CONSTRAINT [fk_c] FOREIGN KEY([customer_id]) REFERENCES [dbo].[customers] ([id])
INSERT orders (customer_id) VALUES (9)
> error 547

ALTER TABLE orders ALTER COLUMN note nvarchar(400) NULL
SELECT COL_LENGTH('orders', 'note')
> 800

UPDATE customers SET id = 5 WHERE id = 1
DECLARE @n int = 5, @name nvarchar(50); SELECT @name = name FROM customers WHERE id = @n; PRINT @name
> Dan

DECLARE @ids TABLE (id int PRIMARY KEY); INSERT INTO @ids SELECT id FROM orders; SELECT * FROM @ids
> 1

BEGIN TRAN
IF OBJECT_ID(N'dbo.orders', N'U') IS NOT NULL DROP TABLE dbo.orders
SELECT OBJECT_ID('orders') ROLLBACK
> NULL

IF EXISTS (SELECT 1 FROM orders) BEGIN UPDATE orders SET total = 0; END ELSE BEGIN PRINT 'none'; END
SELECT total FROM orders
> 0

DECLARE @i int = 0
WHILE @i < 10 BEGIN SET @i += 1; IF @i = 5 BREAK; END
SELECT @i
> 5

BEGIN TRY
  BEGIN TRANSACTION;
  UPDATE accounts SET balance = balance - 5 WHERE id = 1;
  COMMIT TRANSACTION;
END TRY
BEGIN CATCH
  IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION;
  THROW;
END CATCH
SELECT balance FROM accounts
> 2

BEGIN TRAN; SAVE TRANSACTION sp1; ROLLBACK TRANSACTION sp1; COMMIT TRAN
SELECT @@TRANCOUNT
> 0

EXEC sp_executesql N'SELECT * FROM orders WHERE id = @id', N'@id int', @id = 5

CREATE OR ALTER PROCEDURE dbo.raise_prices @pct decimal(5,2), @changed int OUTPUT AS
BEGIN
  SET NOCOUNT ON;
  UPDATE products SET price = price * (1 + @pct / 100);
  SET @changed = @@ROWCOUNT;
  RETURN 0;
END

DECLARE @rc int, @n int
EXEC @rc = dbo.raise_prices 3.5, @changed = @n OUTPUT
SELECT @rc, @n, price FROM products
> 0|1|103.5

CREATE FUNCTION dbo.add_tax(@v money) RETURNS money AS BEGIN RETURN @v * 1.19 END

SELECT dbo.add_tax(100)
> 119

CREATE FUNCTION dbo.orders_of(@c int) RETURNS TABLE AS RETURN (SELECT * FROM orders WHERE customer_id = @c)

SELECT o.id, o.state FROM customers c CROSS APPLY dbo.orders_of(c.id) o
> 1|new

CREATE TRIGGER trg_orders ON dbo.orders AFTER INSERT, UPDATE AS BEGIN INSERT INTO log SELECT id FROM inserted; END
> refused: CREATE TRIGGER

SELECT * FROM (SELECT y, q, total FROM sales) s PIVOT (SUM(total) FOR q IN ([q1], [q2])) AS p
> 2024|3|4

INSERT orders (state) VALUES ('new')
SELECT state, COUNT_BIG(*) FROM orders GROUP BY GROUPING SETS ((state), ()) HAVING COUNT(*) > 1
ORDER BY 1
> NULL|2
> new|2

SELECT STRING_AGG(name, ', ') WITHIN GROUP (ORDER BY name) FROM customers
> Bea, Dan

SELECT created AT TIME ZONE 'UTC' AT TIME ZONE 'Central European Standard Time' FROM orders
> refused: AT TIME ZONE with another zone than 'UTC'

INSERT customers (id, email) VALUES (5000, 'B@example.com');
WITH d AS (SELECT *, ROW_NUMBER() OVER (PARTITION BY email ORDER BY id) rn FROM customers) DELETE FROM d WHERE rn > 1
SELECT COUNT(*) FROM customers
> 2

SELECT t.name, c.name FROM sys.tables t JOIN sys.columns c ON c.object_id = t.object_id WHERE t.schema_id = SCHEMA_ID('dbo')
AND t.name = 'accounts' ORDER BY c.column_id
> accounts|id
> accounts|balance

BULK INSERT orders FROM 'C:\data\orders.csv' WITH (FIELDTERMINATOR = ',', FIRSTROW = 2)
> refused: BULK INSERT from a file

SELECT a, b, c, IIF(d = GETDATE(), 'now', ''), e, f, g FROM (
SELECT 0xFF, $12.50, {d '2024-01-31'}, {fn NOW()}, ~5, 5 % 3, 5 ^ 1
) v (a, b, c, d, e, f, g)
> 0xFF|12.5|2024-01-31 00:00:00|now|-6|2|4

DECLARE @name varchar(9) = 'x'
RAISERROR (N'broken %s', 16, 1, @name) WITH NOWAIT
> error 50000

WAITFOR DELAY '00:00:01'

GRANT SELECT, INSERT ON SCHEMA::dbo TO [app]
> refused: a permission on a SCHEMA

DECLARE @old int
UPDATE orders SET @old = total, total = 5 WHERE id = 1
> refused: UPDATE that assigns a variable
