// Arithmetic and comparisons of values of any two types.
#include <charconv>
#include <cmath>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/expr/evaluator.h"
#include "common/types/datetime/zone.h"
#include "common/types/integer_range.h"
#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "common/types/text.h"
#include "dialect/mysql/functions/typed_calls.h"
#include "dialect/mysql/rules/datetime_text.h"
#include "dialect/mysql/rules/float_digits.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

constexpr int kMoreDigitsOfQuotients = 4;  // div_precision_increment

Status ConvertBoth(const Converter& converter, Oid type, ExprPtr* left, ExprPtr* right) {
  HELIOS_TRY(*left, converter.To(std::move(*left), type));
  HELIOS_TRY(*right, converter.To(std::move(*right), type));
  return Status::Ok();
}

// --- arithmetic

bool IsUnsignedValue(const expr::Expr& value) {
  const IntegerRange* const range = RangeOf(value.type);
  return value.type == kUnsigned64 || (range != nullptr && range->name.ends_with("_unsigned"));
}

// What has no type takes that of the other operand.
Oid TypeOfArithmetic(const Converter& converter, const expr::Expr& left, const expr::Expr& right) {
  const bool has_left = converter.KindOf(left) != ValueKind::kUnknown;
  const bool has_right = converter.KindOf(right) != ValueKind::kUnknown;
  return WiderNumber(converter.NumberType(has_left ? left : right),
                     converter.NumberType(has_right ? right : left));
}

Result<ExprPtr> MakeNegation(const Converter& converter, ExprPtr value) {
  const Oid type = converter.NumberType(*value);
  const int digits = DigitsOf(*value);
  const int float_digits = FloatDigitsAmong(*value);
  const bool is_quotient = IsShownQuotient(*value);
  HELIOS_TRY(value, converter.To(Unrounded(std::move(value)), type));
  value = converter.Apply("-", nullptr, std::move(value));
  if (type == t::kFloat8) return WithFloatDigits(std::move(value), float_digits);
  return is_quotient ? ShowQuotient(std::move(value), digits)
                     : WithDigits(std::move(value), digits);
}

Result<ExprPtr> MakeQuotient(const Converter& converter, ExprPtr left, ExprPtr right) {
  const Oid type = WiderNumber(TypeOfArithmetic(converter, *left, *right), t::kNumeric);
  const int digits = DigitsOf(*left);
  int float_digits = FloatDigitsAmong(*left, *right);
  if (float_digits != kUnknownDigits) float_digits += kMoreDigitsOfQuotients;
  if (digits != kUnknownDigits) left = Unrounded(std::move(left));
  right = Unrounded(std::move(right));
  HELIOS_TRY(ConvertBoth(converter, type, &left, &right));
  if (type == t::kFloat8 || digits == kUnknownDigits) {
    return WithFloatDigits(converter.Call("mysql.divide", std::move(left), std::move(right)),
                           float_digits);
  }
  return ShowQuotient(converter.Call("mysql._quotient", std::move(left), std::move(right)),
                      digits + kMoreDigitsOfQuotients);
}

Result<ExprPtr> MakeArithmetic(const Converter& converter, std::string_view op, ExprPtr left,
                               ExprPtr right) {
  const Oid type = TypeOfArithmetic(converter, *left, *right);
  int digits = MoreDigits(DigitsOf(*left), DigitsOf(*right));
  if (op == "*" && digits != kUnknownDigits) digits = DigitsOf(*left) + DigitsOf(*right);
  const int float_digits = FloatDigitsAmong(*left, *right);
  const bool has_quotient = IsShownQuotient(*left) || IsShownQuotient(*right);
  const auto is_whole = [&converter](const expr::Expr& value) {
    return converter.KindOf(value) == ValueKind::kInteger || IsUnsignedValue(value);
  };
  const bool is_unsigned = op == "-" && is_whole(*left) && is_whole(*right) &&
                           (IsUnsignedValue(*left) || IsUnsignedValue(*right)) &&
                           !Has(converter.modes(), Mode::kNoUnsignedSubtraction);
  left = Unrounded(std::move(left));
  right = Unrounded(std::move(right));
  HELIOS_TRY(ConvertBoth(converter, type, &left, &right));
  ExprPtr result = op == "mysql.%" ? converter.Call("mysql.mod", std::move(left), std::move(right))
                                   : converter.Apply(op, std::move(left), std::move(right));
  if (is_unsigned) result = converter.Call("mysql._not_negative", std::move(result));
  if (has_quotient && type == t::kNumeric) return ShowQuotient(std::move(result), digits);
  if (type == t::kFloat8) return WithFloatDigits(std::move(result), float_digits);
  return WithDigits(std::move(result), digits);
}

// --- comparisons

// Whole numbers and fractions keep all their digits, and so the column keeps its type.
std::optional<Value> ExactNumberOf(std::string_view text) {
  text = TrimSpaces(text);
  int64_t whole = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, whole);
  const bool has_more =
      read.ptr != end && std::string_view("+-.eE").find(*read.ptr) != std::string_view::npos;
  if (read.ec != std::errc::result_out_of_range && !has_more) {
    return whole == static_cast<int32_t>(whole) ? Value::Int4(static_cast<int32_t>(whole))
                                                : Value::Int8(whole);
  }
  if (text.find_first_not_of("+-.0123456789") != std::string_view::npos) return std::nullopt;
  const Result<Numeric> number = Numeric::Parse(text);
  if (!number.ok()) return std::nullopt;
  return Value::Bytes({t::kNumeric}, number->Encode());
}

Status CompareAsNumbers(const Converter& converter, ExprPtr* number, ExprPtr* other) {
  const Oid type = (*number)->type.oid;
  if (const auto text = KnownText(**other); text.has_value() && type != t::kFloat8) {
    if (auto exact = ExactNumberOf(*text)) *other = converter.Constant(std::move(*exact));
  }
  const std::optional<int64_t> whole = KnownInteger(**other);
  const IntegerRange* const range = RangeOf((*number)->type);
  const bool is_column = (*number)->kind == expr::ExprKind::kColumn;
  if (is_column && range != nullptr && range->name == "year" && whole.has_value() && *whole > 0 &&
      *whole < 100) {
    *other = converter.Constant(Value::Int4(static_cast<int32_t>(YearOfTwoDigits(*whole))));
  } else if (type == t::kBool && (whole == 0 || whole == 1)) {
    *other = converter.Constant(Value::Bool(whole == 1));
  } else if (type != t::kBool && (*other)->type.oid == t::kBool && KnownValue(**other) != nullptr) {
    *other = converter.Constant(Value::Int4(KnownValue(**other)->As<uint8_t>()));
  }
  const auto is_plain = [&converter](const expr::Expr& value) {
    return converter.types().Category(value.type.oid) == TypeCategory::kNumeric;
  };
  if ((type == t::kBool && (*other)->type.oid == type) ||
      (is_plain(**number) && is_plain(**other))) {
    return Status::Ok();
  }
  return ConvertBoth(converter, TypeOfArithmetic(converter, **number, **other), number, other);
}

// A FLOAT(5,1) of 2.1 is equal to 2.1, and three times a DOUBLE(5,1) of 1.1 is equal to 3.3.
Status RoundFloats(const Converter& converter, ExprPtr* left, ExprPtr* right) {
  const int digits = FloatDigitsAmong(**left, **right);
  for (ExprPtr* const side : {left, right}) {
    const SqlType type = (*side)->type;
    if (HasComputedDigits(type) && digits != kUnknownDigits) {
      HELIOS_TRY(*side, converter.To(WithoutFloatDigits(std::move(*side)), t::kFloat8));
      const SqlType rounded = WithFloatDigits(SqlType{t::kFloat8}, digits);
      HELIOS_TRY(*side, converter.types().Cast(std::move(*side), rounded, -1));
    } else if (type.oid == t::kFloat4 && FloatDigitsOf(type).has_value()) {
      HELIOS_TRY(*side, converter.types().Cast(std::move(*side), {t::kFloat8, type.typmod}, -1));
    }
  }
  return Status::Ok();
}

// Nothing: the number is no date.
std::optional<int64_t> DateTimeOfNumber(const Converter& converter, const expr::Expr& number) {
  expr::EvalContext context;
  const Result<Value> value =
      expr::EvaluateConstant(*converter.Call("mysql._datetime", number.Clone()), context);
  if (!value.ok() || value->is_null()) return std::nullopt;
  return value->As<int64_t>();
}

Status CompareAsDays(const Converter& converter, ExprPtr* day, ExprPtr* other) {
  const Oid type = (*day)->type.oid;
  const ValueKind kind = converter.KindOf(**other);
  if (HasDate(kind)) return Status::Ok();
  std::optional<int64_t> known;
  if (const auto text = KnownText(**other)) {
    const auto read = ReadMySqlDateTime(*text, MySqlReading::kBeginning);
    if (!read.has_value()) {
      return Error(ErrorCode::kDataException, ErrorReason::kInvalidDatetimeLiteral)
          .Message("Incorrect {} value: '{}'", type == t::kDate ? "DATE" : "DATETIME", *text)
          .Position(binder::PositionOf((*other)->location));
    }
    known = read->timestamp;
  } else if (IsNumeric(kind)) {
    if (KnownValue(**other) != nullptr) known = DateTimeOfNumber(converter, **other);
    if (!known.has_value()) return CompareAsNumbers(converter, day, other);
  }
  if (!known.has_value()) {
    HELIOS_TRY(*other, converter.To(std::move(*other), type == t::kDate ? t::kTimestamp : type));
  } else if (type == t::kDate && (!IsFiniteTimestamp(*known) || TimeOfTimestamp(*known) == 0)) {
    *other = converter.Constant(Value::Fixed({t::kDate}, DateFromTimestamp(*known)));
  } else if (type == t::kTimestamptz) {
    const TimeZone* const zone = converter.types().format().zone;
    HELIOS_TRY(const int64_t utc,
               TimestamptzFromTimestamp(*known, zone == nullptr ? TimeZone::Utc() : *zone));
    *other = converter.Constant(Value::Fixed({t::kTimestamptz}, utc));
  } else {
    *other = converter.Constant(Value::Fixed({t::kTimestamp}, *known));
  }
  return Status::Ok();
}

// Labels are compared as texts. One that the type has is equal to just that value.
Status CompareAsLabels(const Converter& converter, bool is_equality, ExprPtr* label,
                       ExprPtr* other) {
  const Oid type = (*label)->type.oid;
  binder::TypeRules& types = converter.types();
  if (is_equality && (*other)->type.oid == type) return Status::Ok();
  if (const auto text = KnownText(**other); text.has_value() && is_equality) {
    for (const int64_t key : types.lookup()->EnumKeys(type)) {
      std::string own = types.lookup()->EnumLabel(type, key).value_or("");
      const bool is_exact = types.lookup()->EnumKey(type, *text).has_value();
      if (is_exact ? own != *text : !EqualsIgnoringCase(own, *text)) continue;
      ExprPtr literal = converter.Constant(Value::Bytes({t::kUnknown}, std::move(own)));
      HELIOS_TRY(*other, types.CoerceArgument(std::move(literal), type));
      return Status::Ok();
    }
  }
  return ConvertBoth(converter, t::kText, label, other);
}

// A UUID or an address, as users of PostgreSQL have them.
Status CompareAsOther(const Converter& converter, ExprPtr* value, ExprPtr* other) {
  if (converter.KindOf(**other) != ValueKind::kText) return Status::Ok();
  if (KnownValue(**other) == nullptr) return ConvertBoth(converter, t::kText, value, other);
  HELIOS_TRY(*other, converter.types().Cast(std::move(*other), {(*value)->type.oid, -1}, -1));
  return Status::Ok();
}

// Of two kinds, the one with the higher rank says how values are compared.
int RankOf(ValueKind kind) {
  using enum ValueKind;
  constexpr ValueKind kRising[] = {kUnknown, kText, kEnum, kBytes,    kInteger, kDecimal,
                                   kDouble,  kTime, kDate, kDateTime, kJson,    kOther};
  return static_cast<int>(std::ranges::find(kRising, kind) - std::begin(kRising));
}

// Whether PostgreSQL reads a parameter's text as this type in the way that MySQL would.
bool TakesParameter(const expr::Expr& value, ValueKind kind) {
  const Oid type = value.type.oid;
  return IsIntegerType(type) || type == t::kNumeric || type == t::kFloat8 || type == t::kBool ||
         kind == ValueKind::kText || kind == ValueKind::kDateTime || kind == ValueKind::kOther ||
         kind == ValueKind::kUnknown;
}

}  // namespace

Result<ExprPtr> MakeTypedOperator(const Converter& converter, std::string_view name, ExprPtr* left,
                                  ExprPtr* right) {
  const auto has = [&](ValueKind kind) {
    return converter.KindOf(**right) == kind ||
           (left != nullptr && converter.KindOf(**left) == kind);
  };
  if (left != nullptr && (name == "~~" || name == "!~~")) {
    HELIOS_TRY(ConvertBoth(converter, has(ValueKind::kBytes) ? t::kBytea : t::kText, left, right));
    if (!has(ValueKind::kBytes)) return ExprPtr();
    ExprPtr fits = converter.Call("mysql._like_bytes", std::move(*left), std::move(*right));
    if (name == "~~") return fits;
    auto negation = std::make_unique<expr::NotExpr>();
    negation->children.push_back(std::move(fits));
    return ExprPtr(std::move(negation));
  }
  const bool is_sign = name == "+" || name == "-";
  const bool is_infix = is_sign || name == "*" || name == "mysql./" || name == "mysql.%";
  if (has(ValueKind::kOther) || !(left == nullptr ? is_sign : is_infix)) return ExprPtr();
  HELIOS_TRY(*right, converter.Plain(std::move(*right)));
  if (left == nullptr) {
    if (name == "+") return std::move(*right);
    return MakeNegation(converter, std::move(*right));
  }
  HELIOS_TRY(*left, converter.Plain(std::move(*left)));
  if (name == "mysql./") return MakeQuotient(converter, std::move(*left), std::move(*right));
  return MakeArithmetic(converter, name, std::move(*left), std::move(*right));
}

Status MakeComparable(const Converter& converter, bool is_equality, ExprPtr* left, ExprPtr* right) {
  const int order = RankOf(converter.KindOf(**left)) - RankOf(converter.KindOf(**right));
  if (order < 0 || (order == 0 && KnownValue(**left) != nullptr)) std::swap(left, right);
  const ValueKind kind = converter.KindOf(**left);
  if (converter.KindOf(**right) == ValueKind::kUnknown) {
    if ((*right)->kind != expr::ExprKind::kParameter || TakesParameter(**left, kind)) {
      return Status::Ok();
    }
    HELIOS_TRY(*right, converter.To(std::move(*right), t::kText));
  }
  HELIOS_TRY(*left, converter.Plain(std::move(*left)));
  HELIOS_TRY(*right, converter.Plain(std::move(*right)));
  switch (kind) {
    case ValueKind::kUnknown:
      return Status::Ok();
    case ValueKind::kText:
      // PostgreSQL would make a CHAR of the VARCHAR, and so drop its blanks at the end.
      if ((*left)->type.oid == t::kBpchar) std::swap(left, right);
      if ((*left)->type.oid != t::kVarchar || (*right)->type.oid != t::kBpchar) return Status::Ok();
      return ConvertBoth(converter, t::kText, left, right);
    case ValueKind::kEnum:
      return CompareAsLabels(converter, is_equality, left, right);
    case ValueKind::kBytes:
      return ConvertBoth(converter, t::kBytea, left, right);
    case ValueKind::kTime:
      if ((*left)->type.oid == (*right)->type.oid) return Status::Ok();
      if (!IsNumeric(converter.KindOf(**right))) {
        return ConvertBoth(converter, t::kInterval, left, right);
      }
      return CompareAsNumbers(converter, left, right);
    case ValueKind::kDate:
    case ValueKind::kDateTime:
      return CompareAsDays(converter, left, right);
    case ValueKind::kJson:
      return ConvertBoth(converter, t::kJsonb, left, right);
    case ValueKind::kOther:
      return CompareAsOther(converter, left, right);
    default:
      HELIOS_TRY(RoundFloats(converter, left, right));
      return CompareAsNumbers(converter, left, right);
  }
}

}  // namespace helios::sql::mysql
