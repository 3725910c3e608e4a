#include "storage_api/internal/own_rows.h"

#include <algorithm>

#include "storage_api/read_set.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

namespace {

constexpr size_t kFewWritesMax = 32;
constexpr size_t kReachedRowsMax = 256;

}  // namespace

Result<std::optional<std::vector<std::string>>> FindReachedRows(StorageService& storage,
                                                                const ScanRequest& request) {
  const std::optional<std::vector<std::string>> unknown;
  const ReadView& view = request.view;
  const bool is_of_run = request.steps != nullptr && !request.steps->run.empty();
  if (request.index == nullptr || request.ranges.empty() || is_of_run || view.takes_newer ||
      view.writes == nullptr)
    return unknown;
  const WriteSet::Own own = view.writes->Capture();
  const auto writes_in = [&](SpaceId space, const KeyRange& range, size_t count_max) {
    return own.buffer->Range(space, range.begin, range.end, /*reverse=*/false, count_max,
                             view.before_command, view.part);
  };
  if (writes_in(request.table->space, {}, kFewWritesMax).size() < kFewWritesMax) return unknown;

  std::vector<std::string> keys;
  for (const KeyRange& range : request.ranges) {
    const std::vector<WriteSet::Write> entries =
        writes_in(request.index->space, range, kReachedRowsMax);
    if (keys.size() + entries.size() >= kReachedRowsMax) return unknown;
    for (const WriteSet::Write& entry : entries) {
      if (!entry.value.has_value()) continue;
      HELIOS_TRY(const uint64_t parts_bytes, ByteReader(*entry.value).Varint());
      keys.push_back(entry.key.substr(parts_bytes));
    }
  }

  // An update leaves the entries alone whose columns it does not change.
  MemoryTracker memory("staged writes", 0);
  WriteSet staged(&memory);
  if (own.staged != nullptr) staged.ReplaceByStaged(*own.staged);
  ScanRequest stored;
  stored.table = request.table;
  stored.index = request.index;
  stored.ranges = request.ranges;
  stored.with_row_key = true;
  stored.limit = kReachedRowsMax;
  stored.view = {
      .timestamp = view.timestamp, .writes = &staged, .before_command = view.before_command};
  HELIOS_TRY(const std::unique_ptr<ScanStream> rows, storage.Scan(std::move(stored)));
  Chunk chunk;
  do {
    const Status status = rows->Next(&chunk);
    // A statement may have staged an entry, and not yet its row.
    if (status.Is(ErrorCode::kIndexCorrupted)) return unknown;
    HELIOS_TRY(status);
    for (size_t row = 0; row < chunk.row_count(); ++row)
      keys.emplace_back(chunk.column(0).View(row));
  } while (chunk.row_count() > 0);
  if (keys.size() >= kReachedRowsMax) return unknown;
  std::ranges::sort(keys);
  keys.erase(std::ranges::unique(keys).begin(), keys.end());
  return std::optional(std::move(keys));
}

}  // namespace helios::hidb
