#include "query/sql/binder/internal/catalog_update.h"

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/name_binder.h"

namespace helios::sql::binder {

const ast::SelectStatement* QueryOfCatalogUpdate(BindContext& context,
                                                 const ast::UpdateStatement& update) {
  if (update.relation.name != "pg_constraint" || update.assignments.size() != 1 ||
      update.assignments[0].targets[0].name != "convalidated" || update.where == nullptr ||
      update.alias != nullptr || update.with != nullptr || !update.from.empty() ||
      !update.returning.empty())
    return nullptr;
  const auto* const value = ast::TryAs<ast::Constant>(update.assignments[0].value.get());
  const Result<FoundTable> found = FindTable(context, update.relation);
  if (value == nullptr || value->constant_kind != ast::ConstantKind::kBoolean ||
      value->bool_value || !found.ok() || found->system == nullptr)
    return nullptr;
  auto oid = std::make_unique<ast::ColumnRef>();
  oid->names = {"oid"};
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {"pg_catalog", "helios_invalidate_constraint"};
  call->args.push_back(std::move(oid));
  auto choice = std::make_unique<ast::Case>();
  choice->whens.push_back({ast::Clone(*update.where), std::move(call)});
  auto table = std::make_unique<ast::FromTable>();
  table->relation = update.relation;
  auto query = std::make_unique<ast::SelectStatement>();
  query->from.push_back(std::move(table));
  query->where = std::move(choice);
  return &ast::As<ast::SelectStatement>(context.Keep(std::move(query)));
}

}  // namespace helios::sql::binder
