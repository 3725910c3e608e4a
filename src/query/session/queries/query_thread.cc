#include "query/session/queries/query_thread.h"

#include <algorithm>

#include "query/sql/plan/file_scan_node.h"

namespace helios::compute {
namespace {

using sql::plan::Node;
using sql::plan::NodeKind;

// Steps that take less are not worth the hand-over to another thread and back.
constexpr int64_t kStepUsMin = 2000;

// Whether rows of a node are read only as far as somebody asks for them.
enum class Reading : bool { kToTheEnd, kAsAskedFor };

double RowsReadBy(const sql::plan::ScanNode& scan, hidb::StorageService& storage) {
  const bool is_search =
      scan.entries != nullptr ||
      std::ranges::any_of(scan.join_keys, [](const auto& keys) { return keys.expects_lookup; });
  if (is_search || scan.layout == nullptr || scan.layout->space == 0) return scan.estimated_rows;
  return static_cast<double>(storage.EstimateRows(scan.layout->space)) * scan.bound_selectivity;
}

// About how many rows the scans at and below the node read. Those that may stop early count
// nothing.
double RowsReadBelow(const Node& node, hidb::StorageService& storage, Reading reading) {
  switch (node.kind) {
    case NodeKind::kScan: {
      const auto& scan = static_cast<const sql::plan::ScanNode&>(node);
      // The sort above a search in a vector index stops reading at its limit.
      const bool may_stop =
          reading == Reading::kAsAskedFor || scan.limit != 0 || scan.nearest.has_value();
      return may_stop ? 0 : RowsReadBy(scan, storage);
    }
    case NodeKind::kSystemScan: {
      const sql::plan::FileScanNode* const file = sql::plan::AsFileScan(node);
      return file == nullptr || reading == Reading::kAsAskedFor ? 0 : file->file->row_count();
    }
    case NodeKind::kGather:  // Other servers read them.
      return 0;
    case NodeKind::kLimit:
      reading = Reading::kAsAskedFor;
      break;
    case NodeKind::kAggregate:
    case NodeKind::kSort:
    case NodeKind::kWindow:
      reading = Reading::kToTheEnd;
      break;
    default:
      break;
  }
  double rows = 0;
  for (const sql::plan::NodePtr& child : node.children) {
    rows += RowsReadBelow(*child, storage, reading);
    // A join reads its right side before it gives anything.
    if (node.kind == NodeKind::kJoin) reading = Reading::kToTheEnd;
  }
  return rows;
}

bool ReadsMuch(const sql::plan::Plan& plan, hidb::StorageService& storage, double rows_min) {
  double rows = RowsReadBelow(*plan.root, storage, Reading::kToTheEnd);
  for (const sql::plan::NodePtr& subplan : plan.subplans) {
    rows += RowsReadBelow(*subplan, storage, Reading::kToTheEnd);
  }
  return rows >= rows_min;
}

}  // namespace

// Functions of users may write. The queries in them decide for themselves.
QueryThread::QueryThread(EngineCore& core, const Transaction& txn, const sql::plan::Plan& plan,
                         double rows_min)
    : core_(&core) {
  const bool is_here = plan.point.has_value() || plan.calls_routines || txn.MayHoldUpOthers() ||
                       !ReadsMuch(plan, core.storage, rows_min);
  if (is_here) core_ = nullptr;
}

Status QueryThread::Next(exec::Execution& execution, Chunk* out) {
  if (core_ == nullptr) return execution.Next(out);
  const int64_t begun_us = core_->clock.MonotonicMicros();
  const Status status =
      is_aside_ ? core_->long_work.Run([&] { return execution.Next(out); }) : execution.Next(out);
  is_aside_ = core_->clock.MonotonicMicros() - begun_us >= kStepUsMin;
  return status;
}

}  // namespace helios::compute
