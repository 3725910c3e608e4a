#include "query/exec/internal/hash_join.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/types/numeric/scaled.h"

namespace helios::exec {
namespace {

using plan::JoinType;

bool KeepsLeft(JoinType type) {
  return type == JoinType::kLeft || type == JoinType::kFull || type == JoinType::kSingle;
}
bool KeepsRight(JoinType type) { return type == JoinType::kRight || type == JoinType::kFull; }
// Gives each left row at most once, without right columns.
bool FiltersLeft(JoinType type) {
  return type == JoinType::kSemi || type == JoinType::kAnti || type == JoinType::kMark;
}
bool FiltersRight(JoinType type) {
  return type == JoinType::kRightSemi || type == JoinType::kRightAnti;
}

}  // namespace

HashJoin::HashJoin(QueryState& query, const plan::JoinNode& node, OperatorPtr left,
                   std::unique_ptr<Source> left_source, std::shared_ptr<JoinBuild> build,
                   ParallelGroup* group)
    : Operator(query, node),
      join_(node),
      left_(std::move(left)),
      left_source_(std::move(left_source)),
      build_(std::move(build)),
      group_(group),
      shape_(node),
      probes_([&] {
        std::vector<std::unique_ptr<JoinProbe>> probes;
        const size_t count = left_source_ == nullptr ? 1 : left_source_->worker_count();
        while (probes.size() < count) probes.push_back(std::make_unique<JoinProbe>(query, shape_));
        return probes;
      }()),
      probe_(*probes_[0]) {
  for (const plan::JoinNode::Key& key : node.keys) left_keys_.Add(*key.left, query.eval);
  if (left_ != nullptr) left_->TakeScaled();
  if (left_source_ != nullptr) left_source_->TakeScaled();
}

void HashJoin::EncodeLeft(Chunk* rows) const {
  const size_t width = std::min(shape_.left_width, rows->column_count());
  for (size_t c = 0; c < width; ++c) EncodeNumbers(rows->row_count(), &rows->column(c));
}

Status HashJoin::NextLeft(Chunk* out) {
  if (partitioned_) return probe_rows_->Read(&probe_cursor_, out);
  if (!join_.keeps_order) return left_->Next(out);
  if (next_ordered_ == ordered_.row_count()) {
    HELIOS_TRY(left_->Next(&ordered_));
    next_ordered_ = 0;
  }
  *out = ordered_.row_count() == 0 ? Chunk() : SliceRows(ordered_, next_ordered_++, 1);
  return Status::Ok();
}

// Takes the next left chunk; false at the end.
Result<bool> HashJoin::StartLeft() {
  Chunk rows;
  HELIOS_TRY(NextLeft(&rows));
  if (rows.row_count() == 0) {
    left_done_ = true;
    if (group_ != nullptr && !partitioned_) {
      gives_right_ = ++build_->ended_count == group_->running_count();
    }
    return false;
  }
  HELIOS_TRY(probe_.Start(std::move(rows), *table_));
  return true;
}

void HashJoin::EmitUnmatchedLeft(Chunk* out) {
  *out = Chunk();
  auto selection = std::make_shared<Selection>();
  for (size_t row = 0; row < probe_.rows().row_count(); ++row) {
    if (probe_.found()[row] == 0) selection->push_back(static_cast<SelectionIndex>(row));
  }
  if (selection->empty()) return;
  *out = probe_.rows();
  out->Slice(std::move(selection));
  const plan::Node& right = *join_.children[1];
  for (size_t c = 0; c < shape_.right_width; ++c) {
    out->AddColumn(Vector::ConstantNull(right.types[c], PhysicalOf(right, c)));
  }
}

// Joins that give pairs.
Status HashJoin::NextPairs(Chunk* out, bool* produced) {
  if (probe_.IsOpen()) {
    HELIOS_TRY(probe_.FindPairs(&stats().removed_rows));
    for (size_t i = 0; pending_unmatched_ && i < probe_.pair_count(); ++i) {
      uint8_t& found = probe_.found()[probe_.left_row(i)];
      if (join_.join_type == JoinType::kSingle && found != 0) {
        return Error(ErrorCode::kCardinalityViolation, ErrorReason::kSubqueryHasSeveralRows)
            .Message("more than one row returned by a subquery used as an expression");
      }
      found = 1;
    }
    if (KeepsRight(join_.join_type)) {
      for (size_t i = 0; i < probe_.pair_count(); ++i) table_->SetMatched(probe_.right_row(i));
    }
    if (probe_.pair_count() > 0) {
      probe_.EmitPairs(takes_scaled_, out);
      *produced = true;
    }
    return Status::Ok();
  }
  pending_unmatched_ = false;
  EmitUnmatchedLeft(out);
  *produced = out->row_count() > 0;
  return Status::Ok();
}

// Joins that give each left row at most once.
Status HashJoin::NextFiltered(Chunk* out, bool* produced) {
  HELIOS_TRY(probe_.FindMatched(&stats().removed_rows));
  const std::vector<uint8_t>& found = probe_.found();
  const size_t count = probe_.rows().row_count();
  const auto may_match = [this](size_t row) {
    return probe_.MayMatch(row, build_->saw_rows, build_->has_null_key);
  };
  if (join_.join_type == JoinType::kMark) {
    Vector mark({type_oid::kBool});
    for (size_t row = 0; row < count; ++row) {
      mark.Set<uint8_t>(row, found[row]);
      if (found[row] != 0 || !join_.null_aware) continue;
      HELIOS_TRY(bool unknown, may_match(row));
      if (unknown) mark.SetNull(row);
    }
    *out = probe_.rows();
    out->AddColumn(std::move(mark));
    *produced = true;
    return Status::Ok();
  }
  auto selection = std::make_shared<Selection>();
  const bool wanted = join_.join_type == JoinType::kSemi;
  for (size_t row = 0; row < count; ++row) {
    if ((found[row] != 0) != wanted) continue;
    if (join_.null_aware && !wanted) {
      HELIOS_TRY(bool unknown, may_match(row));
      if (unknown) continue;
    }
    selection->push_back(static_cast<SelectionIndex>(row));
  }
  if (selection->empty()) return Status::Ok();
  *out = probe_.rows();
  if (selection->size() < count) out->Slice(std::move(selection));
  *produced = true;
  return Status::Ok();
}

// kRightSemi, kRightAnti: looks at the whole left side.
Status HashJoin::MarkRight() {
  left_done_ = true;
  if (!partitioned_) {
    std::vector<uint64_t> removed(probes_.size(), 0);
    HELIOS_TRY(left_source_->ForEach([&](size_t worker, Chunk& rows) -> Status {
      HELIOS_TRY(probes_[worker]->Start(std::move(rows), *table_));
      return probes_[worker]->MarkMatched(&removed[worker]);
    }));
    for (const uint64_t rows : removed) stats().removed_rows += rows;
    return Status::Ok();
  }
  Chunk rows;
  while (true) {
    HELIOS_TRY(probe_rows_->Read(&probe_cursor_, &rows));
    if (rows.row_count() == 0) return Status::Ok();
    HELIOS_TRY(probe_.Start(std::move(rows), *table_));
    HELIOS_TRY(probe_.MarkMatched(&stats().removed_rows));
  }
}

// Rows of the table that come without a left row: those that nothing matched, of kRightSemi those
// with a match.
Status HashJoin::NextRight(Chunk* out) {
  *out = Chunk();
  const bool wanted = join_.join_type == JoinType::kRightSemi;
  right_rows_.resize(query_.vector_rows);
  size_t count = 0;
  while (right_part_ < table_->part_count() && count < query_.vector_rows) {
    const std::vector<RowStore::Block>& blocks = table_->part(right_part_).blocks();
    if (right_block_ >= blocks.size()) {
      ++right_part_;
      right_block_ = 0;
      continue;
    }
    const RowStore::Block& block = blocks[right_block_];
    if (right_row_ >= block.row_count) {
      ++right_block_;
      right_row_ = 0;
      continue;
    }
    const char* row = block.bytes.get() + right_row_++ * shape_.layout->width;
    if (table_->IsMatched(row) == wanted) right_rows_[count++] = row;
  }
  if (count == 0) return Status::Ok();
  const plan::Node& left = *join_.children[0];
  for (size_t c = 0; c < shape_.left_width && KeepsRight(join_.join_type); ++c) {
    out->AddColumn(Vector::ConstantNull(left.types[c], PhysicalOf(left, c)));
  }
  for (size_t c = 0; c < shape_.right_width; ++c) {
    out->AddColumn(probe_.GatherRight(*table_, c, right_rows_.data(), count));
  }
  out->SetRowCount(count);
  return Status::Ok();
}

Status HashJoin::DoNext(Chunk* out) {
  const JoinType type = join_.join_type;
  if (table_ == nullptr && !partitioned_) {
    HELIOS_TRY(PartitionProbe());
    HELIOS_TRY(bool more, NextPartition());
    HELIOS_CHECK(more);
  }
  while (true) {
    *out = Chunk();
    if (!left_done_ && FiltersRight(type)) HELIOS_TRY(MarkRight());
    if (!left_done_) {
      if (!probe_.IsOpen() && !pending_unmatched_) {
        HELIOS_TRY(bool more, StartLeft());
        if (!more) continue;
        pending_unmatched_ = KeepsLeft(type);
        if (!FiltersLeft(type) && !probe_.IsOpen() && !KeepsLeft(type)) continue;
      }
      bool produced = false;
      HELIOS_TRY(FiltersLeft(type) ? NextFiltered(out, &produced) : NextPairs(out, &produced));
      if (produced) {
        if (!takes_scaled_) EncodeLeft(out);
        return Status::Ok();
      }
      continue;
    }
    if (gives_right_ && (KeepsRight(type) || FiltersRight(type))) {
      HELIOS_TRY(NextRight(out));
      if (out->row_count() > 0) return Status::Ok();
    }
    if (!partitioned_) return Status::Ok();
    HELIOS_TRY(bool more, NextPartition());
    if (!more) return Status::Ok();
  }
}

}  // namespace helios::exec
