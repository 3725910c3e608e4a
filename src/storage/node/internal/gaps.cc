#include "storage/node/internal/gaps.h"

#include <algorithm>

#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

// Beyond these a gap is forgotten: somebody walks over it once more.
constexpr size_t kGapsMax = 1000;
constexpr size_t kPutsMax = 1000;

}  // namespace

Gaps::Look::Look(Gaps& gaps, std::string_view space_prefix)
    : gaps_(gaps), space_prefix_(space_prefix) {
  const std::lock_guard lock(gaps_.mutex_);
  gaps_.looks_.push_back(this);
  gaps_.CountOf(space_prefix_).fetch_add(1);
}

Gaps::Look::~Look() {
  const std::lock_guard lock(gaps_.mutex_);
  std::erase(gaps_.looks_, this);
  gaps_.CountOf(space_prefix_).fetch_sub(1);
}

void Gaps::Look::Add(std::string begin, std::string end, Timestamp timestamp) {
  const std::lock_guard lock(gaps_.mutex_);
  if (has_missed_puts_) return;
  for (const auto& [first, last] : puts_) {
    if (last >= begin && first < end) end = std::max(begin, first);
  }
  if (begin < end) gaps_.Insert(std::move(begin), {std::move(end), timestamp});
}

std::atomic<uint32_t>& Gaps::CountOf(std::string_view key) {
  return counts_[SpaceOf(key) % counts_.size()];
}
const std::atomic<uint32_t>& Gaps::CountOf(std::string_view key) const {
  return counts_[SpaceOf(key) % counts_.size()];
}

std::optional<Timestamp> Gaps::MoveBegin(Timestamp snapshot, std::string* begin) const {
  const std::lock_guard lock(mutex_);
  const auto after = gaps_.upper_bound(*begin);
  if (after == gaps_.begin()) return std::nullopt;
  const Gap& gap = std::prev(after)->second;
  if (gap.end <= *begin || gap.timestamp > snapshot) return std::nullopt;
  *begin = gap.end;
  return gap.timestamp;
}

std::optional<Timestamp> Gaps::MoveEnd(Timestamp snapshot, std::string* end) const {
  const std::lock_guard lock(mutex_);
  const auto after = gaps_.lower_bound(*end);
  if (after == gaps_.begin()) return std::nullopt;
  const auto& [begin, gap] = *std::prev(after);
  if (gap.end < *end || gap.timestamp > snapshot) return std::nullopt;
  *end = begin;
  return gap.timestamp;
}

// What lies above a new row is looked at anew: where keys ascend, nothing does.
void Gaps::Close(std::string_view first, std::string_view last) {
  const std::lock_guard lock(mutex_);
  for (Look* look : looks_) {
    if (!first.starts_with(look->space_prefix_)) continue;
    if (look->puts_.size() < kPutsMax) {
      look->puts_.emplace_back(first, last);
    } else {
      look->has_missed_puts_ = true;
    }
  }
  auto gap = gaps_.upper_bound(first);
  if (gap != gaps_.begin()) {
    const auto before = std::prev(gap);
    if (before->first == first) {
      Erase(before);
    } else if (before->second.end > first) {
      before->second.end = first;
    }
  }
  while (gap != gaps_.end() && gap->first <= last) gap = Erase(gap);
}

void Gaps::Forget(hidb::SpaceId space) {
  const std::lock_guard lock(mutex_);
  const std::string end = SpaceEnd(space);
  auto gap = gaps_.lower_bound(SpacePrefix(space));
  while (gap != gaps_.end() && gap->first < end) gap = Erase(gap);
}

Gaps::Map::iterator Gaps::Erase(Map::iterator gap) {
  CountOf(gap->first).fetch_sub(1);
  return gaps_.erase(gap);
}

// Together with those that it overlaps or touches it makes one, which holds when all do.
void Gaps::Insert(std::string begin, Gap gap) {
  auto next = gaps_.upper_bound(begin);
  if (next != gaps_.begin() && std::prev(next)->second.end >= begin) --next;
  while (next != gaps_.end() && next->first <= gap.end) {
    begin = std::min(begin, next->first);
    gap.end = std::max(gap.end, next->second.end);
    gap.timestamp = std::max(gap.timestamp, next->second.timestamp);
    next = Erase(next);
  }
  if (gaps_.size() == kGapsMax) {
    const auto by_timestamp = [](const auto& a, const auto& b) {
      return a.second.timestamp < b.second.timestamp;
    };
    Erase(std::ranges::min_element(gaps_, by_timestamp));
  }
  CountOf(begin).fetch_add(1);
  gaps_.emplace(std::move(begin), std::move(gap));
}

}  // namespace helios::storage
