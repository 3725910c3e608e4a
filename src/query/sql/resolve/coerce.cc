// TypeRules: turning bound expressions into other types.
#include "common/expr/evaluator.h"
#include "common/types/array.h"
#include "common/types/datetime/zone.h"
#include "common/types/polymorphic_type.h"
#include "common/types/reg_type.h"
#include "query/sql/name_rights.h"
#include "query/sql/resolve/cast_function.h"
#include "query/sql/resolve/open_row.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::CastExpr;
using expr::ExprKind;

// Whether its values are names of what lies in a schema.
bool IsNameInSchema(Oid type) {
  return IsRegType(type) && type != t::kRegrole && type != t::kRegnamespace &&
         type != t::kRegconfig && type != t::kRegdictionary;
}

bool IsNumber(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Whether the text is this value to every session: it must be under settings that have nothing in
// common with each other, nor with any that a session has.
bool ReadsAlike(const Value& value, std::string_view text, const TypeLookup* lookup) {
  constexpr int32_t kSecondsEast = 53947;       // No zone is there.
  constexpr int64_t kNowUs = int64_t{1} << 52;  // In the year 2142.
  for (const DateOrder order : {DateOrder::kYmd, DateOrder::kDmy, DateOrder::kMdy}) {
    TextFormat other;
    other.date_order = order;
    other.interval_style =
        order == DateOrder::kYmd ? IntervalStyle::kSqlStandard : IntervalStyle::kPostgres;
    other.zone = &TimeZone::Fixed(kSecondsEast);
    other.now_us = kNowUs;
    other.lookup = lookup;
    auto read = ParseTextValue(value.type(), text, other);
    if (!read.ok()) return false;
    read->SetType(value.type());
    if (!read->SameAs(value)) return false;
  }
  return true;
}
}  // namespace

// The value of the expression, in which there is only a literal that domains inside it are asked
// about. PostgreSQL asks them as it reads the literal, whether anybody needs it or not. What only a
// session can compute stays an expression.
Result<ExprPtr> TypeRules::ComputeNow(ExprPtr literal) const {
  if (literal->kind != ExprKind::kCast) return literal;
  expr::EvalContext evaluation;
  evaluation.text_format = *format_;
  Result<Value> value = expr::EvaluateConstant(*literal, evaluation);
  if (value.status().Is(ErrorCode::kCheckViolation) ||
      value.status().Is(ErrorCode::kNotNullViolation)) {
    return value.status();
  }
  if (!value.ok()) return literal;
  value->SetType(literal->type);
  value->SetPhysical(literal->physical);
  auto constant = std::make_unique<expr::ConstantExpr>(std::move(value).value());
  constant->location = literal->location;
  return constant;
}

Result<ExprPtr> TypeRules::CoerceUnknownConstant(const expr::ConstantExpr& constant, SqlType target,
                                                 CastContext context, int location) {
  const SqlType base = BaseType(target);
  const int at = constant.location >= 0 ? constant.location : location;
  ExprPtr result;
  if (constant.value.is_null()) {
    Value null = Value::Null({base.oid, -1});
    null.SetPhysical(Physical(base.oid));
    if (Category(base.oid) != TypeCategory::kPseudo) NoteConstant(null, at, context);
    result = std::make_unique<expr::ConstantExpr>(std::move(null));
    result->location = at;
    if (base.oid != target.oid) return CoerceToDomain(std::move(result), target, context, location);
    result->type = target;
    return result;
  }
  if (base.oid == t::kRecordArray && constant.value.bytes() == "{}") {
    result = std::make_unique<expr::ConstantExpr>(
        Value::Bytes({base.oid, -1}, ArrayBuilder(t::kRecord).Finish()));
    result->location = at;
    return result;
  }
  if (base.oid == t::kRecord || base.oid == t::kRecordArray) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("input of anonymous composite types is not implemented")
        .Position(PositionOf(at));
  }
  // Elements of a domain have to pass its conditions, which input alone does not know.
  if (const Oid element = Element(base.oid); IsDomain(element)) {
    const SqlType plain{ArrayOf(BaseType(element)), -1};
    HELIOS_TRY(result, CoerceUnknownConstant(constant, plain, context, location));
    HELIOS_TRY(result, TryCoerce(std::move(result), base, context, location));
    if (!names_are_granted_) {
      HELIOS_TRY(result, ComputeNow(std::move(result)));
    }
    if (base.oid == target.oid) return result;
    return CoerceToDomain(std::move(result), target, context, location);
  }
  // What an interval's text means depends on its fields; every other typmod is applied afterwards.
  const int32_t input_typmod = base.oid == t::kInterval ? base.typmod : -1;
  auto value = ParseConstant({base.oid, input_typmod}, constant.value.bytes());
  if (!value.ok()) return AtLocation(std::move(value).status(), at);
  Value parsed = std::move(value).value();
  parsed.SetType({base.oid, input_typmod});
  NoteConstant(parsed, at, context);
  if (session_literals_ != nullptr) NoteSessionLiteral(parsed, constant.value.bytes(), at);
  result = std::make_unique<expr::ConstantExpr>(std::move(parsed));
  result->location = at;
  // Of stored text they were asked when it was made.
  if (!names_are_granted_) {
    HELIOS_TRY(result, AskDomains(std::move(result)));
    HELIOS_TRY(result, ComputeNow(std::move(result)));
  }
  if (base.oid != target.oid) return CoerceToDomain(std::move(result), target, context, location);
  return ApplyTypmodTo(std::move(result), target, context);
}

Result<Value> TypeRules::ParseConstant(SqlType type, std::string_view text) const {
  // Digits are the OID itself, and "-" is none.
  const bool is_name = !text.empty() && text != "-" && (text[0] < '0' || text[0] > '9');
  // The session's own lookup would ask for the privilege on the schema.
  const auto* const rights = names_are_granted_ && is_name && IsNameInSchema(type.oid)
                                 ? dynamic_cast<const NameRights*>(lookup_)
                                 : nullptr;
  if (rights == nullptr) return ParseTextValue(type, text, *format_);
  HELIOS_TRY(const Oid oid, rights->ResolveGranted(type.oid, text));
  return Value::Fixed<uint32_t>(type, oid);
}

void TypeRules::NoteConstant(const Value& value, int location, CastContext context) {
  if (shown_casts_ == nullptr || location < 0 || context == CastContext::kExplicit) return;
  ShownCast shown{value.type(), std::nullopt};
  // Names of objects stay as written: what they are shown as depends on who looks.
  if (!value.is_null() && Category(value.type().oid) != TypeCategory::kString &&
      !IsRegType(value.type().oid)) {
    auto text = FormatTextValue(value, *format_);
    if (text.ok()) shown.text = std::move(text).value();
  }
  (*shown_casts_)[{location, false}] = std::move(shown);
}

void TypeRules::NoteSessionLiteral(const Value& value, std::string_view text, int location) {
  const SqlType type = value.type();
  if (IsRegType(type.oid) || type.oid >= kFirstUserOid) {
    session_literals_->named[{location, std::string(text)}] = {
        type.oid, IsRegType(type.oid) ? value.As<uint32_t>() : kInvalidOid};
  }
  if (IsRegType(type.oid) || IsRegType(Element(type.oid))) {
    session_literals_->has_names |= text.find('.') == std::string_view::npos && !IsNumber(text);
    return;
  }
  if (ReadsAlike(value, text, format_->lookup)) return;
  TextFormat fixed;
  fixed.lookup = format_->lookup;
  auto written = FormatTextValue(value, fixed);
  if (!written.ok()) return;
  session_literals_->texts[location] = std::move(written).value();
  // Constants that a dialect has made may share their location.
  session_literals_->named.try_emplace({location, std::string(text)},
                                       SessionLiterals::Named{type.oid});
}

// Casts of an assignment are not shown: reading the text back assigns again.
void TypeRules::NoteCast(const expr::Expr& operand, Oid target, CastContext context) {
  if (shown_casts_ == nullptr || operand.location < 0 || context != CastContext::kImplicit ||
      operand.type.oid == target) {
    return;
  }
  const bool over_cast = operand.kind == ExprKind::kCast && As<CastExpr>(operand).is_explicit;
  (*shown_casts_)[{operand.location, over_cast}] = {{target, -1}, std::nullopt};
}

Result<ExprPtr> TypeRules::CoerceParameter(ExprPtr expr, SqlType target, int location) {
  const uint32_t slot = As<expr::ParameterExpr>(*expr).slot;
  HELIOS_CHECK(slot < parameters_->types.size());
  Oid& known = parameters_->types[slot];
  if (known == t::kUnknown) {
    known = target.oid;
  } else if (known != target.oid) {
    return Error(ErrorCode::kAmbiguousParameter)
        .Message("inconsistent types deduced for parameter ${}", slot + 1)
        .Detail("{} versus {}", Name(known), Name(target.oid))
        .Position(PositionOf(expr->location));
  }
  auto typed = std::make_unique<expr::ParameterExpr>(slot, SqlType{target.oid, -1});
  typed->location = expr->location >= 0 ? expr->location : location;
  return Typed(std::move(typed));
}

ExprPtr TypeRules::ApplyTypmodTo(ExprPtr expr, SqlType target, CastContext context) {
  if (expr->type.typmod == target.typmod) return expr;
  if (target.typmod < 0) {
    // A plain `::varchar` of a varchar(5) is a varchar of any length to those who ask.
    if (context != CastContext::kExplicit) return expr;
    auto plain = std::make_unique<CastExpr>(target, CastExpr::Method::kBinary, true);
    plain->location = expr->location;
    plain->children.push_back(std::move(expr));
    return Typed(std::move(plain));
  }
  const bool is_array = Element(target.oid) != kInvalidOid;
  const SqlType element{is_array ? Element(target.oid) : target.oid, target.typmod};
  if (!HasTypmodCoercion(element)) {
    expr->type.typmod = target.typmod;
    return expr;
  }
  const bool is_explicit = context == CastContext::kExplicit;
  const int location = expr->location;
  std::unique_ptr<CastExpr> cast;
  if (is_array) {
    cast = std::make_unique<CastExpr>(target, CastExpr::Method::kArray, is_explicit);
    auto length = std::make_unique<CastExpr>(element, CastExpr::Method::kLength, is_explicit);
    length->children.push_back(
        Typed(std::make_unique<expr::ColumnExpr>(0, SqlType{element.oid, -1})));
    cast->element = std::move(length);
  } else {
    cast = std::make_unique<CastExpr>(target, CastExpr::Method::kLength, is_explicit);
  }
  cast->location = location;
  cast->children.push_back(std::move(expr));
  return cast;
}

Result<ExprPtr> TypeRules::CoerceToDomain(ExprPtr expr, SqlType target, CastContext context,
                                          int location) {
  const SqlType base = BaseType(target);
  HELIOS_TRY(expr, TryCoerce(std::move(expr), base, context, location));
  if (expr == nullptr) return expr;
  std::vector<CastExpr::DomainCondition> conditions;
  // Of a domain over a domain, the inner one's come first.
  for (Oid oid = target.oid; bind_domain_ != nullptr && IsDomain(oid);) {
    const catalog::UserType& domain = *lookup_->snapshot().FindUserType(oid);
    HELIOS_TRY(DomainConditions own, bind_domain_(domain));
    conditions.insert(conditions.begin(), std::make_move_iterator(own.list.begin()),
                      std::make_move_iterator(own.list.end()));
    if (session_literals_ != nullptr) session_literals_->has_names |= own.has_session_literals;
    oid = domain.base.oid;
  }
  auto cast = std::make_unique<CastExpr>(
      SqlType{target.oid, -1},
      conditions.empty() ? CastExpr::Method::kBinary : CastExpr::Method::kDomain,
      context == CastContext::kExplicit);
  cast->conditions = std::move(conditions);
  cast->location = location;
  cast->children.push_back(std::move(expr));
  return Typed(std::move(cast));
}

Result<ExprPtr> TypeRules::CoerceRow(ExprPtr expr, SqlType target, CastContext context,
                                     int location) {
  const auto* user = lookup_->FindUserType(BaseType(target.oid));
  HELIOS_CHECK(user != nullptr);
  // Only of a row that is written out are the fields' types known.
  if (!OpenRow(&expr)) {
    return Error(ErrorCode::kCannotCoerce)
        .Message("cannot cast type record to {}", Name(target))
        .Position(PositionOf(location));
  }
  if (expr->children.size() != user->field_types.size()) {
    return Error(ErrorCode::kCannotCoerce)
        .Message("cannot cast type record to {}", Name(target))
        .Detail("{}", expr->children.size() < user->field_types.size()
                          ? "Input has too few columns."
                          : "Input has too many columns.")
        .Position(PositionOf(location));
  }
  for (size_t i = 0; i < expr->children.size(); ++i) {
    ExprPtr& child = expr->children[i];
    // ROW(...) has made text of its literals; what they are shows only here.
    if (child->kind == ExprKind::kConstant && child->type.oid == t::kText) {
      auto& literal = As<expr::ConstantExpr>(*child);
      literal.value.SetType({t::kUnknown, -1});
      literal.type = {t::kUnknown, -1};
    }
    const Oid source = child->type.oid;
    HELIOS_TRY(ExprPtr field, TryCoerce(std::move(child), user->field_types[i], context, location));
    if (field == nullptr) {
      return Error(ErrorCode::kCannotCoerce)
          .Message("cannot cast type record to {}", Name(target))
          .Detail("Cannot cast type {} to {} in column {}.", Name(source),
                  Name(user->field_types[i]), i + 1)
          .Position(PositionOf(location));
    }
    expr->children[i] = std::move(field);
  }
  expr->type = target;
  As<expr::RowExpr>(*expr).field_names = user->field_names;
  return Typed(std::move(expr));
}

Result<ExprPtr> TypeRules::ConvertByPath(ExprPtr expr, SqlType target, Path path,
                                         const expr::Cast* cast, CastContext context) {
  const SqlType plain{target.oid, -1};
  const bool is_explicit = context == CastContext::kExplicit;
  const int location = expr->location;
  std::unique_ptr<CastExpr> result;
  switch (path) {
    case Path::kNone:
      return ExprPtr();
    case Path::kRelabel:
      // The bytes stay; so does a length that still means the same.
      if (expr->type.oid == target.oid) return expr;
      result = std::make_unique<CastExpr>(plain, CastExpr::Method::kBinary, is_explicit);
      break;
    case Path::kFunction:
      if (cast->function == nullptr) {
        const catalog::Cast* made =
            catalog::FindCast(lookup_->snapshot(), BaseType(expr->type.oid), BaseType(target.oid));
        HELIOS_CHECK(made != nullptr);  // FindPath has found it.
        return CallCastFunction(*this, *made, std::move(expr), target, is_explicit);
      }
      result = std::make_unique<CastExpr>(plain, CastExpr::Method::kFunction, is_explicit);
      result->function = cast->function;
      // A function that takes the length applies it itself: bits come from an integer's low end.
      if (cast->function->arguments.size() > 1) result->type.typmod = target.typmod;
      break;
    case Path::kText:
      result = std::make_unique<CastExpr>(plain, CastExpr::Method::kText, is_explicit);
      break;
    case Path::kEnum:
      result = std::make_unique<CastExpr>(plain, CastExpr::Method::kEnum, is_explicit);
      break;
    case Path::kArray: {
      const Oid source_element = Element(BaseType(expr->type.oid));
      auto placeholder = Typed(std::make_unique<expr::ColumnExpr>(0, SqlType{source_element, -1}));
      HELIOS_TRY(ExprPtr element, TryCoerce(std::move(placeholder),
                                            {Element(target.oid), target.typmod}, context, -1));
      HELIOS_CHECK(element != nullptr);
      const bool relabel = element->kind == ExprKind::kColumn;
      result = std::make_unique<CastExpr>(
          plain, relabel ? CastExpr::Method::kBinary : CastExpr::Method::kArray, is_explicit);
      if (!relabel) result->element = std::move(element);
      result->type.typmod = target.typmod;
      break;
    }
  }
  result->location = location;
  result->children.push_back(std::move(expr));
  return Typed(std::move(result));
}

Result<ExprPtr> TypeRules::TryCoerce(ExprPtr expr, SqlType target, CastContext context,
                                     int location) {
  const Oid source = expr->type.oid;
  if (target.oid == t::kAny) return ResolveUnknown(std::move(expr));
  // A polymorphic type stands for the type that is there.
  if (IsPolymorphicType(target.oid) && source != t::kUnknown) {
    if (!CanCoerce(source, target.oid, context)) return ExprPtr();
    return expr;
  }
  if (source == t::kUnknown) {
    if (expr->kind == ExprKind::kConstant) {
      return CoerceUnknownConstant(As<expr::ConstantExpr>(*expr), target, context, location);
    }
    if (expr->kind == ExprKind::kParameter) {
      const SqlType base = BaseType(target);
      HELIOS_TRY(expr, CoerceParameter(std::move(expr), base, location));
      HELIOS_TRY(expr, AskDomains(std::move(expr)));
      if (base.oid != target.oid) {
        return CoerceToDomain(std::move(expr), target, context, location);
      }
      return ApplyTypmodTo(std::move(expr), target, context);
    }
    expr->type = {t::kText, -1};
    return TryCoerce(std::move(expr), target, CastContext::kExplicit, location);
  }
  if (source == target.oid) return ApplyTypmodTo(std::move(expr), target, context);
  if (!CanCoerce(source, target.oid, context)) return ExprPtr();
  if (IsDomain(target.oid)) return CoerceToDomain(std::move(expr), target, context, location);
  const expr::Cast* cast = nullptr;
  const Path path = FindPath(source, target.oid, context, &cast);
  if (path == Path::kNone) {
    if (source == t::kRecord && IsComposite(target.oid)) {
      return CoerceRow(std::move(expr), target, context, location);
    }
    auto relabel = std::make_unique<CastExpr>(target, CastExpr::Method::kBinary, false);
    relabel->location = expr->location;
    relabel->children.push_back(std::move(expr));
    return Typed(std::move(relabel));
  }
  NoteCast(*expr, target.oid, context);
  HELIOS_TRY(expr, ConvertByPath(std::move(expr), target, path, cast, context));
  if (path == Path::kText) {
    HELIOS_TRY(expr, AskDomains(std::move(expr)));
  }
  return ApplyTypmodTo(std::move(expr), target, context);
}

Result<ExprPtr> TypeRules::Cast(ExprPtr expr, SqlType target, int location) {
  const Oid source = expr->type.oid;
  HELIOS_TRY(ExprPtr result, TryCoerce(std::move(expr), target, CastContext::kExplicit, location));
  if (result == nullptr) {
    return Error(ErrorCode::kCannotCoerce)
        .Message("cannot cast type {} to {}", Name(source), Name(target.oid))
        .Position(PositionOf(location));
  }
  return result;
}

Result<ExprPtr> TypeRules::CoerceArgument(ExprPtr expr, Oid target) {
  const Oid source = expr->type.oid;
  const int location = expr->location;
  HELIOS_TRY(ExprPtr result,
             TryCoerce(std::move(expr), {target, -1}, CastContext::kImplicit, location));
  if (result == nullptr) {
    return Error(ErrorCode::kCannotCoerce)
        .Message("cannot cast type {} to {}", Name(source), Name(target))
        .Position(PositionOf(location));
  }
  return result;
}

Result<ExprPtr> TypeRules::CoerceAssignment(ExprPtr expr, SqlType target, std::string_view column,
                                            int location) {
  return rules().Assign(*this, std::move(expr), target, column, location);
}

Result<ExprPtr> TypeRules::CoerceBoolean(ExprPtr expr, std::string_view construct) {
  return rules().Condition(*this, std::move(expr), construct);
}

Result<ExprPtr> TypeRules::CoerceInt8(ExprPtr expr, std::string_view construct) {
  const Oid source = expr->type.oid;
  const int location = expr->location;
  HELIOS_TRY(ExprPtr result,
             TryCoerce(std::move(expr), {t::kInt8, -1}, CastContext::kAssignment, location));
  if (result == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("argument of {} must be type bigint, not type {}", construct, Name(source))
        .Position(PositionOf(location));
  }
  return result;
}

Result<ExprPtr> TypeRules::ResolveUnknown(ExprPtr expr) {
  if (expr->type.oid != t::kUnknown) return expr;
  const int location = expr->location;
  return TryCoerce(std::move(expr), {t::kText, -1}, CastContext::kImplicit, location);
}

}  // namespace helios::sql::binder
