// Reads of tables whose rows lie in several groups: what Router does for them besides scans.
#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "hidb/scan_steps.h"
#include "router/gather.h"
#include "router/gather_merge.h"
#include "router/gather_reach.h"
#include "router/router.h"
#include "sys/mutex.h"

namespace helios::router {
namespace {

// The keys that one group is asked for, and its answer.
struct GroupKeys {
  hidb::GetRequest request;
  Chunk rows;
  std::vector<bool> found;
  size_t next_key = 0;  // For reading the answer.
  size_t next_row = 0;
};

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> Router::ScanShards(hidb::ScanRequest request,
                                                             const Shards& shards) {
  std::vector<GroupRanges> reach = ReachOf(request, *shards);
  if (reach.size() > 1) {
    HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> moment, FixMoment(first_, &request.view));
    return GatherRows(gather_, std::move(request), shards, std::move(reach), std::move(moment));
  }
  HELIOS_TRY(hidb::StorageService* const service, ReachGroup(reach[0].group));
  request.ranges = std::move(reach[0].ranges);
  request.view.part = {shards, reach[0].group};
  hidb::BindSteps(&request);
  return service->Scan(std::move(request));
}

Status Router::GetFromShards(const hidb::GetRequest& request, const hidb::ShardMap& shards,
                             Chunk* out, std::vector<bool>* found) {
  std::vector<hidb::GroupId> groups;  // By key.
  groups.reserve(request.row_keys.size());
  for (const std::string& key : request.row_keys) {
    groups.push_back(shards.GroupOfSlot(shards.SlotOfRow(key)));
  }
  const bool is_one = std::ranges::adjacent_find(groups, std::not_equal_to()) == groups.end();
  if (is_one) {
    const hidb::GroupId group = groups.empty() ? shards.groups[0] : groups[0];
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    return service->Get(request, out, found);
  }
  std::map<hidb::GroupId, GroupKeys> parts;
  for (size_t i = 0; i < groups.size(); ++i) {
    GroupKeys& part = parts[groups[i]];
    part.request.row_keys.push_back(request.row_keys[i]);
  }
  std::vector<hidb::GroupId> asked;
  for (auto& [group, part] : parts) {
    asked.push_back(group);
    part.request.table = request.table;
    part.request.columns = request.columns;
    part.request.unread_columns = request.unread_columns;
    part.request.view = request.view;
    // Half of a commit must not show. The newest state is for one who has the locks on the rows.
    part.request.view.takes_newer = false;
  }
  HELIOS_TRY(OnEach(asked, [&](hidb::GroupId group) -> Status {
    GroupKeys& part = parts.find(group)->second;
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    return service->Get(part.request, &part.rows, &part.found);
  }));
  found->assign(groups.size(), false);
  std::vector<RowRun> runs;
  for (size_t i = 0; i < groups.size(); ++i) {
    GroupKeys& part = parts.find(groups[i])->second;
    if (!part.found[part.next_key++]) continue;
    (*found)[i] = true;
    runs.push_back({&part.rows, part.next_row++, 1});
  }
  // Without rows, any of the answers has the right columns.
  *out =
      runs.empty() ? std::move(parts.begin()->second.rows) : JoinRuns(runs, request.columns.size());
  return Status::Ok();
}

// Keys are spread alike in all groups. So a cut that suits one of them suits the others, and the
// finest one leaves the most to threads that read side by side.
Result<std::vector<hidb::KeyRange>> Router::SplitShards(const hidb::ShardMap& shards,
                                                        hidb::SpaceId space,
                                                        const hidb::KeyRange& range,
                                                        size_t part_count) {
  sys::Mutex mutex;
  std::vector<hidb::KeyRange> parts;  // Guarded by the mutex.
  HELIOS_TRY(OnEach(shards.Groups(), [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    HELIOS_TRY(std::vector<hidb::KeyRange> own, service->SplitRange(space, range, part_count));
    const sys::MutexLock lock(mutex);
    if (own.size() > parts.size()) parts = std::move(own);
    return Status::Ok();
  }));
  return parts;
}

std::optional<hidb::SpaceStatistics> Router::SumStatistics(hidb::SpaceId space) {
  sys::Mutex mutex;
  hidb::SpaceStatistics sum;  // Guarded by the mutex.
  const Status status = OnEach(spaces_.GroupsOf(space), [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    const hidb::SpaceStatistics own = service->Statistics(space);
    const sys::MutexLock lock(mutex);
    sum.row_count += own.row_count;
    sum.total_bytes += own.total_bytes;
    return Status::Ok();
  });
  return status.ok() ? std::optional(sum) : std::nullopt;
}

}  // namespace helios::router
