#include "storage/node/internal/merge_cursor.h"

#include <algorithm>

namespace helios::storage {
namespace {

constexpr size_t kOwnBatchMax = 256;

hidb::KeyRange Covering(const std::vector<hidb::KeyRange>& ranges) {
  if (ranges.empty()) return {};
  return {ranges.front().begin, ranges.back().end};
}

}  // namespace

MergeCursor::MergeCursor(kv::KvStore& store, hidb::SpaceId space, const ReadPoint& read_point,
                         const hidb::ReadView& view, std::vector<hidb::KeyRange> ranges,
                         bool reverse, Gaps* gaps)
    : space_(space),
      writes_(read_point.buffered(space)),
      before_command_(view.before_command),
      part_(view.part),
      ranges_(std::move(ranges)),
      reverse_(reverse),
      stored_(store, space, read_point, Covering(ranges_), reverse, gaps) {}

bool MergeCursor::StartRange() {
  if (ranges_done_ == ranges_.size()) return false;
  const size_t index = reverse_ ? ranges_.size() - 1 - ranges_done_ : ranges_done_;
  ++ranges_done_;
  stored_.Seek(ranges_[index]);
  advance_stored_ = false;
  own_.clear();
  own_index_ = 0;
  own_complete_ = writes_ == nullptr;
  if (!own_complete_) {
    own_rest_ = ranges_[index];
    FetchOwn();
  }
  return true;
}

void MergeCursor::FetchOwn() {
  own_ = writes_->Range(space_, own_rest_.begin, own_rest_.end, reverse_, own_batch_,
                        before_command_, part_);
  own_index_ = 0;
  own_complete_ = own_.size() < own_batch_;
  if (!own_complete_) own_batch_ = std::min(own_batch_ * 4, kOwnBatchMax);
  if (own_.empty()) return;
  if (reverse_) {
    own_rest_.end = own_.back().key;
  } else {
    own_rest_.begin = own_.back().key + '\0';
  }
}

void MergeCursor::SkipTo(std::string_view key) {
  const hidb::KeyRange range{std::string(key), ranges_.back().end};
  stored_.Seek(range);
  advance_stored_ = false;
  if (writes_ == nullptr) return;
  own_rest_ = range;
  FetchOwn();
}

bool MergeCursor::ShowStored() {
  key_ = stored_.key();
  is_deleted_ = stored_.is_deleted();
  value_ = is_deleted_ ? std::string_view() : stored_.value();
  advance_stored_ = true;
  return true;
}

bool MergeCursor::Next() {
  while (true) {
    if (!in_range_) {
      if (!StartRange()) return false;
      in_range_ = true;
    }
    if (advance_stored_) stored_.Next();
    advance_stored_ = false;
    if (!stored_.Valid() && !stored_.status().ok()) return false;
    if (!OwnLeft() && !own_complete_) FetchOwn();
    if (!OwnLeft()) {
      if (!stored_.Valid()) {
        in_range_ = false;
        continue;
      }
      return ShowStored();
    }
    if (stored_.Valid()) {
      int order = stored_.key().compare(own_[own_index_].key);
      if (reverse_) order = -order;
      if (order < 0) return ShowStored();
      // The transaction's own write hides the stored version.
      if (order == 0) stored_.Next();
    }
    shown_own_ = std::move(own_[own_index_++]);
    is_deleted_ = !shown_own_.value.has_value();
    if (is_deleted_ && !shows_deleted_) continue;
    key_ = shown_own_.key;
    value_ = is_deleted_ ? std::string_view() : std::string_view(*shown_own_.value);
    return true;
  }
}

}  // namespace helios::storage
