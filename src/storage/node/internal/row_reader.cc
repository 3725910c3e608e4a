#include "storage/node/internal/row_reader.h"

#include <algorithm>
#include <functional>

#include "storage/node/internal/key_format.h"

namespace helios::storage {

RowReader::RowReader(Sources sources, hidb::SpaceId space, const ReadPoint& read_point,
                     const hidb::ReadView& view)
    : store_(sources.store),
      // The cache keeps versions by the time of their commit.
      cache_(read_point.has_staged(space) ? nullptr : sources.cache),
      highest_keys_(sources.highest_keys),
      space_(space),
      read_point_(read_point),
      writes_(read_point.buffered(space)),
      before_command_(view.before_command),
      // The cache takes whole rows.
      stubs_(sources.store, sources.segments, space, {.memory = sources.memory}) {}

Result<bool> RowReader::Find(std::string_view key, std::string_view* value) {
  if (writes_ != nullptr) {
    if (auto own = writes_->Find(space_, key, before_command_); own.has_value()) {
      if (!own->value) return false;
      own_ = std::move(*own);
      *value = *own_.value;
      return true;
    }
  }
  if (highest_keys_ != nullptr) {
    HELIOS_TRY(const bool is_new, highest_keys_->IsNew(space_, key));
    if (is_new) return false;
  }
  seek_key_.reserve(kSpacePrefixBytes + key.size() + kv::kVersionSuffixBytes);
  seek_key_ = SpacePrefix(space_);
  seek_key_.append(key);
  if (cache_ != nullptr && cache_->Find(seek_key_, read_point_.timestamp(), &cached_)) {
    read_point_.NoteSeen([&] { return cache_->FindVersion(seek_key_); });
    *value = cached_;
    return true;
  }
  return FindInStore(value);
}

// Looks for the key in `seek_key_`.
Result<bool> RowReader::FindInStore(std::string_view* value) {
  if (iterator_ == nullptr)
    iterator_ =
        store_.NewIterator(FamilyOf(space_), {.lower = SpacePrefix(space_), .one_key = true});
  const size_t key_bytes = seek_key_.size();
  AppendVersion(&seek_key_, read_point_.newest());
  for (iterator_->Seek(seek_key_); iterator_->Valid(); iterator_->Next()) {
    const std::string_view stored = iterator_->key();
    if (stored.size() != key_bytes + kv::kVersionSuffixBytes ||
        WithoutVersion(stored) != std::string_view(seek_key_).substr(0, key_bytes)) {
      return false;
    }
    if (!read_point_.Sees(VersionOf(stored))) continue;
    bool present = false;
    if (!DecodeVersionValue(iterator_->value(), &present, value)) {
      return Error(ErrorCode::kDataCorrupted).Message("malformed version in space {}", space_);
    }
    if (present && IsStub(*value) && stubs_.has_segments()) {
      const std::string_view key = WithoutVersion(stored).substr(kSpacePrefixBytes);
      HELIOS_TRY(*value, stubs_.Read(key, VersionOf(stored)));
    }
    if (present && cache_ != nullptr && !IsStub(*value)) {
      cache_->Add(WithoutVersion(stored), read_point_.timestamp(), VersionOf(stored), *value);
    }
    return present;
  }
  HELIOS_TRY(iterator_->status());
  return false;
}

namespace {

// Keys that are looked for along one walk, and how many entries it passes over before it seeks.
constexpr size_t kWalkKeysMin = 8;
constexpr int kStepsBeforeSeek = 8;

bool Ascend(std::span<const std::string> keys) {
  return std::adjacent_find(keys.begin(), keys.end(), std::greater_equal<>()) == keys.end();
}

// From an entry below `key` to the first one that is not. False: it lies far away.
bool StepTo(kv::Iterator& iterator, std::string_view key) {
  for (int step = 0; step < kStepsBeforeSeek; ++step) {
    if (!iterator.Valid() || !IsVersionKey(iterator.key())) return true;
    if (WithoutVersion(iterator.key()) >= key) return true;
    iterator.Next();
  }
  return false;
}

// No version up to this timestamp was committed after the snapshot.
Timestamp SettledUpTo(Timestamp snapshot, hidb::SpaceId space, const StagedStates* states) {
  if (states == nullptr) return snapshot;
  for (const auto& [timestamp, state] : *states) {
    if (state.committed > snapshot && (state.ranges == nullptr || state.ranges->contains(space)))
      return std::min(snapshot, timestamp - 1);
  }
  return snapshot;
}

// From the newest version of `key` on, the first that is committed.
Timestamp FirstCommitted(kv::Iterator& iterator, std::string_view key, const StagedStates* states) {
  for (; iterator.Valid(); iterator.Next()) {
    const std::string_view stored = iterator.key();
    if (!IsVersionKey(stored) || WithoutVersion(stored) != key) return 0;
    const Timestamp version = VersionOf(stored);
    if (states == nullptr) return version;
    const auto state = states->find(version);
    if (state == states->end()) return version;
    if (state->second.committed != 0) return state->second.committed;
  }
  return 0;
}

}  // namespace

Result<std::vector<Timestamp>> NewestCommitted(kv::KvStore& store, RowCache& cache,
                                               hidb::SpaceId space,
                                               std::span<const std::string> keys,
                                               const StagedRegistry& staged, Timestamp snapshot) {
  const std::shared_ptr<const StagedStates> states = staged.Capture();
  const bool is_walk = keys.size() >= kWalkKeysMin && Ascend(keys);
  std::vector<Timestamp> newest(keys.size(), 0);
  std::unique_ptr<kv::Iterator> iterator;
  std::string key;
  std::string seek;
  for (size_t index = 0; index < keys.size(); ++index) {
    key = SpacePrefix(space);
    key.append(keys[index]);
    if (states == nullptr && !is_walk) {
      if (const std::optional<Timestamp> version = cache.FindVersion(key)) {
        newest[index] = *version;
        continue;
      }
    }
    bool is_there = false;
    if (iterator == nullptr) {
      kv::ReadOptions options;
      options.lower = SpacePrefix(space);
      options.one_key = !is_walk;
      if (is_walk) {
        options.upper = SpaceEnd(space);
        options.newer_than = SettledUpTo(snapshot, space, states.get());
      }
      iterator = store.NewIterator(FamilyOf(space), std::move(options));
    } else if (is_walk) {
      is_there = StepTo(*iterator, key);
    }
    if (!is_there) {
      seek = key;
      AppendVersion(&seek, kTimestampMax);
      iterator->Seek(seek);
    }
    newest[index] = FirstCommitted(*iterator, key, states.get());
    HELIOS_TRY(iterator->status());
    if (is_walk && !iterator->Valid()) break;
  }
  return newest;
}

}  // namespace helios::storage
