#include "query/exec/internal/write/extent_locks.h"

#include "common/base/codec.h"

namespace helios::exec {

void ExtentLocks::AddPart(const std::string& line, const Extent& extent, const Extent& part,
                          char depth) {
  if (part.last < extent.first || extent.last < part.first) return;
  std::string key = line;
  if (depth > 0) {
    AppendBigEndian(&key, part.first);
    key += depth;
  }
  const bool is_covered = extent.first <= part.first && part.last <= extent.last;
  is_exclusive_[std::move(key)] |= is_covered;
  if (is_covered) return;
  const uint64_t middle = part.first + (part.last - part.first) / 2;
  ++depth;
  AddPart(line, extent, {part.first, middle}, depth);
  AddPart(line, extent, {middle + 1, part.last}, depth);
}

Status ExtentLocks::Take(RowLocker* locker, hidb::SpaceId space) const {
  for (auto at = is_exclusive_.begin(); at != is_exclusive_.end();) {
    const bool is_exclusive = at->second;
    std::vector<std::string> keys;
    for (; at != is_exclusive_.end() && at->second == is_exclusive; ++at) keys.push_back(at->first);
    HELIOS_TRY(locker->LockNew(
        space, keys, is_exclusive ? hidb::RowLockMode::kUpdate : hidb::RowLockMode::kShare));
  }
  return Status::Ok();
}

}  // namespace helios::exec
