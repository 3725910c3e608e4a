#include "tools/importer/internal/ddl_capture.h"

#include <fmt/format.h>

namespace helios::importer {

namespace {

// Default privileges could let others add a trigger, which would run as each writer.
constexpr const char* kDdlLog = R"sql(
CREATE SCHEMA heliosdb_ddl;
CREATE TABLE heliosdb_ddl.log (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(), query text, tag text, number int, role text,
  is_superuser bool, search_path text, timezone text, datestyle text, intervalstyle text,
  check_function_bodies text, standard_conforming_strings text, now_us bigint,
  table_schema text, table_name text, sqlstate text, error text);
CREATE SEQUENCE heliosdb_ddl.counter;
DO $$ DECLARE holder text; BEGIN
  FOR holder IN SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
                FROM pg_default_acl, aclexplode(defaclacl) WHERE grantee <> defaclrole LOOP
    EXECUTE 'REVOKE ALL ON heliosdb_ddl.log FROM ' || holder;
    EXECUTE 'REVOKE ALL ON SCHEMA heliosdb_ddl FROM ' || holder;
  END LOOP;
END $$)sql";

// Everybody writes to the log, in their own name alone. A row is deleted at once, so nobody sees
// another's, and pg_dump can still read the table.
//
// The statements of one text are counted in currval, which no rollback resets.
constexpr const char* kStatementCapture = R"sql(
GRANT USAGE ON SCHEMA heliosdb_ddl TO PUBLIC;
GRANT SELECT, INSERT, DELETE ON heliosdb_ddl.log TO PUBLIC;
GRANT SELECT, UPDATE ON heliosdb_ddl.counter TO PUBLIC;
CREATE FUNCTION heliosdb_ddl.is_superuser() RETURNS bool LANGUAGE sql STABLE
  SET search_path = pg_catalog, pg_temp
  AS 'SELECT rolsuper FROM pg_roles WHERE rolname = current_user';
ALTER TABLE heliosdb_ddl.log ALTER role SET DEFAULT current_user,
  ALTER is_superuser SET DEFAULT heliosdb_ddl.is_superuser(),
  ADD CHECK ((role = current_user AND is_superuser = heliosdb_ddl.is_superuser() AND
              (table_name IS NULL OR is_superuser)) IS TRUE);

CREATE FUNCTION heliosdb_ddl.note(event text, command_tag text, path text, context text)
RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  depth int := coalesce(nullif(current_setting('heliosdb_ddl.depth', true), ''), '0');
  has_dropped bool := current_setting('heliosdb_ddl.has_dropped', true) IS NOT DISTINCT FROM 'on';
  base bigint := (extract(epoch FROM statement_timestamp()) * 1e6)::bigint % (1::bigint << 40) << 20;
  counted bigint := base;
  written text;
  made uuid;
BEGIN
  IF current_setting('heliosdb_import.is_importer', true) = 'on' OR command_tag = 'REINDEX' THEN
    RETURN;
  END IF;
  -- The target runs an extension's script itself.
  IF command_tag IN ('CREATE EXTENSION', 'ALTER EXTENSION') AND event <> 'sql_drop' THEN
    depth := depth + CASE event WHEN 'ddl_command_start' THEN 1 ELSE -1 END;
    PERFORM set_config('heliosdb_ddl.depth', depth::text, true);
  END IF;
  IF depth > 0 OR event = 'ddl_command_start' THEN RETURN; END IF;
  IF event = 'sql_drop' THEN
    PERFORM set_config('heliosdb_ddl.has_dropped', 'on', true)
      FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary;
    RETURN;
  END IF;
  IF command_tag LIKE 'DROP %' OR command_tag LIKE 'ALTER %' THEN
    PERFORM set_config('heliosdb_ddl.has_dropped', '', true);
  END IF;
  IF strpos(context, chr(10)) > 0 THEN
    written := substring(context FROM E'^[^\n]*?\nSQL statement "(.*?)"\nPL/pgSQL function ');
  ELSE
    written := current_query();
    BEGIN
      counted := currval('heliosdb_ddl.counter');
    EXCEPTION WHEN object_not_in_prerequisite_state THEN NULL;
    END;
    counted := setval('heliosdb_ddl.counter',
                      CASE WHEN counted >> 20 = base >> 20 THEN counted ELSE base END + 1);
  END IF;
  IF command_tag ~ 'PUBLICATION|SUBSCRIPTION|^REFRESH' OR NOT (has_dropped OR EXISTS (
       SELECT FROM pg_event_trigger_ddl_commands()
       WHERE coalesce(object_identity, '') !~ '(^| )pg_temp[_0-9]*[.]')) THEN
    RETURN;
  END IF;
  INSERT INTO heliosdb_ddl.log (query, tag, number, search_path, timezone, datestyle, intervalstyle,
                                check_function_bodies, standard_conforming_strings, now_us)
    VALUES (written, command_tag, nullif(counted - base, 0), path, current_setting('timezone'),
            current_setting('datestyle'), current_setting('intervalstyle'),
            current_setting('check_function_bodies'), current_setting('standard_conforming_strings'),
            extract(epoch FROM now() - timestamptz '2000-01-01Z') * 1e6)
    RETURNING id INTO made;
  DELETE FROM heliosdb_ddl.log WHERE id = made;
  IF command_tag IN ('CREATE TABLE', 'ALTER TABLE') THEN PERFORM heliosdb_ddl.publish(); END IF;
END $$;

CREATE FUNCTION heliosdb_ddl.capture() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE context pg_catalog.text;
BEGIN
  GET DIAGNOSTICS context = PG_CONTEXT;
  PERFORM heliosdb_ddl.note(TG_EVENT, TG_TAG, pg_catalog.current_setting('search_path'), context);
END $$;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA heliosdb_ddl TO PUBLIC;)sql";

// A table that is empty, and that nobody else can write to, needs no first copy.
constexpr const char* kTableCapture = R"sql(
CREATE FUNCTION heliosdb_ddl.publish() RETURNS void LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog, pg_temp AS $$
DECLARE one record; made uuid;
BEGIN
  FOR one IN
    SELECT c.oid, nspname, relname FROM pg_locks l JOIN pg_class c ON c.oid = l.relation
    JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_publication p ON pubname = '{0}'
    WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation' AND l.mode = 'AccessExclusiveLock'
      AND relkind = 'r' AND relpersistence = 'p' AND {1}
      AND NOT EXISTS (SELECT FROM pg_publication_rel WHERE prrelid = c.oid AND prpubid = p.oid)
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid
                                                  AND deptype = 'e')
  LOOP
    CONTINUE WHEN pg_relation_size(one.oid) > 0 OR pg_get_replica_identity_index(one.oid) IS NULL;
    EXECUTE format('ALTER PUBLICATION {0} ADD TABLE ONLY %s', one.oid::regclass);
    INSERT INTO heliosdb_ddl.log (table_schema, table_name) VALUES (one.nspname, one.relname)
      RETURNING id INTO made;
    DELETE FROM heliosdb_ddl.log WHERE id = made;
  END LOOP;
END $$;)sql";

// What has been done by hand at the target first fails because it is done: its object exists, or
// what it drops or renames does not. A statement of several changes never has these codes.
constexpr const char* kRefusedDdl = R"sql(
SELECT format(E'\n  %s\n    %s', left(btrim(coalesce(query, tag), E' \n'), 200), error)
FROM heliosdb_ddl.log WHERE sqlstate NOT IN ('42701', '42710', '42723', '42P06', '42P07')
  AND NOT (sqlstate IN ('42P01', '42703', '42704', '42883', '3F000') AND query ~* '\m(drop|rename)\M')
ORDER BY now_us, number)sql";

}  // namespace

Result<std::string> WhyDdlStaysBehind(Site& source, bool has_owners) {
  if (!source.is_superuser()) return std::string("that needs a superuser at the source");
  if (!has_owners) return std::string("with --no-owner they would run as a superuser");
  return source.Value(
      "SELECT format('the publication %I of all tables would send their log', pubname) FROM "
      "pg_publication WHERE puballtables");
}

Result<bool> HasDdlLog(Site& site) {
  return site.Finds("SELECT FROM pg_namespace WHERE nspname = 'heliosdb_ddl'");
}

Result<bool> IsCapturingDdl(Site& site) {
  return site.Finds("SELECT FROM pg_event_trigger WHERE evtname = 'heliosdb_ddl_command_end'");
}

Status StartDdlCapture(Feed& feed, Console& console) {
  for (Site* const site : {&feed.from(), &feed.to()}) {
    // One that is there may be anybody's.
    HELIOS_TRY(RemoveDdlCapture(*site));
    HELIOS_TRY(site->Run(kDdlLog));
  }
  HELIOS_TRY(
      feed.Publish({{.name = "heliosdb_ddl.log", .has_identity = true}}, /*may_set_full=*/false));
  HELIOS_TRY(const int64_t log, feed.to().Number("SELECT 'heliosdb_ddl.log'::regclass::oid"));
  HELIOS_TRY(
      feed.to().Run(fmt::format("ALTER SUBSCRIPTION {} SET (ddl_log = {})", feed.name(), log)));
  // Without a copy, which would wait for all open transactions. The other tables are subscribed.
  HELIOS_TRY(feed.to().Run(fmt::format(
      "ALTER SUBSCRIPTION {} REFRESH PUBLICATION WITH (copy_data = false)", feed.name())));
  std::string sql = fmt::format(kTableCapture, feed.name(), kIsUserSchema) + kStatementCapture;
  for (const char* event : {"ddl_command_start", "sql_drop", "ddl_command_end"}) {
    sql += fmt::format(
        "CREATE EVENT TRIGGER heliosdb_{0} ON {0} EXECUTE FUNCTION heliosdb_ddl.capture();"
        "ALTER EVENT TRIGGER heliosdb_{0} ENABLE ALWAYS;",
        event);
  }
  HELIOS_TRY(feed.from().Run(sql));
  console.Say("Changes of the schema are sent from now on.");
  return Status::Ok();
}

Status RemoveDdlCapture(Site& site) {
  return site.Run("DROP SCHEMA IF EXISTS heliosdb_ddl CASCADE");
}

Status CheckReplayedDdl(Site& target) {
  HELIOS_TRY(const bool has_log, HasDdlLog(target));
  if (!has_log || !target.is_heliosdb()) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> refused, target.Column(kRefusedDdl));
  if (refused.empty()) return Status::Ok();
  return Obstacle()
      .Message("the target has refused these changes of the schema:{}", Joined(refused, ""))
      .Hint(
          "At the target, SET default_transaction_read_only = off, make up for them, and DELETE "
          "FROM heliosdb_ddl.log.");
}

}  // namespace helios::importer
