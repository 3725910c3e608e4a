#include "query/exec/internal/scan_locks.h"

#include <algorithm>

#include "common/types/codec/key_codec.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/write/range_locker.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {

std::unique_ptr<ScanLocks> ScanLocks::Make(QueryState& query, const plan::ScanNode& scan) {
  const RangeLocking locking = query.context.range_locking;
  if (locking < RangeLocking::kWaits || scan.entries != nullptr || scan.nearest.has_value())
    return nullptr;
  if (!scan.with_row_key) {
    if (!query.plan->writes || locking != RangeLocking::kReads) return nullptr;
    return std::make_unique<ScanLocks>(query, scan, hidb::RowLockMode::kShare,
                                       hidb::LockWait::kWait);
  }
  // At READ COMMITTED an UPDATE without an index passes the rows by that do not match yet.
  if (locking == RangeLocking::kWaits && query.plan->root->kind == plan::NodeKind::kUpdate &&
      scan.index == nullptr &&
      std::ranges::all_of(scan.bounds, [](const auto& bound) { return bound.equal.empty(); }))
    return nullptr;
  const plan::LockRowsNode::Target* asked = nullptr;
  ForEachNode(*query.plan->root, [&](const plan::Node& node) {
    if (node.kind != plan::NodeKind::kLockRows) return;
    for (const auto& target : static_cast<const plan::LockRowsNode&>(node).targets) {
      if (target.table == scan.table || target.space == 0) asked = &target;
    }
  });
  if (asked == nullptr)
    return std::make_unique<ScanLocks>(query, scan, hidb::RowLockMode::kUpdate,
                                       hidb::LockWait::kWait);
  if (asked->wait == hidb::LockWait::kSkipLocked) return nullptr;
  return std::make_unique<ScanLocks>(query, scan, asked->mode, asked->wait);
}

Result<std::vector<std::string>> ScanLocks::FindRowKeys(const hidb::ScanRequest& request,
                                                        uint64_t count_max) {
  hidb::ScanRequest probe;
  probe.table = request.table;
  probe.index = request.index;
  probe.ranges = request.ranges;
  probe.slot = request.slot;
  probe.reverse = request.reverse;
  probe.with_row_key = true;
  probe.limit = count_max;
  probe.view = {kTimestampMax, query_.context.writes, query_.context.command};
  probe.context = &query_.eval;
  HELIOS_TRY(const auto stream, query_.context.storage->Scan(std::move(probe)));
  std::vector<std::string> keys;
  Chunk rows;
  do {
    HELIOS_TRY(stream->Next(&rows));
    for (size_t row = 0; row < rows.row_count() && keys.size() < count_max; ++row)
      keys.emplace_back(rows.column(0).View(row));
  } while (rows.row_count() > 0 && keys.size() < count_max);
  return keys;
}

Status ScanLocks::Take(hidb::ScanRequest* request) {
  constexpr uint64_t kSingleRowsMax = 50'000;
  if (request->ranges.empty()) return Status::Ok();
  hidb::StorageService& storage = *query_.context.storage;
  const bool only_waits = query_.context.range_locking == RangeLocking::kWaits;
  const uint64_t mark = only_waits ? storage.LockMark(query_.context.txn) : 0;
  const hidb::SpaceId rows = scan_.layout->space;
  RangeLocker ranges;
  for (const hidb::KeyRange& range : request->ranges)
    ranges.Add(request->index != nullptr ? request->index->space : rows, range);
  HELIOS_TRY(ranges.Take(query_, scan_.table_name, mode_, wait_));
  if (request->index != nullptr) {
    HELIOS_TRY(const std::vector<std::string> keys, FindRowKeys(*request, kSingleRowsMax));
    if (keys.size() == kSingleRowsMax) {
      ranges.Add(rows, {});
    } else {
      ranges.AddKeys(rows, keys);
    }
    HELIOS_TRY(ranges.Take(query_, scan_.table_name, mode_, wait_));
  }
  if (only_waits) storage.ReleaseLocks(query_.context.txn, mark);
  if (lease_ == nullptr || !lease_->IsNewest(hidb::SnapshotHorizon::kStored)) {
    HELIOS_TRY(lease_, storage.AcquireSnapshot(hidb::SnapshotHorizon::kStored));
  }
  request->view.timestamp = lease_->timestamp();
  return Status::Ok();
}

Result<std::string> ScanLocks::FindKeyAt(uint64_t count, const hidb::ScanRequest& request) {
  constexpr uint64_t kProbedRowsMax = 100'000;
  constexpr uint64_t kProbedEntriesMax = 128;
  if (request.index == nullptr && count <= kProbedRowsMax) {
    HELIOS_TRY(const std::vector<std::string> keys, FindRowKeys(request, count));
    return keys.size() == count ? keys.back() : std::string();
  }
  std::string key;
  if (request.reverse || count > kProbedEntriesMax) return key;
  for (hidb::KeyRange rest = request.ranges[0]; count > 0; --count, rest.begin = key + '\0') {
    HELIOS_TRY(const bool exists, query_.context.storage->Exists(request.index->space, rest,
                                                                 query_.NewestView(), &key));
    if (!exists) return std::string();
  }
  return key;
}

Result<std::vector<hidb::KeyRange>> ScanLocks::Cut(uint64_t row_count, hidb::ScanRequest* request) {
  std::vector<hidb::KeyRange> rest;
  if (row_count == 0 || request->ranges.size() != 1) return rest;
  HELIOS_TRY(const std::string last, FindKeyAt(row_count, *request));
  hidb::KeyRange& range = request->ranges[0];
  const std::string border = request->reverse || last.empty() ? last : KeyPrefixEnd(last);
  if (border <= range.begin || (!range.end.empty() && border >= range.end)) return rest;
  rest.push_back(range);
  (request->reverse ? rest[0].end : rest[0].begin) = border;
  (request->reverse ? range.begin : range.end) = border;
  return rest;
}

}  // namespace helios::exec
