// What decides who sees which rows, and no subscription carries: roles, privileges, row policies
// and partitions. Each fact is a line for people.
#pragma once

#include <string>
#include <string_view>

#include "tools/importer/internal/site.h"

namespace helios::importer {

// A short text that stands for the facts of the source now.
Result<std::string> DigestFacts(Site& source, bool has_owners);
// An error unless the target agrees with all that has changed at the source since the digest. What
// has not changed may differ: the target has roles of its own, and lacks what was left out.
Status CheckChangedFacts(Site& source, Site& target, bool has_owners, std::string_view digest);

}  // namespace helios::importer
