-- An object for each CREATE command of psql's \h, and what a plain load of a dump gets wrong.
CREATE GROUP staff; CREATE USER "odd "" one" IN ROLE staff VALID UNTIL '2099-01-01'; CREATE ROLE keeper;
ALTER ROLE keeper SET work_mem = '8MB'; GRANT SET ON PARAMETER log_statement TO keeper;
COMMENT ON ROLE keeper IS 'two lines
\connect nowhere';
SET allow_in_place_tablespaces = on;
CREATE TABLESPACE "fast one" LOCATION ''; GRANT CREATE ON TABLESPACE "fast one" TO keeper;
CREATE DATABASE frozen TABLESPACE "fast one" TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C' IS_TEMPLATE true;
\c frozen
CREATE TABLE latin AS SELECT chr(228) AS letter;
ALTER DATABASE frozen SET default_transaction_read_only = on;
-- A restore cannot drop this database, so it has to drop each object.
\c postgres
CREATE SCHEMA kinds; SET search_path = kinds, public;
CREATE EXTENSION hstore; CREATE EXTENSION earthdistance CASCADE; CREATE EXTENSION postgres_fdw;
CREATE ACCESS METHOD pile TYPE TABLE HANDLER heap_tableam_handler;
CREATE AGGREGATE total (int) (sfunc = int4pl, stype = int);
CREATE CAST (point AS inet) WITH INOUT;
CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
CREATE CONVERSION widen FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8;
CREATE TYPE mood AS ENUM ('low', 'high'); CREATE TYPE pair AS (a int, b mood); CREATE TYPE span AS RANGE (subtype = float8);
CREATE TYPE whole;
CREATE FUNCTION whole_in(cstring) RETURNS whole STRICT IMMUTABLE LANGUAGE internal AS 'int4in';
CREATE FUNCTION whole_out(whole) RETURNS cstring STRICT IMMUTABLE LANGUAGE internal AS 'int4out';
CREATE TYPE whole (input = whole_in, output = whole_out, like = int);
CREATE FUNCTION handle() RETURNS language_handler LANGUAGE c AS '$libdir/plpgsql', 'plpgsql_call_handler';
CREATE LANGUAGE twin HANDLER handle;
CREATE TRANSFORM FOR int LANGUAGE twin (TO SQL WITH FUNCTION int4recv(internal));
CREATE FOREIGN DATA WRAPPER nothing; CREATE SERVER far FOREIGN DATA WRAPPER nothing;
CREATE USER MAPPING FOR keeper SERVER far OPTIONS (user 'far'); CREATE FOREIGN TABLE remote (a int) SERVER far;
CREATE OPERATOR === (leftarg = int, rightarg = int, function = int4eq);
CREATE OPERATOR FAMILY alike USING hash;
CREATE OPERATOR CLASS alike FOR TYPE int USING hash FAMILY alike AS OPERATOR 1 ===, FUNCTION 1 hashint4(int);
CREATE TEXT SEARCH PARSER words (start = prsd_start, gettoken = prsd_nexttoken, end = prsd_end, lextypes = prsd_lextype);
CREATE TEXT SEARCH TEMPLATE plain (init = dsimple_init, lexize = dsimple_lexize);
CREATE TEXT SEARCH DICTIONARY plain (template = plain); CREATE TEXT SEARCH CONFIGURATION plain (parser = words);
CREATE SEQUENCE numbers START 40; SELECT nextval('numbers');

-- Functions that omit a schema, in each place where a load calls them.
CREATE FUNCTION public.lowest() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION above(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN n - lowest(); END';
CREATE FUNCTION is_valid(n int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT above(n) >= 0';
CREATE FUNCTION pinned() RETURNS int SET search_path = public LANGUAGE sql BEGIN ATOMIC SELECT lowest(); END;
CREATE DOMAIN valid AS int CHECK (is_valid(VALUE));
CREATE TABLE orders (
    id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY CHECK (is_valid(id)), n valid, fine bool GENERATED ALWAYS AS (is_valid(n)) STORED,
    p pair, s span, w whole, h hstore, t text COLLATE blind, j jsonb, EXCLUDE USING gist (s WITH &&)
) USING pile TABLESPACE "fast one";
CREATE INDEX ON orders (above(id)); CREATE INDEX ON orders USING gin (j); CREATE INDEX ON orders USING hash (id alike);
INSERT INTO orders (n, p, s, w, h, t, j) SELECT n, (n, 'low')::pair, span(n, n + 1), '7', 'a=>b', E'\\.\n''$$', '[1]' FROM generate_series(1, 40) n;
ALTER FUNCTION above SET search_path = public;
CREATE MATERIALIZED VIEW sums AS SELECT total(above(id)) FROM orders;
ALTER FUNCTION above RESET search_path;

CREATE TABLE parts (id int REFERENCES orders) PARTITION BY RANGE (id); CREATE INDEX ON parts (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (9); CREATE TABLE rest PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1), (20);
CREATE UNLOGGED TABLE parent (a int, b int); CREATE TABLE child () INHERITS (parent); INSERT INTO child VALUES (-1, 2);
ALTER TABLE child ADD CHECK (a > 0) NOT VALID;
CREATE TABLE "line
break" AS SELECT '-- Database "x" dump' AS "it's"; -- CREATE TABLE AS
CREATE VIEW one AS SELECT id FROM orders; CREATE VIEW two AS SELECT * FROM one;
CREATE RULE keep AS ON DELETE TO one DO INSTEAD NOTHING;
CREATE STATISTICS related ON a, b FROM parent;
CREATE POLICY own ON orders TO staff USING (id < 3); ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
GRANT SELECT (id) ON orders TO staff; ALTER DEFAULT PRIVILEGES FOR ROLE keeper GRANT SELECT ON TABLES TO staff;
CREATE PROCEDURE pasted() LANGUAGE plpgsql AS $body$ BEGIN
-- Data for Name: t; Type: TABLE DATA; Schema: public; Owner: x
-- PostgreSQL database dump complete
CREATE ROLE keeper;
COPY t FROM '$$';
END $body$;
CREATE TRIGGER quiet BEFORE UPDATE ON child FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
CREATE PUBLICATION news FOR TABLE orders WHERE (id > 1);
CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION news WITH (connect = false);
CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'forbidden'; END $$;
CREATE EVENT TRIGGER guard ON ddl_command_start WHEN TAG IN ('DROP SCHEMA', 'ALTER FUNCTION') EXECUTE FUNCTION forbid();
