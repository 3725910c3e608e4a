#include <optional>
#include <unordered_map>

#include "common/base/error_reasons.h"
#include "query/exec/internal/dependencies.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/write/single_rows.h"

namespace helios::exec {
namespace {

// Right sides that are remembered by the outer values they depend on, in bytes.
constexpr size_t kMemoBytesMax = size_t{16} << 20;
constexpr uint64_t kFirstPairCount = 64;

// For each left row the right side runs with the row's values in its parameter slots. The right
// side of values seen before is taken from memory, unless it is volatile or large.
class Apply : public Operator {
 public:
  Apply(QueryState& query, const plan::ApplyNode& node, OperatorPtr left, OperatorPtr right)
      : Operator(query, node),
        apply_(node),
        left_(std::move(left)),
        right_(std::move(right)),
        dependencies_(FindDependencies(query, *node.children[1])),
        can_remember_(!dependencies_.is_volatile && !dependencies_.reads_round),
        rows_max_(MakesSingleRows(query, node) ? 1 : query.vector_rows),
        reservation_(query.memory()) {
    if (node.condition != nullptr) condition_.emplace(*node.condition, query.eval);
    if (!GivesRight()) right_->ExpectRows(1);
  }

  void ExpectRows(uint64_t row_count) override {
    expected_count_ = row_count;
    left_->ExpectRows(row_count);
    if (GivesRight()) right_->ExpectRows(row_count);
  }

 protected:
  using JoinType = plan::JoinType;

  Status DoOpen() override {
    input_ = Chunk();
    row_ = 0;
    in_row_ = false;
    ended_ = false;
    memo_.clear();
    reservation_.ReleaseAll();
    next_batch_rows_ = expected_count_ != 0 ? expected_count_ : kFirstPairCount;

    return left_->Open();
  }

  Status DoNext(Chunk* out) override {
    batch_rows_ = std::min<uint64_t>(next_batch_rows_, rows_max_);
    left_rows_ = std::make_shared<Selection>();
    right_rows_ = EmptyRight();
    while (true) {
      if (row_ >= input_.row_count()) {
        if (!left_rows_->empty()) return Flush(out);
        *out = Chunk();
        if (ended_) return Status::Ok();
        HELIOS_TRY(left_->Next(&input_));
        row_ = 0;
        in_row_ = false;
        ended_ = input_.row_count() == 0;
        if (ended_) return Status::Ok();
      }
      if (!in_row_) HELIOS_TRY(StartRow());
      HELIOS_TRY(bool room, PairRow());
      if (room) continue;
      next_batch_rows_ = batch_rows_ * 4;
      return Flush(out);
    }
  }

 private:
  bool GivesRight() const {
    return apply_.join_type != JoinType::kSemi && apply_.join_type != JoinType::kAnti &&
           apply_.join_type != JoinType::kMark;
  }

  Chunk EmptyRight() const {
    Chunk rows;
    const plan::Node& right = *apply_.children[1];
    for (size_t i = 0; GivesRight() && i < right.types.size(); ++i) {
      rows.AddColumn(Vector(right.types[i], PhysicalOf(right, i), batch_rows_));
    }
    if (apply_.join_type == JoinType::kMark) rows.AddColumn(Vector(SqlType{type_oid::kBool}));
    return rows;
  }

  Status Flush(Chunk* out) {
    *out = input_;
    out->Slice(left_rows_);
    for (Vector& column : right_rows_.columns()) out->AddColumn(std::move(column));
    return Status::Ok();
  }

  Status StartRow() {
    in_row_ = true;
    matched_ = false;
    pending_ = Chunk();
    pending_first_ = 0;
    for (const auto& [slot, column] : apply_.slots) {
      query_.slots[slot] = Value::FromVector(input_.column(column), row_);
    }
    replay_.reset();
    recording_.reset();
    if (can_remember_) {
      key_ = SlotKey(query_.slots, dependencies_.slots);
      const auto known = memo_.find(key_);
      if (known != memo_.end()) {
        replay_ = known->second;
        replay_next_ = 0;
        return Status::Ok();
      }
      recording_ = std::make_shared<std::vector<Chunk>>();
      recording_bytes_ = 0;
    }
    return right_->Open();
  }

  Status NextRight(Chunk* rows) {
    if (replay_ != nullptr) {
      *rows = replay_next_ < replay_->size() ? (*replay_)[replay_next_++] : Chunk();
      return Status::Ok();
    }
    HELIOS_TRY(right_->Next(rows));
    if (recording_ == nullptr) return Status::Ok();
    if (rows->row_count() == 0) {
      // A copied vector has room for a whole chunk.
      const size_t bytes = recording_bytes_ + 256;
      if (reservation_.bytes() + bytes <= kMemoBytesMax && !query_.memory()->WouldExceed(bytes)) {
        HELIOS_TRY(reservation_.Resize(reservation_.bytes() + bytes));
        memo_.emplace(key_, std::move(recording_));
      }
      recording_.reset();
      return Status::Ok();
    }
    for (const Vector& column : rows->columns()) {
      recording_bytes_ += kVectorRowsMax * PhysicalWidth(column.physical());
    }
    recording_bytes_ += rows->ApproximateBytes();
    if (recording_bytes_ > kMemoBytesMax / 8) {
      recording_.reset();
    } else {
      recording_->push_back(CopyChunk(*rows));
    }
    return Status::Ok();
  }

  // Pairs the current left row with its right rows; false when the output is full.
  Result<bool> PairRow() {
    while (true) {
      if (pending_first_ >= pending_.row_count()) {
        HELIOS_TRY(NextRight(&pending_));
        pending_first_ = 0;
        if (pending_.row_count() == 0) return EndRow();
        HELIOS_TRY(Judge());
        if (pending_.row_count() == 0) continue;
        if (apply_.join_type == JoinType::kSingle && (matched_ || pending_.row_count() > 1)) {
          return Error(ErrorCode::kCardinalityViolation, ErrorReason::kSubqueryHasSeveralRows)
              .Message("more than one row returned by a subquery used as an expression");
        }
        matched_ = true;
        // One match settles these.
        if (!GivesRight()) return EndRow();
      }
      const size_t before = pending_first_;
      pending_first_ = AppendRows(pending_, before, batch_rows_, &right_rows_);
      left_rows_->insert(left_rows_->end(), pending_first_ - before,
                         static_cast<SelectionIndex>(row_));
      if (left_rows_->size() >= batch_rows_) return false;
    }
  }

  // The right side is through.
  Result<bool> EndRow() {
    const bool alone =
        !matched_ && (apply_.join_type == JoinType::kLeft || apply_.join_type == JoinType::kSingle);
    const bool passes = (apply_.join_type == JoinType::kSemi && matched_) ||
                        (apply_.join_type == JoinType::kAnti && !matched_);
    if (alone) {
      const size_t at = right_rows_.row_count();
      for (Vector& column : right_rows_.columns()) column.SetNull(at);
      right_rows_.SetRowCount(at + 1);
    }
    const bool marks = apply_.join_type == JoinType::kMark;
    if (marks) right_rows_.column(0).Data<uint8_t>()[left_rows_->size()] = matched_ ? 1 : 0;
    if (alone || passes || marks) left_rows_->push_back(static_cast<SelectionIndex>(row_));
    ++row_;
    in_row_ = false;
    pending_ = Chunk();
    pending_first_ = 0;
    return left_rows_->size() < batch_rows_;
  }

  // Keeps the right rows for which the condition holds.
  Status Judge() {
    if (!condition_) return Status::Ok();
    const size_t count = pending_.row_count();
    Chunk pairs = input_;
    pairs.Slice(std::make_shared<Selection>(count, static_cast<SelectionIndex>(row_)));
    for (const Vector& column : pending_.columns()) pairs.AddColumn(column);
    auto passed = std::make_shared<Selection>();
    HELIOS_TRY(condition_->Select(pairs, passed.get()));
    if (passed->empty()) {
      pending_ = Chunk();
    } else if (passed->size() < count) {
      pending_.Slice(std::move(passed));
    }
    return Status::Ok();
  }

  const plan::ApplyNode& apply_;
  OperatorPtr left_, right_;
  const Dependencies dependencies_;
  const bool can_remember_;
  const size_t rows_max_;
  uint64_t expected_count_ = 0;
  size_t batch_rows_ = 0;  // Of the chunk that is being made.
  uint64_t next_batch_rows_ = 0;
  std::optional<expr::Evaluator> condition_;
  Chunk input_;
  size_t row_ = 0;
  bool in_row_ = false;
  bool ended_ = false;
  bool matched_ = false;
  Chunk pending_;
  size_t pending_first_ = 0;
  std::shared_ptr<Selection> left_rows_;
  Chunk right_rows_;
  std::string key_;
  std::unordered_map<std::string, std::shared_ptr<std::vector<Chunk>>> memo_;
  std::shared_ptr<std::vector<Chunk>> replay_, recording_;
  size_t replay_next_ = 0;
  size_t recording_bytes_ = 0;
  MemoryReservation reservation_;
};

}  // namespace

OperatorPtr MakeApply(QueryState& query, const plan::ApplyNode& node, OperatorPtr left,
                      OperatorPtr right) {
  return std::make_unique<Apply>(query, node, std::move(left), std::move(right));
}

}  // namespace helios::exec
