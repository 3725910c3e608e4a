// Which part of all pairs of rows the conditions of a join let pass.

#include <algorithm>
#include <set>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/estimate.h"

namespace helios::sql::optimizer {

void Estimator::NoteSource(const plan::ScanNode& scan, double rows, double table_rows) {
  const std::vector<uint32_t>& key = scan.layout->key_columns;
  for (size_t i = 0; i < scan.columns.size() && i < scan.ids.size(); ++i) {
    const bool is_key_part = std::ranges::find(key, scan.columns[i]) != key.end();
    sources_[scan.ids[i]] = {scan.ids[0], rows, table_rows, is_key_part ? key.size() : 0};
  }
}

const Estimator::Source* Estimator::SourceOf(const expr::Expr& expr) const {
  const expr::Expr* plain = &expr;
  while (plain->kind == expr::ExprKind::kCast) plain = plain->children[0].get();
  if (plain->kind != expr::ExprKind::kColumn) return nullptr;
  const auto found = sources_.find(expr::As<expr::ColumnExpr>(*plain).index);
  return found == sources_.end() ? nullptr : &found->second;
}

double Estimator::ConjunctSelectivity(const expr::Expr& conjunct, double left_rows,
                                      double right_rows) {
  if (!IsEquality(conjunct)) return Selectivity(conjunct);
  const expr::Expr& a = *conjunct.children[0];
  const expr::Expr& b = *conjunct.children[1];
  // Nobody knows the values of a computed column, such as a UNION's. As a rule they are there to be
  // found on the other side.
  if (IsComputed(a) && IsComputed(b)) return 1 / std::max(1.0, std::min(left_rows, right_rows));
  const double of_a = IsComputed(a) ? 1 : DistinctCount(a, 1e18);
  const double of_b = IsComputed(b) ? 1 : DistinctCount(b, 1e18);
  const double fewer = std::min(of_a, of_b);
  // Neither side can have more values than what the larger input could show.
  double more = std::min(std::max(of_a, of_b), std::max(left_rows, right_rows));
  // A calendar has more days than the sales know. Those that a filter leaves are mostly among
  // these.
  const Source* const source = SourceOf(of_a > of_b ? a : b);
  if (source != nullptr && !IsComputed(a) && !IsComputed(b)) {
    more = std::min(more, source->rows / kFilteredPartnersPartMax);
  }
  return 1 / std::max({1.0, fewer, more});
}

double Estimator::JoinSelectivity(std::span<const expr::Expr* const> conjuncts, double left_rows,
                                  double right_rows) {
  const auto key_part_of = [this](const expr::Expr& conjunct, uint32_t scan) -> const Source* {
    for (size_t side = 0; IsEquality(conjunct) && side < 2; ++side) {
      const Source* const source = SourceOf(*conjunct.children[side]);
      if (source != nullptr && source->scan == scan && source->key_part_count > 1) return source;
    }
    return nullptr;
  };
  // Equalities on all parts of a primary key find one row of its table.
  const Source* whole_key = nullptr;
  for (const expr::Expr* conjunct : conjuncts) {
    for (size_t side = 0; conjuncts.size() > 1 && IsEquality(*conjunct) && side < 2; ++side) {
      const Source* const source = SourceOf(*conjunct->children[side]);
      if (source == nullptr || source->key_part_count < 2) continue;
      std::set<const Source*> parts;
      for (const expr::Expr* other : conjuncts) parts.insert(key_part_of(*other, source->scan));
      parts.erase(nullptr);
      const bool is_larger = whole_key == nullptr || source->table_rows > whole_key->table_rows;
      if (parts.size() == source->key_part_count && is_larger) whole_key = source;
    }
  }
  double selectivity = whole_key == nullptr ? 1 : 1 / whole_key->table_rows;
  bool has_key = whole_key != nullptr;
  for (const expr::Expr* conjunct : conjuncts) {
    if (whole_key != nullptr && key_part_of(*conjunct, whole_key->scan) != nullptr) continue;
    const double part = ConjunctSelectivity(*conjunct, left_rows, right_rows);
    selectivity *= has_key ? std::max(part, kFurtherKeySelectivityMin) : part;
    has_key = has_key || part < kKeySelectivityMax;
  }
  return selectivity;
}

}  // namespace helios::sql::optimizer
