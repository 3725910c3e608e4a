// What Oracle's statements mean where PostgreSQL's mean something else. Arithmetic and functions
// are formulas, so only comparisons and assignments are left.
#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "common/catalog/collation.h"
#include "common/catalog/routine.h"
#include "common/expr/routine_call.h"
#include "dialect/oracle/functions/formulas.h"
#include "dialect/oracle/oracle.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::dialect::oracle {
namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::ExprPtr;

// A text becomes what it is compared with.
Status YieldText(TypeRules& types, const expr::Expr& other, ExprPtr* value) {
  const Kind met = KindOf(types, other);
  if (!IsText(types, **value) || met == Kind::kText || met == Kind::kUnknown) return Status::Ok();
  // A whole number keeps the type of a column, whose index is then of use.
  constexpr size_t kSafeDigits = 18;
  const std::string* const text = warehouse::KnownText(**value);
  const bool is_whole = text != nullptr && text->size() <= kSafeDigits &&
                        text->find_first_not_of("0123456789") == std::string::npos;
  const SqlType type = met == Kind::kInteger ? SqlType{is_whole ? t::kInt8 : t::kNumeric}
                       : IsDate(other)       ? kDateType
                                             : types.BaseType(other.type);
  HELIOS_TRY(*value, Convert(types, std::move(*value), type));
  return Status::Ok();
}

// Drivers bind all texts as VARCHAR2. A CHAR that had to be converted to that would lose its index.
Status YieldParameter(TypeRules& types, const expr::Expr& other, ExprPtr* value) {
  if ((*value)->kind == expr::ExprKind::kParameter && other.type.oid == t::kBpchar &&
      IsText(types, **value)) {
    HELIOS_TRY(*value, types.Cast(std::move(*value), {t::kBpchar}, -1));
  }
  return Status::Ok();
}

class OracleRules final : public binder::FormulaRules, public binder::ExprRules {
 public:
  std::string_view schema() const override { return kFormulaSchema; }

  Status AdaptOperands(TypeRules& types, std::string_view name, ExprPtr* left,
                       ExprPtr* right) const override {
    if (left == nullptr) {
      if (KindOf(types, **right) == Kind::kInterval) return Status::Ok();
      HELIOS_TRY(*right, KindOf(types, **right) == Kind::kInteger
                             ? Convert(types, std::move(*right), {t::kNumeric})
                             : ToNumber(types, std::move(*right)));
      return Status::Ok();
    }
    constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
    if (std::ranges::find(kComparisons, name) == std::end(kComparisons)) return Status::Ok();
    // Literals are of the type CHAR, so blanks at their ends do not count.
    if ((*left)->type.oid == t::kUnknown && (*right)->type.oid == t::kUnknown &&
        IsText(types, **left) && IsText(types, **right)) {
      HELIOS_TRY(*left, types.Cast(std::move(*left), {t::kBpchar}, -1));
    }
    *left = WithoutVarchar(std::move(*left));
    *right = WithoutVarchar(std::move(*right));
    HELIOS_TRY(YieldParameter(types, **right, left));
    HELIOS_TRY(YieldParameter(types, **left, right));
    HELIOS_TRY(YieldText(types, **right, left));
    return YieldText(types, **left, right);
  }

  // Without a common type IN compares each item by itself, and so converts as = does.
  Result<Oid> CommonType(const TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations,
                         std::string_view construct) const override {
    bool has_literal = false, reads_otherwise = false;
    for (const SqlType& type : all) {
      const Kind kind = warehouse::KindOf(types, type.oid);
      has_literal |= kind == Kind::kUnknown;
      reads_otherwise |= HasDate(kind) || kind == Kind::kBytes;
    }
    if (construct.empty() && has_literal && reads_otherwise) return kInvalidOid;
    return Rules::CommonType(types, all, locations, construct);
  }

  Result<ExprPtr> Assign(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                         int location) const override {
    const SqlType base = types.BaseType(type);
    const Kind given = KindOf(types, *value), wanted = warehouse::KindOf(types, base.oid);
    const bool is_plain =
        given == Kind::kUnknown && (wanted == Kind::kText || !IsText(types, *value));
    const bool is_alike = given == wanted && base != kDateType && value->type.oid != t::kBpchar;
    if (!is_plain && !is_alike && given != Kind::kOther) {
      // Lengths and domains are the assignment's to check.
      HELIOS_TRY(value, Convert(types, std::move(value), base));
    }
    return Rules::Assign(types, std::move(value), type, column, location);
  }
  SqlType WidenForRecursion(SqlType type) const override {
    const bool is_exact = type.oid == t::kInt2 || type.oid == t::kInt4 || type.oid == t::kInt8 ||
                          type.oid == t::kNumeric;
    if (is_exact) return {t::kNumeric};
    return type.oid == t::kVarchar || type.oid == t::kText ? SqlType{t::kVarchar} : type;
  }

  Result<ExprPtr> FinishCall(TypeRules&, const PlannerContext& context,
                             ExprPtr call) const override {
    if (call->type.oid != t::kTimestamp) return call;
    const auto* const own = dynamic_cast<const expr::RoutineCallExpr*>(call.get());
    const catalog::Routine* const routine =
        own == nullptr ? nullptr : context.snapshot->FindRoutine(own->function->oid);
    if (routine != nullptr && routine->declared_result == "date") call->type = kDateType;
    return call;
  }

  bool AssignsArguments() const override { return true; }
  Result<ExprPtr> MakeCall(binder::FormulaBinder& binder, std::string_view name, Operands arguments,
                           int) const override {
    return MakeFormulaCall(binder, name, std::move(arguments));
  }

  // A DATE beside a TIMESTAMP(0) becomes one too.
  std::string_view CommonDeclared(const Branch& a, const Branch& b) const override {
    if (a.type == b.type && a.declared.starts_with(kWholeSeconds)) return a.declared;
    if (a.type == b.type && b.declared.starts_with(kWholeSeconds)) return b.declared;
    return FormulaRules::CommonDeclared(a, b);
  }
  Result<ExprPtr> FitDeclared(binder::FormulaBinder& binder, ExprPtr value,
                              std::string_view declared) const override {
    if (declared.starts_with(kWholeSeconds)) {
      return ToWholeSeconds(binder.types(), std::move(value));
    }
    const bool is_raw = declared.starts_with("raw(");
    if (!is_raw && !declared.starts_with("byte(")) return value;
    int32_t length = INT32_MAX;
    std::from_chars(declared.begin() + declared.find('(') + 1, declared.end(), length);
    Operands arguments;
    HELIOS_TRY(arguments.emplace_back(),
               Assign(binder.types(), std::move(value),
                      {is_raw ? type_oid::kBytea : type_oid::kText}, "", -1));
    arguments.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(length)));
    return MakeFormulaCall(binder, is_raw ? "_fit_bytes" : "_fit_text", std::move(arguments));
  }

  // Of ExprRules only what keeps a DATE a DATE is needed.
  Oid text_collation() const override { return catalog::kDefaultCollation; }
  bool MakesCall(std::string_view) const override { return false; }
  Result<ExprPtr> MakeCall(TypeRules&, std::string_view, Operands, int) const override {
    return ExprPtr();
  }
  Result<ExprPtr> MakeOperator(TypeRules&, std::string_view, ExprPtr*, ExprPtr*,
                               int) const override {
    return ExprPtr();
  }
  ExprPtr FinishChoice(ExprPtr choice) const override {
    KeepTypeOfChoice(choice.get());
    return choice;
  }
  SqlType TypeOverRows(std::string_view name, std::span<const ExprPtr> arguments,
                       Oid result) const override {
    constexpr std::string_view kPicks[] = {"min",  "max",         "lag",        "lead",     "first",
                                           "last", "first_value", "last_value", "nth_value"};
    const bool picks = !arguments.empty() && std::ranges::find(kPicks, name) != std::end(kPicks);
    return picks && result == t::kTimestamp && IsDate(*arguments[0]) ? kDateType : SqlType{result};
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const OracleRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::oracle
