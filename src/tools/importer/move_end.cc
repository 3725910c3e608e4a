// The ends of an import other than the switch, and what follows one with a way back.
#include <fmt/format.h>

#include "cdc/pgclient/quote.h"
#include "tools/importer/internal/copying.h"
#include "tools/importer/internal/ddl_capture.h"
#include "tools/importer/internal/move.h"
#include "tools/importer/internal/write_gate.h"

namespace helios::importer {
namespace {

Status NoWayBack() {
  return Obstacle()
      .Message("the source does not follow the target")
      .Hint("It does after a switch with --way-back. If that was interrupted, repeat its command.");
}

}  // namespace

Status Move::RemoveFeed(Feed feed) {
  HELIOS_TRY(feed.DropSubscription());
  HELIOS_TRY(feed.DropSlot());
  HELIOS_TRY(RemoveDdlCapture(feed.from()));
  HELIOS_TRY(RemoveDdlCapture(feed.to()));
  return feed.DropPublication();
}

Status Move::CompareNow() {
  if (!server_->has_database) {
    return Error(ErrorCode::kInvalidCatalogName)
        .Message("the target has no database {}", server_->database);
  }
  HELIOS_TRY(Moment first, Moment::Open(*source_));
  HELIOS_TRY(Moment second, Moment::Open(target()));
  HELIOS_TRY(first.Keep());
  HELIOS_TRY(second.Keep());
  return CompareMoments(first, second);
}

Status Move::SwitchBack() {
  if (stage() != Stage::kWayBack) return NoWayBack();
  if (HaveWritesMoved(*target_notes_)) return Finish();
  HELIOS_TRY(UndoSwitch(target(), *target_notes_, console_));
  HELIOS_TRY(const bool is_read_only, AreWritesStopped(*source_));
  if (!is_read_only) {
    return Obstacle()
        .Message("the source takes writes already")
        .Hint("Stop them with {}.", StopWritesStatement(*source_));
  }
  Feed feed = Backward();
  HELIOS_TRY(feed.Enable());
  HELIOS_TRY(AlignTables(feed));
  HELIOS_TRY(const SwitchPlan plan, PlanSwitch(target()));
  HELIOS_TRY(CatchUp(feed, order_.pause_us_max, console_));
  HELIOS_TRY(RefreshViews(target(), *source_, console_));
  Status verdict;
  {
    HELIOS_TRY(SwitchMoments moments, Switch(feed, plan, console_));
    verdict = CompareMoments(moments.from, moments.to);
  }
  if (!verdict.Is(ErrorCode::kDataCorrupted)) HELIOS_TRY(verdict);
  HELIOS_TRY(Finish());
  return verdict;
}

Status Move::Finish() {
  if (stage() != Stage::kWayBack) return NoWayBack();
  const bool went_back = HaveWritesMoved(*target_notes_);
  HELIOS_TRY(went_back ? CompleteSwitch(*source_) : UndoSwitch(target(), *target_notes_, console_));
  HELIOS_TRY(RemoveFeed(Backward()));
  HELIOS_TRY(target_notes_->Drop());
  const Site& left = went_back ? target() : *source_;
  console_.Say(fmt::format("Done. The {} gets no more changes, and stays read-only until {}.",
                           left.role(), AllowWritesStatement(left)));
  return Status::Ok();
}

Status Move::Abandon() {
  // The source must get rid of its slot even if the target is gone for good.
  const Status reached = ConnectTarget();
  if (reached.Is(ErrorCode::kQueryCanceled) || reached.Is(ErrorCode::kObjectInUse)) return reached;
  const bool has_target = reached.ok() && has_begun() && is_ours_;
  const bool has_source =
      source_notes_->exists() && !(has_target && target_notes_->Has(kCopyOnlyNote));
  if (has_switched()) {
    return Obstacle()
        .Message("the import has switched, so the target may have newer rows")
        .Hint("Run the command without --abandon. To return, see --switch-back.");
  }
  if (!has_target && !has_source) {
    HELIOS_TRY(reached);
    console_.Say("There is no import to abandon.");
    return Status::Ok();
  }
  if (has_target && has_source) HELIOS_TRY(CheckSameImport());
  if (has_source) HELIOS_TRY(UndoSwitch(*source_, *source_notes_, console_));
  if (!has_target) {
    Feed feed(*source_, *source_notes_, *source_, name_);
    HELIOS_TRY(const bool is_read, feed.IsSlotActive());
    if (is_read) {
      return Obstacle()
          .Message("the source is followed by another target than the one that is named")
          .Detail("{}", reached.ok() ? "" : reached.info().message)
          .Hint("Name it with -h, -p and -d.");
    }
    HELIOS_TRY(feed.DropSlot());
    HELIOS_TRY(RemoveDdlCapture(*source_));
    HELIOS_TRY(feed.DropPublication());
    console_.Say(
        "Abandoned at the source, which is as it was. The target was not found: drop its "
        "subscription and its database there.");
    return Status::Ok();
  }
  if (!target_notes_->Has(kCopyOnlyNote)) {
    HELIOS_TRY(RemoveFeed(Backward()));
    HELIOS_TRY(RemoveFeed(Forward()));
  }
  if (!target_notes_->Has(kCreatedNote)) {
    HELIOS_TRY(target_notes_->Drop(AllowWritesStatement(target())));
    console_.Say("Abandoned. The source is as it was, and the target keeps what was copied.");
    return Status::Ok();
  }
  HELIOS_TRY(server_->site, target().OpenAnother("postgres"));
  HELIOS_TRY(target().Run(
      fmt::format("DROP DATABASE {} WITH (FORCE)", pgclient::QuoteName(server_->database))));
  console_.Say("Abandoned. The source is as it was, and the target's database is dropped.");
  return Status::Ok();
}

}  // namespace helios::importer
