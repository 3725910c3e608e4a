#include "query/sql/stored/marked_keys.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql {

namespace {

bool IsMarked(const CatalogMarks& marks, const catalog::Table& table,
              const catalog::Constraint& key) {
  if (!marks.primary_key_suffix.empty() && key.name.ends_with(marks.primary_key_suffix))
    return true;
  const auto option = table.options.find(std::string(marks.primary_key_option));
  return option != table.options.end() && option->second == key.name;
}

bool CanBePrimary(const catalog::Table& table, const catalog::Constraint& key) {
  return key.kind == catalog::ConstraintKind::kUnique &&
         std::ranges::all_of(key.columns, [&table](int16_t number) {
           const catalog::Column* const column = table.FindColumn(number);
           return column != nullptr && column->not_null;
         });
}

}  // namespace

std::vector<std::shared_ptr<const catalog::Object>> WithMarkedKeyAsPrimary(
    const catalog::Snapshot& snapshot, Oid object) {
  const catalog::Table* const table = snapshot.FindTable(object);
  if (table == nullptr || table->table_kind != catalog::TableKind::kTable ||
      table->partition_of != kInvalidOid || table->PrimaryKey() != nullptr) {
    return {};
  }
  for (size_t position = 0; position < table->constraints.size(); ++position) {
    const catalog::Constraint& key = table->constraints[position];
    const catalog::Index* const index = snapshot.FindIndex(key.index);
    if (index == nullptr || !CanBePrimary(*table, key)) continue;
    for (const DialectParts& dialect : RegisteredDialects()) {
      if (!IsMarked(dialect.marks, *table, key)) continue;
      auto new_table = std::make_shared<catalog::Table>(*table);
      new_table->constraints[position].kind = catalog::ConstraintKind::kPrimary;
      new_table->options.erase(std::string(dialect.marks.primary_key_option));
      auto new_index = std::make_shared<catalog::Index>(*index);
      new_index->primary = true;
      return {std::move(new_table), std::move(new_index)};
    }
  }
  return {};
}

}  // namespace helios::sql
