#pragma once

#include <string>

#include "storage/kv/open.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {

// For tests: the versions of a space that are left in a directory's store once it is compacted.
// Requires: no node has the directory open.
inline size_t CountVersions(const std::string& directory, hidb::SpaceId space) {
  const auto store = kv::OpenRocksDb({.directory = directory + "/kv"});
  HELIOS_CHECK(store.ok());
  const kv::Family family = FamilyOf(space);
  HELIOS_CHECK((*store)->CompactRange(family, {}, {}).ok());
  const auto versions =
      (*store)->NewIterator(family, {.lower = SpacePrefix(space), .upper = SpaceEnd(space)});
  size_t count = 0;
  for (versions->SeekToFirst(); versions->Valid(); versions->Next()) ++count;
  return count;
}

}  // namespace helios::storage
