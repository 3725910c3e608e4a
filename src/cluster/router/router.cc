#include "cluster/router/router.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cluster/router/gather_run.h"
#include "cluster/router/internal/divided_writes.h"
#include "cluster/router/internal/follower_scan.h"
#include "cluster/router/internal/group_gate.h"
#include "cluster/router/internal/kept_answers.h"
#include "cluster/router/internal/long_waits.h"
#include "cluster/router/internal/moving_shards.h"
#include "cluster/router/internal/participant.h"
#include "cluster/router/internal/transactions.h"
#include "cluster/router/two_phase_commit.h"
#include "common/base/check.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

Status NotSupported(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} not supported for tables in other groups", what);
}

// Rows that count only while the server has its lease. Without it, their table may be erased.
class CheckedRows final : public hidb::ScanStream {
 public:
  CheckedRows(std::unique_ptr<hidb::ScanStream> rows, const std::function<Status()>& check)
      : rows_(std::move(rows)), check_(check) {}
  Status Next(Chunk* out) override {
    HELIOS_TRY(rows_->Next(out));
    return check_();
  }
  std::optional<hidb::NearestReport> nearest_report() const override {
    return rows_->nearest_report();
  }
  hidb::SegmentReport segment_report() const override { return rows_->segment_report(); }
  std::vector<hidb::GroupReport> group_reports() const override { return rows_->group_reports(); }

 private:
  const std::unique_ptr<hidb::ScanStream> rows_;
  const std::function<Status()>& check_;
};

}  // namespace

// PREPARE TRANSACTION. Group 0 keeps the list of such transactions.
class Router::Prepared final : public hidb::PreparedTransactions {
 public:
  explicit Prepared(Router& router) : router_(router) {}

  Status Prepare(const hidb::PrepareRequest& request) override {
    Transaction* const txn = router_.transactions_->Find(request.txn);
    if (txn == nullptr) return router_.first_.prepared().Prepare(request);
    txn->is_decided_in_first = true;
    const hidb::CommitRequest commit{.txn = request.txn,
                                     .writes = request.writes,
                                     .reads = request.reads,
                                     .snapshot = request.snapshot};
    HELIOS_TRY(std::vector<Participant> participants, router_.Divide(commit, *txn));
    HELIOS_TRY(router_.two_phase_->PrepareForClient(request, commit, txn, participants));
    router_.transactions_->End(request.txn);
    return Status::Ok();
  }
  Result<std::vector<hidb::PreparedTransaction>> List() override {
    return router_.first_.prepared().List();
  }
  std::vector<hidb::InDoubtBranch> ListInDoubt() override {
    std::vector<hidb::InDoubtBranch> all;
    for (const hidb::GroupId group : router_.ListDataGroups()) {
      const Result<hidb::StorageService*> service = router_.gate_->Find(group);
      if (!service.ok()) continue;
      const auto branches = (*service)->across_groups().ListBranches();
      if (branches.ok()) all.insert(all.end(), branches->begin(), branches->end());
    }
    return all;
  }
  Status Commit(TxnId txn) override {
    return router_.two_phase_->EndForClient(txn, /*commits=*/true);
  }
  Status Rollback(TxnId txn) override {
    return router_.two_phase_->EndForClient(txn, /*commits=*/false);
  }

 private:
  Router& router_;
};

Result<std::unique_ptr<Router>> Router::Open(const RouterOptions& options) {
  HELIOS_CHECK(options.groups != nullptr);
  HELIOS_CHECK(options.spaces != nullptr);
  HELIOS_TRY(hidb::StorageService* const first, options.groups->Find(0));
  return std::unique_ptr<Router>(new Router(options, *first));
}

Router::Router(const RouterOptions& options, hidb::StorageService& first)
    : options_(options),
      clock_(options.clock != nullptr ? *options.clock : sys::SystemClock()),
      spaces_(*options.spaces),
      first_(first),
      gate_(std::make_unique<GroupGate>(*options.groups, options.first_txn.valid()
                                                             ? options.first_txn
                                                             : first.ListOpenTransactions().next)),
      transactions_(std::make_unique<Transactions>()),
      row_ids_(std::make_unique<RowIds>()),
      statistics_(std::make_unique<SpaceStatisticsCache>(clock_)),
      prepared_(std::make_unique<Prepared>(*this)),
      two_phase_(std::make_unique<TwoPhaseCommit>(TwoPhaseCommit::Environment{
          .metadata = first_,
          .gate = *gate_,
          .clock = clock_,
          .outcome_patience_us = options.outcome_patience_us,
          .join = std::bind_front(&Router::Join, this),
          .on_each = std::bind_front(&Router::OnEach, this),
          .run_beside =
              [this](std::function<void()> task) { return RunBeside(std::move(task)); }})),
      gather_({.find = [this](hidb::GroupId group) { return ReachGroup(group); },
               .run_beside =
                   [this](std::function<void()> task) {
                     return RunBeside(std::move(task), /*urgent=*/true);
                   },
               .clock = &clock_}),
      pool_({.name = "groups"}),
      long_waits_(std::make_unique<LongWaits>(clock_, options.deadlock_patience_us,
                                              [this] { static_cast<void>(EndDeadlock().ok()); })) {
  followers_.find = [this](hidb::GroupId group) {
    return group == 0 ? ReachGroup(0) : options_.find_follower(group);
  };
}

Router::~Router() {
  long_waits_.reset();
  pool_.Stop();
}

void Router::SetFirstTransaction(TxnId first_txn) { gate_->SetFirstTransaction(first_txn); }

Result<hidb::StorageService*> Router::Reach(hidb::SpaceId space) {
  const SpaceMap::Home home = spaces_.Locate(space);
  if (home.shards == nullptr) return ReachGroup(home.group);
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("this is not supported for tables that are spread over groups");
}

Result<hidb::StorageService*> Router::ReachGroup(hidb::GroupId group) {
  if (group == 0) return &first_;
  // Nobody there would keep what its snapshots see.
  if (first_.is_follower()) return NotSupported("queries on a hot standby are");
  return gate_->Find(group);
}

// --- reads

Result<std::unique_ptr<hidb::SnapshotLease>> Router::AcquireSnapshot(
    hidb::SnapshotHorizon horizon) {
  return first_.AcquireSnapshot(horizon);
}

Status Router::CheckLease() const {
  return options_.check_lease == nullptr ? Status::Ok() : options_.check_lease();
}

Result<std::unique_ptr<hidb::ScanStream>> Router::Scan(hidb::ScanRequest request) {
  const auto start = [this](hidb::ScanRequest scan, bool at_followers) {
    return ScanGroups(std::move(scan), at_followers ? followers_ : gather_);
  };
  const bool at_followers = options_.find_follower != nullptr && MayReadFollowers(request);
  HELIOS_TRY(std::unique_ptr<hidb::ScanStream> rows, at_followers
                                                         ? ScanFollowers(std::move(request), start)
                                                         : ScanGroups(std::move(request), gather_));
  if (rows == nullptr || options_.check_lease == nullptr) return rows;
  return std::make_unique<CheckedRows>(std::move(rows), options_.check_lease);
}

Result<std::unique_ptr<hidb::ScanStream>> Router::ScanGroups(hidb::ScanRequest request,
                                                             const GatherEnvironment& groups) {
  HELIOS_CHECK(request.table != nullptr);
  if (request.steps != nullptr && !request.steps->groups.empty()) {
    return GatherRun(gather_, spaces_, first_, std::move(request));
  }
  if (request.steps != nullptr && !MayRunSteps(request, spaces_)) {
    return std::unique_ptr<hidb::ScanStream>();
  }
  const SpaceMap::Home home = spaces_.Locate(request.table->space);
  if (home.shards != nullptr) return ScanShards(std::move(request), groups, home.shards->shards);
  HELIOS_TRY(hidb::StorageService* const service, groups.find(home.group));
  return service->Scan(std::move(request));
}

Result<std::vector<hidb::KeyRange>> Router::SplitRange(hidb::SpaceId space,
                                                       const hidb::KeyRange& range,
                                                       size_t part_count) {
  const SpaceMap::Home home = spaces_.Locate(space);
  if (home.shards != nullptr) return SplitShards(*home.shards->shards, space, range, part_count);
  HELIOS_TRY(hidb::StorageService* const service, ReachGroup(home.group));
  return service->SplitRange(space, range, part_count);
}

Status Router::Get(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* found) {
  const SpaceMap::Home home = spaces_.Locate(request.table->space);
  if (home.shards != nullptr) {
    HELIOS_TRY(GetFromShards(request, *home.shards->shards, out, found));
  } else {
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(home.group));
    HELIOS_TRY(service->Get(request, out, found));
  }
  return CheckLease();
}

Result<bool> Router::Exists(hidb::SpaceId space, const hidb::KeyRange& range,
                            const hidb::ReadView& view, std::string* key) {
  const SpaceMap::Home home = spaces_.Locate(space);
  if (home.shards != nullptr) {
    const hidb::KeySearch search{space, range};
    HELIOS_TRY(std::vector<std::optional<std::string>> first, FindFirst({&search, 1}, view));
    if (first[0].has_value() && key != nullptr) *key = *std::move(first[0]);
    return first[0].has_value();
  }
  HELIOS_TRY(hidb::StorageService* const service, ReachGroup(home.group));
  HELIOS_TRY(const bool exists, service->Exists(space, range, view, key));
  HELIOS_TRY(CheckLease());
  return exists;
}

uint64_t Router::EstimateRows(hidb::SpaceId space) {
  const SpaceMap::Home home = spaces_.Locate(space);
  const bool is_here = home.group == 0 && home.shards == nullptr;
  return is_here ? first_.EstimateRows(space) : Statistics(space).row_count;
}

hidb::SpaceStatistics Router::Statistics(hidb::SpaceId space) {
  const SpaceMap::Home home = spaces_.Locate(space);
  if (home.group == 0 && home.shards == nullptr) return first_.Statistics(space);
  return statistics_->Find(space, [&] { return SumStatistics(space); });
}

std::vector<hidb::GroupStatistics> Router::StatisticsByGroup(hidb::SpaceId space) {
  std::vector<hidb::GroupStatistics> parts;
  for (const hidb::GroupId group : GroupsWithRows(spaces_, space)) {
    const Result<hidb::StorageService*> service = group == 0 ? &first_ : gate_->Find(group);
    if (service.ok()) parts.push_back({group, (*service)->Statistics(space)});
  }
  return parts;
}

Status Router::MakeSegments(const std::shared_ptr<const hidb::TableLayout>& table) {
  return OnEach(GroupsWithRows(spaces_, table->space), [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(group));
    return service->MakeSegments(table);
  });
}

std::vector<hidb::SegmentState> Router::ListSegments(hidb::SpaceId table) {
  std::vector<hidb::SegmentState> segments;
  for (const hidb::GroupId group : GroupsWithRows(spaces_, table)) {
    const Result<hidb::StorageService*> service = ReachGroup(group);
    if (!service.ok()) continue;
    std::ranges::move((*service)->ListSegments(table), std::back_inserter(segments));
  }
  return segments;
}

// --- transactions

TxnId Router::BeginTransaction(uint64_t owner) {
  const TxnId txn = first_.BeginTransaction(owner);
  // Else group 0 is out of reach, and all calls for the transaction fail there.
  if (txn.valid()) transactions_->Begin(txn, owner);
  return txn;
}

hidb::OpenTransactions Router::ListOpenTransactions() { return first_.ListOpenTransactions(); }

Status Router::KeepOutcome(TxnId id) {
  HELIOS_TRY(first_.KeepOutcome(id));
  if (Transaction* const txn = transactions_->Find(id); txn != nullptr)
    txn->is_decided_in_first = true;
  return Status::Ok();
}

Result<hidb::TransactionOutcome> Router::OutcomeOf(TxnId txn) { return first_.OutcomeOf(txn); }

hidb::PreparedTransactions& Router::prepared() { return *prepared_; }

hidb::GroupTransactions& Router::across_groups() { return first_.across_groups(); }

// --- loads

bool Router::takes_loads() const { return hidb::FindBulkLoader(first_) != nullptr; }

// Only group 0 takes loads.
Status Router::MaterializeRows(hidb::SpaceId table, const std::function<bool()>& stop) {
  return hidb::FindBulkLoader(first_)->MaterializeRows(table, stop);
}

Result<std::unique_ptr<hidb::BulkLoad>> Router::BeginBulkLoad(
    const hidb::BulkLoadRequest& request) {
  const SpaceMap::Home home = spaces_.Locate(request.space);
  // Null: the rows go through the write set.
  if (home.group != 0 || home.shards != nullptr) return std::unique_ptr<hidb::BulkLoad>();
  // Group 0 would stage what is buffered, and take the rows of other groups for its own.
  if (request.writes->bytes() > 0) HELIOS_TRY(StageWrites(request.txn, request.writes));
  hidb::BulkLoader* const loader = hidb::FindBulkLoader(first_);
  HELIOS_CHECK(loader != nullptr);
  return loader->BeginBulkLoad(request);
}

// --- identifiers, the catalog, replication

Result<uint64_t> Router::AllocateRowIds(hidb::SpaceId space, uint64_t count) {
  const SpaceMap::Home home = spaces_.Locate(space);
  if (home.shards != nullptr) return AllocateSharded(space, count);
  if (home.group == 0) return first_.AllocateRowIds(space, count);
  return row_ids_->Take(space, count, [&](uint64_t more) -> Result<uint64_t> {
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(home.group));
    return service->AllocateRowIds(space, more);
  });
}

// Rows with new ids may be committed in any group, and the ids must not come again after a crash.
// Group 0 ensures that for values of sequences. So it counts the rows by a sequence that has the
// number of their space. A value is the last id of a block.
Result<uint64_t> Router::AllocateSharded(hidb::SpaceId space, uint64_t count) {
  return row_ids_->Take(space, count, [&](uint64_t more) -> Result<uint64_t> {
    const auto block = static_cast<int64_t>(more);
    HELIOS_TRY(
        const int64_t last,
        first_.NextSequenceValue(space, {.start = block, .increment = block, .name = "rows"}));
    return static_cast<uint64_t>(last) - more + 1;
  });
}

Result<uint32_t> Router::AllocateOids(uint32_t count) { return first_.AllocateOids(count); }

Result<int64_t> Router::NextSequenceValue(hidb::SpaceId sequence,
                                          const hidb::SequenceOptions& options) {
  return first_.NextSequenceValue(sequence, options);
}

Result<hidb::SequenceRange> Router::TakeSequenceValues(hidb::SpaceId sequence,
                                                       const hidb::SequenceOptions& options,
                                                       uint32_t count) {
  return first_.TakeSequenceValues(sequence, options, count);
}

Status Router::SetSequence(hidb::SpaceId sequence, const hidb::SequenceState& state) {
  return first_.SetSequence(sequence, state);
}

Result<hidb::SequenceState> Router::ReadSequence(hidb::SpaceId sequence,
                                                 const hidb::SequenceOptions& options) {
  return first_.ReadSequence(sequence, options);
}

Result<std::vector<hidb::CatalogRecord>> Router::LoadCatalog() { return first_.LoadCatalog(); }

uint64_t Router::CatalogVersion() { return first_.CatalogVersion(); }

bool Router::is_follower() const { return first_.is_follower(); }

hidb::ReplicationState Router::Replication() { return first_.Replication(); }

}  // namespace helios::router
