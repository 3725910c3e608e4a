#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace helios::compute {

struct EngineCore;

// Whom each process waits for: over locks in storage and over advisory ones.
using WaitGraph = std::map<int32_t, std::vector<int32_t>>;

// Read in two steps while others go on, so that a circle may be one that never was; one that is
// still there a moment later is a deadlock.
WaitGraph ReadWaits(EngineCore& core);
// Whether `process_id` waits, directly or through others, for itself.
bool IsInCircle(const WaitGraph& waits, int32_t process_id);

}  // namespace helios::compute
