#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

namespace helios::publisher {

// Finds out how long after their commits a client reports transactions as written, flushed or
// applied. One tracker serves one of the three.
//
// Thread safety: none.
class LagTracker {
 public:
  static constexpr int64_t kNoLag = -1;
  // Beyond these, the newest sample is replaced. Those in between then count as the one before.
  static constexpr size_t kSampleCountMax = 8192;

  // Requires: positions rise.
  void NoteSent(uint64_t end_lsn, int64_t commit_us);
  // The lag of the newest transaction that the report is the first to cover. For a client that
  // stands still, the age of the next one. kNoLag if it had everything before.
  int64_t NoteReport(uint64_t lsn, int64_t now_us);

 private:
  struct Sample {
    uint64_t end_lsn = 0;
    int64_t commit_us = 0;
  };

  std::deque<Sample> samples_;  // Those that no report has covered.
};

}  // namespace helios::publisher
