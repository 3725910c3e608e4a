// The rows of COPY FROM on their way from the reader into the table, a batch at a time.
//
// Checks look at whole batches. When one fails, the rows are looked at one by one, those before the
// first that fails alone stay, and its error waits: a later check may yet refuse an earlier row,
// and an error is about the first line that is wrong, as if rows had come one by one. Rows before a
// faulty one are checked and not inserted, as nothing would remain of them.

#include "query/engine/copy/copy_loader.h"

#include <numeric>

#include "common/base/canceled.h"
#include "common/expr/evaluator.h"
#include "query/engine/statements/handlers.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/insert_stream.h"
#include "query/session/queries/portal_rows.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {
namespace {

Chunk Part(const Chunk& rows, size_t begin, size_t count) {
  auto selection = std::make_shared<Selection>(count);
  std::iota(selection->begin(), selection->end(), static_cast<SelectionIndex>(begin));
  Chunk part = rows;
  part.Slice(std::move(selection));
  part.Flatten();
  return part;
}

Status At(Status status, const std::string& place) {
  // What a value's own parser says comes first.
  std::string& context = status.mutable_info().context;
  context = context.empty() ? place : context + "\n" + place;
  return status;
}

class Loader {
 public:
  Loader(QueryRunner& runner, const CopyTarget& target, CopyReader& reader,
         exec::InsertStream& stream)
      : target_(target), reader_(reader), stream_(stream), context_(runner.MakeEvalContext()) {
    for (const auto& [position, expression] : target.defaults) {
      defaults_.push_back(expression == nullptr
                              ? nullptr
                              : std::make_unique<expr::Evaluator>(*expression, context_));
    }
    for (const auto& [column, check] : target.domain_checks) {
      domain_checks_.push_back(std::make_unique<expr::Evaluator>(*check, context_));
    }
    if (target.where != nullptr) {
      where_ = std::make_unique<expr::Evaluator>(*target.where, context_);
    }
  }

  Chunk NewChunk() const {
    Chunk chunk;
    for (const hidb::ColumnLayout& column : target_.target->layout->columns) {
      chunk.AddColumn(Vector(column.type, column.physical));
    }
    return chunk;
  }

  // Takes the rows of the reader's last batch.
  Status Load(Chunk* rows) {
    first_ = 0;
    if (stream_.RowsAtOnce(EvaluatedHere()) > 1) return LoadTogether(rows, reader_.has_fault());
    for (; first_ < rows->row_count(); ++first_) {
      Chunk one = Part(*rows, first_, 1);
      HELIOS_TRY(LoadTogether(&one, /*only_checks=*/false));
    }
    return Status::Ok();
  }

 private:
  // What is computed for each row before it gets to the stream.
  std::vector<const expr::Expr*> EvaluatedHere() const {
    std::vector<const expr::Expr*> evaluated;
    for (const auto& [position, value] : target_.defaults) evaluated.push_back(value.get());
    evaluated.push_back(target_.where.get());
    std::erase(evaluated, nullptr);
    return evaluated;
  }

  // Takes rows of the batch from `first_` on.
  Status LoadTogether(Chunk* rows, bool only_checks) {
    fault_ = Status::Ok();
    HELIOS_TRY(FillDefaults(rows));
    CheckDomains(rows);
    // Which row of the batch each row is.
    Selection sources(rows->row_count());
    std::iota(sources.begin(), sources.end(), static_cast<SelectionIndex>(first_));
    if (where_ != nullptr) HELIOS_TRY(Filter(rows, &sources));
    Sift(
        rows, [this](Chunk* part) { return stream_.Prepare(part); },
        [&](size_t row) { return reader_.PlaceWithText(sources[row]); });
    if (!fault_.ok()) return std::move(fault_);
    if (only_checks) return Status::Ok();
    Status inserted = stream_.Insert(*rows);
    if (inserted.ok()) return inserted;
    std::optional<size_t> taken;
    if (inserted.Is(ErrorCode::kUniqueViolation)) taken = stream_.FindTakenRow(*rows);
    return At(std::move(inserted),
              taken.has_value() ? reader_.PlaceOf(sources[*taken]) : reader_.PlaceOfBatch());
  }

  // Runs a check that looks at each row by itself. When it fails, only the rows before the first
  // one at fault stay, and `fault_` says what is wrong with that one.
  template <typename Check, typename Place>
  void Sift(Chunk* rows, Check check, Place place_of) {
    Status status = check(rows);
    if (status.ok()) return;
    if (rows->row_count() == 1) {  // Triggers are called once.
      fault_ = At(std::move(status), place_of(0));
      *rows = Part(*rows, 0, 0);
      return;
    }
    for (size_t row = 0; row < rows->row_count(); ++row) {
      Chunk one = Part(*rows, row, 1);
      Status alone = check(&one);
      if (alone.ok()) continue;
      fault_ = At(std::move(alone), place_of(row));
      *rows = Part(*rows, 0, row);
      return;
    }
    // An expression that does not give the same twice.
    fault_ = At(std::move(status), reader_.PlaceOfBatch());
  }

  void CheckDomains(Chunk* rows) {
    for (size_t i = 0; i < domain_checks_.size(); ++i) {
      Sift(
          rows,
          [&](Chunk* part) {
            Vector checked;
            return domain_checks_[i]->Evaluate(*part, &checked);
          },
          [&](size_t row) {
            return reader_.PlaceOf(first_ + row, target_.domain_checks[i].first);
          });
    }
  }

  Status FillDefaults(Chunk* rows) {
    Chunk none;
    none.SetRowCount(rows->row_count());
    for (size_t i = 0; i < defaults_.size(); ++i) {
      Vector& column = rows->column(target_.defaults[i].first);
      if (defaults_[i] == nullptr) {
        column = Vector::ConstantNull(column.type(), column.physical());
      } else {
        // Not tried again row by row: it may count (nextval).
        Vector value;
        Status filled = defaults_[i]->Evaluate(none, &value);
        if (!filled.ok()) return At(std::move(filled), reader_.PlaceOfBatch());
        // The evaluator may write to its vector again for the next batch.
        column = exec::CopyVector(value, nullptr, rows->row_count());
      }
      column.Flatten(rows->row_count());
    }
    return Status::Ok();
  }

  // Drops what WHERE refuses.
  Status Filter(Chunk* rows, Selection* sources) {
    auto selection = std::make_shared<Selection>();
    const size_t row_count = rows->row_count();
    const auto select = [&](Chunk* part) {
      selection->clear();
      return where_->Select(*part, selection.get());
    };
    Sift(rows, select, [this](size_t row) { return reader_.PlaceWithText(first_ + row); });
    if (rows->row_count() < row_count) HELIOS_TRY(select(rows));
    if (selection->size() == rows->row_count()) return Status::Ok();
    *sources = *selection;
    for (SelectionIndex& source : *sources) source += static_cast<SelectionIndex>(first_);
    rows->Slice(std::move(selection));
    rows->Flatten();
    return Status::Ok();
  }

  const CopyTarget& target_;
  CopyReader& reader_;
  exec::InsertStream& stream_;
  expr::EvalContext context_;
  std::vector<std::unique_ptr<expr::Evaluator>> domain_checks_;
  std::vector<std::unique_ptr<expr::Evaluator>> defaults_;
  std::unique_ptr<expr::Evaluator> where_;
  size_t first_ = 0;  // Where in the reader's batch the rows begin that are loaded now.
  Status fault_;
};

}  // namespace

Result<uint64_t> LoadRows(QueryRunner& runner, const CopyTarget& target, CopyReader& reader) {
  runner.state().txn().id();
  runner.ListOpenTransactions();  // A column's default may ask for them.
  HELIOS_TRY(exec::ExecutionContext context, runner.MakeExecutionContext({}));
  HELIOS_TRY(std::unique_ptr<exec::InsertStream> stream,
             exec::InsertStream::Open(target.owner, *target.target, std::move(context)));
  stream->KeepRows();  // Each batch has vectors of its own.
  Loader loader(runner, target, reader, *stream);
  while (true) {
    if (runner.state().canceled().load(std::memory_order_relaxed)) {
      return Canceled();
    }
    Chunk rows = loader.NewChunk();
    HELIOS_TRY(const size_t count, reader.Read(&rows, kVectorRowsMax));
    if (count == 0) return stream->Finish();
    rows.SetRowCount(count);
    HELIOS_TRY(loader.Load(&rows));
  }
}

}  // namespace helios::compute
