// Snowflake's information_schema. The catalog has no times, so those of changes are NULL.
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/snowflake/parser/statements.h"
#include "dialect/snowflake/parser/types.h"
#include "dialect/snowflake/system_views/show.h"

namespace helios::sql::dialect::snowflake {

namespace {

constexpr warehouse::SchemaView kSchemaViews[] = {
    {"databases", R"sql(
SELECT name AS "DATABASE_NAME", owner AS "DATABASE_OWNER", 'NO' AS "IS_TRANSIENT",
  comment AS "COMMENT", NULL::timestamptz AS "CREATED", NULL::timestamptz AS "LAST_ALTERED",
  0 AS "RETENTION_TIME", 'STANDARD' AS "TYPE"
FROM databases ORDER BY name)sql"},
    {"schemata", R"sql(
SELECT database_name AS "CATALOG_NAME", name AS "SCHEMA_NAME", owner AS "SCHEMA_OWNER",
  'NO' AS "IS_TRANSIENT", 'NO' AS "IS_MANAGED_ACCESS", 0 AS "RETENTION_TIME",
  NULL AS "DEFAULT_CHARACTER_SET_CATALOG", NULL AS "DEFAULT_CHARACTER_SET_SCHEMA",
  NULL AS "DEFAULT_CHARACTER_SET_NAME", NULL AS "SQL_PATH", NULL::timestamptz AS "CREATED",
  NULL::timestamptz AS "LAST_ALTERED", comment AS "COMMENT"
FROM schemas)sql"},
    {"tables", R"sql(
SELECT database_name AS "TABLE_CATALOG", schema_name AS "TABLE_SCHEMA", name AS "TABLE_NAME",
  owner AS "TABLE_OWNER", CASE WHEN kind = 'v' THEN 'VIEW' WHEN kind = 'm' THEN 'MATERIALIZED VIEW'
    WHEN is_temporary THEN 'TEMPORARY TABLE' ELSE 'BASE TABLE' END AS "TABLE_TYPE",
  CASE WHEN is_transient THEN 'YES' ELSE 'NO' END AS "IS_TRANSIENT", NULL AS "CLUSTERING_KEY",
  row_count AS "ROW_COUNT", bytes AS "BYTES", 0 AS "RETENTION_TIME",
  NULL AS "SELF_REFERENCING_COLUMN_NAME", NULL AS "REFERENCE_GENERATION",
  NULL AS "USER_DEFINED_TYPE_CATALOG", NULL AS "USER_DEFINED_TYPE_SCHEMA",
  NULL AS "USER_DEFINED_TYPE_NAME", 'YES' AS "IS_INSERTABLE_INTO", 'YES' AS "IS_TYPED",
  NULL AS "COMMIT_ACTION", NULL::timestamptz AS "CREATED", NULL::timestamptz AS "LAST_ALTERED",
  NULL::timestamptz AS "LAST_DDL", NULL AS "LAST_DDL_BY", 'NO' AS "AUTO_CLUSTERING_ON",
  comment AS "COMMENT", CASE WHEN is_temporary THEN 'YES' ELSE 'NO' END AS "IS_TEMPORARY",
  'NO' AS "IS_ICEBERG", 'NO' AS "IS_DYNAMIC", 'NO' AS "IS_IMMUTABLE", 'NO' AS "IS_HYBRID"
FROM relations WHERE kind <> 'S')sql"},
    {"views", R"sql(
SELECT database_name AS "TABLE_CATALOG", schema_name AS "TABLE_SCHEMA", name AS "TABLE_NAME",
  owner AS "TABLE_OWNER",
  'CREATE VIEW "' || replace(name, '"', '""') || '" AS ' || query AS "VIEW_DEFINITION",
  'NONE' AS "CHECK_OPTION", 'NO' AS "IS_UPDATABLE", 'NO' AS "INSERTABLE_INTO",
  CASE WHEN is_secure THEN 'YES' ELSE 'NO' END AS "IS_SECURE", NULL::timestamptz AS "CREATED",
  NULL::timestamptz AS "LAST_ALTERED", NULL::timestamptz AS "LAST_DDL", NULL AS "LAST_DDL_BY",
  comment AS "COMMENT"
FROM relations WHERE kind = 'v')sql"},
    {"columns", R"sql(
SELECT database_name AS "TABLE_CATALOG", schema_name AS "TABLE_SCHEMA", table_name AS "TABLE_NAME",
  name AS "COLUMN_NAME", position AS "ORDINAL_POSITION", default_text AS "COLUMN_DEFAULT",
  CASE WHEN is_nullable THEN 'YES' ELSE 'NO' END AS "IS_NULLABLE", family AS "DATA_TYPE",
  size AS "CHARACTER_MAXIMUM_LENGTH", size_bytes AS "CHARACTER_OCTET_LENGTH",
  number_digits AS "NUMERIC_PRECISION",
  CASE family WHEN 'NUMBER' THEN 10 END AS "NUMERIC_PRECISION_RADIX",
  number_scale AS "NUMERIC_SCALE", time_digits AS "DATETIME_PRECISION", NULL AS "INTERVAL_TYPE",
  NULL::int8 AS "INTERVAL_PRECISION", NULL AS "CHARACTER_SET_CATALOG",
  NULL AS "CHARACTER_SET_SCHEMA", NULL AS "CHARACTER_SET_NAME", NULL AS "COLLATION_CATALOG",
  NULL AS "COLLATION_SCHEMA", shown_collation AS "COLLATION_NAME", NULL AS "DOMAIN_CATALOG",
  NULL AS "DOMAIN_SCHEMA", NULL AS "DOMAIN_NAME", NULL AS "UDT_CATALOG", NULL AS "UDT_SCHEMA",
  NULL AS "UDT_NAME", NULL AS "SCOPE_CATALOG", NULL AS "SCOPE_SCHEMA", NULL AS "SCOPE_NAME",
  NULL::int8 AS "MAXIMUM_CARDINALITY", NULL AS "DTD_IDENTIFIER", 'NO' AS "IS_SELF_REFERENCING",
  CASE WHEN identity IS NULL THEN 'NO' ELSE 'YES' END AS "IS_IDENTITY",
  identity AS "IDENTITY_GENERATION", identity_start AS "IDENTITY_START",
  identity_increment AS "IDENTITY_INCREMENT", NULL AS "IDENTITY_MAXIMUM",
  NULL AS "IDENTITY_MINIMUM", CASE WHEN identity IS NOT NULL THEN 'NO' END AS "IDENTITY_CYCLE",
  CASE WHEN identity IS NOT NULL THEN 'YES' END AS "IDENTITY_ORDERED",
  NULL AS "SCHEMA_EVOLUTION_RECORD", NULL AS "DATA_TYPE_ALIAS", comment AS "COMMENT"
FROM typed)sql"},
    {"table_constraints", R"sql(
SELECT database_name AS "CONSTRAINT_CATALOG", schema_name AS "CONSTRAINT_SCHEMA",
  name AS "CONSTRAINT_NAME", database_name AS "TABLE_CATALOG", schema_name AS "TABLE_SCHEMA",
  table_name AS "TABLE_NAME", kind AS "CONSTRAINT_TYPE", 'NO' AS "IS_DEFERRABLE",
  'YES' AS "INITIALLY_DEFERRED", 'NO' AS "ENFORCED", NULL AS "COMMENT",
  NULL::timestamptz AS "CREATED", NULL::timestamptz AS "LAST_ALTERED", 'NO' AS "RELY"
FROM keys WHERE position = 1)sql"},
    {"referential_constraints", R"sql(
SELECT database_name AS "CONSTRAINT_CATALOG", schema_name AS "CONSTRAINT_SCHEMA",
  name AS "CONSTRAINT_NAME", database_name AS "UNIQUE_CONSTRAINT_CATALOG",
  parent_schema AS "UNIQUE_CONSTRAINT_SCHEMA", parent_key AS "UNIQUE_CONSTRAINT_NAME",
  'FULL' AS "MATCH_OPTION", 'NO ACTION' AS "UPDATE_RULE", 'NO ACTION' AS "DELETE_RULE",
  NULL AS "COMMENT", NULL::timestamptz AS "CREATED", NULL::timestamptz AS "LAST_ALTERED"
FROM keys WHERE position = 1 AND kind = 'FOREIGN KEY')sql"},
    {"sequences", R"sql(
SELECT database_name AS "SEQUENCE_CATALOG", schema_name AS "SEQUENCE_SCHEMA",
  name AS "SEQUENCE_NAME", owner AS "SEQUENCE_OWNER", 'NUMBER' AS "DATA_TYPE",
  19 AS "NUMERIC_PRECISION", 10 AS "NUMERIC_PRECISION_RADIX", 0 AS "NUMERIC_SCALE",
  seqstart::text AS "START_VALUE", seqmin::text AS "MINIMUM_VALUE", seqmax::text AS "MAXIMUM_VALUE",
  seqincrement::text AS "INCREMENT", 'NO' AS "CYCLE_OPTION", 'YES' AS "ORDERED",
  comment AS "COMMENT"
FROM relations JOIN pg_catalog.pg_sequence ON seqrelid = table_oid
WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_depend
  WHERE classid = 1259 AND objid = seqrelid AND deptype = 'i'))sql"},
    {"functions", R"sql(
SELECT database_name AS "FUNCTION_CATALOG", schema_name AS "FUNCTION_SCHEMA",
  name AS "FUNCTION_NAME", owner AS "FUNCTION_OWNER", language AS "FUNCTION_LANGUAGE",
  source AS "FUNCTION_DEFINITION", comment AS "COMMENT"
FROM routines)sql"},
};

}  // namespace

ast::FromPtr ReadSchemaView(Parser& parser, const ast::RelationName& relation) {
  return warehouse::FindSchemaView(parser, kSystem, relation, kTypedColumns, kSchemaViews);
}

}  // namespace helios::sql::dialect::snowflake
