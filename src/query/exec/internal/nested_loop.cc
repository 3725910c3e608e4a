#include <algorithm>
#include <mutex>
#include <optional>

#include "common/base/error_reasons.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/range_index.h"

namespace helios::exec {
namespace {

// Fewer rows on one side are not worth an index.
constexpr size_t kIndexedRowsMin = 8;
constexpr size_t kSearchingRowsMin = 128;

// Copies of the join share it. The first one to open reads it.
struct RightSide : SharedState {
  void Reset() override {
    rows.reset();
    index.reset();
    indexed.emplace();
  }

  OperatorPtr input;
  std::unique_ptr<ChunkBuffer> rows;
  std::optional<std::once_flag> indexed{std::in_place};
  std::unique_ptr<const RangeIndex> index;
};

// A join without equalities. The right side is kept; each step pairs either one left row with a
// right chunk or one right row with the left chunk, whichever makes the larger batches, and
// evaluates the condition over the batch. With two inequalities, a RangeIndex chooses the pairs.
class NestedLoop : public Operator {
 public:
  NestedLoop(QueryState& query, const plan::JoinNode& node, OperatorPtr left,
             std::shared_ptr<RightSide> right, ParallelGroup* group)
      : Operator(query, node),
        join_(node),
        left_(std::move(left)),
        right_(std::move(right)),
        group_(group),
        bounds_(FindInequalities(node)),
        left_width_(node.children[0]->types.size()),
        right_width_(node.children[1]->types.size()) {
    if (node.condition != nullptr) condition_.emplace(*node.condition, query.eval);
    if (!bounds_.has_value()) return;
    for (const Inequality& bound : *bounds_)
      left_bounds_.Add(*bound.left, query.eval, /*takes_scaled=*/true);
  }

  void TakeScaled() override { left_->TakeScaled(); }
  uint64_t input_place() const override { return left_done_ ? kLastPlace : left_->input_place(); }

 protected:
  using JoinType = plan::JoinType;

  Status DoOpen() override {
    input_ = Chunk();
    in_chunk_ = false;
    left_done_ = false;
    left_count_ = 0;
    if (group_ == nullptr) right_->Reset();
    if (right_->rows == nullptr) HELIOS_TRY(ReadRight());
    rows_ = right_->rows.get();
    right_matched_.clear();
    if (join_.join_type == JoinType::kRight || join_.join_type == JoinType::kFull) {
      right_matched_.assign(rows_->row_count(), false);
    }
    unmatched_cursor_ = {};
    unmatched_at_ = 0;
    return left_->Open();
  }

  Status DoNext(Chunk* out) override {
    while (true) {
      *out = Chunk();
      if (left_done_) return NextUnmatchedRight(out);
      if (!in_chunk_) {
        HELIOS_TRY(left_->Next(&input_));
        if (input_.row_count() == 0) {
          left_done_ = true;
          continue;
        }
        StartChunk();
      }
      HELIOS_TRY(bool paired, is_searching_ ? NextFound(out) : NextBatch(out));
      if (paired) {
        if (out->row_count() > 0) return Status::Ok();
        continue;
      }
      in_chunk_ = false;
      FinishChunk(out);
      if (out->row_count() > 0) return Status::Ok();
    }
  }

 private:
  Status ReadRight() {
    right_->rows = std::make_unique<ChunkBuffer>(query_.memory(), query_.context.spill,
                                                 query_.context.operator_memory_bytes);
    HELIOS_TRY(right_->input->Open());
    for (Chunk rows;;) {
      HELIOS_TRY(right_->input->Next(&rows));
      if (rows.row_count() == 0) break;
      HELIOS_TRY(right_->rows->Append(rows));
    }
    stats().memory_bytes = std::max(stats().memory_bytes, right_->rows->memory_bytes());
    stats().spilled_bytes += right_->rows->spilled_bytes();
    // A spill file has one reader.
    if (group_ != nullptr && right_->rows->spilled_bytes() > 0) group_->first_only = true;
    return Status::Ok();
  }

  // False: the left chunk meets all right rows. A bound may fail where the condition would not get
  // to it.
  bool StartSearches() {
    left_count_ += input_.row_count();
    if (!bounds_.has_value() || rows_->row_count() < kIndexedRowsMin ||
        left_count_ < kSearchingRowsMin)
      return false;
    std::call_once(*right_->indexed, [this] {
      right_->index = RangeIndex::Make(query_, *join_.children[1], *bounds_, *rows_);
    });
    Chunk values;
    if (right_->index == nullptr || !left_bounds_.Evaluate(input_, &values).ok()) return false;
    searches_ = right_->index->Start(*bounds_, values);
    return true;
  }

  // As NextBatch, of the pairs that the index finds.
  Result<bool> NextFound(Chunk* out) {
    HELIOS_TRY(query_.CheckCanceled());
    const RangeIndex& index = *right_->index;
    if (!GivesPairs())
      std::erase_if(searches_,
                    [this](const RangeIndex::Search& one) { return found_[one.row] != 0; });
    SelectionIndex left_rows[kVectorRowsMax];
    const char* right_rows[kVectorRowsMax];
    uint32_t numbers[kVectorRowsMax];
    size_t count = 0;
    while (!searches_.empty() &&
           count + searches_.size() <= std::max(query_.vector_rows, input_.row_count())) {
      auto kept = searches_.begin();
      for (RangeIndex::Search search : searches_) {
        const RangeIndex::Entry* const entry = index.Next(&search);
        if (entry == nullptr) continue;
        left_rows[count] = search.row;
        right_rows[count] = entry->row;
        numbers[count++] = entry->number;
        *kept++ = search;
      }
      searches_.erase(kept, searches_.end());
    }
    if (count == 0) return false;
    Chunk pairs = input_;
    pairs.Slice(std::make_shared<Selection>(left_rows, left_rows + count));
    for (size_t c = 0; c < right_width_; ++c)
      pairs.AddColumn(
          GatherColumn(index.store().layout(), c, right_rows, count, index.store().heaps()));
    HELIOS_TRY(Judge(
        &pairs, [&](size_t i) { return left_rows[i]; }, [&](size_t i) { return numbers[i]; }));
    if (GivesPairs()) *out = std::move(pairs);
    return true;
  }

  bool GivesPairs() const {
    switch (join_.join_type) {
      case JoinType::kSemi:
      case JoinType::kAnti:
      case JoinType::kMark:
        return false;
      default:
        return true;
    }
  }

  void StartChunk() {
    in_chunk_ = true;
    is_searching_ = StartSearches();
    found_.assign(input_.row_count(), 0);
    unknown_.assign(input_.row_count(), 0);
    by_right_row_ = rows_->row_count() <= input_.row_count();
    cursor_ = {};
    right_chunk_ = Chunk();
    right_row_ = 0;
    right_base_ = 0;
    left_row_ = 0;
  }

  // Moves to the next right chunk; false when there is none.
  Result<bool> NextRightChunk() {
    right_base_ += right_chunk_.row_count();
    HELIOS_TRY(rows_->Read(&cursor_, &right_chunk_));
    right_row_ = 0;
    return right_chunk_.row_count() > 0;
  }

  static Vector ConstantOf(const Vector& from, size_t row) {
    Vector out(from.type(), from.physical(), /*row_count_max=*/1);
    out.CopyFrom(0, from, row);
    out.MakeConstant();
    return out;
  }

  // One batch of pairs; false when the left chunk is through.
  Result<bool> NextBatch(Chunk* out) {
    if (by_right_row_) {
      while (right_row_ >= right_chunk_.row_count()) {
        HELIOS_TRY(bool more, NextRightChunk());
        if (!more) return false;
      }
    } else {
      // Every left row walks all right chunks.
      if (left_row_ >= input_.row_count()) return false;
      HELIOS_TRY(bool more, NextRightChunk());
      if (!more || (!GivesPairs() && found_[left_row_] != 0)) {
        ++left_row_;
        cursor_ = {};
        right_chunk_ = Chunk();
        right_base_ = 0;
        return true;
      }
    }
    Chunk pairs;
    for (const Vector& column : input_.columns()) {
      pairs.AddColumn(by_right_row_ ? column : ConstantOf(column, left_row_));
    }
    for (const Vector& column : right_chunk_.columns()) {
      pairs.AddColumn(by_right_row_ ? ConstantOf(column, right_row_) : column);
    }
    pairs.SetRowCount(by_right_row_ ? input_.row_count() : right_chunk_.row_count());
    HELIOS_TRY(Judge(
        &pairs, [this](size_t i) { return by_right_row_ ? i : left_row_; },
        [this](size_t i) { return right_base_ + (by_right_row_ ? right_row_ : i); }));
    if (by_right_row_) ++right_row_;
    if (GivesPairs()) *out = std::move(pairs);
    return true;
  }

  // Keeps the pairs for which the condition holds and notes who was matched.
  template <typename LeftOf, typename RightOf>
  Status Judge(Chunk* pairs, const LeftOf& left_of, const RightOf& right_of) {
    auto passed = std::make_shared<Selection>();
    const size_t count = pairs->row_count();
    if (!condition_) {
      for (size_t i = 0; i < count; ++i) passed->push_back(static_cast<SelectionIndex>(i));
    } else if (join_.null_aware) {
      Vector result;
      HELIOS_TRY(condition_->Evaluate(*pairs, &result));
      for (size_t i = 0; i < count; ++i) {
        if (result.IsNull(i)) {
          unknown_[left_of(i)] = 1;
        } else if (result.At<uint8_t>(i) != 0) {
          passed->push_back(static_cast<SelectionIndex>(i));
        }
      }
    } else {
      HELIOS_TRY(condition_->Select(*pairs, passed.get()));
      stats().removed_rows += count - passed->size();
    }
    for (SelectionIndex i : *passed) {
      uint8_t& found = found_[left_of(i)];
      if (join_.join_type == JoinType::kSingle && found != 0) {
        return Error(ErrorCode::kCardinalityViolation, ErrorReason::kSubqueryHasSeveralRows)
            .Message("more than one row returned by a subquery used as an expression");
      }
      found = 1;
      if (!right_matched_.empty()) {
        right_matched_[right_of(i)] = true;
      }
    }
    if (passed->size() < count) pairs->Slice(std::move(passed));
    return Status::Ok();
  }

  // What a left chunk gives once all its pairs are known.
  void FinishChunk(Chunk* out) {
    const JoinType type = join_.join_type;
    const size_t count = input_.row_count();
    if (type == JoinType::kMark) {
      Vector mark({type_oid::kBool});
      for (size_t row = 0; row < count; ++row) {
        mark.Set<uint8_t>(row, found_[row]);
        if (found_[row] == 0 && unknown_[row] != 0) mark.SetNull(row);
      }
      *out = input_;
      out->AddColumn(std::move(mark));
      return;
    }
    const bool keeps_left =
        type == JoinType::kLeft || type == JoinType::kFull || type == JoinType::kSingle;
    if (GivesPairs() && !keeps_left) return;
    auto selection = std::make_shared<Selection>();
    for (size_t row = 0; row < count; ++row) {
      const bool take = type == JoinType::kSemi
                            ? found_[row] != 0
                            : found_[row] == 0 && (!join_.null_aware || unknown_[row] == 0);
      if (take) selection->push_back(static_cast<SelectionIndex>(row));
    }
    if (selection->empty()) return;
    *out = input_;
    out->Slice(std::move(selection));
    if (!keeps_left) return;
    const plan::Node& right = *join_.children[1];
    for (size_t c = 0; c < right_width_; ++c) {
      out->AddColumn(Vector::ConstantNull(right.types[c], PhysicalOf(right, c)));
    }
  }

  Status NextUnmatchedRight(Chunk* out) {
    const plan::Node& left = *join_.children[0];
    while (!right_matched_.empty()) {
      Chunk rows;
      HELIOS_TRY(rows_->Read(&unmatched_cursor_, &rows));
      if (rows.row_count() == 0) return Status::Ok();
      auto selection = std::make_shared<Selection>();
      for (size_t row = 0; row < rows.row_count(); ++row) {
        if (!right_matched_[unmatched_at_ + row]) {
          selection->push_back(static_cast<SelectionIndex>(row));
        }
      }
      unmatched_at_ += rows.row_count();
      if (selection->empty()) continue;
      rows.Slice(std::move(selection));
      for (size_t c = 0; c < left_width_; ++c) {
        out->AddColumn(Vector::ConstantNull(left.types[c], PhysicalOf(left, c)));
      }
      for (Vector& column : rows.columns()) out->AddColumn(std::move(column));
      out->SetRowCount(rows.row_count());
      return Status::Ok();
    }
    return Status::Ok();
  }

  const plan::JoinNode& join_;
  OperatorPtr left_;
  const std::shared_ptr<RightSide> right_;
  ParallelGroup* const group_;  // Null: the right side is not shared.
  const std::optional<Inequalities> bounds_;
  Expressions left_bounds_;
  size_t left_count_ = 0;
  bool is_searching_ = false;
  std::vector<RangeIndex::Search> searches_;
  std::optional<expr::Evaluator> condition_;
  const size_t left_width_, right_width_;
  ChunkBuffer* rows_ = nullptr;      // The right side.
  std::vector<bool> right_matched_;  // RIGHT, FULL: by position in rows_.
  Chunk input_;
  bool in_chunk_ = false;
  bool left_done_ = false;
  bool by_right_row_ = false;
  std::vector<uint8_t> found_, unknown_;
  ChunkBuffer::Cursor cursor_;
  Chunk right_chunk_;
  size_t right_row_ = 0, right_base_ = 0, left_row_ = 0;
  ChunkBuffer::Cursor unmatched_cursor_;
  size_t unmatched_at_ = 0;
};

}  // namespace

Result<OperatorPtr> MakeNestedLoop(QueryState& query, const plan::JoinNode& node,
                                   ParallelGroup* group) {
  // Left rows come a chunk at a time.
  if (node.keeps_order) query.has_lost_order = true;
  HELIOS_TRY(OperatorPtr left, BuildOperator(query, *node.children[0], group));
  auto right = group != nullptr ? group->Share<RightSide>(node) : std::make_shared<RightSide>();
  if (right->input == nullptr) {
    HELIOS_TRY(right->input, BuildOperator(query, *node.children[1]));
  }
  return std::make_unique<NestedLoop>(query, node, std::move(left), std::move(right), group);
}

}  // namespace helios::exec
