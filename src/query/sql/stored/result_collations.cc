#include "query/sql/stored/result_collations.h"

#include "query/sql/binder/internal/collations.h"

namespace helios::sql {

namespace {

Status NothingDecides(const plan::OutputColumn& column, bool is_view,
                      const binder::TypeRules& types) {
  const std::string message =
      is_view ? fmt::format("could not determine which collation to use for view column \"{}\"",
                            column.name)
              : fmt::format("no collation was derived for column \"{}\" with collatable type {}",
                            column.name, types.Name(column.type.oid));
  return Error(ErrorCode::kIndeterminateCollation)
      .Message("{}", message)
      .Hint("Use the COLLATE clause to set the collation explicitly.");
}

}  // namespace

Result<std::vector<Oid>> ResultCollations(const ast::Statement& query, bool is_view,
                                          PlannerContext& context) {
  std::vector<Oid> collations;
  if (query.kind != ast::StatementKind::kSelect) return collations;
  plan::Plan plan;
  // As for the text of a view, policies do not matter.
  const binder::Temporarily role(context.role, Oid{catalog::kBootstrapRole});
  const binder::Rules& rules = is_view ? *context.view_rules : *context.rules;
  binder::BindContext binding(context, &plan, rules);
  HELIOS_TRY(binder::BindBeforeCollations(binding, query));
  if (!binding.has_collate()) return collations;
  binder::CollationPass pass(binding);
  HELIOS_TRY(pass.Run());
  for (size_t i = 0; i < plan.output.size(); ++i) {
    const Oid own = catalog::CollationOf(binding.snapshot(), plan.output[i].type.oid);
    HELIOS_TRY(const binder::Collated collated, pass.OfColumn(plan.root->ids[i], -1));
    if (own != kInvalidOid && collated.collation == kInvalidOid) {
      return NothingDecides(plan.output[i], is_view, binding.types());
    }
    collations.push_back(collated.collation == own ? kInvalidOid : collated.collation);
  }
  return collations;
}

}  // namespace helios::sql
