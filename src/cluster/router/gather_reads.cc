// Reads of tables whose rows lie in several groups: what Router does for them besides scans.
#include <algorithm>
#include <map>
#include <utility>

#include "cluster/router/gather.h"
#include "cluster/router/gather_merge.h"
#include "cluster/router/gather_reach.h"
#include "cluster/router/internal/moving_shards.h"
#include "cluster/router/router.h"
#include "common/base/check.h"
#include "common/sys/mutex.h"
#include "storage_api/row_runs.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

// The keys that one group is asked for, and its answer.
struct GroupKeys {
  hidb::GetRequest request;
  std::vector<size_t> places;  // Where its keys are in the caller's request.
  Chunk rows;
  std::vector<bool> found;

  void Add(const std::string& key, size_t place) {
    request.row_keys.push_back(key);
    places.push_back(place);
  }
};

// The rows that were found, in the order of the caller's keys. A row that the reader has written
// may come from several groups: then that counts which `groups` names for its key.
std::vector<hidb::RowRun> RowsInOrder(std::map<hidb::GroupId, GroupKeys>& parts,
                                      const std::vector<hidb::GroupId>& groups,
                                      std::vector<bool>* found) {
  found->assign(groups.size(), false);
  std::vector<hidb::RowRun> runs(groups.size());
  for (auto& [group, part] : parts) {
    size_t row = 0;
    for (size_t i = 0; i < part.places.size(); ++i) {
      if (!part.found[i]) continue;
      const size_t place = part.places[i];
      if (!(*found)[place] || groups[place] == group) runs[place] = {&part.rows, row, 1};
      (*found)[place] = true;
      ++row;
    }
  }
  size_t count = 0;
  for (size_t place = 0; place < runs.size(); ++place) {
    if ((*found)[place]) runs[count++] = runs[place];
  }
  runs.resize(count);
  return runs;
}

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> Router::ScanShards(hidb::ScanRequest request,
                                                             const GatherEnvironment& groups,
                                                             const Shards& shards) {
  std::vector<GroupRanges> reach = ReachOf(request, *shards);
  if (reach.size() > 1) {
    HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> moment, FixSnapshot(first_, &request.view));
    return GatherRows(groups, std::move(request), shards, std::move(reach), std::move(moment));
  }
  HELIOS_TRY(hidb::StorageService* const service, groups.find(reach[0].group));
  request.ranges = std::move(reach[0].ranges);
  request.view.part = {shards, reach[0].group};
  hidb::BindSteps(&request);
  return service->Scan(std::move(request));
}

Status Router::GetFromShards(const hidb::GetRequest& request, const hidb::ShardMap& shards,
                             Chunk* out, std::vector<bool>* found) {
  std::vector<hidb::GroupId> groups;  // By key: where its writes go.
  groups.reserve(request.row_keys.size());
  for (const std::string& key : request.row_keys) {
    groups.push_back(shards.NextGroupOfSlot(shards.SlotOfRow(key)));
  }
  const bool are_settled = AreSettled(shards, request.row_keys, request.view.timestamp);
  const bool is_one = std::ranges::adjacent_find(groups, std::not_equal_to()) == groups.end();
  if (is_one && (are_settled || groups.empty())) {
    const hidb::GroupId group = groups.empty() ? shards.groups[0] : groups[0];
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    return service->Get(request, out, found);
  }
  // Half of a commit must not show. The newest state is for one who has the locks on the rows. But
  // weak locks keep no row from moving.
  hidb::ReadView view = request.view;
  view.takes_newer = false;
  std::unique_ptr<hidb::SnapshotLease> moment;
  if (!are_settled) {
    HELIOS_TRY(moment, FixSnapshot(first_, &view));
  }
  std::map<hidb::GroupId, GroupKeys> parts;
  for (size_t i = 0; i < groups.size(); ++i) {
    const std::string& key = request.row_keys[i];
    if (are_settled) {
      parts[groups[i]].Add(key, i);
      continue;
    }
    for (const hidb::GroupId group : shards.GroupsAt(view.timestamp, shards.SlotOfRow(key))) {
      parts[group].Add(key, i);
    }
  }
  std::vector<hidb::GroupId> asked;
  for (auto& [group, part] : parts) {
    asked.push_back(group);
    part.request.table = request.table;
    part.request.columns = request.columns;
    part.request.unread_columns = request.unread_columns;
    part.request.view = view;
  }
  HELIOS_TRY(OnEach(asked, [&](hidb::GroupId group) -> Status {
    GroupKeys& part = parts.find(group)->second;
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    return service->Get(part.request, &part.rows, &part.found);
  }));
  const std::vector<hidb::RowRun> runs = RowsInOrder(parts, groups, found);
  // Without rows, any of the answers has the right columns.
  *out = runs.empty() ? std::move(parts.begin()->second.rows)
                      : hidb::JoinRuns(runs, request.columns.size());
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
  const Status status = OnEach(GroupsWithRows(spaces_, space), [&](hidb::GroupId group) -> Status {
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
