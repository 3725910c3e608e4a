#pragma once

#include <span>

#include "common/expr/expr.h"
#include "common/types/type_lookup.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

// Whether the node fits its children, which are sound: functions read their arguments without
// looking what they are. `columns` are those of the expression's input. The binder makes sound
// expressions only, but for a few forms that this does not know.
bool IsSound(const expr::Expr& node, std::span<const TypeForm> columns, const TypeLookup* lookup);
// The same for the call of an aggregate with sound arguments.
bool IsSound(const AggregateStep::Call& call, const TypeLookup* lookup);

// Whether a parameter of this form may have the value.
bool ServesAs(const Value& value, const TypeForm& form, const TypeLookup* lookup);

}  // namespace helios::hidb
