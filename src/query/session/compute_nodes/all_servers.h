// What sessions see of, and do to, the sessions of all compute nodes. A server that is silent for
// the time of its lease is left out of lists and sums.
//
// Thread safety: all calls, from any thread. Errors: 57P01 when this server has lost the
// coordinator.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "query/exec/progress.h"
#include "query/session/engine_core.h"
#include "query/session/monitoring/statement_statistics.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// --- who is there

struct ServerRow {
  uint32_t server = 0;
  std::string address;  // Empty: it takes no clients.
  std::string version;
  int64_t start_unix_us = 0;  // Of its engine.
  uint64_t session_count = 0;
  uint64_t statement_count = 0;
};
Result<std::vector<ServerRow>> ListServers(EngineCore& core);
// Whether all of them read data format 5.
Result<bool> AllReadFormat5(EngineCore& core);

// By process id. Those of other servers lack `encryption` and `progress`.
Result<std::vector<Activity>> ListActivities(EngineCore& core);

// Of a client's connection. Empty texts: it has no such thing.
struct EncryptionRow {
  int32_t process_id = 0;
  Oid role = kInvalidOid;
  std::string version;
  std::string cipher;
  int32_t key_bits = 0;
  std::optional<std::string> subject;
  std::string issuer;
};
Result<std::vector<EncryptionRow>> ListEncryptions(EngineCore& core);

// Of a plan that runs.
struct ProgressRow {
  int32_t process_id = 0;
  Oid role = kInvalidOid;
  std::vector<exec::Progress::Step> steps;
};
Result<std::vector<ProgressRow>> ListProgress(EngineCore& core);

// IndexBuilds::Build, and the database of its session.
struct IndexBuildRow {
  int32_t process_id = 0;
  Oid database_oid = kInvalidOid;
  std::string database;
  Oid table = kInvalidOid;
  Oid index = kInvalidOid;
  std::string command;
  std::string phase;
  uint64_t row_count = 0;
  uint64_t done_count = 0;
};
Result<std::vector<IndexBuildRow>> ListIndexBuilds(EngineCore& core);

// --- signals, as those of SessionRegistry. 08006 when the session's server is silent.

Result<Oid> FindRoleOfSession(EngineCore& core, int32_t process_id);
Result<bool> CancelSession(EngineCore& core, int32_t process_id);
Result<bool> TerminateSession(EngineCore& core, int32_t process_id);
Status CancelWithKey(EngineCore& core, int32_t process_id, uint32_t secret_key);
// Passes over silent servers.
Status TerminateSessionsIn(EngineCore& core, Oid database, int32_t except);

// As ExportedSnapshots::Find.
Result<std::shared_ptr<hidb::SnapshotLease>> FindExportedSnapshot(EngineCore& core,
                                                                  const std::string& name,
                                                                  Oid database);

// --- statistics

struct StatementRow {
  StatementKey key;
  std::string text;
  StatementTotals::Sums sums;
};
// One row for each key that has run.
Result<std::vector<StatementRow>> SumStatements(EngineCore& core);
// The time is that of the latest reset or start.
Result<StatementStatistics::Facts> SumStatementFacts(EngineCore& core);
// The upper bits of their ids are the numbers of their servers.
Result<std::vector<SlowStatement>> ListSlowStatements(EngineCore& core);
// As StatementStatistics::Reset.
Status ResetStatements(EngineCore& core, const StatementKey& wanted);

// DatabaseCounts, and the sessions that there are now.
struct DatabaseSums {
  Oid oid = kInvalidOid;
  uint64_t backends = 0, commits = 0, rollbacks = 0, deadlocks = 0, sessions = 0;
  uint64_t returned_rows = 0, inserted_rows = 0, updated_rows = 0, deleted_rows = 0;
};
// Has each of `databases`.
Result<std::map<Oid, DatabaseSums>> SumDatabaseCounts(EngineCore& core, std::vector<Oid> databases);

// RelationCounts.
struct RelationSums {
  Oid oid = kInvalidOid;
  uint64_t whole_scans = 0, key_scans = 0, inserted = 0, updated = 0, deleted = 0;
};
// Of one relation, or without it, of all that something was counted for.
Result<std::map<Oid, RelationSums>> SumRelationCounts(EngineCore& core, Oid database,
                                                      std::optional<Oid> relation);
// Those of one relation, or without it, those of the database and of all in it.
Status ResetCounts(EngineCore& core, Oid database, std::optional<Oid> relation);
// The database is gone.
void ForgetCounts(EngineCore& core, Oid database);

}  // namespace helios::compute
