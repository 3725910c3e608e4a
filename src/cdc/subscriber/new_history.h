// What a restored server does before it serves.
#pragma once

#include "cdc/subscriber/launcher.h"
#include "common/base/status.h"

namespace helios::subscriber {

// Disables all subscriptions, which would take changes from the original's slots. Makes all slots
// lost, whose readers may have seen positions that are now given out again. It may be repeated.
// Requires: the engine takes writes, and has no clients and no Launcher yet.
Status BeginNewHistory(compute::Engine& engine);

}  // namespace helios::subscriber
