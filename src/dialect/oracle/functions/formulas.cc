// Chooses the formula of a call, and converts the arguments for it.
#include "dialect/oracle/functions/formulas.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/oracle/oracle.h"

namespace helios::sql::dialect::oracle {
namespace {

namespace t = type_oid;
using binder::FormulaBinder;
using binder::TypeRules;
using expr::ExprPtr;
using warehouse::Formula;

constexpr warehouse::FormulaRow kOracleRows[] = {
#define HELIOS_FORMULA(names, parameters, text) {false, names, parameters, text},
#define HELIOS_MACRO(names, parameters, text) {true, names, parameters, text},
#include "dialect/oracle/functions/functions.def"
#undef HELIOS_MACRO
#undef HELIOS_FORMULA
};

bool FitsKind(FormulaBinder& binder, std::string_view wanted, const expr::Expr& value) {
  if (!wanted.starts_with('?')) return true;
  const Kind kind = KindOf(binder.types(), value);
  if (wanted == "?day" || wanted == "?date") {
    return IsDate(value) && !binder.DeclaredType(value).starts_with(kWholeSeconds) &&
           (wanted == "?day" || value.kind != expr::ExprKind::kParameter);
  }
  if (wanted == "?text") return IsText(binder.types(), value);
  if (wanted == "?num") return IsNumber(kind);
  if (wanted == "?moment") return HasDate(kind);
  static constexpr std::pair<std::string_view, Kind> kExact[] = {{"?int", Kind::kInteger},
                                                                 {"?float", Kind::kFloat},
                                                                 {"?tstz", Kind::kZoned},
                                                                 {"?interval", Kind::kInterval},
                                                                 {"?bytes", Kind::kBytes}};
  return std::ranges::find(kExact, std::pair(wanted, kind)) != std::end(kExact);
}

Result<ExprPtr> ConvertToKind(TypeRules& types, std::string_view kind, ExprPtr value) {
  static constexpr std::pair<std::string_view, SqlType> kTypes[] = {
      {"text", {t::kText}},        {"?text", {t::kText}},   {"dec", {t::kNumeric}},
      {"float", {t::kFloat8}},     {"date", kDateType},     {"?date", kDateType},
      {"?day", {t::kTimestamp}},   {"ts", {t::kTimestamp}}, {"bytes", {t::kBytea}},
      {"tstz", {t::kTimestamptz}}, {"bool", {t::kBool}}};
  const auto* const type =
      std::ranges::find(kTypes, kind, &std::pair<std::string_view, SqlType>::first);
  if (type != std::end(kTypes)) return Convert(types, std::move(value), type->second);
  if (kind == "num") return ToNumber(types, std::move(value));
  if (kind == "?moment" && value->type.oid == t::kDate) {
    return Convert(types, std::move(value), kDateType);
  }
  if (kind == "raw") return value;
  if (kind != "int") return types.ResolveUnknown(std::move(value));
  // A count loses its fraction.
  if (KindOf(types, *value) != Kind::kInteger) {
    constexpr Oid kNumber[] = {t::kNumeric};
    HELIOS_TRY(value, Convert(types, std::move(value), {t::kNumeric}));
    value = warehouse::CallKernel("trunc", kNumber, {t::kNumeric}, std::move(value));
  }
  return types.Cast(std::move(value), {t::kInt4}, -1);
}

Status NoFormulaTakes(const TypeRules& types, std::string_view name, const Operands& arguments) {
  // The parser leaves these where it has not written them out.
  static constexpr std::pair<std::string_view, std::string_view> kPlaces[] = {
      {"_rownum", "ROWNUM in this place"},
      {"_outer", "(+) in this place"},
      {"_level", "LEVEL in this place"},
      {"_prior", "PRIOR in this place"},
      {"_root", "CONNECT_BY_ROOT in this place"},
      {"_path", "SYS_CONNECT_BY_PATH in this place"},
      {"_is_leaf", "CONNECT_BY_ISLEAF in this place"},
      {"_is_cycle", "CONNECT_BY_ISCYCLE in this place"},
      {"_at_zone", "AT TIME ZONE outside of TO_CHAR and of a CAST to DATE or TIMESTAMP"}};
  for (const auto& [mark, what] : kPlaces) {
    if (mark == name)
      return Error(ErrorCode::kFeatureNotSupported).Message("{} is not supported", what);
  }
  std::string list;
  for (const ExprPtr& argument : arguments) {
    list += (list.empty() ? "" : ", ") + types.Name(argument->type.oid);
  }
  return Error(ErrorCode::kUndefinedFunction)
      .Message("{} does not take arguments of the types ({})",
               AsciiUpper(name.substr(name.starts_with('_') ? 1 : 0)), list);
}

Result<ExprPtr> BindText(FormulaBinder& binder, std::string_view text, const Operands& arguments) {
  HELIOS_TRY(const ast::ExprPtr tree, FormulasOf().Read(text, -1));
  return binder.Bind(*tree, arguments);
}

// Of two numbers. Nothing overflows that a NUMBER holds.
Result<ExprPtr> MakeSumOrProduct(FormulaBinder& binder, std::string_view name, Operands operands) {
  bool has_float = false, are_short = true, may_be_long = false;
  for (const ExprPtr& operand : operands) {
    const Oid type = operand->type.oid;
    has_float |= KindOf(binder.types(), *operand) == Kind::kFloat;
    are_short &= type == t::kInt2 || type == t::kInt4;
    may_be_long |=
        operand->type == SqlType{t::kNumeric} && operand->kind != expr::ExprKind::kConstant;
  }
  for (ExprPtr& operand : operands) {
    if (has_float) break;
    HELIOS_TRY(operand,
               Convert(binder.types(), std::move(operand), {are_short ? t::kInt8 : t::kNumeric}));
  }
  const bool is_rounded = name == "_multiply" && may_be_long && !has_float;
  return MakeFormulaCall(binder, is_rounded ? "_long_product" : fmt::format("_plain{}", name),
                         std::move(operands));
}

// Converts the values to the family of the first one that has a type.
Status MakeAlike(TypeRules& types, const std::vector<ExprPtr*>& values) {
  ExprPtr model;
  for (const ExprPtr* const value : values) {
    const bool has_type = (*value)->type.oid != t::kUnknown || IsText(types, **value);
    if (model == nullptr && has_type) model = (*value)->Clone();
  }
  for (ExprPtr* const value : values) {
    if (model == nullptr) break;
    HELIOS_TRY(*value, ConvertLike(types, std::move(*value), *model));
  }
  return Status::Ok();
}

// DECODE(value, search, result, …[, default]), where NULL finds NULL.
Result<ExprPtr> MakeDecode(FormulaBinder& binder, Operands arguments) {
  std::vector<ExprPtr*> compared, results;
  std::string text = "CASE";
  for (size_t i = 1; i + 1 < arguments.size(); i += 2) {
    compared.push_back(&arguments[i]);
    results.push_back(&arguments[i + 1]);
    text += fmt::format(" WHEN $1 IS NOT DISTINCT FROM ${} THEN ${}", i + 1, i + 2);
  }
  compared.push_back(arguments.data());
  if (arguments.size() % 2 == 0) {
    results.push_back(&arguments.back());
    text += fmt::format(" ELSE ${}", arguments.size());
  }
  // A CHAR is compared without its blanks, as it is with a literal.
  if (arguments[0]->type.oid == t::kBpchar && IsText(binder.types(), *arguments[1]))
    compared.clear();
  HELIOS_TRY(MakeAlike(binder.types(), compared));
  HELIOS_TRY(MakeAlike(binder.types(), results));
  HELIOS_TRY(ExprPtr choice, BindText(binder, text + " END", arguments));
  KeepTypeOfChoice(choice.get());
  return choice;
}

// NVL, NVL2, GREATEST and LEAST.
Result<ExprPtr> MakeChoice(FormulaBinder& binder, std::string_view name, Operands arguments) {
  std::vector<ExprPtr*> values;
  std::string list, are_known;
  for (size_t i = name == "nvl2" ? 1 : 0; i < arguments.size(); ++i) {
    values.push_back(&arguments[i]);
    list += fmt::format("{}${}", i == 0 ? "" : ", ", i + 1);
    are_known += fmt::format("{}${} IS NOT NULL", i == 0 ? "" : " AND ", i + 1);
  }
  // A CHAR stays one, so that it still equals a literal without its blanks.
  const bool is_padded =
      (*values[0])->type.oid == t::kBpchar && std::ranges::all_of(values, [](const ExprPtr* value) {
        return (*value)->type.oid == t::kBpchar || (*value)->type.oid == t::kUnknown;
      });
  if (!is_padded) HELIOS_TRY(MakeAlike(binder.types(), values));
  const std::string text = name == "nvl" ? "COALESCE($1, $2)"
                           : name == "nvl2"
                               ? "CASE WHEN $1 IS NOT NULL THEN $2 ELSE $3 END"
                               : fmt::format("CASE WHEN {} THEN {}({}) END", are_known, name, list);
  HELIOS_TRY(ExprPtr choice, BindText(binder, text, arguments));
  KeepTypeOfChoice(choice.get());
  return choice;
}

// A formula without a text.
Result<ExprPtr> MakeOwnCall(FormulaBinder& binder, std::string_view name, Operands arguments) {
  TypeRules& types = binder.types();
  if (name == "_cast" || name == "_convert") {
    const SqlType target = arguments[1]->type;
    const TypeInfo* const info = FindType(target.oid);
    if (target.oid == t::kUnknown || (info != nullptr && info->is_pseudo)) {
      return NoFormulaTakes(types, name, arguments);
    }
    if (target == kDateType && binder.DeclaredType(*arguments[1]).starts_with(kWholeSeconds)) {
      return ToWholeSeconds(types, std::move(arguments[0]));
    }
    HELIOS_TRY(ExprPtr value, Convert(types, std::move(arguments[0]), target));
    return name == "_cast" ? types.Cast(std::move(value), target, -1) : std::move(value);
  }
  if (name == "_read_local" || name == "_read_zoned") {
    return ReadDateTime(types, std::move(arguments[0]), std::move(arguments[1]),
                        name == "_read_zoned" ? t::kTimestamptz : t::kTimestamp);
  }
  if (name == "_whole_seconds") return ToWholeSeconds(types, std::move(arguments[0]));
  if (name == "_key") return WithoutVarchar(std::move(arguments[0]));
  if (name == "decode") return MakeDecode(binder, std::move(arguments));
  if (name.starts_with('_')) return MakeSumOrProduct(binder, name, std::move(arguments));
  return MakeChoice(binder, name, std::move(arguments));
}

}  // namespace

const warehouse::Formulas& FormulasOf() {
  static const warehouse::Formulas formulas(kFormulaSchema, kOracleRows);
  return formulas;
}

std::span<const Formula* const> FormulasNamed(std::string_view name) {
  // The rows of the warehouses come behind Oracle's, and are left out.
  const std::span<const Formula* const> named = FormulasOf().Named(name);
  const auto is_own = [](const Formula* formula) {
    static const auto own = [] {
      std::set<const Formula*> all;
      for (size_t i = 0; i < std::size(kOracleRows); ++i) all.insert(FormulasOf().all()[i].get());
      return all;
    }();
    return own.contains(formula);
  };
  return named.first(static_cast<size_t>(std::ranges::count_if(named, is_own)));
}

Result<ExprPtr> MakeFormulaCall(FormulaBinder& binder, std::string_view name, Operands arguments) {
  TypeRules& types = binder.types();
  const std::span<const Formula* const> named = FormulasNamed(name);
  const auto found = std::ranges::find_if(named, [&](const Formula* formula) {
    bool fits = !formula->row.is_macro && formula->Takes(arguments.size());
    for (size_t i = 0; fits && i < arguments.size(); ++i) {
      fits = FitsKind(binder, formula->ParameterAt(i).kind, *arguments[i]);
    }
    return fits;
  });
  if (found == named.end()) return NoFormulaTakes(types, name, arguments);
  const Formula& formula = **found;
  for (size_t i = arguments.size(); i < formula.parameters.size(); ++i) {
    const std::string literal(*formula.parameters[i].fallback);
    arguments.push_back(std::make_unique<expr::ConstantExpr>(formula.parameters[i].kind == "int"
                                                                 ? Value::Int4(std::stoi(literal))
                                                                 : Value::Text(literal)));
  }
  for (size_t i = 0; i < arguments.size(); ++i) {
    HELIOS_TRY(arguments[i],
               ConvertToKind(types, formula.ParameterAt(i).kind, std::move(arguments[i])));
  }
  if (formula.row.text.empty()) return MakeOwnCall(binder, name, std::move(arguments));
  if (formula.row.text == "$1" && name.starts_with('_') && name != "_picked")
    return std::move(arguments[0]);
  if (formula.tree == nullptr) return FormulasOf().Read(formula.row.text, -1).status();
  HELIOS_TRY(ExprPtr call, binder.Bind(*formula.tree, arguments));
  // To Oracle's clients the type text is a CLOB.
  if (call->type.oid != t::kText || name.ends_with("clob")) return call;
  return types.Cast(std::move(call), {t::kVarchar}, -1);
}

}  // namespace helios::sql::dialect::oracle
