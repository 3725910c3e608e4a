// pg_statistic_ext, and what ANALYZE has found out about several columns together.

#include "dialect/pg/system_views/extended_statistics.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "common/catalog/row_security.h"
#include "common/catalog/statistics_object.h"
#include "common/types/array.h"
#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "dialect/pg/functions/stored_text.h"
#include "query/session/access/privileges.h"
#include "query/sql/plan/walk.h"

namespace helios::compute {
namespace {

using catalog::JointStatistics;
using catalog::StatisticsObject;

// The value of a key. None: it is no value of the type any more. `type` is below every domain.
std::optional<Vector> ValueOfKey(SessionCatalog& catalog, SqlType type, const std::string& key) {
  const PhysicalType physical = PhysicalTypeOf(type.oid, &catalog.Lookup());
  const KeyColumn column(type, physical, SortOrder());
  Vector value(type, physical);
  std::string_view rest = key;
  if (!DecodeKey(column, &rest, &value, 0).ok()) return std::nullopt;
  // Keys keep neither the zeros of numeric(10,2) nor the blanks of char(10).
  if (HasTypmodCoercion(type) && !ApplyTypmod(type, /*is_explicit=*/true, &value, 0).ok()) {
    return std::nullopt;
  }
  return value;
}

SqlType TypeOfMember(const StatisticsObject& object, const catalog::Table& table, size_t member) {
  if (member >= object.columns.size()) {
    return object.expressions[member - object.columns.size()].type;
  }
  return table.FindColumn(object.columns[member])->type;
}

// Expressions count down from -1, as PostgreSQL shows them.
int32_t NumberOfMember(const StatisticsObject& object, size_t member) {
  if (member < object.columns.size()) return object.columns[member];
  return static_cast<int32_t>(object.columns.size()) - static_cast<int32_t>(member) - 1;
}

std::string ListMembers(const StatisticsObject& object, uint32_t members) {
  std::string list;
  for (size_t member = 0; member < object.member_count(); ++member) {
    if ((members >> member & 1) == 0) continue;
    list += (list.empty() ? "" : ", ") + std::to_string(NumberOfMember(object, member));
  }
  return list;
}

// {"1, 2": 100}
std::string ShowDistinct(const StatisticsObject& object) {
  std::string text;
  for (const JointStatistics::Distinct& one : object.facts.distinct) {
    text += fmt::format("{}\"{}\": {:.0f}", text.empty() ? "{" : ", ",
                        ListMembers(object, one.members), std::round(one.count));
  }
  return text.empty() ? text : text + "}";
}

// {"1 => 2": 0.950000}
std::string ShowDependencies(const StatisticsObject& object) {
  std::string text;
  for (const JointStatistics::Dependency& one : object.facts.dependencies) {
    text += fmt::format("{}\"{} => {}\": {:.6f}", text.empty() ? "{" : ", ",
                        ListMembers(object, one.from), NumberOfMember(object, one.to), one.degree);
  }
  return text.empty() ? text : text + "}";
}

// The most common combinations as arrays of two dimensions. Empty: there are none.
struct CommonArrays {
  std::string values;
  std::string nulls;
};
CommonArrays ShowCommon(SessionCatalog& catalog, const StatisticsObject& object,
                        const catalog::Table& table) {
  const std::vector<JointStatistics::Common>& common = object.facts.common;
  if (common.empty()) return {};
  TextFormat format = catalog.state().settings().text_format();
  format.lookup = &catalog.Lookup();
  ArrayBuilder values(type_oid::kText);
  ArrayBuilder nulls(type_oid::kBool);
  for (const JointStatistics::Common& one : common) {
    for (size_t member = 0; member < one.values.size(); ++member) {
      const bool is_null = one.values[member].empty();
      nulls.AddFixed<uint8_t>(is_null ? 1 : 0);
      if (is_null) {
        values.AddNull();
        continue;
      }
      const SqlType type =
          sql::plan::WithoutDomains(TypeOfMember(object, table, member), catalog.Lookup());
      const std::optional<Vector> value = ValueOfKey(catalog, type, one.values[member]);
      if (!value.has_value()) return {};
      const Result<std::string> text = FormatTextValue(Value::FromVector(*value, 0), format);
      if (!text.ok()) return {};
      values.AddBytes(*text);
    }
  }
  const std::vector<int32_t> dimensions = {static_cast<int32_t>(common.size()),
                                           static_cast<int32_t>(object.member_count())};
  return {values.Finish(dimensions, {1, 1}), nulls.Finish(dimensions, {1, 1})};
}

std::string Fractions(const std::vector<JointStatistics::Common>& common,
                      double JointStatistics::Common::*fraction) {
  ArrayBuilder array(type_oid::kFloat8);
  for (const JointStatistics::Common& one : common) array.AddFixed(one.*fraction);
  return array.Finish();
}

std::vector<std::string> LettersOf(const StatisticsObject& object) {
  std::vector<std::string> letters;
  for (const char letter : object.kinds) letters.emplace_back(1, letter);
  return letters;
}

// Calls `visit` for each object with facts whose table belongs to the session's role. Who may read
// the table sees no more of it than policies and column privileges let through.
template <typename Visit>
void ForEachVisible(SessionCatalog& catalog, Visit visit) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const StatisticsObject* object : catalog::StatisticsObjects(*snapshot)) {
    const catalog::Table* table = snapshot->FindTable(object->table);
    if (object->facts.row_count == 0 || table == nullptr) continue;
    const bool is_shown = IsOwner(*snapshot, catalog.role(), *table) &&
                          !catalog::IsRestricted(*snapshot, *table, catalog.role());
    if (is_shown) visit(*snapshot, *object, *table);
  }
}

void SetNames(const catalog::Snapshot& snapshot, const StatisticsObject& object,
              const catalog::Table& table, SystemRowBuilder& rows) {
  const auto name_of = [](const catalog::Object* found) {
    return found == nullptr ? std::string() : found->name;
  };
  rows.Set("schemaname", name_of(snapshot.FindSchema(table.schema)));
  rows.Set("tablename", table.name);
  rows.Set("statistics_schemaname", name_of(snapshot.FindSchema(object.schema)));
  rows.Set("statistics_name", object.name);
  rows.Set("statistics_owner", name_of(snapshot.FindRole(object.owner)));
  rows.Set("inherited", table.table_kind == catalog::TableKind::kPartitioned);
}

}  // namespace

std::string ArrayOfKeys(SessionCatalog& catalog, SqlType type,
                        const std::vector<std::string>& keys) {
  type = sql::plan::WithoutDomains(type, catalog.Lookup());
  ArrayBuilder values(type.oid, PhysicalTypeOf(type.oid, &catalog.Lookup()));
  for (const std::string& key : keys) {
    const std::optional<Vector> value = ValueOfKey(catalog, type, key);
    if (!value.has_value()) return "";
    values.AddFrom(*value, 0);
  }
  return values.Finish();
}

Status FillPgStatisticExt(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const StatisticsObject* object : catalog::StatisticsObjects(*catalog.Current())) {
    rows.Set("oid", object->oid);
    rows.Set("stxrelid", object->table);
    rows.Set("stxname", object->name);
    rows.Set("stxnamespace", object->schema);
    rows.Set("stxowner", object->owner);
    rows.Set("stxstattarget", object->target);
    if (rows.is_version_18 && object->target < 0) rows.SetNull("stxstattarget");
    rows.Set("stxkeys", object->columns);
    rows.Set("stxkind", LettersOf(*object));
    std::string expressions;
    for (const StatisticsObject::Expression& expression : object->expressions) {
      expressions += (expressions.empty() ? "" : ", ") + expression.sql.text;
    }
    rows.SetOrNull("stxexprs", expressions);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgStatisticExtData(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  TextFormat format = catalog.state().settings().text_format();
  for (const StatisticsObject* object : catalog::StatisticsObjects(*snapshot)) {
    const catalog::Table* table = snapshot->FindTable(object->table);
    if (object->facts.row_count == 0 || table == nullptr) continue;
    rows.Set("stxoid", object->oid);
    rows.Set("stxdinherit", table->table_kind == catalog::TableKind::kPartitioned);
    rows.SetOrNull("stxdndistinct", ShowDistinct(*object));
    rows.SetOrNull("stxddependencies", ShowDependencies(*object));
    const std::string values = ShowCommon(catalog, *object, *table).values;
    std::string text;
    if (!values.empty()) HELIOS_TRY(FormatArrayText(values, format, &text));
    rows.SetOrNull("stxdmcv", text);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgStatsExt(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachVisible(catalog, [&](const catalog::Snapshot& snapshot, const StatisticsObject& object,
                              const catalog::Table& table) {
    SetNames(snapshot, object, table, rows);
    std::vector<std::string> names, expressions;
    for (const int16_t column : object.columns) names.push_back(table.FindColumn(column)->name);
    if (!names.empty()) rows.Set("attnames", names);
    for (const StatisticsObject::Expression& expression : object.expressions) {
      expressions.push_back(
          ShowExpression(catalog, expression.sql.text, &table, {}, /*pretty=*/false));
    }
    if (!expressions.empty()) rows.Set("exprs", expressions);
    rows.Set("kinds", LettersOf(object));
    rows.SetOrNull("n_distinct", ShowDistinct(object));
    rows.SetOrNull("dependencies", ShowDependencies(object));
    const CommonArrays common = ShowCommon(catalog, object, table);
    if (!common.values.empty()) {
      rows.Set("most_common_vals", common.values);
      rows.Set("most_common_val_nulls", common.nulls);
      rows.Set("most_common_freqs",
               Fractions(object.facts.common, &JointStatistics::Common::fraction));
      rows.Set("most_common_base_freqs",
               Fractions(object.facts.common, &JointStatistics::Common::base_fraction));
    }
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatsExtExprs(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachVisible(catalog, [&](const catalog::Snapshot& snapshot, const StatisticsObject& object,
                              const catalog::Table& table) {
    for (size_t i = 0; i < object.facts.expressions.size(); ++i) {
      const StatisticsObject::Expression& expression = object.expressions[i];
      const catalog::ColumnStatistics& known = object.facts.expressions[i];
      SetNames(snapshot, object, table, rows);
      rows.Set("expr", ShowExpression(catalog, expression.sql.text, &table, {}, /*pretty=*/false));
      rows.Set("null_frac", known.null_fraction);
      rows.Set("avg_width", static_cast<int32_t>(known.width_bytes + 0.5));
      rows.Set("n_distinct", known.distinct);
      rows.Set("correlation", known.correlation);
      if (!known.common_values.empty()) {
        ArrayBuilder fractions(type_oid::kFloat4);
        for (const double one : known.common_fractions) {
          fractions.AddFixed(static_cast<float>(one));
        }
        rows.SetOrNull("most_common_vals",
                       ArrayOfKeys(catalog, expression.type, known.common_values));
        rows.Set("most_common_freqs", fractions.Finish());
      }
      if (!known.bounds.empty()) {
        rows.SetOrNull("histogram_bounds", ArrayOfKeys(catalog, expression.type, known.bounds));
      }
      rows.End();
    }
  });
  return Status::Ok();
}

}  // namespace helios::compute
