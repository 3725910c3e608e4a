#include "query/exec/internal/range_index.h"

#include <algorithm>
#include <numeric>

#include "common/expr/any_thread.h"
#include "query/exec/internal/order_codes.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {

namespace {

// Codes of two types compare if this is the same for both, and valid.
Oid FamilyOf(Oid type) {
  if (IsIntegerType(type)) return type_oid::kInt8;
  if (type == type_oid::kFloat4 || type == type_oid::kFloat8) return type_oid::kFloat8;
  if (type == type_oid::kDate || type == type_oid::kTimestamp) return type_oid::kTimestamp;
  return type == type_oid::kTimestamptz || type == type_oid::kTime || type == type_oid::kNumeric
             ? type
             : kInvalidOid;
}

// Whether it reads columns, all of them on this side.
bool ReadsOnly(const expr::Expr& value, size_t left_width, bool of_left) {
  bool reads[2] = {};
  expr::Walk(value, [&](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn)
      reads[(expr::As<expr::ColumnExpr>(part).index < left_width) == of_left ? 1 : 0] = true;
    return true;
  });
  return reads[1] && !reads[0];
}

// Calls `visit(row, first, second)` for the rows without NULL. In codes both say `right <= left`.
template <typename Visit>
void ForEachCoded(const Inequalities& bounds, const Chunk& values, const Visit& visit) {
  uint64_t codes[2][kVectorRowsMax];
  for (size_t i = 0; i < 2; ++i)
    HELIOS_CHECK(FindOrderCodes(values.column(i), values.row_count(), codes[i]));
  const bool all_valid =
      values.column(0).validity().AllValid() && values.column(1).validity().AllValid();
  for (size_t row = 0; row < values.row_count(); ++row) {
    if (!all_valid && (values.column(0).IsNull(row) || values.column(1).IsNull(row))) continue;
    visit(row, bounds[0].is_reversed ? ~codes[0][row] : codes[0][row],
          bounds[1].is_reversed ? ~codes[1][row] : codes[1][row]);
  }
}

}  // namespace

std::optional<Inequalities> FindInequalities(const plan::JoinNode& join) {
  if (join.condition == nullptr || join.null_aware || !expr::IsForAnyThread(*join.condition))
    return std::nullopt;
  const auto left_width = static_cast<uint32_t>(join.children[0]->types.size());
  Inequalities found;
  size_t count = 0;
  for (const expr::ExprPtr& test : plan::SplitAnd(join.condition->Clone())) {
    if (test->kind != expr::ExprKind::kFunction || test->children.size() != 2) continue;
    const std::string& op = expr::As<expr::FunctionExpr>(*test).operator_name;
    const bool is_turned = ReadsOnly(*test->children[1], left_width, /*of_left=*/true);
    expr::ExprPtr& left = test->children[is_turned ? 1 : 0];
    expr::ExprPtr& right = test->children[is_turned ? 0 : 1];
    if ((op != "<" && op != "<=" && op != ">" && op != ">=") ||
        FamilyOf(left->type.oid) == kInvalidOid ||
        FamilyOf(left->type.oid) != FamilyOf(right->type.oid) ||
        !ReadsOnly(*left, left_width, /*of_left=*/true) ||
        !ReadsOnly(*right, left_width, /*of_left=*/false)) {
      continue;
    }
    right = expr::Rewrite(std::move(right), [left_width](expr::ExprPtr part) {
      if (part->kind == expr::ExprKind::kColumn)
        static_cast<expr::ColumnExpr&>(*part).index -= left_width;
      return part;
    });
    found[count++] = {std::move(left), std::move(right), (op[0] == '<') != is_turned};
    if (count == found.size()) return found;
  }
  return std::nullopt;
}

bool RangeIndex::Reserve(const QueryState& query, size_t row_count) {
  const size_t bytes = row_count * sizeof(Entry);
  if (row_count > UINT32_MAX || query.memory()->WouldExceed(2 * bytes) ||
      !reservation_.Resize(bytes).ok())
    return false;
  entries_.reserve(row_count);
  return true;
}

void RangeIndex::Add(const Inequalities& bounds, const Chunk& values, const char* const* rows,
                     const uint32_t* numbers) {
  ForEachCoded(bounds, values, [&](size_t row, uint64_t first, uint64_t second) {
    entries_.push_back({first, second, rows[row], numbers[row], 0});
  });
}

void RangeIndex::Sort(Part part) {
  std::ranges::sort(entries_.begin() + part.begin, entries_.begin() + part.end, {}, &Entry::first);
  for (uint32_t i = part.begin; i < part.end; ++i) {
    uint32_t better = i;
    while (better > part.begin && entries_[better - 1].second >= entries_[i].second)
      better = entries_[better - 1].better;
    entries_[i].better = better;
  }
}

std::unique_ptr<const RangeIndex> RangeIndex::Make(QueryState& query, const plan::Node& right,
                                                   const Inequalities& bounds, ChunkBuffer& rows) {
  auto index = std::make_unique<RangeIndex>(query);
  if (rows.spilled_bytes() > 0 || !index->Reserve(query, rows.row_count()) ||
      query.memory()->WouldExceed(2 * rows.memory_bytes())) {
    return nullptr;
  }
  index->store_ = std::make_unique<RowStore>(
      std::make_shared<RowLayout>(right.types, PhysicalsOf(right), 0, 0), query.memory());
  Expressions sides;
  for (const Inequality& bound : bounds) sides.Add(*bound.right, query.eval);
  for (size_t chunk = 0; index->store_->row_count() < rows.row_count(); ++chunk) {
    const Chunk& some = *rows.Resident(chunk);
    char* stored[kVectorRowsMax];
    index->store_->Append(ColumnPointers(some), nullptr, some.row_count(), stored);
    Chunk values;
    if (!index->store_->Account().ok() || !sides.Evaluate(some, &values).ok()) return nullptr;
    uint32_t numbers[kVectorRowsMax];
    std::iota(numbers, numbers + some.row_count(), static_cast<uint32_t>(rows.ChunkBegin(chunk)));
    index->Add(bounds, values, stored, numbers);
  }
  index->Sort({0, static_cast<uint32_t>(index->entries_.size())});
  return index;
}

std::vector<RangeIndex::Search> RangeIndex::Start(const Inequalities& bounds, const Chunk& values,
                                                  const Part* parts) const {
  std::vector<Search> searches;
  searches.reserve(values.row_count());
  ForEachCoded(bounds, values, [&](size_t row, uint64_t first, uint64_t second) {
    uint32_t place = parts[row].begin;
    for (uint32_t rest = parts[row].end - place + 1; rest > 1; rest -= rest / 2) {
      place += rest / 2 * static_cast<uint32_t>(entries_[place + rest / 2 - 1].first <= first);
    }
    searches.push_back({second, place, static_cast<SelectionIndex>(row), parts[row].begin});
  });
  return searches;
}

std::vector<RangeIndex::Search> RangeIndex::Start(const Inequalities& bounds,
                                                  const Chunk& values) const {
  if (entries_.empty()) return {};
  uint64_t firsts[kVectorRowsMax];
  std::vector<Search> searches(values.row_count());
  size_t count = 0;
  ForEachCoded(bounds, values, [&](size_t row, uint64_t first, uint64_t second) {
    firsts[count] = first;
    searches[count++] = {second, 0, static_cast<SelectionIndex>(row)};
  });
  searches.resize(count);
  // Binary searches in step, so that none waits for its own last load.
  const Entry* const entries = entries_.data();
  for (auto rest = static_cast<uint32_t>(entries_.size()) + 1; rest > 1; rest -= rest / 2) {
    const uint64_t* first = firsts;
    for (Search& search : searches)
      search.place +=
          rest / 2 * static_cast<uint32_t>(entries[search.place + rest / 2 - 1].first <= *first++);
  }
  return searches;
}

}  // namespace helios::exec
