CREATE TABLE parents (id int PRIMARY KEY)
CREATE TABLE children (id int CONSTRAINT positive CHECK (id > 0), parent int CONSTRAINT has_parent REFERENCES parents ON DELETE CASCADE)
INSERT parents VALUES (1)
ALTER TABLE children NOCHECK CONSTRAINT ALL
INSERT children VALUES (-1, 9), (2, 1)
DELETE parents
SELECT id FROM children WHERE id < 0 OR parent = 1 ORDER BY id
SELECT is_disabled, is_not_trusted FROM sys.foreign_keys
> -1
> 2
> 1|1

ALTER TABLE children WITH CHECK CHECK CONSTRAINT positive
> error 547

ALTER TABLE children CHECK CONSTRAINT positive, has_parent
SELECT is_disabled, is_not_trusted FROM sys.check_constraints
> 0|1

INSERT children VALUES (3, 9)
> error 547

DELETE children
ALTER TABLE children WITH CHECK CHECK CONSTRAINT ALL
SELECT is_disabled, is_not_trusted FROM sys.foreign_keys
> 0|0

CREATE INDEX Region ON parents (id)
CREATE INDEX Region ON children (id)
CREATE TABLE Region (id int CONSTRAINT [it's zero] DEFAULT 0, other int)
EXEC sp_rename 'children.Region', 'by$1', 'INDEX'
EXEC sp_rename 'Region.id', 'a=b', 'COLUMN'
SELECT OBJECT_NAME(object_id), name FROM sys.indexes WHERE is_primary_key = 0 AND name IS NOT NULL ORDER BY 1
SELECT name, COL_NAME(parent_object_id, parent_column_id) FROM sys.default_constraints
> children|by$1
> parents|Region
> it's zero|a=b

DROP INDEX Region ON parents
ALTER TABLE Region DROP CONSTRAINT [it's zero]
INSERT Region (other) VALUES (1)
SELECT * FROM Region
> NULL|1
