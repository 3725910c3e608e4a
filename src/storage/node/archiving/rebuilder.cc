#include "storage/node/archiving/rebuilder.h"

#include <utility>
#include <vector>

#include "common/sys/files.h"
#include "common/sys/owner_only.h"
#include "common/sys/replace_directory.h"
#include "storage/node/backup.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/loads/record_files.h"
#include "storage/node/record.h"

namespace helios::storage {
namespace {

constexpr size_t kRebuiltFileBytes = 128 << 20;
constexpr size_t kRebuiltBatchBytes = 1 << 20;

}  // namespace

Result<std::unique_ptr<Rebuilder>> Rebuilder::Begin(DataStoreOptions options) {
  HELIOS_TRY(MakeEmptyDirectory(options.directory));
  sys::CloseToOthers(options.directory);
  std::unique_ptr<Rebuilder> rebuilder(new Rebuilder());
  rebuilder->path_ = options.directory;
  rebuilder->work_path_ = options.directory + "/unfinished-restore";
  options.directory = rebuilder->work_path_;
  HELIOS_TRY(rebuilder->data_, DataStore::Open(options));
  rebuilder->batch_ = rebuilder->data_->store().NewBatch();
  return rebuilder;
}

Rebuilder::~Rebuilder() {
  file_.reset();
  batch_.reset();
  data_.reset();
  static_cast<void>(sys::RemoveTree(work_path_).ok());
}

Status Rebuilder::Put(kv::Family family, std::string_view key, std::string_view value) {
  if (family != file_family_ || file_bytes_ >= kRebuiltFileBytes) HELIOS_TRY(EndFile());
  if (file_ == nullptr) {
    file_ = dynamic_cast<kv::TableLoader&>(data_->store()).BeginLoad();
    file_family_ = family;
    HELIOS_TRY(file_->BeginFile(file_family_));
  }
  file_bytes_ += key.size() + value.size();
  return file_->Put(key, value);
}

Status Rebuilder::AddPart(std::string_view part) {
  HELIOS_TRY(const Record record, Record::Decode(part));
  Status status;
  HELIOS_TRY(record.ForEach([&](const Operation& operation) {
    if (status.ok()) status = Put(operation.family, operation.key, operation.value);
  }));
  return status;
}

Status Rebuilder::EndFile() {
  if (file_ == nullptr) return Status::Ok();
  HELIOS_TRY(const bool is_added, std::exchange(file_, nullptr)->Finish());
  file_bytes_ = 0;
  if (is_added) return Status::Ok();
  return Error(ErrorCode::kDataCorrupted).Message("the keys of a base copy are out of order");
}

Status Rebuilder::AddRecord(std::string_view bytes) {
  HELIOS_TRY(EndFile());
  HELIOS_TRY(const Record record, Record::Decode(bytes));
  // A large record may be stored at once, as files.
  if (batch_->byte_count() + record.operation_bytes() >= kRebuiltBatchBytes) {
    HELIOS_TRY(WriteBatch());
  }
  if (record.timestamp() == 0) HELIOS_TRY(DeleteOlder(record));
  const auto skips = [&record](const Operation& operation) {
    // Without a commit, this ends the sweep of staged versions that were rolled back. The sweep
    // has not deleted those that a compaction had dropped, and here they exist. So their record
    // stays, and the first start sweeps again.
    const bool ends_sweep = record.timestamp() == 0 && operation.kind == Operation::Kind::kDelete &&
                            operation.key.starts_with(kStagedPrefix);
    return ends_sweep || operation.key == kArchiveStampKey;
  };
  return StoreOrAdd({&record, 1}, data_->store(), batch_.get(), skips);
}

// The build of an index deletes versions with all that is older. Its record does not name those
// that garbage collection had taken, and here they exist.
Status Rebuilder::DeleteOlder(const Record& record) {
  std::vector<Operation> deletions;
  HELIOS_TRY(record.ForEach([&deletions](const Operation& operation) {
    if (operation.kind == Operation::Kind::kDelete && operation.family != kv::Family::kLocal &&
        IsVersionKey(operation.key)) {
      deletions.push_back(operation);
    }
  }));
  if (deletions.empty()) return Status::Ok();
  HELIOS_TRY(WriteBatch());
  kv::KvStore& store = data_->store();
  kv::PinnedValue staged;
  for (const Operation& deletion : deletions) {
    HELIOS_TRY(const bool is_swept,
               store.Get(kv::Family::kLocal, StagedKey(VersionOf(deletion.key)), &staged));
    if (is_swept) continue;
    const std::string_view key = WithoutVersion(deletion.key);
    const auto older = store.NewIterator(deletion.family, {.one_key = true});
    for (older->Seek(deletion.key); older->Valid() && older->key().starts_with(key);
         older->Next()) {
      batch_->Delete(deletion.family, older->key());
    }
    HELIOS_TRY(older->status());
  }
  return Status::Ok();
}

Status Rebuilder::WriteBatch() {
  if (batch_->operation_count() == 0) return Status::Ok();
  HELIOS_TRY(data_->store().Write(batch_.get(), /*sync=*/false));
  batch_->Clear();
  return Status::Ok();
}

Status Rebuilder::Finish() {
  HELIOS_TRY(EndFile());
  HELIOS_TRY(WriteBatch());
  HELIOS_TRY(data_->store().Sync());
  HELIOS_TRY(data_->store().Flush());
  batch_.reset();
  data_.reset();
  HELIOS_TRY(sys::ReplaceDirectory(work_path_ + "/kv", path_ + "/kv"));
  HELIOS_TRY(const std::string format, sys::ReadFile(work_path_ + "/FORMAT"));
  HELIOS_TRY(sys::RemoveTree(work_path_));
  HELIOS_TRY(sys::WriteFileAtomically(path_ + kCopyName, ""));
  // Written last: without it no server takes the directory for a whole one.
  return sys::WriteFileAtomically(path_ + "/FORMAT", format);
}

}  // namespace helios::storage
