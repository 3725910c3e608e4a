// Rows of pg_stat_replication.

#include <charconv>

#include "common/types/datetime/epoch.h"
#include "common/types/lsn.h"
#include "common/types/net.h"
#include "dialect/pg/system_views/publications.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/changes/positions.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// One row for each other member, on the server that leads.
Status FillPgStatReplication(SessionCatalog& catalog, SystemRowBuilder& rows) {
  AddSenderRows(catalog, rows);
  int32_t number = 0;
  HELIOS_TRY(const hidb::ReplicationState state, ReadPositions(catalog.state().core()));
  for (const hidb::ReplicationState::Member& member : state.members) {
    ++number;
    if (!member.is_connected) continue;
    const size_t colon = member.address.rfind(':');
    rows.Set("pid", number);
    rows.Set("application_name", member.address);
    const auto address = ParseNetAddress(member.address.substr(0, colon), false);
    rows.SetOrNull("client_addr", address.ok() ? EncodeNetAddress(*address) : "");
    int32_t port = 0;
    std::from_chars(member.address.data() + colon + 1,
                    member.address.data() + member.address.size(), port);
    rows.Set("client_port", port);
    rows.Set("state", member.is_streaming ? "streaming" : "catchup");
    if (member.sent != 0) rows.Set("sent_lsn", EncodeLsn(member.sent));
    if (member.durable != 0) rows.Set("write_lsn", EncodeLsn(member.durable));
    if (member.durable != 0) rows.Set("flush_lsn", EncodeLsn(member.durable));
    if (member.applied != 0) rows.Set("replay_lsn", EncodeLsn(member.applied));
    rows.Set("sync_priority", 1);
    rows.Set("sync_state", member.is_witness ? "quorum" : "sync");
    rows.SetOrNull("reply_time", member.heard_us == 0 ? 0 : member.heard_us - kSqlEpochUnixMicros);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
