#include "query/exec/row_mover.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/sql/plan/plan.h"
#include "storage_api/shards.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// Of one call. Whoever wants one of its rows waits for all of them.
constexpr uint64_t kSeenKeysMax = 4096;
constexpr size_t kMovedRowsMax = 512;
constexpr size_t kMovedBytesMax = size_t{2} << 20;  // A larger row moves alone.

// The keys of the next rows that have to leave the cursor's group. Takes the cursor behind them.
Result<std::vector<std::string>> FindLeaving(QueryState& query, const plan::WriteTarget& target,
                                             MoveCursor* cursor) {
  const hidb::ShardMap& shards = *target.layout->shards;
  hidb::ScanRequest request;
  request.table = target.layout;
  request.ranges = {{cursor->next_key, ""}};
  request.with_row_key = true;
  request.limit = kSeenKeysMax;
  request.view = {.timestamp = query.context.snapshot,
                  .part = {target.layout->shards, cursor->group}};
  request.context = &query.eval;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream,
             query.context.storage->Scan(std::move(request)));
  std::vector<std::string> keys;
  uint64_t seen_count = 0;
  while (true) {
    Chunk rows;
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) break;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      const std::string_view key = rows.column(0).View(row);
      if (shards.NextGroupOfSlot(shards.SlotOfRow(key)) == cursor->group) continue;
      if (keys.size() == kMovedRowsMax) {
        cursor->next_key = key;
        return keys;
      }
      keys.emplace_back(key);
    }
    seen_count += rows.row_count();
    cursor->next_key = KeyPrefixEnd(rows.column(0).View(rows.row_count() - 1));
  }
  cursor->is_at_end = seen_count < kSeenKeysMax || cursor->next_key.empty();
  return keys;
}

// How many of the first rows fit into one call: at least one. Values outside their rows tell their
// sizes without being read.
Result<size_t> CountFitting(QueryState& query, const plan::WriteTarget& target,
                            const std::vector<std::string>& keys) {
  hidb::GetRequest request{.table = target.layout, .view = {.timestamp = query.context.snapshot}};
  for (uint32_t position = 0; position < target.layout->columns.size(); ++position) {
    const bool is_key = std::ranges::count(target.layout->key_columns, position) > 0;
    if (is_key || target.layout->columns[position].physical != PhysicalType::kVarlen) continue;
    request.columns.push_back(position);
  }
  if (request.columns.empty()) return keys.size();
  request.unread_columns = request.columns;
  request.row_keys = keys;
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(query.context.storage->Get(request, &rows, &found));
  size_t byte_count = 0;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    for (const Vector& values : rows.columns()) {
      if (values.IsNull(row)) continue;
      const std::string_view stored = values.View(row);
      byte_count +=
          stored[0] == kOutside ? LoadLittleEndian<uint32_t>(stored.data() + 1) : stored.size();
    }
    if (byte_count > kMovedBytesMax) return std::max<size_t>(row, 1);
  }
  return keys.size();
}

// Those of the rows that nobody else has locked. If there is none, it waits for the first.
Result<std::vector<std::string>> LockFree(TableWriter& writer, std::span<const std::string> keys) {
  const hidb::SpaceId space = writer.target().layout->space;
  // Checks of foreign keys go on.
  RowLocker::Options options{.mode = hidb::RowLockMode::kNoKeyUpdate,
                             .wait = hidb::LockWait::kSkipLocked,
                             .may_lock_table = false};
  HELIOS_TRY(const auto outcomes, writer.locker().LockStored(space, keys, options));
  std::vector<std::string> locked;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!outcomes[i].skipped) locked.push_back(keys[i]);
  }
  if (!locked.empty()) return locked;
  options.wait = hidb::LockWait::kWait;
  HELIOS_TRY(writer.locker().LockStored(space, keys.first(1), options).status());
  return std::vector{keys[0]};
}

Result<uint64_t> WriteLocked(QueryState& query, TableWriter& writer,
                             std::vector<std::string> locked) {
  hidb::GetRequest request{.table = writer.target().layout,
                           .row_keys = std::move(locked),
                           .columns = std::vector<uint32_t>(writer.width()),
                           .view = query.NewestView()};
  std::iota(request.columns.begin(), request.columns.end(), 0);
  request.columns.push_back(hidb::kWriterColumn);
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(query.context.storage->Get(request, &rows, &found));
  std::vector<std::string> keys;
  for (size_t i = 0; i < found.size(); ++i) {
    if (found[i]) keys.push_back(std::move(request.row_keys[i]));
  }
  if (keys.empty()) return uint64_t{0};
  const Vector writers = std::move(rows.columns().back());
  rows.columns().pop_back();
  HELIOS_TRY(writer.WriteAnew(rows, keys, writers));
  return uint64_t{keys.size()};
}

}  // namespace

Result<uint64_t> MoveSomeRows(std::shared_ptr<const plan::Plan> owner,
                              const plan::WriteTarget& target, ExecutionContext context,
                              MoveCursor* cursor) {
  QueryState query(std::move(owner), std::move(context));
  HELIOS_TRY(query.CheckCanceled());
  HELIOS_TRY(const std::vector<std::string> keys, FindLeaving(query, target, cursor));
  if (keys.empty()) return uint64_t{0};
  HELIOS_TRY(const size_t count, CountFitting(query, target, keys));
  TableWriter writer(query, target);
  HELIOS_TRY(std::vector<std::string> locked, LockFree(writer, std::span(keys).first(count)));
  // The next call begins with the first row that stays.
  if (const auto stays = std::ranges::mismatch(keys, locked).in1; stays != keys.end()) {
    cursor->next_key = *stays;
    cursor->is_at_end = false;
  }
  HELIOS_TRY(const uint64_t written, WriteLocked(query, writer, std::move(locked)));
  HELIOS_TRY(query.StageIfLarge());
  return written;
}

}  // namespace helios::exec
