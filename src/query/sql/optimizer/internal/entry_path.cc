// WHERE tags @> '{a}' and the like: an inverted index that has the words of the argument. All
// conditions on its parts take part in one search. They stay in the filter, because the index may
// find rows that do not match.
#include "query/sql/optimizer/internal/entry_path.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/plan/entry_search.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::EntrySearch;

// A part of the index as the filter has it: a column by its id, or an expression. Neither: the scan
// does not read what it is made of.
struct IndexedPart {
  std::optional<uint32_t> id;
  ExprPtr expression;
  std::string shown;
};

// What the expression shows under another type with the same bytes.
const expr::Expr& BelowRelabels(const expr::Expr& expr) {
  const expr::Expr* plain = &expr;
  while (plain->kind == ExprKind::kCast &&
         As<expr::CastExpr>(*plain).method == expr::CastExpr::Method::kBinary) {
    plain = plain->children[0].get();
  }
  return *plain;
}

// Whether values of the type compare without regard to case, unlike texts with the same bytes.
bool IgnoresCase(SqlType type) {
  const TypeInfo* const known = FindType(type.oid);
  return type.oid == type_oid::kCitext || (known != nullptr && known->element == type_oid::kCitext);
}

// Types of users count as arrays: beside an array, operators that search take no other ones.
bool IsArray(SqlType type) {
  const TypeInfo* const known = FindType(type.oid);
  return known == nullptr || known->element != kInvalidOid || known->is_pseudo;
}

bool IsOn(const expr::Expr& expr, const IndexedPart& part) {
  const expr::Expr& plain = BelowRelabels(expr);
  if (part.id.has_value()) {
    return plain.kind == ExprKind::kColumn && As<expr::ColumnExpr>(plain).index == *part.id;
  }
  return part.expression != nullptr && expr::Equal(BelowRelabels(*part.expression), plain);
}

class SearchFinder {
 public:
  SearchFinder(const PassContext& context, const plan::ScanNode& scan,
               const hidb::IndexLayout& layout, std::vector<IndexedPart> parts)
      : context_(context), scan_(scan), layout_(layout), parts_(std::move(parts)) {}

  // The search for rows that pass the condition; nothing where the index does not help.
  std::optional<EntrySearch> Find(const expr::Expr& condition) const {
    switch (condition.kind) {
      case ExprKind::kFunction:
        return FindComparison(condition);
      case ExprKind::kScalarArrayOp:
        return FindElement(condition);
      case ExprKind::kOr:
      case ExprKind::kAnd: {
        EntrySearch search;
        const bool is_any = condition.kind == ExprKind::kOr;
        search.kind = is_any ? EntrySearch::Kind::kAny : EntrySearch::Kind::kAll;
        for (const ExprPtr& child : condition.children) {
          std::optional<EntrySearch> part = Find(*child);
          if (part.has_value()) {
            search.is_partial |= part->is_partial;
            search.parts.push_back(std::move(*part));
          } else if (is_any) {
            return std::nullopt;
          } else {
            search.is_partial = true;
          }
        }
        if (search.parts.empty()) return std::nullopt;
        return search;
      }
      default:
        return std::nullopt;
    }
  }

 private:
  std::optional<EntrySearch> FindComparison(const expr::Expr& condition) const {
    if (condition.children.size() != 2) return std::nullopt;
    const std::string& name = As<expr::FunctionExpr>(condition).operator_name;
    for (const size_t side : {0, 1}) {
      auto search = Compare(
          *condition.children[side], name, side == 0,
          [&](uint8_t part) -> std::optional<hidb::EntryOperator> {
            const hidb::EntryClass entry_class = layout_.parts[part].entry_class;
            // ltree[] has operators of the same names that take one value.
            const bool is_array = IsArray(condition.children[1 - side]->type);
            if (entry_class == hidb::EntryClass::kArray && !is_array) return std::nullopt;
            return hidb::FindEntryOperator(entry_class, name, side == 0);
          },
          *condition.children[1 - side]);
      if (search.has_value()) return search;
    }
    return std::nullopt;
  }

  // value = ANY (array)
  std::optional<EntrySearch> FindElement(const expr::Expr& condition) const {
    const auto& any = As<expr::ScalarArrayOpExpr>(condition);
    const expr::Expr& value = *condition.children[0];
    const expr::Expr& array = *condition.children[1];
    const TypeInfo* const type = FindType(array.type.oid);
    if (any.all || any.operator_name != "=" || type == nullptr || type->element != value.type.oid) {
      return std::nullopt;
    }
    auto search = Compare(
        array, "= ANY", /*is_on_left=*/false,
        [&](uint8_t part) {
          return layout_.parts[part].entry_class == hidb::EntryClass::kArray
                     ? std::optional(hidb::EntryOperator::kHasElement)
                     : std::nullopt;
        },
        value);
    if (search.has_value()) search->indexed = "(" + search->indexed + ")";
    return search;
  }

  template <typename OperatorOf>
  std::optional<EntrySearch> Compare(const expr::Expr& indexed, const std::string& name,
                                     bool is_on_left, OperatorOf operator_of,
                                     const expr::Expr& argument) const {
    if (expr::ContainsSubplan(argument) || !IsSameForRows(scan_, argument, context_.plan)) {
      return std::nullopt;
    }
    for (size_t i = 0; i < parts_.size(); ++i) {
      if (!IsOn(indexed, parts_[i])) continue;
      const auto number = static_cast<uint8_t>(i);
      const std::optional<hidb::EntryOperator> op = operator_of(number);
      if (!op.has_value() || !HasWordsOf(number, indexed, argument) ||
          AsksForAllRows(number, *op, argument)) {
        continue;
      }
      EntrySearch search;
      search.kind = EntrySearch::Kind::kCondition;
      search.part = number;
      search.op = *op;
      search.argument = argument.Clone();
      search.indexed = parts_[i].shown;
      search.operator_name = name;
      search.argument_is_first = !is_on_left;
      return search;
    }
    return std::nullopt;
  }

  // Whether what compares as equal has equal words.
  bool HasWordsOf(uint8_t part, const expr::Expr& indexed, const expr::Expr& argument) const {
    const hidb::EntryClass entry_class = layout_.parts[part].entry_class;
    if (entry_class == hidb::EntryClass::kTrigrams) return true;
    if (IgnoresCase(indexed.type) != IgnoresCase(layout_.parts[part].type)) return false;
    return entry_class != hidb::EntryClass::kValue || argument.type.oid == indexed.type.oid;
  }

  // As LIKE '%a%' does: there is no whole trigram.
  bool AsksForAllRows(uint8_t part, hidb::EntryOperator op, const expr::Expr& argument) const {
    if (argument.kind != ExprKind::kConstant) return false;
    constexpr double kAnySimilarity = 1;
    const Result<hidb::EntryQuery> query = hidb::MakeEntryQuery(
        {part, layout_.parts[part]}, op, As<expr::ConstantExpr>(argument).value, kAnySimilarity);
    return !query.ok() || query->kind == hidb::EntryQuery::Kind::kEvery;
  }

  const PassContext& context_;
  const plan::ScanNode& scan_;
  const hidb::IndexLayout& layout_;
  const std::vector<IndexedPart> parts_;
};

bool IsReadableInverted(const catalog::Index* index) {
  return index != nullptr && catalog::MethodOf(*index).kind == catalog::IndexKind::kInverted &&
         index->storage_id != 0 && index->state == catalog::Index::State::kReady;
}

std::vector<IndexedPart> PartsOf(const catalog::Table& table, const catalog::Index& index,
                                 const hidb::IndexLayout& layout, const plan::ScanNode& scan,
                                 AccessPaths& paths) {
  std::vector<IndexedPart> parts;
  for (size_t i = 0; i < index.keys.size(); ++i) {
    const catalog::IndexKey& key = index.keys[i];
    IndexedPart& part = parts.emplace_back();
    if (key.column == 0) {
      part.expression = paths.IndexExpression(table, index, key, scan);
      part.shown = "(" + key.expression_sql.text + ")";
      continue;
    }
    part.shown = table.FindColumn(key.column)->name;
    const auto found =
        std::ranges::find(scan.columns, static_cast<uint32_t>(layout.parts[i].column));
    if (found == scan.columns.end()) continue;
    part.id = scan.ids[static_cast<size_t>(found - scan.columns.begin())];
  }
  return parts;
}

}  // namespace

bool ChooseEntries(PassContext& context, Estimator& estimator, AccessPaths& paths,
                   const std::vector<ExprPtr>& conjuncts, std::optional<double> cost_max,
                   plan::ScanNode* scan) {
  const catalog::Table* const table = context.planner.snapshot->FindTable(scan->table);
  if (table == nullptr || !context.planner.settings.enable_indexscan) return false;
  const double rows = estimator.TableRows(*scan);
  double best_cost = cost_max.value_or(kScanStartCost + rows * kSearchedRowCost);
  bool is_found = false;
  for (const Oid oid : table->indexes) {
    const catalog::Index* const index = context.planner.snapshot->FindIndex(oid);
    if (!IsReadableInverted(index) || !paths.PredicateHolds(*index, *table, *scan, conjuncts)) {
      continue;
    }
    auto layout = BuildIndexLayout(*index, *table, context.planner);
    const SearchFinder finder(context, *scan, *layout,
                              PartsOf(*table, *index, *layout, *scan, paths));
    auto search = std::make_shared<EntrySearch>();
    double selectivity = 1;
    for (const ExprPtr& conjunct : conjuncts) {
      std::optional<EntrySearch> part = finder.Find(*conjunct);
      if (!part.has_value()) continue;
      if (!part->is_partial) search->conditions.push_back(conjunct->Clone());
      search->parts.push_back(std::move(*part));
      selectivity *= estimator.Selectivity(*conjunct);
    }
    const double cost = kScanStartCost + rows * selectivity * kIndexFetchCost;
    if (search->parts.empty() || cost >= best_cost) continue;
    best_cost = cost;
    is_found = true;
    scan->index = std::move(layout);
    scan->index_name = index->name;
    scan->entries = std::move(search);
    scan->bound_selectivity = selectivity;
  }
  return is_found;
}

}  // namespace helios::sql::optimizer
