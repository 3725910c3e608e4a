#include "query/exec/internal/parallel.h"

#include <algorithm>

#include "common/expr/any_thread.h"
#include "query/exec/internal/exchange/group_run.h"
#include "query/exec/internal/set_function.h"
#include "query/exec/worker_pool.h"
#include "query/sql/plan/file_scan_node.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/plan/walk.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

bool HasOnlySafeExpressions(const plan::Node& node) {
  bool safe = true;
  plan::ForEachExpr(node, [&safe](const expr::Expr& expression) {
    safe = safe && expr::IsForAnyThread(expression);
  });
  return safe;
}

bool HasSeparatePartitions(const plan::WindowNode& window) {
  return !window.partition_by.empty() && window.presorted.empty() &&
         std::ranges::all_of(window.calls, [](const auto& call) {
           return call.aggregate == nullptr || call.aggregate->oid < kFirstUserOid;
         });
}

bool IsUnionAll(const plan::Node& node) {
  return static_cast<const plan::SetOperationNode&>(node).operation ==
         plan::SetOperationNode::Operation::kUnionAll;
}

}  // namespace

double PipelineRows(const QueryState& query, const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) {
    return ScannedRows(query, static_cast<const plan::ScanNode&>(node));
  }
  if (const plan::FileScanNode* const file = plan::AsFileScan(node)) {
    return file->file->row_count();
  }
  if (node.kind == plan::NodeKind::kSetOperation) {
    double rows = 0;
    for (const plan::NodePtr& child : node.children) rows += PipelineRows(query, *child);
    return rows;
  }
  return node.children.empty() ? 0 : PipelineRows(query, *node.children[0]);
}

double ScannedRows(hidb::StorageService* storage, const plan::ScanNode& scan) {
  // The estimate is of what passes the filter; a scan of the whole table reads all of it.
  const bool reads_part = scan.given == nullptr ? !scan.bounds.empty() || scan.entries != nullptr
                                                : scan.given->ranges.size() != 1 ||
                                                      !scan.given->ranges[0].begin.empty() ||
                                                      !scan.given->ranges[0].end.empty();
  if (reads_part || storage == nullptr) return scan.estimated_rows;
  const uint64_t rows = storage->EstimateRows(scan.layout->space);
  return std::max(scan.estimated_rows, static_cast<double>(rows));
}

bool IsParallelSafe(const plan::Node& node) {
  if (node.is_pipelined) return false;
  switch (node.kind) {
    case plan::NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      return !scan.ordered && scan.limit == 0 && scan.skip_bounds.empty() &&
             HasOnlySafeExpressions(node);
    }
    case plan::NodeKind::kSystemScan:
      return plan::AsFileScan(node) != nullptr && HasOnlySafeExpressions(node);
    case plan::NodeKind::kFilter:
    case plan::NodeKind::kProject:
      return HasOnlySafeExpressions(node) && IsParallelSafe(*node.children[0]);
    case plan::NodeKind::kSetOperation:
      return (plan::AsPartitionScan(node) != nullptr || IsUnionAll(node)) &&
             HasOnlySafeExpressions(node) &&
             std::ranges::all_of(node.children,
                                 [](const plan::NodePtr& child) { return IsParallelSafe(*child); });
    case plan::NodeKind::kJoin: {
      const auto& join = static_cast<const plan::JoinNode&>(node);
      // These two have threads of their own for their left side.
      const bool filters_right = join.join_type == plan::JoinType::kRightSemi ||
                                 join.join_type == plan::JoinType::kRightAnti;
      const bool keeps_right =
          join.join_type == plan::JoinType::kRight || join.join_type == plan::JoinType::kFull;
      return !(join.keys.empty() && keeps_right) && !filters_right &&
             HasOnlySafeExpressions(node) && IsParallelSafe(*node.children[0]);
    }
    case plan::NodeKind::kAggregate: {
      const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
      const auto is_built_in = [](const auto& call) { return call.function->oid < kFirstUserOid; };
      return !aggregate.groups.empty() && std::ranges::all_of(aggregate.calls, is_built_in) &&
             HasOnlySafeExpressions(node) && IsParallelSafe(*node.children[0]);
    }
    case plan::NodeKind::kProjectSet:
    case plan::NodeKind::kApply:
      return CallsOneSetFunction(node) && IsParallelSafe(*node.children[0]);
    case plan::NodeKind::kWindow:
      return HasSeparatePartitions(static_cast<const plan::WindowNode&>(node)) &&
             HasOnlySafeExpressions(node) && IsParallelSafe(*node.children[0]);
    case plan::NodeKind::kGather: {
      if (dynamic_cast<const RunExchangeNode*>(&node) != nullptr) return true;
      const plan::ExchangeNode* const exchange = plan::AsExchange(node);
      return exchange != nullptr && exchange->way != plan::ExchangeNode::Way::kGather &&
             IsParallelSafe(*node.children[0]);
    }
    default:
      return false;
  }
}

bool Source::IsWorthSharing(const QueryState& query, const plan::Node& node) {
  return query.context.workers != nullptr && query.context.workers->worker_count() > 1 &&
         PipelineRows(query, node) >= query.context.parallel_rows_min && IsParallelSafe(node);
}

Result<std::unique_ptr<Source>> Source::Make(QueryState& query, const plan::Node& node,
                                             bool allow_parallel, const BuildCopy& build) {
  std::unique_ptr<Source> source(new Source(query));
  const bool is_shared = allow_parallel && IsWorthSharing(query, node);
  if (is_shared) source->group_.worker_count = query.context.workers->worker_count();
  ParallelGroup* const group = is_shared ? &source->group_ : nullptr;
  for (size_t i = 0; i < source->group_.worker_count; ++i) {
    HELIOS_TRY(OperatorPtr copy, build ? build(group) : BuildOperator(query, node, group));
    source->copies_.push_back(std::move(copy));
  }
  return source;
}

Status Source::Open() {
  for (auto& [node, state] : group_.states) state->Reset();
  group_.first_only = group_.wants_first_only;
  is_stopped_.store(false, std::memory_order_relaxed);
  for (OperatorPtr& copy : copies_) {
    HELIOS_TRY(copy->Open());
    if (group_.first_only) break;
  }
  return Status::Ok();
}

Status Source::ForEach(const std::function<Status(size_t worker, Chunk& chunk)>& consume) {
  const auto run = [&](size_t worker) -> Status {
    Chunk chunk;
    while (!is_stopped_.load(std::memory_order_relaxed)) {
      HELIOS_TRY(copies_[worker]->Next(&chunk));
      if (chunk.row_count() == 0) break;
      HELIOS_TRY(consume(worker, chunk));
    }
    return Status::Ok();
  };
  if (copies_.size() == 1 || group_.first_only) return run(0);
  return query_.context.workers->Run(copies_.size(), run);
}

}  // namespace helios::exec
