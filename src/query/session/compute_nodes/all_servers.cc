#include "query/session/compute_nodes/all_servers.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cluster/sessions/codec.h"
#include "query/session/compute_nodes/questions.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/subscriptions/board.h"

namespace helios::compute {
namespace {

// The replies of this server and of all that are not silent.
template <typename Question>
Result<std::vector<typename Question::Reply>> AskAll(EngineCore& core, const Question& question) {
  using Reply = typename Question::Reply;
  std::vector<Reply> replies;
  replies.push_back(question::Answer(core, question));
  if (core.coordinator->is_alone()) return replies;
  HELIOS_TRY(const std::vector<Result<std::string>> answers,
             core.coordinator->AskOthers(sessions::Encode(question::Any(question)), std::nullopt));
  for (const Result<std::string>& answer : answers) {
    if (answer.status().Is(ErrorCode::kConnectionFailure)) continue;
    HELIOS_TRY(answer.status());
    HELIOS_TRY(Reply reply, sessions::Decode<Reply>(*answer));
    replies.push_back(std::move(reply));
  }
  return replies;
}

// The rows of all replies.
template <typename Question>
Result<typename Question::Reply> Gather(EngineCore& core, const Question& question) {
  HELIOS_TRY(std::vector<typename Question::Reply> replies, AskAll(core, question));
  typename Question::Reply rows = std::move(replies.front());
  for (size_t index = 1; index < replies.size(); ++index) {
    std::ranges::move(replies[index], std::back_inserter(rows));
  }
  return rows;
}

template <typename Row>
Result<std::vector<Row>> GatherByProcess(EngineCore& core) {
  HELIOS_TRY(std::vector<Row> rows, Gather(core, question::List<Row>()));
  std::ranges::stable_sort(rows, {}, &Row::process_id);
  return rows;
}

// The reply of the server of a process. If there is no such server, this one replies: it does not
// know the process either.
template <typename Question>
Result<typename Question::Reply> AskServerOf(EngineCore& core, int32_t process_id,
                                             const Question& question) {
  const uint32_t server = ServerOfProcess(process_id);
  if (server == core.coordinator->server() || core.coordinator->is_alone())
    return question::Answer(core, question);
  HELIOS_TRY(const std::vector<Result<std::string>> answers,
             core.coordinator->AskOthers(sessions::Encode(question::Any(question)), server));
  if (answers.empty()) return question::Answer(core, question);
  HELIOS_TRY(answers.front().status());
  return sessions::Decode<typename Question::Reply>(*answers.front());
}

void Add(const StatementTotals::Sums& more, StatementTotals::Sums* sums) {
  sums->call_count += more.call_count;
  sums->row_count += more.row_count;
  sums->total_us += more.total_us;
  sums->shortest_us = std::min(sums->shortest_us, more.shortest_us);
  sums->longest_us = std::max(sums->longest_us, more.longest_us);
  sums->squares += more.squares;
}

}  // namespace

// --- who is there

Result<std::vector<ServerRow>> ListServers(EngineCore& core) {
  HELIOS_TRY(std::vector<ServerRow> rows, Gather(core, question::List<ServerRow>()));
  std::ranges::sort(rows, {}, &ServerRow::server);
  return rows;
}

Result<std::vector<Activity>> ListActivities(EngineCore& core) {
  return GatherByProcess<Activity>(core);
}

Result<std::vector<EncryptionRow>> ListEncryptions(EngineCore& core) {
  return GatherByProcess<EncryptionRow>(core);
}

Result<std::vector<ProgressRow>> ListProgress(EngineCore& core) {
  return GatherByProcess<ProgressRow>(core);
}

Result<std::vector<IndexBuildRow>> ListIndexBuilds(EngineCore& core) {
  return GatherByProcess<IndexBuildRow>(core);
}

Result<std::vector<SubscriptionActivity>> ListSubscriptionActivities(EngineCore& core) {
  return Gather(core, question::List<SubscriptionActivity>());
}

Status ResetSubscriptionCounts(EngineCore& core, Oid subscription) {
  return AskAll(core, question::ResetSubscription{subscription}).status();
}

// --- signals

Result<Oid> FindRoleOfSession(EngineCore& core, int32_t process_id) {
  return AskServerOf(core, process_id, question::RoleOf{process_id});
}

Result<bool> CancelSession(EngineCore& core, int32_t process_id) {
  return AskServerOf(core, process_id, question::Signal{process_id, /*terminates=*/false});
}

Result<bool> TerminateSession(EngineCore& core, int32_t process_id) {
  return AskServerOf(core, process_id, question::Signal{process_id, /*terminates=*/true});
}

Status CancelWithKey(EngineCore& core, int32_t process_id, uint32_t secret_key) {
  return AskServerOf(core, process_id, question::CancelWithKey{process_id, secret_key}).status();
}

Status TerminateSessionsIn(EngineCore& core, Oid database, int32_t except) {
  return AskAll(core, question::TerminateIn{database, except}).status();
}

Result<std::shared_ptr<hidb::SnapshotLease>> FindExportedSnapshot(EngineCore& core,
                                                                  const std::string& name,
                                                                  Oid database) {
  const int32_t exporter = ExportedSnapshots::ExporterOf(name);
  if (ServerOfProcess(exporter) != core.coordinator->server()) {
    HELIOS_TRY(const Timestamp timestamp,
               AskServerOf(core, exporter, question::FindSnapshot{name, database}));
    HELIOS_TRY(std::shared_ptr<hidb::SnapshotLease> lease,
               core.coordinator->HoldSnapshot(timestamp));
    if (lease != nullptr) return lease;
  }
  return core.exported_snapshots.Find(name, database);
}

// --- statistics

Result<std::vector<StatementRow>> SumStatements(EngineCore& core) {
  HELIOS_TRY(std::vector<StatementRow> rows, Gather(core, question::List<StatementRow>()));
  std::ranges::stable_sort(rows, {}, &StatementRow::key);
  std::vector<StatementRow> summed;
  for (StatementRow& row : rows) {
    if (!summed.empty() && summed.back().key == row.key) {
      Add(row.sums, &summed.back().sums);
    } else {
      summed.push_back(std::move(row));
    }
  }
  return summed;
}

Result<StatementStatistics::Facts> SumStatementFacts(EngineCore& core) {
  using Facts = StatementStatistics::Facts;
  HELIOS_TRY(const std::vector<Facts> all, Gather(core, question::List<Facts>()));
  Facts sums;
  for (const Facts& facts : all) {
    sums.round_count += facts.round_count;
    sums.dropped_count += facts.dropped_count;
    sums.reset_unix_us = std::max(sums.reset_unix_us, facts.reset_unix_us);
  }
  return sums;
}

Result<std::vector<SlowStatement>> ListSlowStatements(EngineCore& core) {
  return Gather(core, question::List<SlowStatement>());
}

Status ResetStatements(EngineCore& core, const StatementKey& wanted) {
  return AskAll(core, question::ResetStatements{wanted, core.clock.UnixMicros()}).status();
}

Result<std::map<Oid, DatabaseSums>> SumDatabaseCounts(EngineCore& core,
                                                      std::vector<Oid> databases) {
  HELIOS_TRY(const std::vector<DatabaseSums> rows,
             Gather(core, question::CountDatabases{std::move(databases)}));
  std::map<Oid, DatabaseSums> all;
  for (const DatabaseSums& row : rows) {
    DatabaseSums& sums = all[row.oid];
    sums.oid = row.oid;
    for (const auto count :
         {&DatabaseSums::backends, &DatabaseSums::commits, &DatabaseSums::rollbacks,
          &DatabaseSums::deadlocks, &DatabaseSums::sessions, &DatabaseSums::returned_rows,
          &DatabaseSums::inserted_rows, &DatabaseSums::updated_rows, &DatabaseSums::deleted_rows}) {
      sums.*count += row.*count;
    }
  }
  return all;
}

Result<std::map<Oid, RelationSums>> SumRelationCounts(EngineCore& core, Oid database,
                                                      std::optional<Oid> relation) {
  HELIOS_TRY(const std::vector<RelationSums> rows,
             Gather(core, question::CountRelations{database, relation}));
  std::map<Oid, RelationSums> all;
  for (const RelationSums& row : rows) {
    RelationSums& sums = all[row.oid];
    sums.oid = row.oid;
    for (const auto count :
         {&RelationSums::whole_scans, &RelationSums::key_scans, &RelationSums::inserted,
          &RelationSums::updated, &RelationSums::deleted}) {
      sums.*count += row.*count;
    }
  }
  return all;
}

Status ResetCounts(EngineCore& core, Oid database, std::optional<Oid> relation) {
  return AskAll(core, question::ResetCounts{database, relation}).status();
}

void ForgetCounts(EngineCore& core, Oid database) {
  // What stays after an error takes a little memory, and shows nowhere.
  (void)AskAll(core, question::ForgetCounts{database}).ok();
}

Result<bool> AllReadFormat5(EngineCore& core) {
  Status status = AskAll(core, question::ConfirmFormat5()).status();
  if (status.Is(ErrorCode::kProtocolViolation)) return false;
  HELIOS_TRY(std::move(status));
  return true;
}

}  // namespace helios::compute
