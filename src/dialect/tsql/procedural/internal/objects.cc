#include "dialect/tsql/procedural/internal/objects.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/deparse/deparse.h"

namespace helios::tsql {

namespace {

using sql::QuoteLiteral;

std::string FindWritten(const ast::NameList& names, std::string_view written) {
  const auto found = std::ranges::find_if(names, [written](const std::string& name) {
    return EqualsIgnoringCase(name, TruncateName(written));
  });
  return found == names.end() ? "" : *found;
}

Result<std::string> FindName(EngineSession& engine_session, std::string_view column,
                             std::string_view table, const std::string& written) {
  HELIOS_TRY(
      const std::vector<Row> rows,
      engine_session.Query(fmt::format("SELECT {0}::text FROM pg_catalog.{1} WHERE lower({0}) = "
                                       "lower({2}) ORDER BY {0} <> {2} LIMIT 1",
                                       column, table, QuoteLiteral(written))));
  return rows.empty() ? "" : TextIn(rows[0][0]);
}

// Kind, name, a text and two truths.
constexpr std::string_view kPartsOfTable = R"sql(
SELECT * FROM (
SELECT 'column' AS kind, attname::text, format_type(atttypid, atttypmod), attidentity IN ('a', 'd'),
  atthasdef, attnum::int4 AS place
FROM pg_attribute WHERE attrelid = {0} AND attnum > 0 AND NOT attisdropped
UNION ALL SELECT 'national', attname::text, '', false, false, 2000 FROM pg_attribute
WHERE attrelid = {0} AND attnum > 0 AND atttypid::regtype IN ('text', 'varchar', 'bpchar')
  AND COALESCE(attoptions[1], '') !~ '=.(var)?char'
UNION ALL SELECT 'constraint', conname::text, '', false, false, 0 FROM pg_constraint WHERE conrelid = {0}
UNION ALL SELECT 'index', relname::text, '', false, false, 0
FROM pg_index JOIN pg_class ON oid = indexrelid WHERE indrelid = {0}
UNION ALL SELECT 'option', split_part(o, '=', 1), substr(o, strpos(o, '=') + 1), false, false, 0
FROM pg_class, unnest(reloptions) o WHERE oid = {0}
UNION ALL SELECT 'key', attname::text, '', false, false, array_position(conkey, attnum)
FROM pg_constraint, pg_attribute WHERE conrelid = {0} AND attrelid = {0}
  AND attnum = ANY (conkey) AND contype = 'p'
) parts ORDER BY place)sql";

}  // namespace

std::string StoredObject::Quoted() const {
  return schema.empty() ? QuoteIdentifier(name) : sql::QuoteQualifiedName({schema, name});
}

const StoredColumn* StoredTable::FindColumn(std::string_view written) const {
  const auto found = std::ranges::find_if(columns, [written](const StoredColumn& column) {
    return EqualsIgnoringCase(column.name, TruncateName(written));
  });
  return found == columns.end() ? nullptr : &*found;
}

std::string StoredTable::FindConstraint(std::string_view written) const {
  return FindWritten(constraints, written);
}

std::string StoredTable::FindIndex(std::string_view written) const {
  const std::string plain = FindWritten(indexes, written);
  return plain.empty() ? FindWritten(indexes, fmt::format("{}${}", written, oid)) : plain;
}

std::string StoredTable::DefaultName(const std::string& column) const {
  const auto option = options.find(DefaultOption(column));
  if (option != options.end()) return option->second.substr(0, option->second.find('\n'));
  return std::string(TruncateName(fmt::format("DF__{}__{}", name, column)));
}

std::string DefaultOption(std::string_view column) {
  std::string option = syntax::kDefaultOptionPrefix;
  // That sign ends the name of an option.
  for (const char c : column) option += c == '=' ? "%3D" : std::string(1, c);
  return std::string(TruncateName(option));
}

Result<std::optional<StoredObject>> FindObject(EngineSession& engine_session,
                                               const ast::RelationName& name) {
  const std::string schema = name.name.find_first_of("#@") == 0 ? "n.oid = pg_my_temp_schema()"
                             : name.schema.empty() ? "n.nspname = ANY (current_schemas(false))"
                                                   : fmt::format("lower(n.nspname) = lower({})",
                                                                 QuoteLiteral(name.schema));
  HELIOS_TRY(const std::vector<Row> rows,
             engine_session.Query(fmt::format(R"sql(
SELECT n.nspname::text, o.name::text, o.kind, o.oid::int8, o.body,
  CASE WHEN o.body <> '' THEN has_function_privilege(o.oid, 'EXECUTE') AND has_schema_privilege(n.oid, 'USAGE') ELSE false END
FROM pg_namespace n JOIN (
  SELECT oid, relname AS name, relnamespace AS space, '' AS body,
    CASE relkind WHEN 'v' THEN 'VIEW' WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END AS kind
  FROM pg_class WHERE lower(relname) = lower({0}) AND relkind IN ('r', 'p', 'v', 'S')
  UNION ALL SELECT oid, proname, pronamespace, prosrc, CASE prokind WHEN 'p' THEN 'PROCEDURE' ELSE 'FUNCTION' END
  FROM pg_proc WHERE oid >= 16384 AND lower(proname) = lower({0})) o ON o.space = n.oid
WHERE {1} ORDER BY array_position(current_schemas(false), n.nspname), o.name <> {0} LIMIT 1)sql",
                                              QuoteLiteral(name.name), schema)));
  if (rows.empty()) return std::optional<StoredObject>();
  const Row& row = rows[0];
  return std::optional(StoredObject{TextIn(row[0]), TextIn(row[1]), TextIn(row[2]),
                                    row[3].As<int64_t>(), TextIn(row[4]),
                                    row[5].As<uint8_t>() != 0});
}

Result<StoredTable> FindTable(EngineSession& engine_session, const ast::RelationName& name) {
  HELIOS_TRY(std::optional<StoredObject> object, FindObject(engine_session, name));
  if (!object.has_value() || (object->kind != "TABLE" && object->kind != "VIEW")) {
    return syntax::Numbered(208, fmt::format("Invalid object name '{}'.", name.name));
  }
  StoredTable table{std::move(*object)};
  HELIOS_TRY(const std::vector<Row> parts,
             engine_session.Query(fmt::format(kPartsOfTable, table.oid)));
  for (const Row& part : parts) {
    const std::string kind = TextIn(part[0]), own = TextIn(part[1]);
    const auto holds = [&part](size_t index) { return part[index].As<uint8_t>() != 0; };
    if (kind == "column") table.columns.push_back({own, TextIn(part[2]), holds(3), holds(4)});
    if (kind == "national") {
      for (StoredColumn& column : table.columns) column.is_national |= column.name == own;
    }
    if (kind == "constraint") table.constraints.push_back(own);
    if (kind == "index") table.indexes.push_back(own);
    if (kind == "option") table.options[own] = TextIn(part[2]);
    if (kind == "key") table.primary_key.push_back(own);
  }
  return table;
}

Result<std::string> FindSchema(EngineSession& engine_session, const std::string& written) {
  return FindName(engine_session, "nspname", "pg_namespace", written);
}

Result<std::string> FindDatabase(EngineSession& engine_session, const std::string& written) {
  return FindName(engine_session, "datname", "pg_database", written);
}

}  // namespace helios::tsql
