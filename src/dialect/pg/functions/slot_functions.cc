// The functions that make, move and drop replication slots, and that write to the change log.
#include "dialect/pg/functions/slot_functions.h"

#include <memory>
#include <string>

#include "common/types/array.h"
#include "common/types/lsn.h"
#include "query/engine/session_impl.h"
#include "query/session/changes/change_reader.h"
#include "query/session/changes/change_writer.h"
#include "query/session/changes/slots.h"

namespace helios::compute {

namespace {

Status ReturnSlotAndPosition(SessionCall& call, const ReplicationSlot& slot) {
  ArrayBuilder columns(type_oid::kText);
  columns.AddBytes(slot.name);
  columns.AddBytes(EncodeLsn(slot.confirmed));
  return call.ReturnText(columns.Finish());
}

Status CreateLogicalSlot(SessionCall& call) {
  if (call.AsBool(3)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("two-phase decoding is not supported")
        .Hint("A prepared transaction is sent when it commits.");
  }
  HELIOS_TRY(const NewSlot made,
             CreateSlot(call.state, call.Text(0), call.Text(1), call.AsBool(2)));
  return ReturnSlotAndPosition(call, made.slot);
}

Status CreatePhysicalSlot(SessionCall& /*call*/) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("physical replication slots are not supported")
      .Hint("Use a logical slot, or a group of servers.");
}

Status DropReplicationSlot(SessionCall& call) {
  HELIOS_TRY(DropSlot(call.state, call.Text(0), /*waits=*/false));
  return call.ReturnVoid();
}

Status AdvanceSlot(SessionCall& call) {
  HELIOS_TRY(const std::unique_ptr<HeldSlot> held, HeldSlot::Acquire(call.state, call.Text(0)));
  const Lsn target = DecodeLsn(call.Text(1));
  if (target == 0) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid target WAL LSN");
  }
  if (target < held->slot().confirmed) {
    std::string wanted;
    std::string least;
    FormatLsn(EncodeLsn(target), &wanted);
    FormatLsn(EncodeLsn(held->slot().confirmed), &least);
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("cannot advance replication slot to {}, minimum is {}", wanted, least);
  }
  HELIOS_TRY(held->Confirm(target));
  return ReturnSlotAndPosition(call, held->slot());
}

// A message in a transaction has no position yet. It will lie behind the one that this gives.
Status EmitLogicalMessage(SessionCall& call) {
  if (call.state.storage().is_follower()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState).Message("recovery is in progress");
  }
  ChangeWriter& changes = call.session.runner().changes();
  if (call.AsBool(0)) {
    HELIOS_TRY(changes.NoteMessage(call.Text(1), call.Text(2)));
  } else if (changes.IsWanted()) {
    HELIOS_TRY(
        CommitMessage(call.state.core(), call.state.database_oid(), call.Text(1), call.Text(2)));
  }
  HELIOS_TRY(const Lsn end, EndOfChangeLog(call.state.core()));
  return call.ReturnText(EncodeLsn(end));
}

}  // namespace

void AddSlotFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_create_logical_replication_slot", CreateLogicalSlot},
                 {"pg_create_physical_replication_slot", CreatePhysicalSlot},
                 {"pg_drop_replication_slot", DropReplicationSlot},
                 {"pg_replication_slot_advance", AdvanceSlot},
                 {"pg_logical_emit_message", EmitLogicalMessage}});
}

}  // namespace helios::compute
