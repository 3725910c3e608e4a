// The queries of SHOW. In braces stand tables of schema_queries.h and what the statement names.
#include "dialect/mysql/system_views/show_queries.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/check.h"
#include "dialect/mysql/system_views/schema_queries.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kCreateTable = R"sql(
SELECT mysql.table_fact({table}, 'name') AS "Table",
  mysql.table_fact({table}, 'create') AS "Create Table")sql";

constexpr std::string_view kGrants = R"sql(
WITH groups AS (SELECT pg_get_userbyid(roleid)::text AS name, admin_option
  FROM pg_catalog.pg_auth_members WHERE member = {user}),
on_server AS (SELECT * FROM (VALUES (1, 'pg_read_all_data', 'SELECT'),
  (2, 'pg_write_all_data', 'INSERT, UPDATE, DELETE'), (3, 'pg_read_all_stats', 'PROCESS'))
  AS known (place, name, what) JOIN groups USING (name)),
objects (kind, space, name, part, acl) AS (
  SELECT '', relnamespace, mysql.show_name(relname), '', relacl FROM pg_catalog.pg_class
  WHERE relkind IN ('r', 'p', 'v')
  UNION ALL SELECT '', relnamespace, mysql.show_name(relname), ' (' || mysql.show_name(attname) || ')', attacl
  FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_attribute ON attrelid = c.oid WHERE attacl IS NOT NULL
  UNION ALL SELECT CASE prokind WHEN 'p' THEN 'PROCEDURE ' ELSE 'FUNCTION ' END, pronamespace,
    mysql.show_name(proname), '', proacl FROM pg_catalog.pg_proc WHERE oid >= 16384
  UNION ALL SELECT '', defaclnamespace, '*', '', defaclacl FROM pg_catalog.pg_default_acl)
SELECT 'GRANT ' || CASE WHEN rolsuper THEN 'ALL PRIVILEGES ON *.*' ELSE what END || ' TO ' ||
  mysql.show_name(rolname) ||
  '@' || mysql.show_name(mysql.role_fact(pg_roles.oid, 'host')) ||
  CASE WHEN NOT (rolsuper OR passes_on) THEN '' WHEN rank = 3 THEN ' WITH ADMIN OPTION'
    ELSE ' WITH GRANT OPTION' END AS "Grants"
FROM pg_catalog.pg_roles, (
  SELECT 0 AS rank, coalesce(string_agg(what, ', ' ORDER BY place), 'USAGE') || ' ON *.*' AS what,
    coalesce(bool_or(admin_option), false) AS passes_on FROM on_server
  UNION ALL SELECT 1, 'ALL PRIVILEGES ON ' || mysql.show_name(left(name, -2)) || '.*', admin_option
  FROM groups WHERE name LIKE '%.*'
  UNION ALL SELECT 2, string_agg(privilege_type || part, ', ' ORDER BY privilege_type, part) || ' ON ' ||
    kind || mysql.show_name(nspname) || '.' || name, is_grantable
  FROM objects JOIN pg_catalog.pg_namespace AS n ON n.oid = space CROSS JOIN LATERAL aclexplode(acl)
  WHERE grantee = {user} GROUP BY kind, nspname, name, is_grantable
  UNION ALL SELECT 3, mysql.show_name(name), admin_option FROM groups
  WHERE name NOT LIKE '%.*' AND name NOT IN (SELECT name FROM on_server)) AS lines
WHERE pg_roles.oid = {user} AND (rank = 0 OR NOT rolsuper) ORDER BY rank, what)sql";

constexpr std::string_view kDatabases = R"sql(
SELECT "SCHEMA_NAME" AS "Database" FROM {schemata} AS s ORDER BY 1)sql";

constexpr std::string_view kTables = R"sql(
SELECT "TABLE_NAME" FROM {tables} AS t WHERE "TABLE_SCHEMA" = {schema}
ORDER BY 1)sql";

constexpr std::string_view kFullTables = R"sql(
SELECT "TABLE_NAME", "TABLE_TYPE" AS "Table_type" FROM {tables} AS t
WHERE "TABLE_SCHEMA" = {schema} ORDER BY 1)sql";

constexpr std::string_view kColumns = R"sql(
SELECT mysql.column_fact({table}, number, 'name') AS "Field",
  mysql.column_fact({table}, number, 'type') AS "Type",
  mysql.column_fact({table}, number, 'nullable') AS "Null",
  mysql.column_fact({table}, number, 'key') AS "Key",
  mysql.column_fact({table}, number, 'default') AS "Default",
  mysql.column_fact({table}, number, 'extra') AS "Extra"
FROM unnest(mysql.table_fact({table}, 'columns')::int4[]) AS number)sql";

constexpr std::string_view kFullColumns = R"sql(
SELECT mysql.column_fact({table}, number, 'name') AS "Field",
  mysql.column_fact({table}, number, 'type') AS "Type",
  mysql.column_fact({table}, number, 'collation') AS "Collation",
  mysql.column_fact({table}, number, 'nullable') AS "Null",
  mysql.column_fact({table}, number, 'key') AS "Key",
  mysql.column_fact({table}, number, 'default') AS "Default",
  mysql.column_fact({table}, number, 'extra') AS "Extra",
  'select,insert,update,references' AS "Privileges",
  mysql.column_fact({table}, number, 'comment') AS "Comment"
FROM unnest(mysql.table_fact({table}, 'columns')::int4[]) AS number)sql";

constexpr std::string_view kIndexes = R"sql(
SELECT mysql.table_fact({table}, 'name') AS "Table",
  mysql.key_fact({table}, place, 'repeats')::int4 AS "Non_unique",
  mysql.key_fact({table}, place, 'name') AS "Key_name",
  mysql.key_fact({table}, place, 'place')::int4 AS "Seq_in_index",
  mysql.key_fact({table}, place, 'column') AS "Column_name",
  mysql.key_fact({table}, place, 'order') AS "Collation",
  0::int8 AS "Cardinality",
  mysql.key_fact({table}, place, 'length')::int8 AS "Sub_part",
  NULL::text AS "Packed",
  mysql.key_fact({table}, place, 'nullable') AS "Null",
  mysql.key_fact({table}, place, 'kind') AS "Index_type",
  '' AS "Comment", '' AS "Index_comment", 'YES' AS "Visible",
  mysql.key_fact({table}, place, 'expression') AS "Expression"
FROM generate_series(1, mysql.table_fact({table}, 'key parts')::int4) AS place)sql";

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
  "EVENT_OBJECT_TABLE" AS "Table", "ACTION_STATEMENT" AS "Statement", "ACTION_TIMING" AS "Timing",
  "CREATED" AS "Created", "SQL_MODE" AS "sql_mode", "DEFINER" AS "Definer",
  'utf8mb4' AS "character_set_client", 'utf8mb4_0900_ai_ci' AS "collation_connection",
  'utf8mb4_0900_ai_ci' AS "Database Collation"
FROM {triggers} AS t WHERE "TRIGGER_SCHEMA" = {schema} ORDER BY 3, 2, 5, "ACTION_ORDER")sql";

constexpr std::string_view kEvents = R"sql(
SELECT "EVENT_SCHEMA" AS "Db", "EVENT_NAME" AS "Name", "DEFINER" AS "Definer",
  "TIME_ZONE" AS "Time zone", "EVENT_TYPE" AS "Type", "STATUS" AS "Status"
FROM {events} AS e WHERE "EVENT_SCHEMA" = {schema} ORDER BY 2)sql";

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
SELECT name AS "Name", 'ACTIVE' AS "Status", 'AUTHENTICATION' AS "Type", NULL::text AS "Library",
  NULL::text AS "License"
FROM unnest(ARRAY['caching_sha2_password', 'mysql_native_password']) AS name)sql";

constexpr std::string_view kPrivileges = R"sql(
SELECT name AS "Privilege", 'Tables' AS "Context", '' AS "Comment"
FROM unnest(ARRAY['Delete', 'Insert', 'References', 'Select', 'Trigger', 'Update']) AS name
UNION ALL VALUES ('Create', 'Databases', ''), ('Execute', 'Functions,Procedures', ''),
  ('Process', 'Server Admin', ''))sql";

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
  "SECURITY_TYPE" AS "Security_type", "ROUTINE_COMMENT" AS "Comment",
  'utf8mb4' AS "character_set_client", 'utf8mb4_0900_ai_ci' AS "collation_connection",
  'utf8mb4_0900_ai_ci' AS "Database Collation"
FROM {routines} AS r WHERE "ROUTINE_TYPE" = {routine} ORDER BY 1, 2)sql";

constexpr std::string_view kCreateView = R"sql(
SELECT mysql.table_fact({table}, 'name') AS "View",
  mysql.table_fact({table}, 'create') AS "Create View", 'utf8mb4' AS "character_set_client",
  'utf8mb4_0900_ai_ci' AS "collation_connection")sql";

constexpr std::string_view kCreateDatabase = R"sql(
SELECT nspname AS "Database", 'CREATE DATABASE ' || mysql.show_name(nspname) ||
  ' /*!40100 DEFAULT CHARACTER SET ' || split_part(mysql.schema_fact(oid, 'collation'), '_', 1) ||
  ' COLLATE ' || mysql.schema_fact(oid, 'collation') || ' */'
  AS "Create Database"
FROM pg_catalog.pg_namespace WHERE oid = {schema}::pg_catalog.regnamespace)sql";

constexpr std::string_view kCreateRoutine = R"sql(
SELECT {name} AS {kind}, mysql.routine_fact({routine}, 0, 'modes') AS "sql_mode",{zone}
  mysql.routine_fact({routine}, 0, 'create') AS {create},
  'utf8mb4' AS "character_set_client", 'utf8mb4_0900_ai_ci' AS "collation_connection",
  'utf8mb4_0900_ai_ci' AS "Database Collation")sql";

constexpr std::string_view kCreateTrigger = R"sql(
SELECT {name} AS "Trigger", mysql.routine_fact(tgfoid, 0, 'modes') AS "sql_mode",
  format('CREATE %s TRIGGER `%s` %s %s ON `%s` FOR EACH ROW %s',
    mysql.routine_fact(tgfoid, 0, 'definer'), replace({name}, '`', '``'),
    CASE WHEN tgtype & 2 = 2 THEN 'BEFORE' ELSE 'AFTER' END,
    CASE WHEN tgtype & 4 = 4 THEN 'INSERT' WHEN tgtype & 8 = 8 THEN 'DELETE' ELSE 'UPDATE' END,
    replace(mysql.table_fact(tgrelid, 'name'), '`', '``'), mysql.routine_fact(tgfoid, 0, 'body'))
    AS "SQL Original Statement",
  'utf8mb4' AS "character_set_client", 'utf8mb4_0900_ai_ci' AS "collation_connection",
  'utf8mb4_0900_ai_ci' AS "Database Collation", NULL::timestamp AS "Created"
FROM pg_catalog.pg_trigger WHERE tgfoid = {routine})sql";

struct ShowText {
  std::string_view name, text;
};
constexpr ShowText kTexts[] = {
    {"character set", kCharacterSets},
    {"collation", kCollations},
    {"columns", kColumns},
    {"create database", kCreateDatabase},
    {"create routine", kCreateRoutine},
    {"create table", kCreateTable},
    {"create trigger", kCreateTrigger},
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
    {"privileges", kPrivileges},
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
    const auto value = values.pieces.find(key);
    if (value != values.pieces.end()) {
      query += value->second;
    } else {
      const std::string_view table = FindSchemaTable(key);
      HELIOS_CHECK(!table.empty());
      query += fmt::format("({})", table);
    }
  }
}

}  // namespace helios::sql::mysql
