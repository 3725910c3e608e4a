#include "storage/node/search/disk_indexes.h"

#include <charconv>
#include <chrono>
#include <string_view>

#include "common/sys/deadline.h"
#include "storage/node/vectors/index_files.h"

namespace helios::storage::search {
namespace {

constexpr std::string_view kFolderSuffix = ".segments";
constexpr std::chrono::seconds kTick(1);
constexpr std::chrono::seconds kSaveInterval(10);
constexpr std::chrono::seconds kRetryInterval(60);
constexpr size_t kWriterBacklog = 128;

bool HasPassed(int64_t deadline_us) {
  return sys::DeadlineAfter(std::chrono::seconds(0)) >= deadline_us;
}

}  // namespace

DiskIndexes::DiskIndexes(const IndexEnvironment& environment)
    : environment_(environment),
      cache_(environment.memory_bytes_max),
      directory_(environment.directory) {}

DiskIndexes::~DiskIndexes() {
  sys::MutexLock lock(mutex_);
  is_stopping_ = true;
  std::vector<sys::Thread> threads = std::move(threads_);
  const std::string temporary = environment_.directory.empty() ? directory_ : "";
  lock.Unlock();
  work_.notify_all();
  for (const auto& index : All()) index->Stop();
  threads.clear();
  for (const auto& index : All()) {
    if (index->is_open())
      static_cast<void>(index->Save(/*advances=*/!environment_.await_writes).ok());
  }
  static_cast<void>(IndexFiles(temporary).Remove().ok());
}

std::string DiskIndexes::DirectoryOf(hidb::SpaceId space) const {
  return fmt::format("{}/{}{}", directory_, space, kFolderSuffix);
}

Status DiskIndexes::Resume() {
  if (environment_.directory.empty()) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(environment_.directory));
  for (const std::string& name : names) {
    hidb::SpaceId space = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), space).ptr != kFolderSuffix)
      continue;
    const std::string folder = environment_.directory + "/" + name;
    const auto options = DiskIndex::SavedOptions(folder, {environment_.keys, cache_});
    HELIOS_TRY(options.ok() ? Adopt(space, *options).status()
                            : IndexFiles(folder, environment_.keys).Remove());
  }
  return Status::Ok();
}

Result<std::shared_ptr<DiskIndex>> DiskIndexes::Register(hidb::SpaceId space,
                                                         const hidb::VectorIndexOptions& options) {
  const sys::MutexLock lock(mutex_);
  if (directory_.empty()) {
    HELIOS_TRY(directory_, sys::CreateTemporaryDirectory("helios-search"));
  }
  std::shared_ptr<DiskIndex>& index = indexes_[space];
  if (index == nullptr)
    index = std::make_shared<DiskIndex>(environment_, cache_, space, options, DirectoryOf(space));
  count_ = indexes_.size();
  if (threads_.empty() && !is_stopping_) {
    threads_.emplace_back("search flush", [this] { KeepUp(); });
    threads_.emplace_back("search merge", [this] { KeepMerging(); });
  }
  return index;
}

Result<std::shared_ptr<DiskIndex>> DiskIndexes::Adopt(hidb::SpaceId space,
                                                      const hidb::VectorIndexOptions& options) {
  HELIOS_TRY(std::shared_ptr<DiskIndex> index, Register(space, options));
  const sys::MutexLock lock(mutex_);
  adopted_.insert(space);
  return index;
}

Result<std::shared_ptr<DiskIndex>> DiskIndexes::Open(const hidb::IndexLayout& layout,
                                                     const hidb::VectorIndexBuild& build) {
  const hidb::VectorIndexOptions& asked = *layout.vector;
  HELIOS_TRY(std::shared_ptr<DiskIndex> index, Register(layout.space, asked));
  const hidb::VectorIndexOptions& own = index->options();
  if (own.method != asked.method || own.type != asked.type ||
      own.dimension_count != asked.dimension_count || own.metric != asked.metric) {
    return Error(ErrorCode::kIndexCorrupted).Message("the files are those of another index");
  }
  HELIOS_TRY(index->Open(build));
  return index;
}

void DiskIndexes::Drop(hidb::SpaceId space) {
  sys::MutexLock lock(mutex_);
  if (directory_.empty()) return;
  const auto dropped = indexes_.extract(space);
  adopted_.erase(space);
  count_ = indexes_.size();
  const std::string folder = DirectoryOf(space);
  lock.Unlock();
  if (!dropped.empty()) dropped.mapped()->Stop();
  if (sys::PathExists(folder))
    static_cast<void>(IndexFiles(folder, environment_.keys).Remove().ok());
}

std::shared_ptr<DiskIndex> DiskIndexes::Find(hidb::SpaceId space) const {
  if (empty()) return nullptr;
  const sys::MutexLock lock(mutex_);
  const auto found = indexes_.find(space);
  return found == indexes_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<DiskIndex>> DiskIndexes::All() const {
  std::vector<std::shared_ptr<DiskIndex>> all;
  if (empty()) return all;
  const sys::MutexLock lock(mutex_);
  for (const auto& [space, index] : indexes_) all.push_back(index);
  return all;
}

bool DiskIndexes::Has(hidb::SpaceId space) const {
  const std::shared_ptr<DiskIndex> index = Find(space);
  return index != nullptr && index->has_manifest();
}

Status DiskIndexes::KeepDeletions(hidb::SpaceId space) {
  const std::shared_ptr<DiskIndex> index = Find(space);
  if (index == nullptr || !index->has_manifest()) return Status::Ok();
  HELIOS_TRY(index->Open({}));
  return index->Save(/*advances=*/false);
}

void DiskIndexes::Help() {
  for (const auto& index : All()) {
    if (!index->is_open() || index->backlog() == 0) continue;
    Wake();
    if (index->backlog() >= kWriterBacklog) static_cast<void>(index->Flush().ok());
  }
}

void DiskIndexes::Wake() {
  const sys::MutexLock lock(mutex_);
  ++wake_count_;
  work_.notify_all();
}

bool DiskIndexes::AwaitWork(uint64_t* wake_count) {
  const int64_t deadline_us = sys::DeadlineAfter(kTick);
  sys::MutexLock lock(mutex_);
  while (!is_stopping_ && wake_count_ == *wake_count && work_.WaitUntil(lock, deadline_us)) {
  }
  *wake_count = wake_count_;
  return !is_stopping_;
}

// What fails here is tried again. Searches find the same meanwhile, or meet the error themselves.
void DiskIndexes::KeepUp() {
  int64_t save_us = 0;
  for (uint64_t wake_count = 0; AwaitWork(&wake_count);) {
    const bool is_due = HasPassed(save_us);
    if (is_due) save_us = sys::DeadlineAfter(kSaveInterval);
    for (const auto& index : All()) {
      if (!index->is_open()) continue;
      const Result<bool> has_settled = index->Settle();
      if (is_due || index->backlog() > 0) static_cast<void>(index->Flush().ok());
      if (is_due || (has_settled.ok() && *has_settled))
        static_cast<void>(index->Save(/*advances=*/true).ok());
      static_cast<void>(index->KeepColumns().ok());
    }
  }
}

void DiskIndexes::KeepMerging() {
  std::map<hidb::SpaceId, int64_t> retries_us;
  const auto work_on = [this](DiskIndex& index) -> Result<bool> {
    if (index.is_open()) return index.Merge();
    sys::MutexLock lock(mutex_);
    if (!adopted_.contains(index.space())) return false;
    lock.Unlock();
    HELIOS_TRY(index.Open({}));
    return true;
  };
  for (uint64_t wake_count = 0; AwaitWork(&wake_count);) {
    std::erase_if(retries_us, [](const auto& retry) { return HasPassed(retry.second); });
    for (const auto& index : All()) {
      if (retries_us.contains(index->space())) continue;
      const Result<bool> has_worked = work_on(*index);
      if (!has_worked.ok()) retries_us[index->space()] = sys::DeadlineAfter(kRetryInterval);
      if (has_worked.ok() && *has_worked) Wake();
    }
  }
}

}  // namespace helios::storage::search
