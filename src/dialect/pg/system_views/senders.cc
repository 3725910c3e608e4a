// The rows of replication connections in pg_stat_replication.

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "common/types/lsn.h"
#include "common/types/net.h"
#include "dialect/pg/system_views/publications.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/sender_progress.h"

namespace helios::compute {

namespace {

std::string LsnOrNothing(uint64_t position) { return position == 0 ? "" : EncodeLsn(position); }

void SetSenderDetails(const Activity& activity, SystemRowBuilder& rows) {
  static constexpr std::string_view kStates[] = {"startup", "catchup", "streaming"};
  const SenderProgress& sender = *activity.sender;
  const auto client = ParseNetAddress(activity.client_host, false);
  if (client.ok()) rows.Set("client_addr", EncodeNetAddress(*client));
  rows.Set("client_port", client.ok() ? int32_t{activity.client_port} : -1);
  rows.Set("backend_start", activity.start_us - kSqlEpochUnixMicros);
  rows.Set("state", kStates[static_cast<size_t>(sender.state.load())]);
  rows.SetOrNull("sent_lsn", LsnOrNothing(sender.sent));
  rows.SetOrNull("write_lsn", LsnOrNothing(sender.written));
  rows.SetOrNull("flush_lsn", LsnOrNothing(sender.flushed));
  rows.SetOrNull("replay_lsn", LsnOrNothing(sender.applied));
  const auto set_lag = [&rows](const auto& column, int64_t lag_us) {
    Interval lag{};
    lag.microseconds = lag_us;
    if (lag_us >= 0) rows.Set(column, lag);
  };
  set_lag("write_lag", sender.write_lag_us);
  set_lag("flush_lag", sender.flush_lag_us);
  set_lag("replay_lag", sender.apply_lag_us);
  rows.Set("sync_priority", 0);
  rows.Set("sync_state", "async");
  rows.SetOrNull("reply_time", sender.reply_us.load());
}

}  // namespace

// Who may not read all statistics learns no more than that a sender is there.
void AddSenderRows(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const bool sees_all = HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllStats);
  for (const Activity& activity : catalog.state().core().sessions.Activities()) {
    if (activity.sender == nullptr) continue;
    rows.Set("pid", activity.process_id);
    rows.Set("usesysid", activity.role);
    rows.Set("usename", activity.user);
    rows.Set("application_name", activity.application_name);
    if (sees_all) SetSenderDetails(activity, rows);
    rows.End();
  }
}

}  // namespace helios::compute
