#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cdc/publisher/command.h"
#include "query/session/replication_client.h"
#include "query/session/sender_progress.h"
#include "query/session/session_parts.h"

namespace helios::compute {

// What a replication connection can do beside SQL.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives it.
class ReplicationCommands {
 public:
  // 42501 unless the session's role may use slots, 53300 beyond max_wal_senders.
  static Result<std::shared_ptr<ReplicationCommands>> Open(SessionParts& session);
  // Use Open.
  explicit ReplicationCommands(SessionParts& session) : session_(session) {}

  Status Run(const publisher::Command& command, ResultSink& sink, ReplicationClient& client);
  // The snapshot that a new slot has exported lasts until the connection's next command.
  void EndExport() { exported_.reset(); }

 private:
  Status IdentifySystem(ResultSink& sink);
  Status CreateSlot(const publisher::Command& command, ResultSink& sink);
  Status CheckSnapshotAction(publisher::Command::Snapshot action);

  SessionParts& session_;
  // Shared with those who look at pg_stat_replication.
  const std::shared_ptr<SenderProgress> progress_ = std::make_shared<SenderProgress>();
  std::shared_ptr<hidb::SnapshotLease> exported_;  // Shared with those who import it.
};

}  // namespace helios::compute
