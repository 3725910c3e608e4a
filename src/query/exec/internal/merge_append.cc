#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/types/compare.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/operators.h"
#include "query/sql/plan/node.h"

namespace helios::exec {
namespace {

// UNION ALL of sorted inputs, in their common order. Of equal rows, those of an earlier input come
// first.
class MergeAppend : public Operator {
 public:
  MergeAppend(QueryState& query, const plan::SetOperationNode& node,
              std::vector<OperatorPtr> children)
      : Operator(query, node), keys_(node.merge_keys), inputs_(children.size()) {
    for (size_t i = 0; i < children.size(); ++i) {
      inputs_[i].source = std::move(children[i]);
      for (const plan::SortKey& key : keys_)
        inputs_[i].expressions.Add(*key.expression, query.eval);
    }
  }

  void ExpectRows(uint64_t row_count) override {
    if (row_count == 0) return;
    for (Input& input : inputs_) input.source->ExpectRows(row_count / inputs_.size() + 1);
  }

 protected:
  Status DoOpen() override {
    heap_.clear();
    drained_.clear();
    for (Input& input : inputs_) {
      HELIOS_TRY(input.source->Open());
      drained_.push_back(&input);
    }
    return Status::Ok();
  }

  // A chunk ends where one of an input does, so that nothing is read before it is asked for.
  Status DoNext(Chunk* out) override {
    const auto is_later = [this](const Input* a, const Input* b) { return IsLater(*a, *b); };
    for (Input* const input : std::exchange(drained_, {})) {
      HELIOS_TRY(input->source->Next(&input->rows));
      if (input->rows.row_count() == 0) continue;
      HELIOS_TRY(input->expressions.Evaluate(input->rows, &input->keys));
      input->row = 0;
      heap_.push_back(input);
      std::ranges::push_heap(heap_, is_later);
    }
    *out = Chunk();
    if (heap_.empty()) return Status::Ok();
    size_t rows_max = 0;
    for (const Input* const input : heap_) rows_max += input->rows.row_count() - input->row;
    rows_max = std::min(rows_max, query_.vector_rows);
    *out = EmptyLike(heap_[0]->rows, rows_max);
    while (drained_.empty() && out->row_count() < rows_max) {
      std::ranges::pop_heap(heap_, is_later);
      Input& input = *heap_.back();
      input.row = AppendRows(input.rows, input.row, out->row_count() + 1, out);
      if (input.row < input.rows.row_count()) {
        std::ranges::push_heap(heap_, is_later);
      } else {
        drained_.push_back(&input);
        heap_.pop_back();
      }
    }
    return Status::Ok();
  }

 private:
  struct Input {
    OperatorPtr source;
    Expressions expressions;
    Chunk rows;
    Chunk keys;
    size_t row = 0;
  };

  bool IsLater(const Input& a, const Input& b) const {
    for (size_t i = 0; i < keys_.size(); ++i) {
      const int order = CompareRowsForSort(a.keys.column(i), a.row, b.keys.column(i), b.row,
                                           {keys_[i].descending, keys_[i].nulls_first});
      if (order != 0) return order > 0;
    }
    return &a > &b;
  }

  const std::vector<plan::SortKey>& keys_;
  std::vector<Input> inputs_;
  std::vector<Input*> heap_;
  std::vector<Input*> drained_;  // They need their next chunk.
};

}  // namespace

OperatorPtr MakeMergeAppend(QueryState& query, const plan::SetOperationNode& node,
                            std::vector<OperatorPtr> children) {
  return std::make_unique<MergeAppend>(query, node, std::move(children));
}

}  // namespace helios::exec
