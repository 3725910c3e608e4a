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
      : session_(runner.state()),
        target_(target),
        reader_(reader),
        stream_(stream),
        context_(runner.MakeEvalContext()) {
    for (const auto& [position, expression] : target.defaults) {
      defaults_.push_back(expression == nullptr
                              ? nullptr
                              : std::make_unique<expr::Evaluator>(*expression, context_));
    }
    for (const auto& [column, check] : target.domain_checks) {
      domain_checks_.push_back(std::make_unique<expr::Evaluator>(*check, context_));
    }
    for (const auto& [column, value] : target.marked_defaults) {
      marked_defaults_.push_back(std::make_unique<expr::Evaluator>(*value, context_));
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
    if (!reader_.options().skips_bad_rows) return LoadFrom(0, rows);
    size_t begin = 0;
    const auto load_until = [&](size_t end) {
      if (begin == end) return Status::Ok();
      Chunk good = Part(*rows, begin, end - begin);
      return LoadFrom(begin, &good);
    };
    for (size_t row = 0; row < rows->row_count(); ++row) {
      HELIOS_TRY(const std::optional<size_t> column, FindBadColumn(*rows, row));
      if (!column.has_value()) continue;
      HELIOS_TRY(load_until(row));
      HELIOS_TRY(Skip(row, *column));
      begin = row + 1;
    }
    return load_until(rows->row_count());
  }

  void ReportSkipped() {
    if (skipped_count_ == 0 || reader_.options().verbosity == CopyVerbosity::kSilent) return;
    Tell(fmt::format("{} {} skipped due to data type incompatibility", skipped_count_,
                     skipped_count_ == 1 ? "row was" : "rows were"));
  }

 private:
  void Tell(std::string message) {
    session_.SendNotice(Notice::Severity::kNotice, "00000", std::move(message));
  }

  // The column whose type, or domain, refuses its value.
  Result<std::optional<size_t>> FindBadColumn(const Chunk& rows, size_t row) {
    if (const std::optional<size_t> unread = reader_.BadColumnOf(row)) return unread;
    for (size_t i = 0; i < domain_checks_.size(); ++i) {
      const size_t column = target_.domain_checks[i].first;
      if (reader_.TakesDefault(row, column)) continue;
      Vector checked;
      const Status status = domain_checks_[i]->Evaluate(Part(rows, row, 1), &checked);
      if (status.Is(ErrorCode::kCheckViolation) || status.Is(ErrorCode::kNotNullViolation)) {
        return std::optional(column);
      }
      if (!status.ok()) return At(status, reader_.PlaceOf(row, column));
    }
    return std::optional<size_t>();
  }

  Status Skip(size_t row, size_t column) {
    const CopyOptions& options = reader_.options();
    if (options.verbosity == CopyVerbosity::kVerbose) Tell(reader_.NoticeOfSkip(row, column));
    const uint64_t limit = options.reject_limit.value_or(UINT64_MAX);
    if (++skipped_count_ <= limit) return Status::Ok();
    return At(
        Error(ErrorCode::kInvalidTextRepresentation)
            .Message("skipped more than REJECT_LIMIT ({}) rows due to data type incompatibility",
                     limit),
        reader_.PlaceOf(row, column));
  }

  // `rows` begin at row `begin` of the batch.
  Status LoadFrom(size_t begin, Chunk* rows) {
    first_ = begin;
    if (stream_.RowsAtOnce(EvaluatedHere()) > 1) return LoadTogether(rows, reader_.has_fault());
    for (; first_ < begin + rows->row_count(); ++first_) {
      Chunk one = Part(*rows, first_ - begin, 1);
      HELIOS_TRY(LoadTogether(&one, /*only_checks=*/false));
    }
    return Status::Ok();
  }

  // What is computed for each row before it gets to the stream.
  std::vector<const expr::Expr*> EvaluatedHere() const {
    std::vector<const expr::Expr*> evaluated;
    for (const auto& [position, value] : target_.defaults) evaluated.push_back(value.get());
    for (const auto& [column, value] : target_.marked_defaults) evaluated.push_back(value.get());
    evaluated.push_back(target_.where.get());
    std::erase(evaluated, nullptr);
    return evaluated;
  }

  // Takes rows of the batch from `first_` on.
  Status LoadTogether(Chunk* rows, bool only_checks) {
    fault_ = Status::Ok();
    if (!marked_defaults_.empty()) HELIOS_TRY(FillMarkedDefaults(rows));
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

  Status FillMarkedDefaults(Chunk* rows) {
    Chunk one;
    one.SetRowCount(1);
    for (size_t row = 0; row < rows->row_count(); ++row) {
      for (size_t i = 0; i < marked_defaults_.size(); ++i) {
        const size_t column = target_.marked_defaults[i].first;
        if (!reader_.TakesDefault(first_ + row, column)) continue;
        Vector value;
        Status filled = marked_defaults_[i]->Evaluate(one, &value);
        if (!filled.ok()) return At(std::move(filled), reader_.PlaceOf(first_ + row, column));
        Vector& filling = rows->column(target_.columns[column].target);
        filling.validity().SetValid(row);
        filling.CopyFrom(row, value, 0);
      }
    }
    return Status::Ok();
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

  SessionState& session_;
  const CopyTarget& target_;
  CopyReader& reader_;
  exec::InsertStream& stream_;
  expr::EvalContext context_;
  std::vector<std::unique_ptr<expr::Evaluator>> domain_checks_;
  std::vector<std::unique_ptr<expr::Evaluator>> defaults_;
  std::vector<std::unique_ptr<expr::Evaluator>> marked_defaults_;
  std::unique_ptr<expr::Evaluator> where_;
  uint64_t skipped_count_ = 0;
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
    if (count == 0) {
      loader.ReportSkipped();
      return stream->Finish();
    }
    rows.SetRowCount(count);
    HELIOS_TRY(loader.Load(&rows));
  }
}

}  // namespace helios::compute
