#include "tools/importer/internal/feed.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "cdc/pgclient/quote.h"
#include "common/sys/clock.h"

namespace helios::importer {
namespace {

constexpr int64_t kFeedLookIntervalUs = 20 * sys::kMicrosPerMilli;
constexpr int64_t kWorkerEndUsMax = 60 * sys::kMicrosPerSecond;

// A note of the journal: the tables that got FULL, each as its OID and its former identity.
constexpr const char* kFullNote = "full";

Status AwaitNoRow(Site& site, const std::string& query, std::string_view what) {
  const int64_t deadline_us = NowUs() + kWorkerEndUsMax;
  while (true) {
    HELIOS_TRY(const bool is_there, site.Finds(query));
    if (!is_there) return Status::Ok();
    if (NowUs() > deadline_us) {
      return Error(ErrorCode::kObjectInUse).Message("at the {}: {}", site.role(), what);
    }
    HELIOS_TRY(Wait(kFeedLookIntervalUs));
  }
}

struct CopyProgress {
  size_t table_count = 0;
  int64_t byte_count = 0;
};

// `unready` has schema, name and state of the tables that are not ready.
CopyProgress EstimateCopy(const std::vector<Table>& tables, const pgclient::Rows& unready,
                          int64_t rows_in_copy) {
  std::map<std::string, std::string_view> states;
  for (size_t i = 0; i < unready.row_count(); ++i) {
    states[pgclient::QuoteName(unready.Text(i, 0), unready.Text(i, 1))] = unready.Text(i, 2);
  }
  CopyProgress progress;
  double running_bytes = 0;
  double running_row_count = 0;
  for (const Table& table : tables) {
    const std::string_view state = states[table.name];
    if (state == "d") {
      running_bytes += static_cast<double>(table.byte_count);
      running_row_count += static_cast<double>(table.estimated_row_count);
    } else if (state != "i") {
      ++progress.table_count;
      progress.byte_count += table.byte_count;
    }
  }
  if (running_row_count > 0) {
    const double share = std::min(1.0, static_cast<double>(rows_in_copy) / running_row_count);
    progress.byte_count += static_cast<int64_t>(share * running_bytes);
  }
  return progress;
}

}  // namespace

std::string Feed::SlotRow() const {
  return fmt::format("FROM pg_replication_slots WHERE slot_name = '{}'", name_);
}

std::string Feed::SubscriptionRow() const {
  return fmt::format("FROM pg_subscription WHERE subname = '{}' AND subdbid = (SELECT oid {})",
                     name_, kThisDatabase);
}

Status Feed::SetIdentity(const std::string& table, const char* identity) {
  // While this waits for the table, all other sessions wait behind it. So it gives way, and
  // returns.
  constexpr int kAttemptCountMax = 60;
  for (int attempt = 1;; ++attempt) {
    Status status = from_.Run(
        fmt::format("SET LOCAL lock_timeout = '200ms'; ALTER TABLE ONLY {} REPLICA IDENTITY {}",
                    table, identity));
    if (!status.Is(ErrorCode::kLockNotAvailable)) return status;
    if (attempt == kAttemptCountMax) {
      return Obstacle()
          .Message("at the {}: a long transaction uses {}", from_.role(), table)
          .Hint("Run the command again when it has ended.");
    }
    HELIOS_TRY(Wait(sys::kMicrosPerSecond / 2));
  }
}

Status Feed::Publish(std::vector<Table> tables, bool may_set_full) {
  for (const Table& table : tables) {
    if (table.has_identity) continue;
    if (!may_set_full) {
      return Obstacle()
          .Message("table {} has no replica identity", table.title)
          .Hint("Give it a primary key, or add --replica-identity-full.");
    }
    const std::string changed =
        fmt::format("{} {}{}", journal_.Get(kFullNote), table.oid, table.replica_identity);
    HELIOS_TRY(journal_.Save(kFullNote, changed));
    HELIOS_TRY(SetIdentity(table.name, "FULL"));
  }
  HELIOS_TRY(const bool exists,
             from_.Finds(fmt::format("SELECT FROM pg_publication WHERE pubname = '{}'", name_)));
  if (!exists) HELIOS_TRY(from_.Run("CREATE PUBLICATION " + name_));
  HELIOS_TRY(const std::vector<std::string> names, ReadPublished());
  const std::set<std::string> published(names.begin(), names.end());
  std::erase_if(tables, [&](const Table& table) { return published.contains(table.name); });
  if (tables.empty()) return Status::Ok();
  return from_.Run(fmt::format("ALTER PUBLICATION {} ADD TABLE {}", name_, OnlyList(tables)));
}

Result<std::vector<std::string>> Feed::ReadPublished() {
  HELIOS_TRY(
      const pgclient::Rows rows,
      from_.Query(fmt::format(
          "SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = '{}'", name_)));
  std::vector<std::string> names(rows.row_count());
  for (size_t i = 0; i < names.size(); ++i) {
    names[i] = pgclient::QuoteName(rows.Text(i, 0), rows.Text(i, 1));
  }
  return names;
}

Result<bool> Feed::IsSubscribed() { return to_.Finds("SELECT " + SubscriptionRow()); }

Status Feed::Subscribe(const std::string& conninfo, Start start) {
  // An attempt that was cut off may have left the slot.
  HELIOS_TRY(DropSlot());
  // PostgreSQL confirms a change once it is on disk, which otherwise takes up to 600 ms.
  std::string options = "synchronous_commit = local";
  if (start != Start::kWithCopy) options += ", enabled = false, copy_data = false";
  // As with pg_restore, rows arrive whatever the tables' owners may do with them.
  if (to_.is_heliosdb() || to_.major_version() >= 16) options += ", run_as_owner = true";
  Status status =
      to_.Run(fmt::format("CREATE SUBSCRIPTION {0} CONNECTION {1} PUBLICATION {0} WITH ({2})",
                          name_, pgclient::QuoteText(conninfo), options));
  if (!status.ok() && status.info().message.find("could not connect") != std::string::npos) {
    const bool is_about_certificate =
        status.info().message.find("certificate") != std::string::npos;
    status.mutable_info().hint = fmt::format(
        "The server of the {0} connects to the {1} itself. Name {2} with --{1}-for-{0} '{3}'.",
        to_.role(), from_.role(),
        is_about_certificate ? "the certificates on its machine" : "another address",
        is_about_certificate ? "sslrootcert=..." : "host=... port=...");
  }
  return status;
}

Status Feed::SetConnection(const std::string& conninfo) {
  return to_.Run(
      fmt::format("ALTER SUBSCRIPTION {} CONNECTION {}", name_, pgclient::QuoteText(conninfo)));
}

Status Feed::Refresh() {
  return to_.Run(fmt::format("ALTER SUBSCRIPTION {} REFRESH PUBLICATION", name_));
}

Result<int64_t> Feed::CountSubscribedTables() {
  return to_.Number(
      fmt::format("SELECT count(*) FROM pg_subscription_rel WHERE srsubid = (SELECT oid {})",
                  SubscriptionRow()));
}

Status Feed::Enable() {
  // Any change may have the workers begin their copies anew.
  HELIOS_TRY(const bool is_enabled, to_.Finds("SELECT " + SubscriptionRow() + " AND subenabled"));
  return is_enabled ? Status::Ok() : to_.Run(fmt::format("ALTER SUBSCRIPTION {} ENABLE", name_));
}

Status Feed::Disable() { return to_.Run(fmt::format("ALTER SUBSCRIPTION {} DISABLE", name_)); }

Status Feed::AwaitWorkersEnd() {
  return AwaitNoRow(
      to_,
      fmt::format("SELECT FROM pg_stat_subscription WHERE pid IS NOT NULL AND subid = "
                  "(SELECT oid {})",
                  SubscriptionRow()),
      "the subscription does not stop");
}

Status Feed::AwaitSlotFree() {
  return AwaitNoRow(from_, fmt::format("SELECT {} AND active", SlotRow()),
                    fmt::format("slot {} is still in use", name_));
}

Result<std::string> Feed::ReadOwnStatus(const char* column) {
  if (!to_.is_heliosdb()) return std::string();
  return to_.Value(fmt::format("SELECT {} FROM helios_subscriptions WHERE subid = (SELECT oid {})",
                               column, SubscriptionRow()));
}

Status Feed::AwaitCopy(const std::vector<Table>& tables, Console& console) {
  const std::string query = fmt::format(
      "SELECT n.nspname, c.relname, r.srsubstate FROM pg_subscription_rel r JOIN pg_class c ON "
      "c.oid = r.srrelid JOIN pg_namespace n ON n.oid = c.relnamespace WHERE r.srsubstate <> 'r' "
      "AND r.srsubid = (SELECT oid {})",
      SubscriptionRow());
  int64_t total_bytes = 1;
  for (const Table& table : tables) total_bytes += table.byte_count;
  int64_t shown_bytes = 0;
  for (int64_t interval_us = kFeedLookIntervalUs;; interval_us += interval_us / 8) {
    HELIOS_TRY(const pgclient::Rows unready, to_.Query(query));
    if (unready.row_count() == 0) return Status::Ok();
    HELIOS_TRY(CheckHealth());
    HELIOS_TRY(const std::string rows_in_copy, ReadOwnStatus("rows_in_copy"));
    const CopyProgress progress = EstimateCopy(tables, unready, NumberOf(rows_in_copy));
    shown_bytes = std::max(shown_bytes, progress.byte_count);
    console.Show("Copying", static_cast<double>(shown_bytes) / static_cast<double>(total_bytes),
                 fmt::format("{} of {} tables, {} of {}", progress.table_count, tables.size(),
                             ByteText(shown_bytes), ByteText(total_bytes)));
    interval_us = std::min(interval_us, sys::kMicrosPerSecond / 4);
    HELIOS_TRY(Wait(interval_us));
  }
}

int64_t Feed::ErrorWatch::CountSinceProgress(std::string_view now, int64_t count) {
  if (progress != now) {
    progress = now;
    count_before = count;
  }
  return count - count_before;
}

Status Feed::CheckHealth() {
  constexpr int64_t kErrorCountMax = 3;
  constexpr const char* kStartAgain = "Begin anew: run the command with --abandon, then without.";
  HELIOS_TRY(const pgclient::Rows slot,
             from_.Query("SELECT confirmed_flush_lsn, wal_status " + SlotRow()));
  if (slot.row_count() == 0 || slot.Text(0, 1) == "lost") {
    return Obstacle()
        .Message("at the {}: slot {} has lost changes, or is gone", from_.role(), name_)
        .Hint("{}", kStartAgain);
  }
  HELIOS_TRY(const pgclient::Rows state, to_.Query("SELECT oid, subenabled " + SubscriptionRow()));
  if (state.Text(0, 1) != "t") {
    return Obstacle().Message("at the {}: subscription {} is disabled, or gone", to_.role(), name_);
  }
  if (to_.major_version() < 15) return Status::Ok();
  HELIOS_TRY(
      const pgclient::Rows errors,
      to_.Query(fmt::format("SELECT apply_error_count, sync_error_count, (SELECT count(*) FROM "
                            "pg_subscription_rel WHERE srsubid = {0} AND srsubstate = 'r') FROM "
                            "pg_stat_subscription_stats WHERE subid = {0}",
                            NumberOf(state.Text(0, 0)))));
  const int64_t count =
      std::max(apply_errors_.CountSinceProgress(slot.Text(0, 0), NumberOf(errors.Text(0, 0))),
               copy_errors_.CountSinceProgress(errors.Text(0, 2), NumberOf(errors.Text(0, 1))));
  if (count < kErrorCountMax) return Status::Ok();
  HELIOS_TRY(const std::string reason, ReadOwnStatus("error"));
  return Obstacle()
      .Message("at the {}: subscription {} fails again and again", to_.role(), name_)
      .Detail("{}", reason.empty() ? "The log of that server has the reason." : reason);
}

Result<std::string> Feed::Mark() {
  if (from_.is_heliosdb()) return from_.Value("SELECT pg_current_wal_lsn()");
  // PostgreSQL sends only what it has flushed, and this commit flushes all before it.
  return from_.Value("SELECT pg_logical_emit_message(true, 'heliosdb_import', '')");
}

Result<int64_t> Feed::BytesBehind(const std::string& mark) {
  HELIOS_TRY(const std::string bytes,
             from_.Value(fmt::format(
                 "SELECT {} - confirmed_flush_lsn {}",
                 mark.empty() ? "pg_current_wal_lsn()" : pgclient::QuoteText(mark) + "::pg_lsn",
                 SlotRow())));
  if (bytes.empty()) return Obstacle().Message("at the {}: slot {} is gone", from_.role(), name_);
  return std::max<int64_t>(NumberOf(bytes), 0);
}

Status Feed::SkipTo(const std::string& mark) {
  HELIOS_TRY(const int64_t bytes, BytesBehind(mark));
  if (bytes == 0) return Status::Ok();
  HELIOS_TRY(AwaitSlotFree());
  return from_.Run(fmt::format("SELECT pg_replication_slot_advance('{}', {})", name_,
                               pgclient::QuoteText(mark)));
}

Result<int64_t> Feed::CountWaitingChanges() {
  HELIOS_TRY(AwaitSlotFree());
  HELIOS_TRY(Mark());
  return from_.Number(fmt::format(
      "SELECT count(*) FROM pg_logical_slot_peek_binary_changes('{0}', NULL, 1000000, "
      "'proto_version', '1', 'publication_names', '{0}') WHERE chr(get_byte(data, 0)) IN "
      "('I', 'U', 'D', 'T')",
      name_));
}

Status Feed::DropSubscription() {
  HELIOS_TRY(const bool exists, IsSubscribed());
  if (!exists) return Status::Ok();
  // DropSlot needs no connection between the servers, which may be what has failed.
  HELIOS_TRY(Disable());
  HELIOS_TRY(AwaitWorkersEnd());
  HELIOS_TRY(to_.Run(fmt::format("ALTER SUBSCRIPTION {} SET (slot_name = NONE)", name_)));
  return to_.Run("DROP SUBSCRIPTION " + name_);
}

Result<bool> Feed::IsSlotActive() { return from_.Finds("SELECT " + SlotRow() + " AND active"); }

Status Feed::DropSlot() {
  const std::string slots = SlotRow() + " AND database = current_database()";
  const int64_t deadline_us = NowUs() + kWorkerEndUsMax;
  while (true) {
    // A sender may wait for an old transaction, and not notice that its client has gone.
    HELIOS_TRY(from_.Run("SELECT pg_terminate_backend(active_pid) " + slots + " AND active"));
    Status status = from_.Run("SELECT pg_drop_replication_slot(slot_name) " + slots);
    const bool was_early =
        status.Is(ErrorCode::kObjectInUse) || status.Is(ErrorCode::kUndefinedObject);
    if (!was_early || NowUs() > deadline_us) return status;
    HELIOS_TRY(Wait(kFeedLookIntervalUs));
  }
}

Status Feed::Unpublish() {
  HELIOS_TRY(const std::vector<std::string> published, ReadPublished());
  if (!published.empty()) {
    HELIOS_TRY(from_.Run(fmt::format("ALTER PUBLICATION {} DROP TABLE ONLY {}", name_,
                                     Joined(published, ", ONLY "))));
  }
  for (const std::string& word : WordsOf(journal_.Get(kFullNote))) {
    HELIOS_TRY(const std::string table,
               from_.Value(fmt::format("SELECT oid::regclass FROM pg_class WHERE oid = {} AND "
                                       "relreplident = 'f'",
                                       NumberOf(word))));
    if (!table.empty()) HELIOS_TRY(SetIdentity(table, word.back() == 'd' ? "DEFAULT" : "NOTHING"));
  }
  return Status::Ok();
}

Status Feed::DropPublication() {
  HELIOS_TRY(Unpublish());
  return from_.Run("DROP PUBLICATION IF EXISTS " + name_);
}

}  // namespace helios::importer
