#include "tools/importer/internal/switchover.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/sys/clock.h"
#include "common/sys/terminal.h"
#include "tools/importer/internal/copying.h"
#include "tools/importer/internal/fence.h"
#include "tools/importer/internal/write_gate.h"

namespace helios::importer {
namespace {

// Notes of the journal. Writes are "stopped" by the import, "found" stopped, or "moved".
constexpr const char* kWritesNote = "writes";
constexpr const char* kWayBackNote = "back_from";

constexpr int64_t kQuickArrivalUs = 200 * sys::kMicrosPerMilli;

Status AwaitLastChange(Feed& feed, int64_t deadline_us) {
  HELIOS_TRY(const std::string mark, feed.Mark());
  while (true) {
    HELIOS_TRY(const int64_t bytes, feed.BytesBehind(mark));
    if (bytes == 0) return Status::Ok();
    if (NowUs() > deadline_us) {
      return Obstacle()
          .Message("the last change did not arrive in time")
          .Detail("The {} was {} behind.", feed.to().role(), ByteText(bytes))
          .Hint("Switch at a quieter time, or with a longer --pause-limit.");
    }
    HELIOS_TRY(Wait(sys::kMicrosPerMilli));
  }
}

Status EnableTriggers(Site& site, const std::vector<ReplicaTrigger>& triggers) {
  std::string sql;
  for (const ReplicaTrigger& trigger : triggers) {
    sql += fmt::format("ALTER TABLE {} ENABLE {} TRIGGER {};", trigger.table,
                       trigger.fires_always ? "ALWAYS" : "REPLICA", trigger.name);
  }
  return sql.empty() ? Status::Ok() : site.Run(sql);
}

// Triggers that stay on a busy table refuse nothing.
Status TidyFence(Site& site) {
  Status status = RemoveFence(site);
  return status.Is(ErrorCode::kLockNotAvailable) ? Status::Ok() : status;
}

// Keeps both moments while the table's writers wait, and all that they have written has arrived.
Status KeepCommonMoments(Feed& feed, const Table& table, int64_t wait_us_max,
                         SwitchMoments& moments) {
  HELIOS_TRY(Site holder, feed.from().OpenAnother());
  const int64_t deadline_us = NowUs() + wait_us_max;
  // Briefly each time: new writers queue behind this.
  const std::string lock =
      fmt::format("BEGIN; SET LOCAL lock_timeout = 250; LOCK ONLY {} IN SHARE MODE", table.name);
  for (Status locked = holder.Run(lock); !locked.ok(); locked = holder.Run("ROLLBACK; " + lock)) {
    if (!locked.Is(ErrorCode::kLockNotAvailable)) return locked;
    if (NowUs() > deadline_us) {
      return Obstacle()
          .Message("cannot compare {}: a transaction that writes to it stays open", table.title)
          .Hint("End it, or switch with a longer --pause-limit.");
    }
    HELIOS_TRY(Wait(kQuickArrivalUs));
  }
  HELIOS_TRY(AwaitLastChange(feed, NowUs() + wait_us_max));
  HELIOS_TRY(moments.from.Keep());
  return moments.to.Keep();
}

// A table that is being written differs by what is on its way, so that gets a second look.
Status ProveSameRows(Feed& feed, const SwitchPlan& plan, SwitchMoments& moments, Console& console) {
  const auto compare = [&](const std::vector<Table>& tables) -> Result<std::vector<Table>> {
    HELIOS_TRY(std::vector<Table> differing,
               FindDiffering(moments.from, moments.to, tables, plan.job_count, console));
    HELIOS_TRY(moments.from.site.Run("COMMIT"));
    HELIOS_TRY(moments.to.site.Run("COMMIT"));
    return differing;
  };
  HELIOS_TRY(CatchUp(feed, plan.wait_us_max, console));
  HELIOS_TRY(moments.from.Keep());
  HELIOS_TRY(moments.to.Keep());
  HELIOS_TRY(const std::vector<Table> doubtful, compare(plan.fed_tables));
  std::vector<std::string> titles;
  for (const Table& table : doubtful) {
    HELIOS_TRY(CatchUp(feed, plan.wait_us_max, console));
    HELIOS_TRY(KeepCommonMoments(feed, table, plan.wait_us_max, moments));
    HELIOS_TRY(const std::vector<Table> differing, compare({table}));
    if (!differing.empty()) titles.push_back(table.title);
  }
  if (titles.empty()) return Status::Ok();
  return Obstacle()
      .Message("the {} has other rows in these tables: {}", feed.to().role(), Listed(titles))
      .Hint("The {} still takes the writes. Make the rows equal, or begin anew.",
            feed.from().role());
}

// Steps 2 to 6.
Status MoveWrites(Feed& feed, const SwitchPlan& plan, SequenceCarrier& sequences,
                  SwitchMoments& moments, Console& console) {
  Site& from = feed.from();
  Journal& journal = feed.journal();
  const int64_t deadline_us = NowUs() + plan.wait_us_max;
  HELIOS_TRY(const bool were_stopped, AreWritesStopped(from));
  HELIOS_TRY(
      journal.Save(kWritesNote, were_stopped ? "found" : "stopped", StopWritesStatement(from)));
  HELIOS_TRY(EndWriters(from, {moments.from.site.connection().backend_pid()}, deadline_us));
  HELIOS_TRY(RaiseFence(from, deadline_us));
  HELIOS_TRY(CheckWritesCanStop(from));
  HELIOS_TRY(AwaitLastChange(feed, deadline_us));
  HELIOS_TRY(plan.check_catalogs());
  HELIOS_TRY(feed.Disable());
  HELIOS_TRY(moments.from.Keep());
  HELIOS_TRY(sequences.Carry());
  HELIOS_TRY(CopyTables(from, moments.from.snapshot, feed.to(), plan.unlogged_tables,
                        plan.job_count, console));
  if (plan.copies_large_objects) {
    HELIOS_TRY(CopyLargeObjects(moments.from.site, feed.to(), plan.has_owners));
  }
  HELIOS_TRY(EnableTriggers(feed.to(), plan.triggers));
  HELIOS_TRY(moments.to.Keep());
  if (plan.way_back != nullptr) {
    HELIOS_TRY(std::string mark, plan.way_back->Mark());
    journal.Set(kWayBackNote, std::move(mark));
  }
  HELIOS_TRY(CheckInterrupt());
  const std::string before = journal.Get(kWritesNote);
  Status decided = journal.Save(kWritesNote, "moved");
  // It may have committed all the same. The undoing then overwrites it.
  if (!decided.ok()) journal.Set(kWritesNote, before);
  return decided;
}

Status GiveUp(Feed& feed, const SwitchPlan& plan, Console& console) {
  sys::Terminal::ForgetInterrupt();
  HELIOS_TRY(feed.from().Mend());
  HELIOS_TRY(UndoSwitch(feed.from(), feed.journal(), console));
  HELIOS_TRY(feed.to().Mend());
  HELIOS_TRY(DisableTriggers(feed.to(), plan.triggers));
  return feed.Enable();
}

}  // namespace

Status CatchUp(Feed& feed, int64_t wait_us_max, Console& console) {
  constexpr int kPatientRoundCount = 10;
  for (int round = 0;; ++round) {
    const int64_t began_us = NowUs();
    HELIOS_TRY(const std::string mark, feed.Mark());
    for (int64_t interval_us = sys::kMicrosPerMilli;; interval_us += interval_us / 4) {
      HELIOS_TRY(const int64_t bytes, feed.BytesBehind(mark));
      if (bytes == 0) break;
      interval_us = std::min(interval_us, kQuickArrivalUs);
      if (NowUs() - began_us > kQuickArrivalUs) {
        HELIOS_TRY(feed.CheckHealth());
        console.Show("Catching up", std::nullopt, ByteText(bytes) + " behind");
      }
      HELIOS_TRY(Wait(interval_us));
    }
    const int64_t took_us = NowUs() - began_us;
    if (took_us <= kQuickArrivalUs) return Status::Ok();
    if (round >= kPatientRoundCount && took_us <= wait_us_max / 2) return Status::Ok();
    console.Show("Catching up", std::nullopt, "changes arrive after " + DurationText(took_us));
  }
}

Result<SwitchMoments> Switch(Feed& feed, const SwitchPlan& plan, Console& console) {
  Site& from = feed.from();
  HELIOS_TRY(CheckWritesCanStop(from));
  HELIOS_TRY(SequenceCarrier sequences, SequenceCarrier::Prepare(from, feed.to()));
  HELIOS_TRY(sequences.Carry());
  HELIOS_TRY(Moment first, Moment::Open(from));
  HELIOS_TRY(Moment second, Moment::Open(feed.to()));
  SwitchMoments moments = {std::move(first), std::move(second)};
  HELIOS_TRY(plan.check_catalogs());
  HELIOS_TRY(ProveSameRows(feed, plan, moments, console));
  HELIOS_TRY(CatchUp(feed, plan.wait_us_max, console));
  console.Say(fmt::format("Stopping the writes at the {}.", from.role()));
  const int64_t began_us = NowUs();
  if (Status moved = MoveWrites(feed, plan, sequences, moments, console); !moved.ok()) {
    if (const Status undone = GiveUp(feed, plan, console); !undone.ok()) {
      console.Say(fmt::format("The switch is not wholly undone ({}). Run the command again.",
                              undone.info().message));
    }
    return moved;
  }
  // Nobody can write until this is done, so it is not to be interrupted.
  feed.to().connection().set_interrupt({});
  const Status completed = CompleteSwitch(feed.to(), {moments.to.site.connection().backend_pid()});
  feed.to().connection().set_interrupt(CheckInterrupt);
  HELIOS_TRY(completed);
  console.Say(fmt::format("Switched after a pause of {} ms. Writes now go to {}.",
                          (NowUs() - began_us) / sys::kMicrosPerMilli, feed.to().Address()));
  return moments;
}

bool HaveWritesMoved(const Journal& journal) { return journal.Get(kWritesNote) == "moved"; }

std::string WayBackMark(const Journal& journal) { return journal.Get(kWayBackNote); }

Status CompleteSwitch(Site& to, const std::vector<int>& spared) {
  HELIOS_TRY(const bool are_stopped, AreWritesStopped(to));
  if (!are_stopped) return Status::Ok();
  HELIOS_TRY(to.Run(AllowWritesStatement(to)));
  HELIOS_TRY(EndReaders(to, spared));
  return TidyFence(to);
}

Status UndoSwitch(Site& from, Journal& journal, Console& console) {
  if (!journal.Has(kWritesNote) || HaveWritesMoved(journal)) return Status::Ok();
  if (journal.Get(kWritesNote) != "stopped") return journal.Save(kWritesNote, "");
  HELIOS_TRY(journal.Save(kWritesNote, "", AllowWritesStatement(from)));
  console.Say(fmt::format("The switch did not happen. The {} takes writes again.", from.role()));
  HELIOS_TRY(EndReaders(from, {}));
  return TidyFence(from);
}

Status DisableTriggers(Site& site, const std::vector<ReplicaTrigger>& triggers) {
  std::string sql;
  for (const ReplicaTrigger& trigger : triggers) {
    sql += fmt::format("ALTER TABLE {} DISABLE TRIGGER {};", trigger.table, trigger.name);
  }
  return sql.empty() ? Status::Ok() : site.Run(sql);
}

}  // namespace helios::importer
