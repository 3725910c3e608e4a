#include "query/engine/replication_commands.h"

#include <algorithm>
#include <utility>

#include "cdc/publisher/sender.h"
#include "common/types/lsn.h"
#include "query/engine/statements/adopted_snapshot.h"
#include "query/session/changes/change_reader.h"
#include "query/session/changes/slots.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/queries/fields.h"

namespace helios::compute {

namespace {

using publisher::Command;

Value LsnAsText(Lsn lsn) {
  std::string text;
  FormatLsn(EncodeLsn(lsn), &text);
  return Value::Text(std::move(text));
}

Status SendCommandRow(const std::vector<std::pair<std::string, Value>>& row, ResultSink& sink) {
  std::vector<FieldDescription> fields;
  Chunk chunk;
  for (const auto& [name, value] : row) {
    fields.push_back(MakeField(name, value.type(), nullptr));
    chunk.AddColumn(value.ToConstant());
  }
  chunk.SetRowCount(1);
  HELIOS_TRY(sink.OnFields(fields));
  return sink.OnRows(chunk);
}

Status CompleteCommand(std::string_view name, ResultSink& sink) {
  return sink.OnComplete({.kind = sql::ast::StatementKind::kShow, .name = name});
}

}  // namespace

Result<std::shared_ptr<ReplicationCommands>> ReplicationCommands::Open(SessionParts& session) {
  SessionState& state = session.state();
  if (!CheckMayUseSlots(state).ok()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser or replication role to start walsender");
  }
  auto commands = std::make_shared<ReplicationCommands>(session);
  // Shown before it counts, so that two cannot both take the last place.
  state.ShowSender(commands->progress_);
  const int64_t sender_count =
      std::ranges::count_if(state.core().sessions.Activities(),
                            [](const Activity& one) { return one.sender != nullptr; });
  const int64_t sender_count_max = state.settings().Integer("max_wal_senders");
  if (sender_count <= sender_count_max) return commands;
  return Error(ErrorCode::kTooManyConnections)
      .Message("number of requested standby connections exceeds max_wal_senders (currently {})",
               sender_count_max);
}

Status ReplicationCommands::Run(const Command& command, ResultSink& sink,
                                ReplicationClient& client) {
  if (session_.block().has_failed()) {
    return Error(ErrorCode::kInFailedSqlTransaction)
        .Message("current transaction is aborted, commands ignored until end of transaction block");
  }
  switch (command.kind) {
    case Command::Kind::kIdentifySystem:
      HELIOS_TRY(IdentifySystem(sink));
      return CompleteCommand("IDENTIFY_SYSTEM", sink);
    case Command::Kind::kCreateSlot:
      HELIOS_TRY(CreateSlot(command, sink));
      return CompleteCommand("CREATE_REPLICATION_SLOT", sink);
    case Command::Kind::kDropSlot:
      HELIOS_TRY(DropSlot(session_.state(), command.slot, command.waits));
      return CompleteCommand("DROP_REPLICATION_SLOT", sink);
    case Command::Kind::kStartReplication:
      break;
  }
  HELIOS_TRY(RequireNoBlock(session_, "START_REPLICATION"));
  HELIOS_TRY(AuditCall(session_.state(), "START_REPLICATION"));
  HELIOS_TRY(publisher::StreamChanges(session_.catalog(), command, client, *progress_));
  // Subscribers wait for both.
  HELIOS_TRY(CompleteCommand("COPY 0", sink));
  return CompleteCommand("START_REPLICATION", sink);
}

// A data directory has no number, and positions go on across changes of leader: one timeline.
Status ReplicationCommands::IdentifySystem(ResultSink& sink) {
  HELIOS_TRY(const Lsn end, EndOfChangeLog(session_.state().core()));
  return SendCommandRow({{"systemid", Value::Text("0")},
                         {"timeline", Value::Int4(1)},
                         {"xlogpos", LsnAsText(end)},
                         {"dbname", Value::Text(session_.catalog().DatabaseName())}},
                        sink);
}

Status ReplicationCommands::CheckSnapshotAction(Command::Snapshot action) {
  const bool is_in_block = session_.block().is_explicit();
  const auto refuse = [](std::string_view word, std::string_view rule) -> Status {
    return Error(ErrorCode::kInvalidTransactionState)
        .Message("CREATE_REPLICATION_SLOT ... (SNAPSHOT '{}') must {}", word, rule);
  };
  if (action == Command::Snapshot::kExport && is_in_block) {
    return refuse("export", "not be called inside a transaction");
  }
  if (action != Command::Snapshot::kUse) return Status::Ok();
  if (!is_in_block) return refuse("use", "be called inside a transaction");
  const Transaction& txn = session_.state().txn();
  if (txn.isolation != Isolation::kRepeatableRead) {
    return refuse("use", "be called in REPEATABLE READ isolation mode transaction");
  }
  if (txn.ran_query || txn.has_snapshot()) return refuse("use", "be called before any query");
  if (!txn.savepoints.empty()) return refuse("use", "not be called in a subtransaction");
  return Status::Ok();
}

Status ReplicationCommands::CreateSlot(const Command& command, ResultSink& sink) {
  SessionState& state = session_.state();
  HELIOS_TRY(CheckSnapshotAction(command.snapshot));
  HELIOS_TRY(NewSlot made,
             compute::CreateSlot(state, command.slot, command.plugin, command.is_temporary));
  Value snapshot_name = Value::Null({type_oid::kText});
  if (command.snapshot == Command::Snapshot::kUse) {
    AdoptSnapshot(state, std::move(made.snapshot));
  } else if (command.snapshot == Command::Snapshot::kExport) {
    exported_ = std::move(made.snapshot);
    snapshot_name = Value::Text(state.core().exported_snapshots.Export(
        state.process_id(), state.database_oid(), exported_));
  }
  return SendCommandRow({{"slot_name", Value::Text(made.slot.name)},
                         {"consistent_point", LsnAsText(made.slot.confirmed)},
                         {"snapshot_name", snapshot_name},
                         {"output_plugin", Value::Text(made.slot.plugin)}},
                        sink);
}

}  // namespace helios::compute
