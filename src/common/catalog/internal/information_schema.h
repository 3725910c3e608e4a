#pragma once

#include <span>

namespace helios::catalog::internal {

// A view of information_schema.
struct StandardView {
  const char* name;
  // In order, with spaces between. '-': always NULL; '*': a fact of the type that stands in
  // `type_oid` and `type_modifier` of the query.
  const char* columns;
  // Null: the view has no rows. Conditions on who is told stand for more: @owns(role), @uses(table)
  // and @uses_type(owner, type); @writes(table) for what reading alone does not show.
  const char* sql;
};
std::span<const StandardView> StandardViews();

}  // namespace helios::catalog::internal
