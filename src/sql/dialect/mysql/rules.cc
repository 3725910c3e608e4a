// What MySQL's statements mean where PostgreSQL's mean something else. Their expressions are in
// expression_rules.h.
#include "sql/dialect/mysql/rules.h"

#include <deque>

#include "base/ascii.h"
#include "sql/dialect/mysql/casts.h"
#include "sql/dialect/mysql/expression_rules.h"
#include "sql/dialect/mysql/modes.h"
#include "sql/resolve/type_rules.h"

namespace helios::sql::mysql {

namespace {

using binder::NameKind;
using binder::TypeRules;
using expr::ExprPtr;

class MySqlRules final : public ExpressionRules {
 public:
  using ExpressionRules::ExpressionRules;

  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                         int location) const override {
    value = ForColumn(types, std::move(value), type.oid);
    HELIOS_TRY(value, Store(types, std::move(value), type, IsStrict(modes())));
    return Rules::Assign(types, std::move(value), type, column, location);
  }

  binder::IdentityRule identity_rule() const override {
    return Has(modes(), Mode::kNoAutoValueOnZero) ? binder::IdentityRule::kMovesFromZero
                                                  : binder::IdentityRule::kMoves;
  }
  bool AllowsUngroupedColumns() const override { return !Has(modes(), Mode::kOnlyFullGroupBy); }
  bool HavingSeesAliases() const override { return true; }

 private:
  // Names of databases and tables are exact, as on a Linux server (lower_case_table_names is 0).
  bool IsVariant(NameKind kind, std::string_view written, std::string_view stored) const override {
    const bool has_variants = kind == NameKind::kColumn || kind == NameKind::kRoutine ||
                              (kind == NameKind::kSchema && stored == "information_schema");
    return has_variants && EqualsIgnoringCase(written, stored);
  }
};

}  // namespace

const binder::Rules& RulesOf(Modes modes) {
  // One object for each combination of the modes that the rules look at.
  static constexpr Mode kSeen[] = {Mode::kStrictAllTables,   Mode::kOnlyFullGroupBy,
                                   Mode::kNoAutoValueOnZero, Mode::kNoUnsignedSubtraction,
                                   Mode::kNoZeroDate,        Mode::kErrorForDivisionByZero};
  static const auto* const all = [] {
    auto* const rules = new std::deque<MySqlRules>();
    for (size_t index = 0; index < size_t{1} << std::size(kSeen); ++index) {
      Modes own;
      for (size_t i = 0; i < std::size(kSeen); ++i) {
        if ((index >> i & 1) != 0) own.bits |= static_cast<uint64_t>(kSeen[i]);
      }
      rules->emplace_back(own);
    }
    return rules;
  }();
  size_t index = IsStrict(modes) ? 1 : 0;
  for (size_t i = 1; i < std::size(kSeen); ++i) index |= Has(modes, kSeen[i]) ? size_t{1} << i : 0;
  return (*all)[index];
}

}  // namespace helios::sql::mysql
