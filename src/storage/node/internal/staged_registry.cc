#include "storage/node/internal/staged_registry.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "common/types/codec/key_codec.h"

namespace helios::storage {

void AddRange(hidb::SpaceId space, std::string_view first, std::string_view last,
              StagedRanges* ranges) {
  std::string end = KeyPrefixEnd(last);
  const auto [known, is_new] = ranges->try_emplace(space, hidb::KeyRange{std::string(first), end});
  if (is_new) return;
  hidb::KeyRange& range = known->second;
  if (first < range.begin) range.begin.assign(first);
  if (range.end.empty()) return;  // It has no end.
  if (end.empty() || end > range.end) range.end = std::move(end);
}

StagedRanges RangesOf(const hidb::WriteSet& writes) {
  StagedRanges ranges;
  // They come space by space, in the order of their keys.
  hidb::SpaceId space = 0;
  std::string_view first;
  std::string_view last;
  const auto add_last = [&] {
    if (space != 0) AddRange(space, first, last, &ranges);
  };
  writes.ForEach([&](hidb::SpaceId next, std::string_view key, const std::optional<std::string>&) {
    if (next != space) {
      add_last();
      space = next;
      first = key;
    }
    last = key;
  });
  add_last();
  return ranges;
}

bool MayHaveVersions(const StagedStates* states, hidb::SpaceId space) {
  // Readers of single rows ask: a longer search would cost what the row cache saves.
  constexpr size_t kSearchedMax = 64;
  if (states == nullptr) return false;
  return states->size() > kSearchedMax || std::ranges::any_of(*states, [space](const auto& state) {
           return state.second.ranges == nullptr || state.second.ranges->contains(space);
         });
}

// Readers keep the map that they captured: a change makes a new one. Changes are few: each carries
// all that a transaction stages at a time.
template <typename Change>
void StagedRegistry::Update(Change change) {
  auto states = std::make_shared<StagedStates>(*states_);
  change(*states);
  count_.store(states->size(), std::memory_order_release);
  states_ = std::move(states);
}

void StagedRegistry::Add(std::span<const Timestamp> timestamps, TxnId txn,
                         std::optional<StagedRanges> ranges) {
  StagedState state{.txn = txn};
  if (ranges.has_value()) state.ranges = std::make_shared<const StagedRanges>(std::move(*ranges));
  const sys::MutexLock lock(mutex_);
  Update([&](StagedStates& states) {
    for (Timestamp timestamp : timestamps) states.emplace(timestamp, state);
  });
  stagers_.insert(txn.value());
}

void StagedRegistry::SetRanges(std::span<const Timestamp> timestamps, StagedRanges ranges) {
  const auto shared = std::make_shared<const StagedRanges>(std::move(ranges));
  const sys::MutexLock lock(mutex_);
  Update([&](StagedStates& states) {
    for (Timestamp timestamp : timestamps) {
      const auto state = states.find(timestamp);
      if (state != states.end()) state->second.ranges = shared;
    }
  });
}

void StagedRegistry::SetCommitted(std::span<const Timestamp> timestamps, Timestamp commit) {
  const sys::MutexLock lock(mutex_);
  Update([&](StagedStates& states) {
    for (Timestamp timestamp : timestamps) states[timestamp].committed = commit;
  });
}

void StagedRegistry::Remove(std::span<const Timestamp> timestamps) {
  const sys::MutexLock lock(mutex_);
  Update([&](StagedStates& states) {
    for (Timestamp timestamp : timestamps) states.erase(timestamp);
  });
}

std::vector<Timestamp> StagedRegistry::TakeUndone(TxnId txn) {
  std::vector<Timestamp> timestamps;
  if (size() == 0) return timestamps;
  const sys::MutexLock lock(mutex_);
  if (stagers_.erase(txn.value()) == 0) return timestamps;
  for (const auto& [timestamp, state] : *states_) {
    if (state.txn == txn && state.committed == 0) timestamps.push_back(timestamp);
  }
  // Until they are swept, whoever opens a vector index must know that they are nobody's.
  if (!timestamps.empty()) {
    Update([&](StagedStates& states) {
      for (Timestamp timestamp : timestamps) states[timestamp].txn = TxnId();
    });
  }
  return timestamps;
}

std::vector<Timestamp> StagedRegistry::Settle(Timestamp oldest) {
  std::vector<Timestamp> settled;
  if (size() == 0) return settled;
  const sys::MutexLock lock(mutex_);
  for (const auto& [timestamp, state] : *states_) {
    if (state.committed != 0 && state.committed <= oldest) settled.push_back(timestamp);
  }
  if (settled.empty()) return settled;
  Update([&](StagedStates& states) {
    for (const Timestamp timestamp : settled) states.erase(timestamp);
  });
  return settled;
}

std::optional<std::vector<hidb::SpaceId>> StagedRegistry::SpacesOf(
    std::span<const Timestamp> timestamps) const {
  std::set<hidb::SpaceId> spaces;
  const sys::MutexLock lock(mutex_);
  for (const Timestamp timestamp : timestamps) {
    const auto state = states_->find(timestamp);
    if (state == states_->end() || state->second.ranges == nullptr) return std::nullopt;
    for (const auto& [space, range] : *state->second.ranges) spaces.insert(space);
  }
  return std::vector(spaces.begin(), spaces.end());
}

Timestamp StagedRegistry::Lowest() const {
  if (size() == 0) return kTimestampMax;
  const sys::MutexLock lock(mutex_);
  return states_->empty() ? kTimestampMax : states_->begin()->first;
}

}  // namespace helios::storage
