#include "dialect/mysql/rules/converter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/types/datetime/datetime.h"
#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "dialect/mysql/declared_types.h"
#include "dialect/mysql/rules/choices.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using expr::CastExpr;

constexpr int kDecimalPrecision = 65, kDecimalDigitsMax = 30, kSecondDigitsMax = 6;

struct ShownQuotient : CastExpr {
  explicit ShownQuotient(SqlType shown) : CastExpr(shown, Method::kLength, false) {}
  ExprPtr Clone() const override { return std::make_unique<ShownQuotient>(*this); }
};

bool IsPlainNumber(Oid type) {
  return IsIntegerType(type) || type == t::kNumeric || type == t::kFloat4 || type == t::kFloat8;
}

// x'41' is 65 among numbers, where the bytes of a column are read as a text.
bool IsHexNumber(const expr::Expr& value) {
  return value.type.oid == t::kBytea && KnownValue(value) != nullptr;
}
uint64_t NumberOfHex(const expr::Expr& value) {
  uint64_t number = 0;
  for (const char c : KnownValue(value)->bytes()) number = number << 8 | static_cast<uint8_t>(c);
  return number;
}

// Of the seconds in '10:05:00.25', where a date may have points too.
int DigitsOfText(std::string_view text) {
  const size_t point = text.rfind('.');
  const bool is_date = text.find(':') == std::string_view::npos && text.find('.') != point;
  if (point == std::string_view::npos || is_date) return 0;
  const std::string_view rest = text.substr(point + 1);
  return static_cast<int>(
      std::min({rest.find_first_not_of("0123456789"), rest.size(), size_t{kSecondDigitsMax}}));
}

}  // namespace

ValueKind KindOfType(const binder::TypeRules& types, Oid type) {
  switch (types.BaseType(type)) {
    case t::kUnknown:
      return ValueKind::kUnknown;
    case t::kBool:
    case t::kInt2:
    case t::kInt4:
    case t::kInt8:
    case t::kBit:
    case t::kVarbit:
      return ValueKind::kInteger;
    case t::kNumeric:
      return ValueKind::kDecimal;
    case t::kFloat4:
    case t::kFloat8:
      return ValueKind::kDouble;
    case t::kText:
    case t::kVarchar:
    case t::kBpchar:
    case t::kName:
      return ValueKind::kText;
    case t::kBytea:
      return ValueKind::kBytes;
    case t::kDate:
      return ValueKind::kDate;
    case t::kTimestamp:
    case t::kTimestamptz:
      return ValueKind::kDateTime;
    case t::kTime:
    case t::kInterval:
      return ValueKind::kTime;
    case t::kJson:
    case t::kJsonb:
      return ValueKind::kJson;
    default:
      return types.IsEnum(types.BaseType(type)) ? ValueKind::kEnum : ValueKind::kOther;
  }
}

Oid WiderNumber(Oid left, Oid right) {
  if (left == t::kFloat8 || right == t::kFloat8) return t::kFloat8;
  return left == t::kNumeric || right == t::kNumeric ? Oid{t::kNumeric} : Oid{t::kInt8};
}

const Value* KnownValue(const expr::Expr& value) {
  if (value.kind != expr::ExprKind::kConstant) return nullptr;
  const Value& known = expr::As<expr::ConstantExpr>(value).value;
  return known.is_null() ? nullptr : &known;
}

std::optional<int64_t> KnownInteger(const expr::Expr& value) {
  const Value* const known = KnownValue(value);
  if (known != nullptr && value.type.oid == t::kInt4) return known->As<int32_t>();
  if (known != nullptr && value.type.oid == t::kInt8) return known->As<int64_t>();
  return std::nullopt;
}

std::optional<std::string_view> KnownText(const expr::Expr& value) {
  if (KnownValue(value) == nullptr || value.type.oid != t::kText) return std::nullopt;
  return KnownValue(value)->bytes();
}

uint8_t ZeroFillOf(const expr::Expr& value) {
  return value.declared_type == nullptr ? 0 : ZeroFillOf(*value.declared_type);
}

ExprPtr ZeroFilledText(ExprPtr number) {
  const auto call = [](std::string_view name, std::initializer_list<Oid> parameters) {
    return std::make_unique<expr::FunctionExpr>(expr::FindFunction(name, parameters),
                                                SqlType{t::kText, -1});
  };
  auto width = std::make_unique<expr::ConstantExpr>(Value::Int8(ZeroFillOf(*number)));
  ExprPtr digits = call("mysql._text", {t::kAny});
  digits->children.push_back(std::move(number));
  ExprPtr filled = call("mysql._zero_filled", {t::kText, t::kInt8});
  filled->children.push_back(std::move(digits));
  filled->children.push_back(std::move(width));
  return filled;
}

int DigitsOf(const expr::Expr& value) {
  const Value* const known = KnownValue(value);
  if (value.kind == expr::ExprKind::kConstant && known == nullptr) return 0;
  const int32_t typmod = value.type.typmod;
  switch (value.type.oid) {
    case t::kNumeric:
      if (known != nullptr) return Numeric::Decode(known->bytes()).scale();
      if (typmod >= 0) return std::max(NumericTypmodScale(typmod), 0);
      if (value.kind != expr::ExprKind::kCast) return kUnknownDigits;
      if (value.children[0]->type.oid == t::kText) return kUnknownDigits;
      return DigitsOf(*value.children[0]);
    case t::kTime:
    case t::kTimestamp:
    case t::kTimestamptz:
    case t::kInterval:
      if (typmod >= 0 && (typmod & 0xffff) <= kSecondDigitsMax) return typmod & 0xffff;
      return value.kind == expr::ExprKind::kCast ? DigitsOf(*value.children[0]) : kUnknownDigits;
    case t::kText:
      return known == nullptr ? kUnknownDigits : DigitsOfText(known->bytes());
    case t::kBool:
    case t::kInt2:
    case t::kInt4:
    case t::kInt8:
    case t::kBit:
    case t::kDate:
      return 0;
    default:
      return IsHexNumber(value) ? 0 : kUnknownDigits;
  }
}

int MoreDigits(int left, int right) {
  return left == kUnknownDigits || right == kUnknownDigits ? kUnknownDigits : std::max(left, right);
}

SqlType WithDigits(Oid type, int digits) {
  if (digits == kUnknownDigits) return {type, -1};
  const int of_seconds = std::min(digits, kSecondDigitsMax);
  switch (type) {
    case t::kNumeric:
      return {type, *NumericTypmod(kDecimalPrecision, std::min(digits, kDecimalDigitsMax))};
    case t::kTime:
    case t::kTimestamp:
    case t::kTimestamptz:
      return {type, of_seconds};
    case t::kInterval:
      return {type, IntervalTypmod(of_seconds, kIntervalFullRange)};
    default:
      return {type, -1};
  }
}

ExprPtr WithDigits(ExprPtr value, int digits) {
  // A constant's value has the type too, and a cast to another length would take this one.
  const bool is_length = value->kind == expr::ExprKind::kCast &&
                         expr::As<CastExpr>(*value).method == CastExpr::Method::kLength;
  if (value->kind == expr::ExprKind::kConstant || is_length)
    return RoundTo(std::move(value), digits);
  if (value->type.oid == t::kNumeric && digits > kDecimalDigitsMax) {
    return RoundTo(std::move(value), digits);
  }
  value->type = WithDigits(value->type.oid, digits);
  return value;
}

ExprPtr RoundTo(ExprPtr value, int digits) {
  const SqlType type = WithDigits(value->type.oid, digits);
  if (type.typmod < 0) return value;
  auto cast = std::make_unique<CastExpr>(type, CastExpr::Method::kLength, /*is_explicit=*/false);
  cast->location = value->location;
  cast->children.push_back(std::move(value));
  return cast;
}

ExprPtr ShowQuotient(ExprPtr quotient, int digits) {
  if (digits == kUnknownDigits) return quotient;
  auto shown = std::make_unique<ShownQuotient>(WithDigits(t::kNumeric, digits));
  shown->location = quotient->location;
  shown->children.push_back(std::move(quotient));
  return shown;
}

bool IsShownQuotient(const expr::Expr& value) {
  return dynamic_cast<const ShownQuotient*>(&value) != nullptr;
}

ExprPtr Unrounded(ExprPtr value) {
  return IsShownQuotient(*value) ? std::move(value->children[0]) : std::move(value);
}

Result<ExprPtr> Converter::Plain(ExprPtr value) const {
  const Oid type = value->type.oid;
  if (type == t::kUnknown && KnownValue(*value) != nullptr) {
    return types_.ResolveUnknown(std::move(value));
  }
  if (!types_.IsDomain(type)) return value;
  return types_.CoerceArgument(std::move(value), types_.BaseType(type));
}

Oid Converter::NumberType(const expr::Expr& value) const {
  switch (KindOf(value)) {
    case ValueKind::kInteger:
      return value.type.oid == t::kBit && value.type.typmod >= 64 ? t::kNumeric : t::kInt8;
    case ValueKind::kDate:
    case ValueKind::kEnum:
      return t::kInt8;
    case ValueKind::kDecimal:
      return t::kNumeric;
    case ValueKind::kDateTime:
    case ValueKind::kTime:
      return DigitsOf(value) == 0 ? t::kInt8 : t::kNumeric;
    default:
      if (!IsHexNumber(value)) return t::kFloat8;
      return NumberOfHex(value) > uint64_t{INT64_MAX} ? t::kNumeric : t::kInt8;
  }
}

Result<ExprPtr> Converter::PlaceOfLabel(ExprPtr label,
                                        const std::vector<std::string>& texts) const {
  auto labels = std::make_unique<expr::ArrayExpr>(SqlType{t::kTextArray, -1}, t::kText);
  labels->children.reserve(texts.size());
  for (const std::string& text : texts) labels->children.push_back(Constant(Value::Text(text)));
  static constexpr Oid kDeclared[] = {t::kAnyCompatibleArray, t::kAnyCompatible};
  auto place = std::make_unique<expr::FunctionExpr>(expr::FindFunction("array_position", kDeclared),
                                                    SqlType{t::kInt4, -1});
  HELIOS_TRY(label, types_.CoerceArgument(std::move(label), t::kText));
  place->children.push_back(std::move(labels));
  place->children.push_back(std::move(label));
  return ExprPtr(std::move(place));
}

Result<ExprPtr> Converter::NumberOf(ExprPtr value, Labels labels) const {
  if (labels.kind == Labels::Kind::kSet) {
    HELIOS_TRY(value, types_.CoerceArgument(std::move(value), t::kText));
    return Unsigned(Call("mysql._set_bits", std::move(value),
                         Constant(Value::Text(fmt::format("{}", fmt::join(labels.texts, ","))))));
  }
  // What is no label has become the empty text, whose number is 0.
  labels.texts.emplace_back();
  HELIOS_TRY(value, PlaceOfLabel(std::move(value), labels.texts));
  const auto count = static_cast<int32_t>(labels.texts.size());
  return Apply("%", std::move(value), Constant(Value::Int4(count)));
}

Result<ExprPtr> Converter::Simplify(ExprPtr value, Oid target) const {
  const Oid source = value->type.oid;
  if (IsPlainNumber(target) && IsHexNumber(*value)) {
    const uint64_t number = NumberOfHex(*value);
    if (number <= uint64_t{INT64_MAX}) return Constant(Value::Int8(static_cast<int64_t>(number)));
    return Constant(Value::Bytes({t::kNumeric}, Numeric::FromParts(number, 0).Encode()));
  }
  if (auto labels = IsPlainNumber(target) ? LabelsOf(types_, *value) : std::nullopt) {
    // A derived table has only the text of a variable.
    if (labels->owner != Labels::Owner::kVariable || value->kind != expr::ExprKind::kColumn) {
      return NumberOf(std::move(value), std::move(*labels));
    }
  }
  if (KindOf(*value) == ValueKind::kEnum) {
    if (!IsPlainNumber(target)) return types_.CoerceArgument(std::move(value), t::kText);
    const std::vector<int64_t> keys = types_.lookup()->EnumKeys(source);
    std::vector<std::string> texts;
    texts.reserve(keys.size());
    for (const int64_t key : keys) {
      texts.push_back(types_.lookup()->EnumLabel(source, key).value_or(""));
    }
    return PlaceOfLabel(std::move(value), texts);
  }
  if (source != t::kTimestamptz && source != t::kTime) return value;
  const int digits = DigitsOf(*value);
  const Oid simpler = source == t::kTime ? t::kInterval : t::kTimestamp;
  HELIOS_TRY(value, types_.Cast(std::move(value), {simpler, -1}, location_));
  return WithDigits(std::move(value), digits);
}

Result<ExprPtr> Converter::ToNumber(ExprPtr value, Oid target) const {
  const Oid source = value->type.oid;
  if (target == t::kFloat8) value = Unrounded(std::move(value));
  // The optimizer knows PostgreSQL's own casts.
  if (IsIntegerType(source) || (IsPlainNumber(source) && target == t::kFloat8)) {
    return types_.CoerceArgument(std::move(value), target);
  }
  if (target == t::kInt8) return Call("mysql._integer", std::move(value));
  if (target == t::kFloat8) return Call("mysql._double", std::move(value));
  const int digits = KindOf(*value) == ValueKind::kText ? kUnknownDigits : DigitsOf(*value);
  return WithDigits(Call("mysql._decimal", std::move(value)), digits);
}

Result<ExprPtr> Converter::To(ExprPtr value, Oid target) const {
  HELIOS_TRY(value, Plain(std::move(value)));
  if (value->type.oid == t::kUnknown) {
    // PostgreSQL reads these types from a parameter's text in ways of its own.
    const bool reads_alike = IsPlainNumber(target) || value->kind == expr::ExprKind::kConstant;
    HELIOS_TRY(value, types_.CoerceArgument(std::move(value), reads_alike ? target : t::kText));
  }
  if (ConvertsEachResult(*this, *value, target)) {
    return ConvertEachResult(*this, std::move(value), target);
  }
  if (ZeroFillOf(*value) != 0) {
    if (target == t::kText || target == t::kBytea) value = ZeroFilledText(std::move(value));
    value->declared_type = nullptr;
  }
  if (value->type.oid == target) return value;
  HELIOS_TRY(value, Simplify(std::move(value), target));
  const Oid source = value->type.oid;
  if (source == target) return value;
  if (IsPlainNumber(target)) return ToNumber(std::move(value), target);
  const bool is_text = KindOf(*value) == ValueKind::kText;
  const int digits = DigitsOf(*value);
  switch (target) {
    case t::kText:
      if (is_text) return types_.CoerceArgument(std::move(value), target);
      return Call("mysql._text", std::move(value));
    case t::kBytea:
      return Call("mysql._bytes", std::move(value));
    case t::kDate:
      if (source == t::kTimestamp) return types_.Cast(std::move(value), {target, -1}, location_);
      return Call("mysql._date", std::move(value));
    case t::kTimestamp:
    case t::kTimestamptz: {
      if (source != t::kDate && source != t::kTimestamp) {
        value = Call("mysql._datetime", std::move(value));
      }
      HELIOS_TRY(value, types_.CoerceArgument(std::move(value), target));
      return WithDigits(std::move(value), digits);
    }
    case t::kInterval:
      return WithDigits(Call("mysql._time", std::move(value)), digits);
    case t::kJsonb:
      return Call("mysql._json", std::move(value));
    default:
      HELIOS_CHECK(target == t::kVector);
      if (source == t::kBytea) return Call("mysql._vector", std::move(value));
      HELIOS_TRY(value, To(std::move(value), t::kText));
      return Call("mysql.string_to_vector", std::move(value));
  }
}

Result<ExprPtr> Converter::ToBits(ExprPtr value) const {
  const bool is_of_bits = value->kind == expr::ExprKind::kFunction &&
                          expr::As<expr::FunctionExpr>(*value).function->name == "mysql._unsigned";
  if (is_of_bits) return std::move(value->children[0]);
  HELIOS_TRY(value, Plain(std::move(value)));
  HELIOS_TRY(value, Simplify(std::move(value), t::kInt8));
  if (IsIntegerType(value->type.oid) || value->type.oid == t::kUnknown) {
    return To(std::move(value), t::kInt8);
  }
  return Call("mysql._signed", std::move(value));
}

ExprPtr Converter::Unsigned(ExprPtr bits) const {
  ExprPtr number = Call("mysql._unsigned", std::move(bits));
  number->type = kUnsigned64;
  return number;
}

Result<ExprPtr> Converter::ToDocument(ExprPtr value) const {
  const ValueKind kind = KindOf(*value);
  if (kind == ValueKind::kJson) return To(std::move(value), t::kJsonb);
  if (IsNumeric(kind) || HasDate(kind) || kind == ValueKind::kTime) {
    return Error(ErrorCode::kInvalidJsonText, ErrorReason::kWrongTypeForJson)
        .Message("Invalid data type for JSON data; a JSON string or JSON type is required.");
  }
  HELIOS_TRY(value, To(std::move(value), t::kText));
  return Call("mysql._document", std::move(value));
}

ExprPtr Converter::Call(std::string_view name, Operands arguments) const {
  std::vector<Oid> given;
  given.reserve(arguments.size());
  for (const ExprPtr& argument : arguments) given.push_back(argument->type.oid);
  const expr::ScalarFunction* function = expr::FindFunction(name, given);
  for (const Oid any : {Oid{t::kAny}, Oid{t::kInternal}}) {
    if (function == nullptr) function = expr::FindFunction(name, {&any, 1});
  }
  HELIOS_CHECK(function != nullptr);
  auto call = std::make_unique<expr::FunctionExpr>(function, SqlType{function->result, -1});
  call->location = location_;
  call->children = std::move(arguments);
  return call;
}

ExprPtr Converter::Apply(std::string_view op, ExprPtr left, ExprPtr right) const {
  const auto operators = expr::OperatorsNamed(op);
  const auto found = std::ranges::find_if(operators, [&](const expr::Operator* one) {
    return one->right == right->type.oid &&
           one->left == (left == nullptr ? kInvalidOid : left->type.oid);
  });
  HELIOS_CHECK(found != operators.end());
  auto call = std::make_unique<expr::FunctionExpr>((*found)->function, SqlType{(*found)->result});
  call->operator_name = op;
  call->location = location_;
  if (left != nullptr) call->children.push_back(std::move(left));
  call->children.push_back(std::move(right));
  return call;
}

ExprPtr Converter::Constant(Value value) const {
  auto constant = std::make_unique<expr::ConstantExpr>(std::move(value));
  constant->location = location_;
  return constant;
}

}  // namespace helios::sql::mysql
