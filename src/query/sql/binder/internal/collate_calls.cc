// What collations mean to operators and functions.
#include <algorithm>

#include "common/expr/function_registry.h"
#include "common/expr/routine_call.h"
#include "common/expr/user_aggregate.h"
#include "query/sql/binder/internal/collations.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::CollationFunction;
using expr::ExprKind;
using expr::GetCollationFunction;

// pg_proc.oid
constexpr Oid kPgCollationFor = 3162;
constexpr Oid kUpper = 871, kLower = 870, kInitCap = 872;
constexpr Oid kTextOrder = 360, kBpcharOrder = 1078, kArrayOrder = 382;
constexpr Oid kTextLarger = 458, kTextSmaller = 459, kBpcharLarger = 1063, kBpcharSmaller = 1064;
constexpr Oid kArrayLarger = 515, kArraySmaller = 516;

bool IsEquality(std::string_view op) { return op == "=" || op == "<>"; }
bool IsComparison(std::string_view op) {
  return IsEquality(op) || op == "<" || op == "<=" || op == ">" || op == ">=";
}

// Whether the function tells the order of two values by a number.
bool IsOrder(Oid function) {
  return function == kTextOrder || function == kBpcharOrder || function == kArrayOrder;
}
bool IsPick(Oid function) {
  return function == kTextLarger || function == kTextSmaller || function == kBpcharLarger ||
         function == kBpcharSmaller || function == kArrayLarger || function == kArraySmaller;
}

// The comparison that the call makes, also as text_lt(a, b) or by an operator of a user; empty: it
// makes none.
std::string_view ComparisonOf(const expr::FunctionExpr& call) {
  if (call.children.size() != 2) return "";
  static constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
  const auto written = std::ranges::find(kComparisons, call.operator_name);
  if (written != std::end(kComparisons)) return *written;
  for (const std::string_view op : kComparisons) {
    const auto operators = expr::OperatorsNamed(op);
    const bool is_its = std::ranges::any_of(
        operators, [&call](const expr::Operator* one) { return one->function == call.function; });
    if (is_its) return op;
  }
  return "";
}

const expr::ScalarFunction& TextFunction(std::string_view name) {
  static constexpr Oid kTexts[] = {t::kText, t::kText};
  const expr::ScalarFunction* function = expr::FindFunction(name, kTexts);
  HELIOS_CHECK(function != nullptr);
  return *function;
}

// Of two texts.
const expr::Operator& TextOperator(std::string_view name) {
  const auto operators = expr::OperatorsNamed(name);
  const auto found = std::ranges::find_if(operators, [](const expr::Operator* op) {
    return op->left == t::kText && op->right == t::kText;
  });
  HELIOS_CHECK(found != operators.end());
  return **found;
}

// What PostgreSQL calls the operation in its errors; empty: every collation will do.
std::string_view SearchOf(const expr::FunctionExpr& call) {
  const std::string_view op = call.operator_name;
  if (op == "~~" || op == "!~~") return "LIKE";
  if (op == "~~*" || op == "!~~*") return "ILIKE";
  if (op == "~" || op == "!~" || op == "~*" || op == "!~*") return "regular expressions";
  if (op == "^@") return "substring searches";
  const std::string_view name = call.function->name;
  if (name.starts_with("regexp_")) return "regular expressions";
  static constexpr std::string_view kSearches[] = {"position",   "strpos",          "replace",
                                                   "split_part", "string_to_array", "starts_with"};
  return std::ranges::find(kSearches, name) != std::end(kSearches) ? "substring searches" : "";
}

// A search of MySQL has a twin for collations that tell all letters apart. Null: it is no search.
const expr::ScalarFunction* ExactTwinOf(const expr::ScalarFunction& function) {
  if (!function.is_of_dialect) return nullptr;
  const size_t dot = function.name.find('.');
  return expr::FindFunction(
      fmt::format("{}._{}_exact", function.name.substr(0, dot), function.name.substr(dot + 1)),
      function.arguments);
}

Status NotComparable(std::string_view what, const expr::Expr& expr) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("comparing {} of texts under a collation of ICU is not supported", what)
      .Position(PositionOf(expr.location));
}

// Whether it is the key of a text, or an array of such keys.
bool HoldsKeys(const expr::Expr& value) {
  const bool is_array =
      value.kind == ExprKind::kCast && As<expr::CastExpr>(value).element != nullptr;
  return TextOfCollationKey(is_array ? *As<expr::CastExpr>(value).element : value) != nullptr;
}

ExprPtr WithLocale(CollationFunction function, ExprPtr text, const std::string& locale) {
  auto call =
      std::make_unique<expr::FunctionExpr>(GetCollationFunction(function), SqlType{t::kText, -1});
  call->location = text->location;
  call->children.push_back(std::move(text));
  call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Text(locale)));
  return call;
}
}  // namespace

std::string CollationPass::NameOf(Oid collation) const {
  const catalog::Collation* found = catalog::FindCollation(snapshot_, collation);
  return found == nullptr ? std::to_string(collation) : found->name;
}

Error CollationPass::Mismatch(const Collated& conflict) const {
  return Error(ErrorCode::kCollationMismatch)
      .Message("collation mismatch between implicit collations \"{}\" and \"{}\"",
               NameOf(conflict.first), NameOf(conflict.second))
      .Hint(
          "You can choose the collation by applying the COLLATE clause to one or both "
          "expressions.")
      .Position(PositionOf(conflict.second_location));
}

Result<const catalog::Collation*> CollationPass::Deciding(const Collated& inputs, Use use) const {
  if (inputs.collation == kInvalidOid) {
    return Error(ErrorCode::kIndeterminateCollation)
        .Message("could not determine which collation to use for string comparison")
        .Hint("Use the COLLATE clause to set the collation explicitly.");
  }
  const catalog::Collation* collation = catalog::FindOrder(snapshot_, inputs.collation);
  const bool decides = collation != nullptr && catalog::IsLinguistic(*collation) &&
                       (use == Use::kOrder || !collation->deterministic);
  return decides ? collation : nullptr;
}

Status CollationPass::CheckOrdered(const expr::Expr& expr, Use use) const {
  const Oid type = types_.BaseType(expr.type.oid);
  const auto decides = [&](Oid oid) {
    const catalog::Collation* collation = catalog::FindOrder(snapshot_, oid);
    return collation != nullptr && catalog::IsLinguistic(*collation) &&
           (use == Use::kOrder || !collation->deterministic);
  };
  if (type == t::kCitext && decides(OwnOf(expr).collation)) {
    return NotComparable("values of type citext", expr);
  }
  const catalog::UserType* row = types_.IsComposite(type) ? snapshot_.FindUserType(type) : nullptr;
  if (row == nullptr) return Status::Ok();
  const bool has_one = std::ranges::any_of(row->fields, [&](const catalog::Column& field) {
    return !field.dropped && decides(catalog::CollationOf(snapshot_, field));
  });
  return has_one ? NotComparable("rows", expr) : Status::Ok();
}

Result<ExprPtr> CollationPass::KeyFor(ExprPtr expr, const Collated& collated, Use use) const {
  HELIOS_TRY(CheckOrdered(*expr, use));
  const Oid type = types_.BaseType(expr->type.oid);
  if (type == t::kRecord && collated.collation != kInvalidOid) {
    HELIOS_TRY(const catalog::Collation* collation, Deciding(collated, use));
    if (collation != nullptr) return NotComparable("rows", *expr);
  }
  const Oid element = types_.Element(type);
  const bool is_array = element != kInvalidOid;
  if (types_.Category(is_array ? element : type) != TypeCategory::kString) return expr;
  HELIOS_TRY(const catalog::Collation* collation, Deciding(collated, use));
  if (collation == nullptr) return expr;
  if (type == t::kCitext || element == t::kCitext) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("collations of ICU are not supported for type citext")
        .Position(PositionOf(expr->location));
  }
  if (!is_array) return MakeCollationKey(std::move(expr), *collation);
  auto keys = std::make_unique<expr::CastExpr>(SqlType{t::kTextArray, -1},
                                               expr::CastExpr::Method::kArray, false);
  keys->element = MakeCollationKey(
      types_.Typed(std::make_unique<expr::ColumnExpr>(0, SqlType{element, -1})), *collation);
  keys->location = expr->location;
  keys->children.push_back(std::move(expr));
  return ExprPtr(std::move(keys));
}

Result<Collated> CollationPass::VisitComparison(ExprPtr* slot) {
  expr::Expr& comparison = **slot;
  HELIOS_TRY(const Collated inputs, VisitChildren(comparison));
  const Collated result = ResultOf(comparison, inputs);
  std::string op = "=";
  if (comparison.kind == ExprKind::kScalarArrayOp) {
    op = As<expr::ScalarArrayOpExpr>(comparison).operator_name;
  }
  if (!IsComparison(op)) return result;
  const bool is_null_if = comparison.kind == ExprKind::kNullIf;
  ExprPtr shown = is_null_if ? comparison.children[0]->Clone() : nullptr;
  bool has_keys = false;
  for (ExprPtr& child : comparison.children) {
    HELIOS_TRY(child,
               KeyFor(std::move(child), inputs, IsEquality(op) ? Use::kEquality : Use::kOrder));
    has_keys |= HoldsKeys(*child);
  }
  const bool are_texts = comparison.children[0]->type.oid == t::kText;
  if (!has_keys || (!are_texts && !is_null_if)) return result;
  const expr::ScalarFunction* function =
      are_texts ? TextOperator(op).function : As<expr::NullIfExpr>(comparison).equality;
  if (comparison.kind == ExprKind::kIsDistinct) {
    As<expr::IsDistinctExpr>(comparison).equality = function;
  } else if (comparison.kind == ExprKind::kInList) {
    As<expr::InListExpr>(comparison).equality = function;
  } else if (comparison.kind == ExprKind::kScalarArrayOp) {
    As<expr::ScalarArrayOpExpr>(comparison).function = function;
  } else {  // NULLIF shows the text itself.
    auto equal = std::make_unique<expr::FunctionExpr>(function, SqlType{t::kBool, -1});
    equal->operator_name = op;
    equal->children = std::move(comparison.children);
    auto choice = std::make_unique<expr::CaseExpr>(comparison.type);
    choice->location = comparison.location;
    choice->children.push_back(std::move(equal));
    choice->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Null(comparison.type)));
    choice->children.push_back(std::move(shown));
    *slot = std::move(choice);
  }
  return result;
}

Status CollationPass::ApplyToCall(ExprPtr* slot, const Collated& inputs) {
  auto& call = As<expr::FunctionExpr>(**slot);
  if (call.function->oid == kPgCollationFor) {
    ShowCollation(slot, inputs);
    return Status::Ok();
  }
  if (expr::IsRoutine(*call.function)) call.collation = CollationInside(inputs);
  if (call.function->oid >= kFirstUserOid || call.children.empty()) return Status::Ok();
  if (IsPick(call.function->oid)) return ApplyToPick(slot, inputs);
  const std::string_view comparison = ComparisonOf(call);
  if (!comparison.empty() || IsOrder(call.function->oid)) {
    const Use use = IsEquality(comparison) ? Use::kEquality : Use::kOrder;
    bool has_keys = false;
    for (ExprPtr& child : call.children) {
      HELIOS_TRY(child, KeyFor(std::move(child), inputs, use));
      has_keys |= HoldsKeys(*child);
    }
    const bool are_texts = call.children[0]->type.oid == t::kText;
    if (has_keys && are_texts) {
      call.function =
          comparison.empty() ? &TextFunction("bttextcmp") : TextOperator(comparison).function;
    }
    return Status::Ok();
  }
  const catalog::Collation* collation = catalog::FindCollation(snapshot_, inputs.collation);
  if (const expr::ScalarFunction* const exact = ExactTwinOf(*call.function)) {
    const bool is_named = collation != nullptr && inputs.origin != Collated::Origin::kType;
    if (is_named && !expr::HasFold(collation->locale)) call.function = exact;
    return Status::Ok();
  }
  const Oid function = call.function->oid;
  if (call.function->name == "array_sort" || call.function->name == "casefold") {
    const auto* const order = call.function->name == "casefold"
                                  ? collation
                                  : catalog::FindOrder(snapshot_, inputs.collation);
    if (order == nullptr || !catalog::IsLinguistic(*order)) return Status::Ok();
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{}() is not supported under collation \"{}\"", call.function->name, order->name);
  }
  if (function == kUpper || function == kLower || function == kInitCap) {
    if (collation == nullptr) {
      return Error(ErrorCode::kIndeterminateCollation)
          .Message("could not determine which collation to use for {}() function",
                   call.function->name)
          .Hint("Use the COLLATE clause to set the collation explicitly.");
    }
    ApplyToLetters(slot, collation);
    return Status::Ok();
  }
  return ApplyToPattern(call, collation);
}

void CollationPass::ApplyToLetters(ExprPtr* slot, const catalog::Collation* collation) {
  if (!catalog::IsLinguistic(*collation)) return;
  expr::Expr& call = **slot;
  const Oid function = As<expr::FunctionExpr>(call).function->oid;
  *slot = WithLocale(function == kUpper   ? CollationFunction::kUpper
                     : function == kLower ? CollationFunction::kLower
                                          : CollationFunction::kInitCap,
                     std::move(call.children[0]), collation->locale);
}

Status CollationPass::ApplyToPattern(expr::FunctionExpr& call,
                                     const catalog::Collation* collation) {
  const std::string_view search = SearchOf(call);
  if (search.empty() || collation == nullptr || !catalog::IsLinguistic(*collation) ||
      types_.Category(types_.BaseType(call.children[0]->type.oid)) != TypeCategory::kString) {
    return Status::Ok();
  }
  const bool are_texts = std::ranges::all_of(
      call.children, [](const ExprPtr& child) { return child->type.oid == t::kText; });
  if (expr::HasFold(collation->locale)) {
    // Other searches look for the very letters, as MySQL's REPLACE does.
    if (!search.ends_with("LIKE")) return Status::Ok();
    for (ExprPtr& child : call.children) {
      const int location = child->location;
      HELIOS_TRY(child, types_.Cast(std::move(child), {t::kText, -1}, location));
      child = WithLocale(CollationFunction::kFold, std::move(child), collation->locale);
    }
    if (!are_texts) call.function = TextOperator(call.operator_name).function;
    return Status::Ok();
  }
  if (!collation->deterministic) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("nondeterministic collations are not supported for {}", search);
  }
  // Without regard to case means: in the small letters of the locale.
  if (search != "ILIKE" || !are_texts) return Status::Ok();
  for (ExprPtr& child : call.children) {
    child = WithLocale(CollationFunction::kLower, std::move(child), collation->locale);
  }
  const expr::Operator& like = TextOperator(call.operator_name == "~~*" ? "~~" : "!~~");
  call.function = like.function;
  call.operator_name = like.name;
  return Status::Ok();
}

// Finds the key and shows the text in it, as for GREATEST and LEAST.
Status CollationPass::ApplyToPick(ExprPtr* slot, const Collated& inputs) {
  auto& call = As<expr::FunctionExpr>(**slot);
  if (catalog::CollationOf(snapshot_, call.type.oid) == kInvalidOid) return Status::Ok();
  HELIOS_TRY(const catalog::Collation* collation, Deciding(inputs, Use::kOrder));
  if (collation == nullptr) return Status::Ok();
  const Oid function = call.function->oid;
  if (function == kArrayLarger || function == kArraySmaller) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} is not supported under collation \"{}\"", call.function->name,
                 collation->name)
        .Position(PositionOf(call.location));
  }
  for (ExprPtr& child : call.children) {
    child = MakeCollationKey(std::move(child), *collation, /*keeps_text=*/true);
  }
  auto text = std::make_unique<expr::FunctionExpr>(
      expr::GetCollationFunction(CollationFunction::kTextOfKey), call.type);
  text->location = call.location;
  const bool is_larger = function == kTextLarger || function == kBpcharLarger;
  call.function = &TextFunction(is_larger ? "text_larger" : "text_smaller");
  call.type = {t::kText, -1};
  text->children.push_back(std::move(*slot));
  *slot = std::move(text);
  return Status::Ok();
}

void CollationPass::PassToSet(const Collated& inputs, const expr::TableFunction** function) {
  const bool is_routine = *function != nullptr && (*function)->start == nullptr;
  if (!is_routine || CollationInside(inputs) == kInvalidOid) return;
  auto own = std::make_shared<expr::TableFunction>(**function);
  own->collation = CollationInside(inputs);
  *function = own.get();
  context_.plan().kept.push_back(std::move(own));
}

Status CollationPass::PassToAggregate(const Collated& inputs, const std::vector<ExprPtr>& arguments,
                                      const expr::AggregateFunction** function) {
  const bool is_of_user = *function != nullptr && (*function)->oid >= kFirstUserOid;
  if (!is_of_user || inputs.strength == Collated::Strength::kNone ||
      inputs.collation == catalog::kDefaultCollation ||
      inputs.origin == Collated::Origin::kLiteral) {
    return Status::Ok();
  }
  const std::shared_ptr<expr::UserAggregate> own =
      static_cast<const expr::UserAggregate&>(**function).Copy();
  Collated given = inputs;
  if (given.strength == Collated::Strength::kExplicit) {
    given.strength = Collated::Strength::kImplicit;  // A step may say COLLATE itself.
  }
  const auto inside = [&](SqlType type) {
    return catalog::CollationOf(snapshot_, type.oid) == kInvalidOid ? Collated() : given;
  };
  std::vector<Collated> columns = {inside(own->state)};
  for (const ExprPtr& argument : arguments) columns.push_back(inside(argument->type));
  const Temporarily positions(positions_, static_cast<const std::vector<Collated>*>(&columns));
  for (ExprPtr* step : {&own->transition, &own->inverse, &own->final}) {
    if (*step == nullptr) continue;
    HELIOS_TRY(Visit(step));
    // Also a step whose arguments have no collation themselves.
    if ((*step)->kind != ExprKind::kFunction) continue;
    auto& call = As<expr::FunctionExpr>(**step);
    if (expr::IsRoutine(*call.function)) call.collation = CollationInside(inputs);
  }
  *function = own.get();
  context_.plan().kept.push_back(own);
  return Status::Ok();
}

void CollationPass::ShowCollation(ExprPtr* slot, const Collated& inputs) {
  const expr::Expr& operand = *(*slot)->children[0];
  if (OwnOf(operand).strength == Collated::Strength::kNone) return;  // Its call says what is wrong.
  const auto name = types_.lookup()->NameOf(t::kRegcollation, inputs.collation);
  Value value = name.has_value() ? Value::Text(*name) : Value::Null({t::kText, -1});
  auto constant = std::make_unique<expr::ConstantExpr>(std::move(value));
  constant->location = (*slot)->location;
  *slot = std::move(constant);
}

}  // namespace helios::sql::binder
