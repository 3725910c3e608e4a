// Unity Catalog's information_schema. The catalog has no times, so those of changes are NULL.
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/databricks/parser/statements.h"
#include "dialect/databricks/parser/types.h"
#include "dialect/databricks/system_views/show.h"

namespace helios::sql::dialect::databricks {

namespace {

constexpr warehouse::SchemaView kSchemaViews[] = {
    {"catalogs", R"sql(
SELECT name AS catalog_name, owner AS catalog_owner, comment, NULL::timestamptz AS created,
  NULL AS created_by, NULL::timestamptz AS last_altered, NULL AS last_altered_by
FROM databases)sql"},
    {"schemata", R"sql(
SELECT database_name AS catalog_name, name AS schema_name, owner AS schema_owner, comment,
  NULL::timestamptz AS created, NULL AS created_by, NULL::timestamptz AS last_altered,
  NULL AS last_altered_by
FROM schemas)sql"},
    {"tables", R"sql(
SELECT database_name AS table_catalog, schema_name AS table_schema, name AS table_name,
  CASE kind WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED_VIEW' ELSE 'MANAGED' END AS table_type,
  CASE WHEN kind IN ('r', 'p') THEN 'YES' ELSE 'NO' END AS is_insertable_into,
  'PRESERVE' AS commit_action, owner AS table_owner, comment, NULL::timestamptz AS created,
  NULL AS created_by, NULL::timestamptz AS last_altered, NULL AS last_altered_by,
  CASE WHEN kind IN ('r', 'p') THEN 'DELTA' ELSE 'UNKNOWN_DATA_SOURCE_FORMAT' END
    AS data_source_format, NULL AS storage_sub_directory, NULL AS storage_path
FROM relations WHERE kind <> 'S' AND NOT is_temporary)sql"},
    {"views", R"sql(
SELECT database_name AS table_catalog, schema_name AS table_schema, name AS table_name,
  query AS view_definition, 'NONE' AS check_option, 'NO' AS is_updatable,
  'NO' AS is_insertable_into, NULL AS sql_path,
  CASE kind WHEN 'm' THEN 'YES' ELSE 'NO' END AS is_materialized
FROM relations WHERE kind IN ('v', 'm') AND NOT is_temporary)sql"},
    {"columns", R"sql(
SELECT database_name AS table_catalog, schema_name AS table_schema, table_name, name AS column_name,
  position::int4 - 1 AS ordinal_position, default_text AS column_default,
  CASE WHEN is_nullable THEN 'YES' ELSE 'NO' END AS is_nullable, full_type AS full_data_type,
  CASE substring(full_type FROM '^[a-z_]+') WHEN 'bigint' THEN 'LONG' WHEN 'smallint' THEN 'SHORT'
    WHEN 'tinyint' THEN 'BYTE' WHEN 'varchar' THEN 'STRING'
    ELSE upper(substring(full_type FROM '^[a-z_]+')) END AS data_type,
  length::int8 AS character_maximum_length, length::int8 AS character_octet_length,
  CASE WHEN full_type LIKE 'decimal%' THEN coalesce(digits, 38) END AS numeric_precision,
  CASE WHEN full_type LIKE 'decimal%' THEN 10 END AS numeric_precision_radix,
  CASE WHEN full_type LIKE 'decimal%' THEN coalesce(scale, 18) END AS numeric_scale,
  CASE WHEN full_type LIKE 'timestamp%' THEN 6 END AS datetime_precision, NULL AS interval_type,
  NULL::int4 AS interval_precision, NULL::int8 AS maximum_cardinality,
  CASE WHEN identity IS NULL THEN 'NO' ELSE 'YES' END AS is_identity,
  identity AS identity_generation, identity_start::text AS identity_start,
  identity_increment::text AS identity_increment, NULL AS identity_maximum, NULL AS identity_minimum,
  NULL AS identity_cycle, CASE WHEN generated_text IS NULL THEN 'NO' ELSE 'YES' END AS is_generated,
  generated_text AS generation_expression, 'YES' AS is_updatable, NULL::int4 AS partition_index,
  comment
FROM typed WHERE table_oid IN (SELECT table_oid FROM relations WHERE NOT is_temporary))sql"},
    {"table_constraints", R"sql(
SELECT database_name AS constraint_catalog, schema_name AS constraint_schema,
  name AS constraint_name, database_name AS table_catalog, schema_name AS table_schema, table_name,
  kind AS constraint_type, 'YES' AS is_deferrable, 'YES' AS initially_deferred, 'NO' AS enforced
FROM keys WHERE position = 1)sql"},
    {"key_column_usage", R"sql(
SELECT database_name AS constraint_catalog, schema_name AS constraint_schema,
  name AS constraint_name, database_name AS table_catalog, schema_name AS table_schema, table_name,
  column_name, position AS ordinal_position,
  CASE kind WHEN 'FOREIGN KEY' THEN position END AS position_in_unique_constraint
FROM keys)sql"},
    {"referential_constraints", R"sql(
SELECT database_name AS constraint_catalog, schema_name AS constraint_schema,
  name AS constraint_name, database_name AS unique_constraint_catalog,
  parent_schema AS unique_constraint_schema, parent_key AS unique_constraint_name,
  'FULL' AS match_option, 'NO ACTION' AS update_rule, 'NO ACTION' AS delete_rule
FROM keys WHERE position = 1 AND kind = 'FOREIGN KEY')sql"},
    {"routines", R"sql(
SELECT database_name AS routine_catalog, schema_name AS routine_schema, name AS routine_name,
  owner AS routine_owner, 'FUNCTION' AS routine_type, language AS routine_body,
  source AS routine_definition, comment
FROM routines)sql"},
    // Tags, masks and row filters are refused, so there are none. dbt asks for them.
    {"table_tags", R"sql(
SELECT '' AS catalog_name, '' AS schema_name, '' AS table_name, '' AS tag_name, '' AS tag_value
WHERE false)sql"},
    {"column_tags", R"sql(
SELECT '' AS catalog_name, '' AS schema_name, '' AS table_name, '' AS column_name, '' AS tag_name,
  '' AS tag_value
WHERE false)sql"},
    {"column_masks", R"sql(
SELECT '' AS table_catalog, '' AS table_schema, '' AS table_name, '' AS column_name,
  '' AS mask_name, '' AS using_columns
WHERE false)sql"},
    {"row_filters", R"sql(
SELECT '' AS table_catalog, '' AS table_schema, '' AS table_name, '' AS filter_name,
  '' AS target_columns
WHERE false)sql"},
};

}  // namespace

ast::FromPtr ReadSchemaView(Parser& parser, const ast::RelationName& relation) {
  return warehouse::FindSchemaView(parser, kSystem, relation, kTypedColumns, kSchemaViews);
}

}  // namespace helios::sql::dialect::databricks
