#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "storage_api/read_set.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// What a read looks at in one space: some keys, or some ranges. With neither, all of it.
struct ReadArea {
  hidb::SpaceId space = 0;
  std::span<const std::string> keys = {};
  std::span<const hidb::KeyRange> ranges = {};
};

// The keys that a prepared branch writes, for readers to find out whether it matters to them.
//
// Thread safety: all calls, from any thread.
class BranchKeys {
 public:
  explicit BranchKeys(const hidb::WriteSet& writes);

  bool Touches(const ReadArea& area) const;

 private:
  // Each list ascends. It is empty where nothing but posting lists is written.
  std::map<hidb::SpaceId, std::vector<std::string>> keys_;
  bool has_staged_;  // Where staged writes lie is not known here: they may be anywhere.
};

}  // namespace helios::storage
