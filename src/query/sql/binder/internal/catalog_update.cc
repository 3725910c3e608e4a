#include "query/sql/binder/internal/catalog_update.h"

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/name_binder.h"

namespace helios::sql::binder {

namespace {

// The truth value that the statement gives this one column of a system table. None: it does more,
// or something else.
std::optional<bool> FlagSetBy(BindContext& context, const ast::UpdateStatement& update,
                              std::string_view table, std::string_view column) {
  if (update.relation.name != table || update.assignments.size() != 1 ||
      update.assignments[0].targets[0].name != column || update.where == nullptr ||
      update.alias != nullptr || update.with != nullptr || !update.from.empty() ||
      !update.returning.empty()) {
    return std::nullopt;
  }
  const auto* const value = ast::TryAs<ast::Constant>(update.assignments[0].value.get());
  const Result<FoundTable> found = FindTable(context, update.relation);
  if (value == nullptr || value->constant_kind != ast::ConstantKind::kBoolean || !found.ok() ||
      found->system == nullptr) {
    return std::nullopt;
  }
  return value->bool_value;
}

ast::ExprPtr MakeInvalidation() {
  auto oid = std::make_unique<ast::ColumnRef>();
  oid->names = {"oid"};
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {"pg_catalog", "helios_invalidate_constraint"};
  call->args.push_back(std::move(oid));
  return call;
}

}  // namespace

const ast::SelectStatement* QueryOfCatalogUpdate(BindContext& context,
                                                 const ast::UpdateStatement& update) {
  const catalog::Role* const role = context.snapshot().FindRole(context.planner().role);
  ast::ExprPtr action;
  if (FlagSetBy(context, update, "pg_constraint", "convalidated") == false) {
    action = MakeInvalidation();
  } else if (role != nullptr && role->superuser &&
             FlagSetBy(context, update, "pg_index", "indisready").has_value()) {
    auto never = std::make_unique<ast::Constant>();
    never->constant_kind = ast::ConstantKind::kBoolean;
    never->bool_value = false;
    action = std::move(never);
  } else {
    return nullptr;
  }
  auto choice = std::make_unique<ast::Case>();
  choice->whens.push_back({ast::Clone(*update.where), std::move(action)});
  auto table = std::make_unique<ast::FromTable>();
  table->relation = update.relation;
  auto query = std::make_unique<ast::SelectStatement>();
  query->from.push_back(std::move(table));
  query->where = std::move(choice);
  return &ast::As<ast::SelectStatement>(context.Keep(std::move(query)));
}

}  // namespace helios::sql::binder
