#include "cluster/placement/copy_pace.h"

#include <algorithm>
#include <utility>

#include "common/sys/clock.h"

namespace helios::placement {
namespace {

// A copy that never ended would leave its group with too few members.
constexpr double kShareMin = 1.0 / 8;
// Beside commits, a copy begins so, before it is known what it costs them.
constexpr double kShareFirst = 1.0 / 4;
constexpr double kShareStep = 1.0 / 8;
constexpr double kSlowdownMax = 1.5;
// Of the newest observation in the usual time of a commit.
constexpr double kNewestWeight = 0.1;

}  // namespace

void CopyPace::SetLimit(uint64_t bytes_per_second) {
  const sys::MutexLock lock(mutex_);
  limit_ = bytes_per_second;
}

void CopyPace::Observe(uint64_t commit_count, uint64_t commit_us) {
  const sys::MutexLock lock(mutex_);
  const bool has_copied = std::exchange(observed_bytes_, copied_bytes_) != copied_bytes_;
  const double mean_us =
      commit_count == 0 ? 0 : static_cast<double>(commit_us) / static_cast<double>(commit_count);
  if (has_copied && usual_commit_us_ > 0 && mean_us > kSlowdownMax * usual_commit_us_) {
    share_ = std::max(share_ / 2, kShareMin);
    return;
  }
  share_ = std::min(share_ + kShareStep, 1.0);
  if (has_copied || commit_count == 0) return;
  share_ = kShareFirst;
  usual_commit_us_ += (usual_commit_us_ == 0 ? 1 : kNewestWeight) * (mean_us - usual_commit_us_);
}

int64_t CopyPace::Take(uint64_t byte_count, int64_t now_us) {
  const sys::MutexLock lock(mutex_);
  copied_bytes_ += byte_count;
  if (limit_ == 0) return now_us;
  const double seconds = static_cast<double>(byte_count) / (static_cast<double>(limit_) * share_);
  free_us_ = std::max(free_us_, now_us) + static_cast<int64_t>(seconds * sys::kMicrosPerSecond);
  return free_us_;
}

uint64_t CopyPace::bytes_per_second() const {
  const sys::MutexLock lock(mutex_);
  return static_cast<uint64_t>(static_cast<double>(limit_) * share_);
}

uint64_t CopyPace::copied_bytes() const {
  const sys::MutexLock lock(mutex_);
  return copied_bytes_;
}

}  // namespace helios::placement
