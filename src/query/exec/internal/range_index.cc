#include "query/exec/internal/range_index.h"

#include <algorithm>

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

RangeIndex::RangeIndex(QueryState& query, const plan::Node& right)
    : store_(std::make_shared<RowLayout>(right.types, PhysicalsOf(right), 0, 0), query.memory()),
      reservation_(query.memory()) {}

std::unique_ptr<const RangeIndex> RangeIndex::Make(QueryState& query, const plan::Node& right,
                                                   const Inequalities& bounds, ChunkBuffer& rows) {
  std::unique_ptr<RangeIndex> index(new RangeIndex(query, right));
  const size_t bytes = rows.row_count() * sizeof(Entry);
  if (rows.spilled_bytes() > 0 || rows.row_count() > UINT32_MAX ||
      query.memory()->WouldExceed(2 * (bytes + rows.memory_bytes())) ||
      !index->reservation_.Resize(bytes).ok()) {
    return nullptr;
  }
  std::vector<Entry>& entries = index->entries_;
  entries.reserve(rows.row_count());
  Expressions sides;
  for (const Inequality& bound : bounds) sides.Add(*bound.right, query.eval);
  for (size_t chunk = 0; index->store_.row_count() < rows.row_count(); ++chunk) {
    const Chunk& some = *rows.Resident(chunk);
    char* stored[kVectorRowsMax];
    index->store_.Append(ColumnPointers(some), nullptr, some.row_count(), stored);
    Chunk values;
    if (!index->store_.Account().ok() || !sides.Evaluate(some, &values).ok()) return nullptr;
    ForEachCoded(bounds, values, [&](size_t row, uint64_t first, uint64_t second) {
      entries.push_back(
          {first, second, stored[row], static_cast<uint32_t>(rows.ChunkBegin(chunk) + row), 0});
    });
  }
  std::ranges::sort(entries, {}, &Entry::first);
  for (size_t i = 0; i < entries.size(); ++i) {
    auto better = static_cast<uint32_t>(i);
    while (better > 0 && entries[better - 1].second >= entries[i].second)
      better = entries[better - 1].better;
    entries[i].better = better;
  }
  return index;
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
