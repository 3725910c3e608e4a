SELECT id, k, c, pad FROM sbtest1 WHERE id = 4711
;
/* mysql-connector-j-8.3.0 */SELECT @@session.auto_increment_increment AS auto_increment_increment, @@character_set_client AS character_set_client, @@sql_mode AS sql_mode, @@session.transaction_isolation AS transaction_isolation, @@wait_timeout AS wait_timeout
;
SET NAMES 'utf8mb4' COLLATE 'utf8mb4_unicode_ci'
;
SET autocommit=1, sql_mode = concat(@@sql_mode,',STRICT_TRANS_TABLES')
;
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
;
SET @@session.autocommit = OFF
;
SET character_set_results = NULL
;
/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */
;
/*!40014 SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0 */
;
DROP TABLE IF EXISTS `orders`
;
CREATE TABLE `orders` (
  `id` int unsigned NOT NULL AUTO_INCREMENT,
  `customer_id` bigint unsigned DEFAULT NULL,
  `state` enum('new','paid','sent') COLLATE utf8mb4_general_ci NOT NULL DEFAULT 'new',
  `total` decimal(12,2) NOT NULL DEFAULT '0.00',
  `note` varchar(200) CHARACTER SET latin1 DEFAULT NULL COMMENT 'free text',
  `created` timestamp NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
  `flags` set('a','b') DEFAULT NULL,
  `paid` tinyint(1) NOT NULL DEFAULT '0',
  PRIMARY KEY (`id`),
  UNIQUE KEY `uk_note` (`note`(20)),
  KEY `idx_customer` (`customer_id`,`state`) USING BTREE,
  FULLTEXT KEY `ft_note` (`note`),
  CONSTRAINT `orders_ibfk_1` FOREIGN KEY (`customer_id`) REFERENCES `customers` (`id`) ON DELETE CASCADE
) ENGINE=InnoDB AUTO_INCREMENT=1001 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci COMMENT='all orders'
;
LOCK TABLES `orders` WRITE
;
/*!40000 ALTER TABLE `orders` DISABLE KEYS */
;
INSERT INTO `orders` VALUES (1,7,'paid',12.50,'it\'s "fine"\n','2024-02-29 10:00:00',NULL,1),(2,NULL,'new',0.00,NULL,'0000-00-00 00:00:00','a,b',0)
;
UNLOCK TABLES
;
INSERT INTO counters (name, hits) VALUES ('home', 1) ON DUPLICATE KEY UPDATE hits = hits + VALUES(hits), seen = NOW(6)
;
INSERT INTO counters (name, hits) VALUES ('home', 1) AS fresh ON DUPLICATE KEY UPDATE hits = counters.hits + fresh.hits
;
INSERT IGNORE INTO tags (label) VALUES ('red'), ('blue')
;
INSERT INTO tags SET label = 'green', weight = 3
;
REPLACE INTO settings (k, v) VALUES ('theme', 'dark')
;
UPDATE orders o JOIN customers c ON c.id = o.customer_id SET o.total = o.total * 0.9, o.note = c.name WHERE c.vip = 1
;
UPDATE jobs SET taken_by = CONNECTION_ID() WHERE taken_by IS NULL ORDER BY priority DESC LIMIT 1
;
DELETE o FROM orders AS o LEFT JOIN customers c ON c.id = o.customer_id WHERE c.id IS NULL
;
DELETE FROM log WHERE created < NOW() - INTERVAL 30 DAY LIMIT 1000
;
SELECT SQL_CALC_FOUND_ROWS id, name FROM customers ORDER BY name LIMIT 20, 10
;
SELECT customer_id, GROUP_CONCAT(DISTINCT state ORDER BY state DESC SEPARATOR '; ') FROM orders GROUP BY customer_id WITH ROLLUP
;
SELECT DATE_ADD(created, INTERVAL '1:30' MINUTE_SECOND), created + INTERVAL 1 MONTH, TIMESTAMPDIFF(DAY, created, NOW()) FROM orders
;
SELECT /*+ MAX_EXECUTION_TIME(1000) NO_INDEX_MERGE(o) */ * FROM orders o USE INDEX (idx_customer) WHERE customer_id = 9
;
SELECT STRAIGHT_JOIN a.id FROM a INNER JOIN b FORCE INDEX FOR JOIN (PRIMARY) ON a.id = b.id
;
SELECT id DIV 3, id MOD 3, id <=> NULL, !paid, id ^ 5, name REGEXP '^a', 'a' 'b' "c", a || b, a && b FROM customers
;
SELECT @row := @row + 1 AS n, name FROM customers, (SELECT @row := 0) AS init
;
SELECT doc->'$.name', doc->>'$.address.city', JSON_EXTRACT(doc, '$[0]') FROM docs WHERE JSON_CONTAINS(doc, '1', '$.ids')
;
SELECT CONVERT('12' USING utf8mb4), CAST(5 AS UNSIGNED), CAST(x AS CHAR(10) CHARACTER SET latin1), BINARY 'a' = 'A', _utf8mb4'x' COLLATE utf8mb4_bin FROM t
;
SELECT * FROM articles WHERE MATCH (title, body) AGAINST ('+mysql -oracle' IN BOOLEAN MODE)
;
SELECT * FROM stock WHERE sku = 'A1' FOR UPDATE SKIP LOCKED
;
SELECT * FROM stock LOCK IN SHARE MODE
;
SHOW VARIABLES LIKE 'lower_case_table_names'
;
SHOW FULL TABLES FROM `shop` WHERE Table_type = 'BASE TABLE'
;
SHOW CREATE TABLE `orders`
;
SHOW FULL COLUMNS FROM `orders` FROM `shop` LIKE '%'
;
SHOW INDEX FROM `orders` FROM `shop`
;
SHOW TABLE STATUS LIKE 'orders'
;
-- refused: 0A000
SHOW WARNINGS LIMIT 10
;
SHOW ENGINES
;
SHOW GRANTS FOR CURRENT_USER()
;
SHOW COLLATION WHERE `Charset` = 'utf8mb4'
;
-- refused: 0A000
EXPLAIN FORMAT=JSON SELECT * FROM orders WHERE id = 1
;
DESCRIBE orders
;
USE `shop`
;
CREATE DATABASE IF NOT EXISTS `shop` DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci
;
ALTER TABLE orders ADD COLUMN channel varchar(20) NOT NULL DEFAULT 'web' AFTER state, MODIFY COLUMN note text, CHANGE total amount decimal(14,2) NULL, DROP INDEX uk_note, ADD INDEX (channel), ALGORITHM=INPLACE, LOCK=NONE
;
ALTER TABLE orders AUTO_INCREMENT = 5000, ENGINE = InnoDB, RENAME TO orders_old
;
CREATE TEMPORARY TABLE seen LIKE orders
;
RENAME TABLE orders TO orders_old, orders_new TO orders
;
TRUNCATE orders
;
-- refused: 0A000
CREATE USER IF NOT EXISTS 'app'@'%' IDENTIFIED WITH caching_sha2_password BY 'secret' REQUIRE SSL PASSWORD EXPIRE NEVER
;
GRANT SELECT, INSERT, UPDATE ON `shop`.* TO 'app'@'%' WITH GRANT OPTION
;
START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY
;
SAVEPOINT `sp1`
;
ROLLBACK TO SAVEPOINT `sp1`
;
-- refused: 0A000
LOAD DATA LOCAL INFILE '/tmp/rows.csv' INTO TABLE orders CHARACTER SET utf8mb4 FIELDS TERMINATED BY ',' OPTIONALLY ENCLOSED BY '"' LINES TERMINATED BY '\n' IGNORE 1 LINES (id, @total) SET total = @total / 100
;
PREPARE stmt FROM 'SELECT * FROM orders WHERE id = ?'
;
EXECUTE stmt USING @id
;
KILL QUERY 42
;
CREATE DEFINER=`root`@`localhost` TRIGGER `orders_bi` BEFORE INSERT ON `orders` FOR EACH ROW SET NEW.total = IFNULL(NEW.total, 0)
;
CREATE PROCEDURE raise_prices(IN pct DECIMAL(5,2), OUT changed INT)
BEGIN
  DECLARE done INT DEFAULT FALSE;
  UPDATE products SET price = price * (1 + pct / 100);
  SET changed = ROW_COUNT();
  IF changed = 0 THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'nothing changed';
  END IF;
END
;
CALL raise_prices(3.5, @changed)
;
CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW `open_orders` AS select `orders`.`id` AS `id` from `orders` where (`orders`.`state` <> 'sent')
;
WITH RECURSIVE seq (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM seq WHERE n < 5) SELECT n FROM seq
;
SELECT TABLE_NAME, COLUMN_NAME FROM INFORMATION_SCHEMA.KEY_COLUMN_USAGE WHERE TABLE_SCHEMA = DATABASE() AND REFERENCED_TABLE_NAME IS NOT NULL
;
SELECT x'4D7953514C', 0xFF, b'101', 1e3, .5, N'text', DATE '2024-01-31', TIMESTAMP '2024-01-31 10:00:00'
;
SELECT * FROM JSON_TABLE('[{"a":1}]', '$[*]' COLUMNS (a INT PATH '$.a', ord FOR ORDINALITY)) AS jt
;
SELECT SUBSTRING(name FROM 2 FOR 3), TRIM(LEADING 'x' FROM name), POSITION('a' IN name), EXTRACT(YEAR_MONTH FROM created), CHAR(77 USING utf8mb4) FROM customers
;
CREATE TABLE hits (day date NOT NULL, n int) PARTITION BY RANGE (YEAR(day)) (PARTITION p23 VALUES LESS THAN (2024), PARTITION pmax VALUES LESS THAN MAXVALUE)
;
SELECT name FROM customers WHERE (id, region) IN ((1,'eu'),(2,'us')) AND name LIKE '10\%' ESCAPE '|'
