#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "common/base/status.h"

namespace helios::exec {

// Visits the entries of several sorted parts in the order of their `key`. A part gives its next
// entries by Next, valid until the next call; none: its end.
template <typename Part, typename Visit>
Status ForEachMerged(std::span<Part* const> parts, const Visit& visit) {
  struct Rest {
    Part* part;
    std::span<const typename Part::Entry> entries;
  };
  std::vector<Rest> rests;
  const auto add = [&rests](Part* part) -> Status {
    HELIOS_TRY(const std::span<const typename Part::Entry> entries, part->Next());
    if (!entries.empty()) rests.push_back({part, entries});
    return Status::Ok();
  };
  for (Part* const part : parts) HELIOS_TRY(add(part));
  while (!rests.empty()) {
    // There are as many parts as threads: few.
    size_t least = 0;
    for (size_t i = 1; i < rests.size(); ++i) {
      if (rests[i].entries[0].key < rests[least].entries[0].key) least = i;
    }
    HELIOS_TRY(visit(rests[least].entries[0]));
    rests[least].entries = rests[least].entries.subspan(1);
    if (!rests[least].entries.empty()) continue;
    Part* const part = rests[least].part;
    rests.erase(rests.begin() + static_cast<ptrdiff_t>(least));
    HELIOS_TRY(add(part));
  }
  return Status::Ok();
}

}  // namespace helios::exec
