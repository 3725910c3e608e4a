// Chooses the formula of a call, and converts the arguments for it.
#include "dialect/tsql/functions/formulas.h"

#include <algorithm>
#include <map>

#include "dialect/tsql/functions/text_bytes.h"
#include "dialect/tsql/rules/data_type.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

namespace t = type_oid;
using warehouse::Formula;

constexpr warehouse::FormulaRow kFormulaRows[] = {
#define HELIOS_FORMULA(names, parameters, text) {false, names, parameters, text},
#define HELIOS_MACRO(names, parameters, text) {true, names, parameters, text},
#include "dialect/tsql/functions/functions.def"
#undef HELIOS_MACRO
#undef HELIOS_FORMULA
};

const warehouse::Formulas& AllFormulas() {
  static const warehouse::Formulas formulas(kFormulaSchema, kFormulaRows);
  return formulas;
}

bool Fits(const warehouse::FormulaParameter& parameter, const expr::Expr& value, Kind kind) {
  if (parameter.kind == "unit") {
    const std::string* const unit = warehouse::KnownText(value);
    if (unit == nullptr || parameter.units.empty()) return unit != nullptr;
    const std::vector<std::string_view> units = warehouse::SplitAt(parameter.units, ',');
    return std::ranges::find(units, *unit) != units.end();
  }
  static constexpr std::pair<std::string_view, Kind> kExact[] = {
      {"?text", Kind::kText},   {"?bool", Kind::kBool},    {"?int", Kind::kInteger},
      {"?dec", Kind::kDecimal}, {"?float", Kind::kFloat},  {"?ts", Kind::kTimestamp},
      {"?bytes", Kind::kBytes}, {"?num", Kind::kInteger},  {"?num", Kind::kDecimal},
      {"?num", Kind::kFloat},   {"?null", Kind::kUnknown},
  };
  return !parameter.kind.starts_with('?') ||
         std::ranges::find(kExact, std::pair(parameter.kind, kind)) != std::end(kExact);
}

// What a conversion has to know of the value beside its type. The engine's timestamp(3) is a
// datetime unless it is declared otherwise.
int32_t BitsOfSource(binder::FormulaBinder& binder, const expr::Expr& value) {
  if (value.type.oid != t::kTimestamp && value.type.oid != t::kNumeric) return 0;
  const std::string declared = binder.DeclaredType(value);
  if (declared.ends_with("money")) return expr::kTSqlFromMoney;
  const bool is_datetime =
      declared.empty() ? value.type == SqlType{t::kTimestamp, 3} : declared.ends_with("datetime");
  return is_datetime ? expr::kTSqlFromDateTime : 0;
}

Result<expr::ExprPtr> ConvertArgument(binder::FormulaBinder& binder, std::string_view kind,
                                      expr::ExprPtr value) {
  static constexpr std::pair<std::string_view, Oid> kTypes[] = {
      {"text", t::kText},    {"?text", t::kText},  {"unit", t::kText},    {"int", t::kInt4},
      {"big", t::kInt8},     {"dec", t::kNumeric}, {"float", t::kFloat8}, {"date", t::kDate},
      {"ts", t::kTimestamp}, {"bytes", t::kBytea},
  };
  binder::TypeRules& types = binder.types();
  const Kind given = KindOf(types, *value);
  const int32_t bits = BitsOfSource(binder, *value);
  const auto* const type =
      std::ranges::find(kTypes, kind, &std::pair<std::string_view, Oid>::first);
  if (type != std::end(kTypes)) return Convert(types, std::move(value), {type->second}, bits);
  if (kind == "num" && !IsNumber(given)) return Convert(types, std::move(value), {t::kFloat8});
  if (kind == "moment" && !HasDate(given) && given != Kind::kTime) {
    return Convert(types, std::move(value), {t::kTimestamp, 3});
  }
  if (kind == "raw" || kind == "?null") return value;
  return types.ResolveUnknown(std::move(value));
}

Status NoFormulaFits(const binder::TypeRules& types, std::string_view name,
                     const Operands& arguments) {
  std::string list;
  for (const expr::ExprPtr& argument : arguments) {
    list += (list.empty() ? "" : ", ") + types.Name(argument->type.oid);
  }
  return Error(ErrorCode::kUndefinedFunction)
      .Message("{} does not take arguments of the types ({})",
               name.substr(name.starts_with('_') ? 1 : 0), list);
}

// What a conversion with these bits declares. Empty: they do not tell.
std::string DeclaredByBits(SqlType target, int32_t bits) {
  using enum TypeKind;
  if ((bits & expr::kTSqlToTinyInt) != 0) return "tinyint";
  if ((bits & expr::kTSqlCodePage) != 0 && IsStringType(target.oid)) {
    return TextOf(DataTypeOf(target, target.oid == t::kBpchar ? "char" : "varchar"));
  }
  if ((bits & expr::kTSqlToOtherKind) == 0) return "";
  for (const TypeKind kind : {kMoney, kSmallMoney, kSmallDateTime}) {
    if (StoredType({kind}) == target) return std::string(NameOf(kind));
  }
  return TextOf(DataTypeOf(target));
}

// Of the value, something of the wanted type, the bits and the style.
Result<expr::ExprPtr> MakeConversion(binder::FormulaBinder& binder, Operands arguments) {
  const std::optional<int32_t> bits = KnownNumber(*arguments[2]);
  const std::optional<int32_t> style = KnownNumber(*arguments[3]);
  const SqlType target = arguments[1]->type;
  const TypeInfo* const info = FindType(target.oid);
  if (!bits.has_value() || !style.has_value() || target.oid == t::kUnknown ||
      (info != nullptr && info->is_pseudo)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("CONVERT with a style that is no constant is not supported");
  }
  const std::string declared =
      *bits == 0 ? binder.DeclaredType(*arguments[1]) : DeclaredByBits(target, *bits);
  int32_t all_bits = (*bits & ~expr::kTSqlToOtherKind) | BitsOfSource(binder, *arguments[0]);
  if (declared == "tinyint") all_bits |= expr::kTSqlToTinyInt;
  HELIOS_TRY(expr::ExprPtr value,
             Convert(binder.types(), std::move(arguments[0]), target, all_bits, *style));
  // DATEADD and ISNULL give a value of their argument's type.
  if (*bits == 0 && BitsOfSource(binder, *arguments[1]) == expr::kTSqlFromDateTime) {
    Operands exact;
    exact.push_back(std::move(value));
    HELIOS_TRY(value, MakeFormulaCall(binder, declared == "smalldatetime" ? "_minutes" : "_ticks",
                                      std::move(exact)));
    HELIOS_TRY(value, Convert(binder.types(), std::move(value), target));
  }
  return binder::WithDeclaredType(std::move(value), declared);
}

// PostgreSQL's LIKE is faster, and an index can serve it. A char matches with its padding or
// without, and an nchar only with it.
Result<expr::ExprPtr> MakeLike(binder::FormulaBinder& binder, Operands arguments) {
  const std::string* const pattern = warehouse::KnownText(*arguments[1]);
  const bool is_plain = pattern != nullptr && !pattern->contains('[');
  std::string_view name = is_plain ? "_plain_like" : "_any_like";
  if (arguments[0]->type.oid == t::kBpchar) {
    const bool is_char = binder.DeclaredType(*arguments[0]).starts_with("char");
    const std::string* const escape = warehouse::KnownText(*arguments[2]);
    const bool ignores_padding =
        is_plain && pattern->find_first_of(" _") == std::string::npos &&
        (is_char || (pattern->ends_with('%') && escape != nullptr && escape->empty()));
    if (ignores_padding || is_char) name = ignores_padding ? "_trimmed_like" : "_padded_like";
  }
  return MakeFormulaCall(binder, name, std::move(arguments));
}

// A formula without a text.
Result<expr::ExprPtr> MakeOwnCall(binder::FormulaBinder& binder, std::string_view name,
                                  Operands arguments) {
  if (name == "_cast") return MakeConversion(binder, std::move(arguments));
  if (name == "_text_bytes") return BindTextBytes(binder, std::move(arguments));
  if (name == "_total" || name == "_average") {
    if (IsMoney(binder, *arguments[0])) return MakeMoney(binder, std::move(arguments[0]));
    const SqlType type = TypeOfTotal(binder.AggregatedType(*arguments[0]), name == "_average");
    if (!type.valid()) return std::move(arguments[0]);
    return Convert(binder.types(), std::move(arguments[0]), type);
  }
  if (name == "_like") return MakeLike(binder, std::move(arguments));
  const char sign = name == "_add"        ? '+'
                    : name == "_subtract" ? '-'
                    : name == "_multiply" ? '*'
                    : name == "_divide"   ? '/'
                                          : '%';
  return MakeArithmetic(binder, sign, std::move(arguments));
}

}  // namespace

std::optional<int32_t> KnownNumber(const expr::Expr& value) {
  if (value.kind != expr::ExprKind::kConstant) return std::nullopt;
  const Value& constant = expr::As<expr::ConstantExpr>(value).value;
  return constant.is_null() ? std::nullopt : std::optional(constant.As<int32_t>());
}

std::span<const Formula* const> FormulasNamed(std::string_view name) {
  // The rows of the warehouses come behind T-SQL's, and are left out.
  static const auto by_name = [] {
    std::map<std::string_view, std::vector<const Formula*>> all;
    for (size_t i = 0; i < std::size(kFormulaRows); ++i) {
      for (const std::string_view one : warehouse::SplitAt(kFormulaRows[i].names, '|')) {
        all[one].push_back(AllFormulas().all()[i].get());
      }
    }
    return all;
  }();
  const auto found = by_name.find(name);
  if (found == by_name.end()) return {};
  return found->second;
}

Result<ast::ExprPtr> ReadFormula(std::string_view text, int location) {
  return AllFormulas().Read(text, location);
}

Result<expr::ExprPtr> MakeFormulaCall(binder::FormulaBinder& binder, std::string_view name,
                                      Operands arguments) {
  const std::span<const Formula* const> named = FormulasNamed(name);
  const auto found = std::ranges::find_if(named, [&](const Formula* formula) {
    bool fits = !formula->row.is_macro && formula->Takes(arguments.size());
    for (size_t i = 0; fits && i < arguments.size(); ++i) {
      fits = Fits(formula->ParameterAt(i), *arguments[i], KindOf(binder.types(), *arguments[i]));
    }
    return fits;
  });
  if (found == named.end()) return NoFormulaFits(binder.types(), name, arguments);
  const Formula& formula = **found;
  for (size_t i = arguments.size(); i < formula.parameters.size(); ++i) {
    arguments.push_back(std::make_unique<expr::ConstantExpr>(
        Value::Text(std::string(*formula.parameters[i].fallback))));
  }
  for (size_t i = 0; i < arguments.size(); ++i) {
    HELIOS_TRY(arguments[i],
               ConvertArgument(binder, formula.ParameterAt(i).kind, std::move(arguments[i])));
  }
  if (formula.row.text.empty()) return MakeOwnCall(binder, name, std::move(arguments));
  if (formula.tree == nullptr) return ReadFormula(formula.row.text, -1).status();
  if (!formula.is_variadic) return binder.Bind(*formula.tree, arguments);
  const ast::ExprPtr tree = ast::Clone(*formula.tree);
  const size_t last = formula.parameters.size();
  warehouse::SpreadParameter(*tree, static_cast<int>(last),
                             static_cast<int>(arguments.size() + 1 - last));
  return binder.Bind(*tree, arguments);
}

}  // namespace helios::sql::dialect::tsql
