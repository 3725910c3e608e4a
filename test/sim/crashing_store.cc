#include "test/sim/crashing_store.h"

#include "storage/node/record.h"

namespace helios::sim {

namespace {

Status Damaged() { return Error(ErrorCode::kDataCorrupted).Message("a file is damaged"); }

// Meets a block with a wrong checksum wherever it seeks.
class DamagedIterator final : public kv::Iterator {
 public:
  bool Valid() const override { return false; }
  void Seek(std::string_view) override {}
  void SeekForPrev(std::string_view) override {}
  void SeekToFirst() override {}
  void SeekToLast() override {}
  void Next() override {}
  void Prev() override {}
  std::string_view key() const override { return {}; }
  std::string_view value() const override { return {}; }
  Status status() const override { return Damaged(); }
};

}  // namespace

// The in-memory engine, which writes through to the machine's disk.
class CrashingStore final : public kv::KvStore {
 public:
  explicit CrashingStore(Disk& disk) : disk_(disk), memory_(kv::OpenInMemory()) {
    const std::unique_ptr<kv::WriteBatch> batch = memory_->NewBatch();
    for (const auto& [key, value] : disk_.contents_) batch->Put(key.first, key.second, value);
    HELIOS_CHECK(memory_->Write(batch.get(), true).ok());
  }

  Result<bool> Get(kv::Family family, std::string_view key, kv::PinnedValue* value) override {
    if (MeetsDamage()) return Damaged();
    return memory_->Get(family, key, value);
  }
  std::unique_ptr<kv::Iterator> NewIterator(kv::Family family, kv::ReadOptions options) override {
    if (MeetsDamage()) return std::make_unique<DamagedIterator>();
    return memory_->NewIterator(family, std::move(options));
  }
  std::unique_ptr<kv::WriteBatch> NewBatch() override {
    return std::make_unique<storage::RecordBatch>();
  }

  Status Write(kv::WriteBatch* batch, bool sync) override {
    if (disk_.is_full_ && !batch->frees_space()) {
      return Error(ErrorCode::kDiskFull).Message("the disk is full");
    }
    const std::string bytes = static_cast<storage::RecordBatch*>(batch)->Encode({});
    HELIOS_TRY(const storage::Record record, storage::Record::Decode(bytes));
    const std::unique_ptr<kv::WriteBatch> copy = memory_->NewBatch();
    Disk::Undo undo;
    HELIOS_TRY(record.ForEach([&](const storage::Operation& operation) {
      Store(operation, &undo);
      switch (operation.kind) {
        case storage::Operation::Kind::kPut:
          copy->Put(operation.family, operation.key, operation.value);
          break;
        case storage::Operation::Kind::kDelete:
          copy->Delete(operation.family, operation.key);
          break;
        case storage::Operation::Kind::kDeleteRange:
          copy->DeleteRange(operation.family, operation.key, operation.value);
          break;
      }
    }));
    disk_.unsynced_.push_back(std::move(undo));
    HELIOS_TRY(memory_->Write(copy.get(), sync));
    return sync ? Sync() : Status::Ok();
  }
  Status Sync() override {
    // Others go on meanwhile.
    sys::Scheduler* const scheduler = sys::Scheduler::Current();
    const uint64_t synced = disk_.synced_count_ + disk_.unsynced_.size();
    const int64_t end_us = scheduler->MonotonicMicros() + 300 +
                           disk_.fibers_.Random() % (disk_.is_slow_ ? 1'000'000 : 3'000);
    (void)scheduler->Wait([] { return false; }, end_us);
    if (disk_.lies_) return Status::Ok();
    for (; disk_.synced_count_ < synced; ++disk_.synced_count_) disk_.unsynced_.pop_front();
    return Status::Ok();
  }

  std::vector<uint64_t> ApproximateSizes(kv::Family family,
                                         std::span<const kv::KeyRangeView> ranges) override {
    return memory_->ApproximateSizes(family, ranges);
  }
  Status Flush() override { return Status::Ok(); }
  Status CompactRange(kv::Family, std::string_view, std::string_view) override {
    return Status::Ok();
  }
  void ReclaimRange(kv::Family, std::string_view, std::string_view) override {}
  void FilterFiles(kv::Family, const kv::KeyRangeView&, const std::function<bool()>&,
                   std::unordered_set<std::string>*) override {}
  Result<kv::Backup> TakeBackup(const kv::BackupRequest& request) override {
    return memory_->TakeBackup(request);
  }
  kv::Health health() const override {
    return disk_.is_full_ ? kv::Health::kDiskFull : kv::Health::kServing;
  }
  Status WriteStatus() const override {
    if (!disk_.is_full_) return Status::Ok();
    return Error(ErrorCode::kDiskFull).Message("the disk is full");
  }
  void CheckDisk() override {}
  void Interrupt() override {}
  void AllowRewriting(bool) override {}
  kv::Metrics GetMetrics() const override { return {}; }

 private:
  bool MeetsDamage() { return disk_.is_damaged_ && disk_.fibers_.Chance(6); }

  void Replace(const Disk::Key& key, std::optional<std::string> value, Disk::Undo* undo) {
    const auto found = disk_.contents_.find(key);
    undo->emplace_back(
        key, found == disk_.contents_.end() ? std::nullopt : std::optional(found->second));
    if (value.has_value()) {
      disk_.contents_[key] = std::move(*value);
    } else if (found != disk_.contents_.end()) {
      disk_.contents_.erase(found);
    }
  }

  void Store(const storage::Operation& operation, Disk::Undo* undo) {
    const Disk::Key key(operation.family, operation.key);
    if (operation.kind == storage::Operation::Kind::kPut) {
      Replace(key, std::string(operation.value), undo);
    } else if (operation.kind == storage::Operation::Kind::kDelete) {
      Replace(key, std::nullopt, undo);
    } else {
      const Disk::Key end(operation.family, operation.value);
      std::vector<Disk::Key> gone;
      for (auto at = disk_.contents_.lower_bound(key);
           at != disk_.contents_.end() && at->first < end; ++at) {
        gone.push_back(at->first);
      }
      for (const Disk::Key& each : gone) Replace(each, std::nullopt, undo);
    }
  }

  Disk& disk_;
  std::unique_ptr<kv::KvStore> memory_;
};

std::unique_ptr<kv::KvStore> Disk::Open() { return std::make_unique<CrashingStore>(*this); }

void Disk::Replace(Contents contents) {
  contents_ = std::move(contents);
  is_damaged_ = false;
  unsynced_.clear();
}

void Disk::Crash(bool keeps_unsynced) {
  // The system may have written some of it already, in the order of the log.
  const size_t kept = keeps_unsynced ? unsynced_.size() : fibers_.Random() % (unsynced_.size() + 1);
  while (unsynced_.size() > kept) {
    const Undo& undo = unsynced_.back();
    for (auto change = undo.rbegin(); change != undo.rend(); ++change) {
      if (change->second.has_value()) {
        contents_[change->first] = *change->second;
      } else {
        contents_.erase(change->first);
      }
    }
    unsynced_.pop_back();
  }
  unsynced_.clear();
}

}  // namespace helios::sim
