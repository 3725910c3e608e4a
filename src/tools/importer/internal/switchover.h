// The switch: the moment at which writes move from one end of a feed to the other.
//
//   1. Wait until changes arrive quickly, and prove that both ends have the same rows.
//   2. Stop the writes at `from`. The pause begins.
//   3. Wait for the last change, and disable the subscription.
//   4. Carry over what the feed does not: sequences, unlogged tables, large objects.
//   5. Keep a snapshot of both databases, for a comparison after the pause.
//   6. Note in the journal of `from` that the writes have moved. This commit decides.
//   7. Allow writes at `to`. The pause ends.
//
// At no time do both databases take writes. A failure before step 6 is undone, one after it is
// completed: by this process or, if that has died, by the next.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/comparison.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/feed.h"
#include "tools/importer/internal/inventory.h"

namespace helios::importer {

struct SwitchPlan {
  std::vector<Table> unlogged_tables;
  // Those that the feed carries.
  std::vector<Table> fed_tables;
  // Asked before the pause, and in it. An error prevents the switch.
  std::function<Status()> check_catalogs = [] { return Status::Ok(); };
  bool copies_large_objects = false;
  bool has_owners = true;
  // Disabled at `to` so far.
  std::vector<ReplicaTrigger> triggers;
  // The feed in the other direction, which is to begin with the first write at `to`. May be null.
  Feed* way_back = nullptr;
  size_t job_count = 1;
  // The longest wait for steps 2 and 3.
  int64_t wait_us_max = 0;
};

// Both databases as they were in the pause.
struct SwitchMoments {
  Moment from;
  Moment to;
};

// Step 1. Over a slow network or on a busy machine, it settles for half of the longest wait.
Status CatchUp(Feed& feed, int64_t wait_us_max, Console& console);

// Says how long the pause was. Requires: the subscription runs, and `to` takes no writes.
Result<SwitchMoments> Switch(Feed& feed, const SwitchPlan& plan, Console& console);

// Whether step 6 has been taken.
bool HaveWritesMoved(const Journal& journal);
// The position of `to` in the pause, if the plan had a way back.
std::string WayBackMark(const Journal& journal);
// Step 7, unless it has been taken.
Status CompleteSwitch(Site& to, const std::vector<int>& spared = {});
// Lets `from` take writes again if a switch has stopped them and has not reached step 6.
Status UndoSwitch(Site& from, Journal& journal, Console& console);

// Their effects arrive as changes, so they must not fire at the subscriber again.
Status DisableTriggers(Site& site, const std::vector<ReplicaTrigger>& triggers);

}  // namespace helios::importer
