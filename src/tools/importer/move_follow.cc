// An import from the moment at which the target has everything, to its end after the switch.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cdc/pgclient/quote.h"
#include "common/sys/clock.h"
#include "common/sys/terminal.h"
#include "tools/importer/internal/access_facts.h"
#include "tools/importer/internal/copying.h"
#include "tools/importer/internal/ddl_capture.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/move.h"
#include "tools/importer/internal/write_gate.h"

namespace helios::importer {
namespace {

std::set<Column> ColumnSet(const Table& table) {
  return {table.columns.begin(), table.columns.end()};
}

Status CheckSameColumns(const std::vector<Table>& tables, Site& to) {
  HELIOS_TRY(const std::vector<Table> copies, ReadTables(to));
  std::map<std::string, std::set<Column>> columns;
  for (const Table& copy : copies) columns[copy.name] = ColumnSet(copy);
  std::vector<std::string> changed;
  for (const Table& table : tables) {
    const auto found = columns.find(table.name);
    if (found == columns.end() || found->second != ColumnSet(table)) changed.push_back(table.title);
  }
  if (changed.empty()) return Status::Ok();
  return Obstacle()
      .Message("the {} lacks these tables, or has other columns in them: {}", to.role(),
               Listed(changed))
      .Hint(
          "These changes were not sent. Make them at the {} too, after SET "
          "default_transaction_read_only = off.",
          to.role());
}

// Jobs make them every night, and nobody is there to repeat that at the other end.
Status CreateNewPartitions(Feed& feed, bool has_owners) {
  HELIOS_TRY(const pgclient::Rows partitions, feed.from().Query(R"(
SELECT c.oid::regclass, inhparent::regclass, pg_get_expr(relpartbound, c.oid), relowner::regrole
FROM pg_class c JOIN pg_inherits ON inhrelid = c.oid WHERE relispartition AND relkind = 'r')"));
  HELIOS_TRY(const std::vector<std::string> names,
             feed.to().Column("SELECT oid::regclass FROM pg_class"));
  const std::set<std::string, std::less<>> present(names.begin(), names.end());
  for (size_t i = 0; i < partitions.row_count(); ++i) {
    const std::string_view name = partitions.Text(i, 0), parent = partitions.Text(i, 1);
    if (present.contains(name) || !present.contains(parent)) continue;
    std::string sql =
        fmt::format("CREATE TABLE {} PARTITION OF {} {}", name, parent, partitions.Text(i, 2));
    if (has_owners) sql += fmt::format("; ALTER TABLE {} OWNER TO {}", name, partitions.Text(i, 3));
    HELIOS_TRY(feed.to().Run(sql));
  }
  return Status::Ok();
}

// The rows of a table that was made a moment ago would stay behind.
Status CheckAllPublished(Feed& feed) {
  HELIOS_TRY(const std::vector<std::string> names,
             feed.from().Column(fmt::format(R"(
      SELECT c.oid::regclass FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind = 'r' AND relpersistence = 'p' AND {} AND c.oid NOT IN (
        SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
        WHERE pubname = '{}' UNION ALL
        SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e'))",
                                            kIsUserSchema, feed.name())));
  if (names.empty()) return Status::Ok();
  return Obstacle().Message("these tables are too new: {}", Listed(names)).Hint("Switch again.");
}

// A superuser can pass the fence.
Status CheckNoLateWrites(Feed& feed) {
  HELIOS_TRY(const int64_t count, feed.CountWaitingChanges());
  if (count == 0) return Status::Ok();
  return Error(ErrorCode::kDataCorrupted)
      .Message("the source has taken {} after the switch, which the target lacks",
               Counted(count, "change"))
      .Hint(
          "A client there switches triggers off. The slot has these changes until the command runs "
          "again.");
}

}  // namespace

Status Move::Follow() {
  Feed feed = Forward();
  HELIOS_TRY(const std::vector<ReplicaTrigger> triggers, SharedTriggers());
  HELIOS_TRY(DisableTriggers(target(), triggers));
  HELIOS_TRY(feed.Enable());
  HELIOS_TRY(AlignTables(feed));
  HELIOS_TRY(CarryDdl(feed));
  if (order_.action == Action::kDetach) {
    HELIOS_TRY(CatchUp(feed, order_.pause_us_max, console_));
    console_.Say(
        "The target follows the source. Run the command with --switch, or with --abandon.");
    return Status::Ok();
  }
  if (order_.action == Action::kFollow) {
    HELIOS_TRY(AwaitOrder(feed));
    HELIOS_TRY(AlignTables(feed));
  }
  return SwitchOver(feed);
}

Status Move::CarryDdl(Feed& feed) {
  HELIOS_TRY(const bool is_capturing, IsCapturingDdl(*source_));
  if (is_capturing || order_.action == Action::kSwitch) return Status::Ok();
  HELIOS_TRY(const std::string obstacle, WhyDdlStaysBehind(*source_, !order_.omits_owners));
  if (!obstacle.empty()) {
    console_.Say(fmt::format("Note: changes of the schema are not sent: {}.", obstacle));
    return Status::Ok();
  }
  HELIOS_TRY(NoteChangedSchema());
  return StartDdlCapture(feed, console_);
}

Status Move::NoteChangedSchema() {
  HELIOS_TRY(const bool is_capturing, IsCapturingDdl(*source_));
  if (is_capturing) return Status::Ok();
  HELIOS_TRY(const std::string fingerprint, FingerprintSchema(programs_, *source_));
  if (fingerprint != target_notes_->Get(kSchemaNote)) {
    console_.Say(
        "Note: the source's schema has changed since the import began. The tables have "
        "equal columns. Compare the rest with pg_dump --schema-only.");
  }
  return Status::Ok();
}

Status Move::AwaitOrder(Feed& feed) {
  const bool has_keys = console_.terminal().ListenForKeys();
  console_.Say(has_keys ? "The target follows the source. Press s to switch, or Ctrl-C to leave it "
                          "following."
                        : "The target follows the source. Send SIGUSR1 to switch, or SIGTERM to "
                          "leave it following.");
  are_views_fresh_ = false;
  while (!sys::Terminal::GotUserSignal()) {
    HELIOS_TRY(feed.CheckHealth());
    HELIOS_TRY(const int64_t bytes, feed.BytesBehind());
    console_.Show("Following", std::nullopt, ByteText(bytes) + " behind");
    if (console_.terminal().AwaitKey(sys::kMicrosPerSecond / 2) == 's') break;
    HELIOS_TRY(CheckInterrupt());
  }
  return Status::Ok();
}

// Takes in the tables that users have made on both sides since the feed began.
Status Move::AlignTables(Feed& feed) {
  HELIOS_TRY(const bool is_capturing, IsCapturingDdl(feed.from()));
  if (is_capturing) {
    Status caught_up = CatchUp(feed, order_.pause_us_max, console_);
    HELIOS_TRY(CheckReplayedDdl(feed.to()));  // The likely cause, if rows do not fit.
    HELIOS_TRY(std::move(caught_up));
  }
  HELIOS_TRY(const std::vector<Table> all, TablesOf(feed.from()));
  HELIOS_TRY(CreateNewPartitions(feed, !order_.omits_owners));
  HELIOS_TRY(CheckSameColumns(all, feed.to()));
  const std::vector<Table> tables = LoggedTables(all);
  HELIOS_TRY(const std::vector<std::string> published, feed.ReadPublished());
  const std::set<std::string> known(published.begin(), published.end());
  if (!std::ranges::all_of(tables,
                           [&known](const Table& one) { return known.contains(one.name); })) {
    if (!feed.from().is_heliosdb()) {
      Findings findings(console_);
      HELIOS_TRY(CheckTables(feed.from(), order_, findings));
      HELIOS_TRY(findings.Verdict());
    }
    HELIOS_TRY(feed.Publish(tables, order_.sets_identity_full));
  }
  HELIOS_TRY(const int64_t subscribed_count, feed.CountSubscribedTables());
  const size_t count = tables.size() + (is_capturing ? 1 : 0);
  if (std::cmp_not_equal(subscribed_count, count) || known.size() != count) {
    HELIOS_TRY(feed.Refresh());
  }
  return feed.AwaitCopy(tables, console_);
}

// Those of the source's replica triggers that the target has.
Result<std::vector<ReplicaTrigger>> Move::SharedTriggers() {
  HELIOS_TRY(std::vector<ReplicaTrigger> triggers, ReadReplicaTriggers(*source_));
  std::vector<ReplicaTrigger> shared;
  for (ReplicaTrigger& trigger : triggers) {
    HELIOS_TRY(const bool is_there,
               target().Finds(fmt::format("SELECT FROM pg_trigger WHERE tgrelid = to_regclass({}) "
                                          "AND tgname = (parse_ident({}))[1]",
                                          pgclient::QuoteText(trigger.table),
                                          pgclient::QuoteText(trigger.name))));
    if (is_there) shared.push_back(std::move(trigger));
  }
  return shared;
}

Result<SwitchPlan> Move::PlanSwitch(Site& from) {
  Findings findings(console_);
  HELIOS_TRY(CheckUnpublished(from, order_, findings));
  HELIOS_TRY(findings.Verdict());
  SwitchPlan plan = {.copies_large_objects = order_.large_objects == "copy",
                     .has_owners = !order_.omits_owners,
                     .job_count = order_.job_count,
                     .wait_us_max = order_.pause_us_max};
  HELIOS_TRY(const std::vector<Table> tables, TablesOf(from));
  plan.fed_tables = LoggedTables(tables);
  if (order_.unlogged == "copy") plan.unlogged_tables = UnloggedTables(tables);
  return plan;
}

Status Move::SwitchOver(Feed& feed) {
  HELIOS_TRY(SwitchPlan plan, PlanSwitch(*source_));
  HELIOS_TRY(plan.triggers, SharedTriggers());
  plan.check_catalogs = [this, &feed]() -> Status {
    HELIOS_TRY(CheckReplayedDdl(target()));
    HELIOS_TRY(CheckAllPublished(feed));
    return CheckChangedFacts(*source_, target(), !order_.omits_owners,
                             target_notes_->Get(kFactsNote));
  };
  HELIOS_TRY(NoteChangedSchema());
  if (!are_views_fresh_) {
    HELIOS_TRY(CatchUp(feed, order_.pause_us_max, console_));
    HELIOS_TRY(RefreshViews(*source_, target(), console_));
  }
  Feed backward = Backward();
  if (order_.has_way_back) {
    // Made now, so that what is wrong with it shows before the pause.
    HELIOS_TRY(const std::vector<Table> tables, TablesOf(target()));
    HELIOS_TRY(const std::string conninfo,
               ConninfoForServer(target().options(), order_.target_for_source));
    HELIOS_TRY(backward.DropSubscription());
    HELIOS_TRY(backward.Publish(LoggedTables(tables), order_.sets_identity_full));
    HELIOS_TRY(backward.Subscribe(conninfo, Feed::Start::kDisabled));
    plan.way_back = &backward;
  }
  HELIOS_TRY(SwitchMoments moments, Switch(feed, plan, console_));
  return AfterSwitch(&moments);
}

// `moments` is null if an earlier run has switched.
Status Move::AfterSwitch(SwitchMoments* moments) {
  Feed feed = Forward();
  const std::string back_mark = WayBackMark(*source_notes_);
  Status verdict;
  Status late_writes;
  if (stage() < Stage::kSwitched) {
    HELIOS_TRY(CompleteSwitch(target()));
    order_.has_way_back = !back_mark.empty();
    if (order_.has_way_back) {
      // Later, what comes back would look like a late write.
      if (moments != nullptr) late_writes = CheckNoLateWrites(feed);
      Feed backward = Backward();
      HELIOS_TRY(backward.SkipTo(back_mark));
      HELIOS_TRY(backward.Enable());
    }
    HELIOS_TRY(SaveStage(Stage::kSwitched));
  }
  if (moments != nullptr) {
    verdict = CompareMoments(moments->from, moments->to);
    if (!verdict.Is(ErrorCode::kDataCorrupted)) HELIOS_TRY(verdict);
    HELIOS_TRY(moments->from.site.Run("COMMIT"));
    HELIOS_TRY(moments->to.site.Run("COMMIT"));
    if (!order_.has_way_back) late_writes = CheckNoLateWrites(feed);
  } else {
    console_.Say(
        fmt::format("An earlier run has switched, and writes go to {}. A comparison of "
                    "that moment cannot be resumed.",
                    target().Address()));
  }
  HELIOS_TRY(late_writes);  // Their slot stays.
  HELIOS_TRY(RemoveFeed(Forward()));
  HELIOS_TRY(order_.has_way_back ? SaveStage(Stage::kWayBack) : target_notes_->Drop());
  console_.Say("Removed the subscription, its slot and its publication.");
  console_.Say(order_.has_way_back
                   ? "Done. The source is read-only, and follows the target until --finish or "
                     "--switch-back."
                   : fmt::format("Done. The source stays read-only until {}.",
                                 AllowWritesStatement(*source_)));
  return verdict;
}

}  // namespace helios::importer
