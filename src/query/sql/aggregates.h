// What CREATE AGGREGATE asks of the functions that it names.
#pragma once

#include <span>
#include <string>

#include "query/sql/ast/base.h"
#include "query/sql/planner.h"

namespace helios::sql {

// A function that an aggregate calls, built in or of a user.
struct AggregateStep {
  Oid function = kInvalidOid;
  SqlType result;  // May be polymorphic if an argument is.
  bool is_strict = false;
};

// The function of this name that takes values of these types, which may be polymorphic, as they
// are. 42883; 42804 for one that returns a set or would have to convert them.
Result<AggregateStep> FindAggregateStep(const ast::NameList& name, std::span<const Oid> types,
                                        PlannerContext& context);

// The error of a text that is no value of the type: the first state of an aggregate.
Status CheckAggregateStart(const std::string& text, SqlType type, PlannerContext& context);

}  // namespace helios::sql
