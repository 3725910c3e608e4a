// Sorts, aggregates and windows whose input is sorted by some of their keys. The input is cut into
// batches where those keys change, and the usual operator runs anew on each batch. So the first
// rows come early, and one large batch spills like any input.

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/sorter.h"
#include "query/sql/plan/node.h"

namespace helios::exec {
namespace {

// Gives one batch for each Open. A batch ends with the last change of the keys in a chunk.
class BatchInput : public UnaryOperator {
 public:
  BatchInput(QueryState& query, const plan::Node& node, OperatorPtr child,
             const std::vector<const expr::Expr*>& keys)
      : UnaryOperator(query, node, std::move(child)) {
    for (const expr::Expr* const key : keys) keys_.Add(*key, query.eval);
    Hide();
  }

  Status Rewind() {
    rest_ = last_keys_ = Chunk();
    is_exhausted_ = false;
    return child_->Open();
  }
  bool is_exhausted() const { return is_exhausted_; }

 protected:
  Status DoOpen() override {
    is_batch_whole_ = false;
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    if (is_batch_whole_ || is_exhausted_) return Status::Ok();
    if (rest_.row_count() > 0) {
      *out = std::exchange(rest_, {});
      return Status::Ok();
    }
    HELIOS_TRY(child_->Next(out));
    const size_t count = out->row_count();
    is_exhausted_ = count == 0;
    if (is_exhausted_) return Status::Ok();
    Chunk keys;
    HELIOS_TRY(keys_.Evaluate(*out, &keys));
    size_t last_run = SameKeys(keys, 0, keys, count - 1) ? 0 : count - 1;
    while (last_run > 0 && SameKeys(keys, last_run - 1, keys, count - 1)) --last_run;
    is_batch_whole_ =
        last_run > 0 || (last_keys_.row_count() > 0 && !SameKeys(last_keys_, 0, keys, 0));
    last_keys_ = CopyRow(keys, count - 1);
    if (!is_batch_whole_) return Status::Ok();
    rest_ = SliceRows(*out, last_run, count - last_run);
    *out = last_run == 0 ? Chunk() : SliceRows(*out, 0, last_run);
    return Status::Ok();
  }

 private:
  Expressions keys_;
  Chunk rest_;  // Of the child's last chunk: the beginning of the next batch.
  Chunk last_keys_;
  bool is_batch_whole_ = false;
  bool is_exhausted_ = false;
};

class Batches : public Operator {
 public:
  // `work` owns `input`. `order`: by what its rows are sorted again; empty: they are in order.
  Batches(QueryState& query, OperatorPtr work, BatchInput& input, std::vector<Sorter::Key> order)
      : Operator(query, work->node()),
        work_(std::move(work)),
        input_(input),
        order_(std::move(order)),
        physicals_(PhysicalsOf(node_)) {
    work_->Hide();
  }

  // One more row tells that the last batch is whole.
  void ExpectRows(uint64_t row_count) override {
    input_.ExpectRows(row_count == 0 ? 0 : row_count + 1);
  }

 protected:
  Status DoOpen() override {
    has_batch_ = false;
    return input_.Rewind();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    while (out->row_count() == 0 && (has_batch_ || !input_.is_exhausted())) {
      if (!has_batch_) HELIOS_TRY(StartBatch());
      HELIOS_TRY(order_.empty() ? work_->Next(out)
                                : sorter_->Next(physicals_.size(), query_.vector_rows, out));
      has_batch_ = out->row_count() > 0;
    }
    return Status::Ok();
  }

 private:
  Status StartBatch() {
    HELIOS_TRY(work_->Open());
    if (order_.empty()) return Status::Ok();
    sorter_.emplace(query_, node_.types, physicals_, order_);
    for (Chunk rows;;) {
      HELIOS_TRY(work_->Next(&rows));
      if (rows.row_count() == 0) return sorter_->Finish();
      HELIOS_TRY(sorter_->Add(rows));
    }
  }

  const OperatorPtr work_;
  BatchInput& input_;
  const std::vector<Sorter::Key> order_;
  const std::vector<PhysicalType> physicals_;
  std::optional<Sorter> sorter_;
  bool has_batch_ = false;
};

}  // namespace

Result<OperatorPtr> MakePresorted(QueryState& query, const plan::Node& node) {
  std::vector<const expr::Expr*> keys;
  std::vector<Sorter::Key> order;
  std::function<Result<OperatorPtr>(OperatorPtr)> make_work;
  if (const auto* const sort = dynamic_cast<const plan::SortNode*>(&node)) {
    for (size_t i = 0; i < sort->presorted_count; ++i)
      keys.push_back(sort->keys[i].expression.get());
    make_work = [&query, sort](OperatorPtr input) {
      return MakeSort(query, *sort, std::move(input));
    };
  } else if (const auto* const aggregate = dynamic_cast<const plan::AggregateNode*>(&node)) {
    for (const plan::PresortedKey& key : aggregate->presorted) {
      keys.push_back(aggregate->groups[key.index].get());
      order.push_back({key.index, {key.descending, key.nulls_first}});
    }
    make_work = [&query, aggregate](OperatorPtr input) {
      return MakeAggregate(query, *aggregate, std::move(input));
    };
  } else {
    const auto& window = static_cast<const plan::WindowNode&>(node);
    for (const plan::PresortedKey& key : window.presorted) {
      keys.push_back(window.partition_by[key.index].get());
      order.push_back(
          {expr::As<expr::ColumnExpr>(*keys.back()).index, {key.descending, key.nulls_first}});
    }
    make_work = [&query, &window](OperatorPtr input) {
      return MakeWindow(query, window, std::move(input));
    };
  }
  HELIOS_TRY(OperatorPtr child, BuildOperator(query, *node.children[0]));
  auto owned = std::make_unique<BatchInput>(query, *node.children[0], std::move(child), keys);
  BatchInput& input = *owned;
  HELIOS_TRY(OperatorPtr work, make_work(std::move(owned)));
  return std::make_unique<Batches>(query, std::move(work), input, std::move(order));
}

}  // namespace helios::exec
