#include "storage/node/internal/highest_by_prefix.h"

#include <utility>

#include "common/types/codec/key_codec.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {

Result<std::optional<std::string>> FindLastKey(kv::KvStore& store, hidb::SpaceId space,
                                               std::string begin, std::string end) {
  const auto iterator =
      store.NewIterator(FamilyOf(space), {.lower = std::move(begin), .upper = std::move(end)});
  iterator->SeekToLast();
  HELIOS_TRY(iterator->status());
  if (!iterator->Valid()) return std::optional<std::string>();
  if (!IsVersionKey(iterator->key())) {
    return Error(ErrorCode::kDataCorrupted).Message("malformed version in space {}", space);
  }
  return std::optional<std::string>(WithoutVersion(iterator->key()).substr(kSpacePrefixBytes));
}

Result<bool> HighestByPrefix::IsNew(hidb::SpaceId space, std::string_view key) {
  std::string prefix;
  uint64_t number = 0;
  {
    const sys::MutexLock lock(mutex_);
    Space& known = spaces_[space];
    Judge(key.size(), &known);
    if (known.rest > 0) {
      --known.rest;
      return false;
    }
    if (key.size() <= known.prefix_bytes) return false;
    prefix.assign(key.substr(0, known.prefix_bytes));
    if (group_count_ == kGroupsMax) {
      for (auto& [number_of_space, each] : spaces_) DropGroups(&each);
    }
    const auto [place, is_first] = known.groups.try_emplace(prefix);
    Group& group = place->second;  // From now on NoteStored raises it.
    if (is_first) {
      // Most groups that are asked for once are not worth a look at the store.
      group.number = ++last_number_;
      ++group_count_;
      ++known.opened_count;
      return false;
    }
    if (group.is_read) {
      const bool is_new = key > group.highest;
      ++known.answer_count;
      if (is_new) ++known.yes_count;
      return is_new;
    }
    number = group.number;
  }
  // What is stored before the group was made, the store knows; what is stored later, the group.
  HELIOS_TRY(const std::string stored, ReadHighest(space, prefix));
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  if (known == spaces_.end()) return false;
  const auto place = known->second.groups.find(prefix);
  // Another group of the same name may have missed what was stored meanwhile.
  if (place == known->second.groups.end() || place->second.number != number) return false;
  Group& group = place->second;
  group.Raise(stored);
  group.is_read = true;
  const bool is_new = key > group.highest;
  ++known->second.answer_count;
  if (is_new) ++known->second.yes_count;
  return is_new;
}

// Makes groups smaller that are too large to help, and gives up where none do.
void HighestByPrefix::Judge(size_t key_bytes, Space* space) {
  if (space->answer_count >= kAnswersMin && space->yes_count * 2 < space->answer_count) {
    DropGroups(space);
    space->prefix_bytes += kStepBytes;
    if (space->prefix_bytes >= key_bytes) {
      space->prefix_bytes = kStepBytes;
      space->rest = kRest;
    }
  } else if (space->opened_count >= kOpenedMax) {
    // Groups that are hardly asked for again would be no better if they were smaller.
    if (space->answer_count < space->opened_count) {
      DropGroups(space);
      space->prefix_bytes = kStepBytes;
      space->rest = kRest;
    }
  } else if (space->answer_count < kOpenedMax) {
    return;
  }
  space->opened_count = 0;
  space->answer_count = 0;
  space->yes_count = 0;
}

void HighestByPrefix::DropGroups(Space* space) {
  group_count_ -= space->groups.size();
  space->groups.clear();
}

// Empty: the group has no key. No key of a space begins with another one, so that those of the
// group lie together, and none but them.
Result<std::string> HighestByPrefix::ReadHighest(hidb::SpaceId space,
                                                 const std::string& prefix) const {
  const std::string begin = SpacePrefix(space) + prefix;
  HELIOS_TRY(std::optional<std::string> last,
             FindLastKey(store_, space, begin, KeyPrefixEnd(begin)));
  return std::move(last).value_or(std::string());
}

bool HighestByPrefix::WantsEach(hidb::SpaceId space) {
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  return known != spaces_.end() && !known->second.groups.empty();
}

void HighestByPrefix::NoteStored(hidb::SpaceId space, std::string_view key) {
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  if (known == spaces_.end() || known->second.groups.empty()) return;
  const auto group = known->second.groups.find(key.substr(0, known->second.prefix_bytes));
  if (group != known->second.groups.end()) group->second.Raise(key);
}

void HighestByPrefix::NoteStored(hidb::SpaceId space, std::string_view first,
                                 std::string_view last) {
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  if (known == spaces_.end() || known->second.groups.empty()) return;
  const std::string_view prefix = first.substr(0, known->second.prefix_bytes);
  if (prefix != last.substr(0, known->second.prefix_bytes)) return DropGroups(&known->second);
  const auto group = known->second.groups.find(prefix);
  if (group != known->second.groups.end()) group->second.Raise(last);
}

void HighestByPrefix::Forget(hidb::SpaceId space) {
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  if (known == spaces_.end()) return;
  DropGroups(&known->second);
  spaces_.erase(known);
}

}  // namespace helios::storage
