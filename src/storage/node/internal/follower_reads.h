#pragma once

#include <functional>
#include <map>
#include <span>

#include "common/sys/mutex.h"
#include "storage/node/commit_log.h"
#include "storage/node/internal/branch_keys.h"
#include "storage_api/groups.h"

namespace helios::storage {

// Brings a follower of a data group up to a snapshot that it is asked to read
// (docs/adr/0103-reads-at-followers.md).
//
// Thread safety: all calls, from any thread.
class FollowerReads {
 public:
  struct Environment {
    hidb::Groups* groups = nullptr;  // They lead to the leader of its own group too.
    hidb::GroupId group = 0;
    CommitLog& log;
    // No version that was in the store at the start lies above this. Called once, before any read.
    std::function<void(Timestamp)> note_bound;
    std::function<void(Timestamp)> show_up_to;
  };
  explicit FollowerReads(Environment environment) : environment_(std::move(environment)) {}

  // Returns when the store has all that `snapshot` shows in the spaces of the areas. 57P03 if the
  // follower lags too far behind.
  Status CatchUp(std::span<const ReadArea> areas, Timestamp snapshot);

 private:
  Result<Timestamp> Bound();
  Status AwaitPosition(uint64_t position);

  const Environment environment_;
  sys::Mutex mutex_;
  Timestamp bound_ HELIOS_GUARDED_BY(mutex_) = 0;
  // Nothing more comes into these spaces, up to these timestamps.
  std::map<hidb::SpaceId, Timestamp> closed_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
