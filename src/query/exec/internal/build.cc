#include "common/base/stack.h"
#include "query/exec/internal/estimate/estimate.h"
#include "query/exec/internal/file_scan.h"
#include "query/exec/internal/leading_rows.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/partition_scan.h"
#include "query/exec/internal/read_ahead.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/set_function.h"
#include "query/exec/internal/temporary_index.h"
#include "query/exec/internal/window.h"
#include "query/exec/internal/write/row_load.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {
namespace {

using plan::NodeKind;

template <typename T>
const T& NodeAs(const plan::Node& node) {
  return static_cast<const T&>(node);
}

Result<OperatorPtr> BuildJoin(QueryState& query, const plan::JoinNode& node, ParallelGroup* group) {
  return node.keys.empty() ? MakeNestedLoop(query, node, group) : MakeHashJoin(query, node, group);
}

Result<OperatorPtr> BuildSetOperation(QueryState& query, const plan::SetOperationNode& node,
                                      ParallelGroup* group) {
  if (const auto* partitions = plan::AsPartitionScan(node)) {
    return MakePartitionScan(query, *partitions, group);
  }
  std::vector<OperatorPtr> children;
  for (const plan::NodePtr& child : node.children) {
    HELIOS_TRY(OperatorPtr built, BuildOperator(query, *child, group));
    children.push_back(std::move(built));
  }
  if (!node.merge_keys.empty()) return MakeMergeAppend(query, node, std::move(children));
  if (group != nullptr) {
    return MakeSharedAppend(query, node, std::move(children));
  }
  return MakeSetOperation(query, node, std::move(children));
}

// Whether the node takes many rows, and nothing runs between them that could tell when they are
// read.
bool IsBulkInsert(const QueryState& query, const plan::Node& node) {
  if (node.kind != NodeKind::kInsert || query.plan->calls_routines) return false;
  const auto& insert = NodeAs<plan::InsertNode>(node);
  return node.children[0]->estimated_rows >= kLoadRowsMin && !insert.has_returning &&
         RowLoad::IsPossible(*insert.target);
}

// The first child. A window or a sort there is spared the rows that the node would drop.
Result<OperatorPtr> BuildChild(QueryState& query, const plan::Node& node, ParallelGroup* group) {
  const plan::Node& child = *node.children[0];
  if (IsBulkInsert(query, node)) {
    HELIOS_TRY(OperatorPtr shared, MakeReadAhead(query, child));
    if (shared != nullptr) return shared;
  }
  const std::optional<LeadingRows> wanted = FindLeadingRows(node);
  if (!wanted.has_value()) return BuildOperator(query, child, group);
  const auto build = [&](ParallelGroup* of_input) -> Result<OperatorPtr> {
    HELIOS_TRY(OperatorPtr input, BuildOperator(query, *child.children[0], of_input));
    return MakeLeadingRowsFilter(query, *wanted, std::move(input));
  };
  if (child.kind == NodeKind::kWindow)
    return MakeWindow(query, NodeAs<plan::WindowNode>(child), group, build);
  HELIOS_TRY(OperatorPtr input, build(nullptr));
  return MakeSort(query, NodeAs<plan::SortNode>(child), std::move(input));
}

// Nodes with one child whose operator takes just that.
Result<OperatorPtr> BuildUnary(QueryState& query, const plan::Node& node, ParallelGroup* group) {
  HELIOS_TRY(OperatorPtr child, BuildChild(query, node, group));
  if (CallsOneSetFunction(node)) return MakeSetFunction(query, node, std::move(child));
  switch (node.kind) {
    case NodeKind::kFilter: {
      const auto& filter = NodeAs<plan::FilterNode>(node);
      Operator& input = *child;
      return WithTemporaryIndex(query, filter, input, MakeFilter(query, filter, std::move(child)));
    }
    case NodeKind::kProject:
      return MakeProject(query, NodeAs<plan::ProjectNode>(node), std::move(child));
    case NodeKind::kProjectSet:
      return MakeProjectSet(query, NodeAs<plan::ProjectSetNode>(node), std::move(child));
    case NodeKind::kLimit:
      return MakeLimit(query, NodeAs<plan::LimitNode>(node), std::move(child));
    case NodeKind::kDistinctOn:
      return MakeDistinctOn(query, NodeAs<plan::DistinctOnNode>(node), std::move(child));

    case NodeKind::kLockRows:
      return MakeLockRows(query, NodeAs<plan::LockRowsNode>(node), std::move(child));
    case NodeKind::kInsert:
      return MakeInsert(query, NodeAs<plan::InsertNode>(node), std::move(child));
    case NodeKind::kUpdate:
      return MakeUpdate(query, NodeAs<plan::UpdateNode>(node), std::move(child));
    case NodeKind::kDelete:
      return MakeDelete(query, NodeAs<plan::DeleteNode>(node), std::move(child));
    case NodeKind::kMerge:
      return MakeMerge(query, NodeAs<plan::MergeNode>(node), std::move(child));
    default:
      break;
  }
  return Error(ErrorCode::kInternal).Message("unknown plan node {}", static_cast<int>(node.kind));
}

}  // namespace

Result<OperatorPtr> BuildOperator(QueryState& query, const plan::Node& node, ParallelGroup* group) {
  HELIOS_TRY(CheckStack());
  switch (node.kind) {
    case NodeKind::kScan: {
      HELIOS_TRY(OperatorPtr scan, MakeScan(query, NodeAs<plan::ScanNode>(node), group));
      return WithTemporaryIndex(query, NodeAs<plan::ScanNode>(node), group, std::move(scan));
    }
    case NodeKind::kSystemScan:
      if (plan::AsFileScan(node) != nullptr) {
        return MakeFileScan(query, *plan::AsFileScan(node), group);
      }
      return MakeSystemScan(query, NodeAs<plan::SystemScanNode>(node));
    case NodeKind::kTableFunction:
      if (const auto* estimate = plan::AsEstimate(node)) return MakeEstimate(query, *estimate);
      return MakeTableFunction(query, NodeAs<plan::TableFunctionNode>(node));
    case NodeKind::kValues:
      return MakeValues(query, NodeAs<plan::ValuesNode>(node));
    case NodeKind::kAggregate:
      if (!NodeAs<plan::AggregateNode>(node).presorted.empty()) return MakePresorted(query, node);
      return MakeAggregate(query, NodeAs<plan::AggregateNode>(node), group);
    case NodeKind::kJoin:
      return BuildJoin(query, NodeAs<plan::JoinNode>(node), group);
    case NodeKind::kApply: {
      if (CallsOneSetFunction(node)) return BuildUnary(query, node, group);
      HELIOS_TRY(OperatorPtr left, BuildOperator(query, *node.children[0]));
      HELIOS_TRY(OperatorPtr right, BuildOperator(query, *node.children[1]));
      return MakeApply(query, NodeAs<plan::ApplyNode>(node), std::move(left), std::move(right));
    }
    case NodeKind::kSetOperation:
      return BuildSetOperation(query, NodeAs<plan::SetOperationNode>(node), group);
    case NodeKind::kFallback:
      return MakeFallback(query, NodeAs<plan::FallbackNode>(node));
    case NodeKind::kWindow:
      if (!NodeAs<plan::WindowNode>(node).presorted.empty()) return MakePresorted(query, node);
      return MakeWindow(query, NodeAs<plan::WindowNode>(node), group, {});
    case NodeKind::kSort:
      if (NodeAs<plan::SortNode>(node).presorted_count > 0) return MakePresorted(query, node);
      return MakeSort(query, NodeAs<plan::SortNode>(node));
    case NodeKind::kGather:
      return MakeGather(query, NodeAs<plan::GatherNode>(node), group);
    case NodeKind::kWithCte:
      return MakeWithCte(query, NodeAs<plan::WithCteNode>(node));
    case NodeKind::kCteScan:
      return MakeCteScan(query, NodeAs<plan::CteScanNode>(node));
    case NodeKind::kRecursiveUnion: {
      HELIOS_TRY(OperatorPtr base, BuildOperator(query, *node.children[0]));
      HELIOS_TRY(OperatorPtr step, BuildOperator(query, *node.children[1]));
      return MakeRecursiveUnion(query, NodeAs<plan::RecursiveUnionNode>(node), std::move(base),
                                std::move(step));
    }
    case NodeKind::kWorkTable:
      return MakeWorkTable(query, NodeAs<plan::WorkTableNode>(node));
    default:
      return BuildUnary(query, node, group);
  }
}

}  // namespace helios::exec
