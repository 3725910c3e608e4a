#include "backup/archive/archiver.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "backup/archive/internal/bases.h"
#include "backup/archive/internal/inventory.h"
#include "backup/archive/internal/shipper.h"
#include "backup/archive/times.h"
#include "common/base/canceled.h"
#include "common/sys/log.h"
#include "common/sys/mutex.h"
#include "common/sys/priority.h"
#include "common/sys/thread.h"

namespace helios::archive {
namespace {

constexpr int64_t kLookUs = 100 * sys::kMicrosPerMilli;  // How often waits look around.
constexpr int64_t kEndIntervalUs = 10 * sys::kMicrosPerSecond;
constexpr int64_t kShipRetryUsMax = 5 * sys::kMicrosPerSecond;
constexpr int64_t kBaseRetryUsMax = 300 * sys::kMicrosPerSecond;
constexpr int64_t kListIntervalUs = 3600 * sys::kMicrosPerSecond;
constexpr uint64_t kUrgentBytes = 8 << 20;  // So much is shipped without waiting for more.

int64_t SteadyUs() { return sys::SystemClock().MonotonicMicros(); }
int64_t WallUs() { return sys::SystemClock().UnixMicros(); }

// The times of the base copies from which a restore would succeed with the archive store's keys.
Result<std::vector<uint64_t>> ListSoundBases(ArchiveStore& archive_store) {
  Inventory inventory(archive_store);
  HELIOS_TRY(inventory.Read());
  std::vector<uint64_t> times;
  for (const Inventory::Base& base : inventory.bases()) {
    if (!base.own_flaw.ok() || !base.log_flaw.ok()) continue;
    // The oldest object that it needs, which may have an earlier key.
    const Status first =
        archive_store.Read(LogName(base.manifest.first_log), DecodeProgress).status();
    if (ArchiveStore::IsFlaw(first)) continue;
    HELIOS_TRY(first);
    times.push_back(static_cast<uint64_t>(base.manifest.time_us));
  }
  return times;
}

// The work of one thread, which others ask for and wait for.
struct Chore {
  uint64_t begun_count = 0;
  uint64_t ended_count = 0;
  bool is_wanted = false;  // At once.
  Status outcome;          // Of the last round that has ended.
};

class RunningArchiver final : public Archiver {
 public:
  RunningArchiver(ArchiverOptions options, storage::ArchiveQueue& queue)
      : options_(std::move(options)),
        queue_(queue),
        log_archive_store_(options_.location, options_.keys,
                           [this] { return SteadyUs() > give_up_us_; }),
        base_archive_store_(options_.location, options_.keys, is_stopping_call_),
        shipper_(log_archive_store_, queue, options_.queue_bytes_max) {}

  ~RunningArchiver() override {
    {
      const sys::MutexLock lock(mutex_);
      // A store that has been failing is not waited for.
      give_up_us_ = SteadyUs() + (shipping_.outcome.ok() ? options_.stop_patience_us : 0);
      is_stopping_ = true;
    }
    changed_.notify_all();
    copying_thread_.Join();
    shipping_thread_.Join();
    queue_.SetDraining(false);
  }

  Status Begin() {
    if (options_.start_patience_us > 0) {
      const bool is_new = !shipper_.knows_archive();
      give_up_us_ = SteadyUs() + options_.start_patience_us;
      Status status = shipper_.Connect();
      give_up_us_ = sys::kNoDeadline;
      const bool is_away =
          status.Is(ErrorCode::kConnectionFailure) || status.Is(ErrorCode::kQueryCanceled);
      if (status.Is(ErrorCode::kConfigFileError) || (!status.ok() && is_new && !is_away)) {
        return status;
      }
    }
    shipping_thread_ = sys::Thread("archive", [this] { RunShipping(); });
    copying_thread_ = sys::Thread("archive base", [this] { RunCopying(); });
    return Status::Ok();
  }

  ArchiverStatus status() const override {
    const storage::ArchiveState state = queue_.state();
    const sys::MutexLock lock(mutex_);
    ArchiverStatus status = status_;
    const Status& problem = shipping_.outcome.ok() ? copying_.outcome : shipping_.outcome;
    if (!problem.ok()) status.problem = problem.info().message;
    const bool has_base = HasBase(state.era_us) && state.mode != storage::QueueMode::kOff;
    status.is_broken = state.mode == storage::QueueMode::kFull ||
                       shipping_.outcome.Is(ErrorCode::kConfigFileError) ||
                       (status.gap_count > 0 && !has_base);
    status.state = has_base ? "archiving" : "copying";
    if (listed_era_us_ == 0) status.state = "starting";
    if (!problem.ok()) status.state = "failing";
    if (status.is_broken) status.state = "broken";
    status.archived_until_us = progress_.until_us;
    status.queue_bytes = state.queued_bytes();
    status.queue_bytes_max = options_.queue_bytes_max;
    status.base_count = bases_.size();
    if (!bases_.empty()) status.last_base_us = static_cast<int64_t>(bases_.back());
    if (has_base) {
      status.restorable_from_us = static_cast<int64_t>(
          *std::ranges::lower_bound(bases_, static_cast<uint64_t>(state.era_us)));
    }
    int64_t lacking_us = state.mode == storage::QueueMode::kOff ? started_us_ : state.complete_us;
    if (status.queue_bytes > 0) lacking_us = state.oldest_us;
    if (status.queue_bytes > 0 || state.mode != storage::QueueMode::kOpen) {
      status.lag_us = std::max<int64_t>(WallUs() - lacking_us, 0);
    }
    return status;
  }

  Result<int64_t> Await(bool with_base, const std::function<bool()>& is_canceled) override {
    sys::MutexLock lock(mutex_);
    HELIOS_TRY(AwaitRound(shipping_, lock, is_canceled));
    if (with_base) {
      is_base_wanted_ = true;
      HELIOS_TRY(AwaitRound(copying_, lock, is_canceled));
    }
    while (!HasBase(progress_.era_us)) HELIOS_TRY(AwaitRound(copying_, lock, is_canceled));
    return progress_.until_us;
  }

 private:
  bool HasBase(int64_t era_us) const HELIOS_REQUIRES(mutex_) {
    return !bases_.empty() && static_cast<int64_t>(bases_.back()) >= era_us;
  }

  // Has the chore begin a round, and returns how that, or a later one, has ended.
  Status AwaitRound(Chore& chore, sys::MutexLock& lock, const IsCanceled& is_canceled)
      HELIOS_REQUIRES(mutex_) {
    const uint64_t round = chore.begun_count + 1;
    chore.is_wanted = true;
    changed_.notify_all();
    while (chore.ended_count < round) {
      if (is_stopping_ || (is_canceled != nullptr && is_canceled())) return Canceled();
      changed_.WaitUntil(lock, SteadyUs() + kLookUs);
    }
    return chore.outcome;
  }

  void EndRound(Chore& chore, Status outcome, std::string_view object) HELIOS_REQUIRES(mutex_) {
    ++chore.ended_count;
    changed_.notify_all();
    if (is_stopping_) return;
    if (!outcome.ok()) {
      ++status_.failure_count;
      status_.failed_object = object;
      status_.failed_us = WallUs();
      if (chore.outcome.ok() || chore.outcome.code() != outcome.code()) {
        sys::Log(sys::LogLevel::kError, "could not write to the archive; trying again",
                 {{"reason", outcome.info().message},
                  {"detail", outcome.info().detail},
                  {"hint", outcome.info().hint}});
      }
    } else if (!chore.outcome.ok()) {
      sys::Log(sys::LogLevel::kInfo, "the archive takes objects again");
    }
    chore.outcome = std::move(outcome);
  }

  // --- the thread that ships

  bool IsUrgent() const HELIOS_REQUIRES(mutex_) {
    const storage::ArchiveState state = queue_.state();
    return shipping_.outcome.ok() &&
           (state.mode == storage::QueueMode::kFull ||
            state.queued_bytes() >= std::min(kUrgentBytes, options_.queue_bytes_max / 8));
  }

  void RunShipping() {
    int64_t due_us = 0;
    int64_t end_due_us = 0;
    sys::MutexLock lock(mutex_);
    while (!is_stopping_) {
      WarnIfFull();
      if (!shipping_.is_wanted && SteadyUs() < due_us && !IsUrgent()) {
        changed_.WaitUntil(lock, std::min(due_us, SteadyUs() + kLookUs));
        continue;
      }
      // After a failure too: without a request to the store, nobody knows that it is back.
      const bool tells_end = std::exchange(shipping_.is_wanted, false) ||
                             SteadyUs() >= end_due_us || !shipping_.outcome.ok();
      ++shipping_.begun_count;
      due_us = SteadyUs() + options_.interval_us;
      if (tells_end) end_due_us = SteadyUs() + std::max(kEndIntervalUs, options_.interval_us);
      lock.Unlock();
      Status outcome = shipper_.Ship(tells_end ? Shipper::Extent::kNow : Shipper::Extent::kQueued);
      queue_.SetDraining(outcome.ok());
      lock.Lock();
      if (!outcome.ok()) due_us = std::min(due_us, SteadyUs() + kShipRetryUsMax);
      NoteShipped();
      EndRound(shipping_, std::move(outcome), shipper_.last_name());
    }
    lock.Unlock();
    if (SteadyUs() >= give_up_us_) return;
    if (const Status last = shipper_.Ship(Shipper::Extent::kFinal); !last.ok()) {
      sys::Log(sys::LogLevel::kWarning, "the newest commits stay in the queue for the archive",
               {{"reason", last.info().message}});
    }
  }

  void NoteShipped() HELIOS_REQUIRES(mutex_) {
    progress_ = shipper_.progress();
    status_.gap_count = shipper_.gap_count();
    if (status_.object_count == shipper_.object_count()) return;
    status_.object_count = shipper_.object_count();
    status_.last_object = LogName(progress_.number);
    status_.last_object_us = WallUs();
  }

  void WarnIfFull() HELIOS_REQUIRES(mutex_) {
    const storage::ArchiveState state = queue_.state();
    if (state.mode != storage::QueueMode::kFull || full_era_us_ == state.era_us) return;
    full_era_us_ = state.era_us;
    sys::Log(sys::LogLevel::kError,
             "the queue for the archive is full: commits go on, and are not archived",
             {{"queued_until", FormatMoment(state.complete_us)}, {"limit", state.bytes_max}});
  }

  // --- the thread that takes base copies

  bool IsBaseDue() const HELIOS_REQUIRES(mutex_) {
    return !HasBase(progress_.era_us) ||
           WallUs() - static_cast<int64_t>(bases_.back()) >= options_.base_interval_us;
  }

  void RunCopying() {
    sys::GiveWay();
    int64_t pause_us = 0;
    int64_t retry_us = 0;
    sys::MutexLock lock(mutex_);
    while (!is_stopping_) {
      // Only who has just written the log knows that the archive is its own.
      const bool is_due = progress_.era_us != 0 && shipping_.outcome.ok() &&
                          SteadyUs() >= retry_us &&
                          (listed_era_us_ != progress_.era_us || IsBaseDue() || pause_us > 0 ||
                           SteadyUs() >= listed_us_ + kListIntervalUs);
      if (!is_due && !copying_.is_wanted) {
        changed_.WaitUntil(lock, SteadyUs() + sys::kMicrosPerSecond);
        continue;
      }
      copying_.is_wanted = false;
      ++copying_.begun_count;
      Status outcome = Copy(lock);
      pause_us = outcome.ok() ? 0 : std::clamp(2 * pause_us, kLookUs, kBaseRetryUsMax);
      retry_us = SteadyUs() + pause_us;
      EndRound(copying_, std::move(outcome), kBaseFolder);
    }
  }

  // Runs `work` without the mutex.
  template <typename Work>
  static auto Unlocked(sys::MutexLock& lock, const Work& work) HELIOS_NO_THREAD_ANALYSIS {
    lock.Unlock();
    auto result = work();
    lock.Lock();
    return result;
  }

  Status ListBases(sys::MutexLock& lock) HELIOS_REQUIRES(mutex_) {
    const int64_t era_us = progress_.era_us;
    base_archive_store_.set_history(queue_.state().history);
    HELIOS_TRY(bases_, Unlocked(lock, [this] { return ListSoundBases(base_archive_store_); }));
    listed_us_ = SteadyUs();
    listed_era_us_ = era_us;
    return Status::Ok();
  }

  Status Copy(sys::MutexLock& lock) HELIOS_REQUIRES(mutex_) {
    const bool is_wanted = std::exchange(is_base_wanted_, false);
    HELIOS_TRY(ListBases(lock));
    if (!is_wanted && !IsBaseDue() && copying_.outcome.ok()) return Status::Ok();
    HELIOS_TRY(AwaitRound(shipping_, lock, nullptr));
    base_archive_store_.set_history(queue_.state().history);
    const int64_t era_us = progress_.era_us;
    if (is_wanted || IsBaseDue()) HELIOS_TRY(TakeBase(lock));
    HELIOS_TRY(Unlocked(lock, [this] {
      return RemoveExpired(base_archive_store_, WallUs() - options_.keep_us, is_stopping_call_);
    }));
    HELIOS_TRY(ListBases(lock));
    if (HasBase(era_us)) return Status::Ok();
    return Error(ErrorCode::kDataCorrupted)
        .Message("the archive cannot be restored, not even from its new base copy")
        .Hint("heliosdb restore --verify names the objects.");
  }

  Status TakeBase(sys::MutexLock& lock) HELIOS_REQUIRES(mutex_) {
    const int64_t era_us = progress_.era_us;
    const auto write = [this, era_us, until_us = progress_.until_us]() -> Result<Manifest> {
      // A store that denies deletes still gets its copy. RemoveExpired reports the denial.
      static_cast<void>(RemoveStrayParts(base_archive_store_, until_us, is_stopping_call_).ok());
      return WriteParts(base_archive_store_, queue_, era_us, is_stopping_call_);
    };
    HELIOS_TRY(const Manifest manifest, Unlocked(lock, write));
    // The copy counts once the log reaches its time. That also shows that it is of this history.
    HELIOS_TRY(AwaitRound(shipping_, lock, nullptr));
    HELIOS_TRY(Unlocked(lock, [this, &manifest] {
      return base_archive_store_.Create(BaseName(manifest.time_us), EncodeManifest(manifest));
    }));
    bases_.push_back(static_cast<uint64_t>(manifest.time_us));
    sys::Log(sys::LogLevel::kInfo, "the archive has a new base copy",
             {{"time", FormatMoment(manifest.time_us)}, {"bytes", manifest.byte_count}});
    return Status::Ok();
  }

  const ArchiverOptions options_;
  storage::ArchiveQueue& queue_;
  const int64_t started_us_ = WallUs();
  std::atomic<bool> is_stopping_{false};  // Set under the mutex.
  const IsCanceled is_stopping_call_ = [this] { return is_stopping_.load(); };
  std::atomic<int64_t> give_up_us_{sys::kNoDeadline};  // For the requests of the shipper.
  ArchiveStore log_archive_store_;
  ArchiveStore base_archive_store_;
  Shipper shipper_;

  mutable sys::Mutex mutex_;
  sys::CondVar changed_;
  Chore shipping_ HELIOS_GUARDED_BY(mutex_);
  Chore copying_ HELIOS_GUARDED_BY(mutex_);
  bool is_base_wanted_ HELIOS_GUARDED_BY(mutex_) = false;
  Progress progress_ HELIOS_GUARDED_BY(mutex_);
  std::vector<uint64_t> bases_ HELIOS_GUARDED_BY(mutex_);  // Their times.
  int64_t listed_era_us_ HELIOS_GUARDED_BY(mutex_) = 0;    // When `bases_` was read.
  int64_t listed_us_ HELIOS_GUARDED_BY(mutex_) = 0;        // The same by the steady clock.
  int64_t full_era_us_ HELIOS_GUARDED_BY(mutex_) = 0;      // The last that the log has told of.
  ArchiverStatus status_ HELIOS_GUARDED_BY(mutex_);        // Its counters.

  sys::Thread shipping_thread_;
  sys::Thread copying_thread_;
};

}  // namespace

Result<std::unique_ptr<Archiver>> Archiver::Start(ArchiverOptions options,
                                                  storage::ArchiveQueue& queue) {
  auto archiver = std::make_unique<RunningArchiver>(std::move(options), queue);
  HELIOS_TRY(archiver->Begin());
  return std::unique_ptr<Archiver>(std::move(archiver));
}

}  // namespace helios::archive
