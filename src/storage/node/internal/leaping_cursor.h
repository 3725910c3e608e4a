#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "storage/node/internal/merge_cursor.h"

namespace helios::storage {

// Goes through one range forwards, from one wanted key to the next. A search in the store takes as
// long as several entries that the cursor passes over, so where the wanted keys lie close together
// it walks.
//
// Thread safety: none. Lifetime: shorter than that of what the MergeCursor was made with.
class LeapingCursor {
 public:
  LeapingCursor(kv::KvStore& store, hidb::SpaceId space, const ReadPoint& read_point,
                const hidb::ReadView& view, hidb::KeyRange range, Gaps* gaps)
      : entries_(store, space, read_point, view, {std::move(range)}, /*reverse=*/false, gaps) {}

  // As of a MergeCursor.
  void ShowDeleted() { entries_.ShowDeleted(); }
  bool is_deleted() const { return entries_.is_deleted(); }
  bool Next() {
    is_started_ = true;
    return entries_.Next();
  }
  std::string_view key() const { return entries_.key(); }
  std::string_view value() const { return entries_.value(); }
  Timestamp version() const { return entries_.version(); }
  Status status() const { return entries_.status(); }
  uint64_t dead_count() const { return entries_.dead_count(); }

  // Goes to the first key that is not below this one. False at the end and after an error.
  bool SkipTo(std::string_view wanted) {
    if (!is_started_ && !Next()) return false;
    if (key() >= wanted) return true;
    if (walks()) {
      for (int step = 0; step < kStepsMax; ++step) {
        if (!Next()) return false;
        if (key() < wanted) continue;
        ++walk_count_;
        return true;
      }
      ++leap_count_;
    }
    entries_.SkipTo(wanted);
    return Next();
  }
  // Whether the keys that were wanted so far lie close together.
  bool walks() const { return leap_count_ <= walk_count_ + kTries; }

 private:
  static constexpr int kStepsMax = 10;
  static constexpr uint64_t kTries = 4;

  MergeCursor entries_;
  bool is_started_ = false;
  uint64_t walk_count_ = 0;
  uint64_t leap_count_ = 0;
};

}  // namespace helios::storage
