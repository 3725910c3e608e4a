#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/pieces.h"
#include "query/exec/internal/write/policy_checks.h"
#include "query/exec/internal/write/short_rows.h"
#include "query/exec/internal/write/single_rows.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/unchanged_rows.h"

namespace helios::exec {

// What INSERT, UPDATE, DELETE and MERGE have in common. They take all rows of the child, a chunk or
// less at a time, and give the RETURNING rows of each chunk.
class Writer : public UnaryOperator {
 public:
  Writer(QueryState& query, const plan::Node& node, OperatorPtr child,
         const plan::WriteTarget& target, const std::vector<expr::ExprPtr>& returning,
         bool has_returning)
      : UnaryOperator(query, node, std::move(child)),
        owned_writer_(MakeTableWriter(query, target)),
        writer_(*owned_writer_),
        returning_(returning, query.eval),
        has_returning_(has_returning) {}

 protected:
  Status DoOpen() override {
    if (query_.context.writes == nullptr) {
      return Error(ErrorCode::kReadOnlySqlTransaction)
          .Message("cannot write in a read-only transaction");
    }
    changed_rows_.Clear();
    rows_ = Chunk();
    next_ = 0;
    short_rows_ = ShortRows();
    if (!writer_.target().triggers.empty()) HELIOS_TRY(BeginTriggers());
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    while (true) {
      *out = Chunk();
      if (next_ == rows_.row_count()) {
        HELIOS_TRY(NextRows());
        next_ = 0;
        if (rows_.row_count() == 0) return writer_.EndLoad();
      }
      // What is written of a row may be larger than what the child gives of it.
      size_t count = std::min(size_.rows(), rows_.row_count() - next_);
      if (count > 1 && WritesSingleRows()) count = 1;
      Chunk piece = count == rows_.row_count() ? rows_ : SliceRows(rows_, next_, count);
      next_ += count;
      const size_t bytes_before = query_.context.writes->bytes();
      // Other columns that RETURNING sees lie behind the table's.
      Chunk written;
      HELIOS_TRY(finishes_each_row_ ? WriteAndFinish(piece, &written) : Write(piece, &written));
      const size_t bytes = query_.context.writes->bytes();
      size_.Note(count, bytes > bytes_before ? bytes - bytes_before : 0);
      HELIOS_TRY(query_.StageIfLarge());
      if (query_.counted_write == &node_) query_.affected_rows += written.row_count();
      if (!has_returning_ || written.row_count() == 0) continue;
      return returning_.Evaluate(written, out);
    }
  }

  // Calls BeginTrigger for each event that the statement may bring.
  virtual Status BeginTriggers() = 0;
  Status BeginTrigger(uint8_t event, const TableWriter::Assignments& set = {}) {
    SetColumns columns;
    for (const auto& [column, value] : set) columns.push_back(column);
    return EventsOf(query_).Begin(writer_.target(), event, columns);
  }

  // Writes one chunk of the child's rows; `written`: what RETURNING looks at, a row for each row
  // affected.
  virtual Status Write(Chunk& rows, Chunk* written) = 0;

  // Lets many updated or deleted rows go to storage as a bulk load. Not with RETURNING: a client
  // may read a part of it and go on with something else.
  void AllowLoad(hidb::LoadKind kind) {
    if (!has_returning_ && !finishes_each_row_ &&
        node_.children[0]->estimated_rows >= hidb::kLoadEstimateMin)
      writer_.BeginLoad(kind, /*keeps_rows=*/false);
  }

  // Keys of the table's rows that the statement has changed: none is changed again.
  CountedKeys& changed_rows() {
    const auto shared = query_.changed_rows.find(writer_.target().layout->space);
    return shared == query_.changed_rows.end() ? changed_rows_ : shared->second;
  }
  bool shares_changed_rows() { return &changed_rows() != &changed_rows_; }

  // Before rows are updated: counts those that stay as they are, if the client wants to know.
  Status CompareRows(const std::vector<std::string>& keys, const Chunk& old_rows,
                     const Chunk& new_rows, const StoredColumns& stored) {
    if (query_.context.unchanged_rows == nullptr || query_.counted_write != &node_) {
      return Status::Ok();
    }
    return NoteUnchanged(query_, writer_.target(), keys, old_rows, new_rows, stored);
  }

  static Chunk FirstColumns(const Chunk& rows, size_t count) {
    Chunk out;
    for (size_t i = 0; i < count; ++i) out.AddColumn(rows.column(i));
    out.SetRowCount(rows.row_count());
    return out;
  }

  // The table's columns of `rows` after the assignments, whose evaluators `values` are.
  Result<Chunk> Assign(const TableWriter::Assignments& set, std::vector<Expression>& values,
                       Chunk rows);

  Status CheckOption(std::optional<Expression>& check, const std::string& view, const Chunk& rows,
                     const TableWriter::Assignments* set) {
    if (!check) return Status::Ok();
    Vector result;
    HELIOS_TRY(check->Evaluate(rows, &result));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!result.IsNull(row) && result.At<uint8_t>(row) != 0) continue;
      return Error(ErrorCode::kWithCheckOptionViolation)
          .Message("new row violates check option for view \"{}\"", view)
          .Detail("{}", writer_.Describe(rows, row, set));
    }
    return Status::Ok();
  }

  // Whether what this operator itself does with a row depends on those in front.
  bool evaluates_single_rows_ = false;
  // Whether the child's rows are written as they are, so that their size is known beforehand.
  bool writes_as_given_ = false;
  const std::unique_ptr<TableWriter> owned_writer_;
  TableWriter& writer_;
  Expressions returning_;
  const bool has_returning_;
  // Foreign keys and AFTER triggers have their turn behind each row.
  const bool finishes_each_row_ = FinishesEachRow();

 private:
  bool FinishesEachRow() const;
  Status WriteAndFinish(Chunk& row, Chunk* written);

  Status NextRows() {
    if (!writes_as_given_) return child_->Next(&rows_);
    const auto may_join = [this] { return !WritesSingleRows(); };
    HELIOS_TRY(short_rows_.Next(*child_, query_.vector_rows, may_join, &rows_));
    if (rows_.row_count() > size_.rows() && ShortRows::AreShort(rows_)) {
      size_.TakeAtLeast(rows_.row_count());
    }
    return Status::Ok();
  }

  bool WritesSingleRows() {
    if (!writes_single_rows_.has_value()) {
      writes_single_rows_ = finishes_each_row_ || evaluates_single_rows_ ||
                            writer_.writes_single_rows() || SeesWrites(query_, node_);
    }
    return *writes_single_rows_;
  }

  std::optional<bool> writes_single_rows_;  // None: no chunk has had several rows yet.
  CountedKeys changed_rows_{query_.memory()};
  Chunk rows_;  // The child's; from `next_` on not written yet.
  size_t next_ = 0;
  PieceSize size_;
  ShortRows short_rows_;
};

}  // namespace helios::exec
