#include "query/exec/internal/hashed_in.h"

#include <algorithm>
#include <utility>

#include "common/expr/any_thread.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

// Whether the expression reads nothing but columns from `begin` up to `end`.
bool ReadsOnlyColumns(const expr::Expr& root, size_t begin, size_t end) {
  bool is_within = true;
  expr::Walk(root, [&](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn) {
      const size_t index = expr::As<expr::ColumnExpr>(part).index;
      is_within = is_within && index >= begin && index < end;
    }
    is_within = is_within && part.kind != expr::ExprKind::kParameter;
    return is_within;
  });
  return is_within;
}

}  // namespace

HashedIn::HashedIn(QueryState& query, const expr::SubplanExpr& test, const plan::Node& body)
    : query_(query),
      comparison_(test.comparison->Clone()),
      comparison_evaluator_(*comparison_, query.eval),
      index_(query, body),
      rows_with_nulls_(query.memory(), query.context.spill, query.context.operator_memory_bytes) {}

Result<std::unique_ptr<HashedIn>> HashedIn::Make(QueryState& query, const expr::SubplanExpr& test,
                                                 const plan::Node& body, ChunkBuffer& rows) {
  std::unique_ptr<HashedIn> hashed(new HashedIn(query, test, body));
  const size_t value_count = test.children.size() - test.slots.size();
  if (test.test != expr::SubplanExpr::Test::kAny || rows.row_count() == 0 ||
      !hashed->SplitComparison(value_count)) {
    return std::unique_ptr<HashedIn>();
  }
  HELIOS_TRY(const bool fits, hashed->Build(rows));
  if (!fits) hashed.reset();
  return hashed;
}

bool HashedIn::SplitComparison(size_t value_count) {
  if (!expr::IsForAnyThread(*comparison_)) return false;
  for (expr::ExprPtr& equality : plan::SplitAnd(comparison_->Clone())) {
    if (!IsHashableEquality(*equality) ||
        !ReadsOnlyColumns(*equality->children[0], 0, value_count) ||
        !ReadsOnlyColumns(*equality->children[1], value_count, SIZE_MAX)) {
      return false;
    }
    value_keys_.push_back(std::move(equality->children[0]));
    row_keys_.push_back(
        expr::Rewrite(std::move(equality->children[1]), [value_count](expr::ExprPtr part) {
          if (part->kind == expr::ExprKind::kColumn)
            expr::As<expr::ColumnExpr>(*part).index -= static_cast<uint32_t>(value_count);
          return part;
        }));
  }
  value_evaluators_ = Expressions(value_keys_, query_.eval);
  return true;
}

Result<bool> HashedIn::Build(ChunkBuffer& rows) {
  Expressions evaluators(row_keys_, query_.eval);
  ChunkBuffer::Cursor cursor;
  for (Chunk chunk;;) {
    HELIOS_TRY(query_.CheckCanceled());
    HELIOS_TRY(rows.Read(&cursor, &chunk));
    if (chunk.row_count() == 0) break;
    Chunk keys;
    // A key that fails may belong to a row that no comparison reaches.
    if (!evaluators.Evaluate(chunk, &keys).ok() || !index_.Add(chunk, keys)) return false;
    auto with_nulls = std::make_shared<Selection>();
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      if (HasNull(keys, row)) with_nulls->push_back(static_cast<SelectionIndex>(row));
    }
    if (with_nulls->empty()) continue;
    chunk.Slice(std::move(with_nulls));
    HELIOS_TRY(rows_with_nulls_.Append(chunk));
  }
  index_.Finish();
  return true;
}

HashedIn::Answer HashedIn::AnswerWithoutMatch() const {
  if (rows_with_nulls_.row_count() == 0) return Answer::kFalse;
  return row_keys_.size() == 1 ? Answer::kNull : Answer::kAskRowsWithNulls;
}

Result<std::vector<HashedIn::Answer>> HashedIn::Find(const Chunk& values) {
  Chunk keys;
  HELIOS_TRY(value_evaluators_.Evaluate(values, &keys));
  const std::vector<const char*> firsts = index_.FindFirst(RowIndex::Hash(keys));
  const bool all_valid = std::ranges::all_of(
      keys.columns(), [](const Vector& key) { return key.validity().AllValid(); });
  std::vector<Answer> answers(values.row_count(), AnswerWithoutMatch());
  auto candidates = std::make_shared<Selection>();
  std::vector<const char*> partners;
  for (size_t row = 0; row < values.row_count(); ++row) {
    if (!all_valid && HasNull(keys, row)) {
      answers[row] = row_keys_.size() == 1 ? Answer::kNull : Answer::kAskAllRows;
    } else if (const char* const partner = firsts[row]) {
      answers[row] = Answer::kAskAllRows;  // Unless more than their hashes are equal.
      candidates->push_back(static_cast<SelectionIndex>(row));
      partners.push_back(partner);
    }
  }
  if (partners.empty()) return answers;
  Chunk pairs = values;
  pairs.Slice(candidates);
  Chunk found = index_.Gather(partners);
  for (Vector& column : found.columns()) pairs.AddColumn(std::move(column));
  Selection equal;
  HELIOS_TRY(comparison_evaluator_.Select(pairs, &equal));
  for (const SelectionIndex pair : equal) answers[(*candidates)[pair]] = Answer::kTrue;
  return answers;
}

}  // namespace helios::exec
