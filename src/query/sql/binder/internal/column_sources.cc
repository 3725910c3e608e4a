// Which relation a column is of, for definitions that are bound.
#include <algorithm>

#include "query/sql/binder/internal/name_binder.h"

namespace helios::sql::binder {

ast::NameList NameBinder::QualifierOf(const ScopeRelation& relation) {
  if (!relation.name_visible || relation.alias.empty()) return {};
  const auto finds_it = [&](const std::string& schema) {
    const Result<ScopeRelation*> found = FindRelation(schema, relation.alias, -1);
    return found.ok() && *found == &relation;
  };
  if (finds_it("")) return {relation.alias};
  if (!relation.schema.empty() && finds_it(relation.schema)) {
    return {relation.schema, relation.alias};
  }
  return {};
}

RecordedNames::ColumnSource NameBinder::SourceOf(uint32_t id, const std::string& name) {
  const auto has_name = [&](const ScopeColumn& column) {
    return context_.SameName(NameKind::kColumn, name, column.name);
  };
  RecordedNames::ColumnSource unnamed;
  for (const QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    for (const ScopeRelation* relation : level->relations) {
      const auto found = std::ranges::find_if(relation->columns, has_name);
      if (found == relation->columns.end() || found->id != id) continue;
      RecordedNames::ColumnSource source{relation,
                                         static_cast<int>(found - relation->columns.begin())};
      if (std::ranges::count_if(relation->columns, has_name) == 1) {
        source.qualifier = QualifierOf(*relation);
      }
      if (!source.qualifier.empty()) return source;
      if (unnamed.relation == nullptr) unnamed = std::move(source);
    }
    if (unnamed.relation != nullptr) break;
  }
  return unnamed;
}

}  // namespace helios::sql::binder
