#include "dialect/pg/system_views/subscriptions.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "common/catalog/subscription.h"
#include "common/types/datetime/epoch.h"
#include "common/types/lsn.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/subscriptions/board.h"
#include "query/session/subscriptions/positions.h"

namespace helios::compute {
namespace {

using catalog::Subscription;

// Those of all databases; of the session's own as it sees them.
Status ForEachSubscription(
    SessionCatalog& catalog,
    const std::function<Status(const catalog::Snapshot&, const Subscription&)>& visit) {
  const auto catalogs = catalog.state().core().catalog.Newest();
  for (const auto& [database, committed] : catalogs->databases) {
    const auto snapshot =
        database == catalog.state().database_oid() ? catalog.Current() : committed;
    for (const Subscription* subscription : catalog::Subscriptions(*snapshot)) {
      HELIOS_TRY(visit(*snapshot, *subscription));
    }
  }
  return Status::Ok();
}

// Subscriptions that have done nothing yet are missing.
Result<std::map<Oid, SubscriptionActivity>> ActivitiesBySubscription(SessionCatalog& catalog) {
  HELIOS_TRY(auto list, ListSubscriptionActivities(catalog.state().core()));
  std::map<Oid, SubscriptionActivity> activities;
  for (SubscriptionActivity& activity : list)
    activities[activity.subscription] = std::move(activity);
  return activities;
}

std::string LsnOrEmpty(uint64_t lsn) { return lsn == 0 ? "" : EncodeLsn(lsn); }

int64_t TimeOrZero(int64_t unix_us) { return unix_us == 0 ? 0 : unix_us - kSqlEpochUnixMicros; }

// PostgreSQL's letter in pg_subscription_rel.srsubstate.
char SubscribedState(const catalog::SubscribedTable& entry, const SubscriptionPositions& positions,
                     const SubscriptionActivity& activity) {
  if (const auto own = positions.find(entry.number); own != positions.end()) {
    return own->second.is_ready ? 'r' : 's';
  }
  if (!entry.copies) return 'r';
  return std::ranges::count(activity.workers, entry.table, &SubscriptionWorker::table) > 0 ? 'd'
                                                                                           : 'i';
}

}  // namespace

Result<std::set<int32_t>> FindSubscriptionWorkers(SessionCatalog& catalog) {
  HELIOS_TRY(const auto activities, ListSubscriptionActivities(catalog.state().core()));
  std::set<int32_t> process_ids;
  for (const SubscriptionActivity& activity : activities) {
    for (const SubscriptionWorker& worker : activity.workers) process_ids.insert(worker.process_id);
  }
  return process_ids;
}

Status FillPgSubscription(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const bool sees_passwords = HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllData);
  return ForEachSubscription(catalog,
                             [&](const auto& snapshot, const auto& subscription) -> Status {
                               if (!sees_passwords && rows.Reads("subconninfo")) {
                                 return Error(ErrorCode::kInsufficientPrivilege)
                                     .Message("permission denied for table pg_subscription")
                                     .Detail("Only superusers may read the column subconninfo.");
                               }
                               rows.Set("oid", subscription.oid);
                               rows.Set("subdbid", snapshot.database());
                               rows.Set("subskiplsn", EncodeLsn(subscription.skip_lsn));
                               rows.Set("subname", subscription.name);
                               rows.Set("subowner", subscription.owner);
                               rows.Set("subenabled", subscription.is_enabled);
                               rows.Set("subbinary", subscription.is_binary);
                               if (rows.is_version_18) {
                                 rows.Set("substream", subscription.is_streaming ? 't' : 'f');
                               } else {
                                 rows.Set("substream", subscription.is_streaming);
                               }
                               rows.Set("subtwophasestate", 'd');
                               rows.Set("subdisableonerr", subscription.disables_on_error);
                               rows.Set("subpasswordrequired", true);
                               rows.Set("subrunasowner", true);
                               rows.Set("subfailover", false);
                               rows.Set("suborigin", "any");
                               rows.Set("subconninfo", subscription.conninfo);
                               rows.SetOrNull("subslotname", subscription.slot);
                               rows.Set("subsynccommit", subscription.synchronous_commit);
                               rows.Set("subpublications", subscription.publications);
                               rows.End();
                               return Status::Ok();
                             });
}

Status FillPgSubscriptionRel(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto snapshot = catalog.Current();
  HELIOS_TRY(auto activities, ActivitiesBySubscription(catalog));
  for (const Subscription* subscription : catalog::Subscriptions(*snapshot)) {
    HELIOS_TRY(const auto positions, ReadPositions(catalog.state(), subscription->oid));
    for (const catalog::SubscribedTable& entry : subscription->tables) {
      if (snapshot->FindTable(entry.table) == nullptr) continue;
      rows.Set("srsubid", subscription->oid);
      rows.Set("srrelid", entry.table);
      rows.Set("srsubstate", SubscribedState(entry, positions, activities[subscription->oid]));
      const auto own = positions.find(entry.number);
      rows.SetNull("srsublsn");
      if (own != positions.end()) rows.Set("srsublsn", EncodeLsn(own->second.lsn));
      rows.End();
    }
  }
  return Status::Ok();
}

Status FillPgStatSubscription(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(auto activities, ActivitiesBySubscription(catalog));
  return ForEachSubscription(catalog, [&](const auto&, const Subscription& subscription) {
    std::vector<SubscriptionWorker>& workers = activities[subscription.oid].workers;
    if (workers.empty()) workers.emplace_back();  // All of its columns are NULL.
    for (const SubscriptionWorker& worker : workers) {
      rows.Set("subid", subscription.oid);
      rows.Set("subname", subscription.name);
      rows.SetOrNull("pid", worker.process_id);
      rows.SetOrNull("relid", worker.table);
      rows.SetOrNull("received_lsn", LsnOrEmpty(worker.received_lsn));
      rows.SetOrNull("last_msg_send_time", TimeOrZero(worker.send_us));
      rows.SetOrNull("last_msg_receipt_time", TimeOrZero(worker.receipt_us));
      rows.SetOrNull("latest_end_lsn", LsnOrEmpty(worker.reported_lsn));
      rows.SetOrNull("latest_end_time", TimeOrZero(worker.reported_us));
      rows.End();
    }
    return Status::Ok();
  });
}

Status FillPgStatSubscriptionStats(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(auto activities, ActivitiesBySubscription(catalog));
  return ForEachSubscription(catalog, [&](const auto&, const Subscription& subscription) {
    const SubscriptionActivity& activity = activities[subscription.oid];
    rows.Set("subid", subscription.oid);
    rows.Set("subname", subscription.name);
    rows.Set("apply_error_count", activity.apply_error_count);
    rows.Set("sync_error_count", activity.sync_error_count);
    rows.SetOrNull("stats_reset", TimeOrZero(activity.reset_us));
    rows.End();
    return Status::Ok();
  });
}

Status FillPgReplicationOrigin(SessionCatalog& catalog, SystemRowBuilder& rows) {
  return ForEachSubscription(catalog, [&](const auto&, const Subscription& subscription) {
    rows.Set("roident", subscription.oid);
    rows.Set("roname", fmt::format("pg_{}", subscription.oid));
    rows.End();
    return Status::Ok();
  });
}

Status FillPgReplicationOriginStatus(SessionCatalog& catalog, SystemRowBuilder& rows) {
  return ForEachSubscription(catalog, [&](const auto&, const auto& subscription) -> Status {
    HELIOS_TRY(auto positions, ReadPositions(catalog.state(), subscription.oid));
    rows.Set("local_id", subscription.oid);
    rows.Set("external_id", fmt::format("pg_{}", subscription.oid));
    rows.Set("remote_lsn", EncodeLsn(positions[kStreamPosition].lsn));
    rows.End();
    return Status::Ok();
  });
}

Status FillHeliosSubscriptions(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(auto activities, ActivitiesBySubscription(catalog));
  const auto snapshot = catalog.Current();
  for (const Subscription* subscription : catalog::Subscriptions(*snapshot)) {
    const SubscriptionActivity& activity = activities[subscription->oid];
    HELIOS_TRY(const auto positions, ReadPositions(catalog.state(), subscription->oid));
    int64_t table_count = 0;
    int64_t ready_count = 0;
    for (const catalog::SubscribedTable& entry : subscription->tables) {
      if (snapshot->FindTable(entry.table) == nullptr) continue;
      ++table_count;
      if (SubscribedState(entry, positions, activity) == 'r') ++ready_count;
    }
    uint64_t copied_rows = 0;
    for (const SubscriptionWorker& worker : activity.workers) copied_rows += worker.copied_rows;
    rows.Set("subid", subscription->oid);
    rows.Set("subname", subscription->name);
    rows.Set("tables", table_count);
    rows.Set("ready_tables", ready_count);
    rows.Set("rows_in_copy", copied_rows);
    rows.SetOrNull("error_sqlstate", activity.error_sqlstate);
    rows.SetOrNull("error", activity.error_message);
    rows.SetOrNull("error_relid", activity.error_table);
    rows.SetOrNull("error_lsn", LsnOrEmpty(activity.error_lsn));
    rows.Set("run_as_owner", subscription->runs_as_owner);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
