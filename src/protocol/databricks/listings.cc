#include "protocol/databricks/internal/listings.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/databricks/databricks.h"

namespace helios::protocol::databricks {
namespace {

using Rows = std::vector<gateway::QueryRun::TextRow>;

struct Listing {
  std::string_view call;
  // With spaces between them. Those with a '#' are integers.
  std::string_view columns;
  // Runs in each catalog. Its parameters are the request's fields from 3 on, as patterns.
  std::string_view sql;
  int16_t pattern_count = 0;
  bool is_postgresql = false;
};

constexpr std::string_view kCatalogsSql = R"(
SELECT datname FROM pg_catalog.pg_database
WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT')
  AND datname ILIKE $1 ORDER BY 1)";

constexpr Listing kListings[] = {
    {"GetCatalogs", "TABLE_CAT"},
    {"GetTableTypes", "TABLE_TYPE"},
    {"GetTypeInfo", "TYPE_NAME #DATA_TYPE #NULLABLE"},
    {"GetSchemas", "TABLE_SCHEM TABLE_CATALOG", R"(
SELECT schema_name, catalog_name FROM information_schema.schemata
WHERE schema_name ILIKE ? ORDER BY 1)",
     1},
    {"GetTables",
     "TABLE_CAT TABLE_SCHEM TABLE_NAME TABLE_TYPE REMARKS TYPE_CAT TYPE_SCHEM TYPE_NAME "
     "SELF_REFERENCING_COL_NAME REF_GENERATION",
     R"(
SELECT table_catalog, table_schema, table_name,
  CASE WHEN table_type LIKE '%VIEW' THEN 'VIEW' ELSE 'TABLE' END, coalesce(comment, '')
FROM information_schema.tables WHERE table_schema ILIKE ? AND table_name ILIKE ? ORDER BY 4, 2, 3)",
     2},
    {"GetColumns",
     "TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME #DATA_TYPE TYPE_NAME #COLUMN_SIZE "
     "#BUFFER_LENGTH "
     "#DECIMAL_DIGITS #NUM_PREC_RADIX #NULLABLE REMARKS COLUMN_DEF #SQL_DATA_TYPE "
     "#SQL_DATETIME_SUB "
     "#CHAR_OCTET_LENGTH #ORDINAL_POSITION IS_NULLABLE SCOPE_CATALOG SCOPE_SCHEMA SCOPE_TABLE "
     "#SOURCE_DATA_TYPE IS_AUTO_INCREMENT",
     R"(
SELECT table_catalog, table_schema, table_name, column_name, NULL, full_data_type,
  numeric_precision, NULL, numeric_scale, CASE WHEN numeric_precision > 0 THEN 10 END,
  CASE is_nullable WHEN 'YES' THEN 1 ELSE 0 END, coalesce(comment, ''), column_default, NULL, NULL,
  NULL, ordinal_position, is_nullable
FROM information_schema.columns
WHERE table_schema ILIKE ? AND table_name ILIKE ? AND column_name ILIKE ? ORDER BY 2, 3, 17)",
     3},
    {"GetFunctions",
     "FUNCTION_CAT FUNCTION_SCHEM FUNCTION_NAME REMARKS #FUNCTION_TYPE SPECIFIC_NAME",
     R"(
SELECT current_database(), s, proname, obj_description(p.oid, 'pg_proc'), 1 + proretset::int, proname
FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace,
  coalesce(nullif(nspname::text, 'public'), 'default') s
WHERE s NOT IN ('pg_catalog', 'information_schema') AND s ILIKE $1 AND proname ILIKE $2
ORDER BY 2, 3)",
     2, true},
    {"GetPrimaryKeys", "TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME #KEY_SEQ PK_NAME", R"(
SELECT k.table_catalog, s, k.table_name, column_name, ordinal_position, constraint_name
FROM information_schema.table_constraints
  JOIN information_schema.key_column_usage k USING (constraint_schema, constraint_name, table_name),
  coalesce(nullif(k.table_schema::text, 'public'), 'default') s
WHERE constraint_type = 'PRIMARY KEY' AND s ILIKE $1 AND k.table_name ILIKE $2 ORDER BY 2, 3, 5)",
     2, true},
    {"GetCrossReference",
     "PKTABLE_CAT PKTABLE_SCHEM PKTABLE_NAME PKCOLUMN_NAME FKTABLE_CAT FKTABLE_SCHEM FKTABLE_NAME "
     "FKCOLUMN_NAME #KEY_SEQ #UPDATE_RULE #DELETE_RULE FK_NAME PK_NAME",
     R"(
SELECT p.table_catalog, ps, p.table_name, p.column_name, f.table_catalog, fs, f.table_name,
  f.column_name, f.ordinal_position, array_position(rules, update_rule::text) - 1,
  array_position(rules, delete_rule::text) - 1, f.constraint_name, p.constraint_name
FROM information_schema.referential_constraints r
  JOIN information_schema.key_column_usage f USING (constraint_schema, constraint_name)
  JOIN information_schema.key_column_usage p
    ON p.constraint_schema = unique_constraint_schema AND p.constraint_name = unique_constraint_name
    AND p.ordinal_position = f.position_in_unique_constraint,
  coalesce(nullif(p.table_schema::text, 'public'), 'default') ps,
  coalesce(nullif(f.table_schema::text, 'public'), 'default') fs,
  string_to_array('CASCADE,RESTRICT,SET NULL,NO ACTION,SET DEFAULT', ',') rules
WHERE ps ILIKE $1 AND p.table_name ILIKE $2 AND f.table_catalog ILIKE $3 AND fs ILIKE $4
  AND f.table_name ILIKE $5 ORDER BY 6, 7, 12, 9)",
     5, true},
};

// JDBC's patterns are those of LIKE. Databricks takes a star for a percent sign too.
gateway::Parameter PatternOf(const ThriftValue& field) {
  std::string pattern(field.text.empty() ? "%" : field.text);
  std::ranges::replace(pattern, '*', '%');
  return {type_oid::kText, std::move(pattern)};
}

// Runs the query in a session of its own, since the caller's has one catalog and one dialect.
Status Collect(const Caller& caller, const std::string& catalog, const sql::Dialect* dialect,
               std::string_view sql, const gateway::Parameters& parameters, Rows* rows) {
  compute::SessionOptions options = gateway::SessionOptionsOf(caller.request);
  options.database = catalog;
  options.dialect = dialect;
  HELIOS_TRY(const auto session, caller.gateway.OpenSession(caller.identity, options));
  Status status = RunNow(caller.gateway, *session, [&](gateway::QueryRun& run) -> Status {
    HELIOS_TRY(const gateway::ResultPtr result, run.Execute(sql, {&parameters, 1}));
    for (size_t page_index = 0; page_index < result->pages().size(); ++page_index) {
      HELIOS_TRY(const gateway::Page page, result->ReadPage(page_index));
      for (size_t row = 0; row < page.row_count; ++row) {
        auto& texts = rows->emplace_back(page.columns.size());
        for (size_t index = 0; index < texts.size(); ++index) {
          if (page.columns[index].IsNull(row)) continue;
          AppendText(result->columns()[index], page.columns[index], row, &texts[index].emplace());
        }
      }
    }
    return Status::Ok();
  });
  CloseSession(*session);
  return status;
}

// What SQL leaves to do.
void Complete(std::string_view call, const ThriftValue& request, Rows* rows) {
  if (call == "GetTables" && !request[5].items.empty()) {
    std::erase_if(*rows, [&](const auto& row) {
      return std::ranges::count(request[5].items, row[3].value_or(""), &ThriftValue::text) == 0;
    });
  }
  if (call != "GetColumns") return;
  for (auto& row : *rows) {
    const SparkType type = ReadSparkType(row[5].value_or(""));
    row[4] = std::to_string(NamesOf(type).jdbc_number);
    if (type.shape == SparkType::Shape::kScalar) row[5] = AsciiUpper(row[5].value_or(""));
  }
}

Result<Rows> ListRows(const Caller& caller, const std::string& current_catalog,
                      const Listing& listing, const ThriftValue& request) {
  if (listing.call == "GetTableTypes") return Rows{{"TABLE"}, {"VIEW"}};
  Rows rows;
  if (listing.call == "GetTypeInfo") {
    for (const TypeNames& names : ScalarTypeNames()) {
      rows.push_back({std::string(names.sql), std::to_string(names.jdbc_number), "1"});
    }
    return rows;
  }
  Rows catalogs;
  HELIOS_TRY(
      Collect(caller, current_catalog, nullptr, kCatalogsSql, {PatternOf(request[2])}, &catalogs));
  if (listing.sql.empty()) return catalogs;
  gateway::Parameters patterns;
  for (int16_t index = 0; index < listing.pattern_count; ++index) {
    patterns.push_back(PatternOf(request[static_cast<int16_t>(3 + index)]));
  }
  for (const auto& catalog : catalogs) {
    const Status listed =
        Collect(caller, catalog[0].value_or(""),
                listing.is_postgresql ? nullptr : &sql::Databricks(), listing.sql, patterns, &rows);
    if (!listed.Is(ErrorCode::kInvalidCatalogName)) HELIOS_TRY(listed);  // It was just dropped.
  }
  Complete(listing.call, request, &rows);
  return rows;
}

std::vector<std::pair<std::string, Oid>> FieldsOf(std::string_view columns) {
  std::vector<std::pair<std::string, Oid>> fields;
  while (!columns.empty()) {
    const std::string_view name = columns.substr(0, columns.find(' '));
    columns.remove_prefix(std::min(columns.size(), name.size() + 1));
    const bool is_integer = name.starts_with('#');
    fields.emplace_back(name.substr(is_integer ? 1 : 0),
                        is_integer ? type_oid::kInt4 : type_oid::kText);
  }
  return fields;
}

}  // namespace

bool IsListing(std::string_view call) {
  return std::ranges::count(kListings, call, &Listing::call) > 0;
}

Result<gateway::QueryPtr> StartListing(const Caller& caller, gateway::HeldSession& session,
                                       std::string_view call, const ThriftValue& request) {
  const Listing& listing = *std::ranges::find(kListings, call, &Listing::call);
  SessionNote& note = *session.note<SessionNote>();
  const std::string catalog = [&note] {
    const std::lock_guard lock(note.mutex);
    return note.catalog;
  }();
  HELIOS_TRY(Rows rows, ListRows(caller, catalog, listing, request));
  auto fields = FieldsOf(listing.columns);
  for (auto& row : rows) row.resize(fields.size());
  return session.Start(
      [fields = std::move(fields), rows = std::move(rows)](gateway::QueryRun& run) -> Status {
        HELIOS_TRY(gateway::ResultPtr result, run.MakeResult(fields, rows));
        run.Keep(std::move(result));
        return Status::Ok();
      },
      {.note = std::make_shared<Operation>()});
}

}  // namespace helios::protocol::databricks
