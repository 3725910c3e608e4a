#include "query/session/changes/log_records.h"

#include <memory>
#include <utility>

#include "query/session/engine_core.h"
#include "storage_api/change_log.h"

namespace helios::compute {

namespace {

hidb::ScanRequest ScanOfLog(hidb::SpaceId space, hidb::KeyRange range, Timestamp snapshot) {
  hidb::ScanRequest request;
  request.table = hidb::ChangeLayout(space);
  request.ranges.push_back(std::move(range));
  request.with_row_key = true;
  request.view.timestamp = snapshot;
  return request;
}

}  // namespace

Result<std::vector<LogRecord>> ReadLogRecords(hidb::StorageService& storage, hidb::SpaceId space,
                                              hidb::KeyRange range, Timestamp snapshot) {
  hidb::ScanRequest request = ScanOfLog(space, std::move(range), snapshot);
  request.columns = {0};
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage.Scan(std::move(request)));
  Chunk rows;
  HELIOS_TRY(stream->Next(&rows));
  std::vector<LogRecord> records;
  records.reserve(rows.row_count());
  for (size_t row = 0; row < rows.row_count(); ++row) {
    records.push_back(
        {std::string(rows.column(1).View(row)), std::string(rows.column(0).View(row))});
  }
  return records;
}

Result<Lsn> ReadLogFloor(hidb::StorageService& storage, Timestamp snapshot) {
  static const std::shared_ptr<const hidb::TableLayout> layout =
      hidb::ChangeLayout(hidb::kChangeStateSpace);
  hidb::GetRequest request;
  request.table = layout;
  request.row_keys = {std::string(hidb::kChangeFloorKey)};
  request.columns = {0};
  request.view.timestamp = snapshot;
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(storage.Get(request, &rows, &found));
  if (!found[0]) return hidb::kFirstChangePosition;
  return hidb::PositionOfKey(rows.column(0).View(0));
}

Result<Lsn> ReadLogEnd(hidb::StorageService& storage, Timestamp snapshot) {
  HELIOS_TRY(const Lsn floor, ReadLogFloor(storage, snapshot));
  hidb::ScanRequest request =
      ScanOfLog(hidb::kChangeCommitSpace, {hidb::PositionKey(floor + 1), ""}, snapshot);
  request.reverse = true;
  request.limit = 1;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage.Scan(std::move(request)));
  Chunk rows;
  HELIOS_TRY(stream->Next(&rows));
  if (rows.row_count() > 0) return hidb::PositionOfKey(rows.column(0).View(0));
  // Where the floor has risen since the snapshot, its last commit may have been erased.
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> newer, storage.AcquireSnapshot());
  return ReadLogFloor(storage, newer->timestamp());
}

LogCommit::LogCommit(EngineCore& core)
    : storage_(core.storage), txn_(storage_.BeginTransaction(0)), writes_(&core.memory) {}

LogCommit::~LogCommit() {
  if (!is_finished_) storage_.Abort(txn_);
}

Status LogCommit::Put(hidb::SpaceId space, std::string_view key, std::string bytes) {
  return writes_.Put(space, key, hidb::EncodeChangeRecord(std::move(bytes)), /*command=*/1);
}

Status LogCommit::Delete(hidb::SpaceId space, std::string_view key) {
  return writes_.Delete(space, key, /*command=*/1);
}

Status LogCommit::Finish() {
  hidb::CommitRequest request;
  request.txn = txn_;
  request.writes = &writes_;
  HELIOS_TRY(storage_.Commit(request));
  is_finished_ = true;
  return Status::Ok();
}

}  // namespace helios::compute
