#include "dialect/mysql/rules/store.h"

#include "common/types/integer_range.h"
#include "dialect/mysql/functions/typed_calls.h"
#include "dialect/mysql/rules/bound.h"
#include "dialect/mysql/rules/casts.h"
#include "dialect/mysql/rules/converter.h"
#include "dialect/mysql/rules/float_digits.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::ExprPtr;

ExprPtr MakeConstant(Value value) { return std::make_unique<expr::ConstantExpr>(std::move(value)); }

// By the input function of the type, which refuses what it cannot read.
ExprPtr ReadText(ExprPtr text, Oid type) {
  auto cast = std::make_unique<expr::CastExpr>(SqlType{type}, expr::CastExpr::Method::kText,
                                               /*is_explicit=*/false);
  cast->location = text->location;
  cast->children.push_back(std::move(text));
  return cast;
}

class Storer {
 public:
  Storer(TypeRules& types, SqlType type, std::string_view column, Fitting fitting)
      : types_(types),
        type_(type),
        base_(types.BaseType(type.oid)),
        category_(types.Category(base_)),
        column_(column),
        fitting_(fitting) {}

  Result<ExprPtr> Store(ExprPtr value) const;

 private:
  bool HasLabels() const {
    return types_.IsEnum(type_.oid) ||
           (type_.oid != base_ && !SetMembersOf(type_.oid, *types_.lookup()).empty());
  }
  bool IsOfTime() const { return category_ == TypeCategory::kDateTime || base_ == t::kInterval; }
  bool NeedsFitting(const expr::Expr& value, Oid source) const;
  Result<ExprPtr> TakeNumber(ExprPtr value) const;
  Result<ExprPtr> Fit(ExprPtr value) const;
  Result<ExprPtr> FromText(ExprPtr text) const;

  TypeRules& types_;
  const SqlType type_;
  const Oid base_;
  const TypeCategory category_;
  const std::string_view column_;
  const Fitting fitting_;
};

// False: PostgreSQL's assignment does what MySQL's would.
bool Storer::NeedsFitting(const expr::Expr& value, Oid source) const {
  if (value.type == type_ && value.kind != expr::ExprKind::kConstant) return false;
  const TypeCategory from = types_.Category(source);
  const bool is_text = from == TypeCategory::kString;
  if (base_ == t::kInterval && (source == t::kTimestamp || source == t::kTimestamptz)) return true;
  if (IsOfTime()) return is_text || from == TypeCategory::kNumeric;
  if (HasLabels()) return true;
  const auto* const constant = BoundAs<expr::ConstantExpr>(&value);
  if (category_ == TypeCategory::kString || base_ == t::kBytea) {
    return type_.typmod >= 0 && (constant != nullptr || !fitting_.is_strict);
  }
  if (category_ != TypeCategory::kNumeric) return false;
  const IntegerRange* const range = RangeOf(type_);
  if (is_text || (range != nullptr && range->name == "year")) return true;
  if (base_ == t::kFloat4 || base_ == t::kFloat8) return type_.typmod >= 0 && !fitting_.is_strict;
  // The most frequent case of all.
  if (constant != nullptr && source == t::kInt4 && base_ != t::kNumeric) {
    const int32_t number = constant->value.As<int32_t>();
    if (range != nullptr) return number < range->first || number > range->last;
    return base_ == t::kInt2 && number != static_cast<int16_t>(number);
  }
  return !fitting_.is_strict || (constant != nullptr && source == t::kNumeric && base_ == t::kInt8);
}

// Gives a text, or bytes for bytes. Warnings belong to each run, so a constant with one is a call.
Result<ExprPtr> Storer::Fit(ExprPtr value) const {
  const Oid carrier = base_ == t::kBytea ? Oid{t::kBytea} : Oid{t::kText};
  if (value->type.oid != carrier &&
      !types_.CanCoerce(value->type.oid, t::kText, expr::CastContext::kImplicit)) {
    const int location = value->location;
    HELIOS_TRY(value, types_.Cast(std::move(value), {t::kText}, location));
  }
  if (value->type.oid != carrier) {
    if (types_.Category(types_.BaseType(value->type.oid)) != TypeCategory::kString &&
        value->type.oid != t::kBytea) {
      HELIOS_TRY(value, types_.CoerceArgument(std::move(value), t::kText));
    }
    HELIOS_TRY(value, types_.CoerceArgument(std::move(value), carrier));
  }
  if (const auto* const constant = BoundAs<expr::ConstantExpr>(value.get())) {
    HELIOS_TRY(Fitted fitted, FitText(constant->value.bytes(), type_, column_, fitting_,
                                      *types_.lookup(), types_.format()));
    if (fitted.warning.ok()) return MakeConstant(Value::Bytes({carrier}, std::move(fitted.text)));
  }
  const Oid arguments[] = {carrier, t::kOid, t::kInt4, t::kText, t::kBool, t::kBool};
  auto call = std::make_unique<expr::FunctionExpr>(expr::FindFunction("mysql.fit", arguments),
                                                   SqlType{carrier});
  call->children.push_back(std::move(value));
  for (Value argument : {Value::Fixed({t::kOid}, type_.oid), Value::Int4(type_.typmod),
                         Value::Text(std::string(column_)), Value::Bool(fitting_.is_strict),
                         Value::Bool(fitting_.allows_zero_date)}) {
    call->children.push_back(MakeConstant(std::move(argument)));
  }
  return ExprPtr(std::move(call));
}

Result<ExprPtr> Storer::FromText(ExprPtr text) const {
  if (category_ == TypeCategory::kString) return text;
  if (base_ == t::kBytea) return types_.CoerceArgument(std::move(text), base_);
  if (!IsOfTime() && category_ != TypeCategory::kNumeric && base_ != t::kBool) {
    const int location = text->location;
    return types_.Cast(std::move(text), {base_, -1}, location);
  }
  const auto* const constant = BoundAs<expr::ConstantExpr>(text.get());
  if (constant == nullptr) return ReadText(std::move(text), base_);
  HELIOS_TRY(Value value, ParseTextValue({base_}, constant->value.bytes(), types_.format()));
  return MakeConstant(std::move(value));
}

// Of an ENUM, SET or BIT that goes where a number or a condition is wanted. Other values stay.
Result<ExprPtr> Storer::TakeNumber(ExprPtr value) const {
  if (category_ != TypeCategory::kNumeric && base_ != t::kBit && base_ != t::kBool) return value;
  const Converter converter(types_, {}, value->location);
  const bool changes_length =
      value->type.oid == t::kBit && type_.oid == t::kBit && value->type != type_;
  if (changes_length || converter.KindOf(*value) == ValueKind::kEnum)
    return converter.To(std::move(value), t::kNumeric);
  std::optional<Labels> labels = LabelsOf(types_, *value);
  // MySQL stores the text of a function's result.
  if (!labels || (labels->owner == Labels::Owner::kResult && base_ != t::kBool)) return value;
  return converter.NumberOf(std::move(value), std::move(*labels));
}

Result<ExprPtr> Storer::Store(ExprPtr value) const {
  HELIOS_TRY(value, TakeNumber(std::move(value)));
  // CHAR and VARCHAR take the number without its zeros.
  if (type_.oid == t::kText && ZeroFillOf(*value) != 0) {
    const Converter converter(types_, {}, value->location);
    HELIOS_TRY(value, converter.To(std::move(value), t::kText));
  }
  // The same holds for the digits of a float, and a computed one keeps them for no type.
  if (HasComputedDigits(value->type) || (type_.oid != t::kText && value->type != type_)) {
    value = WithoutFloatDigits(std::move(value));
  }
  const Oid source = types_.BaseType(value->type.oid);
  const int location = value->location;
  const auto* const constant = BoundAs<expr::ConstantExpr>(value.get());
  if (constant != nullptr && constant->value.is_null()) {
    return MakeConstant(Value::Null({t::kUnknown}));
  }
  if (source == t::kUnknown) {
    // A parameter is read as the column's type where that gives what MySQL would.
    const bool may_be_cut =
        !fitting_.is_strict && (category_ == TypeCategory::kNumeric || type_.typmod >= 0);
    if (!IsOfTime() && !HasLabels() && (!may_be_cut || base_ == t::kBit)) return value;
    HELIOS_TRY(value,
               types_.CoerceArgument(std::move(value), base_ == t::kBytea ? base_ : Oid{t::kText}));
    return Store(std::move(value));
  }
  const bool is_number = types_.Category(source) == TypeCategory::kNumeric;
  if (base_ == t::kBool && is_number) {
    return types_.rules().Condition(types_, std::move(value), "assignment");
  }
  const bool wants_number = category_ == TypeCategory::kNumeric || base_ == t::kBit;
  if (base_ == t::kBit && types_.Category(source) == TypeCategory::kString) {
    HELIOS_TRY(value, types_.CoerceArgument(std::move(value), t::kBytea));
    return Store(std::move(value));
  }
  if (const auto* const hex = BoundAs<expr::ConstantExpr>(value.get());
      wants_number && source == t::kBytea && hex != nullptr && !hex->value.is_null() &&
      hex->value.bytes().size() == sizeof(uint64_t)) {
    HELIOS_TRY(value, Converter(types_, {}, location).To(std::move(value), t::kNumeric));
    return Store(std::move(value));
  }
  if (wants_number && (source == t::kBool || source == t::kBytea || source == t::kDate)) {
    HELIOS_TRY(value, types_.Cast(std::move(value), {t::kInt8, -1}, location));
    return Store(std::move(value));
  }
  const ValueKind kind = KindOfType(types_, source);
  if (wants_number && (kind == ValueKind::kDateTime || kind == ValueKind::kTime)) {
    HELIOS_TRY(value, Converter(types_, {}, location).To(std::move(value), t::kNumeric));
    return Store(std::move(value));
  }
  if (base_ == t::kBit && is_number) {
    HELIOS_TRY(value, Fit(std::move(value)));
    HELIOS_TRY(value, Converter(types_, {}, location).ToBits(std::move(value)));
    // A routine's parameter has no length before the routine assigns it.
    return types_.Cast(std::move(value), type_ == SqlType{t::kBit} ? SqlType{t::kBit, 64} : type_,
                       location);
  }
  if (is_number && HasLabels()) {
    HELIOS_TRY(value, AsLabelNumber(types_, std::move(value)));
  }
  if (NeedsFitting(*value, source)) {
    HELIOS_TRY(value, Fit(std::move(value)));
    return FromText(std::move(value));
  }
  const bool is_text = types_.Category(source) == TypeCategory::kString;
  if (!is_text && is_number && base_ == t::kBytea) {
    HELIOS_TRY(value, types_.CoerceArgument(std::move(value), t::kText));
    return FromText(std::move(value));
  }
  if (!is_text && category_ == TypeCategory::kString &&
      types_.CanCoerce(source, t::kText, expr::CastContext::kImplicit)) {
    return types_.CoerceArgument(std::move(value), t::kText);  // As MySQL writes it.
  }
  if (!is_text || source == base_) return value;
  return FromText(std::move(value));
}

}  // namespace

Result<ExprPtr> Store(TypeRules& types, ExprPtr value, SqlType type, std::string_view column,
                      Fitting fitting) {
  return Storer(types, type, column, fitting).Store(std::move(value));
}

// Behind a blank it can only be a number.
Result<ExprPtr> AsLabelNumber(TypeRules& types, ExprPtr number) {
  const Converter converter(types, {}, number->location);
  Operands parts;
  parts.push_back(MakeConstant(Value::Text(" ")));
  parts.push_back(std::move(number));
  return MakeTypedCall(converter, "concat", std::move(parts));
}

Result<ExprPtr> MakeImplicitDefault(TypeRules& types, const catalog::Column& column) {
  const SqlType base = types.IsEnum(column.type.oid) ? column.type : types.BaseType(column.type);
  ExprPtr text = MakeConstant(Value::Bytes({t::kUnknown}, ImplicitDefault(base, *types.lookup())));
  return binder::PostgreSqlRules().Assign(types, std::move(text), column.type, column.name, -1);
}

}  // namespace helios::sql::mysql
