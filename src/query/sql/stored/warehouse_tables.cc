#include "query/sql/stored/warehouse_tables.h"

#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql {

bool IsWarehouseOption(std::string_view name) {
  const DialectParts* const of_view = FindDialect(&CatalogMarks::view_option, name);
  const auto begins = [name](std::string_view prefix) { return name.starts_with(prefix); };
  return (of_view != nullptr && of_view->marks.views_bind_late) || name == kTemporaryInOption ||
         name == kTransientOption || begins(kPropertyPrefix) ||
         FindDialectIf(&CatalogMarks::option_prefix, begins) != nullptr;
}

bool BindsLate(const catalog::Table& view) { return view.binds_late; }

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

}  // namespace helios::sql
