#include "query/session/database_uses.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "common/sys/clock.h"

namespace helios::compute {

namespace {

// So long a new session waits for the end of a claim.
constexpr int64_t kEnterWaitUsMax = 60 * sys::kMicrosPerSecond;
// So long sessions get to end, as in PostgreSQL: clients do not wait for the end of theirs.
constexpr int64_t kLeaveWaitUsMax = 5 * sys::kMicrosPerSecond;
// How often a waiting statement looks whether it was canceled.
constexpr int64_t kCancelCheckUs = 20'000;

int64_t NowMicros() { return sys::SystemClock().MonotonicMicros(); }

}  // namespace

void DatabaseUses::ForgetIfUnused(Oid database) {
  const auto found = uses_.find(database);
  if (found != uses_.end() && found->second.is_unused()) uses_.erase(found);
}

Status DatabaseUses::Enter(Oid database, const std::atomic<bool>* canceled) {
  const int64_t deadline_us = NowMicros() + kEnterWaitUsMax;
  sys::MutexLock lock(mutex_);
  while (true) {
    // Looked for each time: while this waits, the entry may go.
    Use& use = uses_[database];
    if (use.copier_count == 0 && !use.is_changing) {
      ++use.session_count;
      return Status::Ok();
    }
    if (NowMicros() >= deadline_us) {
      return Error(ErrorCode::kCannotConnectNow)
          .Message("the database is being copied or changed by another session");
    }
    if (canceled != nullptr && canceled->load()) return Canceled();
    (void)changed_.WaitUntil(lock, std::min(deadline_us, NowMicros() + kCancelCheckUs));
  }
}

void DatabaseUses::Leave(Oid database) {
  const sys::MutexLock lock(mutex_);
  --uses_[database].session_count;
  ForgetIfUnused(database);
  changed_.notify_all();
}

std::shared_ptr<DatabaseCounts> DatabaseUses::CountsOf(Oid database) {
  const sys::MutexLock lock(mutex_);
  std::shared_ptr<DatabaseCounts>& counts = counts_[database];
  if (counts == nullptr) counts = std::make_shared<DatabaseCounts>();
  return counts;
}

void DatabaseUses::ForgetCounts(Oid database) {
  const sys::MutexLock lock(mutex_);
  counts_.erase(database);
}

Status DatabaseUses::Claim::Take(const std::atomic<bool>& canceled) {
  sys::MutexLock lock(uses_.mutex_);
  while (true) {
    Use& use = uses_.uses_[database_];
    const bool is_free = !use.is_changing && (purpose_ == Purpose::kCopy || use.copier_count == 0);
    if (is_free) {
      if (purpose_ == Purpose::kCopy) {
        ++use.copier_count;
      } else {
        use.is_changing = true;
      }
      is_taken_ = true;
      return Status::Ok();
    }
    if (canceled.load()) return Canceled();
    (void)uses_.changed_.WaitUntil(lock, NowMicros() + kCancelCheckUs);
  }
}

Result<size_t> DatabaseUses::Claim::CountOthers(size_t own_count,
                                                const std::atomic<bool>& canceled) {
  const int64_t deadline_us = NowMicros() + kLeaveWaitUsMax;
  sys::MutexLock lock(uses_.mutex_);
  while (true) {
    const size_t other_count = uses_.uses_[database_].session_count - own_count;
    const int64_t now_us = NowMicros();
    if (other_count == 0 || now_us >= deadline_us) return other_count;
    if (canceled.load()) return Canceled();
    (void)uses_.changed_.WaitUntil(lock, std::min(deadline_us, now_us + kCancelCheckUs));
  }
}

DatabaseUses::Claim::~Claim() {
  if (!is_taken_) return;
  const sys::MutexLock lock(uses_.mutex_);
  Use& use = uses_.uses_[database_];
  if (purpose_ == Purpose::kCopy) {
    --use.copier_count;
  } else {
    use.is_changing = false;
  }
  uses_.ForgetIfUnused(database_);
  uses_.changed_.notify_all();
}

}  // namespace helios::compute
