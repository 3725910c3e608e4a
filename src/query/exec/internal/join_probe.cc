#include "query/exec/internal/join_probe.h"

#include <algorithm>

#include "common/types/compare.h"
#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"
#include "query/exec/internal/chain_ranges.h"

namespace helios::exec {

JoinRows::JoinRows(const plan::JoinNode& node)
    : join(node),
      left_width(node.children[0]->types.size()),
      right_width(node.children[1]->types.size()) {
  const plan::Node& right = *node.children[1];
  std::vector<SqlType> types;
  std::vector<PhysicalType> physicals;
  right_map.assign(right_width, UINT32_MAX);
  for (const plan::NodePtr& child : node.children) {
    for (size_t c = 0; c < child->types.size(); ++c) {
      const bool is_unused = !node.is_unused.empty() && node.is_unused[is_in_output.size()];
      is_in_output.push_back(!is_unused);
      if (!node.is_unused.empty()) {
        nulls.push_back(Vector::ConstantNull(child->types[c], PhysicalOf(*child, c)));
      }
    }
  }
  is_in_condition.assign(is_in_output.size(), node.is_unused.empty());
  if (node.condition != nullptr) {
    expr::Walk(*node.condition, [this](const expr::Expr& part) {
      if (part.kind == expr::ExprKind::kColumn) {
        is_in_condition[expr::As<expr::ColumnExpr>(part).index] = true;
      }
      return true;
    });
  }
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const plan::JoinNode::Key& key = node.keys[i];
    types.push_back(key.right->type);
    physicals.push_back(key.right->physical);
    null_safe.push_back(key.null_safe);
    if (key.right->kind == expr::ExprKind::kColumn) {
      right_map[expr::As<expr::ColumnExpr>(*key.right).index] = static_cast<uint32_t>(i);
    }
  }
  for (size_t c = 0; c < right_width; ++c) {
    const bool is_read = is_in_output[left_width + c] || is_in_condition[left_width + c];
    if (right_map[c] != UINT32_MAX || !is_read) continue;
    right_map[c] = static_cast<uint32_t>(types.size());
    rest.push_back(static_cast<uint32_t>(c));
    types.push_back(right.types[c]);
    physicals.push_back(PhysicalOf(right, c));
  }
  layout = std::make_shared<RowLayout>(types, physicals, 16, 8);
}

JoinProbe::JoinProbe(QueryState& query, const JoinRows& shape)
    : query_(query),
      shape_(shape),
      vector_rows_(query.vector_rows),
      matcher_(*shape.layout, shape.null_safe),
      bounds_(FindInequalities(shape.join)) {
  for (size_t i = 0; bounds_.has_value() && i < bounds_->size(); ++i) {
    left_bounds_.Add(*(*bounds_)[i].left, query.eval, /*takes_scaled=*/true);
  }
  for (const plan::JoinNode::Key& key : shape.join.keys) left_keys_.Add(*key.left, query.eval);
  if (shape.join.condition != nullptr) condition_.emplace(*shape.join.condition, query.eval);
}

void JoinProbe::Clear() {
  rows_ = Chunk();
  ranges_ = nullptr;
  active_count_ = 0;
  pair_count_ = 0;
  all_pair_count_ = 0;
}

Status JoinProbe::Start(Chunk rows, const JoinTable& table) {
  rows_ = std::move(rows);
  table_ = &table;
  const size_t count = rows_.row_count();
  HELIOS_TRY(left_keys_.Evaluate(rows_, &keys_));
  key_pointers_ = ColumnPointers(keys_);
  // As much room as the chunks need: most joins have few rows.
  if (hashes_.size() < count) {
    hashes_.resize(count);
    current_.resize(count);
    active_.resize(count);
    scratch_.resize(count);
  }
  table.numbers() != nullptr ? StartByRank(*table.numbers()) : StartByHash();
  if (bounds_.has_value()) StartInRanges();
  for (size_t c = 0; c < shape_.left_width; ++c) {
    if (!shape_.is_in_output[c] && !shape_.is_in_condition[c]) rows_.column(c) = shape_.nulls[c];
  }
  found_.assign(count, 0);
  pair_count_ = 0;
  return Status::Ok();
}

void JoinProbe::StartByRank(const NumberBits& numbers) {
  active_count_ = numbers.Select(keys_.column(0), rows_.row_count(), active_.data());
  uint32_t ranks[kVectorRowsMax];
  numbers.Rank(keys_.column(0), active_.data(), active_count_, ranks);
  const char** __restrict const current = current_.data();
  const uint64_t* const first_rows = table_->rows_by_rank();
  const uint32_t* rank = ranks;
  for (const SelectionIndex row : std::span(active_).first(active_count_)) {
    current[row] = reinterpret_cast<const char*>(first_rows[*rank++]);
  }
}

void JoinProbe::StartByHash() {
  const size_t count = rows_.row_count();
  const JoinTable& table = *table_;
  for (size_t i = 0; i < keys_.column_count(); ++i) {
    HashVector(keys_.column(i), count, hashes_.data(), i > 0);
  }
  for (size_t row = 0; row < count; ++row) table.Prefetch(hashes_[row]);
  size_t active_count = 0;
  for (size_t row = 0; row < count; ++row) {
    const char* const first = table.Find(hashes_[row]);
    __builtin_prefetch(first);
    current_[row] = first;
    active_[active_count] = static_cast<SelectionIndex>(row);
    active_count += first != nullptr ? 1 : 0;
  }
  for (size_t i = 0; i < keys_.column_count(); ++i) {
    if (!shape_.null_safe[i])
      active_count = DropNulls(keys_.column(i), active_.data(), active_count);
  }
  active_count_ = active_count;
}

// Whether walking the chains takes longer than sorting them, as those of a few rows tell.
bool JoinProbe::HasLongChains() const {
  constexpr size_t kSampledRows = 4;
  constexpr size_t kChainRowsMin = 24;
  constexpr size_t kPairsOfSortedRow = 8;
  if (active_count_ < 2 * kSampledRows) return false;
  size_t walked_count = 0;
  for (size_t sample = 0; sample < kSampledRows; ++sample) {
    const char* row = current_[active_[sample * active_count_ / kSampledRows]];
    for (; row != nullptr; row = JoinTable::NextOf(row)) ++walked_count;
  }
  const size_t chain_rows = walked_count / kSampledRows;
  return chain_rows >= kChainRowsMin &&
         all_pair_count_ + chain_rows * active_count_ > kPairsOfSortedRow * table_->row_count();
}

// Leaves the candidates as they are unless ChainRanges can choose better ones.
void JoinProbe::StartInRanges() {
  if (std::exchange(ranges_, nullptr) == nullptr && !HasLongChains()) return;
  Chunk values;
  if (!left_bounds_.Evaluate(rows_, &values).ok()) return;
  ranges_ =
      table_->ShareRanges([this] { return ChainRanges::Make(query_, shape_, *bounds_, *table_); });
  if (ranges_ == nullptr) return;
  std::vector<RangeIndex::Part> parts(rows_.row_count());
  for (const SelectionIndex row : std::span(active_).first(active_count_))
    parts[row] = ranges_->PartOf(current_[row]);
  searches_.resize(rows_.row_count());
  active_count_ = 0;
  for (const RangeIndex::Search& search : ranges_->index().Start(*bounds_, values, parts.data())) {
    searches_[search.row] = search;
    current_[search.row] = NextCandidate(search.row);
    if (current_[search.row] != nullptr) active_[active_count_++] = search.row;
  }
}

const char* JoinProbe::NextCandidate(SelectionIndex row) {
  const RangeIndex::Entry* const entry = ranges_->index().Next(&searches_[row]);
  return entry == nullptr ? nullptr : entry->row;
}

// Fills the pairs with matches of keys; at least one unless none are left.
void JoinProbe::CollectMatches() {
  pair_count_ = 0;
  const size_t pairs_max = std::max(vector_rows_, rows_.row_count());
  while (active_count_ > 0 && pair_count_ + active_count_ <= pairs_max) {
    const size_t active_count = active_count_;
    SelectionIndex* const active = active_.data();
    const char** const current = current_.data();
    SelectionIndex* matches = active;
    size_t match_count = active_count;
    if (table_->numbers() == nullptr) {
      matches = scratch_.data();
      match_count = 0;
      for (size_t i = 0; i < active_count; ++i) {
        matches[match_count] = active[i];
        match_count += JoinTable::HashOf(current[active[i]]) == hashes_[active[i]] ? 1 : 0;
      }
      match_count = matcher_.Match(key_pointers_, current, matches, match_count, nullptr, nullptr);
    }
    if (left_rows_.size() < pair_count_ + match_count) {
      left_rows_.resize(pair_count_ + match_count);
      right_rows_.resize(pair_count_ + match_count);
    }
    std::copy_n(matches, match_count, left_rows_.data() + pair_count_);
    const char** const right_rows = right_rows_.data() + pair_count_;
    for (size_t i = 0; i < match_count; ++i) right_rows[i] = current[matches[i]];
    pair_count_ += match_count;
    size_t still = 0;
    for (size_t i = 0; i < active_count && !table_->is_unique(); ++i) {
      const SelectionIndex row = active[i];
      const char* const next =
          ranges_ == nullptr ? JoinTable::NextOf(current[row]) : NextCandidate(row);
      __builtin_prefetch(next);
      current[row] = next;
      active[still] = row;
      still += next != nullptr ? 1 : 0;
    }
    active_count_ = still;
  }
  all_pair_count_ += pair_count_;
}

Vector JoinRows::GatherRight(const JoinTable& table, size_t right_column,
                             std::span<const char* const> rows) const {
  if (right_map[right_column] == UINT32_MAX) return nulls[left_width + right_column];
  Vector out =
      GatherColumn(*layout, right_map[right_column], rows.data(), rows.size(), table.heaps());
  out.SetType(join.children[1]->types[right_column]);
  return out;
}

void JoinProbe::ShowPairs(const std::vector<bool>& is_wanted, bool takes_scaled, Chunk* out) const {
  *out = rows_;
  // Otherwise each row has one match, and the pairs are in the order of the rows.
  if (!table_->is_unique() || pair_count_ < rows_.row_count()) {
    out->Slice(std::make_shared<Selection>(left_rows_.begin(), left_rows_.begin() + pair_count_));
  }
  // Entries are made once for all rows: it pays when there are as many pairs.
  const JoinEntries* const entries =
      all_pair_count_ >= std::max(table_->row_count(), kVectorRowsMax / 8) ? table_->entries()
                                                                           : nullptr;
  for (size_t c = 0; c < shape_.right_width; ++c) {
    if (!is_wanted[shape_.left_width + c]) {
      out->AddColumn(shape_.nulls[shape_.left_width + c]);
    } else if (Vector shown; entries != nullptr &&
                             entries->Show(shape_.right_map[c], {right_rows_.data(), pair_count_},
                                           takes_scaled, &shown)) {
      if (!IsScaled(shown)) shown.SetType(shape_.join.children[1]->types[c]);
      out->AddColumn(std::move(shown));
    } else {
      out->AddColumn(GatherRight(*table_, c, right_rows_.data(), pair_count_));
    }
  }
}

// Drops pairs for which the condition does not hold.
Status JoinProbe::ApplyCondition(uint64_t* removed) {
  if (!condition_ || pair_count_ == 0) return Status::Ok();
  Chunk pairs;
  ShowPairs(shape_.is_in_condition, /*takes_scaled=*/true, &pairs);
  Selection passed;
  HELIOS_TRY(condition_->Select(pairs, &passed));
  *removed += pair_count_ - passed.size();
  for (size_t i = 0; i < passed.size(); ++i) {
    left_rows_[i] = left_rows_[passed[i]];
    right_rows_[i] = right_rows_[passed[i]];
  }
  pair_count_ = passed.size();
  return Status::Ok();
}

Status JoinProbe::FindPairs(uint64_t* removed) {
  CollectMatches();
  return ApplyCondition(removed);
}

template <typename IsDone>
void JoinProbe::DropActive(const IsDone& is_done) {
  size_t still = 0;
  for (size_t i = 0; i < active_count_; ++i) {
    if (!is_done(active_[i])) active_[still++] = active_[i];
  }
  active_count_ = still;
}

Status JoinProbe::FindMatched(uint64_t* removed) {
  while (active_count_ > 0) {
    HELIOS_TRY(FindPairs(removed));
    for (size_t i = 0; i < pair_count_; ++i) found_[left_rows_[i]] = 1;
    DropActive([&](SelectionIndex row) { return found_[row] != 0; });
  }
  return Status::Ok();
}

Status JoinProbe::MarkMatched(uint64_t* removed) {
  return condition_ ? MarkByCondition(removed) : MarkByKey();
}

// A left row that comes to a marked right row ends there. Whoever set the mark has the same key,
// and marks the rest of the chain: rows with equal keys are not paired with each other.
Status JoinProbe::MarkByKey() {
  while (active_count_ > 0) {
    CollectMatches();
    for (size_t i = 0; i < pair_count_; ++i) {
      uint8_t& has_ended = found_[left_rows_[i]];
      // It must not mark anything behind that row either, or the other one would end too early.
      if (has_ended == 0 && table_->SetMatched(right_rows_[i])) has_ended = 1;
    }
    DropActive([&](SelectionIndex row) { return found_[row] != 0; });
  }
  return Status::Ok();
}

Status JoinProbe::MarkByCondition(uint64_t* removed) {
  while (active_count_ > 0) {
    CollectMatches();
    size_t open = 0;
    for (size_t i = 0; i < pair_count_; ++i) {
      if (table_->IsMatched(right_rows_[i])) continue;
      left_rows_[open] = left_rows_[i];
      right_rows_[open++] = right_rows_[i];
    }
    pair_count_ = open;
    HELIOS_TRY(ApplyCondition(removed));
    for (size_t i = 0; i < pair_count_; ++i) table_->SetMatched(right_rows_[i]);
  }
  return Status::Ok();
}

Result<bool> JoinProbe::MayMatch(size_t row, bool saw_rows, bool has_null_key) {
  bool null_key = false;
  for (size_t k = 0; k < keys_.column_count(); ++k) {
    null_key |= !shape_.null_safe[k] && keys_.column(k).IsNull(row);
  }
  if (!saw_rows || (!null_key && !has_null_key)) return false;
  if (keys_.column_count() == 1 && !condition_) return true;
  const RowLayout& layout = *shape_.layout;
  std::vector<const char*> candidates;
  for (size_t part = 0; part < table_->part_count(); ++part) {
    for (const RowStore::Block& block : table_->part(part).blocks()) {
      for (size_t i = 0; i < block.row_count; ++i) {
        const char* stored = block.bytes.get() + i * layout.width;
        bool possible = true;
        for (size_t k = 0; possible && k < keys_.column_count(); ++k) {
          if (keys_.column(k).IsNull(row) || layout.IsNull(stored, k)) continue;
          const Vector& key = keys_.column(k);
          const RowLayout::Column& column = layout.columns[k];
          const char* value = key.RawData() + key.Position(row) * PhysicalWidth(key.physical());
          possible =
              EqualFunctionOf(column.type.oid, column.physical)(value, stored + column.offset);
        }
        if (possible) candidates.push_back(stored);
      }
    }
  }
  return condition_ ? ConditionMayHold(row, candidates) : !candidates.empty();
}

Result<bool> JoinProbe::ConditionMayHold(size_t row, const std::vector<const char*>& candidates) {
  for (size_t first = 0; first < candidates.size(); first += kVectorRowsMax) {
    const size_t count = std::min(kVectorRowsMax, candidates.size() - first);
    Chunk pairs = rows_;
    pairs.Slice(std::make_shared<Selection>(count, static_cast<SelectionIndex>(row)));
    for (size_t c = 0; c < shape_.right_width; ++c) {
      pairs.AddColumn(GatherRight(*table_, c, candidates.data() + first, count));
    }
    Vector result;
    HELIOS_TRY(condition_->Evaluate(pairs, &result));
    for (size_t i = 0; i < count; ++i) {
      if (result.IsNull(i) || result.At<uint8_t>(i) != 0) return true;
    }
  }
  return false;
}

}  // namespace helios::exec
