-- A database with each kind of thing that a dump holds. Its tables refer to tables that a dump has later.
CREATE TABLE products (
  code VARCHAR(12) NOT NULL PRIMARY KEY,
  title VARCHAR(80) NOT NULL DEFAULT '' COMMENT 'It''s on the label',
  price DECIMAL(8, 2) NOT NULL CHECK (price >= 0),
  gross DECIMAL(9, 2) AS (price * 2) STORED,
  stock SMALLINT UNSIGNED NOT NULL DEFAULT 0,
  size ENUM('s', 'm', 'l') DEFAULT 'm', marks SET('new', 'sale'), flags BIT(4), weight DOUBLE, since YEAR,
  picture BLOB, story MEDIUMTEXT, doc JSON,
  changed TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  KEY by_title (title(10), price DESC),
  FULLTEXT KEY words (title, story)
) DEFAULT CHARSET = utf8mb4 COLLATE = utf8mb4_unicode_ci COMMENT 'For sale';

CREATE TABLE `order` (
  id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT PRIMARY KEY,
  product VARCHAR(12) NOT NULL,
  amount INT NOT NULL,
  placed DATETIME NOT NULL DEFAULT '2024-02-29 12:00:00',
  CONSTRAINT ordered FOREIGN KEY (product) REFERENCES products (code) ON UPDATE CASCADE
) AUTO_INCREMENT = 100 DEFAULT CHARSET = utf8mb4 COLLATE = utf8mb4_unicode_ci;

CREATE VIEW sales AS
  SELECT p.code, SUM(o.amount * p.price) AS total FROM products p JOIN `order` o ON o.product = p.code GROUP BY p.code;
CREATE VIEW best_sales AS SELECT code, IF(total > 10, 'good', 'fair') AS verdict FROM sales WHERE total > 1;

DELIMITER //
CREATE TRIGGER take_from_stock AFTER INSERT ON `order` FOR EACH ROW
  UPDATE products SET stock = stock - NEW.amount, changed = changed WHERE code = NEW.product//

CREATE FUNCTION with_tax(net DECIMAL(8, 2)) RETURNS DECIMAL(8, 2) DETERMINISTIC RETURN net * 1.2//

CREATE PROCEDURE place(IN what VARCHAR(12) COLLATE utf8mb4_unicode_ci, IN wanted INT)
BEGIN
  DECLARE have INT;
  SELECT stock INTO have FROM products WHERE code = what;
  IF have < wanted THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'sold out';
  END IF;
  INSERT INTO `order` (product, amount) VALUES (what, wanted);
END//
DELIMITER ;

INSERT INTO products (code, title, price, stock, size, marks, flags, weight, since, picture, story, doc) VALUES
  ('fig', 'It''s a "fig" \\ 🍐', 2.5, 10, 's', 'new,sale', b'1010', 1e-7, 2020, x'00ff275c0a', 'two\nlines', '{"a": "\\""}'),
  ('plum', 'Grüße', 0.75, 10, NULL, '', NULL, NULL, NULL, '', NULL, NULL);
CALL place('fig', 6);
CALL place('plum', 2);
CALL place('plum', 1);
DELETE FROM `order` WHERE amount = 1;
