#include "storage/node/internal/highest_keys.h"

#include "storage/node/internal/key_format.h"

namespace helios::storage {

void HighestKeys::Highest::Raise(std::string_view stored) {
  if (!is_empty && stored <= key) return;
  key.assign(stored);
  is_empty = false;
}

Result<bool> HighestKeys::IsAbove(hidb::SpaceId space, std::string_view key) {
  const auto is_above = [&](const Highest& highest) {
    return highest.is_empty || key > highest.key;
  };
  {
    const sys::MutexLock lock(mutex_);
    const Highest& highest = spaces_[space];  // From now on NoteStored raises it.
    if (highest.is_read) return is_above(highest);
  }
  HELIOS_TRY(ReadStored(space));
  const sys::MutexLock lock(mutex_);
  return is_above(spaces_[space]);
}

// What is stored before the entry was made, the store knows; what is stored later, the entry.
Status HighestKeys::ReadStored(hidb::SpaceId space) {
  HELIOS_TRY(const std::optional<std::string> last,
             FindLastKey(store_, space, SpacePrefix(space), SpaceEnd(space)));
  const sys::MutexLock lock(mutex_);
  Highest& highest = spaces_[space];
  if (last.has_value()) highest.Raise(*last);
  highest.is_read = true;
  return Status::Ok();
}

Result<bool> HighestKeys::IsNew(hidb::SpaceId space, std::string_view key) {
  HELIOS_TRY(const bool is_above, IsAbove(space, key));
  return is_above ? Result<bool>(true) : groups_.IsNew(space, key);
}

void HighestKeys::Raise(hidb::SpaceId space, std::string_view key) {
  const sys::MutexLock lock(mutex_);
  const auto known = spaces_.find(space);
  if (known != spaces_.end()) known->second.Raise(key);
}

void HighestKeys::NoteStored(hidb::SpaceId space, std::string_view key) {
  Raise(space, key);
  groups_.NoteStored(space, key);
}

void HighestKeys::NoteStored(hidb::SpaceId space, std::string_view first, std::string_view last) {
  Raise(space, last);
  groups_.NoteStored(space, first, last);
}

void HighestKeys::Forget(hidb::SpaceId space) {
  groups_.Forget(space);
  const sys::MutexLock lock(mutex_);
  spaces_.erase(space);
}

}  // namespace helios::storage
