#include "dialect/snowflake/system_views/show.h"

#include <algorithm>

#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/snowflake/parser/types.h"

namespace helios::sql::dialect::snowflake {

// Types that Snowflake lacks reach its clients as texts.
constexpr std::string_view kTypedColumns = R"sql(
families AS (
  SELECT c.*, CASE WHEN is_array THEN 'ARRAY'
    WHEN declared IN ('OBJECT', 'ARRAY', 'TIMESTAMP_TZ') THEN declared
    WHEN type IN ('int2', 'int4', 'int8', 'numeric') THEN 'NUMBER'
    WHEN type IN ('float4', 'float8') THEN 'FLOAT' WHEN type IN ('json', 'jsonb') THEN 'VARIANT'
    ELSE CASE type WHEN 'bool' THEN 'BOOLEAN' WHEN 'date' THEN 'DATE' WHEN 'time' THEN 'TIME'
      WHEN 'timestamp' THEN 'TIMESTAMP_NTZ' WHEN 'timestamptz' THEN 'TIMESTAMP_LTZ'
      WHEN 'bytea' THEN 'BINARY' ELSE 'TEXT' END END AS family
  FROM columns AS c),
sized AS (
  SELECT f.*, CASE family WHEN 'TEXT' THEN coalesce(length, 16777216) WHEN 'BINARY' THEN 8388608 END
      AS size,
    CASE family WHEN 'TEXT' THEN least(coalesce(length, 16777216) * 4, 16777216)
      WHEN 'BINARY' THEN 8388608 END AS size_bytes,
    CASE WHEN family = 'NUMBER' THEN coalesce(digits, 38) END AS number_digits,
    CASE WHEN family = 'NUMBER' THEN coalesce(scale, CASE type WHEN 'numeric' THEN 9 ELSE 0 END) END
      AS number_scale,
    CASE WHEN family LIKE 'TIME%' THEN coalesce(digits, 9) END AS time_digits,
    CASE collation_name WHEN 'utf8mb4_0900_as_ci' THEN 'en-ci' WHEN 'utf8mb4_0900_ai_ci'
      THEN 'en-ci-ai' WHEN 'und-x-icu' THEN 'en' ELSE collation_name END AS shown_collation
  FROM families AS f),
typed AS (
  SELECT s.*, replace(family, 'TEXT', 'VARCHAR') || coalesce('(' || coalesce(size::text,
      number_digits || ',' || number_scale, time_digits::text) || ')', '') AS full_type,
    'IDENTITY START ' || identity_start || ' INCREMENT ' || identity_increment || ' ORDER'
      AS identity_text
  FROM sized AS s))sql";

namespace {

using warehouse::CatalogQuery;

// What a bare name behind IN means.
enum class Scope : uint8_t { kNone, kDatabase, kSchema, kTable };

struct Listing {
  std::string_view first, second;  // The words behind SHOW. The second may be empty.
  Scope scope;
  std::string_view from;  // With the columns `name` and those of its scope.
  std::string_view order;
  std::string_view columns;
  std::string_view terse = {};  // Empty: the same columns.
};

// The catalog has no times. Clients expect one here, so `created_on` is the epoch.
#define HELIOS_CREATED "'epoch'::timestamptz AS created_on"
#define HELIOS_TABLE_KIND \
  "CASE WHEN is_temporary THEN 'TEMPORARY' WHEN is_transient THEN 'TRANSIENT' ELSE 'TABLE' END"
#define HELIOS_OBJECT_KIND "CASE WHEN kind IN ('v', 'm') THEN 'VIEW' ELSE 'TABLE' END"

constexpr std::string_view kByName = "x.schema_name, x.name";
constexpr std::string_view kByKey = "x.schema_name, x.table_name, x.name, x.position";
constexpr std::string_view kKeyColumns = HELIOS_CREATED R"sql(, database_name, schema_name,
  table_name, column_name, position AS key_sequence, name AS constraint_name, 'false' AS rely,
  NULL AS comment)sql";
constexpr std::string_view kForeignKeyColumns = HELIOS_CREATED R"sql(,
  database_name AS pk_database_name, parent_schema AS pk_schema_name, parent_table AS pk_table_name,
  parent_column AS pk_column_name, database_name AS fk_database_name, schema_name AS fk_schema_name,
  table_name AS fk_table_name, column_name AS fk_column_name, position AS key_sequence,
  'NO ACTION' AS update_rule, 'NO ACTION' AS delete_rule, name AS fk_name, parent_key AS pk_name,
  'NOT DEFERRABLE' AS deferrability, 'false' AS rely, NULL AS comment)sql";

#define HELIOS_ROUTINE_COLUMNS                                                                     \
  HELIOS_CREATED                                                                                   \
  ", name, schema_name, 'N' AS is_builtin, 'N' AS is_aggregate, 'N' AS is_ansi,"                   \
  " required_count AS min_num_arguments, cardinality(argument_types) AS max_num_arguments,"        \
  " name || regexp_replace(regexp_replace(regexp_replace(regexp_replace(upper('(' ||"              \
  " array_to_string(argument_types, ', ') || ') RETURN ' || result_type), 'INT[248]|NUMERIC',"     \
  " 'NUMBER', 'g'), 'FLOAT[48]', 'FLOAT', 'g'), 'TEXT', 'VARCHAR', 'g'), 'JSONB', 'VARIANT', 'g')" \
  " AS arguments, coalesce(comment, 'user-defined function') AS description,"                      \
  " database_name AS catalog_name,"                                                                \
  " CASE WHEN gives_table THEN 'Y' ELSE 'N' END AS is_table_function,"                             \
  " 'N' AS valid_for_clustering, 'N' AS is_secure, NULL AS secrets,"                               \
  " NULL AS external_access_integrations"
constexpr std::string_view kFunctionColumns = HELIOS_ROUTINE_COLUMNS
    ", 'N' AS is_external_function, language, 'N' AS is_memoizable, 'N' AS is_data_metric";

constexpr Listing kListings[] = {
    {"databases", "", Scope::kNone, "databases", "x.name",
     HELIOS_CREATED R"sql(, name, 'N' AS is_default,
       CASE WHEN is_current THEN 'Y' ELSE 'N' END AS is_current, '' AS origin, owner, comment,
       '' AS options, '0' AS retention_time, 'STANDARD' AS kind, NULL AS budget,
       'ROLE' AS owner_role_type, NULL AS object_visibility)sql",
     HELIOS_CREATED ", name, 'STANDARD' AS kind, NULL AS database_name, NULL AS schema_name"},
    {"schemas", "", Scope::kDatabase, "schemas", "x.name",
     HELIOS_CREATED R"sql(, name, 'N' AS is_default,
       CASE WHEN is_current THEN 'Y' ELSE 'N' END AS is_current, database_name, owner, comment,
       '' AS options, '0' AS retention_time, 'ROLE' AS owner_role_type, NULL AS budget)sql",
     HELIOS_CREATED ", name, NULL AS kind, database_name, NULL AS schema_name"},
    {"tables", "", Scope::kSchema, "(SELECT * FROM relations WHERE kind IN ('r', 'p'))", kByName,
     HELIOS_CREATED ", name, database_name, schema_name, " HELIOS_TABLE_KIND R"sql( AS kind,
       coalesce(comment, '') AS comment, '' AS cluster_by, row_count AS rows, bytes, owner,
       '0' AS retention_time, 'OFF' AS automatic_clustering, 'OFF' AS change_tracking,
       'OFF' AS search_optimization, NULL::int8 AS search_optimization_progress,
       NULL::int8 AS search_optimization_bytes, 'N' AS is_external,
       'N' AS enable_schema_evolution, 'ROLE' AS owner_role_type, 'N' AS is_event, NULL AS budget,
       'N' AS is_hybrid, 'N' AS is_iceberg, 'N' AS is_dynamic, 'N' AS is_immutable)sql",
     HELIOS_CREATED ", name, " HELIOS_TABLE_KIND " AS kind, database_name, schema_name"},
    {"views", "", Scope::kSchema, "(SELECT * FROM relations WHERE kind IN ('v', 'm'))", kByName,
     HELIOS_CREATED R"sql(, name, '' AS reserved, database_name, schema_name, owner,
       coalesce(comment, '') AS comment, 'CREATE VIEW "' || replace(name, '"', '""') || '" AS '
       || query AS text, is_secure::text AS is_secure, (kind = 'm')::text AS is_materialized,
       'ROLE' AS owner_role_type, 'OFF' AS change_tracking)sql",
     HELIOS_CREATED ", name, 'VIEW' AS kind, database_name, schema_name"},
    {"objects", "", Scope::kSchema, "(SELECT * FROM relations WHERE kind <> 'S')", kByName,
     HELIOS_CREATED ", name, database_name, schema_name, " HELIOS_OBJECT_KIND R"sql( AS kind,
       coalesce(comment, '') AS comment, '' AS cluster_by, coalesce(row_count, 0) AS rows,
       coalesce(bytes, 0) AS bytes, owner, '0' AS retention_time, 'ROLE' AS owner_role_type,
       'N' AS is_hybrid, 'N' AS is_dynamic, 'N' AS is_iceberg)sql",
     HELIOS_CREATED ", name, " HELIOS_OBJECT_KIND " AS kind, database_name, schema_name"},
    {"columns", "", Scope::kTable, "typed", "x.schema_name, x.table_name, x.position",
     R"sql(table_name, schema_name, name AS column_name,
       '{"type":"' || CASE family WHEN 'NUMBER' THEN 'FIXED' WHEN 'FLOAT' THEN 'REAL' ELSE family END
       || '",' || coalesce('"length":' || size || ',"byteLength":' || size_bytes || ',',
         '"precision":' || number_digits || ',"scale":' || number_scale || ',',
         '"precision":0,"scale":' || time_digits || ',', '') || '"nullable":' || is_nullable
       || CASE family WHEN 'TEXT' THEN ',"fixed":false' WHEN 'BINARY' THEN ',"fixed":true' ELSE ''
       END || '}' AS data_type, CASE WHEN is_nullable THEN 'true' ELSE 'NOT_NULL' END AS "null?",
       coalesce(default_text, '') AS "default", 'COLUMN' AS kind,
       coalesce(generated_text, '') AS expression, coalesce(comment, '') AS comment, database_name,
       coalesce(identity_text, '') AS autoincrement, NULL AS schema_evolution_record)sql"},
    {"primary", "keys", Scope::kTable, "(SELECT * FROM keys WHERE kind = 'PRIMARY KEY')", kByKey,
     kKeyColumns},
    {"unique", "keys", Scope::kTable, "(SELECT * FROM keys WHERE kind = 'UNIQUE')", kByKey,
     kKeyColumns},
    {"imported", "keys", Scope::kTable, "(SELECT * FROM keys WHERE kind = 'FOREIGN KEY')", kByKey,
     kForeignKeyColumns},
    {"exported", "keys", Scope::kTable,
     R"sql((SELECT r.table_oid, k.database_name, k.parent_schema AS schema_name, k.table_name,
       k.name, k.position, k.column_name, k.parent_table, k.parent_column, k.parent_key,
       k.schema_name AS own_schema FROM keys AS k JOIN relations AS r
       ON r.schema_name = k.parent_schema AND r.name = k.parent_table))sql",
     kByKey, HELIOS_CREATED R"sql(, database_name AS pk_database_name,
       schema_name AS pk_schema_name, parent_table AS pk_table_name,
       parent_column AS pk_column_name, database_name AS fk_database_name,
       own_schema AS fk_schema_name, table_name AS fk_table_name, column_name AS fk_column_name,
       position AS key_sequence, 'NO ACTION' AS update_rule, 'NO ACTION' AS delete_rule,
       name AS fk_name, parent_key AS pk_name, 'NOT DEFERRABLE' AS deferrability, 'false' AS rely,
       NULL AS comment)sql"},
    // Only hybrid tables have indexes, and there are none.
    {"indexes", "", Scope::kTable, "(SELECT * FROM relations WHERE false)", kByName,
     HELIOS_CREATED R"sql(, name, 'N' AS is_unique, '' AS columns, '' AS included_columns,
       name AS "table", database_name, schema_name, owner, 'ROLE' AS owner_role_type)sql"},
    {"sequences", "", Scope::kSchema,
     R"sql((SELECT r.*, seqstart, seqincrement FROM relations AS r
       JOIN pg_catalog.pg_sequence ON seqrelid = table_oid WHERE NOT EXISTS (SELECT
       FROM pg_catalog.pg_depend WHERE classid = 1259 AND objid = seqrelid AND deptype = 'i')))sql",
     kByName,
     R"sql(name, database_name, schema_name,
       CASE WHEN has_sequence_privilege(table_oid, 'SELECT, USAGE') THEN
         coalesce(pg_sequence_last_value(table_oid) + seqincrement, seqstart) END AS next_value,
       seqincrement AS "interval", )sql" HELIOS_CREATED R"sql(, owner,
       coalesce(comment, '') AS comment, 'ROLE' AS owner_role_type, 'Y' AS ordered)sql"},
    {"user", "functions", Scope::kSchema, "routines", kByName, kFunctionColumns},
    {"functions", "", Scope::kSchema, "routines", kByName, kFunctionColumns},
    {"procedures", "", Scope::kSchema, "(SELECT * FROM routines WHERE false)", kByName,
     HELIOS_ROUTINE_COLUMNS},
    {"users", "", Scope::kNone, "(SELECT * FROM roles WHERE can_log_in)", "x.name",
     "name, " HELIOS_CREATED ", name AS login_name, coalesce(comment, '') AS comment"},
    {"roles", "", Scope::kNone, "roles", "x.name", HELIOS_CREATED R"sql(, name, 'N' AS is_default,
       CASE WHEN is_current THEN 'Y' ELSE 'N' END AS is_current,
       coalesce(comment, '') AS comment)sql"},
    {"warehouses", "", Scope::kNone,
     "(SELECT name FROM current_setting('snowflake.warehouse', true) AS name WHERE name <> '')",
     "x.name", R"sql(name, 'STARTED' AS state, 'STANDARD' AS type, NULL AS size,
       1 AS min_cluster_count, 1 AS max_cluster_count, 1 AS started_clusters, NULL::int8 AS running,
       NULL::int8 AS queued, 'N' AS is_default, 'Y' AS is_current, NULL::int8 AS auto_suspend,
       'true' AS auto_resume, NULL AS available, NULL AS provisioning, NULL AS quiescing,
       NULL AS other, )sql" HELIOS_CREATED R"sql(, NULL::timestamptz AS resumed_on,
       NULL::timestamptz AS updated_on, NULL AS owner, '' AS comment,
       'false' AS enable_query_acceleration, 0 AS query_acceleration_max_scale_factor,
       'null' AS resource_monitor, 1 AS actives, 0 AS pendings, 0 AS failed, 0 AS suspended,
       NULL AS uuid, 'STANDARD' AS scaling_policy, NULL AS budget, 'ROLE' AS owner_role_type,
       NULL AS resource_constraint)sql"},
};

constexpr std::string_view kGrantsQuery = "SELECT " HELIOS_CREATED R"sql(, privilege,
  CASE WHEN kind IN ('v', 'm') THEN 'VIEW' ELSE 'TABLE' END AS granted_on,
  concat_ws('.', database_name, schema_name, name) AS name, 'ROLE' AS granted_to,
  grantee AS grantee_name, is_grantable::text AS grant_option, grantor AS granted_by
FROM grants WHERE {} ORDER BY 2, 6)sql";

#undef HELIOS_CREATED
#undef HELIOS_TABLE_KIND
#undef HELIOS_OBJECT_KIND
#undef HELIOS_ROUTINE_COLUMNS

constexpr std::string_view kDescribeQuery = R"sql(
SELECT name, full_type || coalesce(' COLLATE ''' || shown_collation || '''', '') AS type,
  'COLUMN' AS kind, CASE WHEN is_nullable THEN 'Y' ELSE 'N' END AS "null?",
  coalesce(identity_text, default_text) AS "default",
  CASE WHEN (table_oid, name) IN (SELECT table_oid, column_name FROM keys
    WHERE kind = 'PRIMARY KEY') THEN 'Y' ELSE 'N' END AS "primary key",
  CASE WHEN (table_oid, name) IN (SELECT table_oid, column_name FROM keys WHERE kind = 'UNIQUE')
    THEN 'Y' ELSE 'N' END AS "unique key",
  NULL AS "check", generated_text AS expression, comment, NULL AS "policy name",
  NULL AS "privacy domain"
FROM typed WHERE {} ORDER BY position)sql";

bool AtEndOfScope(Parser& parser) {
  return warehouse::AtStatementEnd(parser) || parser.Is("starts") || parser.Is(Word::kLimit);
}

// IN, if it is there, as a condition.
std::string ReadScope(Parser& parser, Scope scope, CatalogQuery* query) {
  const bool has_schemas = scope == Scope::kSchema || scope == Scope::kTable;
  if (!parser.Take(Word::kIn)) {
    return has_schemas ? fmt::format("({}) IS NOT FALSE", query->InSchema({})) : "true";
  }
  const bool is_name = parser.IsAhead(Word::kDot);
  if (!is_name && parser.Take("account")) return "true";
  if ((!is_name && parser.Take(Word::kDatabase)) || scope == Scope::kDatabase) {
    if (!AtEndOfScope(parser)) query->RequireDatabase(warehouse::ReadDatabaseName(parser, kSystem));
    return "true";
  }
  if (!has_schemas) parser.Fail();
  if ((!is_name && parser.Take(Word::kSchema)) || scope == Scope::kSchema) {
    return query->InSchema(AtEndOfScope(parser) ? warehouse::SchemaName()
                                                : warehouse::ReadSchemaName(parser, kSystem));
  }
  if (!parser.Take(Word::kTable)) parser.Take(Word::kView);
  return query->OfTable(warehouse::ReadObjectName(parser, kSystem));
}

ast::StatementPtr MakeListing(CatalogQuery& query, const Listing& listing, std::string_view columns,
                              const std::string& condition, const std::string& limit) {
  return query.AsStatement(listing.from == "typed" ? kTypedColumns : "",
                           fmt::format("SELECT {} FROM {} AS x WHERE {} ORDER BY {} {}", columns,
                                       listing.from, condition, listing.order, limit));
}

ast::StatementPtr ReadShowGrants(Parser& parser) {
  CatalogQuery query(parser, kSystem);
  if (!parser.Take(Word::kOn)) parser.Refuse("SHOW GRANTS without ON");
  if (!parser.Take(Word::kTable) && !parser.Take(Word::kView)) {
    return warehouse::RefuseWord(parser, "SHOW GRANTS ON");
  }
  const std::string condition = query.OfTable(warehouse::ReadObjectName(parser, kSystem));
  return query.AsStatement("", fmt::format(kGrantsQuery, condition));
}

}  // namespace

ast::StatementPtr ReadShow(Parser& parser) {
  parser.Expect(Word::kShow);
  if (parser.Take("grants")) return ReadShowGrants(parser);
  const bool is_terse = parser.Take("terse");
  const auto listing = std::ranges::find_if(kListings, [&parser](const Listing& one) {
    return one.second.empty() ? parser.Take(one.first)
                              : warehouse::TakeWords(parser, one.first, one.second);
  });
  if (listing == std::end(kListings)) return warehouse::RefuseWord(parser, "SHOW");
  if (parser.Is("history")) parser.Refuse("time travel with HISTORY");
  CatalogQuery query(parser, kSystem);
  const auto read_value = [&] { return query.Value(warehouse::ReadString(parser)); };
  std::string condition;
  if (parser.Take(Word::kLike)) condition = "name ILIKE " + read_value() + " AND ";
  condition += ReadScope(parser, listing->scope, &query);
  if (warehouse::TakeWords(parser, "starts", "with")) {
    condition += fmt::format(" AND starts_with(name, {})", read_value());
  }
  std::string limit;
  if (parser.Take(Word::kLimit)) {
    limit = fmt::format("LIMIT {}", parser.ReadWholeNumber());
    if (parser.Take(Word::kFrom)) condition += " AND name > " + read_value();
  }
  const bool has_fewer = is_terse && !listing->terse.empty();
  return MakeListing(query, *listing, has_fewer ? listing->terse : listing->columns, condition,
                     limit);
}

ast::StatementPtr ReadDescribe(Parser& parser) {
  parser.Advance();
  CatalogQuery query(parser, kSystem);
  if (parser.Take(Word::kTable) || parser.Take(Word::kView)) {
    const std::string condition = query.OfTable(warehouse::ReadObjectName(parser, kSystem));
    if (parser.Take("type")) {
      parser.Expect(Word::kEquals);
      if (!parser.Take(Word::kColumns))
        return warehouse::RefuseWord(parser, "DESCRIBE with TYPE =");
    }
    return query.AsStatement(kTypedColumns, fmt::format(kDescribeQuery, condition));
  }
  const bool is_sequence = parser.Take("sequence");
  const bool is_schema = !is_sequence && parser.Take(Word::kSchema);
  std::string condition = "true";
  if (is_sequence) {
    condition = query.OfTable(warehouse::ReadObjectName(parser, kSystem));
  } else if (is_schema) {
    condition = query.InSchema(warehouse::ReadSchemaName(parser, kSystem));
  } else if (parser.Take(Word::kDatabase)) {
    query.RequireDatabase(warehouse::ReadDatabaseName(parser, kSystem));
  } else {
    return warehouse::RefuseWord(parser, "DESCRIBE");
  }
  const Listing& listing = *std::ranges::find(kListings,
                                              is_sequence ? "sequences"
                                              : is_schema ? "objects"
                                                          : "schemas",
                                              &Listing::first);
  const std::string contents = fmt::format(
      "'epoch'::timestamptz AS created_on, name, {} AS kind",
      is_schema ? "CASE WHEN kind IN ('v', 'm') THEN 'VIEW' ELSE 'TABLE' END" : "'SCHEMA'");
  return MakeListing(query, listing, is_sequence ? listing.columns : contents, condition, "");
}

}  // namespace helios::sql::dialect::snowflake
