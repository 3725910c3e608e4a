#pragma once

#include <vector>

#include "query/sql/binder/internal/bound_query.h"

namespace helios::sql::binder {

// Binds the queries of one WITH clause, and puts them around the query that it belongs to.
class WithBinder {
 public:
  // `parent`, `outer`: the query around that one, and the WITH queries that it sees already.
  WithBinder(BindContext& context, QueryScope* parent, CteScope* outer)
      : context_(context), parent_(parent), outer_(outer) {}
  WithBinder(const WithBinder&) = delete;

  // Null: the query has no WITH. Requires: called once.
  Status Bind(const ast::WithClause* with);
  // What the query sees.
  CteScope* ctes() { return own_.entries.empty() ? outer_ : &own_; }
  NodePtr Wrap(NodePtr query);

 private:
  Result<NodePtr> BindTable(const ast::CommonTable& table, CteEntry* entry);

  BindContext& context_;
  QueryScope* const parent_;
  CteScope* const outer_;
  CteScope own_;
  std::vector<NodePtr> bodies_;
};

// Takes the names and types of a WITH query's columns into its entry.
Status NameCteColumns(BindContext& context, const ast::CommonTable& table,
                      const std::vector<ResultColumn>& columns, CteEntry* entry);
// A query of WITH RECURSIVE that refers to itself (bind_recursive.cc). Fills the entry.
Result<NodePtr> BindRecursive(BindContext& context, const ast::CommonTable& table,
                              QueryScope* parent, CteScope* ctes, CteEntry* entry);

}  // namespace helios::sql::binder
