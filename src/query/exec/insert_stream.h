#pragma once

#include <memory>
#include <optional>
#include <span>

#include "query/exec/executor.h"

namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

// For COPY FROM and the like: inserts rows that come from outside, chunk by chunk. They get the
// same checks, index entries and generated columns as those of an INSERT.
//
// Thread safety: none. An error leaves the stream unusable; the session takes the statement's
// writes back.
class InsertStream {
 public:
  // `target` belongs to `owner`. 25006 when the context cannot write.
  static Result<std::unique_ptr<InsertStream>> Open(std::shared_ptr<const plan::Plan> owner,
                                                    const plan::WriteTarget& target,
                                                    ExecutionContext context);
  ~InsertStream();

  // Says, before the first rows, that nobody will write to their vectors again: they need not be
  // copied.
  void KeepRows();
  // How many rows the caller may prepare before it inserts them. It is one where triggers look at
  // the rows already inserted. The same holds where `evaluated`, the expressions that the caller
  // computes for each row, may do so. As in PostgreSQL, constraints do not count here.
  size_t RowsAtOnce(std::span<const expr::Expr* const> evaluated);
  // One column for each layout column, defaults filled in. Computes generated columns in `rows`.
  Status Append(Chunk* rows);
  // The two halves of Append: what each row must be by itself, and adding prepared rows. Requires:
  // no more rows than RowsAtOnce.
  Status Prepare(Chunk* rows);
  Status Insert(const Chunk& rows);
  // After an error of Insert about a taken key: the row that wanted it. None: cannot tell.
  std::optional<size_t> FindTakenRow(const Chunk& rows);
  // Ends the statement: foreign keys and deferrable constraints. Returns the number of rows.
  Result<uint64_t> Finish();
  uint64_t row_count() const { return row_count_; }

 private:
  struct State;
  explicit InsertStream(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
  uint64_t row_count_ = 0;
};

}  // namespace helios::exec
