"""What PostgreSQL 18 can define outlives a restart, and goes there by its pg_dump."""

import contextlib

import pytest
from harness.helios import HeliosServer
from harness.peers import POSTGRESQL_18
from harness.postgres import PostgresServer
from harness.programs import run_program, run_script
from moves import rows

SETUP = """
ALTER SYSTEM SET postgresql_version = 18;
CREATE EXTENSION unaccent; CREATE EXTENSION btree_gist;
CREATE TEXT SEARCH DICTIONARY plain_stem (TEMPLATE = snowball, language = french);
CREATE TEXT SEARCH CONFIGURATION fr (COPY = french);
ALTER TEXT SEARCH CONFIGURATION fr ALTER MAPPING FOR word WITH unaccent, plain_stem;
COMMENT ON TEXT SEARCH CONFIGURATION fr IS 'without accents';
CREATE TABLE stay (room int, during daterange, note text CONSTRAINT has_note NOT NULL,
  floor int GENERATED ALWAYS AS (room / 100), words tsvector GENERATED ALWAYS AS (to_tsvector('fr', note)) STORED,
  PRIMARY KEY (room, during WITHOUT OVERLAPS), CHECK (room < 0) NOT ENFORCED);
CREATE INDEX ON stay USING gist (words);
CREATE TABLE gone (room int);
CREATE RULE keep AS ON DELETE TO stay WHERE old.room > 0 DO ALSO INSERT INTO gone VALUES (old.room);
COMMENT ON RULE keep ON stay IS 'for the records';
CREATE RULE idle AS ON INSERT TO gone DO INSTEAD NOTHING; ALTER TABLE gone DISABLE RULE idle;
CREATE FUNCTION leave(r int) RETURNS void BEGIN ATOMIC DELETE FROM stay WHERE room = r; END;
CREATE VIEW shown AS SELECT json_object('n': note) AS j, xmlelement(name n, xmlattributes(room), note) AS x, t.*
  FROM stay, json_table('[1]', '$[*]' COLUMNS (one int PATH '$')) t;
INSERT INTO stay VALUES (101, '[2020-01-01,2020-01-05)', 'Hôtels');
"""


def test_definitions_outlive_a_restart_and_a_dump() -> None:
    if reason := POSTGRESQL_18.why_missing():
        pytest.skip(reason)
    programs = POSTGRESQL_18.programs()
    with contextlib.closing(HeliosServer()) as helios, contextlib.closing(PostgresServer(programs=programs)) as newer:
        helios.start()
        newer.start()
        run_script(helios.info, SETUP)
        helios.stop()
        helios.restart()
        dump = run_program(helios.info, str(programs / "pg_dump"), "--no-owner")
        run_program(newer.info, str(programs / "psql"), "-X", "-v", "ON_ERROR_STOP=1", script=dump)
        for query in ("TABLE shown", "TABLE stay", "SELECT leave(101), to_tsvector('fr', 'Forêts')", "TABLE gone"):
            assert rows(helios.info, query) == rows(newer.info, query) != []
