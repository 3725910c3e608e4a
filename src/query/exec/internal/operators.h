#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"
#include "query/sql/plan/write_nodes.h"

// Makers of operators, one a node kind; children are built by the caller.
namespace helios::exec {

// Sources (sources.cc).
OperatorPtr MakeSystemScan(QueryState& query, const plan::SystemScanNode& node);
OperatorPtr MakeTableFunction(QueryState& query, const plan::TableFunctionNode& node);
OperatorPtr MakeValues(QueryState& query, const plan::ValuesNode& node);

// Row by row (streaming.cc).
OperatorPtr MakeFilter(QueryState& query, const plan::FilterNode& node, OperatorPtr child);
OperatorPtr MakeProject(QueryState& query, const plan::ProjectNode& node, OperatorPtr child);
OperatorPtr MakeLimit(QueryState& query, const plan::LimitNode& node, OperatorPtr child);
OperatorPtr MakeDistinctOn(QueryState& query, const plan::DistinctOnNode& node, OperatorPtr child);
OperatorPtr MakeProjectSet(QueryState& query, const plan::ProjectSetNode& node, OperatorPtr child);

// Materialising.
Result<OperatorPtr> MakeAggregate(QueryState& query, const plan::AggregateNode& node,
                                  ParallelGroup* group);
Result<OperatorPtr> MakeSort(QueryState& query, const plan::SortNode& node);
OperatorPtr MakeWindow(QueryState& query, const plan::WindowNode& node, OperatorPtr child);
Result<OperatorPtr> MakeNestedLoop(QueryState& query, const plan::JoinNode& node,
                                   ParallelGroup* group);
// Builds its children itself: scans below the left one ask for the keys of the right one.
Result<OperatorPtr> MakeHashJoin(QueryState& query, const plan::JoinNode& node,
                                 ParallelGroup* group);
OperatorPtr MakeApply(QueryState& query, const plan::ApplyNode& node, OperatorPtr left,
                      OperatorPtr right);
// Hands the child to storage as the steps of its scan.
Result<OperatorPtr> MakeGather(QueryState& query, const plan::GatherNode& node,
                               ParallelGroup* group);
OperatorPtr MakeSetOperation(QueryState& query, const plan::SetOperationNode& node,
                             std::vector<OperatorPtr> children);
OperatorPtr MakeSharedAppend(QueryState& query, const plan::SetOperationNode& node,
                             std::vector<OperatorPtr> children);

// For the first rows.
Result<OperatorPtr> MakeFallback(QueryState& query, const plan::FallbackNode& node);
OperatorPtr MakeMergeAppend(QueryState& query, const plan::SetOperationNode& node,
                            std::vector<OperatorPtr> children);
// Requires: a sort, an aggregate or a window with presorted keys.
Result<OperatorPtr> MakePresorted(QueryState& query, const plan::Node& node);
// Over a given input, on one thread.
OperatorPtr MakeSort(QueryState& query, const plan::SortNode& node, OperatorPtr input);
OperatorPtr MakeAggregate(QueryState& query, const plan::AggregateNode& node, OperatorPtr input);

// WITH (cte.cc).
Result<OperatorPtr> MakeWithCte(QueryState& query, const plan::WithCteNode& node);
OperatorPtr MakeCteScan(QueryState& query, const plan::CteScanNode& node);
OperatorPtr MakeRecursiveUnion(QueryState& query, const plan::RecursiveUnionNode& node,
                               OperatorPtr base, OperatorPtr step);
OperatorPtr MakeWorkTable(QueryState& query, const plan::WorkTableNode& node);

// Writers.
OperatorPtr MakeLockRows(QueryState& query, const plan::LockRowsNode& node, OperatorPtr child);
OperatorPtr MakeInsert(QueryState& query, const plan::InsertNode& node, OperatorPtr child);
OperatorPtr MakeUpdate(QueryState& query, const plan::UpdateNode& node, OperatorPtr child);
OperatorPtr MakeDelete(QueryState& query, const plan::DeleteNode& node, OperatorPtr child);
OperatorPtr MakeMerge(QueryState& query, const plan::MergeNode& node, OperatorPtr child);

}  // namespace helios::exec
