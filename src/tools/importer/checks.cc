#include "tools/importer/internal/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "cdc/pgclient/connection.h"
#include "common/sys/terminal.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/lacking_functions.h"

namespace helios::importer {
namespace {

constexpr int kOldestVersion = 13;
constexpr int kNewestVersion = 18;
// One for the changes, and two for first copies.
constexpr int64_t kNeededSlotCount = 3;

// The names of the relations of users that meet a condition on `c` and `n`.
Result<std::vector<std::string>> RelationsWhere(Site& site, std::string_view condition) {
  return site.Column(fmt::format(
      "SELECT format('%I.%I', n.nspname, c.relname) FROM pg_class c JOIN pg_namespace n "
      "ON n.oid = c.relnamespace WHERE {} AND {} ORDER BY 1",
      kIsUserSchema, condition));
}

Result<std::string> QuotedUser(Site& site) {
  return site.Value("SELECT quote_ident(current_user)");
}

Status CheckReadRights(Site& source, Findings& findings) {
  HELIOS_TRY(
      const auto unreadable,
      RelationsWhere(source,
                     "CASE WHEN c.relkind IN ('r', 'p', 'S') THEN NOT "
                     "has_schema_privilege(n.oid, 'USAGE') OR NOT has_table_privilege(c.oid, "
                     "'SELECT') OR row_security_active(c.oid) END"));
  if (!unreadable.empty()) {
    findings.Problem(
        fmt::format("The source's user cannot read all rows of {}.", Listed(unreadable)),
        "Connect as a superuser, or grant SELECT and BYPASSRLS.");
  }
  return Status::Ok();
}

Status CheckSenders(Site& source, Findings& findings) {
  HELIOS_TRY(const pgclient::Rows facts,
             source.Query("SELECT current_setting('wal_level'), pg_is_in_recovery(), "
                          "current_setting('max_replication_slots')::int - (SELECT count(*) FROM "
                          "pg_replication_slots), current_setting('max_wal_senders')::int - "
                          "(SELECT count(*) FROM pg_stat_replication)"));
  if (facts.Text(0, 1) == "t") {
    findings.Problem("The source is a standby.", "Name its primary, or use --copy-only.");
  }
  if (facts.Text(0, 0) != "logical") {
    findings.Problem(fmt::format("The source has wal_level = {}.", facts.Text(0, 0)),
                     "Run ALTER SYSTEM SET wal_level = logical there and restart it, or use "
                     "--copy-only.");
  }
  constexpr std::pair<const char*, const char*> kLimits[] = {
      {"replication slot", "max_replication_slots"}, {"WAL sender", "max_wal_senders"}};
  for (size_t i = 0; i < std::size(kLimits); ++i) {
    const int64_t free_count = NumberOf(facts.Text(0, 2 + i));
    if (free_count >= kNeededSlotCount) continue;
    findings.Problem(fmt::format("The source has {} free, and the import needs {}.",
                                 Counted(free_count, kLimits[i].first), kNeededSlotCount),
                     fmt::format("Raise {} there and restart it.", kLimits[i].second));
  }
  if (NumberOf(facts.Text(0, 3)) <= 0) return Status::Ok();
  pgclient::Options options = source.options();
  options.emplace_back("replication", "database");
  const auto sender = pgclient::Connection::Open(options, CheckInterrupt);
  if (!sender.ok()) {
    HELIOS_TRY(const std::string user, QuotedUser(source));
    findings.Problem(
        fmt::format("The source refuses replication: {}.", sender.status().info().message),
        fmt::format("Run ALTER ROLE {} REPLICATION there.", user));
  }
  return Status::Ok();
}

Status CheckOwnerRights(Site& source, const Order& order, Findings& findings) {
  if (source.is_superuser()) return Status::Ok();
  HELIOS_TRY(const std::string user, QuotedUser(source));
  HELIOS_TRY(
      const std::vector<std::string> roles,
      source.Column(fmt::format(
          "SELECT quote_ident(rolname) FROM pg_roles WHERE NOT pg_has_role(oid, 'USAGE') AND "
          "(rolname = 'pg_signal_backend' OR oid = (SELECT datdba {}) OR oid IN (SELECT "
          "c.relowner FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE "
          "c.relkind = 'r' AND {})) ORDER BY 1",
          kThisDatabase, kIsUserSchema)));
  if (!roles.empty()) {
    findings.Problem(
        "To publish tables and stop writes, the source's user must own the database and its "
        "tables, and be able to end sessions.",
        fmt::format("Connect as a superuser, or run GRANT {} TO {} there.", Joined(roles), user));
  }
  if (order.has_way_back) {
    findings.Problem("The way back needs a subscription at the source.",
                     "Connect as a superuser, or leave out --way-back.");
  }
  return Status::Ok();
}

Status CheckOtherWriters(Site& source, Findings& findings) {
  HELIOS_TRY(
      const std::vector<std::string> roles,
      source.Column(fmt::format(
          "SELECT DISTINCT pg_get_userbyid(setrole) FROM pg_db_role_setting, "
          "unnest(setconfig) AS s WHERE setrole <> 0 AND setdatabase IN (0, (SELECT oid {})) "
          "AND s ~* '^default_transaction_read_only=(of|f|n|0)'",
          kThisDatabase)));
  if (!roles.empty()) {
    findings.Problem(
        fmt::format("These roles would go on writing after the switch: {}.", Listed(roles)),
        "Run ALTER ROLE ... RESET default_transaction_read_only for each.");
  }
  HELIOS_TRY(
      const std::vector<std::string> subscriptions,
      source.Column(fmt::format(
          "SELECT subname FROM pg_subscription WHERE subdbid = (SELECT oid {})", kThisDatabase)));
  if (!subscriptions.empty()) {
    findings.Note(fmt::format("subscriptions do not move. Disable these before the switch: {}.",
                              Listed(subscriptions)));
  }
  HELIOS_TRY(const std::vector<std::string> slots,
             source.Column("SELECT slot_name FROM pg_replication_slots WHERE database = "
                           "current_database() AND NOT temporary"));
  if (!slots.empty()) {
    findings.Note(fmt::format("slots do not move. Their readers need new ones at the target: {}.",
                              Listed(slots)));
  }
  return Status::Ok();
}

// PostgreSQL sends no generated columns, so these cannot tell which row has changed.
Status CheckGeneratedKeys(Site& source, Findings& findings) {
  HELIOS_TRY(
      const auto tables,
      RelationsWhere(source,
                     fmt::format("c.relkind = 'r' AND c.relpersistence = 'p' AND EXISTS (SELECT "
                                 "FROM pg_attribute a LEFT JOIN pg_index i ON i.indrelid = "
                                 "a.attrelid AND CASE c.relreplident WHEN 'd' THEN "
                                 "i.indisprimary WHEN 'i' THEN i.indisreplident END WHERE "
                                 "a.attrelid = c.oid AND NOT a.attisdropped AND a.attgenerated "
                                 "<> '' AND CASE WHEN i.indimmediate THEN a.attnum = ANY "
                                 "(i.indkey) ELSE {} END)",
                                 source.major_version() >= 18)));
  if (!tables.empty()) {
    findings.Problem(
        fmt::format("The replica identity of these tables would have a generated column: {}.",
                    Listed(tables)),
        "Give each a key without one, and name it by ALTER TABLE ... REPLICA IDENTITY USING "
        "INDEX.");
  }
  return Status::Ok();
}

// For what only the pause can copy. `what` is a sentence without its end.
void CheckChoice(const std::string& what, const std::string& choice, std::string_view option,
                 Findings& findings) {
  if (choice.empty()) {
    findings.Problem(
        fmt::format("PostgreSQL sends no changes of {}.", what),
        fmt::format("Add {0} copy, which lengthens the pause by their copy, or {0} skip.", option));
  } else if (choice == "skip") {
    findings.Note(fmt::format("the target will lack the contents of {}.", what));
  }
}

// Whether an entry fails only because one before it was refused.
bool LacksRefusedObject(const std::string& reason, const std::vector<RefusedEntry>& refused,
                        const DumpEntry& entry) {
  const size_t end = reason.find("\" does not exist");
  if (end == std::string::npos || end == 0) return false;
  const size_t begin = reason.find_last_of("\".", end - 1) + 1;
  const std::string word = " " + reason.substr(begin, end - begin) + " ";
  for (const RefusedEntry& earlier : refused) {
    if (&earlier.entry == &entry) break;
    if ((earlier.entry.title + " ").contains(word)) return true;
  }
  return false;
}

}  // namespace

void Findings::Problem(const std::string& what, const std::string& remedy) {
  ++problem_count_;
  console_.Say(fmt::format("Problem: {}\n  {}", what, remedy));
}

void Findings::Note(const std::string& what) { console_.Say("Note: " + what); }

Status Findings::Verdict() const {
  if (!has_problems()) return Status::Ok();
  return Obstacle().Message("the checks have found {}", Counted(problem_count_, "problem"));
}

Status CheckSource(Site& source, Findings& findings) {
  if (source.major_version() < kOldestVersion || source.major_version() > kNewestVersion) {
    findings.Problem(fmt::format("The source has version {}, and the import knows {} to {}.",
                                 source.major_version(), kOldestVersion, kNewestVersion),
                     "Move it with pg_dump and pg_restore.");
    return findings.Verdict();
  }
  HELIOS_TRY(CheckReadRights(source, findings));
  HELIOS_TRY(CheckSearchPaths(source, findings));
  HELIOS_TRY(const std::string collation,
             source.Value(fmt::format("SELECT datcollate {}", kThisDatabase)));
  if (collation != "C" && collation != "POSIX" && !collation.starts_with("C.")) {
    findings.Note(
        fmt::format("the source sorts text as {}, HeliosDB by code points unless a column "
                    "or a query says COLLATE.",
                    collation));
  }
  return Status::Ok();
}

Status CheckSettings(Site& source, Site& target, Findings& findings) {
  constexpr const char* kSettings = R"(
SELECT name || ' = ' || regexp_replace(reset_val, '^(Etc/UTC|GMT)$', 'UTC') FROM pg_settings
WHERE name IN ('TimeZone', 'DateStyle', 'IntervalStyle', 'search_path', 'bytea_output',
  'default_transaction_isolation', 'default_text_search_config', 'standard_conforming_strings'))";
  HELIOS_TRY(const std::vector<std::string> settings, source.Column(kSettings));
  HELIOS_TRY(const std::vector<std::string> present, target.Column(kSettings));
  for (const std::string& setting : settings) {
    if (std::ranges::count(present, setting) > 0) continue;
    findings.Note(fmt::format(
        "the source has {}. That moves only if ALTER DATABASE or ALTER ROLE has set it.", setting));
  }
  HELIOS_TRY(const int64_t digit_count,
             source.Number("SET LOCAL lc_monetary TO DEFAULT; SELECT scale(1::money::numeric)"));
  HELIOS_TRY(
      const auto tables,
      RelationsWhere(source,
                     "c.oid IN (SELECT attrelid FROM pg_attribute JOIN pg_type t ON t.oid = "
                     "atttypid WHERE 'money'::regtype::oid IN (t.oid, t.typbasetype, t.typelem))"));
  if (digit_count != 2 && !tables.empty()) {
    findings.Problem(fmt::format("The type money has {} at the source and 2 at the target: {}.",
                                 Counted(digit_count, "decimal"), Listed(tables)),
                     "Change these columns to numeric.");
  }
  return Status::Ok();
}

Status CheckTarget(TargetServer& target, Findings& findings) {
  if (!target.site.is_superuser()) {
    findings.Problem("The target's user is no superuser.", "Name one with -U.");
  }
  if (!target.has_database) return Status::Ok();
  HELIOS_TRY(const bool is_empty, IsEmpty(target.site));
  if (!is_empty) {
    findings.Problem(fmt::format("The target's database {} is not empty.", target.database),
                     "Drop it, or name another with -d. The import creates one that is missing.");
  }
  return Status::Ok();
}

Status CheckReplication(Site& source, const Order& order, Findings& findings) {
  HELIOS_TRY(CheckSenders(source, findings));
  HELIOS_TRY(CheckOwnerRights(source, order, findings));
  return CheckOtherWriters(source, findings);
}

Status CheckTables(Site& source, const Order& order, Findings& findings) {
  HELIOS_TRY(const std::vector<Table> tables, ReadTables(source));
  std::vector<std::string> keyless;
  for (const Table& table : tables) {
    if (!table.has_identity && !table.is_unlogged) keyless.push_back(table.title);
  }
  if (!keyless.empty() && !order.sets_identity_full) {
    findings.Problem(
        fmt::format("These tables have no replica identity. Once published, they would refuse "
                    "UPDATE and DELETE: {}.",
                    Listed(keyless)),
        "Give them a primary key, or add --replica-identity-full. That logs their whole rows until "
        "the import ends.");
  } else if (!keyless.empty()) {
    findings.Note(fmt::format("until the import ends, these tables have REPLICA IDENTITY FULL: {}.",
                              Listed(keyless)));
  }
  HELIOS_TRY(CheckGeneratedKeys(source, findings));
  HELIOS_TRY(
      const auto deferring,
      RelationsWhere(
          source,
          "c.oid IN (SELECT indrelid FROM pg_index WHERE indisprimary AND NOT indimmediate)"));
  if (!deferring.empty()) {
    findings.Note(
        fmt::format("an UPDATE that shifts the DEFERRABLE primary keys of these tables would stop "
                    "the import: {}.",
                    Listed(deferring)));
  }
  return CheckUnpublished(source, order, findings);
}

Status CheckUnpublished(Site& source, const Order& order, Findings& findings) {
  HELIOS_TRY(const std::vector<Table> tables, ReadTables(source));
  std::vector<std::string> unlogged;
  int64_t byte_count = 0;
  for (const Table& table : UnloggedTables(tables)) {
    unlogged.push_back(table.title);
    byte_count += table.byte_count;
  }
  if (!unlogged.empty()) {
    CheckChoice(fmt::format("unlogged tables ({}; {})", Listed(unlogged), ByteText(byte_count)),
                order.unlogged, "--unlogged", findings);
  }
  HELIOS_TRY(const int64_t object_count,
             source.Number("SELECT count(*) FROM pg_largeobject_metadata"));
  if (object_count > 0) {
    CheckChoice(Counted(object_count, "large object"), order.large_objects, "--large-objects",
                findings);
  }
  HELIOS_TRY(const std::vector<ReplicaTrigger> triggers, ReadReplicaTriggers(source));
  if (order.has_way_back && !triggers.empty()) {
    findings.Problem(fmt::format("Trigger {} of {} would fire again for changes that come back.",
                                 triggers[0].name, triggers[0].table),
                     "Run ALTER TABLE ... ENABLE TRIGGER for it, or leave out --way-back.");
  }
  return Status::Ok();
}

Result<std::vector<std::string>> TrySchema(const SchemaDump& dump, Site& source, Site& target,
                                           const std::string& scratch, const Order& order,
                                           Findings& findings) {
  const std::string drop = fmt::format("DROP DATABASE IF EXISTS {} WITH (FORCE)", scratch);
  HELIOS_TRY(target.Run(drop));
  HELIOS_TRY(target.Run(fmt::format("CREATE DATABASE {} TEMPLATE template0", scratch)));
  const Result<std::vector<RefusedEntry>> refused = [&]() -> Result<std::vector<RefusedEntry>> {
    HELIOS_TRY(Site site, target.OpenAnother(scratch));
    HELIOS_TRY(std::vector<RefusedEntry> entries, dump.Try(site, findings.console()));
    HELIOS_TRY(CheckCalledFunctions(source, site, findings));
    return entries;
  }();
  if (!refused.ok()) sys::Terminal::ForgetInterrupt();
  const Status dropped = target.Run(drop);
  HELIOS_TRY(refused.status());
  HELIOS_TRY(dropped);
  std::vector<std::string> keys;
  int64_t consequence_count = 0;
  for (const auto& [entry, reason] : *refused) {
    // Without these, roles would see rows that the source hides.
    bool guards = entry.title.starts_with("ROW SECURITY ");
    if (entry.title.starts_with("POLICY ")) {
      HELIOS_TRY(guards,
                 source.Finds(fmt::format(
                     "SELECT FROM pg_policy WHERE oid = {} AND NOT polpermissive", entry.oid)));
    }
    const bool is_needed = guards || entry.title.starts_with("TABLE ") || entry.number == 0 ||
                           (entry.title.starts_with("SEQUENCE ") && entry.oid != 0);
    if (order.skips_refused && !is_needed) {
      findings.Note(fmt::format("the target will lack {}: {}.", entry.title, reason));
      keys.push_back(KeyOf(entry));
    } else if (findings.has_problems() && LacksRefusedObject(reason, *refused, entry)) {
      ++consequence_count;
    } else {
      findings.Problem(fmt::format("The target refuses {}: {}.", entry.title, reason),
                       is_needed ? "Change it at the source."
                                 : "Change it at the source, or leave it out with --skip-refused.");
    }
  }
  if (consequence_count > 0)
    findings.Note(fmt::format("because of these, the target would also lack {}.",
                              Counted(consequence_count, "other object")));
  return keys;
}

}  // namespace helios::importer
