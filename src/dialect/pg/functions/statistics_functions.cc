// The SQL behind extended statistics.

#include "common/catalog/statistics_object.h"
#include "common/types/array.h"
#include "common/types/text.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/functions/stored_text.h"
#include "query/ddl/tables/statistics_objects.h"

namespace helios::compute {
namespace {

using catalog::StatisticsObject;

// What the object is on: a, b, (a + b)
std::string ShowMembers(SessionCatalog& catalog, const StatisticsObject& object,
                        const catalog::Table& table) {
  std::string text;
  for (const int16_t number : object.columns) {
    text += (text.empty() ? "" : ", ") + QuoteIdentifier(table.FindColumn(number)->name);
  }
  for (const StatisticsObject::Expression& expression : object.expressions) {
    text +=
        (text.empty() ? "" : ", ") + ShowPart(catalog, expression.sql.text, table, /*pretty=*/true);
  }
  return text;
}

// The kinds in brackets, unless they are all that the object can have.
std::string ShowKinds(const StatisticsObject& object) {
  std::string text;
  size_t count = 0;
  static constexpr std::pair<char, std::string_view> kKinds[] = {
      {'d', "ndistinct"}, {'f', "dependencies"}, {'m', "mcv"}};
  for (const auto& [letter, name] : kKinds) {
    if (!object.Collects(letter)) continue;
    text += (text.empty() ? "" : ", ") + std::string(name);
    ++count;
  }
  return count == 3 || object.member_count() == 1 ? "" : " (" + text + ")";
}

Status Definition(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const StatisticsObject* object = catalog::FindStatistics(*snapshot, call.AsOid(0));
  if (object == nullptr) return call.ReturnNull();
  const catalog::Table& table = *snapshot->FindTable(object->table);
  const std::string members = ShowMembers(call.catalog, *object, table);
  if (call.name == "pg_get_statisticsobjdef_columns") return call.ReturnText(members);
  const auto table_name = call.catalog.Lookup().NameOf(type_oid::kRegclass, table.oid);
  return call.ReturnText(fmt::format("CREATE STATISTICS {}.{}{} ON {} FROM {}",
                                     QuoteIdentifier(snapshot->FindSchema(object->schema)->name),
                                     QuoteIdentifier(object->name), ShowKinds(*object), members,
                                     table_name.value_or(QuoteIdentifier(table.name))));
}

Status Expressions(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const StatisticsObject* object = catalog::FindStatistics(*snapshot, call.AsOid(0));
  if (object == nullptr || object->expressions.empty()) return call.ReturnNull();
  const catalog::Table* table = snapshot->FindTable(object->table);
  ArrayBuilder texts(type_oid::kText);
  for (const StatisticsObject::Expression& expression : object->expressions) {
    texts.AddBytes(ShowExpression(call.catalog, expression.sql.text, table, {}, /*pretty=*/false));
  }
  return call.ReturnText(texts.Finish());
}

Status IsVisible(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const StatisticsObject* object = catalog::FindStatistics(*snapshot, call.AsOid(0));
  if (object == nullptr) return call.ReturnNull();
  return call.ReturnBool(IsVisibleStatistics(call.catalog, *object));
}

}  // namespace

void AddStatisticsFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_get_statisticsobjdef", Definition},
                 {"pg_get_statisticsobjdef_columns", Definition},
                 {"pg_get_statisticsobjdef_expressions", Expressions},
                 {"pg_statistics_obj_is_visible", IsVisible}});
}

}  // namespace helios::compute
