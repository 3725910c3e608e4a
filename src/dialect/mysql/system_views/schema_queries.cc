// The tables of MySQL's information_schema as queries over pg_catalog.
//
// A key is called `table.key` in the catalog, unless PostgreSQL's clients have made it.
#include "dialect/mysql/system_views/schema_queries.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "query/sql/lexer/word.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kSchemata = R"sql(
SELECT 'def' AS "CATALOG_NAME", nspname AS "SCHEMA_NAME",
  split_part(mysql.schema_fact(oid, 'collation'), '_', 1) AS "DEFAULT_CHARACTER_SET_NAME",
  mysql.schema_fact(oid, 'collation') AS "DEFAULT_COLLATION_NAME",
  NULL::text AS "SQL_PATH", 'NO' AS "DEFAULT_ENCRYPTION"
FROM pg_catalog.pg_namespace
WHERE nspname NOT LIKE 'pg\_%' AND has_schema_privilege(oid, 'USAGE'))sql";

constexpr std::string_view kTables = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  CASE WHEN c.relkind IN ('r', 'p') THEN 'BASE TABLE' ELSE 'VIEW' END AS "TABLE_TYPE",
  CASE WHEN c.relkind IN ('r', 'p') THEN 'InnoDB' END AS "ENGINE",
  CASE WHEN c.relkind IN ('r', 'p') THEN 10 END AS "VERSION",
  CASE WHEN c.relkind IN ('r', 'p') THEN 'Dynamic' END AS "ROW_FORMAT",
  CASE WHEN c.relkind IN ('r', 'p') THEN greatest(c.reltuples, 0)::int8 END AS "TABLE_ROWS",
  CASE WHEN c.relkind IN ('r', 'p') THEN 0 END AS "AVG_ROW_LENGTH",
  CASE WHEN c.relkind IN ('r', 'p') THEN c.relpages::int8 * 8192 END AS "DATA_LENGTH",
  CASE WHEN c.relkind IN ('r', 'p') THEN 0 END AS "MAX_DATA_LENGTH",
  CASE WHEN c.relkind IN ('r', 'p') THEN 0 END AS "INDEX_LENGTH",
  CASE WHEN c.relkind IN ('r', 'p') THEN 0 END AS "DATA_FREE",
  mysql.table_fact(c.oid, 'next number')::int8 AS "AUTO_INCREMENT",
  NULL::timestamp AS "CREATE_TIME", NULL::timestamp AS "UPDATE_TIME",
  NULL::timestamp AS "CHECK_TIME",
  CASE WHEN c.relkind IN ('r', 'p') THEN mysql.table_fact(c.oid, 'collation') END
    AS "TABLE_COLLATION",
  NULL::int8 AS "CHECKSUM", CASE WHEN c.relkind IN ('r', 'p') THEN '' END AS "CREATE_OPTIONS",
  CASE WHEN c.relkind IN ('r', 'p') THEN coalesce(obj_description(c.oid, 'pg_class'), '')
    ELSE 'VIEW' END AS "TABLE_COMMENT"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p', 'v', 'm') AND n.nspname NOT LIKE 'pg\_%'
  AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kColumns = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  mysql.column_fact(c.oid, a.number, 'name') AS "COLUMN_NAME", a.place AS "ORDINAL_POSITION",
  mysql.column_fact(c.oid, a.number, 'default') AS "COLUMN_DEFAULT",
  mysql.column_fact(c.oid, a.number, 'nullable') AS "IS_NULLABLE",
  mysql.column_fact(c.oid, a.number, 'base type') AS "DATA_TYPE",
  mysql.column_fact(c.oid, a.number, 'letters')::int8 AS "CHARACTER_MAXIMUM_LENGTH",
  mysql.column_fact(c.oid, a.number, 'bytes')::int8 AS "CHARACTER_OCTET_LENGTH",
  mysql.column_fact(c.oid, a.number, 'digits')::int8 AS "NUMERIC_PRECISION",
  mysql.column_fact(c.oid, a.number, 'scale')::int8 AS "NUMERIC_SCALE",
  mysql.column_fact(c.oid, a.number, 'second digits')::int8 AS "DATETIME_PRECISION",
  mysql.column_fact(c.oid, a.number, 'character set') AS "CHARACTER_SET_NAME",
  mysql.column_fact(c.oid, a.number, 'collation') AS "COLLATION_NAME",
  mysql.column_fact(c.oid, a.number, 'type') AS "COLUMN_TYPE",
  mysql.column_fact(c.oid, a.number, 'key') AS "COLUMN_KEY",
  mysql.column_fact(c.oid, a.number, 'extra') AS "EXTRA",
  'select,insert,update,references' AS "PRIVILEGES",
  mysql.column_fact(c.oid, a.number, 'comment') AS "COLUMN_COMMENT",
  mysql.column_fact(c.oid, a.number, 'generated') AS "GENERATION_EXPRESSION", NULL::int AS "SRS_ID"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
CROSS JOIN LATERAL unnest(mysql.table_fact(c.oid, 'columns')::int4[])
  WITH ORDINALITY AS a(number, place)
WHERE c.relkind IN ('r', 'p', 'v', 'm') AND n.nspname NOT LIKE 'pg\_%'
  AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kStatistics = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  mysql.key_fact(c.oid, place, 'repeats')::int4 AS "NON_UNIQUE", n.nspname AS "INDEX_SCHEMA",
  mysql.key_fact(c.oid, place, 'name') AS "INDEX_NAME",
  mysql.key_fact(c.oid, place, 'place')::int4 AS "SEQ_IN_INDEX",
  mysql.key_fact(c.oid, place, 'column') AS "COLUMN_NAME",
  mysql.key_fact(c.oid, place, 'order') AS "COLLATION",
  greatest(c.reltuples, 0)::int8 AS "CARDINALITY",
  mysql.key_fact(c.oid, place, 'length')::int8 AS "SUB_PART", NULL::text AS "PACKED",
  mysql.key_fact(c.oid, place, 'nullable') AS "NULLABLE",
  mysql.key_fact(c.oid, place, 'kind') AS "INDEX_TYPE",
  '' AS "COMMENT", '' AS "INDEX_COMMENT", 'YES' AS "IS_VISIBLE",
  mysql.key_fact(c.oid, place, 'expression') AS "EXPRESSION"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
CROSS JOIN LATERAL generate_series(1, mysql.table_fact(c.oid, 'key parts')::int4) AS place
WHERE c.relkind IN ('r', 'p', 'm'))sql";

constexpr std::string_view kKeyColumnUsage = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  CASE WHEN o.contype = 'p' THEN 'PRIMARY' WHEN o.contype = 'u'
    THEN helios_index_name(o.conindid) ELSE o.conname END AS "CONSTRAINT_NAME",
  'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  a.attname AS "COLUMN_NAME", k.place AS "ORDINAL_POSITION",
  CASE WHEN o.contype = 'f' THEN k.place END AS "POSITION_IN_UNIQUE_CONSTRAINT",
  rn.nspname AS "REFERENCED_TABLE_SCHEMA", r.relname AS "REFERENCED_TABLE_NAME",
  ra.attname AS "REFERENCED_COLUMN_NAME"
FROM pg_catalog.pg_constraint AS o
JOIN pg_catalog.pg_class AS c ON c.oid = o.conrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
CROSS JOIN LATERAL generate_series(1, cardinality(o.conkey)) AS k(place)
JOIN pg_catalog.pg_attribute AS a ON a.attrelid = c.oid AND a.attnum = o.conkey[k.place]
LEFT JOIN pg_catalog.pg_class AS r ON r.oid = o.confrelid
LEFT JOIN pg_catalog.pg_namespace AS rn ON rn.oid = r.relnamespace
LEFT JOIN pg_catalog.pg_attribute AS ra ON ra.attrelid = r.oid AND ra.attnum = o.confkey[k.place]
WHERE o.contype IN ('p', 'u', 'f'))sql";

constexpr std::string_view kTableConstraints = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  CASE WHEN o.contype = 'p' THEN 'PRIMARY' WHEN o.contype = 'u'
    THEN helios_index_name(o.conindid) ELSE o.conname END AS "CONSTRAINT_NAME",
  n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  CASE WHEN o.contype = 'p' THEN 'PRIMARY KEY'
    WHEN o.contype = 'u' THEN 'UNIQUE' WHEN o.contype = 'f' THEN 'FOREIGN KEY'
    ELSE 'CHECK' END AS "CONSTRAINT_TYPE",
  CASE WHEN helios_constraint_is_enforced(o.conrelid, o.oid) THEN 'YES' ELSE 'NO' END AS "ENFORCED"
FROM pg_catalog.pg_constraint AS o
JOIN pg_catalog.pg_class AS c ON c.oid = o.conrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE o.contype IN ('p', 'u', 'f', 'c'))sql";

constexpr std::string_view kReferentialConstraints = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  o.conname AS "CONSTRAINT_NAME", 'def' AS "UNIQUE_CONSTRAINT_CATALOG",
  rn.nspname AS "UNIQUE_CONSTRAINT_SCHEMA",
  (SELECT CASE WHEN u.indisprimary THEN 'PRIMARY'
      ELSE helios_index_name(x.oid) END
    FROM pg_catalog.pg_index AS u JOIN pg_catalog.pg_class AS x ON x.oid = u.indexrelid
    WHERE u.indexrelid = o.conindid) AS "UNIQUE_CONSTRAINT_NAME",
  'NONE' AS "MATCH_OPTION", u.rule AS "UPDATE_RULE", d.rule AS "DELETE_RULE",
  c.relname AS "TABLE_NAME", r.relname AS "REFERENCED_TABLE_NAME"
FROM pg_catalog.pg_constraint AS o
JOIN pg_catalog.pg_class AS c ON c.oid = o.conrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
JOIN pg_catalog.pg_class AS r ON r.oid = o.confrelid
JOIN pg_catalog.pg_namespace AS rn ON rn.oid = r.relnamespace
JOIN (VALUES ('a', 'NO ACTION'), ('r', 'RESTRICT'), ('c', 'CASCADE'), ('n', 'SET NULL'),
  ('d', 'SET DEFAULT')) AS u(code, rule) ON u.code = o.confupdtype
JOIN (VALUES ('a', 'NO ACTION'), ('r', 'RESTRICT'), ('c', 'CASCADE'), ('n', 'SET NULL'),
  ('d', 'SET DEFAULT')) AS d(code, rule) ON d.code = o.confdeltype
WHERE o.contype = 'f')sql";

constexpr std::string_view kCheckConstraints = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  o.conname AS "CONSTRAINT_NAME",
  mysql.show_expression(pg_get_expr(o.conbin, o.conrelid)) AS "CHECK_CLAUSE"
FROM pg_catalog.pg_constraint AS o JOIN pg_catalog.pg_namespace AS n ON n.oid = o.connamespace
WHERE o.contype = 'c' AND o.conrelid <> 0)sql";

constexpr std::string_view kViews = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  mysql.table_fact(c.oid, 'query') AS "VIEW_DEFINITION",
  CASE WHEN array_to_string(c.reloptions, ',') LIKE '%check_option=local%' THEN 'LOCAL'
    WHEN array_to_string(c.reloptions, ',') LIKE '%check_option=cascaded%' THEN 'CASCADED'
    ELSE 'NONE' END AS "CHECK_OPTION",
  CASE WHEN pg_relation_is_updatable(c.oid, false) & 20 = 20 THEN 'YES' ELSE 'NO' END
    AS "IS_UPDATABLE",
  pg_get_userbyid(c.relowner) || '@%' AS "DEFINER",
  CASE WHEN array_to_string(c.reloptions, ',') LIKE '%security_invoker=true%' THEN 'INVOKER'
    ELSE 'DEFINER' END AS "SECURITY_TYPE",
  'utf8mb4' AS "CHARACTER_SET_CLIENT", 'utf8mb4_0900_ai_ci' AS "COLLATION_CONNECTION"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.relkind = 'v' AND n.nspname NOT LIKE 'pg\_%'
  AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kRoutines = R"sql(
SELECT p.proname AS "SPECIFIC_NAME", 'def' AS "ROUTINE_CATALOG", n.nspname AS "ROUTINE_SCHEMA",
  p.proname AS "ROUTINE_NAME",
  CASE p.prokind WHEN 'p' THEN 'PROCEDURE' ELSE 'FUNCTION' END AS "ROUTINE_TYPE",
  mysql.routine_fact(p.oid, 0, 'base type') AS "DATA_TYPE",
  mysql.routine_fact(p.oid, 0, 'letters')::int8 AS "CHARACTER_MAXIMUM_LENGTH",
  mysql.routine_fact(p.oid, 0, 'bytes')::int8 AS "CHARACTER_OCTET_LENGTH",
  mysql.routine_fact(p.oid, 0, 'digits')::int8 AS "NUMERIC_PRECISION",
  mysql.routine_fact(p.oid, 0, 'scale')::int8 AS "NUMERIC_SCALE",
  mysql.routine_fact(p.oid, 0, 'second digits')::int8 AS "DATETIME_PRECISION",
  mysql.routine_fact(p.oid, 0, 'type') AS "DTD_IDENTIFIER", 'SQL' AS "ROUTINE_BODY",
  mysql.routine_fact(p.oid, 0, 'body') AS "ROUTINE_DEFINITION", 'SQL' AS "PARAMETER_STYLE",
  mysql.routine_fact(p.oid, 0, 'deterministic') AS "IS_DETERMINISTIC",
  mysql.routine_fact(p.oid, 0, 'data access') AS "SQL_DATA_ACCESS",
  CASE WHEN p.prosecdef THEN 'DEFINER' ELSE 'INVOKER' END AS "SECURITY_TYPE",
  NULL::timestamp AS "CREATED", NULL::timestamp AS "LAST_ALTERED",
  mysql.routine_fact(p.oid, 0, 'modes') AS "SQL_MODE",
  mysql.routine_fact(p.oid, 0, 'comment') AS "ROUTINE_COMMENT",
  pg_get_userbyid(p.proowner) || '@%' AS "DEFINER",
  'utf8mb4' AS "CHARACTER_SET_CLIENT", 'utf8mb4_0900_ai_ci' AS "COLLATION_CONNECTION",
  'utf8mb4_0900_ai_ci' AS "DATABASE_COLLATION"
FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
WHERE n.nspname NOT IN ('pg_catalog', 'information_schema') AND p.prokind IN ('f', 'p')
  AND p.prorettype <> 'trigger'::regtype AND p.proname NOT LIKE '%.event')sql";

constexpr std::string_view kTriggers = R"sql(
SELECT 'def' AS "TRIGGER_CATALOG", n.nspname AS "TRIGGER_SCHEMA",
  regexp_replace(t.tgname, '^[0-9]+[.]', '') AS "TRIGGER_NAME",
  e.event AS "EVENT_MANIPULATION", 'def' AS "EVENT_OBJECT_CATALOG",
  n.nspname AS "EVENT_OBJECT_SCHEMA", c.relname AS "EVENT_OBJECT_TABLE",
  row_number() OVER (PARTITION BY c.oid, e.bit, t.tgtype & 2 ORDER BY t.tgname) AS "ACTION_ORDER",
  NULL::text AS "ACTION_CONDITION", mysql.routine_fact(t.tgfoid, 0, 'body') AS "ACTION_STATEMENT",
  'ROW' AS "ACTION_ORIENTATION",
  CASE WHEN t.tgtype & 2 = 2 THEN 'BEFORE' ELSE 'AFTER' END AS "ACTION_TIMING",
  'OLD' AS "ACTION_REFERENCE_OLD_ROW", 'NEW' AS "ACTION_REFERENCE_NEW_ROW",
  NULL::timestamp AS "CREATED", mysql.routine_fact(t.tgfoid, 0, 'modes') AS "SQL_MODE",
  pg_get_userbyid(p.proowner) || '@%' AS "DEFINER",
  'utf8mb4' AS "CHARACTER_SET_CLIENT", 'utf8mb4_0900_ai_ci' AS "COLLATION_CONNECTION",
  'utf8mb4_0900_ai_ci' AS "DATABASE_COLLATION"
FROM pg_catalog.pg_trigger AS t
JOIN pg_catalog.pg_class AS c ON c.oid = t.tgrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
JOIN pg_catalog.pg_proc AS p ON p.oid = t.tgfoid
JOIN (VALUES (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE')) AS e(bit, event)
  ON t.tgtype & e.bit = e.bit
WHERE NOT t.tgisinternal AND t.tgfoid <> 12960 /* update_time_trigger */)sql";

constexpr std::string_view kProcesslist = R"sql(
SELECT pid::int8 AS "ID", usename AS "USER", coalesce(host(client_addr) || ':' || client_port,
    'localhost') AS "HOST", NULL::text AS "DB",
  CASE WHEN state = 'active' THEN 'Query' ELSE 'Sleep' END AS "COMMAND",
  greatest(extract(epoch FROM clock_timestamp() - state_change), 0)::int4 AS "TIME",
  CASE WHEN state = 'active' THEN 'executing' ELSE '' END AS "STATE",
  CASE WHEN state = 'active' THEN query END AS "INFO"
FROM pg_catalog.pg_stat_activity WHERE usename IS NOT NULL)sql";

constexpr std::string_view kCollations = R"sql(
SELECT collname AS "COLLATION_NAME", split_part(collname, '_', 1) AS "CHARACTER_SET_NAME", oid::int8 AS "ID",
  CASE WHEN collname IN ('utf8mb4_0900_ai_ci', 'utf8mb3_general_ci', 'latin1_swedish_ci', 'ascii_general_ci')
    THEN 'Yes' ELSE '' END AS "IS_DEFAULT",
  'Yes' AS "IS_COMPILED", 0 AS "SORTLEN", 'PAD SPACE' AS "PAD_ATTRIBUTE"
FROM pg_catalog.pg_collation WHERE collname ~ '^(utf8mb[34]|latin1|ascii)_'
UNION ALL SELECT 'utf8mb4_bin', 'utf8mb4', 46, '', 'Yes', 1, 'NO PAD')sql";

constexpr std::string_view kEngines = R"sql(
SELECT 'InnoDB' AS "ENGINE", 'DEFAULT' AS "SUPPORT",
  'Transactions, row locks and foreign keys, by HeliosDB' AS "COMMENT", 'YES' AS "TRANSACTIONS",
  'NO' AS "XA", 'YES' AS "SAVEPOINTS")sql";

constexpr std::string_view kCharacterSets = R"sql(
SELECT 'utf8mb4' AS "CHARACTER_SET_NAME", 'utf8mb4_0900_ai_ci' AS "DEFAULT_COLLATE_NAME",
  'UTF-8 Unicode' AS "DESCRIPTION", 4 AS "MAXLEN"
UNION ALL VALUES ('utf8mb3', 'utf8mb3_general_ci', 'UTF-8 Unicode', 3), ('ascii', 'ascii_general_ci', 'US ASCII', 1),
  ('latin1', 'latin1_swedish_ci', 'cp1252 West European', 1), ('binary', 'binary', 'Binary pseudo charset', 1))sql";

constexpr std::string_view kParameters = R"sql(
SELECT 'def' AS "SPECIFIC_CATALOG", n.nspname AS "SPECIFIC_SCHEMA", p.proname AS "SPECIFIC_NAME",
  place AS "ORDINAL_POSITION", mysql.routine_fact(p.oid, place, 'mode') AS "PARAMETER_MODE",
  mysql.routine_fact(p.oid, place, 'name') AS "PARAMETER_NAME",
  mysql.routine_fact(p.oid, place, 'base type') AS "DATA_TYPE",
  mysql.routine_fact(p.oid, place, 'letters')::int8 AS "CHARACTER_MAXIMUM_LENGTH",
  mysql.routine_fact(p.oid, place, 'bytes')::int8 AS "CHARACTER_OCTET_LENGTH",
  mysql.routine_fact(p.oid, place, 'digits')::int8 AS "NUMERIC_PRECISION",
  mysql.routine_fact(p.oid, place, 'scale')::int8 AS "NUMERIC_SCALE",
  mysql.routine_fact(p.oid, place, 'second digits')::int8 AS "DATETIME_PRECISION",
  NULL::text AS "CHARACTER_SET_NAME", NULL::text AS "COLLATION_NAME",
  mysql.routine_fact(p.oid, place, 'type') AS "DTD_IDENTIFIER",
  CASE p.prokind WHEN 'p' THEN 'PROCEDURE' ELSE 'FUNCTION' END AS "ROUTINE_TYPE"
FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
CROSS JOIN LATERAL generate_series((p.prokind = 'p')::int4,
  coalesce(cardinality(p.proallargtypes), p.pronargs)) AS place
WHERE n.nspname NOT IN ('pg_catalog', 'information_schema') AND p.prokind IN ('f', 'p')
  AND p.prorettype <> 'trigger'::regtype AND p.proname NOT LIKE '%.event')sql";

constexpr std::string_view kEvents = R"sql(
SELECT 'def' AS "EVENT_CATALOG", n.nspname AS "EVENT_SCHEMA", left(p.proname, -6) AS "EVENT_NAME",
  pg_get_userbyid(p.proowner) || '@%' AS "DEFINER", mysql.routine_fact(p.oid, 0, 'zone') AS "TIME_ZONE",
  'SQL' AS "EVENT_BODY",
  mysql.routine_fact(p.oid, 0, 'body') AS "EVENT_DEFINITION",
  CASE WHEN mysql.routine_fact(p.oid, 0, 'at') IS NOT NULL THEN 'ONE TIME' ELSE 'RECURRING'
    END AS "EVENT_TYPE",
  mysql.routine_fact(p.oid, 0, 'modes') AS "SQL_MODE", mysql.routine_fact(p.oid, 0, 'status') AS "STATUS",
  mysql.routine_fact(p.oid, 0, 'at')::timestamp(0) AS "EXECUTE_AT",
  mysql.routine_fact(p.oid, 0, 'amount') AS "INTERVAL_VALUE",
  mysql.routine_fact(p.oid, 0, 'unit') AS "INTERVAL_FIELD",
  mysql.routine_fact(p.oid, 0, 'starts')::timestamp(0) AS "STARTS",
  mysql.routine_fact(p.oid, 0, 'ends')::timestamp(0) AS "ENDS",
  mysql.routine_fact(p.oid, 0, 'completion') AS "ON_COMPLETION",
  mysql.routine_fact(p.oid, 0, 'comment') AS "EVENT_COMMENT"
FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
WHERE p.proname LIKE '%.event')sql";

constexpr std::string_view kPartitions = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  mysql.partition_fact(c.oid, place, 'name') AS "PARTITION_NAME", NULL::text AS "SUBPARTITION_NAME",
  place::int8 AS "PARTITION_ORDINAL_POSITION", mysql.partition_fact(c.oid, place, 'method') AS "PARTITION_METHOD",
  mysql.partition_fact(c.oid, place, 'key') AS "PARTITION_EXPRESSION",
  mysql.partition_fact(c.oid, place, 'values') AS "PARTITION_DESCRIPTION",
  CASE WHEN place IS NULL THEN greatest(c.reltuples, 0)::int8 END AS "TABLE_ROWS", NULL::text AS "TABLESPACE_NAME"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
LEFT JOIN LATERAL generate_series(1, mysql.partition_fact(c.oid, 1, 'count')::int) AS place ON true
WHERE c.relkind IN ('r', 'p') AND n.nspname NOT LIKE 'pg\_%' AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kFiles = R"sql(
SELECT '' AS "FILE_NAME", '' AS "FILE_TYPE", '' AS "TABLESPACE_NAME", '' AS "LOGFILE_GROUP_NAME",
  '' AS "ENGINE", 0 AS "TOTAL_EXTENTS", 0 AS "EXTENT_SIZE", 0 AS "INITIAL_SIZE", '' AS "EXTRA"
WHERE false)sql";

constexpr std::string_view kColumnStatistics = R"sql(
SELECT '' AS "SCHEMA_NAME", '' AS "TABLE_NAME", '' AS "COLUMN_NAME", NULL::jsonb AS "HISTOGRAM"
WHERE false)sql";

constexpr std::string_view kApplicability = R"sql(
SELECT collname AS "COLLATION_NAME", split_part(collname, '_', 1) AS "CHARACTER_SET_NAME"
FROM pg_catalog.pg_collation WHERE collname ~ '^(utf8mb[34]|latin1|ascii)_'
UNION ALL SELECT 'utf8mb4_bin', 'utf8mb4')sql";

constexpr std::string_view kUsers = R"sql(
SELECT mysql.role_fact(oid, 'host') AS "Host",
  rolname AS "User", CASE WHEN rolsuper THEN 'Y' ELSE 'N' END AS "Super_priv",
  'caching_sha2_password' AS "plugin", NULL::text AS "authentication_string",
  CASE WHEN rolcanlogin THEN 'N' ELSE 'Y' END AS "account_locked"
FROM pg_catalog.pg_roles WHERE rolname NOT LIKE 'pg\_%' AND rolname NOT LIKE '%.*')sql";

constexpr std::string_view kUserPrivileges = R"sql(
SELECT format('%L@%L', rolname, mysql.role_fact(oid, 'host')) AS "GRANTEE", 'def' AS "TABLE_CATALOG",
  name AS "PRIVILEGE_TYPE", CASE WHEN rolsuper THEN 'YES' ELSE 'NO' END AS "IS_GRANTABLE"
FROM pg_catalog.pg_roles, unnest(CASE WHEN rolsuper THEN ARRAY['SELECT', 'INSERT', 'UPDATE',
  'DELETE', 'CREATE', 'DROP', 'ALTER', 'SUPER'] ELSE ARRAY['USAGE'] END) AS name
WHERE rolcanlogin)sql";

constexpr std::string_view kSchemaPrivileges = R"sql(
SELECT format('%L@%L', pg_get_userbyid(grantee), mysql.role_fact(grantee, 'host')) AS "GRANTEE",
  'def' AS "TABLE_CATALOG",
  nspname AS "TABLE_SCHEMA", name AS "PRIVILEGE_TYPE",
  CASE WHEN passes_on THEN 'YES' ELSE 'NO' END AS "IS_GRANTABLE"
FROM pg_catalog.pg_namespace AS n, LATERAL (
  SELECT member AS grantee, name, admin_option AS passes_on
  FROM pg_catalog.pg_auth_members, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'CREATE', 'DROP',
    'REFERENCES', 'INDEX', 'ALTER', 'CREATE TEMPORARY TABLES', 'LOCK TABLES', 'EXECUTE', 'CREATE VIEW',
    'SHOW VIEW', 'CREATE ROUTINE', 'ALTER ROUTINE', 'EVENT', 'TRIGGER']) AS name
  WHERE roleid = nspowner
  UNION SELECT grantee, privilege_type, is_grantable FROM pg_catalog.pg_default_acl, aclexplode(defaclacl)
  WHERE defaclnamespace = n.oid AND grantee <> 0) AS rights)sql";

struct SchemaTable {
  std::string_view name, query;
};
constexpr SchemaTable kTablesByName[] = {
    {"character_sets", kCharacterSets},
    {"check_constraints", kCheckConstraints},
    {"collation_character_set_applicability", kApplicability},
    {"collations", kCollations},
    {"column_statistics", kColumnStatistics},
    {"columns", kColumns},
    {"engines", kEngines},
    {"events", kEvents},
    {"files", kFiles},
    {"key_column_usage", kKeyColumnUsage},
    {"mysql.user", kUsers},
    {"parameters", kParameters},
    {"partitions", kPartitions},
    {"processlist", kProcesslist},
    {"referential_constraints", kReferentialConstraints},
    {"routines", kRoutines},
    {"schema_privileges", kSchemaPrivileges},
    {"schemata", kSchemata},
    {"statistics", kStatistics},
    {"table_constraints", kTableConstraints},
    {"tables", kTables},
    {"triggers", kTriggers},
    {"user_privileges", kUserPrivileges},
    {"views", kViews},
};
static_assert(std::ranges::is_sorted(kTablesByName, {}, &SchemaTable::name));

std::string MakeKeywords() {
  constexpr dialect::Word kReserved[] = {
#define HELIOS_RESERVED(name) dialect::Word::k##name,
#include "dialect/mysql/parser/reserved_words.def"
#undef HELIOS_RESERVED
  };
  std::string words;
  for (const dialect::Word word : kReserved) words += " " + AsciiUpper(TextOf(word));
  return R"(SELECT word AS "WORD", 1 AS "RESERVED" FROM unnest(string_to_array(')" +
         words.substr(1) + "', ' ')) AS word";
}

}  // namespace

std::string_view FindSchemaTable(std::string_view name) {
  const std::string lower = AsciiLower(name);
  if (lower == "keywords") {
    static const std::string keywords = MakeKeywords();
    return keywords;
  }
  const auto* const found =
      std::ranges::lower_bound(kTablesByName, std::string_view(lower), {}, &SchemaTable::name);
  const bool is_known = found != std::end(kTablesByName) && found->name == lower;
  return is_known ? found->query : std::string_view();
}

}  // namespace helios::sql::mysql
