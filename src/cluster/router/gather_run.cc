#include "cluster/router/gather_run.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "cluster/router/gather_fetch.h"
#include "cluster/router/gather_reach.h"
#include "common/sys/randomness.h"
#include "storage_api/partial_work.h"
#include "storage_api/row_filters.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

constexpr size_t kRunNameBytes = 16;

// What one group is asked. It is read while the caller goes on, so it shares nothing that changes.
struct GroupRequest {
  hidb::GroupId group = 0;
  hidb::ScanRequest request;
  expr::EvalContext context;
  std::vector<Value> parameters;
  std::vector<std::unique_ptr<hidb::RowFilter>> row_filters;  // Of all requests within.
  bool reads_rows = false;  // Of a table: some request within has ranges.
};
// Each is shared with the thread that asks its group.
using GroupRequests = std::vector<std::shared_ptr<GroupRequest>>;

bool LiesAsPlanned(const hidb::ScanRequest& scan, const SpaceMap::Home& home,
                   std::span<const uint32_t> groups, Timestamp snapshot) {
  const hidb::ShardMap* const planned = scan.table->shards.get();
  if (home.shards == nullptr) {
    return planned == nullptr && std::ranges::binary_search(groups, home.group);
  }
  const hidb::ShardMap& shards = *home.shards->shards;
  return planned != nullptr && planned->groups == shards.groups && shards.IsSettledAt(snapshot);
}

// Makes the request of each group, with all requests within it.
class Divider {
 public:
  Divider(const SpaceMap& spaces, const hidb::ScanRequest& whole, const GroupRequests& groups)
      : spaces_(spaces), whole_(whole), groups_(groups) {}

  // By group. None: a table lies otherwise than the steps expect.
  std::optional<std::vector<hidb::ScanRequest>> Divide(const hidb::ScanRequest& request) const {
    hidb::ScanRequest common = request;
    common.ranges.clear();
    common.view = whole_.view;
    std::vector<hidb::ScanRequest> parts(groups_.size(), common);
    if (hidb::ReadsTable(request) && !GiveRanges(request, parts)) return std::nullopt;
    for (size_t i = 0; i < parts.size(); ++i) {
      parts[i].context = &groups_[i]->context;
      if (request.work != nullptr) parts[i].work = CopyFilters(*request.work, *groups_[i]);
    }
    if (request.steps != nullptr && !GiveSteps(*request.steps, parts)) return std::nullopt;
    return parts;
  }

 private:
  bool GiveRanges(const hidb::ScanRequest& request, std::span<hidb::ScanRequest> parts) const {
    const SpaceMap::Home home = spaces_.Locate(request.table->space);
    if (!LiesAsPlanned(request, home, whole_.steps->groups, whole_.view.timestamp)) return false;
    const auto shards = home.shards == nullptr ? nullptr : home.shards->shards;
    std::vector<GroupRanges> reach = shards == nullptr
                                         ? std::vector<GroupRanges>{{home.group, request.ranges}}
                                         : ReachOf(request, *shards);
    for (size_t i = 0; i < parts.size(); ++i) {
      const auto own = std::ranges::find(reach, groups_[i]->group, &GroupRanges::group);
      if (own != reach.end()) parts[i].ranges = std::move(own->ranges);
      parts[i].view.part = {shards, groups_[i]->group};
      groups_[i]->reads_rows |= !parts[i].ranges.empty();
      if (parts[i].ranges.empty()) parts[i].view.writes = nullptr;
    }
    return true;
  }

  static std::shared_ptr<const hidb::PartialWork> CopyFilters(const hidb::PartialWork& work,
                                                              GroupRequest& owner) {
    auto copy = std::make_shared<hidb::PartialWork>();
    for (const hidb::RowFilter* const filter : work.row_filters) {
      std::unique_ptr<hidb::RowFilter> own = hidb::MakeRowFilter(filter->Summarize());
      if (own == nullptr) continue;
      copy->row_filters.push_back(own.get());
      owner.row_filters.push_back(std::move(own));
    }
    return copy->row_filters.empty() ? nullptr : copy;
  }

  bool GiveSteps(const hidb::ScanSteps& steps, std::span<hidb::ScanRequest> parts) const {
    std::vector<hidb::ScanSteps> copies(parts.size(), steps);
    for (size_t step = 0; step < steps.list.size(); ++step) {
      const auto* const join = std::get_if<hidb::JoinStep>(&steps.list[step]);
      if (join == nullptr) continue;
      std::optional<std::vector<hidb::ScanRequest>> rights = Divide(*join->right);
      if (!rights.has_value()) return false;
      for (size_t i = 0; i < parts.size(); ++i) {
        std::get<hidb::JoinStep>(copies[i].list[step]).right =
            std::make_shared<const hidb::ScanRequest>(std::move((*rights)[i]));
      }
    }
    for (size_t i = 0; i < parts.size(); ++i) {
      auto* const rows = std::get_if<hidb::RowsStep>(&copies[i].list.front());
      if (rows != nullptr && !std::ranges::binary_search(rows->receivers, groups_[i]->group)) {
        rows->chunks.clear();
      }
      copies[i].groups.clear();
      copies[i].group = groups_[i]->group;
      parts[i].steps = std::make_shared<const hidb::ScanSteps>(std::move(copies[i]));
    }
    return true;
  }

  const SpaceMap& spaces_;
  const hidb::ScanRequest& whole_;
  const GroupRequests& groups_;
};

class RunRows final : public hidb::ScanStream {
 public:
  RunRows(const GatherEnvironment& environment, const expr::EvalContext& context,
          const GroupRequests& groups, std::unique_ptr<hidb::SnapshotLease> moment)
      : moment_(std::move(moment)) {
    std::vector<RowFetcher::Scan> scans;
    for (const std::shared_ptr<GroupRequest>& one : groups) {
      RowFetcher::Scan& scan = scans.emplace_back();
      scan.group = one->group;
      scan.open =
          [one, find = environment.find](
              const std::atomic<bool>* canceled) -> Result<std::unique_ptr<hidb::ScanStream>> {
        one->context.canceled = canceled;
        HELIOS_TRY(hidb::StorageService* const service, find(one->group));
        return service->Scan(std::move(one->request));
      };
    }
    RowFetcher::Options options;
    options.run_beside = [this, run = environment.run_beside](std::function<void()> task) {
      const bool runs = run(std::move(task));
      has_threads_ = has_threads_ && runs;
      return runs;
    };
    options.canceled = context.canceled;
    options.memory = context.memory;
    options.clock = environment.clock;
    fetcher_.emplace(std::move(scans), std::move(options));
  }

  // The groups wait for each other, so one thread cannot ask them in turn.
  Result<bool> AwaitOpen() { return has_threads_ ? fetcher_->AwaitOpen() : Result<bool>(false); }

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (has_ended_) return Status::Ok();
    HeldRows held;
    Status status = fetcher_->NextOfAny(&held);
    if (status.ok()) *out = std::move(held.rows);
    has_ended_ = out->row_count() == 0;
    if (has_ended_) fetcher_->Close();
    return status;
  }

  std::vector<hidb::GroupReport> group_reports() const override {
    std::vector<hidb::GroupReport> all;
    for (const FetchReport& report : fetcher_->Reports()) {
      all.push_back(report.calls);
      all.insert(all.end(), report.exchanges.begin(), report.exchanges.end());
    }
    return all;
  }

 private:
  const std::unique_ptr<hidb::SnapshotLease> moment_;
  bool has_threads_ = true;
  bool has_ended_ = false;
  std::optional<RowFetcher> fetcher_;
};

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> GatherRun(const GatherEnvironment& environment,
                                                    const SpaceMap& spaces,
                                                    hidb::StorageService& first,
                                                    hidb::ScanRequest request) {
  HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> moment, FixSnapshot(first, &request.view));
  const bool has_exchanges = !hidb::ListExchanges(request).empty();
  auto steps = std::make_shared<hidb::ScanSteps>(*request.steps);
  steps->run = sys::SecureRandomBytes(kRunNameBytes);
  request.steps = std::move(steps);
  GroupRequests groups;
  for (const hidb::GroupId group : request.steps->groups) {
    GroupRequest& one = *groups.emplace_back(std::make_shared<GroupRequest>());
    one.group = group;
    one.context = *request.context;
    one.parameters.assign(request.context->parameters.begin(), request.context->parameters.end());
    one.context.parameters = one.parameters;
  }
  std::optional<std::vector<hidb::ScanRequest>> parts =
      Divider(spaces, request, groups).Divide(request);
  if (!parts.has_value()) return std::unique_ptr<hidb::ScanStream>();
  for (size_t i = 0; i < groups.size(); ++i) groups[i]->request = std::move((*parts)[i]);
  // One group is asked in any case: an aggregate may have something to say of no rows.
  const auto is_idle = [](const auto& one) { return !one->reads_rows; };
  if (!has_exchanges && std::ranges::all_of(groups, is_idle)) {
    groups.resize(1);
  } else if (!has_exchanges) {
    std::erase_if(groups, is_idle);
  }
  auto rows = std::make_unique<RunRows>(environment, *request.context, groups, std::move(moment));
  HELIOS_TRY(const bool is_open, rows->AwaitOpen());
  if (!is_open) return std::unique_ptr<hidb::ScanStream>();
  return rows;
}

}  // namespace helios::router
