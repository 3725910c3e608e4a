#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/operators.h"
#include "query/sql/plan/node.h"

namespace helios::exec {
namespace {

// Keeps the rows of the first plan until it has ended. Two plans may order equal rows differently,
// so the second one could not go on where the first has stopped.
class Fallback : public Operator {
 public:
  Fallback(QueryState& query, const plan::FallbackNode& node, OperatorPtr first)
      : Operator(query, node),
        fallback_(node),
        first_(std::move(first)),
        rows_(query.memory(), query.context.spill, query.context.operator_memory_bytes) {}

 protected:
  Status DoOpen() override {
    has_tried_ = is_given_up_ = false;
    rows_.Clear();
    cursor_ = {};
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    if (!std::exchange(has_tried_, true)) HELIOS_TRY(Choose());
    return is_given_up_ ? second_->Next(out) : rows_.Read(&cursor_, out);
  }

 private:
  Status Choose() {
    const auto work_max = static_cast<int64_t>(std::min(fallback_.work_max, 1e18));
    const int64_t outer_work = query_.work_left.exchange(work_max);
    Status status = RunFirst();
    const int64_t left = query_.work_left.exchange(outer_work);
    if (left >= 0) HELIOS_TRY(std::move(status));
    HELIOS_TRY(query_.CountWork(work_max - std::min(left, work_max)));
    if (left >= 0) return Status::Ok();
    is_given_up_ = true;
    rows_.Clear();
    if (second_ == nullptr) {
      HELIOS_TRY(second_, BuildOperator(query_, *fallback_.children[1]));
    }
    return second_->Open();
  }

  Status RunFirst() {
    HELIOS_TRY(first_->Open());
    for (Chunk rows;;) {
      HELIOS_TRY(first_->Next(&rows));
      if (rows.row_count() == 0) return Status::Ok();
      if (fallback_.locks_rows) query_.work_left = QueryState::kUnlimitedWork;
      HELIOS_TRY(rows_.Append(rows));
    }
  }

  const plan::FallbackNode& fallback_;
  const OperatorPtr first_;
  OperatorPtr second_;  // Built when it is first needed.
  ChunkBuffer rows_;
  ChunkBuffer::Cursor cursor_;
  bool has_tried_ = false;
  bool is_given_up_ = false;
};

}  // namespace

Result<OperatorPtr> MakeFallback(QueryState& query, const plan::FallbackNode& node) {
  HELIOS_TRY(OperatorPtr first, BuildOperator(query, *node.children[0]));
  return std::make_unique<Fallback>(query, node, std::move(first));
}

}  // namespace helios::exec
