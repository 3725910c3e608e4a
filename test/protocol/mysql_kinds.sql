-- A column of each type, for the drivers that write and read them.
CREATE TABLE kinds (
  id INT UNSIGNED NOT NULL AUTO_INCREMENT PRIMARY KEY,
  flag TINYINT(1), tiny TINYINT UNSIGNED, medium MEDIUMINT, big BIGINT, huge BIGINT UNSIGNED,
  price DECIMAL(30, 10), single FLOAT, wide DOUBLE, bits BIT(12),
  day DATE, moment DATETIME(6), stamp TIMESTAMP(3) NULL, span TIME(6), yr YEAR,
  code CHAR(4), name VARCHAR(40), story LONGTEXT, raw VARBINARY(8), picture LONGBLOB,
  state ENUM('new', 'paid'), tags SET('a', 'b', 'c'), doc JSON
) DEFAULT CHARSET = utf8mb4;

CREATE TABLE items (
  id INT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  name VARCHAR(20) NOT NULL COMMENT 'On the label',
  stock INT NOT NULL DEFAULT 0,
  UNIQUE KEY by_name (name)
) DEFAULT CHARSET = utf8mb4 COMMENT 'For sale';

CREATE TABLE orders (
  id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  item INT NOT NULL,
  KEY by_item (item),
  CONSTRAINT ordered_item FOREIGN KEY (item) REFERENCES items (id) ON DELETE CASCADE
);
