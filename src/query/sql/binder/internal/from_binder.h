#pragma once

#include <vector>

#include "query/sql/binder/internal/bound_query.h"

namespace helios::sql::binder {

// Binds the FROM of one query. Each item adds its relations to the scope.
class FromBinder {
 public:
  FromBinder(BindContext& context, QueryScope& scope)
      : context_(context), columns_(context.columns()), scope_(scope) {}

  // The items, joined; one row without columns when there are none.
  Result<NodePtr> BindList(const std::vector<ast::FromPtr>& items);
  Result<NodePtr> Bind(const ast::FromItem& item);
  Result<NodePtr> BindTable(const ast::FromTable& item);
  Result<NodePtr> BindSubquery(const ast::FromSubquery& item);
  // What the view shows, with the rights of who made it. Fills the relation's columns.
  Result<NodePtr> BindView(const catalog::Table& view, ScopeRelation* relation, int location);

 private:
  Result<NodePtr> BindItem(const ast::FromItem& item);
  Result<NodePtr> BindCteReference(CteEntry& cte, const ast::FromTable& item);
  // Fills the relation's columns.
  Result<NodePtr> BindObject(const catalog::Object& object, const ast::RelationName& name,
                             ScopeRelation* relation);
  Result<NodePtr> BindSystemTable(const catalog::SystemTable& table, ScopeRelation* relation);
  Result<NodePtr> BindSample(const ast::TableSample& sample, const ScopeRelation& relation,
                             NodePtr node);
  // Gives columns that the query selects twice, or hands on from outer queries, ids of their own.
  NodePtr CopyRepeated(BoundQuery* query);

  BindContext& context_;
  BoundColumns& columns_;
  QueryScope& scope_;
};

// --- bind_join.cc, bind_from_function.cc, bind_from_file.cc
Result<NodePtr> BindJoin(BindContext& context, const ast::FromJoin& join, QueryScope& scope);
Result<NodePtr> BindFromFunction(BindContext& context, const ast::FromFunction& item,
                                 QueryScope& scope);
// Whether the item is read_csv or read_parquet, and such an item.
bool ReadsFile(const BindContext& context, const ast::FromFunction& item);
Result<NodePtr> BindFromFile(BindContext& context, const ast::FromFunction& item,
                             QueryScope& scope);

// Adds a relation to the scope, which then owns its columns. 42712 for a name that is taken.
Status AddRelation(BindContext& context, QueryScope& scope, ScopeRelation* relation);
// Renames the relation and its columns. `alias` may be null.
Status ApplyAlias(const ast::Alias* alias, ScopeRelation* relation, int location);
// ONLY: a partitioned table has no rows without its partitions.
NodePtr ScanOnly(NodePtr scan, const catalog::Table& table, const ast::RelationName& name);
// A scan of the whole table. Fills the relation's columns.
NodePtr MakeScan(BindContext& context, const catalog::Table& table, ScopeRelation* relation);

}  // namespace helios::sql::binder
