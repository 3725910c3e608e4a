// What one compute node asks the others (docs/formats/session-coordinator.md). Each question names
// its `Reply`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "cluster/sessions/codec.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "query/exec/progress.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/engine_core.h"
#include "query/session/monitoring/statement_statistics.h"
#include "query/session/session.h"
#include "query/session/subscriptions/board.h"

namespace helios::exec {

auto Fields(sessions::Is<Progress::Step> auto& it) {
  return std::tie(it.parent, it.name, it.detail, it.estimated_rows, it.row_count, it.share_done);
}

}  // namespace helios::exec

namespace helios::compute {

// --- what they consist of

auto Fields(sessions::Is<ServerRow> auto& it) {
  return std::tie(it.server, it.address, it.version, it.start_unix_us, it.session_count,
                  it.statement_count);
}
auto Fields(sessions::Is<Activity> auto& it) {
  return std::tie(it.process_id, it.role, it.user, it.database_oid, it.database, it.client_host,
                  it.client_port, it.application_name, it.start_us, it.transaction_us, it.query_us,
                  it.state_us, it.state, it.query);
}
auto Fields(sessions::Is<EncryptionRow> auto& it) {
  return std::tie(it.process_id, it.role, it.version, it.cipher, it.key_bits, it.subject,
                  it.issuer);
}
auto Fields(sessions::Is<ProgressRow> auto& it) {
  return std::tie(it.process_id, it.role, it.steps);
}
auto Fields(sessions::Is<IndexBuildRow> auto& it) {
  return std::tie(it.process_id, it.database_oid, it.database, it.table, it.index, it.command,
                  it.phase, it.row_count, it.done_count);
}
auto Fields(sessions::Is<Notification> auto& it) {
  return std::tie(it.sender_pid, it.channel, it.payload);
}
auto Fields(sessions::Is<StatementKey> auto& it) {
  return std::tie(it.role, it.database, it.shape_id, it.is_top_level);
}
auto Fields(sessions::Is<StatementTotals::Sums> auto& it) {
  return std::tie(it.call_count, it.row_count, it.total_us, it.shortest_us, it.longest_us,
                  it.squares);
}
auto Fields(sessions::Is<StatementRow> auto& it) { return std::tie(it.key, it.text, it.sums); }
auto Fields(sessions::Is<StatementStatistics::Facts> auto& it) {
  return std::tie(it.round_count, it.dropped_count, it.reset_unix_us);
}
auto Fields(sessions::Is<SlowStatement> auto& it) {
  return std::tie(it.id, it.process_id, it.key, it.start_unix_us, it.duration_us, it.row_count,
                  it.sqlstate, it.text);
}
auto Fields(sessions::Is<DatabaseSums> auto& it) {
  return std::tie(it.oid, it.backends, it.commits, it.rollbacks, it.deadlocks, it.sessions,
                  it.returned_rows, it.inserted_rows, it.updated_rows, it.deleted_rows);
}
auto Fields(sessions::Is<RelationSums> auto& it) {
  return std::tie(it.oid, it.whole_scans, it.key_scans, it.inserted, it.updated, it.deleted);
}
auto Fields(sessions::Is<SubscriptionWorker> auto& it) {
  return std::tie(it.process_id, it.table, it.received_lsn, it.send_us, it.receipt_us,
                  it.reported_lsn, it.reported_us, it.copied_rows);
}
auto Fields(sessions::Is<SubscriptionActivity> auto& it) {
  return std::tie(it.subscription, it.workers, it.apply_error_count, it.sync_error_count,
                  it.reset_us, it.error_sqlstate, it.error_message, it.error_table, it.error_lsn);
}

namespace question {

// Asks for all rows of one kind.
template <typename Row>
struct List {
  using Reply = std::vector<Row>;
};

// A server of an older format does not know the question.
struct ConfirmFormat5 {
  using Reply = sessions::Nothing;
};

struct RoleOf {
  using Reply = Oid;
  int32_t process_id = 0;
};
auto Fields(sessions::Is<RoleOf> auto& it) { return std::tie(it.process_id); }

struct Signal {
  using Reply = bool;
  int32_t process_id = 0;
  bool terminates = false;
};
auto Fields(sessions::Is<Signal> auto& it) { return std::tie(it.process_id, it.terminates); }

struct CancelWithKey {
  using Reply = sessions::Nothing;
  int32_t process_id = 0;
  uint32_t secret_key = 0;
};
auto Fields(sessions::Is<CancelWithKey> auto& it) { return std::tie(it.process_id, it.secret_key); }

struct TerminateIn {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
  int32_t except = 0;
};
auto Fields(sessions::Is<TerminateIn> auto& it) { return std::tie(it.database, it.except); }

struct Notify {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
  std::vector<Notification> notifications;
};
auto Fields(sessions::Is<Notify> auto& it) { return std::tie(it.database, it.notifications); }

// NotifyingCommit::Doubt.
struct EndListeners {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
  std::vector<std::string> channels;
};
auto Fields(sessions::Is<EndListeners> auto& it) { return std::tie(it.database, it.channels); }

struct FindSnapshot {
  using Reply = Timestamp;
  std::string name;
  Oid database = kInvalidOid;
};
auto Fields(sessions::Is<FindSnapshot> auto& it) { return std::tie(it.name, it.database); }

struct ResetStatements {
  using Reply = sessions::Nothing;
  StatementKey wanted;
  int64_t unix_us = 0;
};
auto Fields(sessions::Is<ResetStatements> auto& it) { return std::tie(it.wanted, it.unix_us); }

struct CountDatabases {
  using Reply = std::vector<DatabaseSums>;
  std::vector<Oid> databases;
};
auto Fields(sessions::Is<CountDatabases> auto& it) { return std::tie(it.databases); }

struct CountRelations {
  using Reply = std::vector<RelationSums>;
  Oid database = kInvalidOid;
  std::optional<Oid> relation;
};
auto Fields(sessions::Is<CountRelations> auto& it) { return std::tie(it.database, it.relation); }

struct ResetCounts {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
  std::optional<Oid> relation;
};
auto Fields(sessions::Is<ResetCounts> auto& it) { return std::tie(it.database, it.relation); }

struct ForgetCounts {
  using Reply = sessions::Nothing;
  Oid database = kInvalidOid;
};
auto Fields(sessions::Is<ForgetCounts> auto& it) { return std::tie(it.database); }

struct ResetSubscription {
  using Reply = sessions::Nothing;
  Oid subscription = kInvalidOid;
};
auto Fields(sessions::Is<ResetSubscription> auto& it) { return std::tie(it.subscription); }

// The position is the number on the wire: new ones come last.
using Any = std::variant<List<ServerRow>, List<Activity>, List<EncryptionRow>, List<ProgressRow>,
                         List<IndexBuildRow>, List<StatementRow>, List<StatementStatistics::Facts>,
                         List<SlowStatement>, RoleOf, Signal, CancelWithKey, TerminateIn, Notify,
                         EndListeners, FindSnapshot, ResetStatements, CountDatabases,
                         CountRelations, ResetCounts, ForgetCounts, List<SubscriptionActivity>,
                         ResetSubscription, ConfirmFormat5>;

// This server's reply. Waits for no other compute node.
std::vector<ServerRow> Answer(EngineCore& core, List<ServerRow>);
std::vector<Activity> Answer(EngineCore& core, List<Activity>);
std::vector<EncryptionRow> Answer(EngineCore& core, List<EncryptionRow>);
std::vector<ProgressRow> Answer(EngineCore& core, List<ProgressRow>);
std::vector<IndexBuildRow> Answer(EngineCore& core, List<IndexBuildRow>);
std::vector<StatementRow> Answer(EngineCore& core, List<StatementRow>);
std::vector<StatementStatistics::Facts> Answer(EngineCore& core, List<StatementStatistics::Facts>);
std::vector<SlowStatement> Answer(EngineCore& core, List<SlowStatement>);
inline sessions::Nothing Answer(EngineCore&, ConfirmFormat5) { return {}; }
Oid Answer(EngineCore& core, const RoleOf& question);
bool Answer(EngineCore& core, const Signal& question);
sessions::Nothing Answer(EngineCore& core, const CancelWithKey& question);
sessions::Nothing Answer(EngineCore& core, const TerminateIn& question);
sessions::Nothing Answer(EngineCore& core, const Notify& question);
sessions::Nothing Answer(EngineCore& core, const EndListeners& question);
Result<Timestamp> Answer(EngineCore& core, const FindSnapshot& question);
sessions::Nothing Answer(EngineCore& core, const ResetStatements& question);
std::vector<DatabaseSums> Answer(EngineCore& core, const CountDatabases& question);
std::vector<RelationSums> Answer(EngineCore& core, const CountRelations& question);
sessions::Nothing Answer(EngineCore& core, const ResetCounts& question);
sessions::Nothing Answer(EngineCore& core, const ForgetCounts& question);
std::vector<SubscriptionActivity> Answer(EngineCore& core, List<SubscriptionActivity>);
sessions::Nothing Answer(EngineCore& core, const ResetSubscription& question);
// The same in bytes. 08P01 when they are no question.
Result<std::string> AnswerBytes(EngineCore& core, std::string_view question);

}  // namespace question
}  // namespace helios::compute
