#pragma once

#include <cstdint>

#include "cluster/membership/group_options.h"
#include "common/base/status.h"

namespace helios::cluster {

// Makes the member in `options.directory` the only one of its group, unless its list of members has
// reached `version`. It keeps its whole log. Commits that only other members had are lost.
// After a crash the call can be repeated. Requires: the member is closed, and has rows.
Status RecoverAlone(const GroupOptions& options, uint64_t version);

}  // namespace helios::cluster
