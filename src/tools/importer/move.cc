#include "tools/importer/internal/move.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "cdc/pgclient/options.h"
#include "common/base/hash.h"
#include "common/sys/clock.h"
#include "tools/importer/internal/inventory.h"

namespace helios::importer {
namespace {

constexpr const char* kStageNote = "stage";
constexpr const char* kBackAddressNote = "target_for_source";
constexpr std::string_view kStageNames[] = {"",          "tables",   "rows",    "indexes",
                                            "following", "switched", "way_back"};

// The options that hold for all later runs, by their notes.
constexpr std::pair<const char*, bool Order::*> kLastingFlags[] = {
    {"way_back", &Order::has_way_back},
    {"identity_full", &Order::sets_identity_full},
    {"no_owner", &Order::omits_owners}};
constexpr std::pair<const char*, std::string Order::*> kLastingChoices[] = {
    {"unlogged", &Order::unlogged}, {"large_objects", &Order::large_objects}};

// Keeps other runs away from the database while the session lives.
Status LockDatabase(Site& site) {
  // The session of a run that was killed may linger for a moment.
  constexpr int kAttemptCountMax = 20;
  for (int attempt = 0; attempt < kAttemptCountMax; ++attempt) {
    HELIOS_TRY(const bool is_locked,
               site.Finds("SELECT WHERE pg_try_advisory_lock(1214606441, 1869836576)"));
    if (is_locked) return Status::Ok();
    HELIOS_TRY(Wait(50 * sys::kMicrosPerMilli));
  }
  return Error(ErrorCode::kObjectInUse)
      .Message("another heliosdb import works on {}{}", site.Address(),
               site.role() == "target" ? ", or the target is the source" : "")
      .Hint("Name the target with -h, -p and -d. A running import switches on SIGUSR1.");
}

}  // namespace

Status Move::Run() {
  HELIOS_TRY(pgclient::ParseConninfo(order_.source_for_target));
  HELIOS_TRY(pgclient::ParseConninfo(order_.target_for_source));
  HELIOS_TRY(ConnectSource());
  if (order_.action == Action::kAbandon) return Abandon();
  HELIOS_TRY(ConnectTarget());
  if (order_.action == Action::kCompare) return CompareNow();
  HELIOS_TRY(CheckSameImport());
  if (order_.action == Action::kSwitchBack) return SwitchBack();
  if (order_.action == Action::kFinish) return Finish();
  if (has_begun() && order_.action == Action::kCheck) {
    console_.Say(
        fmt::format("The import has begun. Its stage is: {}.", target_notes_->Get(kStageNote)));
    return Status::Ok();
  }
  if (has_begun() && target_notes_->Has(kCopyOnlyNote) != is_copy_only()) {
    return Obstacle().Message("the import was begun {} --copy-only",
                              is_copy_only() ? "without" : "with");
  }
  if (is_copy_only()) return CopyOnce();
  if (stage() == Stage::kWayBack) {
    console_.Say(
        "The switch is over, and the source follows the target. End that with --finish, "
        "or return with --switch-back.");
    return Status::Ok();
  }
  if (has_switched()) return AfterSwitch(nullptr);
  if (has_begun()) {
    HELIOS_TRY(Resume());
  } else {
    HELIOS_TRY(Check(""));
    if (order_.action == Action::kCheck) return Status::Ok();
    HELIOS_TRY(Begin());
  }
  if (stage() == Stage::kTables) HELIOS_TRY(CreateTables());
  if (stage() == Stage::kRows) HELIOS_TRY(CopyBySubscription());
  if (stage() == Stage::kIndexes) HELIOS_TRY(BuildIndexes());
  return Follow();
}

Status Move::Resume() {
  console_.Say(fmt::format("Resuming the import of {}.", source_->Address()));
  HELIOS_TRY(UndoSwitch(*source_, *source_notes_, console_));
  HELIOS_TRY(programs_, FindPrograms(order_.programs, source_->major_version()));
  HELIOS_TRY(SaveStage(stage()));
  Feed feed = Forward();
  HELIOS_TRY(const bool is_subscribed, feed.IsSubscribed());
  if (!is_subscribed && stage() > Stage::kRows) {
    return Obstacle()
        .Message("the target has lost the subscription {}", name_)
        .Hint("Begin anew: run the command with --abandon, then without.");
  }
  if (!is_subscribed || order_.source_for_target.empty()) return Status::Ok();
  HELIOS_TRY(const std::string conninfo,
             ConninfoForServer(source_->options(), order_.source_for_target));
  return feed.SetConnection(conninfo);
}

Status Move::ConnectSource() {
  HELIOS_TRY(source_, OpenSource(order_));
  if (source_->is_heliosdb()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the source is a HeliosDB")
        .Hint("Use pg_dump or CREATE SUBSCRIPTION between two of them.");
  }
  // A slot's name holds for the whole server.
  HELIOS_TRY(const int64_t oid, source_->Number(fmt::format("SELECT oid {}", kThisDatabase)));
  name_ = fmt::format("heliosdb_import_{}", oid);
  HELIOS_TRY(LockDatabase(*source_));
  HELIOS_TRY(source_notes_, Journal::AtSource(*source_, name_));
  return Status::Ok();
}

Status Move::ConnectTarget() {
  HELIOS_TRY(server_, OpenTarget(order_, *source_));
  return server_->has_database ? EnterTarget() : Status::Ok();
}

Status Move::EnterTarget() {
  HELIOS_TRY(LockDatabase(target()));
  HELIOS_TRY(target_notes_, Journal::AtTarget(target()));
  const std::string source = fmt::format("{} {:x}", name_, HashBytes(source_->database()));
  is_ours_ = !has_begun() || target_notes_->Get(kSourceNote) == source;
  if (!has_begun()) target_notes_->Set(kSourceNote, source);
  if (is_ours_) RecallOptions();
  return Status::Ok();
}

Status Move::CheckSameImport() {
  if (!is_ours_) {
    return Obstacle()
        .Message("{} is the target of an import from another database", target().Address())
        .Hint("Name another database with -d.");
  }
  const std::string id = has_begun() ? target_notes_->Get(kIdNote) : "";
  const bool needs_source = has_begun() ? !target_notes_->Has(kCopyOnlyNote) : !is_copy_only();
  if (!needs_source) return Status::Ok();
  if (source_notes_->exists() && source_notes_->Get(kIdNote) != id) {
    is_ours_ = false;
    return Obstacle()
        .Message("{} is being imported into another target", source_->Address())
        .Hint("Name that target, or end its import with --abandon.");
  }
  // The source's journal begins after the target's, and ends before it.
  if (!source_notes_->exists() && stage() > Stage::kTables && stage() < Stage::kSwitched) {
    return Obstacle()
        .Message("the source has lost the publication {}", name_)
        .Hint("Begin anew: run the command with --abandon, then without.");
  }
  return Status::Ok();
}

void Move::RecallOptions() {
  for (const auto& [note, flag] : kLastingFlags) order_.*flag |= target_notes_->Has(note);
  for (const auto& [note, choice] : kLastingChoices) {
    if ((order_.*choice).empty()) order_.*choice = target_notes_->Get(note);
  }
  if (order_.target_for_source.empty())
    order_.target_for_source = target_notes_->Get(kBackAddressNote);
  if (has_begun()) skipped_keys_ = WordsOf(target_notes_->Get(kSkippedNote));
}

Status Move::SaveStage(Stage stage) {
  for (const auto& [note, flag] : kLastingFlags)
    target_notes_->Set(note, order_.*flag ? "yes" : "");
  for (const auto& [note, choice] : kLastingChoices) target_notes_->Set(note, order_.*choice);
  // Every user can read the journal.
  HELIOS_TRY(pgclient::Options address, pgclient::ParseConninfo(order_.target_for_source));
  std::erase_if(address, [](const auto& option) { return option.first.ends_with("password"); });
  target_notes_->Set(kBackAddressNote, pgclient::FormatConninfo(address));
  return target_notes_->Save(kStageNote, std::string(kStageNames[static_cast<size_t>(stage)]));
}

Stage Move::stage() const {
  if (!has_begun()) return Stage::kChecks;
  const auto* const found = std::ranges::find(kStageNames, target_notes_->Get(kStageNote));
  if (found == std::end(kStageNames)) return Stage::kChecks;
  return static_cast<Stage>(found - std::begin(kStageNames));
}

bool Move::has_switched() const {
  return stage() >= Stage::kSwitched || HaveWritesMoved(*source_notes_);
}

bool Move::can_be_abandoned() const { return has_begun() && is_ours_ && !has_switched(); }

Feed Move::Forward() { return {*source_, *source_notes_, target(), name_}; }

Feed Move::Backward() {
  return {target(), *target_notes_, *source_,
          fmt::format("heliosdb_import_back_{}", NumberOf(target_notes_->Get(kIdNote)))};
}

Result<std::set<std::string>> Move::UnloggedNames() {
  HELIOS_TRY(const std::vector<Table> tables, ReadTables(*source_));
  std::set<std::string> names;
  for (const Table& table : UnloggedTables(tables)) names.insert(table.name);
  return names;
}

Result<std::vector<Table>> Move::TablesOf(Site& site) {
  HELIOS_TRY(std::vector<Table> tables, ReadTables(site));
  if (&site == &*source_) return tables;
  HELIOS_TRY(const std::set<std::string> unlogged, UnloggedNames());
  for (Table& table : tables) table.is_unlogged = unlogged.contains(table.name);
  return tables;
}

Status Move::CompareMoments(Moment& from, const Moment& to) {
  ComparisonScope scope = {.has_large_objects = order_.large_objects != "skip",
                           .job_count = order_.job_count};
  if (order_.unlogged == "skip") {
    HELIOS_TRY(scope.skipped_tables, UnloggedNames());
  }
  return Compare(from, to, scope, console_);
}

}  // namespace helios::importer
