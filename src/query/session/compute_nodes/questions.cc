#include "query/session/compute_nodes/questions.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <set>

#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/session_state.h"

namespace helios::compute::question {
namespace {

// Below the number of the server, in the id of a slow statement.
constexpr int kSlowIdBits = 40;

}  // namespace

std::vector<ServerRow> Answer(EngineCore& core, List<ServerRow>) {
  const auto session_count = std::ranges::count_if(
      core.sessions.Activities(), [](const Activity& session) { return !session.user.empty(); });
  return {{.server = core.coordinator->server(),
           .address = core.options.coordinator.own_address,
           .version = core.options.coordinator.own_version,
           .start_unix_us = core.start_unix_us,
           .session_count = static_cast<uint64_t>(session_count),
           .statement_count = core.statements.load()}};
}

std::vector<Activity> Answer(EngineCore& core, List<Activity>) {
  return core.sessions.Activities();
}

std::vector<EncryptionRow> Answer(EngineCore& core, List<EncryptionRow>) {
  std::vector<EncryptionRow> rows;
  for (const Activity& session : core.sessions.Activities()) {
    if (session.user.empty()) continue;
    const sys::Encryption& encryption = session.encryption;
    rows.push_back({.process_id = session.process_id,
                    .role = session.role,
                    .version = std::string(encryption.version),
                    .cipher = std::string(encryption.cipher),
                    .key_bits = encryption.key_bits});
    if (encryption.client == nullptr || !encryption.client->problem.empty()) continue;
    rows.back().subject = encryption.client->subject;
    rows.back().issuer = encryption.client->issuer;
  }
  return rows;
}

std::vector<ProgressRow> Answer(EngineCore& core, List<ProgressRow>) {
  std::vector<ProgressRow> rows;
  for (const Activity& session : core.sessions.Activities()) {
    if (session.progress == nullptr) continue;
    rows.push_back({session.process_id, session.role, session.progress->Read(core.storage)});
  }
  return rows;
}

std::vector<IndexBuildRow> Answer(EngineCore& core, List<IndexBuildRow>) {
  const std::vector<Activity> sessions = core.sessions.Activities();
  std::vector<IndexBuildRow> rows;
  for (const IndexBuilds::Build& build : core.index_builds.List()) {
    const auto builder = std::ranges::find(sessions, build.process_id, &Activity::process_id);
    if (builder == sessions.end()) continue;  // It has ended meanwhile.
    rows.push_back({.process_id = build.process_id,
                    .database_oid = builder->database_oid,
                    .database = builder->database,
                    .table = build.table,
                    .index = build.index,
                    .command = std::string(build.command),
                    .phase = std::string(build.phase),
                    .row_count = build.row_count,
                    .done_count = build.done_count});
  }
  return rows;
}

std::vector<StatementRow> Answer(EngineCore& core, List<StatementRow>) {
  std::vector<StatementRow> rows;
  for (const auto& totals : core.statement_statistics->List()) {
    const StatementTotals::Sums sums = totals->Read();
    if (sums.call_count > 0) rows.push_back({totals->key(), totals->text(), sums});
  }
  return rows;
}

std::vector<StatementStatistics::Facts> Answer(EngineCore& core, List<StatementStatistics::Facts>) {
  return {core.statement_statistics->facts()};
}

std::vector<SlowStatement> Answer(EngineCore& core, List<SlowStatement>) {
  std::vector<SlowStatement> runs = core.statement_statistics->ListSlow();
  for (SlowStatement& run : runs) run.id += uint64_t{core.coordinator->server()} << kSlowIdBits;
  return runs;
}

Oid Answer(EngineCore& core, const RoleOf& question) {
  return core.sessions.RoleOf(question.process_id);
}

bool Answer(EngineCore& core, const Signal& question) {
  return question.terminates ? core.sessions.TerminateByPid(question.process_id)
                             : core.sessions.CancelByPid(question.process_id);
}

sessions::Nothing Answer(EngineCore& core, const CancelWithKey& question) {
  core.sessions.Cancel(question.process_id, question.secret_key);
  return {};
}

sessions::Nothing Answer(EngineCore& core, const TerminateIn& question) {
  core.sessions.TerminateIn(question.database, question.except);
  return {};
}

sessions::Nothing Answer(EngineCore& core, const Notify& question) {
  core.sessions.Deliver(question.database, question.notifications);
  return {};
}

sessions::Nothing Answer(EngineCore& core, const EndListeners& question) {
  const auto listens = [&question](SessionState& session) {
    if (session.database_oid() != question.database) return false;
    const std::set<std::string> own = session.inbox().channels();
    return std::ranges::any_of(question.channels,
                               [&own](const std::string& name) { return own.contains(name); });
  };
  core.sessions.TerminateIf(
      listens, Error(ErrorCode::kCrashShutdown)
                   .Message("terminating connection because it may have missed a notification")
                   .Detail("A server was lost while a transaction that notifies was committing.")
                   .Hint("Connect and listen again, and then look at the data."));
  return {};
}

Result<Timestamp> Answer(EngineCore& core, const FindSnapshot& question) {
  HELIOS_TRY(const std::shared_ptr<hidb::SnapshotLease> lease,
             core.exported_snapshots.Find(question.name, question.database));
  return lease->timestamp();
}

sessions::Nothing Answer(EngineCore& core, const ResetStatements& question) {
  core.statement_statistics->Reset(question.wanted, question.unix_us);
  return {};
}

std::vector<DatabaseSums> Answer(EngineCore& core, const CountDatabases& question) {
  const std::vector<Activity> sessions = core.sessions.Activities();
  std::vector<DatabaseSums> rows;
  for (const Oid oid : question.databases) {
    const std::shared_ptr<const DatabaseCounts> counts = core.databases.CountsOf(oid);
    const auto backends = std::ranges::count(sessions, oid, &Activity::database_oid);
    rows.push_back({.oid = oid,
                    .backends = static_cast<uint64_t>(backends),
                    .commits = counts->commits,
                    .rollbacks = counts->rollbacks,
                    .deadlocks = counts->deadlocks,
                    .sessions = counts->sessions,
                    .returned_rows = counts->returned_rows,
                    .inserted_rows = counts->inserted_rows,
                    .updated_rows = counts->updated_rows,
                    .deleted_rows = counts->deleted_rows});
  }
  return rows;
}

std::vector<RelationSums> Answer(EngineCore& core, const CountRelations& question) {
  std::vector<RelationSums> rows;
  for (const auto& [oid, counts] : core.usage.List(question.database, question.relation)) {
    rows.push_back({.oid = oid,
                    .whole_scans = counts->whole_scans,
                    .key_scans = counts->key_scans,
                    .inserted = counts->inserted,
                    .updated = counts->updated,
                    .deleted = counts->deleted});
  }
  return rows;
}

// Plans that are kept, and sessions, count on into the same numbers.
sessions::Nothing Answer(EngineCore& core, const ResetCounts& question) {
  for (const auto& [oid, counts] : core.usage.List(question.database, question.relation)) {
    for (std::atomic<uint64_t>* count : {&counts->whole_scans, &counts->key_scans,
                                         &counts->inserted, &counts->updated, &counts->deleted}) {
      count->store(0, std::memory_order_relaxed);
    }
  }
  if (question.relation.has_value()) return {};
  const std::shared_ptr<DatabaseCounts> counts = core.databases.CountsOf(question.database);
  for (std::atomic<uint64_t>* count :
       {&counts->commits, &counts->rollbacks, &counts->deadlocks, &counts->sessions,
        &counts->returned_rows, &counts->inserted_rows, &counts->updated_rows,
        &counts->deleted_rows}) {
    count->store(0, std::memory_order_relaxed);
  }
  return {};
}

sessions::Nothing Answer(EngineCore& core, const ForgetCounts& question) {
  core.databases.ForgetCounts(question.database);
  core.usage.Forget(question.database);
  return {};
}

std::vector<SubscriptionActivity> Answer(EngineCore& core, List<SubscriptionActivity>) {
  return core.subscriptions->List();
}

sessions::Nothing Answer(EngineCore& core, const ResetSubscription& question) {
  core.subscriptions->ResetCounts(question.subscription, core.clock.UnixMicros());
  return {};
}

Result<std::string> AnswerBytes(EngineCore& core, std::string_view question) {
  HELIOS_TRY(const Any any, sessions::Decode<Any>(question));
  return std::visit(
      [&core]<typename Question>(const Question& one) -> Result<std::string> {
        const Result<typename Question::Reply> reply = Answer(core, one);
        HELIOS_TRY(reply.status());
        return sessions::Encode(*reply);
      },
      any);
}

}  // namespace helios::compute::question
