-- An object for each CREATE statement of the server's HELP, and what a plain load of a dump gets wrong.
CREATE DATABASE kinds CHARACTER SET latin1 COMMENT 'all kinds'; USE kinds;
CREATE ROLE reporting; CREATE USER report IDENTIFIED BY 'made-up' WITH MAX_USER_CONNECTIONS 3; CREATE USER 'odd one'@localhost ACCOUNT LOCK;
CREATE SERVER far FOREIGN DATA WRAPPER mysql OPTIONS (SOCKET '/nowhere', DATABASE 'far');
CREATE SEQUENCE numbers INCREMENT BY 0;
CREATE TABLE orders (
    id INT AUTO_INCREMENT PRIMARY KEY, n INT CHECK (n > 0), twice INT AS (n * 2) STORED, thrice INT AS (n * 3) VIRTUAL, hidden INT INVISIBLE DEFAULT 7,
    t TEXT, j JSON, b BIT(9), e ENUM('a', 'b'), s SET('a', 'b'), u UUID, i INET6, d DECIMAL(30, 9), at TIMESTAMP(6) NULL, p POINT NOT NULL,
    z BLOB COMPRESSED, FULLTEXT (t), SPATIAL (p));
CREATE INDEX down ON orders (n DESC);
INSERT INTO orders (n, t, j, b, e, s, u, i, d, at, p, z)
    SELECT seq, 'größe;\nDELIMITER ;;', '[1]', 257, 'b', 'a,b', UUID(), '::1', 1 / 3, NOW(6), POINT(1, 2), x'00ff' FROM seq_1_to_40;
CREATE TABLE counted (id INT PRIMARY KEY DEFAULT NEXT VALUE FOR numbers, o INT REFERENCES orders (id));
CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO parts VALUES (1), (2);
CREATE TABLE versions (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING; INSERT INTO versions VALUES (1, 1); UPDATE versions SET n = 2;
CREATE TABLE periods (id INT, a DATE, b DATE, PERIOD FOR stay (a, b), PRIMARY KEY (id, stay WITHOUT OVERLAPS));
CREATE TABLE vectors (id INT PRIMARY KEY, v VECTOR(2) NOT NULL); INSERT INTO vectors VALUES (1, VEC_FromText('[1,2]'));
CREATE TABLE aria (id INT PRIMARY KEY) ENGINE Aria;
CREATE FUNCTION seven() RETURNS INT DETERMINISTIC RETURN 7;
GRANT SELECT, EXECUTE ON kinds.* TO report, reporting; GRANT SELECT (id) ON orders TO 'odd one'@localhost; GRANT SELECT ON parts TO PUBLIC;
CREATE VIEW plain AS SELECT id FROM orders;
CREATE DEFINER = report VIEW base AS SELECT id, seven() AS n FROM orders;
CREATE DEFINER = report VIEW upper AS SELECT * FROM base;
CREATE DEFINER = reporting VIEW of_role AS SELECT * FROM base;
-- This definer has only grants that cannot exist before the tables do.
CREATE USER narrow; GRANT SELECT ON plain TO narrow; GRANT EXECUTE ON FUNCTION seven TO narrow;
CREATE DEFINER = narrow VIEW q1 AS SELECT id, seven() AS n FROM plain; GRANT SELECT ON q1 TO narrow;
CREATE DEFINER = narrow VIEW q2 AS SELECT * FROM q1;
-- This database is loaded before the sequence that it uses.
CREATE DATABASE early; CREATE TABLE early.t (id INT PRIMARY KEY DEFAULT NEXT VALUE FOR kinds.numbers); INSERT INTO early.t VALUES (1);
CREATE VIEW early.v AS SELECT * FROM kinds.upper;
CREATE TRIGGER mark BEFORE INSERT ON parts FOR EACH ROW SET NEW.id = NEW.id + 100;
CREATE EVENT daily ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM parts;
DELIMITER //
CREATE PROCEDURE pasted() BEGIN
INSERT INTO parts VALUES
(3);
END//
CREATE AGGREGATE FUNCTION total(n INT) RETURNS INT DETERMINISTIC BEGIN
    DECLARE sum INT DEFAULT 0; DECLARE CONTINUE HANDLER FOR NOT FOUND RETURN sum;
    LOOP FETCH GROUP NEXT ROW; SET sum = sum + n; END LOOP;
END//
SET sql_mode = ORACLE//
CREATE PACKAGE tools AS FUNCTION eight RETURN INT; END//
CREATE PACKAGE BODY tools AS FUNCTION eight RETURN INT AS BEGIN RETURN 8; END; END//
