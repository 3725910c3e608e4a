CREATE TABLE Shelves (Code nvarchar(5) PRIMARY KEY, Open_ bit NOT NULL CONSTRAINT df_open DEFAULT 1 CHECK (open_ IN (0, 1)))
CREATE TABLE dbo.Items (Id int IDENTITY(10, 5) PRIMARY KEY, Shelf nvarchar(5) REFERENCES shelves ON DELETE CASCADE,
  Price money, Added datetime DEFAULT GETDATE(), Twice AS price * 2, Tag varchar(9), INDEX ix (tag DESC))
INSERT shelves (code) VALUES ('ab') INSERT ITEMS VALUES ('AB', 1.5, '20240131', 'x'), ('ab', 2, NULL, NULL)
SELECT SCOPE_IDENTITY(), @@IDENTITY, IDENT_CURRENT('items') SELECT * FROM items ORDER BY tag
> 15|15|15
> 15|ab|2|NULL|4|NULL
> 10|AB|1.5|2024-01-31 00:00:00|3|x

INSERT shelves (code) VALUES ('AB ')
> error 2627

CREATE TABLE ITEMS (a int)
> error 2714

INSERT items (id) VALUES (100)
> error 544

SET IDENTITY_INSERT items ON INSERT items (id) VALUES (100) SET IDENTITY_INSERT items OFF
INSERT items OUTPUT inserted.id DEFAULT VALUES
> 105

UPDATE items SET price += 1 OUTPUT deleted.price, inserted.price WHERE id = 10
> 1.5|2.5

UPDATE shelves SET open_ = 0 OUTPUT deleted.*, inserted.* WHERE open_ = 1
> ab|1|ab|0

DELETE i OUTPUT deleted.id FROM items i LEFT JOIN shelves s ON s.code = i.shelf WHERE s.code IS NULL AND i.id > 100
> 105

DECLARE @ids TABLE (n int IDENTITY, id int) UPDATE TOP (1) items SET tag = 'y' OUTPUT inserted.id INTO @ids WHERE id = 100
SELECT * FROM @ids
> 1|100

SELECT id FROM items WITH (UPDLOCK, ROWLOCK) WHERE added = '2024-01-31' AND dbo.items.shelf IN ('Ab')
> 10

SELECT i.id AS n FROM items i WHERE id < 100 UNION SELECT 12 ORDER BY i.id DESC
> 15
> 12
> 10

WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM N WHERE i < 3) SELECT SUM(i) FROM n
> 6

SELECT TOP 1 WITH TIES id FROM items WHERE id < 100 ORDER BY shelf, id % 5 DESC OPTION (RECOMPILE)
SELECT TOP 34 PERCENT id FROM items ORDER BY id DESC
> 10
> 15
> 100
> 15

ALTER TABLE items ADD note nvarchar(9) DEFAULT 'n', size int NOT NULL DEFAULT 3
ALTER TABLE ITEMS ALTER COLUMN TAG nvarchar(30) NULL
EXEC sp_rename 'dbo.items.size', 'Bulkiness', 'COLUMN'
SELECT TOP 1 note, bulkiness FROM items
> NULL|3

SELECT c.name, t.name, c.max_length, c.is_nullable, c.is_identity, d.definition
FROM sys.columns c JOIN sys.types t ON t.user_type_id = c.user_type_id
LEFT JOIN sys.default_constraints d ON d.object_id = c.default_object_id
WHERE c.object_id = OBJECT_ID('[dbo].[items]') AND c.is_computed = 0 ORDER BY c.column_id
> Id|int|4|0|1|NULL
> Shelf|nvarchar|10|1|0|NULL
> Price|money|8|1|0|NULL
> Added|datetime|8|1|0|(GETDATE())
> Tag|nvarchar|60|1|0|NULL
> note|nvarchar|18|1|0|('n')
> Bulkiness|int|4|0|0|(3)

SELECT CONSTRAINT_TYPE FROM INFORMATION_SCHEMA.TABLE_CONSTRAINTS WHERE table_name = 'shelves' ORDER BY 1
> CHECK
> PRIMARY KEY

-- Each table has its own names of indexes.
CREATE INDEX ix ON shelves (code) WHERE open_ = 1
SELECT OBJECT_NAME(object_id) FROM sys.indexes WHERE name = 'IX' ORDER BY 1
DROP INDEX ix ON shelves DROP INDEX IF EXISTS ix ON shelves
ALTER TABLE shelves DROP CONSTRAINT DF_OPEN INSERT shelves (code) VALUES ('c')
> Items
> Shelves
> error 515

CREATE TABLE once (n int UNIQUE) INSERT once VALUES (NULL) INSERT once VALUES (NULL)
> error 2627

CREATE VIEW Labels AS SELECT ID, shelf + '/' + CAST(id AS varchar) AS label FROM ITEMS WHERE shelf LIKE '[a]%'

SELECT label FROM labels ORDER BY id SELECT LEFT(OBJECT_DEFINITION(OBJECT_ID('labels')), 18)
> AB/10
> ab/15
> CREATE VIEW Labels

ALTER VIEW labels AS SELECT 0x AS nothing, $5 / 2 AS half

SELECT * FROM labels
> 0x|2.5

CREATE SCHEMA Sales CREATE TABLE sales.t (n int) INSERT SALES.T VALUES (1)
CREATE SEQUENCE Numbers START WITH 5 SELECT NEXT VALUE FOR NUMBERS, n FROM Sales.t
> 5|1

EXEC sp_addextendedproperty 'MS_Description', 'what is sold', 'schema', dbo, 'table', items
SELECT value FROM fn_listextendedproperty('MS_Description', 'schema', 'dbo', 'table', 'items', NULL, NULL)
> what is sold

DELETE shelves SELECT COUNT(*) FROM items TRUNCATE TABLE items INSERT items OUTPUT inserted.id DEFAULT VALUES
> 1
> 10

DROP TABLE items, shelves DROP TABLE IF EXISTS items DROP TABLE items
> error 3701
