// information_schema as views over pg_catalog, with the columns of SQL:2016 part 11 that PostgreSQL
// 15 shows. Each body is bound like any other view.

#include "common/catalog/internal/information_schema.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "common/catalog/internal/foreign_data_views.h"
#include "common/catalog/internal/system_tables.h"

namespace helios::catalog::internal {

namespace {

// What the standard tells of the size of a type: columns that stand over `type_oid` and
// `type_modifier` of a view's query.
struct TypeFact {
  std::string_view name;
  const char* sql;
};
constexpr TypeFact kTypeFacts[] = {
    {"character_maximum_length",
     "CASE WHEN type_oid IN (1042, 1043) AND type_modifier > 4 THEN type_modifier - 4 WHEN "
     "type_oid IN (1560, 1562) AND type_modifier > 0 THEN type_modifier END"},
    {"character_octet_length",
     "CASE WHEN type_oid IN (1042, 1043) AND type_modifier > 4 THEN 4 * (type_modifier - 4) WHEN "
     "type_oid IN (25, 1042, 1043) THEN 1073741824 END"},
    {"numeric_precision",
     "CASE type_oid WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 WHEN 701 "
     "THEN 53 WHEN 1700 THEN CASE WHEN type_modifier > 4 THEN ((type_modifier - 4) >> 16) & "
     "65535 END END"},
    {"numeric_precision_radix",
     "CASE WHEN type_oid IN (21, 23, 20, 700, 701) THEN 2 WHEN type_oid = 1700 THEN 10 END"},
    {"numeric_scale",
     "CASE WHEN type_oid IN (21, 23, 20) THEN 0 WHEN type_oid = 1700 AND type_modifier > 4 THEN "
     "(type_modifier - 4) & 2047 END"},
    {"datetime_precision",
     "CASE WHEN type_oid = 1082 THEN 0 WHEN type_oid IN (1083, 1114, 1184, 1266) THEN CASE WHEN "
     "type_modifier >= 0 THEN type_modifier ELSE 6 END WHEN type_oid = 1186 THEN CASE WHEN "
     "type_modifier >= 0 AND type_modifier & 65535 <> 65535 THEN type_modifier & 65535 ELSE 6 "
     "END END"},
};

// About what HeliosDB does not have, and claims of conformance that it does not make.
constexpr StandardView kEmptyViews[] = {
    {"check_constraint_routine_usage",
     "constraint_catalog constraint_schema constraint_name specific_catalog specific_schema "
     "specific_name",
     nullptr},
    {"routine_column_usage",
     "specific_catalog specific_schema specific_name routine_catalog routine_schema routine_name "
     "table_catalog table_schema table_name column_name",
     nullptr},
    {"routine_routine_usage",
     "specific_catalog specific_schema specific_name routine_catalog routine_schema routine_name",
     nullptr},
    {"routine_sequence_usage",
     "specific_catalog specific_schema specific_name routine_catalog routine_schema routine_name "
     "sequence_catalog sequence_schema sequence_name",
     nullptr},
    {"routine_table_usage",
     "specific_catalog specific_schema specific_name routine_catalog routine_schema routine_name "
     "table_catalog table_schema table_name",
     nullptr},
    {"sql_features",
     "feature_id feature_name sub_feature_id sub_feature_name is_supported is_verified_by "
     "comments",
     nullptr},
    {"sql_implementation_info",
     "implementation_info_id implementation_info_name integer_value character_value comments",
     nullptr},
    {"sql_parts", "feature_id feature_name is_supported is_verified_by comments", nullptr},
    {"sql_sizing", "sizing_id sizing_name supported_value comments", nullptr},
    {"transforms",
     "udt_catalog udt_schema udt_name specific_catalog specific_schema specific_name group_name "
     "transform_type",
     nullptr},
    {"triggered_update_columns",
     "trigger_catalog trigger_schema trigger_name event_object_catalog event_object_schema "
     "event_object_table event_object_column",
     nullptr},
    {"view_routine_usage",
     "table_catalog table_schema table_name specific_catalog specific_schema specific_name",
     nullptr},
};

// PostgreSQL gives these views OIDs at initdb, so no client knows them by number.
constexpr Oid kFirstViewOid = 13220;

bool IsOneOf(std::string_view name, std::span<const std::string_view> list) {
  return std::find(list.begin(), list.end(), name) != list.end();
}

// The type below the standard's domain: sql_identifier, cardinal_number, or one of character_data
// and yes_or_no. A column's name tells which.
SqlType ColumnType(std::string_view name) {
  static constexpr std::string_view kIdentifiers[] = {"grantor",          "grantee",
                                                      "form_of_use",      "character_repertoire",
                                                      "schema_owner",     "event_object_table",
                                                      "dependent_column", "event_object_column"};
  // Named like identifiers.
  static constexpr std::string_view kTexts[] = {
      "library_name", "external_name",    "implementation_info_name",
      "feature_name", "sub_feature_name", "sizing_name"};
  static constexpr std::string_view kNumbers[] = {"ordinal_position",
                                                  "character_maximum_length",
                                                  "character_octet_length",
                                                  "numeric_precision",
                                                  "numeric_precision_radix",
                                                  "numeric_scale",
                                                  "datetime_precision",
                                                  "interval_precision",
                                                  "maximum_cardinality",
                                                  "position_in_unique_constraint",
                                                  "char_max_length",
                                                  "char_octet_length",
                                                  "max_dynamic_result_sets",
                                                  "action_order",
                                                  "integer_value",
                                                  "supported_value",
                                                  "sizing_id"};
  constexpr std::string_view kOfCast = "result_cast_";
  if (name.starts_with(kOfCast)) name.remove_prefix(kOfCast.size());
  if (name == "created" || name == "last_altered") return {type_oid::kTimestamptz};
  if (IsOneOf(name, kTexts)) return {type_oid::kVarchar};
  if (name.ends_with("_name") || name.ends_with("_catalog") || name.ends_with("_schema") ||
      name.ends_with("_identifier") || name.starts_with("action_reference_") ||
      IsOneOf(name, kIdentifiers)) {
    return {type_oid::kName};
  }
  return {IsOneOf(name, kNumbers) ? type_oid::kInt4 : type_oid::kVarchar};
}

// A column of a view in SQL; `mark` as in StandardView::columns, or 0.
std::string ColumnSql(char mark, std::string_view name) {
  if (mark == '-') return "NULL";
  if (mark == 0) return fmt::format("v.{}", name);
  for (const TypeFact& fact : kTypeFacts) {
    if (fact.name == name) return fmt::format("({})", fact.sql);
  }
  return "NULL";
}

// Views of grants show those by and to the reader's roles, the role_ ones only such to PUBLIC that
// one of the reader's roles made.
std::string GrantFilter(std::string_view name, std::string_view columns) {
  if (!columns.starts_with("grantor grantee ")) return "";
  return fmt::format(
      " WHERE pg_catalog.pg_has_role(v.grantor::name, 'USAGE') OR CASE v.grantee::text WHEN "
      "'PUBLIC' THEN {} ELSE pg_catalog.pg_has_role(v.grantee::name, 'USAGE') END",
      name.starts_with("role_") ? "false" : "true");
}

// What the conditions of StandardView::sql stand for; $1 and $2 are their arguments.
struct RightsPattern {
  std::string_view name;
  std::string_view sql;
};
constexpr RightsPattern kRights[] = {
    {"@owns(", "pg_catalog.pg_has_role($1, 'USAGE')"},
    {"@uses(",
     "(pg_catalog.pg_has_role($1.relowner, 'USAGE') OR pg_catalog.has_table_privilege($1.oid, "
     "'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER') OR "
     "pg_catalog.has_any_column_privilege($1.oid, 'SELECT, INSERT, UPDATE, REFERENCES'))"},
    {"@writes(",
     "(pg_catalog.pg_has_role($1.relowner, 'USAGE') OR pg_catalog.has_table_privilege($1.oid, "
     "'INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER') OR "
     "pg_catalog.has_any_column_privilege($1.oid, 'INSERT, UPDATE, REFERENCES'))"},
    {"@uses_type(",
     "(pg_catalog.pg_has_role($1, 'USAGE') OR pg_catalog.has_type_privilege($2, 'USAGE'))"},
};

void ReplaceAll(std::string& text, std::string_view from, std::string_view to) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
}

// The end of what a parenthesis before `at` has opened.
size_t EndOfArguments(std::string_view text, size_t at) {
  for (int depth = 1; at < text.size(); ++at) {
    depth += text[at] == '(' ? 1 : (text[at] == ')' ? -1 : 0);
    if (depth == 0) break;
  }
  return at;
}

std::string WithRights(std::string sql) {
  for (const RightsPattern& pattern : kRights) {
    for (size_t at = sql.find(pattern.name); at != std::string::npos;
         at = sql.find(pattern.name, at)) {
      const size_t begin = at + pattern.name.size();
      const size_t end = EndOfArguments(sql, begin);
      const std::string arguments = sql.substr(begin, end - begin);
      const size_t comma = pattern.sql.find("$2") == std::string_view::npos ? std::string::npos
                                                                            : arguments.find(", ");
      std::string condition(pattern.sql);
      ReplaceAll(condition, "$1", arguments.substr(0, comma));
      if (comma != std::string::npos) ReplaceAll(condition, "$2", arguments.substr(comma + 2));
      sql.replace(at, end + 1 - at, condition);
    }
  }
  return sql;
}

// The view's query with each column as the type that it is shown as.
SystemTable MakeView(const StandardView& text) {
  SystemTable view;
  view.name = text.name;
  view.schema = kInformationSchema;
  view.is_view = true;
  std::string list;
  for (std::string_view rest = text.columns; !rest.empty();) {
    std::string_view name = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), name.size() + 1));
    char mark = name.front() == '-' || name.front() == '*' ? name.front() : '\0';
    if (mark != 0) name.remove_prefix(1);
    if (text.sql == nullptr) mark = '-';
    SystemColumn column;
    column.name = name;
    column.type = ColumnType(name);
    list += fmt::format("{}{}::{}", list.empty() ? "" : ", ", ColumnSql(mark, name),
                        FindType(column.type.oid)->sql_name);
    view.columns.push_back(std::move(column));
  }
  view.view_sql = fmt::format("SELECT {} FROM ({}) AS v{}", list,
                              text.sql == nullptr ? "SELECT WHERE false" : WithRights(text.sql),
                              GrantFilter(text.name, text.columns));
  return view;
}

}  // namespace

std::vector<SystemTable> InformationSchemaViews() {
  std::vector<SystemTable> views;
  for (const StandardView& text : StandardViews()) views.push_back(MakeView(text));
  for (const StandardView& text : kEmptyViews) views.push_back(MakeView(text));
  for (const StandardView& text : ForeignDataViews()) views.push_back(MakeView(text));
  for (size_t i = 0; i < views.size(); ++i) views[i].oid = kFirstViewOid + static_cast<Oid>(i);
  return views;
}

}  // namespace helios::catalog::internal
