// Aggregates that users made. Their steps are expressions over the state and the arguments, which
// the binder makes for each call.
#pragma once

#include <memory>

#include "common/expr/expr.h"
#include "common/expr/function.h"

namespace helios::expr {

// Where a transition is strict (ignores_nulls), it never sees NULL: without an initial state, the
// first argument of the first row becomes the state, and a state that is NULL stays so.
struct UserAggregate : AggregateFunction {
  UserAggregate();
  // With steps of its own, which may then be changed.
  std::shared_ptr<UserAggregate> Copy() const;
  // The step that takes the arguments of a row out of the state. Then no state may become NULL.
  void SetInverse(ExprPtr step);
  // For a transition that appends its argument to an array, which starts as NULL or without
  // elements. Each step would copy the array, so that array_agg gathers the elements instead.
  void GatherBy(const AggregateFunction& array_agg);
  // For textcat as the transition: the text grows in place, without a copy for each row.
  void AppendTexts();

  SqlType state;
  PhysicalType state_physical = PhysicalType::kVarlen;
  ExprPtr initial;  // Without columns. Null: NULL.
  // Column 0 is the state, the arguments follow. All give a state.
  ExprPtr transition;
  ExprPtr inverse;  // Null: rows stay in the state.
  ExprPtr final;    // Of the state alone. Null: the state is the result.
  const AggregateFunction* gatherer = nullptr;  // Its states stand for ours; null: none.
};

}  // namespace helios::expr
