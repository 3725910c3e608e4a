#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "cluster/raft/member.h"
#include "common/base/status.h"
#include "common/sys/semaphore.h"

namespace helios::raft {

// A record on its way into the log. The thread that has called Propose owns it, and waits for
// `done`.
struct Member::Proposal {
  std::string record;
  uint64_t term = 0;  // The record gets into the log in this term or not at all.
  Status status;
  sys::Semaphore done;
  // Of a long record, which the leader proposes in parts:
  size_t sent_bytes = 0;
  uint64_t last_part = 0;   // Place of the newest part in the log.
  int under_way_count = 0;  // Parts that are proposed and not applied yet.

  // Wakes the caller of Propose. The proposal may be gone afterwards.
  void Finish(Status outcome) {
    status = std::move(outcome);
    done.Release();
  }
};

// Errors for proposals that are surely in no log.
Status NotLeading();
Status Stopped();

}  // namespace helios::raft
