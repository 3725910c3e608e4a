#include "sql/dialect/mysql/scripts.h"

#include <fmt/format.h>

#include "sql/deparse/deparse.h"

namespace helios::sql::mysql {

namespace {

// What the blocks know of keys. A key is called `table.key` here, unless PostgreSQL's clients have
// made it.
constexpr std::string_view kFindIndex =
    "SELECT c.relname AS name, n.nspname AS schema, x.conname AS of_constraint"
    " FROM pg_catalog.pg_index AS i"
    " JOIN pg_catalog.pg_class AS c ON c.oid = i.indexrelid"
    " JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace"
    " LEFT JOIN pg_catalog.pg_constraint AS x ON x.conindid = c.oid AND x.contype IN ('p', 'u')"
    " WHERE i.indrelid = {0}::pg_catalog.regclass"
    " AND (c.relname = {1} OR substr(c.relname, strpos(c.relname, '.') + 1) = {1})"
    " ORDER BY c.relname = {1} DESC LIMIT 1";

std::string Block(std::string_view variables, std::string_view body) {
  return "DO " + QuoteLiteral(fmt::format("DECLARE {} BEGIN {} END", variables, body));
}

std::string FindIndex(std::string_view table, std::string_view key, std::string_view message) {
  return fmt::format(
      "FOR found IN {0} LOOP has_one := true; END LOOP;"
      " IF NOT has_one THEN RAISE EXCEPTION USING ERRCODE = 'undefined_object', MESSAGE = {1};"
      " END IF;",
      fmt::format(kFindIndex, QuoteLiteral(table), QuoteLiteral(key)), QuoteLiteral(message));
}

constexpr std::string_view kFound = "found record; has_one boolean := false;";

std::string CannotDrop(std::string_view name) {
  return fmt::format("Can't DROP '{}'; check that column/key exists", name);
}

}  // namespace

std::string DropKeyScript(std::string_view table, std::string_view key) {
  const std::string drop = fmt::format(
      " IF found.of_constraint IS NOT NULL THEN"
      " EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', {}, found.of_constraint);"
      " ELSE EXECUTE format('DROP INDEX %I.%I', found.schema, found.name); END IF;",
      QuoteLiteral(table));
  return Block(kFound, FindIndex(table, key, CannotDrop(key)) + drop);
}

std::string DropPrimaryKeyScript(std::string_view table) {
  return Block("key text;",
               fmt::format("SELECT conname INTO key FROM pg_catalog.pg_constraint"
                           " WHERE conrelid = {0}::pg_catalog.regclass"
                           " AND (contype = 'p' OR conname LIKE '%.PRIMARY');"
                           " IF key IS NULL THEN RAISE EXCEPTION USING ERRCODE ="
                           " 'undefined_object', MESSAGE = {1}; END IF;"
                           " EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', {0}, key);",
                           QuoteLiteral(table), QuoteLiteral(CannotDrop("PRIMARY"))));
}

std::string DropConstraintScript(std::string_view table, std::string_view constraint) {
  return Block(
      "owned text;",
      fmt::format("SELECT conname INTO owned FROM pg_catalog.pg_constraint"
                  " WHERE conrelid = {0}::pg_catalog.regclass AND (conname = {1}"
                  " OR (contype IN ('p', 'u')"
                  " AND substr(conname, strpos(conname, '.') + 1) = {1}))"
                  " ORDER BY conname = {1} DESC LIMIT 1;"
                  " IF owned IS NULL THEN RAISE EXCEPTION USING ERRCODE = 'undefined_object',"
                  " MESSAGE = {2}; END IF;"
                  " EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', {0}, owned);",
                  QuoteLiteral(table), QuoteLiteral(constraint),
                  QuoteLiteral(fmt::format("Constraint '{}' does not exist.", constraint))));
}

std::string RenameKeyScript(std::string_view table, std::string_view key,
                            std::string_view new_key) {
  const std::string message = fmt::format("Key '{}' doesn't exist in table '{}'", key, table);
  const std::string rename = fmt::format(
      " EXECUTE format('ALTER INDEX %I.%I RENAME TO %I', found.schema, found.name,"
      " substr(found.name, 1, strpos(found.name, '.')) || {});",
      QuoteLiteral(new_key));
  return Block(kFound, FindIndex(table, key, message) + rename);
}

std::string RenameKeysScript(std::string_view table, std::string_view new_name) {
  return Block("found record;",
               fmt::format("FOR found IN SELECT n.nspname AS schema, c.relname AS name"
                           " FROM pg_catalog.pg_index AS i"
                           " JOIN pg_catalog.pg_class AS c ON c.oid = i.indexrelid"
                           " JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace"
                           " WHERE i.indrelid = {0}::pg_catalog.regclass"
                           " AND strpos(c.relname, '.') > 0 LOOP"
                           " EXECUTE format('ALTER INDEX %I.%I RENAME TO %I', found.schema,"
                           " found.name, {1} || substr(found.name, strpos(found.name, '.')));"
                           " END LOOP;",
                           QuoteLiteral(table), QuoteLiteral(new_name)));
}

std::string SetNextNumberScript(std::string_view table, int64_t next) {
  return Block(
      "counted text; next bigint;",
      fmt::format("SELECT attname INTO counted FROM pg_catalog.pg_attribute"
                  " WHERE attrelid = {0}::pg_catalog.regclass AND attidentity <> '';"
                  " IF counted IS NOT NULL THEN"
                  " EXECUTE format('SELECT greatest(max(%I) + 1, %s) FROM %s', counted, {1}, {0})"
                  " INTO next;"
                  " PERFORM setval(pg_get_serial_sequence({0}, counted), next, false); END IF;",
                  QuoteLiteral(table), next));
}

namespace {

constexpr std::string_view kChecksAreOff =
    "coalesce(current_setting('mysql.foreign_key_checks', true), '') = 'OFF'";
// The statements that wait, with kEnd behind each.
constexpr std::string_view kLater = "coalesce(current_setting('mysql.later_keys', true), '')";
constexpr std::string_view kEnd = "E';\\n'";

// With the current database: USE may have named another one by then.
std::string KeepForLater(std::string_view statement) {
  return fmt::format(
      "PERFORM set_config('mysql.later_keys', {0} || format('SELECT set_config(%L, %L, true)',"
      " 'search_path', current_setting('search_path')) || {2} || {1} || {2}, false);",
      kLater, statement, kEnd);
}

}  // namespace

std::string AddForeignKeyScript(std::string_view table, std::string_view key) {
  return Block(fmt::format("change text := {};",
                           QuoteLiteral(fmt::format("ALTER TABLE {} ADD {}", table, key))),
               fmt::format("IF {} THEN {} ELSE EXECUTE change; END IF;", kChecksAreOff,
                           KeepForLater("change")));
}

std::string MakeLaterKeysScript() {
  return Block("change text; path text := current_setting('search_path');",
               fmt::format("IF NOT {0} AND {1} <> '' THEN"
                           " FOREACH change IN ARRAY string_to_array({1}, {2}) LOOP"
                           " BEGIN IF change <> '' THEN EXECUTE change; END IF;"
                           " EXCEPTION WHEN duplicate_object OR undefined_table THEN NULL;"
                           " WHEN OTHERS THEN RAISE WARNING '%: %', change, SQLERRM; END;"
                           " END LOOP; PERFORM set_config('mysql.later_keys', '', false),"
                           " set_config('search_path', path, true); END IF;",
                           kChecksAreOff, kLater, kEnd));
}

std::string KeepForeignKeysScript(const std::vector<std::string>& tables) {
  std::string dropped;
  for (const std::string& table : tables) {
    if (!dropped.empty()) dropped += ", ";
    dropped += fmt::format("to_regclass({})::oid", QuoteLiteral(table));
  }
  return Block(
      "key record;",
      fmt::format("IF {0} THEN FOR key IN SELECT 'ALTER TABLE ' || conrelid::regclass AS of_table,"
                  " quote_ident(conname) AS name, pg_get_constraintdef(oid) AS definition"
                  " FROM pg_catalog.pg_constraint WHERE contype = 'f'"
                  " AND confrelid IN ({1}) AND conrelid NOT IN (SELECT oid FROM pg_catalog.pg_class"
                  " WHERE oid IN ({1})) LOOP {2}"
                  " EXECUTE key.of_table || ' DROP CONSTRAINT ' || key.name; END LOOP; END IF;",
                  kChecksAreOff, dropped,
                  KeepForLater("key.of_table || ' ADD CONSTRAINT ' || key.name || ' ' ||"
                               " key.definition")));
}

std::string SetCollationScript(std::string_view table, std::string_view collation) {
  return Block("found record;",
               fmt::format("FOR found IN SELECT attname AS name, format_type(atttypid, atttypmod)"
                           " AS type FROM pg_catalog.pg_attribute"
                           " WHERE attrelid = {0}::pg_catalog.regclass AND attnum > 0"
                           " AND NOT attisdropped AND attcollation <> 0 LOOP"
                           " EXECUTE format('ALTER TABLE %s ALTER %I TYPE %s COLLATE %s', {0},"
                           " found.name, found.type, {1}); END LOOP;",
                           QuoteLiteral(table), QuoteLiteral(collation)));
}

}  // namespace helios::sql::mysql
