// INSERT, UPDATE and DELETE on views whose triggers do the work (INSTEAD OF).
#pragma once

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Whether the target is such a view: it has no rows to write.
bool HasInsteadOf(const plan::WriteTarget& target);

OperatorPtr MakeInsteadOf(QueryState& query, const plan::InsertNode& node, OperatorPtr child);
OperatorPtr MakeInsteadOf(QueryState& query, const plan::UpdateNode& node, OperatorPtr child);
OperatorPtr MakeInsteadOf(QueryState& query, const plan::DeleteNode& node, OperatorPtr child);

}  // namespace helios::exec
