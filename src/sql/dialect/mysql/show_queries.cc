// The queries of SHOW. In braces stand tables of schema_queries.h and what the statement names.
#include "sql/dialect/mysql/show_queries.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "sql/dialect/mysql/schema_queries.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kCreateTable = R"sql(
SELECT c.relname AS "Table", 'CREATE TABLE `' || c.relname || E'` (\n' ||
  (SELECT string_agg(line, E',\n' ORDER BY rank, place, line) FROM (
    SELECT 1 AS rank, "ORDINAL_POSITION" AS place, '  `' || "COLUMN_NAME" || '` ' || "COLUMN_TYPE" ||
      CASE WHEN "COLLATION_NAME" <> 'utf8mb4_0900_ai_ci' THEN ' COLLATE ' || "COLLATION_NAME"
        ELSE '' END ||
      CASE WHEN "GENERATION_EXPRESSION" <> ''
        THEN ' GENERATED ALWAYS AS (' || "GENERATION_EXPRESSION" || ') STORED' ELSE '' END ||
      CASE WHEN "IS_NULLABLE" = 'NO' THEN ' NOT NULL' WHEN "DATA_TYPE" = 'timestamp' THEN ' NULL'
        ELSE '' END ||
      CASE WHEN "EXTRA" LIKE 'DEFAULT_GENERATED%' AND "COLUMN_DEFAULT" LIKE 'CURRENT_TIMESTAMP%'
        THEN ' DEFAULT ' || "COLUMN_DEFAULT"
        WHEN "EXTRA" LIKE 'DEFAULT_GENERATED%' THEN ' DEFAULT (' || "COLUMN_DEFAULT" || ')'
        WHEN "COLUMN_DEFAULT" IS NOT NULL
          THEN ' DEFAULT ''' || replace("COLUMN_DEFAULT", '''', '''''') || ''''
        WHEN "IS_NULLABLE" = 'YES' AND "GENERATION_EXPRESSION" = '' AND "DATA_TYPE" NOT IN
          ('text', 'blob', 'json') THEN ' DEFAULT NULL' ELSE '' END ||
      CASE WHEN "EXTRA" LIKE '%on update%' THEN ' ON UPDATE CURRENT_TIMESTAMP' ELSE '' END ||
      CASE WHEN "EXTRA" = 'auto_increment' THEN ' AUTO_INCREMENT' ELSE '' END ||
      CASE WHEN "COLUMN_COMMENT" <> ''
        THEN ' COMMENT ''' || replace("COLUMN_COMMENT", '''', '''''') || '''' ELSE '' END AS line
    FROM ({columns}) AS columns WHERE "TABLE_SCHEMA" = n.nspname AND "TABLE_NAME" = c.relname
    UNION ALL
    SELECT CASE WHEN "INDEX_NAME" = 'PRIMARY' THEN 2 WHEN "NON_UNIQUE" = 0 THEN 3 ELSE 4 END, 0,
      CASE WHEN "INDEX_NAME" = 'PRIMARY' THEN '  PRIMARY KEY (' ELSE
        CASE WHEN "NON_UNIQUE" = 0 THEN '  UNIQUE KEY `' ELSE '  KEY `' END || "INDEX_NAME" ||
          '` (' END ||
      string_agg(coalesce('`' || "COLUMN_NAME" || '`', '(' || "EXPRESSION" || ')') ||
        coalesce('(' || "SUB_PART" || ')', '') ||
        CASE WHEN "COLLATION" = 'D' THEN ' DESC' ELSE '' END, ',' ORDER BY "SEQ_IN_INDEX") || ')'
    FROM ({statistics}) AS keys WHERE "TABLE_SCHEMA" = n.nspname AND "TABLE_NAME" = c.relname
    GROUP BY "INDEX_NAME", "NON_UNIQUE"
    UNION ALL
    SELECT 5, 0, '  CONSTRAINT `' || "CONSTRAINT_NAME" || '` FOREIGN KEY (' ||
      string_agg('`' || "COLUMN_NAME" || '`', ',' ORDER BY "ORDINAL_POSITION") || ') REFERENCES ' ||
      CASE WHEN "REFERENCED_TABLE_SCHEMA" <> n.nspname
        THEN '`' || "REFERENCED_TABLE_SCHEMA" || '`.' ELSE '' END ||
      '`' || "REFERENCED_TABLE_NAME" || '` (' ||
      string_agg('`' || "REFERENCED_COLUMN_NAME" || '`', ',' ORDER BY "ORDINAL_POSITION") || ')' ||
      coalesce(substring((SELECT pg_get_constraintdef(oid) FROM pg_catalog.pg_constraint
        WHERE conrelid = c.oid AND conname = "CONSTRAINT_NAME") FROM ' ON [A-Z ]+$'), '')
    FROM ({key_column_usage}) AS parents WHERE "TABLE_SCHEMA" = n.nspname
      AND "TABLE_NAME" = c.relname AND "REFERENCED_TABLE_NAME" IS NOT NULL
    GROUP BY "CONSTRAINT_NAME", "REFERENCED_TABLE_SCHEMA", "REFERENCED_TABLE_NAME"
    UNION ALL
    SELECT 6, 0, '  CONSTRAINT `' || conname || '` CHECK (' || pg_get_expr(conbin, conrelid) || ')'
    FROM pg_catalog.pg_constraint WHERE conrelid = c.oid AND contype = 'c') AS lines) ||
  E'\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci' ||
  CASE WHEN obj_description(c.oid, 'pg_class') <> ''
    THEN ' COMMENT=''' || replace(obj_description(c.oid, 'pg_class'), '''', '''''') || ''''
    ELSE '' END AS "Create Table"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.oid = {name}::pg_catalog.regclass)sql";

constexpr std::string_view kGrants = R"sql(
SELECT line AS "Grants" FROM (
  SELECT 0 AS rank, '' AS place, CASE WHEN rolsuper THEN 'GRANT ALL PRIVILEGES ON *.* TO `' ||
    rolname || '`@`%` WITH GRANT OPTION' ELSE 'GRANT USAGE ON *.* TO `' || rolname || '`@`%`' END
    AS line
  FROM pg_catalog.pg_roles WHERE rolname = {user}
  UNION ALL
  SELECT 1, n.nspname || '.' || c.relname, 'GRANT ' ||
    string_agg(g.privilege_type, ', ' ORDER BY g.privilege_type) || ' ON `' || n.nspname || '`.`' ||
    c.relname || '` TO `' || r.rolname || '`@`%`'
  FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
  CROSS JOIN LATERAL aclexplode(c.relacl) AS g
  JOIN pg_catalog.pg_roles AS r ON r.oid = g.grantee
  WHERE r.rolname = {user} AND c.relkind IN ('r', 'p', 'v') AND NOT r.rolsuper
  GROUP BY n.nspname, c.relname, r.rolname) AS lines ORDER BY rank, place)sql";

constexpr std::string_view kDatabases = R"sql(
SELECT "SCHEMA_NAME" AS "Database" FROM {schemata} AS s ORDER BY 1)sql";

constexpr std::string_view kTables = R"sql(
SELECT "TABLE_NAME" AS {tables_in} FROM {tables} AS t WHERE "TABLE_SCHEMA" = {schema}
ORDER BY 1)sql";

constexpr std::string_view kFullTables = R"sql(
SELECT "TABLE_NAME" AS {tables_in}, "TABLE_TYPE" AS "Table_type" FROM {tables} AS t
WHERE "TABLE_SCHEMA" = {schema} ORDER BY 1)sql";

constexpr std::string_view kColumns = R"sql(
SELECT "COLUMN_NAME" AS "Field", "COLUMN_TYPE" AS "Type", "IS_NULLABLE" AS "Null",
  "COLUMN_KEY" AS "Key", "COLUMN_DEFAULT" AS "Default", "EXTRA" AS "Extra"
FROM {columns} AS c WHERE ("TABLE_SCHEMA", "TABLE_NAME") = {table} ORDER BY "ORDINAL_POSITION")sql";

constexpr std::string_view kFullColumns = R"sql(
SELECT "COLUMN_NAME" AS "Field", "COLUMN_TYPE" AS "Type", "COLLATION_NAME" AS "Collation",
  "IS_NULLABLE" AS "Null", "COLUMN_KEY" AS "Key", "COLUMN_DEFAULT" AS "Default",
  "EXTRA" AS "Extra", "PRIVILEGES" AS "Privileges", "COLUMN_COMMENT" AS "Comment"
FROM {columns} AS c WHERE ("TABLE_SCHEMA", "TABLE_NAME") = {table} ORDER BY "ORDINAL_POSITION")sql";

constexpr std::string_view kIndexes = R"sql(
SELECT "TABLE_NAME" AS "Table", "NON_UNIQUE" AS "Non_unique", "INDEX_NAME" AS "Key_name",
  "SEQ_IN_INDEX" AS "Seq_in_index", "COLUMN_NAME" AS "Column_name", "COLLATION" AS "Collation",
  "CARDINALITY" AS "Cardinality", "SUB_PART" AS "Sub_part", "PACKED" AS "Packed",
  "NULLABLE" AS "Null", "INDEX_TYPE" AS "Index_type", "COMMENT" AS "Comment",
  "INDEX_COMMENT" AS "Index_comment", "IS_VISIBLE" AS "Visible", "EXPRESSION" AS "Expression"
FROM {statistics} AS s WHERE ("TABLE_SCHEMA", "TABLE_NAME") = {table}
ORDER BY "INDEX_NAME" <> 'PRIMARY', "NON_UNIQUE", "INDEX_NAME", "SEQ_IN_INDEX")sql";

constexpr std::string_view kTableStatus = R"sql(
SELECT "TABLE_NAME" AS "Name", "ENGINE" AS "Engine", "VERSION" AS "Version",
  "ROW_FORMAT" AS "Row_format", "TABLE_ROWS" AS "Rows", "AVG_ROW_LENGTH" AS "Avg_row_length",
  "DATA_LENGTH" AS "Data_length", "MAX_DATA_LENGTH" AS "Max_data_length",
  "INDEX_LENGTH" AS "Index_length", "DATA_FREE" AS "Data_free",
  "AUTO_INCREMENT" AS "Auto_increment", "CREATE_TIME" AS "Create_time",
  "UPDATE_TIME" AS "Update_time", "CHECK_TIME" AS "Check_time", "TABLE_COLLATION" AS "Collation",
  "CHECKSUM" AS "Checksum", "CREATE_OPTIONS" AS "Create_options", "TABLE_COMMENT" AS "Comment"
FROM {tables} AS t WHERE "TABLE_SCHEMA" = {schema} ORDER BY 1)sql";

constexpr std::string_view kTriggers = R"sql(
SELECT "TRIGGER_NAME" AS "Trigger", "EVENT_MANIPULATION" AS "Event",
  "EVENT_OBJECT_TABLE" AS "Table", "ACTION_STATEMENT" AS "Statement",
  "ACTION_TIMING" AS "Timing", NULL::timestamp AS "Created"
FROM {triggers} AS t WHERE "TRIGGER_SCHEMA" = {schema} ORDER BY 1)sql";

constexpr std::string_view kEvents = R"sql(
SELECT NULL::text AS "Db", NULL::text AS "Name", NULL::text AS "Definer",
  NULL::text AS "Time zone", NULL::text AS "Type", NULL::text AS "Status" WHERE false)sql";

constexpr std::string_view kOpenTables = R"sql(
SELECT NULL::text AS "Database", NULL::text AS "Table", 0 AS "In_use", 0 AS "Name_locked"
WHERE false)sql";

constexpr std::string_view kVariables = R"sql(
SELECT name AS "Variable_name", mysql.system_text(name, {scope}) AS "Value"
FROM (VALUES {variables}) AS v(name) ORDER BY 1)sql";

constexpr std::string_view kStatus = R"sql(
SELECT name AS "Variable_name", value AS "Value" FROM (
  SELECT 'Threads_connected' AS name, count(*)::text AS value
  FROM pg_catalog.pg_stat_activity WHERE usename IS NOT NULL
  UNION ALL SELECT 'Uptime', extract(epoch FROM
    clock_timestamp() - pg_postmaster_start_time())::int8::text
  UNION ALL SELECT 'Ssl_cipher', coalesce((SELECT cipher FROM pg_catalog.pg_stat_ssl
    WHERE pid = pg_backend_pid()), '')
  UNION ALL SELECT 'Ssl_version', coalesce((SELECT version FROM pg_catalog.pg_stat_ssl
    WHERE pid = pg_backend_pid()), '')) AS s ORDER BY 1)sql";

constexpr std::string_view kEngines = R"sql(
SELECT "ENGINE" AS "Engine", "SUPPORT" AS "Support", "COMMENT" AS "Comment",
  "TRANSACTIONS" AS "Transactions", "XA", "SAVEPOINTS" AS "Savepoints" FROM {engines} AS e)sql";

constexpr std::string_view kPlugins = R"sql(
SELECT NULL::text AS "Name", NULL::text AS "Status", NULL::text AS "Type", NULL::text AS "Library",
  NULL::text AS "License" WHERE false)sql";

constexpr std::string_view kCharacterSets = R"sql(
SELECT "CHARACTER_SET_NAME" AS "Charset", "DESCRIPTION" AS "Description",
  "DEFAULT_COLLATE_NAME" AS "Default collation", "MAXLEN" AS "Maxlen"
FROM {character_sets} AS c)sql";

constexpr std::string_view kCollations = R"sql(
SELECT "COLLATION_NAME" AS "Collation", "CHARACTER_SET_NAME" AS "Charset", "ID" AS "Id",
  "IS_DEFAULT" AS "Default", "IS_COMPILED" AS "Compiled", "SORTLEN" AS "Sortlen",
  "PAD_ATTRIBUTE" AS "Pad_attribute" FROM {collations} AS c ORDER BY 1)sql";

constexpr std::string_view kProcesslist = R"sql(
SELECT "ID" AS "Id", "USER" AS "User", "HOST" AS "Host", "DB" AS "db", "COMMAND" AS "Command",
  "TIME" AS "Time", "STATE" AS "State", "INFO" AS "Info" FROM {processlist} AS p ORDER BY 1)sql";

constexpr std::string_view kRoutines = R"sql(
SELECT "ROUTINE_SCHEMA" AS "Db", "ROUTINE_NAME" AS "Name", "ROUTINE_TYPE" AS "Type",
  "DEFINER" AS "Definer", NULL::timestamp AS "Modified", NULL::timestamp AS "Created",
  "SECURITY_TYPE" AS "Security_type", "ROUTINE_COMMENT" AS "Comment"
FROM {routines} AS r WHERE "ROUTINE_TYPE" = {routine} ORDER BY 1, 2)sql";

constexpr std::string_view kCreateView = R"sql(
SELECT "TABLE_NAME" AS "View", 'CREATE VIEW `' || "TABLE_NAME" || '` AS ' || "VIEW_DEFINITION"
    AS "Create View", "CHARACTER_SET_CLIENT" AS "character_set_client",
  "COLLATION_CONNECTION" AS "collation_connection"
FROM {views} AS v WHERE ("TABLE_SCHEMA", "TABLE_NAME") = {table})sql";

constexpr std::string_view kCreateDatabase = R"sql(
SELECT nspname AS "Database", 'CREATE DATABASE `' || nspname ||
  '` /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci */' AS "Create Database"
FROM pg_catalog.pg_namespace WHERE oid = {schema}::pg_catalog.regnamespace)sql";

struct ShowText {
  std::string_view name, text;
};
constexpr ShowText kTexts[] = {
    {"character set", kCharacterSets},
    {"collation", kCollations},
    {"columns", kColumns},
    {"create database", kCreateDatabase},
    {"create table", kCreateTable},
    {"create view", kCreateView},
    {"databases", kDatabases},
    {"engines", kEngines},
    {"events", kEvents},
    {"full columns", kFullColumns},
    {"full tables", kFullTables},
    {"grants", kGrants},
    {"indexes", kIndexes},
    {"open tables", kOpenTables},
    {"plugins", kPlugins},
    {"processlist", kProcesslist},
    {"routines", kRoutines},
    {"status", kStatus},
    {"table status", kTableStatus},
    {"tables", kTables},
    {"triggers", kTriggers},
    {"variables", kVariables},
};
static_assert(std::ranges::is_sorted(kTexts, {}, &ShowText::name));

}  // namespace

std::string ShowQuery(std::string_view name, const ShowValues& values) {
  const auto* const found = std::ranges::lower_bound(kTexts, name, {}, &ShowText::name);
  HELIOS_CHECK(found != std::end(kTexts) && found->name == name);
  std::string query;
  std::string_view rest = found->text;
  while (true) {
    const size_t begin = rest.find('{');
    query += rest.substr(0, begin);
    if (begin == std::string_view::npos) return query;
    const size_t end = rest.find('}', begin);
    const std::string_view key = rest.substr(begin + 1, end - begin - 1);
    rest.remove_prefix(end + 1);
    const auto value = values.find(key);
    if (value != values.end()) {
      query += value->second;
    } else {
      const std::string_view table = FindSchemaTable(key);
      HELIOS_CHECK(!table.empty());
      query += fmt::format("({})", table);
    }
  }
}

}  // namespace helios::sql::mysql
