#include "query/sql/binder/internal/bound_columns.h"

namespace helios::sql::binder {

uint32_t BoundColumns::Add(std::string name, SqlType type, const QueryScope* owner) {
  places_.push_back({owner, nullptr});
  plan::ColumnRecord record;
  record.name = std::move(name);
  record.type = type;
  record.physical = types_.Physical(type.oid);
  return table_.Add(std::move(record));
}

expr::ExprPtr BoundColumns::Make(uint32_t id, int location) const {
  const plan::ColumnRecord& record = table_[id];
  auto column = std::make_unique<expr::ColumnExpr>(id, record.type);
  column->physical = record.physical;
  column->name = record.name;
  if (id < places_.size()) column->declared_type = places_[id].declared;
  if (const RecordShapes::Fields* fields = records_.Find(id)) {
    auto names = std::make_shared<std::vector<std::string>>();
    for (const auto& [name, type] : *fields) names->push_back(name);
    column->field_names = std::move(names);
  }
  column->location = location;
  return column;
}

}  // namespace helios::sql::binder
