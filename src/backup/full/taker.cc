// The steps of a backup:
// 1. Take a snapshot. It keeps garbage collection back in all groups.
// 2. Have each group with tables hold the attempt: it erases nothing from then on.
// 3. Have group 0 mark the timestamp. If the catalog of that moment names further groups, go back.
// 4. Have the groups write their parts, side by side.
// 5. Write the manifest. Only now the backup exists.
// 6. Remove the oldest manifests, and then the parts that no manifest names.
// If a group changes its leader in step 4, another attempt begins at step 1.
#include "backup/full/taker.h"

#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "backup/full/placements.h"
#include "common/base/canceled.h"
#include "common/sys/clock.h"
#include "common/sys/crypto.h"
#include "common/sys/deadline.h"
#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/mutex.h"
#include "common/sys/randomness.h"
#include "common/sys/thread.h"

namespace helios::backup {
namespace {

constexpr std::chrono::milliseconds kCancelLookInterval(50);
constexpr size_t kAttemptBytes = 16;
constexpr int kAttemptCountMax = 3;
// So long a group may need for another leader.
constexpr std::chrono::seconds kAttemptPause(2);

// Whether a group that changes its leader may say so.
bool MayPass(const Status& status) {
  return status.Is(ErrorCode::kConnectionFailure) || status.Is(ErrorCode::kCannotConnectNow) ||
         status.Is(ErrorCode::kAdminShutdown) || status.Is(ErrorCode::kQueryCanceled) ||
         status.Is(ErrorCode::kObjectNotInPrerequisiteState) || status.Is(ErrorCode::kObjectInUse);
}

bool IsCanceled(const TakeRequest& request) {
  return request.is_canceled != nullptr && request.is_canceled();
}

void PauseUnlessCanceled(const TakeRequest& request) {
  sys::Mutex mutex;
  sys::CondVar nothing;
  sys::MutexLock lock(mutex);
  for (auto left = kAttemptPause / kCancelLookInterval; left > 0 && !IsCanceled(request); --left) {
    static_cast<void>(nothing.WaitUntil(lock, sys::DeadlineAfter(kCancelLookInterval)));
  }
}

// Adding to somebody else's files would mix the two for good.
Status RefuseForeign(const std::string& directory) {
  if (!sys::PathExists(directory) || IsClusterDirectory(directory)) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  if (names.empty()) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" is not empty and holds no backups of a cluster", directory)
      .Detail("It holds \"{}\".", names[0])
      .Hint("Name an empty directory. Backups of a single server cannot share theirs.");
}

Result<std::unique_ptr<sys::FileLock>> LockDirectory(const std::string& directory) {
  HELIOS_TRY(RefuseForeign(directory));
  HELIOS_TRY(sys::CreateDirectory(directory));
  auto lock = sys::FileLock::Acquire(fmt::format("{}/{}", directory, kLockName));
  if (!lock.status().Is(ErrorCode::kLockFileExists)) return lock;
  return Error(ErrorCode::kObjectInUse)
      .Message("another backup is being written into \"{}\"", directory);
}

// The numbers of the parts that manifests name, by group.
using NamedParts = std::map<uint32_t, std::vector<uint32_t>>;

Result<NamedParts> FindNamedParts(const std::string& directory) {
  NamedParts named;
  HELIOS_TRY(const std::vector<uint32_t> numbers, ListManifests(directory));
  for (const uint32_t number : numbers) {
    HELIOS_TRY(const Manifest manifest, ReadManifest(directory, number));
    for (const auto& [group, part] : manifest.parts) named[group].push_back(part.number);
  }
  return named;
}

// Requires: the directory is locked.
class Attempt {
 public:
  Attempt(hidb::Groups& groups, const TakeRequest& request)
      : groups_(groups),
        request_(request),
        attempt_{request.directory, sys::HexEncode(sys::SecureRandomBytes(kAttemptBytes))} {}

  Result<Manifest> Take() {
    HELIOS_TRY(RemoveAttemptFiles());
    HELIOS_TRY(sys::WriteFileAtomically(storage::AttemptPath(attempt_), ""));
    HELIOS_TRY(hidb::StorageService* const first, groups_.Find(0));
    HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, first->AcquireSnapshot());
    HELIOS_TRY(Manifest manifest, HoldAndMark(*first));
    has_reached_all_ = true;
    HELIOS_TRY(OnEachHeld([&](uint32_t group, hidb::BackupParts& parts) -> Status {
      // It has lost its last table just now.
      if (!manifest.parts.contains(group)) return parts.End(attempt_, std::nullopt);
      HELIOS_TRY(manifest.parts.at(group), parts.Write(attempt_, manifest.timestamp, stops_));
      return Status::Ok();
    }));
    HELIOS_TRY(const std::vector<uint32_t> numbers, ListManifests(attempt_.directory));
    manifest.number = numbers.empty() ? 1 : numbers.back() + 1;
    HELIOS_TRY(sys::WriteFileAtomically(ManifestPath(attempt_.directory, manifest.number),
                                        EncodeManifest(manifest)));
    return manifest;
  }

  bool has_reached_all() const { return has_reached_all_; }
  // Instead of End. The parts stay, so that the next attempt need not copy their files again.
  void GiveWay() {
    // A hold ends by itself too.
    static_cast<void>(OnEachHeld([this](uint32_t, hidb::BackupParts& parts) {
                        return parts.End(attempt_, std::nullopt);
                      }).ok());
  }

  // After Take, whatever its result. Goes on after an error, and returns the first one.
  Status End(uint32_t keep_count) {
    const Status thinned = RemoveOldManifests(keep_count);
    // Parts stay unless it is known that no manifest names them.
    const Result<NamedParts> named =
        thinned.ok() ? FindNamedParts(attempt_.directory) : Result<NamedParts>(thinned);
    const Status ended = OnEachHeld([&](uint32_t group, hidb::BackupParts& parts) {
      if (!named.ok()) return parts.End(attempt_, std::nullopt);
      return parts.End(attempt_,
                       named->contains(group) ? named->at(group) : std::vector<uint32_t>());
    });
    HELIOS_TRY(RemoveAttemptFiles());
    HELIOS_TRY(named.status());
    HELIOS_TRY(ended);
    return RemoveFormerGroups(*named);
  }

 private:
  Result<hidb::BackupParts*> PartsOf(uint32_t group) {
    HELIOS_TRY(hidb::StorageService* const storage, groups_.Find(group));
    if (hidb::BackupParts* const parts = storage->across_groups().backup_parts()) return parts;
    return Error(ErrorCode::kFeatureNotSupported).Message("g{} takes no part in backups", group);
  }

  // The manifest lists the groups that have to write a part. It ends, because each round but the
  // last holds more groups.
  Result<Manifest> HoldAndMark(hidb::StorageService& first) {
    HELIOS_TRY(const std::vector<hidb::CatalogRecord> catalog, first.LoadCatalog());
    HELIOS_TRY(Placements placements, FindPlacements(catalog));
    while (true) {
      held_.merge(placements.Groups());
      HELIOS_TRY(
          OnEachHeld([this](uint32_t, hidb::BackupParts& parts) { return parts.Hold(attempt_); }));
      HELIOS_TRY(hidb::BackupParts* const clock, PartsOf(0));
      HELIOS_TRY(const hidb::BackupMoment moment, clock->Mark(attempt_));
      HELIOS_TRY(placements, FindPlacements(moment.catalog));
      if (!std::ranges::includes(held_, placements.Groups())) continue;
      Manifest manifest{.attempt = attempt_.name,
                        .taken_at_s = sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond,
                        .timestamp = moment.timestamp,
                        .catalog_version = moment.catalog_version};
      for (const uint32_t group : placements.Groups()) manifest.parts.try_emplace(group);
      return manifest;
    }
  }

  // Side by side. The first error, or a cancellation, stops those who write.
  Status OnEachHeld(const std::function<Status(uint32_t, hidb::BackupParts&)>& work) {
    sys::Mutex mutex;
    sys::CondVar ended;
    size_t running_count = held_.size();
    Status result;
    std::vector<sys::Thread> threads;
    for (const uint32_t group : held_) {
      threads.emplace_back("backup", [&, group] {
        const Result<hidb::BackupParts*> parts = PartsOf(group);
        Status status = parts.ok() ? work(group, **parts) : parts.status();
        const sys::MutexLock lock(mutex);
        if (result.ok()) result = std::move(status);
        --running_count;
        ended.notify_all();
      });
    }
    sys::MutexLock lock(mutex);
    while (running_count > 0) {
      if (result.ok() && !stops_.load() && IsCanceled(request_)) {
        result = Canceled();
      }
      if (!result.ok()) stops_.store(true);
      static_cast<void>(ended.WaitUntil(lock, sys::DeadlineAfter(kCancelLookInterval)));
    }
    return result;
  }

  // Also those of attempts whose server was killed.
  Status RemoveAttemptFiles() const {
    const std::string prefix = storage::AttemptPath({attempt_.directory, ""});
    HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(attempt_.directory));
    for (const std::string& name : names) {
      const std::string path = attempt_.directory + "/" + name;
      if (path.starts_with(prefix)) HELIOS_TRY(sys::RemoveFile(path));
    }
    return Status::Ok();
  }

  Status RemoveOldManifests(uint32_t keep_count) const {
    HELIOS_TRY(const std::vector<uint32_t> numbers, ListManifests(attempt_.directory));
    if (keep_count == 0 || numbers.size() <= keep_count) return Status::Ok();
    for (size_t i = 0; i < numbers.size() - keep_count; ++i) {
      HELIOS_TRY(sys::RemoveFile(ManifestPath(attempt_.directory, numbers[i])));
    }
    // Before their parts go: a crash must not bring a manifest back without them.
    return sys::SyncDirectory(attempt_.directory);
  }

  // A group without tables is not asked. Its folder goes with the last manifest that names it.
  Status RemoveFormerGroups(const NamedParts& named) const {
    HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(attempt_.directory));
    for (const std::string& name : names) {
      uint32_t group = 0;
      std::from_chars(name.data() + 1, name.data() + name.size(), group);
      const std::string path = storage::PartsPath(attempt_.directory, group);
      if (path != attempt_.directory + "/" + name) continue;
      if (!named.contains(group) && !held_.contains(group)) HELIOS_TRY(sys::RemoveTree(path));
    }
    return Status::Ok();
  }

  hidb::Groups& groups_;
  const TakeRequest& request_;
  const hidb::BackupAttempt attempt_;
  std::set<uint32_t> held_;  // The groups that were asked to hold it.
  bool has_reached_all_ = false;
  std::atomic<bool> stops_{false};
};

}  // namespace

Result<Taken> TakeBackup(hidb::Groups& groups, const TakeRequest& request) {
  HELIOS_TRY(const std::unique_ptr<sys::FileLock> lock, LockDirectory(request.directory));
  for (int count = 1;; ++count) {
    Attempt attempt(groups, request);
    Result<Manifest> manifest = attempt.Take();
    if (count < kAttemptCountMax && attempt.has_reached_all() && MayPass(manifest.status()) &&
        !IsCanceled(request)) {
      sys::Log(sys::LogLevel::kWarning, "the backup begins again",
               {{"directory", request.directory}, {"reason", manifest.status().info().message}});
      attempt.GiveWay();
      PauseUnlessCanceled(request);
      continue;
    }
    Status pruning = attempt.End(manifest.ok() ? request.keep_count : 0);
    HELIOS_TRY(manifest.status());
    return Taken{std::move(*manifest), std::move(pruning)};
  }
}

}  // namespace helios::backup
