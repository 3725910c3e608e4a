#include "storage/node/internal/branch_keys.h"

#include <algorithm>

#include "storage_api/outside_values.h"

namespace helios::storage {

BranchKeys::BranchKeys(const hidb::WriteSet& writes) : has_staged_(writes.has_staged()) {
  writes.ForEach(
      [this](hidb::SpaceId space, std::string_view key, const std::optional<std::string>&) {
        // Whoever reads a value outside its row has read the row. Posting lists come without other
        // entries, and whoever looks for them reads their whole space.
        std::vector<std::string>& keys = keys_[space & ~hidb::kOutsideBit];
        if (!hidb::IsOutsideSpace(space)) keys.emplace_back(key);
      });
}

bool BranchKeys::Touches(const ReadArea& area) const {
  if (has_staged_) return true;
  const auto found = keys_.find(area.space);
  if (found == keys_.end()) return false;
  const std::vector<std::string>& keys = found->second;
  if (area.keys.empty() && area.ranges.empty()) return true;
  const auto is_written = [&keys](const std::string& key) {
    return std::ranges::binary_search(keys, key);
  };
  const auto has_written = [&keys](const hidb::KeyRange& range) {
    const auto first = std::ranges::lower_bound(keys, range.begin);
    return first != keys.end() && (range.end.empty() || *first < range.end);
  };
  return std::ranges::any_of(area.keys, is_written) ||
         std::ranges::any_of(area.ranges, has_written);
}

}  // namespace helios::storage
