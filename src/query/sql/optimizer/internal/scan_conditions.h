// Conditions of a filter that a key or an index can answer.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

// A conjunct of a filter as a bound on one column, or on an expression that an index may be made
// of.
struct KeyCondition {
  enum class Kind : uint8_t { kEqual, kLower, kUpper, kAny, kIsNull, kIsNotNull };
  Kind kind = Kind::kEqual;
  bool inclusive = true;
  uint32_t column = 0;                // Position in the layout,
  const expr::Expr* part = nullptr;   // unless it is on this expression.
  expr::ExprPtr own_part;             // Holds `part` where the filter lacks it.
  expr::ExprPtr value;                // Of the column's type.
  std::vector<expr::ExprPtr> values;  // kAny over a list.
  size_t conjunct = 0;                // Its place in the filter.
  bool exact = true;                  // The bound says all that the conjunct says.
};

// Finds such conditions for one scan, whose expressions are over ids.
class ConditionFinder {
 public:
  ConditionFinder(const PassContext& context, const plan::ScanNode& scan)
      : context_(context), scan_(scan) {}

  // The conditions refer to expressions of `conjuncts`.
  std::vector<KeyCondition> FindAll(const std::vector<expr::ExprPtr>& conjuncts);
  // The same for further conjuncts, which are numbered from `first_number` on.
  std::vector<KeyCondition> FindAll(const std::vector<const expr::Expr*>& conjuncts,
                                    size_t first_number);

 private:
  using Kind = KeyCondition::Kind;

  void Add(const expr::Expr& conjunct);
  // Puts the condition on the column or the expression that `part` is. Gives what a key would hold;
  // null: no key can.
  const expr::Expr* Aim(const expr::Expr& part, KeyCondition* condition) const;
  void AddTruth(const expr::Expr& part, bool truth);
  void AddComparison(const expr::Expr& conjunct);
  void AddPattern(const expr::Expr& conjunct);
  void AddFoldedPattern(const expr::Expr& fold, const std::string& prefix);
  // <@, @> and ~ of ltree. Other types have such operators too, which say nothing here.
  void AddPathSearch(const expr::Expr& conjunct);
  void AddBelow(uint32_t column, const expr::Expr& path);
  void AddAbove(uint32_t column, const expr::Expr& path);
  void AddInList(const expr::Expr& conjunct);
  void AddAnyOfArray(const expr::Expr& conjunct);
  void AddIsNull(const expr::Expr& conjunct);
  // A condition on the column, in the conjunct that is looked at.
  KeyCondition On(uint32_t column, Kind kind) const;
  // The position in the layout of the column that the expression is; nothing: it is none.
  std::optional<uint32_t> ColumnOf(const expr::Expr& expr) const;
  bool IsFixed(const expr::Expr& value) const;

  const PassContext& context_;
  const plan::ScanNode& scan_;
  size_t conjunct_ = 0;
  std::vector<KeyCondition> found_;
};

// Whether the value is the same for all rows of the scan.
bool IsSameForRows(const plan::ScanNode& scan, const expr::Expr& value, const plan::Plan& plan);

}  // namespace helios::sql::optimizer
