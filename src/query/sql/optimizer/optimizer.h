// Passes over bound plans. A bound plan names columns by id (plan::Node::ids); FinishPlan turns ids
// into positions and is always the last step.
#pragma once

#include "common/base/status.h"
#include "query/sql/plan/column_table.h"
#include "query/sql/plan/plan.h"
#include "query/sql/planner.h"

namespace helios::sql::optimizer {

// What passes share. Not owned.
struct PassContext {
  plan::Plan& plan;
  plan::ColumnTable& columns;
  PlannerContext& planner;
};

// Before everything else: 54001 when the plan is too deep for the stack that is left.
Status CheckDepth(const plan::Plan& plan);

// Before the passes: types that are domains become those below them, of which alone executors know
// how to compare and hash values.
void DropDomains(PassContext& context);

// Runs the passes that the settings ask for.
Status Optimize(PassContext& context);

// Makes a bound plan runnable: joins whose right side uses the left become Apply nodes, outer
// columns become parameter slots, column ids become positions.
void FinishPlan(PassContext& context);

// Replaces the scans of foreign tables in a finished plan, with the work above them that their
// servers can do, by plan::ForeignScanNode. Without it no such plan can run.
Status AskForeignServers(PassContext& context);

// Tells scans of a finished plan which joins above know the keys that are wanted
// (ScanNode::join_keys).
void SendJoinKeys(PassContext& context);
// On finished plans as well: finds groups that need not be compared, as others determine them.
void FindDeterminedGroups(plan::Plan& plan);

// Of a finished plan: Plan::wants_values.
bool WantsValues(const plan::Plan& plan);
// Recognises point statements (Plan::point) in a finished plan.
void FindPointStatement(plan::Plan& plan);

// Puts parts of other plans that can run in a data group below nodes that gather their
// rows (plan::GatherNode).
void GatherFromGroups(PassContext& context);

// These two come last, and change only what runs on this server. The first finds aggregates that
// need less than a hash table of all rows. The second fills JoinNode::is_unused.
void ShortenAggregates(PassContext& context);
void MarkUnusedJoinColumns(plan::Plan& plan);

// What to look for in a key of the type, to find all that equal the value. Null: there is nothing.
expr::ExprPtr AsKeyOf(SqlType type, expr::ExprPtr value);

}  // namespace helios::sql::optimizer
