// The tables of MySQL's information_schema as queries over pg_catalog.
//
// A key is called `table.key` in the catalog, unless PostgreSQL's clients have made it.
#include "sql/dialect/mysql/schema_queries.h"

#include <algorithm>

#include "base/ascii.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kSchemata = R"sql(
SELECT 'def' AS "CATALOG_NAME", nspname AS "SCHEMA_NAME",
  'utf8mb4' AS "DEFAULT_CHARACTER_SET_NAME", 'utf8mb4_0900_ai_ci' AS "DEFAULT_COLLATION_NAME",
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
  (SELECT coalesce(pg_sequence_last_value(pg_get_serial_sequence(
      quote_ident(n.nspname) || '.' || quote_ident(c.relname), a.attname)::regclass) + 1, 1)
    FROM pg_catalog.pg_attribute AS a WHERE a.attrelid = c.oid AND a.attidentity <> '' LIMIT 1)
    AS "AUTO_INCREMENT",
  NULL::timestamp AS "CREATE_TIME", NULL::timestamp AS "UPDATE_TIME",
  NULL::timestamp AS "CHECK_TIME",
  CASE WHEN c.relkind IN ('r', 'p') THEN 'utf8mb4_0900_ai_ci' END AS "TABLE_COLLATION",
  NULL::int8 AS "CHECKSUM", CASE WHEN c.relkind IN ('r', 'p') THEN '' END AS "CREATE_OPTIONS",
  CASE WHEN c.relkind IN ('r', 'p') THEN coalesce(obj_description(c.oid, 'pg_class'), '')
    ELSE 'VIEW' END AS "TABLE_COMMENT"
FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p', 'v', 'm') AND n.nspname NOT LIKE 'pg\_%'
  AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kColumns = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  a.attname AS "COLUMN_NAME",
  row_number() OVER (PARTITION BY c.oid ORDER BY a.attnum) AS "ORDINAL_POSITION",
  coalesce(v.literal, v.expression) AS "COLUMN_DEFAULT",
  CASE WHEN a.attnotnull THEN 'NO' ELSE 'YES' END AS "IS_NULLABLE",
  t.base AS "DATA_TYPE",
  CASE WHEN a.atttypid IN (1042, 1043) AND a.atttypmod > 4 THEN a.atttypmod - 4
    WHEN t.base IN ('text', 'blob') THEN 65535 END AS "CHARACTER_MAXIMUM_LENGTH",
  CASE WHEN a.atttypid IN (1042, 1043) AND a.atttypmod > 4 THEN 4 * (a.atttypmod - 4)
    WHEN t.base IN ('text', 'blob') THEN 65535 END AS "CHARACTER_OCTET_LENGTH",
  CASE t.base WHEN 'tinyint' THEN 3 WHEN 'smallint' THEN 5 WHEN 'mediumint' THEN 7
    WHEN 'int' THEN 10 WHEN 'bigint' THEN 19 WHEN 'float' THEN 12 WHEN 'double' THEN 22
    WHEN 'decimal' THEN greatest((a.atttypmod - 4) >> 16, 0) END AS "NUMERIC_PRECISION",
  CASE WHEN t.base = 'decimal' THEN greatest((a.atttypmod - 4) & 65535, 0)
    WHEN t.base LIKE '%int' THEN 0 END AS "NUMERIC_SCALE",
  CASE WHEN t.base IN ('datetime', 'timestamp', 'time') THEN greatest(a.atttypmod, 0) END
    AS "DATETIME_PRECISION",
  CASE WHEN a.attcollation <> 0 THEN 'utf8mb4' END AS "CHARACTER_SET_NAME",
  CASE WHEN a.attcollation IN (100, 950) THEN 'utf8mb4_bin' ELSE o.collname END
    AS "COLLATION_NAME",
  t.type AS "COLUMN_TYPE",
  CASE WHEN i.is_primary THEN 'PRI' WHEN i.is_unique THEN 'UNI'
    WHEN i.is_unique IS NOT NULL THEN 'MUL' ELSE '' END AS "COLUMN_KEY",
  concat_ws(' ', CASE WHEN a.attidentity <> '' THEN 'auto_increment'
    WHEN a.attgenerated <> '' THEN 'STORED GENERATED'
    WHEN v.expression IS NOT NULL THEN 'DEFAULT_GENERATED' END,
    CASE WHEN u.tgname IS NOT NULL THEN 'on update CURRENT_TIMESTAMP' END) AS "EXTRA",
  'select,insert,update,references' AS "PRIVILEGES",
  coalesce(col_description(c.oid, a.attnum), '') AS "COLUMN_COMMENT",
  CASE WHEN a.attgenerated <> '' THEN pg_get_expr(d.adbin, d.adrelid) ELSE '' END
    AS "GENERATION_EXPRESSION",
  NULL::int AS "SRS_ID"
FROM pg_catalog.pg_class AS c
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
JOIN pg_catalog.pg_attribute AS a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
CROSS JOIN LATERAL (SELECT type, split_part(split_part(type, '(', 1), ' ', 1) AS base
  FROM (SELECT mysql.column_type(a.atttypid, a.atttypmod) AS type) AS named) AS t
LEFT JOIN pg_catalog.pg_attrdef AS d ON d.adrelid = c.oid AND d.adnum = a.attnum
CROSS JOIN LATERAL (SELECT literal, CASE WHEN literal IS NULL AND text NOT LIKE 'NULL::%' THEN
    CASE WHEN text LIKE '%statement_timestamp()%' THEN 'CURRENT_TIMESTAMP' ||
      CASE WHEN a.atttypmod > 0 THEN '(' || a.atttypmod || ')' ELSE '' END ELSE text END END
    AS expression
  FROM (SELECT text, coalesce(
      replace(substring(text FROM '^''((?:[^'']|'''')*)''(?:::.*)?$'), '''''', ''''),
      substring(text FROM '^[(]?(-?[0-9.]+)[)]?(?:::.*)?$')) AS literal
    FROM (SELECT CASE WHEN a.attgenerated = '' THEN pg_get_expr(d.adbin, d.adrelid) END AS text)
      AS written) AS parsed) AS v
LEFT JOIN pg_catalog.pg_trigger AS u ON u.tgrelid = c.oid AND u.tgname = a.attname || '.on_update'
LEFT JOIN pg_catalog.pg_collation AS o ON o.oid = a.attcollation
LEFT JOIN (SELECT indrelid, indkey[0] AS first,
    bool_or(indisprimary OR relname LIKE '%.PRIMARY') AS is_primary,
    bool_or(indisunique AND indnkeyatts = 1) AS is_unique
  FROM pg_catalog.pg_index JOIN pg_catalog.pg_class ON pg_class.oid = indexrelid GROUP BY 1, 2)
  AS i ON i.indrelid = c.oid AND i.first = a.attnum
WHERE c.relkind IN ('r', 'p', 'v', 'm') AND n.nspname NOT LIKE 'pg\_%'
  AND n.nspname <> 'information_schema')sql";

constexpr std::string_view kStatistics = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  CASE WHEN i.indisunique THEN 0 ELSE 1 END AS "NON_UNIQUE", n.nspname AS "INDEX_SCHEMA",
  CASE WHEN i.indisprimary THEN 'PRIMARY'
    ELSE substr(x.relname, strpos(x.relname, '.') + 1) END AS "INDEX_NAME",
  k.place AS "SEQ_IN_INDEX",
  coalesce(a.attname, substring(k.part FROM '^"left"\((.*), [0-9]+\)$')) AS "COLUMN_NAME",
  CASE WHEN i.indoption[k.place - 1] & 1 = 1 THEN 'D' ELSE 'A' END AS "COLLATION",
  greatest(c.reltuples, 0)::int8 AS "CARDINALITY",
  substring(k.part FROM '^"left"\(.*, ([0-9]+)\)$')::int8 AS "SUB_PART",
  NULL::text AS "PACKED", CASE WHEN a.attnotnull THEN '' ELSE 'YES' END AS "NULLABLE",
  CASE m.amname WHEN 'btree' THEN 'BTREE' WHEN 'hash' THEN 'HASH' WHEN 'gin' THEN 'FULLTEXT'
    ELSE upper(m.amname) END AS "INDEX_TYPE",
  '' AS "COMMENT", coalesce(obj_description(x.oid, 'pg_class'), '') AS "INDEX_COMMENT",
  'YES' AS "IS_VISIBLE",
  CASE WHEN a.attname IS NULL AND k.part NOT LIKE '"left"(%' THEN k.part END AS "EXPRESSION"
FROM pg_catalog.pg_index AS i
JOIN pg_catalog.pg_class AS c ON c.oid = i.indrelid
JOIN pg_catalog.pg_class AS x ON x.oid = i.indexrelid
JOIN pg_catalog.pg_am AS m ON m.oid = x.relam
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
CROSS JOIN LATERAL (SELECT place, pg_get_indexdef(i.indexrelid, place, true) AS part
  FROM generate_series(1, i.indnkeyatts) AS place) AS k
LEFT JOIN pg_catalog.pg_attribute AS a
  ON a.attrelid = c.oid AND a.attnum = i.indkey[k.place - 1] AND a.attnum > 0
WHERE i.indisvalid)sql";

constexpr std::string_view kKeyColumnUsage = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  CASE WHEN o.contype = 'p' THEN 'PRIMARY' WHEN o.contype = 'u'
    THEN substr(o.conname, strpos(o.conname, '.') + 1) ELSE o.conname END AS "CONSTRAINT_NAME",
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
    THEN substr(o.conname, strpos(o.conname, '.') + 1) ELSE o.conname END AS "CONSTRAINT_NAME",
  n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  CASE WHEN o.contype = 'p' OR o.conname LIKE '%.PRIMARY' THEN 'PRIMARY KEY'
    WHEN o.contype = 'u' THEN 'UNIQUE' WHEN o.contype = 'f' THEN 'FOREIGN KEY'
    ELSE 'CHECK' END AS "CONSTRAINT_TYPE", 'YES' AS "ENFORCED"
FROM pg_catalog.pg_constraint AS o
JOIN pg_catalog.pg_class AS c ON c.oid = o.conrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
WHERE o.contype IN ('p', 'u', 'f', 'c'))sql";

constexpr std::string_view kReferentialConstraints = R"sql(
SELECT 'def' AS "CONSTRAINT_CATALOG", n.nspname AS "CONSTRAINT_SCHEMA",
  o.conname AS "CONSTRAINT_NAME", 'def' AS "UNIQUE_CONSTRAINT_CATALOG",
  rn.nspname AS "UNIQUE_CONSTRAINT_SCHEMA",
  (SELECT CASE WHEN u.indisprimary THEN 'PRIMARY'
      ELSE substr(x.relname, strpos(x.relname, '.') + 1) END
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
  o.conname AS "CONSTRAINT_NAME", pg_get_expr(o.conbin, o.conrelid) AS "CHECK_CLAUSE"
FROM pg_catalog.pg_constraint AS o JOIN pg_catalog.pg_namespace AS n ON n.oid = o.connamespace
WHERE o.contype = 'c')sql";

constexpr std::string_view kViews = R"sql(
SELECT 'def' AS "TABLE_CATALOG", n.nspname AS "TABLE_SCHEMA", c.relname AS "TABLE_NAME",
  pg_get_viewdef(c.oid) AS "VIEW_DEFINITION",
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
  CASE WHEN p.prokind <> 'p' THEN format_type(p.prorettype, NULL) ELSE '' END AS "DATA_TYPE",
  'SQL' AS "ROUTINE_BODY", p.prosrc AS "ROUTINE_DEFINITION", 'SQL' AS "PARAMETER_STYLE",
  CASE WHEN p.provolatile = 'i' THEN 'YES' ELSE 'NO' END AS "IS_DETERMINISTIC",
  'CONTAINS SQL' AS "SQL_DATA_ACCESS",
  CASE WHEN p.prosecdef THEN 'DEFINER' ELSE 'INVOKER' END AS "SECURITY_TYPE",
  coalesce(obj_description(p.oid, 'pg_proc'), '') AS "ROUTINE_COMMENT",
  pg_get_userbyid(p.proowner) || '@%' AS "DEFINER"
FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
WHERE n.nspname NOT IN ('pg_catalog', 'information_schema') AND p.prokind IN ('f', 'p'))sql";

constexpr std::string_view kTriggers = R"sql(
SELECT 'def' AS "TRIGGER_CATALOG", n.nspname AS "TRIGGER_SCHEMA", t.tgname AS "TRIGGER_NAME",
  e.event AS "EVENT_MANIPULATION", 'def' AS "EVENT_OBJECT_CATALOG",
  n.nspname AS "EVENT_OBJECT_SCHEMA", c.relname AS "EVENT_OBJECT_TABLE", 1 AS "ACTION_ORDER",
  pg_get_triggerdef(t.oid) AS "ACTION_STATEMENT", 'ROW' AS "ACTION_ORIENTATION",
  CASE WHEN t.tgtype & 2 = 2 THEN 'BEFORE' ELSE 'AFTER' END AS "ACTION_TIMING"
FROM pg_catalog.pg_trigger AS t
JOIN pg_catalog.pg_class AS c ON c.oid = t.tgrelid
JOIN pg_catalog.pg_namespace AS n ON n.oid = c.relnamespace
JOIN (VALUES (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE')) AS e(bit, event)
  ON t.tgtype & e.bit = e.bit
WHERE NOT t.tgisinternal)sql";

constexpr std::string_view kProcesslist = R"sql(
SELECT pid::int8 AS "ID", usename AS "USER", coalesce(host(client_addr) || ':' || client_port,
    'localhost') AS "HOST", NULL::text AS "DB",
  CASE WHEN state = 'active' THEN 'Query' ELSE 'Sleep' END AS "COMMAND",
  greatest(extract(epoch FROM clock_timestamp() - state_change), 0)::int4 AS "TIME",
  CASE WHEN state = 'active' THEN 'executing' ELSE '' END AS "STATE",
  CASE WHEN state = 'active' THEN query END AS "INFO"
FROM pg_catalog.pg_stat_activity WHERE usename IS NOT NULL)sql";

constexpr std::string_view kCollations = R"sql(
SELECT collname AS "COLLATION_NAME", 'utf8mb4' AS "CHARACTER_SET_NAME", oid::int8 AS "ID",
  CASE WHEN collname = 'utf8mb4_0900_ai_ci' THEN 'Yes' ELSE '' END AS "IS_DEFAULT",
  'Yes' AS "IS_COMPILED", 0 AS "SORTLEN", 'PAD SPACE' AS "PAD_ATTRIBUTE"
FROM pg_catalog.pg_collation WHERE collname LIKE 'utf8mb4\_%')sql";

constexpr std::string_view kEngines = R"sql(
SELECT 'InnoDB' AS "ENGINE", 'DEFAULT' AS "SUPPORT",
  'Transactions, row locks and foreign keys, by HeliosDB' AS "COMMENT", 'YES' AS "TRANSACTIONS",
  'YES' AS "XA", 'YES' AS "SAVEPOINTS")sql";

constexpr std::string_view kCharacterSets = R"sql(
SELECT 'utf8mb4' AS "CHARACTER_SET_NAME", 'utf8mb4_0900_ai_ci' AS "DEFAULT_COLLATE_NAME",
  'UTF-8 Unicode' AS "DESCRIPTION", 4 AS "MAXLEN")sql";

struct SchemaTable {
  std::string_view name, query;
};
constexpr SchemaTable kTablesByName[] = {
    {"character_sets", kCharacterSets},
    {"check_constraints", kCheckConstraints},
    {"collations", kCollations},
    {"columns", kColumns},
    {"engines", kEngines},
    {"key_column_usage", kKeyColumnUsage},
    {"processlist", kProcesslist},
    {"referential_constraints", kReferentialConstraints},
    {"routines", kRoutines},
    {"schemata", kSchemata},
    {"statistics", kStatistics},
    {"table_constraints", kTableConstraints},
    {"tables", kTables},
    {"triggers", kTriggers},
    {"views", kViews},
};
static_assert(std::ranges::is_sorted(kTablesByName, {}, &SchemaTable::name));

}  // namespace

std::string_view FindSchemaTable(std::string_view name) {
  const std::string lower = AsciiLower(name);
  const auto* const found =
      std::ranges::lower_bound(kTablesByName, std::string_view(lower), {}, &SchemaTable::name);
  const bool is_known = found != std::end(kTablesByName) && found->name == lower;
  return is_known ? found->query : std::string_view();
}

}  // namespace helios::sql::mysql
