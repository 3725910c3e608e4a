// Triggers as writers meet them: what fires for a row, and what waits for the end of the statement.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/catalog/view_triggers.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/operator.h"
#include "query/exec/transition_tables.h"

namespace helios::exec {

// Positions of the columns that an UPDATE sets.
using SetColumns = std::vector<uint32_t>;

// Row triggers of one table. single_rows.h says when those that come BEFORE need their rows one by
// one.
//
// Thread safety: none.
class RowTriggers {
 public:
  RowTriggers(QueryState& query, const plan::WriteTarget& target);

  // Whether some trigger fires before rows are written.
  bool has_before() const { return has_before_; }
  // Calls the triggers that come before `event`. They change `new_rows`; a row that one of them
  // stops is taken out of everything that is given. Columns behind the table's follow their rows.
  // `set`: of an UPDATE.
  Status Before(uint8_t event, SetColumns set, Chunk* old_rows, std::vector<std::string>* keys,
                Chunk* new_rows) {
    return Ask(catalog::Trigger::kBefore | event, std::move(set), old_rows, keys, new_rows);
  }
  // The same for the triggers of a view that do the work of `event`.
  Status Instead(uint8_t event, SetColumns set, Chunk* old_rows, Chunk* new_rows) {
    return Ask(catalog::kInsteadOf | event, std::move(set), old_rows, nullptr, new_rows);
  }
  // Leaves the rows, now written, to the triggers that come after.
  Status After(uint8_t event, const Chunk* old_rows, const Chunk* new_rows);

 private:
  struct Known {
    const plan::TriggerTarget* target;
    std::optional<expr::Evaluator> when;
  };

  // `bits`: an event, and when the trigger comes.
  Status Ask(uint8_t bits, SetColumns set, Chunk* old_rows, std::vector<std::string>* keys,
             Chunk* new_rows);
  // Whether the trigger fires then, its WHEN aside.
  bool Meets(const Known& known, uint8_t bits) const;
  // The record of a row; NULL without rows.
  Value RecordOf(const Chunk* rows, size_t row) const;
  // Old and new columns side by side, as WHEN sees them.
  Chunk BothRows(const Chunk* old_rows, const Chunk* new_rows) const;
  // What these triggers make of one row: the row to go on with, or NULL.
  Result<Value> AskOfRow(uint8_t bits, Value old_row, Value new_row);
  // Reads records back into columns.
  Status Load(const std::vector<Value>& records, Chunk* rows) const;

  QueryState& query_;
  const plan::WriteTarget& target_;
  const SqlType row_type_;
  std::vector<Known> triggers_;
  const uint8_t captured_events_;
  bool has_before_ = false;
  SetColumns set_;  // Of the UPDATE under way.
};

// Whether rows of the table, or of its partitions, fire triggers after they are written.
bool HasAfterRowTriggers(const plan::WriteTarget& target);

// The events whose rows some trigger of the table reads in transition tables.
uint8_t CapturedEvents(const QueryState& query, const plan::WriteTarget& target);

// The triggers of a whole statement, and the rows that wait for theirs.
//
// Thread safety: none.
class TriggerEvents {
 public:
  explicit TriggerEvents(QueryState& query) : query_(query) {}

  // Before the first row of `event` in the table. Does its work once.
  Status Begin(const plan::WriteTarget& target, uint8_t event, const SetColumns& set);
  // `triggers`: two bytes for the place of each that fires for the row. `rows`: old and new
  // columns.
  Status Add(const plan::WriteTarget& target, uint8_t event, const Vector& triggers,
             const Chunk& rows);
  // Adds written rows to the transition tables of `event`, one of CapturedEvents(). Columns behind
  // the table's are left out; null: there are no such rows.
  Status Capture(const plan::WriteTarget& target, uint8_t event, const Chunk* old_rows,
                 const Chunk* new_rows);
  // Runs the triggers of the rows that wait, or drops these rows.
  Status FireWaitingRows();
  void DropWaitingRows();
  // Runs what has waited.
  Status Finish();

 private:
  // What the statement has done to a table in one way.
  struct Transition {
    uint8_t event = 0;
    std::shared_ptr<ChunkBuffer> old_rows, new_rows;  // Shared with the calls of triggers.
  };
  struct StatementTrigger {
    const plan::TriggerTarget* trigger;
    uint8_t event;
    Oid role;  // As TriggerCall::role.
  };
  struct Table {
    const plan::WriteTarget* target;
    uint8_t begun = 0;  // Events.
    // Triggers of the statement that come after it, with their events.
    std::vector<StatementTrigger> after;
    std::shared_ptr<ChunkBuffer> rows;
    std::vector<Transition> transitions;
  };

  Table& TableOf(const plan::WriteTarget& target);
  std::shared_ptr<ChunkBuffer> MakeBuffer();
  Transition& TransitionOf(Table& table, uint8_t event);
  Status Call(Table& table, const catalog::Trigger& trigger, uint8_t event, Oid role,
              Value old_row = {}, Value new_row = {});
  Oid QueueingRole() const;
  Status FireRows(Table& table, Oid role, const Chunk& rows, size_t first, size_t count);

  QueryState& query_;
  std::vector<Table> tables_;
  // Rows of one table that wait, written one after the other. All of these: the order in which
  // triggers fire, whichever tables the rows are of.
  struct Run {
    size_t table;
    size_t row_count;
    Oid role;
  };
  std::vector<Run> runs_;
};

// Of the statement; made when first asked for.
TriggerEvents& EventsOf(QueryState& query);

}  // namespace helios::exec
