#include "dialect/mysql/parser/scripts.h"

#include <fmt/format.h>

#include "common/types/text.h"
#include "query/sql/deparse/deparse.h"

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

// The rows of pg_attribute for the columns.
std::string ColumnsOf(std::string_view table, const ast::NameList& columns) {
  return fmt::format(
      "pg_catalog.pg_attribute WHERE attrelid = {}::pg_catalog.regclass AND attname IN ({})",
      QuoteLiteral(table), ListOf(columns, QuoteLiteral));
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

std::string CreateSetScript(std::string_view type, const std::vector<std::string>& members) {
  return Block("", fmt::format("CREATE DOMAIN {} AS text CHECK (pg_catalog.string_to_array(VALUE"
                               " COLLATE \"C\", ',') OPERATOR(pg_catalog.<@) ARRAY[{}]::text[]);"
                               " EXCEPTION WHEN duplicate_object THEN NULL;",
                               type, ListOf(members, QuoteLiteral)));
}

std::string DropTablesScript(const std::vector<std::string>& tables) {
  return Block(
      "tables text;",
      fmt::format("SELECT string_agg(name, ', ') INTO tables FROM unnest(ARRAY[{}]) AS name"
                  " WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_class"
                  " WHERE oid = to_regclass(name) AND relkind = 'v');"
                  " IF tables IS NOT NULL THEN EXECUTE 'DROP TABLE IF EXISTS ' || tables;"
                  " END IF;",
                  ListOf(tables, QuoteLiteral)));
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

std::string NameKeyScript(std::string_view table, std::string_view key, std::string_view name) {
  return Block(
      "found record; stem text; taken int := 1;",
      fmt::format("FOR found IN {} LOOP"
                  " stem := left(substr(found.name, 1, strpos(found.name, '.')) || {}, 59);"
                  " WHILE to_regclass(format('%I.%I', found.schema, stem ||"
                  " coalesce('_' || nullif(taken, 1), ''))) IS NOT NULL LOOP taken := taken + 1;"
                  " END LOOP; EXECUTE format('ALTER INDEX %I.%I RENAME TO %I', found.schema,"
                  " found.name, stem || coalesce('_' || nullif(taken, 1), '')); END LOOP;",
                  fmt::format(kFindIndex, QuoteLiteral(table), QuoteLiteral(key)),
                  QuoteLiteral(name)));
}

std::string RenameKeysScript(std::string_view table, std::string_view new_name) {
  return Block("found record;",
               fmt::format("FOR found IN SELECT n.nspname AS schema, c.relname AS name"
                           " FROM pg_catalog.pg_index AS i"
                           " JOIN pg_catalog.pg_class AS c ON c.oid = i.indexrelid"
                           " JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace"
                           " WHERE i.indrelid = {0}::pg_catalog.regclass"
                           " AND strpos({1}, '.') = 0"
                           " AND strpos(c.relname, '.') > 0 AND octet_length({1} ||"
                           " substr(c.relname, strpos(c.relname, '.'))) < 64 LOOP"
                           " EXECUTE format('ALTER INDEX %I.%I RENAME TO %I', found.schema,"
                           " found.name, {1} || substr(found.name, strpos(found.name, '.')));"
                           " END LOOP;",
                           QuoteLiteral(table), QuoteLiteral(new_name)));
}

namespace {

constexpr std::string_view kChecksAreOff =
    "coalesce(current_setting('mysql.foreign_key_checks', true), '') = 'OFF'";

// With the current database: USE may have named another one by then. All three are expressions.
std::string KeepForLater(std::string_view statement, std::string_view table = "''",
                         std::string_view parent = "''") {
  return fmt::format(
      "PERFORM mysql.defer({}, {}, format('SELECT set_config(%L, %L, true); %s',"
      " 'search_path', current_setting('search_path'), {}));",
      table, parent, statement);
}

}  // namespace

std::string AddForeignKeyScript(std::string_view table, const ast::Constraint& key) {
  const std::string own = QuoteLiteral(table) + "::pg_catalog.regclass";
  const std::string name =
      !key.name.empty()
          ? QuoteLiteral(key.name)
          : fmt::format(
                "(SELECT left(relname, 54) FROM pg_catalog.pg_class WHERE oid = {0}) || '_ibfk_' ||"
                " (SELECT coalesce(max(substring(conname FROM '_ibfk_([0-9]{{1,4}})$')::int), 0) +"
                " mysql.deferred_count({1}, '') + 1"
                " FROM pg_catalog.pg_constraint WHERE conrelid = {0})",
                own, QuoteLiteral(table));
  ast::NameList parent = {key.referenced.name};
  if (!key.referenced.schema.empty()) parent.insert(parent.begin(), key.referenced.schema);
  // BIGINT UNSIGNED is a numeric, but a bigint where it counts: the key has to be like its parent.
  const std::string narrow = fmt::format(
      "FOR wide IN SELECT attname FROM {} AND atttypid = 1700"
      " AND mysql.column_fact(attrelid, attnum, 'type') = 'bigint unsigned'"
      " AND NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass({})"
      " AND attname IN ({}) AND atttypid = 1700) LOOP"
      " EXECUTE format('ALTER TABLE %s ALTER %I TYPE mysql.bigint_unsigned', {}, wide); END LOOP;",
      ColumnsOf(table, key.columns), QuoteLiteral(QuoteQualifiedName(parent)),
      key.referenced_columns.empty() ? "''" : ListOf(key.referenced_columns, QuoteLiteral),
      QuoteLiteral(table));
  return Block(
      fmt::format("wide text; change text := format('ALTER TABLE %s ADD CONSTRAINT %I %s', {}, {},"
                  " {});",
                  QuoteLiteral(table), name, QuoteLiteral(Deparse(key))),
      fmt::format("{} IF NOT {} THEN EXECUTE change; RETURN; END IF;"
                  " change := change || ' NOT VALID'; BEGIN EXECUTE change;"
                  " EXCEPTION WHEN undefined_table OR invalid_foreign_key OR undefined_column"
                  " OR invalid_schema_name THEN {} END;",
                  narrow, kChecksAreOff,
                  KeepForLater("change", QuoteLiteral(table), QuoteLiteral(key.referenced.name))));
}

std::string MakeLaterKeysScript(std::string_view parent) {
  // The parent may get its key by a later statement.
  const std::string_view on_error = parent.empty()
                                        ? "WHEN undefined_table THEN NULL; WHEN OTHERS THEN RAISE "
                                          "WARNING '%: %', change, SQLERRM;"
                                        : "WHEN OTHERS THEN PERFORM mysql.defer('', '', change);";
  return Block(
      "change text; path text;",
      fmt::format("IF {0} THEN FOR i IN 1..mysql.deferred_count('', {1}) LOOP"
                  " change := mysql.take_deferred('', {1}); path := current_setting('search_path');"
                  " BEGIN EXECUTE change;"
                  " EXCEPTION WHEN duplicate_object OR duplicate_table THEN NULL; {2} END;"
                  " PERFORM set_config('search_path', path, true); END LOOP; END IF;",
                  parent.empty() ? fmt::format("NOT {}", kChecksAreOff) : "true",
                  QuoteLiteral(parent), on_error));
}

std::string KeepDependentsScript(const std::vector<std::string>& tables) {
  std::string dropped;
  for (const std::string& table : tables) {
    if (!dropped.empty()) dropped += ", ";
    dropped += fmt::format("to_regclass({})::oid", QuoteLiteral(table));
  }
  const std::string keys = fmt::format(
      "FOR found IN SELECT 'ALTER TABLE ' || conrelid::regclass AS of_table,"
      " (SELECT relname::text FROM pg_catalog.pg_class WHERE oid = confrelid) AS parent,"
      " quote_ident(conname) AS name, replace(pg_get_constraintdef(oid), ' NOT VALID', '') AS text"
      " FROM pg_catalog.pg_constraint WHERE contype = 'f' AND confrelid IN ({0})"
      " AND conrelid NOT IN (SELECT oid FROM pg_catalog.pg_class WHERE oid IN ({0})) LOOP {1}"
      " EXECUTE found.of_table || ' DROP CONSTRAINT ' || found.name; END LOOP;",
      dropped,
      KeepForLater("found.of_table || ' ADD CONSTRAINT ' || found.name || ' ' || found.text ||"
                   " ' NOT VALID'",
                   "''", "found.parent"));
  // Each is made again behind those that it reads, and for the one who owns it.
  const std::string views = fmt::format(
      "FOR found IN WITH RECURSIVE needing(oid, depth) AS ("
      " SELECT oid, 0 FROM pg_catalog.pg_class WHERE oid IN ({0}) UNION"
      " SELECT r.ev_class, depth + 1 FROM needing JOIN pg_catalog.pg_depend AS d"
      " ON d.refobjid = needing.oid AND d.classid = 'pg_catalog.pg_rewrite'::regclass"
      " JOIN pg_catalog.pg_rewrite AS r ON r.oid = d.objid AND r.ev_class <> needing.oid)"
      " SELECT c.oid::regclass::text AS name, pg_get_viewdef(c.oid) AS text,"
      " quote_ident(pg_get_userbyid(relowner)) AS owner, (SELECT ' WITH (' || string_agg("
      "format('%I = %L', option_name, option_value), ', ') || ')'"
      " FROM pg_options_to_table(reloptions)) AS options"
      " FROM (SELECT oid, min(depth) AS least, max(depth) AS depth FROM needing GROUP BY oid) AS n"
      " JOIN pg_catalog.pg_class AS c ON c.oid = n.oid WHERE n.least > 0 AND relkind = 'v'"
      " ORDER BY depth LOOP {1} views := concat_ws(', ', views, found.name); END LOOP;"
      " IF views IS NOT NULL THEN EXECUTE 'DROP VIEW ' || views || ' CASCADE'; END IF;",
      dropped,
      KeepForLater("format('CREATE VIEW %s%s AS %s; ALTER VIEW %1$s OWNER TO %4$s', found.name,"
                   " found.options, found.text, found.owner)"));
  return Block("found record; views text;",
               fmt::format("IF {} THEN {} {} END IF;", kChecksAreOff, keys, views));
}

// The name of such a type says its labels, so one of the same name beside the table will do.
std::string KeepUsedTypesScript(std::string_view database) {
  return Block("one record; twin regtype;", fmt::format(R"sql(
LOOP
  SELECT t.oid::regtype AS type, t.typname, c.oid::regclass AS relation, c.relnamespace, a.attname,
    substring(pg_get_expr(d.adbin, d.adrelid) FROM '^''(?:[^'']|'''')*''') AS fallback INTO one
  FROM pg_type AS t JOIN pg_namespace AS n ON n.oid = t.typnamespace
    JOIN pg_attribute AS a ON a.atttypid = t.oid AND NOT a.attisdropped
    JOIN pg_class AS c ON c.oid = a.attrelid AND c.relkind IN ('r', 'p')
    LEFT JOIN pg_attrdef AS d ON d.adrelid = c.oid AND d.adnum = a.attnum
  WHERE n.nspname = {0} AND c.relnamespace <> n.oid AND c.relpersistence <> 't' LIMIT 1;
  EXIT WHEN NOT FOUND;
  SELECT oid INTO twin FROM pg_type WHERE typnamespace = one.relnamespace AND typname = one.typname;
  IF twin IS NULL THEN
    EXECUTE format('ALTER TYPE %s SET SCHEMA %s', one.type, one.relnamespace::regnamespace);
  ELSE
    EXECUTE format('ALTER TABLE %1$s ALTER %2$I DROP DEFAULT, ALTER %2$I TYPE %3$s'
                   || ' USING %2$I::text::%3$s, ALTER %2$I SET DEFAULT %4$s',
                   one.relation, one.attname, twin, coalesce(one.fallback, 'NULL'));
  END IF;
END LOOP;)sql",
                                                        QuoteLiteral(database)));
}

}  // namespace helios::sql::mysql
