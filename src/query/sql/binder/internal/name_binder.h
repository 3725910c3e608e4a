#pragma once

#include <string>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// What names of columns and relations mean at a point of a query: those of its own FROM come before
// those of the queries around it.
class NameBinder {
 public:
  NameBinder(BindContext& context, QueryScope& scope)
      : context_(context), columns_(context.columns()), scope_(scope) {}

  // A column, the row of a relation as a value, or a system column.
  Result<ExprPtr> Bind(const ast::ColumnRef& ref);
  // A column named without its relation; null: there is none.
  Result<ExprPtr> FindColumn(const std::string& name, int location);
  // A name in FROM; null: there is none. `schema` may be empty.
  Result<ScopeRelation*> FindRelation(const std::string& schema, const std::string& name,
                                      int location);
  // How a name written here reaches a column that is in sight as `name`. No relation: none does.
  RecordedNames::ColumnSource SourceOf(uint32_t id, const std::string& name);
  // The names that find the relation from here; empty: none do.
  ast::NameList QualifierOf(const ScopeRelation& relation);
  // What the names mean beside columns; null: nothing.
  const Result<Variable>* FindVariable(const ast::NameList& names) const;
  // The variable, or the part of it that the names go on to.
  Result<ExprPtr> BindVariable(const ast::NameList& names, const Variable& variable, int location);
  // The error for a relation that was not found.
  Status MissingRelation(const std::string& name, int location) const;

 private:
  Result<ExprPtr> BindColumn(const ast::ColumnRef& ref);
  Result<ExprPtr> BindUnqualified(const ast::ColumnRef& ref);
  Result<ExprPtr> BindQualified(const ast::ColumnRef& ref);
  // `t` or `t.*` as a value.
  ExprPtr BindWholeRow(const ast::ColumnRef& ref, const ScopeRelation& relation);
  ExprPtr MakeWholeRow(const ScopeRelation& relation, int location);
  // tableoid, ctid, xmin and the like; null: the relation has no such column.
  Result<ExprPtr> FindSystemColumn(const std::string& name, const ScopeRelation& relation,
                                   int location);
  Result<ExprPtr> FindSystemColumn(const std::string& name, int location);
  Result<ExprPtr> MakeTid(const ScopeRelation& relation, int location);
  // `relation` empty: the column was named without one.
  Status MissingColumn(const std::string& relation, const std::string& name, int location) const;

  BindContext& context_;
  BoundColumns& columns_;
  QueryScope& scope_;
};

// A table, view, index, sequence or system table.
struct FoundTable {
  Oid schema = kInvalidOid;
  const catalog::Object* object = nullptr;       // Either this,
  const catalog::SystemTable* system = nullptr;  // or this.
};
// By its schema or the search path; 42P01.
Result<FoundTable> FindTable(BindContext& context, const ast::RelationName& name);

}  // namespace helios::sql::binder
