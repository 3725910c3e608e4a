SELECT id, name FROM dbo.customers WHERE id = 4711
;
SET ANSI_NULLS ON
;
SET QUOTED_IDENTIFIER ON; SET ANSI_PADDING ON; SET ARITHABORT ON; SET TEXTSIZE 2147483647
;
SET TRANSACTION ISOLATION LEVEL READ COMMITTED
;
SET NOCOUNT ON; SELECT @@ROWCOUNT
;
USE [shop]
;
SELECT CAST(SERVERPROPERTY('ProductVersion') AS VARCHAR), @@VERSION, SCHEMA_NAME(), DB_NAME()
;
SELECT TOP (10) PERCENT WITH TIES [id], [Order Total] FROM [dbo].[orders] ORDER BY [Order Total] DESC
;
SELECT TOP 1 * FROM orders WITH (NOLOCK, INDEX(ix_state)) WHERE state = N'new'
;
SELECT c.name, o.total FROM customers c CROSS APPLY (SELECT TOP 1 total FROM orders WHERE customer_id = c.id ORDER BY id DESC) o
;
SELECT c.name, s.value FROM customers c OUTER APPLY STRING_SPLIT(c.tags, ',') AS s
;
DECLARE @p1 int, @p2 int
INSERT INTO orders (customer_id, total) OUTPUT INSERTED.id, INSERTED.created VALUES (@p1, @p2)
;
SET IDENTITY_INSERT [orders] ON
;
INSERT INTO orders (customer_id) VALUES (1); SELECT SCOPE_IDENTITY() AS id
;
UPDATE o SET o.total = o.total * 0.9 OUTPUT DELETED.total, INSERTED.total FROM orders o INNER JOIN customers c ON c.id = o.customer_id WHERE c.vip = 1
;
DELETE TOP (100) FROM log WHERE created < DATEADD(day, -30, GETDATE())
;
DELETE FROM orders OUTPUT DELETED.* INTO archive WHERE state = 'sent'
;
-- refused: 0A000
MERGE INTO stock AS t USING (VALUES ('A1', 5)) AS s (sku, n) ON t.sku = s.sku WHEN MATCHED THEN UPDATE SET n = t.n + s.n WHEN NOT MATCHED BY TARGET THEN INSERT (sku, n) VALUES (s.sku, s.n) WHEN NOT MATCHED BY SOURCE THEN DELETE OUTPUT $action, INSERTED.sku;
;
-- refused: 0A000
SELECT TRY_CAST('x' AS int), TRY_CONVERT(date, '2024-13-01'), CONVERT(varchar(10), GETDATE(), 120), PARSE('1,5' AS decimal(5,2) USING 'de-DE')
;
SELECT ISNULL(note, N''), LEN(name), IIF(total > 0, 'a', 'b'), CHOOSE(2, 'x', 'y'), CONCAT(name, 1) + '!' FROM orders
;
SELECT name + ' ' + city FROM customers WHERE name LIKE '[a-c]%' AND total !< 5
;
SELECT * FROM orders ORDER BY id OFFSET 20 ROWS FETCH NEXT 10 ROWS ONLY OPTION (RECOMPILE, MAXDOP 1)
;
-- refused: 0A000
SELECT id, total FROM orders FOR JSON PATH, ROOT('orders')
;
-- refused: 0A000
SELECT id AS [@id], name FROM customers FOR XML PATH('c'), TYPE
;
SELECT * INTO #recent FROM orders WHERE created > '20240101'
;
CREATE TABLE #t (id int IDENTITY(1,1) PRIMARY KEY CLUSTERED, v nvarchar(max) NULL)
;
-- refused: 0A000
CREATE TABLE [dbo].[orders](
	[id] [int] IDENTITY(1,1) NOT NULL,
	[state] [nvarchar](20) COLLATE SQL_Latin1_General_CP1_CI_AS NOT NULL CONSTRAINT [df_state] DEFAULT (N'new'),
	[created] [datetime2](7) NOT NULL DEFAULT (sysutcdatetime()),
	[rv] [rowversion] NOT NULL,
 CONSTRAINT [PK_orders] PRIMARY KEY CLUSTERED ([id] ASC) WITH (PAD_INDEX = OFF, FILLFACTOR = 80) ON [PRIMARY]
) ON [PRIMARY] TEXTIMAGE_ON [PRIMARY]
;
CREATE NONCLUSTERED INDEX [ix_state] ON [dbo].[orders] ([state] ASC) INCLUDE ([created]) WHERE ([state] = N'new') WITH (ONLINE = ON)
;
ALTER TABLE [dbo].[orders] WITH CHECK ADD CONSTRAINT [fk_c] FOREIGN KEY([customer_id]) REFERENCES [dbo].[customers] ([id])
;
ALTER TABLE orders ALTER COLUMN note nvarchar(400) NULL
;
DECLARE @n int = 5, @name nvarchar(50); SELECT @name = name FROM customers WHERE id = @n; PRINT @name
;
DECLARE @ids TABLE (id int PRIMARY KEY); INSERT INTO @ids SELECT id FROM orders; SELECT * FROM @ids
;
IF OBJECT_ID(N'dbo.orders', N'U') IS NOT NULL DROP TABLE dbo.orders
;
IF EXISTS (SELECT 1 FROM orders) BEGIN UPDATE orders SET total = 0; END ELSE BEGIN PRINT 'none'; END
;
DECLARE @i int
WHILE @i < 10 BEGIN SET @i += 1; IF @i = 5 BREAK; END
;
BEGIN TRY
  BEGIN TRANSACTION;
  UPDATE accounts SET balance = balance - 5 WHERE id = 1;
  COMMIT TRANSACTION;
END TRY
BEGIN CATCH
  IF @@TRANCOUNT > 0 ROLLBACK TRANSACTION;
  THROW;
END CATCH
;
BEGIN TRAN; SAVE TRANSACTION sp1; ROLLBACK TRANSACTION sp1; COMMIT TRAN
;
EXEC sp_executesql N'SELECT * FROM orders WHERE id = @id', N'@id int', @id = 5
;
DECLARE @rc int, @n int
EXEC @rc = dbo.raise_prices 3.5, @changed = @n OUTPUT
;
CREATE OR ALTER PROCEDURE dbo.raise_prices @pct decimal(5,2), @changed int OUTPUT AS
BEGIN
  SET NOCOUNT ON;
  UPDATE products SET price = price * (1 + @pct / 100);
  SET @changed = @@ROWCOUNT;
  RETURN 0;
END
;
CREATE FUNCTION dbo.add_tax(@v money) RETURNS money AS BEGIN RETURN @v * 1.19 END
;
CREATE FUNCTION dbo.orders_of(@c int) RETURNS TABLE AS RETURN (SELECT * FROM orders WHERE customer_id = @c)
;
-- refused: 0A000
CREATE TRIGGER trg_orders ON dbo.orders AFTER INSERT, UPDATE AS BEGIN INSERT INTO log SELECT id FROM inserted; END
;
SELECT * FROM (SELECT y, q, total FROM sales) s PIVOT (SUM(total) FOR q IN ([q1], [q2])) AS p
;
SELECT state, COUNT_BIG(*) FROM orders GROUP BY GROUPING SETS ((state), ()) HAVING COUNT(*) > 1
;
SELECT STRING_AGG(name, ', ') WITHIN GROUP (ORDER BY name) FROM customers
;
-- refused: 0A000
SELECT created AT TIME ZONE 'UTC' AT TIME ZONE 'Central European Standard Time' FROM orders
;
WITH d AS (SELECT *, ROW_NUMBER() OVER (PARTITION BY email ORDER BY id) rn FROM customers) DELETE FROM d WHERE rn > 1
;
SELECT t.name, c.name FROM sys.tables t JOIN sys.columns c ON c.object_id = t.object_id WHERE t.schema_id = SCHEMA_ID('dbo')
;
-- refused: 0A000
BULK INSERT orders FROM 'C:\data\orders.csv' WITH (FIELDTERMINATOR = ',', FIRSTROW = 2)
;
SELECT 0xFF, $12.50, {d '2024-01-31'}, {fn NOW()}, ~5, 5 % 3, 5 ^ 1
;
DECLARE @name nvarchar(20)
RAISERROR (N'broken %s', 16, 1, @name) WITH NOWAIT
;
WAITFOR DELAY '00:00:01'
;
-- refused: 0A000
GRANT SELECT, INSERT ON SCHEMA::dbo TO [app]
;
-- refused: 0A000
UPDATE orders SET @old = total, total = 5 WHERE id = 1
