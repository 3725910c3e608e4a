// Which statements write row by row, and why.
//
// A VOLATILE function sees what its statement has written so far: it may count the rows in front,
// or give the next free number. So all that is evaluated for a row has to wait until those rows are
// written. Only functions of users that look at tables, or write to them, can tell. All other
// statements write whole chunks.
#pragma once

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Whether evaluating the expression may show what the statement has written before.
bool SeesWrites(const QueryState& query, const expr::Expr& expression);
// The same for what is asked of each row before it is written to the table: triggers, generated
// columns and constraints, those of its partitions included.
bool SeesWrites(const QueryState& query, const plan::WriteTarget& target);
// The same for the triggers alone.
bool TriggersSeeWrites(const QueryState& query, const plan::WriteTarget& target);
// The same for the expressions of one node.
bool SeesWrites(const QueryState& query, const plan::Node& node);

// Whether the node must make its rows one by one: it evaluates such expressions, and each of its
// rows may be written before it makes the next one.
bool MakesSingleRows(const QueryState& query, const plan::Node& node);

}  // namespace helios::exec
