#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/base/memory.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/kept_run.h"
#include "query/session/access/relation_usage.h"
#include "query/session/session.h"
#include "query/sql/ast/dml.h"
#include "query/sql/plan/plan.h"
#include "query/sql/resolve/rules.h"
#include "query/sql/variables.h"
#include "storage_api/write_set.h"

namespace helios::compute {

class StatementTotals;

// Rows on their way to a client. Thread safety: none.
class RowSource {
 public:
  virtual ~RowSource() = default;
  // Replaces `out` by the next rows, valid until the next call; no rows: the end.
  virtual Status Next(Chunk* out) = 0;
  // Rows changed, by a statement that has been read to its end.
  virtual uint64_t affected_rows() const { return 0; }
  // Counts what the query holds, for who keeps its rows; null: nothing has a limit of its own.
  virtual std::shared_ptr<MemoryTracker> memory() const { return nullptr; }
};

// What a utility statement gives besides its effect.
struct UtilityResult {
  // What the statement was, if it has counted something or was not what it says.
  StatementFacts facts;
  // Set together: the rows that the statement returns.
  std::optional<std::vector<FieldDescription>> fields;
  std::unique_ptr<RowSource> rows;
};

// Rows held in memory.
class ChunkListSource : public RowSource {
 public:
  explicit ChunkListSource(std::vector<Chunk> chunks, uint64_t affected = 0)
      : chunks_(std::move(chunks)), affected_(affected) {}
  Status Next(Chunk* out) override {
    if (next_ == chunks_.size()) {
      out->SetRowCount(0);
      return Status::Ok();
    }
    *out = std::move(chunks_[next_++]);
    return Status::Ok();
  }
  uint64_t affected_rows() const override { return affected_; }

 private:
  std::vector<Chunk> chunks_;
  size_t next_ = 0;
  uint64_t affected_;
};

// Rows of a result that are kept: counted as memory of their query, on disk beyond `memory_bytes`.
class KeptRows {
 public:
  KeptRows(std::shared_ptr<MemoryTracker> memory, exec::SpillArea* spill, size_t memory_bytes)
      : memory_(std::move(memory)), rows_(memory_.get(), spill, memory_bytes) {}
  const std::shared_ptr<MemoryTracker>& memory() const { return memory_; }
  exec::ChunkBuffer& rows() { return rows_; }

 private:
  std::shared_ptr<MemoryTracker> memory_;  // Shared with the query's execution.
  exec::ChunkBuffer rows_;
};

// Which of the kept rows to give.
struct KeptRange {
  uint64_t first = 0;
  uint64_t count = 0;
  bool backward = false;    // `first`, then the rows before it.
  size_t column_count = 0;  // So many columns, from the first on.
};

// Gives kept rows. They are shared: the cursor that keeps them may be closed before they are sent.
class KeptRowsSource : public RowSource {
 public:
  KeptRowsSource(std::shared_ptr<KeptRows> kept, KeptRange range, uint64_t affected = 0)
      : kept_(std::move(kept)), range_(range), affected_(affected) {}
  Status Next(Chunk* out) override;
  uint64_t affected_rows() const override { return affected_; }
  std::shared_ptr<MemoryTracker> memory() const override { return kept_->memory(); }

 private:
  std::shared_ptr<KeptRows> kept_;
  KeptRange range_;  // What is left.
  const uint64_t affected_;
};

// A parsed statement with what is known of it. Shared by the portals bound to it.
struct PreparedStatement final : PreparedHandle {
  std::shared_ptr<const sql::ast::Statement> statement;  // Null: an empty query.
  std::vector<Oid> declared_types;
  // What it means: those of its dialect in the modes that the session had. Outlives the session.
  const sql::binder::Rules* rules = &sql::binder::PostgreSqlRules();
  // Of a statement in a routine: what names beside columns mean, and what its result becomes.
  std::shared_ptr<const sql::VariableNames> variables;
  std::vector<SqlType> result_types;
  std::shared_ptr<const sql::ast::AssignmentTarget> assigned_part;
  sql::Variable assigned_variable;
  MemoryReservation memory{nullptr};  // For the whole, roughly, plan included.
  bool is_cursor = false;             // The query of DECLARE CURSOR.
  bool drops_rows = false;            // That of a PerformStatement in a routine.
  bool described = false;  // The client knows `description`: a later plan must not change it.
  bool is_known = false;   // Of KnownStatements, which makes it anew when its plan is out of date.

  // The newest plan and what it was made from; made again when one of them has changed.
  std::shared_ptr<const sql::plan::Plan> plan;
  std::shared_ptr<const catalog::Snapshot> plan_snapshot;
  uint64_t plan_settings_generation = 0;
  uint64_t plan_variables_generation = 0;
  Oid plan_role = kInvalidOid;
  bool is_allowed = false;  // That role has the plan's privileges in that catalog.
  PlanUsage usage;          // Of the plan.
  exec::KeptRun kept_run;   // Of an earlier run of the plan.

  // Where its last run was counted; null: nowhere. Shared with the engine's statistics.
  std::shared_ptr<StatementTotals> totals;
};

struct NameHash {
  using is_transparent = void;
  size_t operator()(std::string_view name) const { return std::hash<std::string_view>()(name); }
};
// A prepared statement that SQL can name.
struct NamedStatement {
  std::shared_ptr<PreparedStatement> statement;  // Shared with its portals, and with its client.
  MemoryReservation memory{nullptr};             // For the name.
  int64_t prepared_us = 0;
  bool from_sql = false;  // PREPARE, not a message of the protocol.
};
using PreparedStatements =
    std::unordered_map<std::string, NamedStatement, NameHash, std::equal_to<>>;

// A statement bound to its parameters, perhaps under way; also a cursor.
struct Portal {
  std::string name;
  std::shared_ptr<PreparedStatement> prepared;
  std::vector<Value> parameters;
  MemoryReservation own_memory{nullptr};  // For parameters and the portal itself.
  std::optional<std::vector<FieldDescription>> fields;
  // The result is as the client was told of the prepared statement, and `fields` is empty.
  bool is_as_described = false;
  const std::optional<std::vector<FieldDescription>>& shown_fields() const {
    return is_as_described ? prepared->description.fields : fields;
  }
  void SetFields(std::optional<std::vector<FieldDescription>> own) {
    fields = std::move(own);
    is_as_described = false;
  }

  bool started = false;
  bool finished = false;
  std::unique_ptr<RowSource> rows;
  Chunk pending;  // Rows read and not yet sent, from `pending_row` on.
  size_t pending_row = 0;
  bool is_running = false;  // Its rows are being read. Functions in its query must leave it alone.
  uint64_t sent_rows = 0;
  int64_t run_us = 0;    // What its client's calls have taken so far.
  StatementFacts facts;  // Of a statement that is not planned.

  // --- cursors (DECLARE)
  bool is_cursor = false;
  bool scroll = false;
  bool no_scroll = false;
  bool with_hold = false;
  bool binary = false;
  int64_t created_us = 0;
  std::string declaration;
  // Rows read so far, behind their columns the keys of the rows below: a column for each of
  // Plan::row_sources. `position` is the row that the cursor is on: 0 before the first,
  // kept_rows() + 1 after the last.
  std::shared_ptr<KeptRows> kept;
  uint64_t kept_rows() const { return kept == nullptr ? 0 : kept->rows().row_count(); }
  bool kept_all = false;
  uint64_t position = 0;
  hidb::CommandId created_command = 0;  // ROLLBACK TO an earlier savepoint closes it.
  // Whether it outlives transactions: WITH HOLD, and the one that made it has committed.
  bool is_held() const { return with_hold && created_command == 0; }
};

}  // namespace helios::compute
