#include "query/session/changes/positions.h"

#include <algorithm>
#include <cstdint>

#include "query/session/changes/change_reader.h"
#include "query/session/changes/slot_records.h"
#include "query/session/engine_core.h"

namespace helios::compute {

Result<hidb::ReplicationState> ReadPositions(EngineCore& core) {
  hidb::ReplicationState state = core.storage.Replication();
  if (!LogsChanges(core)) return state;
  HELIOS_TRY(const Lsn end, EndOfChangeLog(core));
  const auto shift = [&](uint64_t* position) {
    if (*position == 0) return;
    *position = end - std::min(end - 1, state.written - std::min(state.written, *position));
  };
  for (hidb::ReplicationState::Member& member : state.members) {
    shift(&member.sent);
    shift(&member.durable);
    shift(&member.applied);
  }
  state.written = state.applied = end;
  return state;
}

}  // namespace helios::compute
