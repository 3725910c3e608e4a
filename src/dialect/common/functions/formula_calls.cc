// Chooses the formula of a call, and converts the arguments for it.
#include <algorithm>
#include <array>
#include <set>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/numeric/numeric.h"
#include "dialect/common/rules/expression_rules.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

namespace t = type_oid;

namespace {

bool FitsParameter(const FormulaParameter& parameter, const expr::Expr& value, Kind kind) {
  if (parameter.kind == "unit") {
    const std::string* const unit = KnownText(value);
    if (unit == nullptr || parameter.units.empty()) return unit != nullptr;
    const std::vector<std::string_view> units = SplitAt(parameter.units, ',');
    return std::ranges::find(units, *unit) != units.end();
  }
  if (parameter.kind == "auto")
    return KnownText(value) != nullptr && EqualsIgnoringCase(*KnownText(value), "auto");
  if (parameter.kind == "list")
    return kind == Kind::kArray || kind == Kind::kJson || kind == Kind::kUnknown;
  if (!parameter.kind.starts_with('?')) return true;
  static constexpr std::pair<std::string_view, Kind> kExact[] = {
      {"?text", Kind::kText},   {"?text", Kind::kUnknown},      {"?bool", Kind::kBool},
      {"?int", Kind::kInteger}, {"?dec", Kind::kDecimal},       {"?float", Kind::kFloat},
      {"?num", Kind::kInteger}, {"?num", Kind::kDecimal},       {"?num", Kind::kFloat},
      {"?date", Kind::kDate},   {"?ts", Kind::kTimestamp},      {"?tstz", Kind::kZoned},
      {"?time", Kind::kTime},   {"?interval", Kind::kInterval}, {"?bytes", Kind::kBytes},
      {"?json", Kind::kJson},   {"?array", Kind::kArray},
  };
  return std::ranges::find(kExact, std::pair(parameter.kind, kind)) != std::end(kExact);
}

const Formula* ChooseFormula(const binder::TypeRules& types, std::span<const Formula* const> all,
                             const Operands& arguments) {
  for (const Formula* const formula : all) {
    bool fits = !formula->row.is_macro && formula->Takes(arguments.size());
    for (size_t i = 0; fits && i < arguments.size(); ++i) {
      fits = FitsParameter(formula->ParameterAt(i), *arguments[i],
                           KindOf(types, arguments[i]->type.oid));
    }
    if (fits) return formula;
  }
  return nullptr;
}

Status NoFormula(const binder::TypeRules& types, std::string_view name, const Operands& arguments) {
  std::string list;
  for (const expr::ExprPtr& argument : arguments) {
    const std::string* const text = KnownText(*argument);
    list += list.empty() ? "" : ", ";
    list += text != nullptr ? "'" + *text + "'" : types.Name(argument->type.oid);
  }
  return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
      .Message("function {} does not exist", fmt::format("{}({})", name, list));
}

// A sum has the digits of what it adds. Snowflake's clients make whole numbers by them.
Result<expr::ExprPtr> WithDigitsOfSum(binder::TypeRules& types, expr::ExprPtr sum, SqlType added,
                                      Vendor vendor) {
  constexpr int32_t kPrecisionMax = 38;
  const bool is_whole = added.valid() && KindOf(types, added.oid) == Kind::kInteger;
  if (is_whole && vendor == Vendor::kDatabricks) return types.Cast(std::move(sum), {t::kInt8}, -1);
  if (sum->type.oid != t::kNumeric || (!is_whole && added.typmod < 0)) return sum;
  const int32_t digits = is_whole ? 0 : NumericTypmodScale(added.typmod);
  const int32_t precision =
      vendor == Vendor::kDatabricks ? NumericTypmodPrecision(added.typmod) + 10 : kPrecisionMax;
  HELIOS_TRY(const int32_t typmod,
             NumericTypmod(std::max(std::min(precision, kPrecisionMax), digits), digits));
  return types.Cast(std::move(sum), {t::kNumeric, typmod}, -1);
}

// Of the lists and items among the arguments. None unless they are of several types of numbers.
Oid WidestElement(const binder::TypeRules& types, const Formula& formula,
                  const std::vector<expr::ExprPtr>& arguments) {
  static constexpr auto kByWidth =
      std::to_array<Oid>({t::kInt2, t::kInt4, t::kInt8, t::kNumeric, t::kFloat4, t::kFloat8});
  std::set<const Oid*> met;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string_view kind = formula.ParameterAt(i).kind;
    if (kind != "list" && kind != "item") continue;
    const Oid type = types.BaseType(arguments[i]->type.oid);
    met.insert(std::ranges::find(kByWidth, kind == "list" ? types.Element(type) : type));
  }
  return met.size() < 2 || met.contains(kByWidth.end()) ? kInvalidOid : **met.rbegin();
}

}  // namespace

Result<expr::ExprPtr> ExpressionRules::ToList(binder::FormulaBinder& binder,
                                              expr::ExprPtr value) const {
  return Call(binder, "_elements", std::move(value));
}

Result<expr::ExprPtr> ExpressionRules::ToText(binder::FormulaBinder& binder,
                                              expr::ExprPtr value) const {
  return Converter(binder.types(), vendor_).To(std::move(value), {t::kText});
}

Result<expr::ExprPtr> ExpressionRules::ConvertArgument(binder::FormulaBinder& binder,
                                                       std::string_view kind, expr::ExprPtr value,
                                                       Oid* element) const {
  static constexpr std::pair<std::string_view, Oid> kTypes[] = {
      {"text", t::kText},   {"?text", t::kText},       {"unit", t::kText},    {"int", t::kInt4},
      {"big", t::kInt8},    {"dec", t::kNumeric},      {"float", t::kFloat8}, {"bool", t::kBool},
      {"date", t::kDate},   {"time", t::kTime},        {"ts", t::kTimestamp}, {"json", t::kJsonb},
      {"bytes", t::kBytea}, {"tstz", t::kTimestamptz},
  };
  binder::TypeRules& types = binder.types();
  const Converter converter(types, vendor_);
  const Kind given = converter.KindOf(*value);
  const auto* const type =
      std::ranges::find(kTypes, kind, &std::pair<std::string_view, Oid>::first);
  if (kind == "text") return ToText(binder, std::move(value));
  if (type != std::end(kTypes)) return converter.To(std::move(value), {type->second});
  if (kind == "num") return converter.ToNumber(std::move(value));
  if (kind == "item") return converter.To(std::move(value), {*element});
  if (kind == "moment" && !HasDate(given) && given != Kind::kTime && given != Kind::kInterval) {
    return converter.To(std::move(value), {converter.timestamp_type()});
  }
  if (kind == "list") {
    HELIOS_TRY(value, ToList(binder, std::move(value)));
    if (*element == kInvalidOid) *element = types.Element(types.BaseType(value->type.oid));
    return converter.To(std::move(value), {types.ArrayOf(*element)});
  }
  return kind == "raw" ? std::move(value) : types.ResolveUnknown(std::move(value));
}

Status ExpressionRules::ConvertArguments(binder::FormulaBinder& binder, const Formula& formula,
                                         Operands* arguments) const {
  for (size_t i = arguments->size(); i < formula.parameters.size(); ++i) {
    const std::string literal(*formula.parameters[i].fallback);
    arguments->push_back(std::make_unique<expr::ConstantExpr>(
        literal == "null" ? Value::Null({t::kUnknown}) : Value::Bytes({t::kUnknown}, literal)));
  }
  // Lists come first: items and further lists get the type of the first list's elements, unless
  // numbers need a wider one.
  Oid element = WidestElement(binder.types(), formula, *arguments);
  for (const bool takes_lists : {true, false}) {
    for (size_t i = 0; i < arguments->size(); ++i) {
      const std::string_view kind = formula.ParameterAt(i).kind;
      if ((kind == "list") != takes_lists) continue;
      expr::ExprPtr& argument = (*arguments)[i];
      HELIOS_TRY(argument, ConvertArgument(binder, kind, std::move(argument), &element));
    }
  }
  return Status::Ok();
}

Result<expr::ExprPtr> ExpressionRules::MakeCall(binder::FormulaBinder& binder,
                                                std::string_view name, Operands arguments,
                                                int) const {
  const Formula* const formula = ChooseFormula(binder.types(), formulas().Named(name), arguments);
  if (formula == nullptr) return NoFormula(binder.types(), name, arguments);
  HELIOS_TRY(ConvertArguments(binder, *formula, &arguments));
  const FormulaRow& row = formula->row;
  if (row.text.empty()) {
    return MakeOwnCall(binder, row.names.substr(0, row.names.find('|')), std::move(arguments));
  }
  if (row.text == "$1") return std::move(arguments[0]);
  if (formula->tree != nullptr && !formula->is_variadic)
    return binder.Bind(*formula->tree, arguments);
  HELIOS_TRY(const ast::ExprPtr tree,
             formula->tree != nullptr ? ast::Clone(*formula->tree) : formulas().Read(row.text, -1));
  const size_t last = formula->parameters.size();
  SpreadParameter(*tree, static_cast<int>(last), static_cast<int>(arguments.size() + 1 - last));
  return binder.Bind(*tree, arguments);
}

Result<expr::ExprPtr> ExpressionRules::MakeOwnCall(binder::FormulaBinder& binder,
                                                   std::string_view name,
                                                   Operands arguments) const {
  if (name == "_total") {
    const SqlType added = binder.AggregatedType(*arguments[0]);
    return WithDigitsOfSum(binder.types(), std::move(arguments[0]), added, vendor_);
  }
  HELIOS_CHECK(name == "_cast" || name == "_try_cast");
  const TypeInfo* const target = FindType(arguments[1]->type.oid);
  if (target != nullptr && (target->is_pseudo || arguments[1]->type.oid == t::kUnknown)) {
    return NoFormula(binder.types(), name, arguments);
  }
  if (KindOf(binder.types(), arguments[1]->type.oid) == Kind::kText) {
    HELIOS_TRY(arguments[0], ToText(binder, std::move(arguments[0])));
  }
  return Converter(binder.types(), vendor_)
      .To(std::move(arguments[0]), arguments[1]->type, name != "_cast");
}

}  // namespace helios::sql::dialect::warehouse
