// An import from its checks until the target has all rows and indexes.
#include <fmt/format.h>

#include "cdc/pgclient/quote.h"
#include "common/sys/randomness.h"
#include "tools/importer/internal/access_facts.h"
#include "tools/importer/internal/copying.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/move.h"
#include "tools/importer/internal/roles.h"
#include "tools/importer/internal/write_gate.h"

namespace helios::importer {
namespace {

std::string CopiedText(const std::vector<Table>& tables, int64_t began_us) {
  int64_t byte_count = 0;
  for (const Table& table : tables) byte_count += table.byte_count;
  return fmt::format("Copied {} with {} in {}.", Counted(std::ssize(tables), "table"),
                     ByteText(byte_count), DurationText(NowUs() - began_us));
}

}  // namespace

Status Move::Check(const std::string& snapshot) {
  console_.Say(
      fmt::format("Checking {} (PostgreSQL {}).", source_->Address(), source_->major_version()));
  Findings findings(console_);
  HELIOS_TRY(CheckSource(*source_, findings));
  HELIOS_TRY(CheckTarget(*server_, findings));
  HELIOS_TRY(CheckSettings(*source_, target(), findings));
  const Result<std::string> programs = FindPrograms(order_.programs, source_->major_version());
  if (!programs.ok()) {
    findings.Problem(programs.status().info().message + ".", programs.status().info().hint);
  }
  const bool can_try_schema = !findings.has_problems();
  if (!is_copy_only()) {
    HELIOS_TRY(CheckReplication(*source_, order_, findings));
    HELIOS_TRY(CheckTables(*source_, order_, findings));
  }
  if (!can_try_schema) return findings.Verdict();
  programs_ = *programs;
  HELIOS_TRY(facts_, DigestFacts(*source_, !order_.omits_owners));
  HELIOS_TRY(TakeDump(snapshot));
  std::vector<std::string> roles;
  if (!order_.omits_owners) {
    HELIOS_TRY(roles, CopyRoles(*source_, target(), console_));
  }
  auto keys = TrySchema(*dump_, *source_, target(), name_ + "_trial", order_, findings);
  const bool goes_on = keys.ok() && !findings.has_problems() && order_.action != Action::kCheck;
  if (!goes_on && !roles.empty()) HELIOS_TRY(target().Run("DROP ROLE " + Joined(roles)));
  HELIOS_TRY(skipped_keys_, std::move(keys));
  dump_->Skip(skipped_keys_);
  HELIOS_TRY(findings.Verdict());
  console_.Say("Nothing is in the way.");
  if (goes_on && !roles.empty()) {
    console_.Say(fmt::format("Created {}.", Counted(std::ssize(roles), "role")));
  }
  return Status::Ok();
}

Status Move::TakeDump(const std::string& snapshot) {
  if (dump_ != nullptr) return Status::Ok();
  HELIOS_TRY(dump_, SchemaDump::Take(*source_, {.programs = programs_,
                                                .snapshot = snapshot,
                                                .omits_owners = order_.omits_owners}));
  dump_->Skip(skipped_keys_);
  return Status::Ok();
}

Status Move::Begin() {
  if (!server_->has_database) {
    HELIOS_TRY(target().Run(fmt::format("CREATE DATABASE {} TEMPLATE template0",
                                        pgclient::QuoteName(server_->database))));
    HELIOS_TRY(server_->site, target().OpenAnother(server_->database));
    server_->has_database = true;
    HELIOS_TRY(EnterTarget());
    target_notes_->Set(kCreatedNote, "yes");
  }
  if (source_->major_version() >= 16)
    HELIOS_TRY(target().Run(fmt::format("ALTER DATABASE {} SET postgresql_version = 18",
                                        pgclient::QuoteName(server_->database))));
  target_notes_->Set(kIdNote, std::to_string(sys::SecureRandom32()));
  target_notes_->Set(kCopyOnlyNote, is_copy_only() ? "yes" : "");
  target_notes_->Set(kFactsNote, facts_);
  target_notes_->Set(kSkippedNote, Joined(skipped_keys_, " "));
  return SaveStage(Stage::kTables);
}

Status Move::CreateTables() {
  if (!is_copy_only()) {
    HELIOS_TRY(source_notes_->Save(kIdNote, target_notes_->Get(kIdNote)));
    // A client that came too early would write what the source never sees.
    HELIOS_TRY(target().Run(StopWritesStatement(target())));
    HELIOS_TRY(EndReaders(target(), {}));
    HELIOS_TRY(std::string fingerprint, FingerprintSchema(programs_, *source_));
    target_notes_->Set(kSchemaNote, std::move(fingerprint));
  }
  HELIOS_TRY(const bool is_empty, IsEmpty(target()));
  if (is_empty) {
    HELIOS_TRY(TakeDump());
    HELIOS_TRY(dump_->RestoreTables(target(), console_));
  }
  HELIOS_TRY(CopyDatabaseProperties(*source_, target(), !order_.omits_owners, console_));
  console_.Say(fmt::format("Created the tables in {}.", target().Address()));
  return SaveStage(Stage::kRows);
}

Status Move::CopyBySubscription() {
  const int64_t began_us = NowUs();
  Feed feed = Forward();
  HELIOS_TRY(const std::vector<Table> all, ReadTables(*source_));
  const std::vector<Table> tables = LoggedTables(all);
  HELIOS_TRY(const bool is_subscribed, feed.IsSubscribed());
  if (!is_subscribed) {
    HELIOS_TRY(feed.Publish(tables, order_.sets_identity_full));
    console_.Say("Subscribing. This waits for the transactions that are open at the source.");
    HELIOS_TRY(const std::string conninfo,
               ConninfoForServer(source_->options(), order_.source_for_target));
    HELIOS_TRY(feed.Subscribe(conninfo, Feed::Start::kWithCopy));
  }
  HELIOS_TRY(feed.Enable());
  HELIOS_TRY(feed.AwaitCopy(tables, console_));
  console_.Say(CopiedText(tables, began_us));
  return SaveStage(Stage::kIndexes);
}

Status Move::BuildIndexes() {
  const int64_t began_us = NowUs();
  if (!is_copy_only()) {
    // A foreign key locks two tables, and could deadlock with a transaction that is being applied.
    Feed feed = Forward();
    HELIOS_TRY(feed.Disable());
    HELIOS_TRY(feed.AwaitWorkersEnd());
  }
  HELIOS_TRY(TakeDump());
  HELIOS_TRY(dump_->RestoreRest(target(), order_.job_count, console_));
  console_.Say(fmt::format("Created indexes, constraints and triggers in {}.",
                           DurationText(NowUs() - began_us)));
  HELIOS_TRY(const int64_t view_count, RefreshViews(*source_, target(), console_));
  if (view_count > 0)
    console_.Say(fmt::format("Filled {}.", Counted(view_count, "materialized view")));
  are_views_fresh_ = true;
  return is_copy_only() ? Status::Ok() : SaveStage(Stage::kFollowing);
}

Status Move::CopyOnce() {
  HELIOS_TRY(Moment source, Moment::Open(*source_));
  HELIOS_TRY(source.Keep());
  if (has_begun()) {
    console_.Say(fmt::format("Resuming the import of {}.", source_->Address()));
    HELIOS_TRY(programs_, FindPrograms(order_.programs, source_->major_version()));
    HELIOS_TRY(TakeDump(source.snapshot));
  } else {
    HELIOS_TRY(Check(source.snapshot));
    if (order_.action == Action::kCheck) return Status::Ok();
    HELIOS_TRY(Begin());
  }
  if (stage() == Stage::kTables) HELIOS_TRY(CreateTables());
  if (stage() == Stage::kRows) {
    const int64_t began_us = NowUs();
    HELIOS_TRY(std::vector<Table> tables, ReadTables(source.site));
    if (order_.unlogged == "skip") tables = LoggedTables(tables);
    // A snapshot does not hide TRUNCATE.
    if (!tables.empty()) {
      HELIOS_TRY(source.site.Run(fmt::format("LOCK {} IN ACCESS SHARE MODE", OnlyList(tables))));
    }
    HELIOS_TRY(CopyTables(*source_, source.snapshot, target(), tables, order_.job_count, console_));
    if (order_.large_objects != "skip") {
      HELIOS_TRY(CopyLargeObjects(source.site, target(), !order_.omits_owners));
    }
    HELIOS_TRY(SequenceCarrier sequences, SequenceCarrier::Prepare(source.site, target()));
    HELIOS_TRY(sequences.Carry());
    console_.Say(CopiedText(tables, began_us));
    HELIOS_TRY(Moment copy, Moment::Open(target()));
    HELIOS_TRY(copy.Keep());
    HELIOS_TRY(CompareMoments(source, copy));
    HELIOS_TRY(SaveStage(Stage::kIndexes));
  }
  HELIOS_TRY(source.site.Run("COMMIT"));
  HELIOS_TRY(BuildIndexes());
  HELIOS_TRY(target_notes_->Drop());
  console_.Say(
      fmt::format("Done. {} has the source as it was when the copy began.", target().Address()));
  return Status::Ok();
}

}  // namespace helios::importer
