#include "query/sql/binder/internal/bind_context.h"

#include "common/catalog/collation.h"
#include "common/catalog/extension_types.h"
#include "common/expr/let.h"
#include "query/sql/ast/util.h"
#include "query/sql/name_rights.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql::binder {

BindContext::BindContext(PlannerContext& planner, plan::Plan* plan, const Rules& rules)
    : planner_(planner),
      plan_(*plan),
      types_(planner.lookup, planner.format, &parameters_, rules),
      resolver_(&types_),
      columns_(&types_),
      needs_(plan),
      has_collate_(planner.variables != nullptr && planner.variables->collation != kInvalidOid) {
  has_collate_ |= catalog::HasLinguisticLocale(snapshot());
  types_.names_are_granted() = planner.variables != nullptr && planner.variables->is_stored;
  for (const Oid type : planner.parameter_types) {
    parameters_.types.push_back(type == kInvalidOid ? Oid{type_oid::kUnknown} : type);
  }
  types_.set_domain_binder(
      [&planner](const catalog::UserType& domain) { return BoundConditions(domain, planner); });
}

uint32_t BindContext::AddSubplan(plan::NodePtr node) {
  plan_.subplans.push_back(std::move(node));
  return static_cast<uint32_t>(plan_.subplans.size() - 1);
}

Result<SqlType> BindContext::ResolveType(const ast::TypeName& type) {
  // Text that is stored has the schema of each user's type: without one it means the server's.
  const bool is_of_server = !SeesOverloads() && type.names.size() == 1 &&
                            FindTypeByName(type.names[0]) != nullptr &&
                            planner_.lookup->FindTypeBeforeBuiltIns(type.names[0]) != kInvalidOid;
  ast::TypeName of_server;
  if (is_of_server) {
    of_server = ast::Clone(type);
    of_server.names.insert(of_server.names.begin(), "pg_catalog");
  }
  auto resolved = ResolveGrantedTypeName(is_of_server ? of_server : type, planner_);
  if (!resolved.ok()) return AtLocation(std::move(resolved).status(), type.location);
  if (type.names.size() > 1 && resolved->oid >= kFirstUserOid && !types_.names_are_granted()) {
    const catalog::Schema* schema = snapshot().FindSchema(type.names[type.names.size() - 2]);
    if (schema != nullptr) needs_.AddSchema(*schema);
  }
  if (resolved->oid >= kFirstUserOid) {
    has_collate_ |= catalog::CollationOf(snapshot(), resolved->oid) > catalog::kPosixCollation;
  }
  if (notes_ == nullptr) return resolved;
  if (const TypeInfo* known = FindType(resolved->oid);
      known != nullptr && !known->extension.empty()) {
    needs_.AddDependency(catalog::ExtensionOfType(snapshot(), *known)->oid);
    notes_->types[&type] = known->oid;
  }
  if (resolved->oid < kFirstUserOid) return resolved;
  if (const catalog::UserType* user = snapshot().FindUserType(resolved->oid)) {
    needs_.AddDependency(user->oid);
    notes_->types[&type] = resolved->oid;
  }
  return resolved;
}

void BindContext::NoteRead(uint32_t column, bool in_row) {
  const ScopeRelation* relation = columns_.RelationOf(column);
  if (relation == nullptr || relation->catalog_table == nullptr) return;
  for (size_t i = 0; i < relation->columns.size() && i < relation->column_numbers.size(); ++i) {
    if (relation->columns[i].id != column) continue;
    const Oid table = relation->catalog_table->oid;
    const int16_t number = relation->column_numbers[i];
    needs_.AddPrivilege(table, catalog::Privilege::kSelect, number);
    if (notes_ != nullptr && !in_row) notes_->named_columns.emplace(table, number);
    return;
  }
}

ExprPtr BindContext::Share(ExprPtr whole, std::span<const ExprPtr> operands) const {
  return formula_arguments_ != nullptr ? std::move(whole)
                                       : expr::ShareOperands(std::move(whole), operands);
}

void BindContext::RecordNames() {
  notes_ = &recorded_;
  types_.shown_casts() = &recorded_.casts;
  types_.session_literals() = &recorded_.literals;
}

ScopeRelation* BindContext::NewRelation() {
  relations_.push_back(std::make_unique<ScopeRelation>());
  return relations_.back().get();
}

QueryScope& BindContext::NewScope(QueryScope* parent, CteScope* ctes) {
  scopes_.push_back(std::make_unique<QueryScope>());
  QueryScope& scope = *scopes_.back();
  scope.parent = parent;
  scope.depth = parent == nullptr ? 0 : parent->depth + 1;
  scope.ctes = ctes;
  return scope;
}

const ast::Statement& BindContext::Keep(ast::StatementPtr tree) {
  trees_.push_back(std::move(tree));
  return *trees_.back();
}

}  // namespace helios::sql::binder
