#include "query/sql/optimizer/internal/file_hints.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "common/expr/expr.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using Hint = plan::FileScanNode::Hint;
using Comparison = Hint::Comparison;

struct Word {
  std::string_view name;
  Comparison comparison;
  Comparison turned;  // With the sides exchanged.
};
constexpr std::array kWords = {
    Word{"=", Comparison::kEqual, Comparison::kEqual},
    Word{"<", Comparison::kLess, Comparison::kGreater},
    Word{"<=", Comparison::kLessEqual, Comparison::kGreaterEqual},
    Word{">", Comparison::kGreater, Comparison::kLess},
    Word{">=", Comparison::kGreaterEqual, Comparison::kLessEqual},
};

std::optional<uint32_t> ColumnOf(const expr::Expr& expr, const plan::FileScanNode& scan) {
  if (expr.kind != ExprKind::kColumn) return std::nullopt;
  const auto found = std::ranges::find(scan.ids, As<expr::ColumnExpr>(expr).index);
  if (found == scan.ids.end()) return std::nullopt;
  return scan.columns[static_cast<size_t>(found - scan.ids.begin())];
}

// Whether the value is known when the scan opens.
bool IsKnown(const expr::Expr& value, const plan::FileScanNode& scan) {
  if (expr::ContainsVolatile(value) || expr::ContainsSubplan(value)) return false;
  bool has_own_column = false;
  expr::Walk(value, [&](const expr::Expr& part) {
    has_own_column |= ColumnOf(part, scan).has_value();
    return !has_own_column;
  });
  return !has_own_column;
}
}  // namespace

void AddFileHints(const std::vector<expr::ExprPtr>& conjuncts, plan::FileScanNode* scan) {
  for (const expr::ExprPtr& conjunct : conjuncts) {
    if (conjunct->kind != ExprKind::kFunction || conjunct->children.size() != 2) continue;
    const auto word =
        std::ranges::find(kWords, As<expr::FunctionExpr>(*conjunct).operator_name, &Word::name);
    if (word == kWords.end()) continue;
    for (const size_t side : {0, 1}) {
      const expr::Expr& value = *conjunct->children[1 - side];
      const std::optional<uint32_t> column = ColumnOf(*conjunct->children[side], *scan);
      const Oid type = conjunct->children[side]->type.oid;
      const bool is_comparable =
          value.type.oid == type || (IsIntegerType(value.type.oid) && IsIntegerType(type));
      if (!column.has_value() || !is_comparable || !IsKnown(value, *scan)) {
        continue;
      }
      Hint hint;
      hint.column = *column;
      hint.comparison = side == 0 ? word->comparison : word->turned;
      hint.value = value.Clone();
      scan->hints.push_back(std::move(hint));
    }
  }
}

}  // namespace helios::sql::optimizer
