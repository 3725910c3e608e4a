#include "cdc/publisher/lag_tracker.h"

#include <algorithm>

namespace helios::publisher {

void LagTracker::NoteSent(uint64_t end_lsn, int64_t commit_us) {
  if (samples_.size() == kSampleCountMax) samples_.pop_back();
  samples_.push_back({.end_lsn = end_lsn, .commit_us = commit_us});
}

int64_t LagTracker::NoteReport(uint64_t lsn, int64_t now_us) {
  if (samples_.empty()) return kNoLag;
  int64_t commit_us = samples_.front().commit_us;
  for (; !samples_.empty() && samples_.front().end_lsn <= lsn; samples_.pop_front()) {
    commit_us = samples_.front().commit_us;
  }
  // The commit may have the time of another server's clock.
  return std::max<int64_t>(now_us - commit_us, 0);
}

}  // namespace helios::publisher
