#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/import.h"
#include "tools/importer/internal/addresses.h"
#include "tools/importer/internal/checks.h"
#include "tools/importer/internal/comparison.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/feed.h"
#include "tools/importer/internal/journal.h"
#include "tools/importer/internal/schema_dump.h"
#include "tools/importer/internal/site.h"
#include "tools/importer/internal/switchover.h"

namespace helios::importer {

// What an import has to do next. The target's journal keeps it, and each stage may be repeated.
enum class Stage : uint8_t {
  kChecks,  // It has not begun.
  kTables,
  kRows,
  kIndexes,
  kFollowing,
  kSwitched,  // The feed is to be removed.
  kWayBack,   // The source follows the target.
};

// One run of the command: it finds out how far the import is, and goes on from there.
//
// Thread safety: none.
class Move {
 public:
  Move(Order order, Console& console) : order_(std::move(order)), console_(console) {}

  Status Run();
  // Whether the import has begun, and has not switched.
  bool can_be_abandoned() const;

 private:
  // move.cc: sessions, journals and stages.
  Status Resume();
  Status ConnectSource();
  Status ConnectTarget();
  Status EnterTarget();
  Status CheckSameImport();
  void RecallOptions();
  Status SaveStage(Stage stage);
  Stage stage() const;
  bool has_begun() const { return target_notes_.has_value() && target_notes_->exists(); }
  bool has_switched() const;
  bool is_copy_only() const { return order_.action == Action::kCopyOnly || order_.checks_for_copy; }
  Site& target() { return server_->site; }
  Feed Forward();
  Feed Backward();
  // HeliosDB logs every table, so the source says which ones count as unlogged.
  Result<std::vector<Table>> TablesOf(Site& site);
  Result<std::set<std::string>> UnloggedNames();
  Status CompareMoments(Moment& from, const Moment& to);

  // move_begin.cc: from the checks to the indexes.
  Status Check(const std::string& snapshot);
  Status Begin();
  Status TakeDump(const std::string& snapshot = "");
  Status CreateTables();
  Status CopyBySubscription();
  Status BuildIndexes();
  Status CopyOnce();

  // move_follow.cc: from there to the switch.
  Status Follow();
  Status CarryDdl(Feed& feed);
  Status NoteChangedSchema();
  Status AwaitOrder(Feed& feed);
  Status AlignTables(Feed& feed);
  Result<std::vector<ReplicaTrigger>> SharedTriggers();
  Result<SwitchPlan> PlanSwitch(Site& from);
  Status SwitchOver(Feed& feed);
  Status AfterSwitch(SwitchMoments* moments);

  // move_end.cc: the other ends of an import.
  Status CompareNow();
  Status SwitchBack();
  Status Finish();
  Status Abandon();
  Status RemoveFeed(Feed feed);

  Order order_;
  Console& console_;
  std::optional<Site> source_;
  std::optional<TargetServer> server_;
  std::string name_;  // Of the publication, the slot and the subscription.
  std::optional<Journal> source_notes_;
  std::optional<Journal> target_notes_;  // Nothing while the target has no such database.
  std::string programs_;
  std::unique_ptr<SchemaDump> dump_;
  std::vector<std::string> skipped_keys_;
  std::string facts_;    // From DigestFacts, before roles and schema are read.
  bool is_ours_ = true;  // Whether the target's journal belongs to this source.
  bool are_views_fresh_ = false;
};

// Notes of the target's journal. The first is also in the source's.
inline constexpr const char* kIdNote = "id";
inline constexpr const char* kSourceNote = "source";
inline constexpr const char* kCopyOnlyNote = "copy_only";
inline constexpr const char* kCreatedNote = "created";
inline constexpr const char* kSkippedNote = "skipped";
inline constexpr const char* kSchemaNote = "schema";
inline constexpr const char* kFactsNote = "facts";

}  // namespace helios::importer
