#include "storage/node/vectors/column_keeper.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace helios::storage {
namespace {

using Ordinals = std::vector<std::pair<uint32_t, Timestamp>>;

Status ReadByKeys(const IndexEnvironment& environment, Timestamp snapshot, const Ordinals& ordinals,
                  const KeyOfOrdinal& key_of, KeptColumns& columns) {
  hidb::GetRequest request;
  request.table = columns.table();
  request.columns = columns.columns();
  request.view.timestamp = snapshot;
  Ordinals asked;
  for (const auto& ordinal : ordinals) {
    HELIOS_TRY(std::string key, key_of(ordinal.first));
    if (key.empty()) continue;
    request.row_keys.push_back(std::move(key));
    asked.push_back(ordinal);
  }
  if (asked.empty()) return Status::Ok();
  Chunk rows;
  std::vector<bool> has_row;
  HELIOS_TRY(environment.fetch_rows(request, &rows, &has_row));
  Ordinals found;
  for (size_t at = 0; at < asked.size(); ++at) {
    if (has_row[at]) found.push_back(asked[at]);
  }
  columns.Store(found, rows);
  return Status::Ok();
}

bool HasUnseenStages(const IndexEnvironment& environment, hidb::SpaceId table) {
  const Timestamp newest = environment.acquire_newest()->timestamp();
  const std::shared_ptr<const StagedStates> staged = environment.staged.Capture();
  return staged != nullptr && std::ranges::any_of(*staged, [&](const auto& entry) {
           const StagedState& state = entry.second;
           return (state.committed == 0 || state.committed > newest) &&
                  (state.ranges == nullptr || state.ranges->contains(table));
         });
}

Status Fill(const IndexEnvironment& environment, KeptColumns& columns,
            const std::function<Status(hidb::ScanRequest)>& read) {
  hidb::ScanRequest request = columns.Begin();
  // The snapshot must show all rows that were stored before changes were noted.
  if (!environment.await_stored() || HasUnseenStages(environment, request.table->space)) {
    columns.Clear();
    return Status::Ok();
  }
  const std::unique_ptr<hidb::SnapshotLease> snapshot = environment.acquire_newest();
  request.view.timestamp = snapshot->timestamp();
  Status status = read(std::move(request));
  if (columns.IsTooLarge()) {
    columns.Refuse();
  } else if (status.ok()) {
    columns.Finish(snapshot->timestamp());
  } else {
    columns.Clear();
  }
  return status;
}

}  // namespace

Status FillByScan(const IndexEnvironment& environment, const OrdinalOfKey& ordinal_of,
                  KeptColumns& columns) {
  return Fill(environment, columns, [&](hidb::ScanRequest request) -> Status {
    HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream,
               environment.scan(std::move(request)));
    while (!columns.IsTooLarge()) {
      Chunk rows;
      HELIOS_TRY(stream->Next(&rows));
      if (rows.row_count() == 0) break;
      auto indexed = std::make_shared<Selection>();
      Ordinals ordinals;
      for (size_t row = 0; row < rows.row_count(); ++row) {
        const std::optional<uint32_t> ordinal = ordinal_of(rows.columns().back().View(row));
        if (!ordinal.has_value()) continue;
        indexed->push_back(static_cast<SelectionIndex>(row));
        ordinals.emplace_back(*ordinal, 0);
      }
      rows.Slice(std::move(indexed));
      columns.Store(ordinals, rows);
    }
    return Status::Ok();
  });
}

Status FillByKeys(const IndexEnvironment& environment, uint32_t ordinal_count,
                  const KeyOfOrdinal& key_of, KeptColumns& columns) {
  return Fill(environment, columns, [&](const hidb::ScanRequest& request) -> Status {
    for (uint32_t next = 0; next < ordinal_count && !columns.IsTooLarge();) {
      Ordinals ordinals;
      while (next < ordinal_count && ordinals.size() < kVectorRowsMax)
        ordinals.emplace_back(next++, 0);
      HELIOS_TRY(ReadByKeys(environment, request.view.timestamp, ordinals, key_of, columns));
    }
    return Status::Ok();
  });
}

Status RefreshColumns(const IndexEnvironment& environment, const KeyOfOrdinal& key_of,
                      KeptColumns& columns) {
  columns.Settle(environment.watermark());
  if (!columns.is_filled()) return Status::Ok();
  if (columns.IsTooLarge()) {
    // Most of it may be strings that have been replaced.
    columns.Renew();
    return Status::Ok();
  }
  const Ordinals changed = columns.changed();
  if (changed.empty()) return Status::Ok();
  const std::unique_ptr<hidb::SnapshotLease> snapshot = environment.acquire_newest();
  const std::shared_ptr<const StagedStates> staged = environment.staged.Capture();
  Ordinals due;
  for (const auto& [ordinal, version] : changed) {
    // What is staged shows itself with its commit.
    if (version > snapshot->timestamp() || (staged != nullptr && staged->contains(version)))
      continue;
    due.emplace_back(ordinal, version);
    if (due.size() == kVectorRowsMax)
      HELIOS_TRY(
          ReadByKeys(environment, snapshot->timestamp(), std::exchange(due, {}), key_of, columns));
  }
  return ReadByKeys(environment, snapshot->timestamp(), due, key_of, columns);
}

}  // namespace helios::storage
