#include "query/exec/internal/point.h"

#include <optional>
#include <string>
#include <vector>

#include "common/base/stack.h"
#include "query/exec/internal/newer_state.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/point_row.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/triggers.h"
#include "query/exec/internal/write/unchanged_rows.h"
#include "query/exec/internal/write/violations.h"
#include "query/exec/kept_run.h"

namespace helios::exec {
namespace {

using Point = plan::PointStatement;

// The select list of a query over its row.
class SelectList {
 public:
  SelectList(const plan::Plan& plan, expr::EvalContext& context) : plan_(plan) {
    for (const expr::Expr* expression : plan.point->select_list) {
      expressions_.Add(*expression, context);
    }
  }

  Status Evaluate(Chunk row, Chunk* out) {
    if (row.row_count() == 0 || expressions_.size() == 0) {
      *out = std::move(row);
    } else {
      HELIOS_TRY(expressions_.Evaluate(row, out));
    }
    // What the client gets, and the keys that a cursor needs.
    const size_t shown_count = plan_.output.size() + plan_.row_sources.size();
    if (out->column_count() > shown_count) out->columns().resize(shown_count);
    return Status::Ok();
  }
  void Forget() { expressions_.Forget(); }

 private:
  const plan::Plan& plan_;
  Expressions expressions_;
};

// A query that only reads.
class ReadRun final : public PointRun {
 public:
  ReadRun(std::shared_ptr<const plan::Plan> plan, ExecutionContext& context)
      : PointRun(std::move(plan)),
        context_(&context),
        eval_(EvalContextOf(context)),
        row_(*this->plan().point->scan, eval_),
        select_list_(this->plan(), eval_) {}

  void Begin(ExecutionContext&& context) override {
    context_ = &context;
    eval_ = EvalContextOf(context);
  }
  Status Run(Chunk* out, uint64_t* affected_rows) override {
    HELIOS_TRY(const bool is_possible, row_.EncodeKey(&key_));
    if (!is_possible) return Status::Ok();
    const hidb::ReadView view{context_->snapshot, context_->writes, context_->command,
                              context_->reads, TakesNewer(plan(), *context_)};
    Chunk row;
    HELIOS_TRY(row_.Fetch(*context_->storage, key_, view, &row));
    HELIOS_TRY(select_list_.Evaluate(std::move(row), out));
    *affected_rows = out->row_count();
    return Status::Ok();
  }
  bool Rest() override {
    row_.Forget();
    select_list_.Forget();
    context_ = nullptr;
    eval_ = expr::EvalContext();
    return key_.capacity() <= KeptRun::kTextBytesMax;
  }

 private:
  static expr::EvalContext EvalContextOf(const ExecutionContext& context) {
    expr::EvalContext eval = context.settings;
    eval.parameters = context.parameters;
    eval.canceled = context.canceled;
    return eval;
  }

  ExecutionContext* context_;
  expr::EvalContext eval_;
  PointRow row_;
  SelectList select_list_;
  std::string key_;
};

// A statement that locks or writes. Deferred checks keep the plan beyond it: what they look at is
// in it.
class QueryRun : public PointRun {
 public:
  // The new state lies where the old one did, and has the references of evaluators and writers.
  void Begin(ExecutionContext&& context) override { query_.emplace(plan_, std::move(context)); }

 protected:
  QueryRun(std::shared_ptr<const plan::Plan> plan, ExecutionContext&& context)
      : PointRun(std::move(plan)) {
    query_.emplace(plan_, std::move(context));
  }

  const Point& point() const { return *plan().point; }
  QueryState& query() { return *query_; }
  void End() { query_.reset(); }

  // Locks the row, whose key is the only one, and reads it then, in its newest state. What is not
  // wanted is left to others: also a key that no row has, which they may want to add, or are just
  // adding. No rows: there is none.
  Status LockAndFetchNewest(PointRow& reader, hidb::RowLockMode mode, RowLocker& locker,
                            const std::string& key, Chunk* row) {
    hidb::StorageService& storage = *query().context.storage;
    const TxnId txn = query().context.txn;
    // Storage itself gives back the lock of a row that is not there. The range of its key may have
    // to stay.
    const bool gives_back = query().context.range_locking != RangeLocking::kReads &&
                            (reader.has_filter() || locker.locks_ranges());
    const uint64_t mark = gives_back ? storage.LockMark(txn) : 0;
    HELIOS_TRY(locker.LockRanges(point().scan->layout->space, {&key, 1}, mode));
    RowLocker::Options options{.mode = mode, .wait = hidb::LockWait::kSkipLocked};
    hidb::RowLockOutcome outcome;
    HELIOS_TRY(reader.LockAndFetch(locker, options, key, query().NewestView(), row, &outcome));
    if (outcome.skipped && row->row_count() > 0) {
      options.wait = hidb::LockWait::kWait;
      HELIOS_TRY(reader.LockAndFetch(locker, options, key, query().NewestView(), row, &outcome));
    }
    if (gives_back && row->row_count() == 0) storage.ReleaseLocks(txn, mark);
    return Status::Ok();
  }

 private:
  std::optional<QueryState> query_;  // None between executions.
};

// SELECT ... FOR UPDATE and its kin.
class LockRun final : public QueryRun {
 public:
  LockRun(std::shared_ptr<const plan::Plan> plan, ExecutionContext&& context)
      : QueryRun(std::move(plan), std::move(context)),
        target_(point().lock->targets[0]),
        row_(*point().scan, query().eval),
        select_list_(this->plan(), query().eval),
        locker_(query(), target_.table, target_.relation, target_.has_range_locks) {}

  void Begin(ExecutionContext&& context) override {
    QueryRun::Begin(std::move(context));
    locker_.Restart();
  }
  Status Run(Chunk* out, uint64_t* affected_rows) override {
    HELIOS_TRY(const bool is_possible, row_.EncodeKey(&key_));
    if (!is_possible) return Status::Ok();
    Chunk row;
    if (query().context.repeatable_read || target_.wait != hidb::LockWait::kWait) {
      HELIOS_TRY(LockSeen(&row));
    } else {
      // As updates do: what the last holder of the lock has written need not be durable yet, and a
      // plain read would wait for that.
      HELIOS_TRY(LockAndFetchNewest(row_, target_.mode, locker_, key_, &row));
    }
    HELIOS_TRY(select_list_.Evaluate(std::move(row), out));
    *affected_rows = out->row_count();
    return Status::Ok();
  }
  bool Rest() override {
    row_.Forget();
    select_list_.Forget();
    End();
    return key_.capacity() <= KeptRun::kTextBytesMax;
  }

 private:
  // Locks a row that the statement's snapshot shows. No rows: it does not, or others hold the row.
  Status LockSeen(Chunk* row) {
    hidb::StorageService& storage = *query().context.storage;
    if (target_.wait == hidb::LockWait::kNoWait &&
        query().context.range_locking == RangeLocking::kReads) {
      HELIOS_TRY(locker_.LockRanges(target_.space, {&key_, 1}, target_.mode, target_.wait));
    }
    // Nobody waits for a row that the statement does not see.
    HELIOS_TRY(row_.Fetch(storage, key_, query().StatementView(), row));
    if (row->row_count() == 0) return Status::Ok();
    HELIOS_TRY(const auto outcomes,
               locker_.LockStored(target_.space, {&key_, 1},
                                  {.mode = target_.mode,
                                   .wait = target_.wait,
                                   .snapshot = query().context.snapshot,
                                   .may_lock_table = target_.wait == hidb::LockWait::kWait}));
    if (outcomes[0].skipped) {
      *row = Chunk();
      return Status::Ok();
    }
    if (!outcomes[0].changed) return Status::Ok();
    if (query().context.repeatable_read) return ConcurrentChange(/*deleted=*/false);
    return row_.Fetch(storage, key_, query().NewestView(), row);
  }

  const plan::LockRowsNode::Target& target_;
  PointRow row_;
  SelectList select_list_;
  RowLocker locker_;
  std::string key_;
};

// INSERT, UPDATE and DELETE.
class WriteRun : public QueryRun {
 public:
  void Begin(ExecutionContext&& context) override {
    QueryRun::Begin(std::move(context));
    writer_->Restart();
  }
  Status Run(Chunk* out, uint64_t* affected_rows) override {
    // The triggers of the statement come before it looks for its row, and fire without one too.
    HELIOS_TRY(BeginTriggers());
    if (writer_ == nullptr) writer_ = MakeTableWriter(query(), target_);
    HELIOS_TRY(Write(out, affected_rows));
    HELIOS_TRY(query().FinishStatement());
    return query().StageIfLarge();
  }
  bool Rest() override {
    returning_.Forget();
    const bool may_write_again = writer_->Forget();
    const bool has_small_keys = keys_.size() == 1 && keys_[0].capacity() <= KeptRun::kTextBytesMax;
    End();
    return may_write_again && has_small_keys;
  }

 protected:
  WriteRun(std::shared_ptr<const plan::Plan> plan, ExecutionContext&& context,
           const plan::WriteTarget& target, uint8_t event,
           const std::vector<expr::ExprPtr>& returning, bool has_returning)
      : QueryRun(std::move(plan), std::move(context)),
        target_(target),
        event_(event),
        returning_(returning, query().eval),
        has_returning_(has_returning) {}

  // Finds or makes the row, writes it and says what the statement returns.
  virtual Status Write(Chunk* out, uint64_t* affected_rows) = 0;
  // What an UPDATE sets.
  virtual const TableWriter::Assignments* assignments() const { return nullptr; }

  const plan::WriteTarget& target() const { return target_; }
  TableWriter& writer() { return *writer_; }
  std::vector<std::string>& keys() { return keys_; }
  Status Return(const Chunk& row, Chunk* out) {
    return has_returning_ ? returning_.Evaluate(row, out) : Status::Ok();
  }

  // Locks and reads the row that an UPDATE or DELETE names. No rows: none to change.
  Status LockAndFetch(PointRow& reader, hidb::RowLockMode mode, Chunk* row) {
    keys_.resize(1);
    HELIOS_TRY(const bool is_possible, reader.EncodeKey(keys_.data()));
    if (!is_possible) return Status::Ok();
    if (!query().context.repeatable_read) {
      return LockAndFetchNewest(reader, mode, writer_->locker(), keys_[0], row);
    }
    hidb::StorageService& storage = *query().context.storage;
    // Rows that the snapshot does not show are none of our business, and need no lock.
    HELIOS_TRY(reader.Fetch(storage, keys_[0], query().StatementView(), row));
    if (row->row_count() == 0) return Status::Ok();
    HELIOS_TRY(writer_->locker().LockRanges(target_.layout->space, keys_, mode));
    hidb::RowLockOutcome outcome;
    HELIOS_TRY(reader.LockAndFetch(writer_->locker(),
                                   {.mode = mode, .snapshot = query().context.snapshot}, keys_[0],
                                   query().NewestView(), row, &outcome));
    return outcome.changed ? ConcurrentChange(/*deleted=*/!reader.was_found()) : Status::Ok();
  }

 private:
  Status BeginTriggers() {
    if (target_.triggers.empty()) return Status::Ok();
    SetColumns columns;
    if (assignments() != nullptr) {
      for (const auto& [column, value] : *assignments()) columns.push_back(column);
    }
    return EventsOf(query()).Begin(target_, event_, columns);
  }

  const plan::WriteTarget& target_;
  const uint8_t event_;
  Expressions returning_;
  const bool has_returning_;
  std::unique_ptr<TableWriter> writer_;  // Null until the first execution has begun its triggers.
  std::vector<std::string> keys_ = std::vector<std::string>(1);
};

class InsertRun final : public WriteRun {
 public:
  InsertRun(std::shared_ptr<const plan::Plan> plan, const plan::InsertNode& insert,
            ExecutionContext&& context)
      : WriteRun(std::move(plan), std::move(context), *insert.target, catalog::Trigger::kInsert,
                 insert.returning, insert.has_returning) {
    const std::vector<expr::ExprPtr>& values = point().values->rows[0];
    values_.reserve(values.size());
    for (const expr::ExprPtr& value : values) values_.emplace_back(*value, query().eval);
  }

  bool Rest() override {
    for (PointValue& value : values_) value.Forget();
    return WriteRun::Rest();
  }

 protected:
  Status Write(Chunk* out, uint64_t* affected_rows) override {
    Chunk row;
    row.columns().reserve(values_.size());
    for (size_t i = 0; i < values_.size(); ++i) {
      const hidb::ColumnLayout& column = target().layout->columns[i];
      Vector vector(column.type, column.physical, 1);
      HELIOS_TRY(values_[i].Store(&vector));
      row.AddColumn(std::move(vector));
    }
    row.SetRowCount(1);
    HELIOS_TRY(writer().Prepare(&row));
    if (row.row_count() == 0) return Status::Ok();  // A trigger has stopped it.
    HELIOS_TRY(writer().MakeRowKeys(row, &keys()));
    HELIOS_TRY(writer().Insert(row, keys()));
    *affected_rows = 1;
    return Return(row, out);
  }

 private:
  std::vector<PointValue> values_;
};

class UpdateRun final : public WriteRun {
 public:
  UpdateRun(std::shared_ptr<const plan::Plan> plan, const plan::UpdateNode& update,
            ExecutionContext&& context)
      : WriteRun(std::move(plan), std::move(context), *update.target, catalog::Trigger::kUpdate,
                 update.returning, update.has_returning),
        update_(update),
        stored_(StoredColumnsOf(update.unread_columns, update.set)),
        row_(*point().scan, query().eval),
        values_(update.set.size()) {
    for (const auto& [column, value] : update.set) set_.Add(*value, query().eval);
  }

  bool Rest() override {
    row_.Forget();
    set_.Forget();
    return WriteRun::Rest();
  }

 protected:
  const TableWriter::Assignments* assignments() const override { return &update_.set; }

  Status Write(Chunk* out, uint64_t* affected_rows) override {
    Chunk row;
    HELIOS_TRY(LockAndFetch(row_, hidb::RowLockMode::kNoKeyUpdate, &row));
    if (row.row_count() == 0) return Status::Ok();
    for (size_t i = 0; i < values_.size(); ++i) HELIOS_TRY(set_[i].Evaluate(row, &values_[i]));
    // Only the table's columns are left.
    row.columns().resize(writer().width());
    const Chunk& old_row = row;
    Chunk new_row = old_row;
    for (size_t i = 0; i < values_.size(); ++i) {
      new_row.column(update_.set[i].first) = std::move(values_[i]);
    }
    HELIOS_TRY(writer().BeforeUpdate(update_.set, &row, &keys(), &new_row));
    if (keys().empty()) return Status::Ok();
    HELIOS_TRY(writer().CheckUntouched(old_row, keys(), stored_));
    HELIOS_TRY(writer().PrepareUpdate(keys(), stored_, update_.set, &new_row));
    if (query().context.unchanged_rows != nullptr) {
      HELIOS_TRY(NoteUnchanged(query(), target(), keys(), old_row, new_row, stored_));
    }
    HELIOS_TRY(writer().Update(old_row, keys(), new_row, stored_));
    *affected_rows = 1;
    return Return(new_row, out);
  }

 private:
  const plan::UpdateNode& update_;
  const StoredColumns stored_;
  PointRow row_;
  Expressions set_;
  std::vector<Vector> values_;  // Of the columns that are set, on their way to the new row.
};

class DeleteRun final : public WriteRun {
 public:
  DeleteRun(std::shared_ptr<const plan::Plan> plan, const plan::DeleteNode& remove,
            ExecutionContext&& context)
      : WriteRun(std::move(plan), std::move(context), *remove.target, catalog::Trigger::kDelete,
                 remove.returning, remove.has_returning),
        stored_{remove.unread_columns, {}},
        row_(*point().scan, query().eval) {}

  bool Rest() override {
    row_.Forget();
    return WriteRun::Rest();
  }

 protected:
  Status Write(Chunk* out, uint64_t* affected_rows) override {
    Chunk row;
    HELIOS_TRY(LockAndFetch(row_, hidb::RowLockMode::kUpdate, &row));
    if (row.row_count() == 0) return Status::Ok();
    row.columns().resize(writer().width());  // Only the table's are left.
    HELIOS_TRY(writer().BeforeDelete(&row, &keys()));
    if (keys().empty()) return Status::Ok();
    HELIOS_TRY(writer().CheckUntouched(row, keys(), stored_));
    HELIOS_TRY(writer().Delete(row, keys(), stored_));
    *affected_rows = 1;
    return Return(row, out);
  }

 private:
  const StoredColumns stored_;
  PointRow row_;
};

}  // namespace

std::unique_ptr<PointRun> PointRun::Make(std::shared_ptr<const plan::Plan> plan,
                                         ExecutionContext&& context) {
  const Point& point = *plan->point;
  switch (point.kind) {
    case Point::Kind::kInsert:
      return std::make_unique<InsertRun>(std::move(plan), *point.insert, std::move(context));
    case Point::Kind::kUpdate:
      return std::make_unique<UpdateRun>(std::move(plan), *point.update, std::move(context));
    case Point::Kind::kDelete:
      return std::make_unique<DeleteRun>(std::move(plan), *point.del, std::move(context));
    case Point::Kind::kGet:
      break;
  }
  if (point.lock == nullptr) return std::make_unique<ReadRun>(std::move(plan), context);
  return std::make_unique<LockRun>(std::move(plan), std::move(context));
}

Status RunPoint(const std::shared_ptr<const plan::Plan>& plan, ExecutionContext&& context,
                Chunk* out, uint64_t* affected_rows) {
  *out = Chunk();
  *affected_rows = 0;
  const Point& point = *plan->point;
  const bool only_reads = point.kind == Point::Kind::kGet && point.lock == nullptr;
  if (!only_reads && context.writes == nullptr) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot write in a read-only transaction");
  }
  KeptRun* const kept = StackBytesLeft() < KeptRun::kStackBytesMin ? nullptr : context.kept_run;
  std::unique_ptr<PointRun> run = kept == nullptr ? nullptr : kept->Take(*plan);
  if (run == nullptr) {
    run = PointRun::Make(plan, std::move(context));
  } else {
    run->Begin(std::move(context));
  }
  HELIOS_TRY(run->Run(out, affected_rows));
  if (kept != nullptr && run->Rest()) kept->Put(std::move(run));
  return Status::Ok();
}

}  // namespace helios::exec
