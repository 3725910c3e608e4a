#pragma once

#include <map>
#include <string>

#include "common/types/extent.h"
#include "query/exec/internal/write/row_locker.h"

namespace helios::exec {

// Locks on stretches of a line, made of locks on keys. The line is halved again and again. A
// stretch takes the largest parts that it covers for itself, and shares the parts around those. So
// two stretches wait for each other exactly if they overlap.
class ExtentLocks {
 public:
  // `line`: the key of the whole line.
  void Add(const std::string& line, const Extent& extent) { AddPart(line, extent, {}, 0); }
  // In one order for all callers, so that single statements do not deadlock.
  Status Take(RowLocker* locker, hidb::SpaceId space) const;

 private:
  void AddPart(const std::string& line, const Extent& extent, const Extent& part, char depth);

  std::map<std::string, bool> is_exclusive_;
};

}  // namespace helios::exec
