// The columns of a statement while it is bound.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/binder/internal/record_shapes.h"
#include "query/sql/binder/internal/scope.h"
#include "query/sql/plan/column_table.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

// Each column has an id of its own in the statement, and ColumnExpr::index holds ids, not
// positions: see plan::Node::ids. A column that no input of a node provides belongs to an outer
// query.
//
// Thread safety: none. Lifetime: the type rules outlive it.
class BoundColumns {
 public:
  explicit BoundColumns(const TypeRules* types) : types_(*types) {}

  // A new column. `owner`: see OwnerOf.
  uint32_t Add(std::string name, SqlType type, const QueryScope* owner = nullptr);
  // The column as an expression that stands at `location` of the statement.
  expr::ExprPtr Make(uint32_t id, int location = -1) const;

  const plan::ColumnRecord& operator[](uint32_t id) const { return table_[id]; }
  plan::ColumnRecord& operator[](uint32_t id) { return table_[id]; }
  plan::ColumnTable& table() { return table_; }

  // The query whose FROM, aggregates or the like give the column; null: none, it is made above
  // them.
  const QueryScope* OwnerOf(uint32_t id) const { return places_[id].owner; }
  void SetOwner(uint32_t id, const QueryScope* owner) { places_[id].owner = owner; }
  // The relation in FROM that has the column; null: none.
  const ScopeRelation* RelationOf(uint32_t id) const { return places_[id].relation; }
  void SetRelation(uint32_t id, const ScopeRelation* relation) { places_[id].relation = relation; }

  // As catalog::Column::declared_type. Expressions of the column have it.
  void Declare(uint32_t id, std::string_view declared) {
    if (!declared.empty()) places_[id].declared = std::make_shared<const std::string>(declared);
  }
  std::string_view DeclaredOf(uint32_t id) const {
    return id >= places_.size() || places_[id].declared == nullptr ? std::string_view()
                                                                   : *places_[id].declared;
  }

  // The fields of columns that hold anonymous records.
  RecordShapes& records() { return records_; }

 private:
  struct Place {
    const QueryScope* owner = nullptr;
    const ScopeRelation* relation = nullptr;
    std::shared_ptr<const std::string> declared = nullptr;  // Shared with its expressions.
  };

  const TypeRules& types_;
  plan::ColumnTable table_;
  std::vector<Place> places_;  // By id.
  RecordShapes records_;
};

}  // namespace helios::sql::binder
