#include "sql/stored/warehouse_tables.h"

#include "catalog/objects.h"
#include "catalog/type_lookup.h"
#include "sql/dialect/oracle/oracle.h"
#include "sql/dialect/tsql/tsql.h"

namespace helios::sql {

bool IsWarehouseOption(std::string_view name) {
  return name == kSnowflakeQueryOption || name == kDatabricksQueryOption ||
         name == dialect::oracle::kViewOption || name == kTemporaryInOption ||
         name == kTransientOption || name.starts_with(kPropertyPrefix) ||
         name.starts_with(dialect::tsql::kOptionPrefix);
}

bool BindsLate(const catalog::Table& view) {
  return view.table_kind == catalog::TableKind::kView &&
         (view.options.contains(kSnowflakeQueryOption) ||
          view.options.contains(kDatabricksQueryOption) ||
          view.options.contains(dialect::oracle::kViewOption) ||
          view.options.contains(dialect::tsql::kViewOption));
}

const catalog::Table* FindTemporaryIn(const catalog::Snapshot& snapshot, std::span<const Oid> path,
                                      const ast::RelationName& name) {
  const catalog::Object* found = nullptr;
  const catalog::Schema* current = nullptr;
  for (const Oid schema : path) {
    if (catalog::IsTemporarySchema(snapshot, schema)) {
      found = snapshot.FindRelation(schema, name.name);
    } else if (current == nullptr && schema != catalog::kPgCatalogSchema) {
      current = snapshot.FindSchema(schema);
    }
  }
  const catalog::Table* const table = found == nullptr ? nullptr : snapshot.FindTable(found->oid);
  if (table == nullptr) return nullptr;
  const auto schema = table->options.find(kTemporaryInOption);
  if (schema == table->options.end()) return nullptr;
  const bool hides = schema->second.empty() ? current != nullptr && current->name == name.schema
                                            : schema->second == name.schema;
  return hides ? table : nullptr;
}

std::string DeclaredTypeOf(const catalog::Snapshot& snapshot, Oid table, int16_t column_number) {
  const catalog::Table* const source = snapshot.FindTable(table);
  const catalog::Column* const column =
      source == nullptr ? nullptr : source->FindColumn(column_number);
  return column == nullptr ? "" : column->declared_type;
}

}  // namespace helios::sql
