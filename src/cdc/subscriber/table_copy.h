#pragma once

#include "cdc/subscriber/job.h"
#include "cdc/subscriber/stop_signal.h"
#include "common/catalog/subscription.h"

namespace helios::subscriber {

enum class CopyOutcome : uint8_t {
  kCopied,
  kFailed,   // Nothing of it is here.
  kUnknown,  // Its commit has failed, and may have happened all the same.
};

// Copies the table's rows at the snapshot of a temporary slot, and commits them together with the
// slot's LSN. Reports a failure itself.
CopyOutcome CopyTable(const Job& job, const catalog::SubscribedTable& entry, StopSignal& stop);

}  // namespace helios::subscriber
