// A move is a series of transactions:
// 1. One enters the new map into the catalog, beside the old one.
// 2. Each of the next ones takes some rows along, until a pass through the old groups finds none.
// 3. The last one makes the new map the only one.
//
// The first and the last have the table for themselves. So each transaction of others works by one
// map, whichever server runs it. No lock outlasts a transaction: each step looks at the catalog
// anew, and others may change the table, or work on the same move, in between.
#include "query/ddl/sharding/shard_moves.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/canceled.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/shards.h"
#include "common/sys/clock.h"
#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "query/ddl/ddl_editor.h"
#include "query/exec/row_mover.h"
#include "query/session/access/name_resolution.h"
#include "query/session/acting_as.h"
#include "query/session/session_parts.h"
#include "query/sql/plan/plan.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/planner.h"
#include "query/sql/stored/shard_key.h"
#include "storage_api/shards.h"

namespace helios::compute {
namespace {

using Mode = hidb::TableLockMode;
using TablePtr = std::shared_ptr<const catalog::Table>;

// So long others wait behind the request for the whole table. It doubles from try to try.
constexpr int64_t kFirstQueueMicros = 50'000;
constexpr int64_t kQueueMicrosMax = 800'000;
// So long a step is tried again while a group is away, or elects a leader.
constexpr int64_t kPatienceMicros = 10 * sys::kMicrosPerSecond;
constexpr std::chrono::milliseconds kRetryInterval(100);
// Group 0 counts the row ids of a spread table. It begins so far above one that the table's group
// gives now: other compute nodes may have taken later ones.
constexpr int64_t kSpreadRowIdGap = int64_t{1} << 46;

bool MayPass(const Status& status) {
  return status.Is(ErrorCode::kSerializationFailure) || status.Is(ErrorCode::kDeadlockDetected) ||
         status.Is(ErrorCode::kConnectionFailure) ||
         status.Is(ErrorCode::kStatementCompletionUnknown);
}

// Those that lose a slot.
std::vector<exec::MoveCursor> CursorsOf(const catalog::Table& table) {
  const hidb::ShardMap shards{.groups = table.shard_groups,
                              .next_groups = table.shard_move.next_groups};
  std::set<uint32_t> groups;
  for (uint32_t number = 0; number <= UINT16_MAX; ++number) {
    const auto slot = static_cast<hidb::Slot>(number);
    const uint32_t group = shards.GroupOfSlot(slot);
    if (group != shards.NextGroupOfSlot(slot)) groups.insert(group);
  }
  std::vector<exec::MoveCursor> cursors;
  for (const uint32_t group : groups) cursors.push_back({.group = group});
  return cursors;
}

// Whether the rows stay in the one group that has all of them.
bool StaysWhole(const catalog::Table& table, const std::vector<uint32_t>& places) {
  const std::optional<uint32_t> only = catalog::OnlyGroupOf(table);
  return std::ranges::all_of(places, [only](uint32_t group) { return group == only; });
}

Result<uint64_t> MoveRows(QueryRunner& runner, const catalog::Table& table,
                          exec::MoveCursor* cursor) {
  auto plan = std::make_shared<sql::plan::Plan>();
  sql::PlannerContext planner = runner.catalog().MakePlannerContext();
  HELIOS_TRY(const sql::plan::WriteTarget* target, sql::BuildWriteTarget(table, *plan, planner));
  plan->calls_routines = planner.calls_routines;
  // Indexes may call functions.
  const ActingAs owner(runner.state(), table.owner, ActingAs::Kind::kRestricted);
  HELIOS_TRY(exec::ExecutionContext context, runner.MakeExecutionContext({}));
  return exec::MoveSomeRows(std::move(plan), *target, std::move(context), cursor);
}

// The move of one table. Thread safety: none.
class Mover {
 public:
  Mover(SessionParts& session, Oid table, std::string name, bool is_asked)
      : session_(session),
        catalog_(session.catalog()),
        oid_(table),
        name_(std::move(name)),
        is_asked_(is_asked) {}

  Status Run(const ChoosePlaces& choose) {
    while (true) {
      HELIOS_TRY(Finish());
      // Nobody has to wait where nothing is to do.
      HELIOS_TRY(TablePtr table, Lock(Mode::kAccessShare));
      HELIOS_TRY(std::optional<std::vector<uint32_t>> places, Choose(choose, *table));
      HELIOS_TRY(End(/*commit=*/true));
      if (table->shard_move.is_under_way()) continue;
      if (!places.has_value()) return Status::Ok();
      HELIOS_TRY(table, LockAlone());
      if (table->shard_move.is_under_way()) {
        HELIOS_TRY(End(/*commit=*/false));
        continue;
      }
      HELIOS_TRY(places, Choose(choose, *table));
      if (places.has_value()) HELIOS_TRY(Begin(*table, *std::move(places)));
      HELIOS_TRY(End(/*commit=*/true));
      return Finish();
    }
  }

  uint64_t moved_count() const { return moved_count_; }

 private:
  // A search through the groups that lose rows.
  struct Pass {
    // What it holds for.
    hidb::SpaceId space = 0;
    uint32_t change_count = 0;
    std::vector<exec::MoveCursor> cursors = {};  // Those that are not at their end.
    bool has_found = false;

    bool IsOf(const catalog::Table& table) const {
      return space == table.storage_id && change_count == table.shard_move.change_count;
    }
  };

  Status End(bool commit) { return session_.block().EndInProcedure(commit, /*chain=*/false); }

  Result<TablePtr> Lock(Mode mode) {
    HELIOS_TRY(catalog_.LockRelation(oid_, mode, name_));
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
    const catalog::Table* const table = snapshot->FindTable(oid_);
    HELIOS_TRY(RequireOwner(catalog_, *table));
    return TablePtr(snapshot, table);
  }

  // Whoever asks for the table after this request waits behind it. So it first lets those end who
  // have the table now, and then stands in the queue for a short time only.
  Result<TablePtr> LockAlone() {
    SessionState& state = session_.state();
    hidb::LockOptions options{.canceled = &state.canceled(), .relation = name_};
    for (int64_t queue_us = kFirstQueueMicros;;
         queue_us = std::min(2 * queue_us, kQueueMicrosMax)) {
      const std::vector<Oid> tables = TablesFromTop();
      options.timeout_us = state.settings().run().lock_timeout_us;
      for (const Oid table : tables) {
        HELIOS_TRY(state.storage().AwaitTableHolders(state.txn().id(), table,
                                                     Mode::kAccessExclusive, options));
      }
      options.timeout_us = queue_us;
      Status status;
      for (const Oid table : tables) {
        if (!status.ok()) break;
        status =
            state.storage().LockTable(state.txn().id(), table, Mode::kAccessExclusive, options);
      }
      if (status.ok()) return Lock(Mode::kAccessExclusive);
      if (!status.Is(ErrorCode::kLockNotAvailable) && !status.Is(ErrorCode::kDeadlockDetected)) {
        return status;
      }
      HELIOS_TRY(End(/*commit=*/false));
    }
  }

  // Statements lock the table that they name, which may be one that this is a partition of.
  std::vector<Oid> TablesFromTop() {
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
    std::vector<Oid> tables = {oid_};
    if (const catalog::Table* const table = snapshot->FindTable(oid_)) {
      for (const catalog::Table* above : catalog::PartitionAncestors(*snapshot, *table)) {
        tables.insert(tables.begin(), above->oid);
      }
    }
    return tables;
  }

  // None: the shards lie there already.
  Result<std::optional<std::vector<uint32_t>>> Choose(const ChoosePlaces& choose,
                                                      const catalog::Table& table) {
    HELIOS_TRY(std::vector<uint32_t> places, choose(table));
    if (places == table.shard_groups) return std::optional<std::vector<uint32_t>>();
    const bool ids_lack_slots = catalog::OnlyGroupOf(table).has_value() &&
                                table.primary_key.empty() && !sql::ShardKeyOf(table).empty();
    if (ids_lack_slots && !StaysWhole(table, places)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the rows of table \"{}\" cannot move online", name_)
          .Detail("The table lies in one group, and has a shard key but no primary key.")
          .Hint("Use ALTER TABLE ... SET (shards = ...) once.");
    }
    return std::optional(std::move(places));
  }

  Status Begin(const catalog::Table& before, std::vector<uint32_t> places) {
    DdlEditor editor(catalog_);
    auto table = editor.Copy<catalog::Table>(oid_);
    table->group = 0;
    if (is_asked_) table->options[std::string(sql::kShardsOption)] = std::to_string(places.size());
    if (StaysWhole(before, places)) {
      table->shard_groups = std::move(places);
    } else {
      if (catalog::OnlyGroupOf(before).has_value() && before.primary_key.empty() &&
          before.storage_id != 0) {
        hidb::StorageService& storage = session_.state().storage();
        HELIOS_TRY(const uint64_t given, storage.AllocateRowIds(before.storage_id, 1));
        const int64_t last = static_cast<int64_t>(given) + kSpreadRowIdGap;
        HELIOS_TRY(storage.SetSequence(
            before.storage_id, {.last_value = last, .is_called = true, .only_forward = true}));
      }
      table->shard_groups = PlacesOf(before);
      catalog::ShardMove& move = table->shard_move;
      std::set<uint32_t> all(move.past_groups.begin(), move.past_groups.end());
      all.insert(table->shard_groups.begin(), table->shard_groups.end());
      all.insert(places.begin(), places.end());
      move.past_groups.assign(all.begin(), all.end());
      move.next_groups = std::move(places);
      ++move.change_count;
    }
    editor.Put(std::move(table));
    editor.Save();
    return Status::Ok();
  }

  // Returns once no move is under way.
  Status Finish() {
    Pass pass;
    while (true) {
      HELIOS_TRY(const TablePtr table, StepPatiently(&pass));
      if (!table->shard_move.is_under_way()) return Status::Ok();
      if (!pass.cursors.empty()) continue;
      // Nobody puts rows where they are to leave, so the second pass is a check. A row that stayed
      // behind would be lost to all who look for its key.
      if (!pass.has_found) HELIOS_TRY(Settle(pass));
      pass = {};
    }
  }

  Result<TablePtr> StepPatiently(Pass* pass) {
    const sys::Clock& clock = session_.state().core().clock;
    std::optional<int64_t> deadline_us;
    while (true) {
      Pass next = *pass;
      Result<TablePtr> table = Step(&next);
      if (table.ok()) *pass = std::move(next);
      if (table.ok() || !MayPass(table.status())) return table;
      if (!deadline_us.has_value()) deadline_us = clock.MonotonicMicros() + kPatienceMicros;
      if (clock.MonotonicMicros() > *deadline_us) return table;
      // A commit that has failed has ended its transaction.
      session_.block().EnsureTransaction();
      HELIOS_TRY(End(/*commit=*/false));
      sys::Mutex mutex;
      sys::MutexLock lock(mutex);
      sys::CondVar().WaitUntil(lock, sys::DeadlineAfter(kRetryInterval));
      if (session_.state().canceled().load()) return Canceled();
    }
  }

  // One transaction that moves some rows. Returns the table as it has found it.
  Result<TablePtr> Step(Pass* pass) {
    Transaction& txn = session_.state().txn();
    txn.isolation = Isolation::kReadCommitted;
    HELIOS_TRY(const TablePtr table, Lock(Mode::kRowExclusive));
    uint64_t count = 0;
    // A materialized view may have no space.
    if (table->shard_move.is_under_way() && !pass->IsOf(*table)) {
      *pass = {table->storage_id, table->shard_move.change_count};
      if (table->storage_id != 0) pass->cursors = CursorsOf(*table);
    } else if (table->shard_move.is_under_way()) {
      txn.BeginLocking();
      HELIOS_TRY(count, MoveRows(session_.runner(), *table, &pass->cursors.back()));
      pass->has_found = pass->has_found || count > 0;
      if (pass->cursors.back().is_at_end) pass->cursors.pop_back();
    }
    HELIOS_TRY(End(/*commit=*/true));
    moved_count_ += count;
    return table;
  }

  // Ends the move, unless it is another one than that of the pass.
  Status Settle(const Pass& pass) {
    HELIOS_TRY(const TablePtr before, LockAlone());
    if (!pass.IsOf(*before)) return End(/*commit=*/false);
    {
      HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> now,
                 session_.state().storage().AcquireSnapshot(hidb::SnapshotHorizon::kStored));
      DdlEditor editor(catalog_);
      auto table = editor.Copy<catalog::Table>(oid_);
      table->shard_groups = std::exchange(table->shard_move.next_groups, {});
      table->shard_move.settled_at = now->timestamp();
      ++table->shard_move.change_count;
      editor.Put(std::move(table));
      editor.Save();
    }
    return End(/*commit=*/true);
  }

  SessionParts& session_;
  SessionCatalog& catalog_;
  const Oid oid_;
  const std::string name_;
  const bool is_asked_;
  uint64_t moved_count_ = 0;
};

}  // namespace

std::vector<uint32_t> PlacesOf(const catalog::Table& table) {
  return table.shard_groups.empty() ? std::vector{table.group} : table.shard_groups;
}

Status MoveShards(SessionParts& session, Oid oid, const ChoosePlaces& choose, bool is_asked) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
  const catalog::Table* const table = snapshot->FindTable(oid);
  if (table == nullptr) {
    return Error(ErrorCode::kUndefinedTable).Message("table with OID {} does not exist", oid);
  }
  // Before any lock: others must not make anybody wait.
  HELIOS_TRY(RequireOwner(session.catalog(), *table));
  Mover mover(session, oid, table->name, is_asked);
  HELIOS_TRY(mover.Run(choose));
  if (mover.moved_count() == 0) return Status::Ok();
  session.state().SendNotice(Notice::Severity::kNotice, "00000",
                             fmt::format("moved {} {} of \"{}\"", mover.moved_count(),
                                         mover.moved_count() == 1 ? "row" : "rows", table->name));
  return Status::Ok();
}

Status FinishMove(SessionParts& session, Oid table) {
  return MoveShards(session, table, [](const catalog::Table& now) { return now.shard_groups; });
}

Status MoveRemainingRows(QueryRunner& runner, const catalog::Table& table,
                         const std::vector<Oid>& new_indexes) {
  if (!table.shard_move.is_under_way()) return Status::Ok();
  catalog::Table before = table;
  std::erase_if(before.indexes,
                [&](Oid index) { return std::ranges::count(new_indexes, index) > 0; });
  Transaction& txn = runner.state().txn();
  txn.BeginLocking();
  const Transaction::NewestScope newest(txn);
  for (exec::MoveCursor& cursor : CursorsOf(table)) {
    while (!cursor.is_at_end) HELIOS_TRY(MoveRows(runner, before, &cursor));
  }
  return Status::Ok();
}

}  // namespace helios::compute
