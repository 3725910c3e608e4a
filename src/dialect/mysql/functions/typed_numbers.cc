// Functions of numbers whose results have the type and the digits of their arguments.
#include "common/types/integer_range.h"
#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "dialect/mysql/functions/typed_calls.h"
#include "dialect/mysql/rules/datetime_text.h"
#include "dialect/mysql/rules/float_digits.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

constexpr int64_t kShownDigitsMax = 30;
// A jsonb[] of one element. The modifier tells it from users' arrays, which have none.
constexpr SqlType kWrappedJsonb{3807, 1};

Status MakeNumber(const Converter& converter, ExprPtr* value) {
  const Oid type = converter.NumberType(**value);
  if ((*value)->type.oid == type && ZeroFillOf(**value) == 0) return Status::Ok();
  const int float_digits = FloatDigitsAmong(**value);
  HELIOS_TRY(*value, converter.To(std::move(*value), type));
  *value = WithFloatDigits(std::move(*value), float_digits);
  return Status::Ok();
}

// --- CAST

Result<ExprPtr> ConvertedArgument(const Converter&, Operands& arguments) {
  // The result is signed, also where the argument was not.
  if (RangeOf(arguments[0]->type) == nullptr) return WithoutFloatDigits(std::move(arguments[0]));
  auto plain = std::make_unique<expr::CastExpr>(SqlType{arguments[0]->type.oid, -1},
                                                expr::CastExpr::Method::kBinary, true);
  plain->children.push_back(std::move(arguments[0]));
  return ExprPtr(std::move(plain));
}

// Of an ENUM or SET that is no column, MySQL reads the text.
Result<ExprPtr> CastToSigned(const Converter& converter, Operands& arguments) {
  if (arguments[0]->kind != expr::ExprKind::kColumn) arguments[0]->declared_type = nullptr;
  HELIOS_TRY(arguments[0], converter.ToBits(std::move(arguments[0])));
  return ConvertedArgument(converter, arguments);
}

Result<ExprPtr> CastToUnsigned(const Converter& converter, Operands& arguments) {
  HELIOS_TRY(ExprPtr bits, CastToSigned(converter, arguments));
  return converter.Unsigned(std::move(bits));
}

Result<ExprPtr> CastToFloat(const Converter& converter, Operands& arguments) {
  return converter.types().Cast(std::move(arguments[0]), {t::kFloat4, -1}, -1);
}

// What is too large becomes the largest value.
Result<ExprPtr> CastToDecimal(const Converter& converter, Operands& arguments) {
  const auto precision = static_cast<int32_t>(KnownInteger(*arguments[1]).value_or(0));
  const auto scale = static_cast<int32_t>(KnownInteger(*arguments[2]).value_or(0));
  HELIOS_TRY(NumericTypmod(precision, scale));
  HELIOS_TRY(ExprPtr value, converter.To(Unrounded(std::move(arguments[0])), t::kNumeric));
  for (const bool is_negative : {false, true}) {
    const Numeric last = Numeric::FromDigits(
        is_negative, std::string(static_cast<size_t>(precision), '9'), std::max(scale, 0));
    value = converter.Call(is_negative ? "numeric_larger" : "numeric_smaller", std::move(value),
                           converter.Constant(Value::Bytes({t::kNumeric}, last.Encode())));
  }
  return RoundTo(std::move(value), std::max(scale, 0));
}

// --- bits

bool IsNeverNegative(const expr::Expr& value) {
  const IntegerRange* const range = RangeOf(value.type);
  return KnownInteger(value).value_or(-1) >= 0 || value.type.oid == t::kBool ||
         (range != nullptr && range->first == 0) ||
         (value.type.oid == t::kBit && value.type.typmod > 0 && value.type.typmod < 64);
}

// The result is a BIGINT UNSIGNED. A bigint holds it where its highest bit is surely 0.
template <char kOperator>
Result<ExprPtr> TypedBits(const Converter& converter, Operands& arguments) {
  const auto is_string = [&converter](const ExprPtr& value) {
    return converter.KindOf(*value) == ValueKind::kBytes && KnownValue(*value) == nullptr;
  };
  if (std::ranges::any_of(arguments, is_string)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("an operator of bits over a binary string is not supported");
  }
  const bool is_left_small = IsNeverNegative(*arguments.front());
  const bool is_right_small = IsNeverNegative(*arguments.back());
  const bool fits = kOperator == '&' ? is_left_small || is_right_small
                    : kOperator == '>'
                        ? is_left_small
                        : kOperator != '<' && kOperator != '~' && is_left_small && is_right_small;
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument, converter.ToBits(std::move(argument)));
  }
  constexpr std::string_view kOperators = "&|^~<>";
  constexpr std::string_view kFunctions[] = {"int8and", "int8or",       "int8xor",
                                             "int8not", "mysql._shift", "mysql._shift_back"};
  ExprPtr bits = converter.Call(kFunctions[kOperators.find(kOperator)], std::move(arguments));
  if (!fits) return converter.Unsigned(std::move(bits));
  bits->type = FindIntegerRange("bigint_unsigned")->type;
  return bits;
}

// --- rounding

template <bool kRounds>
Result<ExprPtr> TypedRound(const Converter& converter, Operands& arguments) {
  const std::optional<int64_t> wanted = arguments.size() == 1 ? 0 : KnownInteger(*arguments[1]);
  if (arguments[0]->type == kUnsigned64 && wanted.value_or(-1) >= 0) return std::move(arguments[0]);
  const int own_digits = DigitsOf(*arguments[0]);
  arguments[0] = Unrounded(std::move(arguments[0]));
  HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  HELIOS_TRY(ExprPtr result, CallClosest(converter, kRounds ? "round" : "truncate", arguments));
  // Where the digits differ from row to row, all rows show those of the argument.
  if (!wanted.has_value()) return RoundTo(std::move(result), own_digits);
  return WithDigits(std::move(result),
                    static_cast<int>(std::clamp<int64_t>(*wanted, 0, kShownDigitsMax)));
}

template <bool kIsUp>
Result<ExprPtr> TypedWhole(const Converter& converter, Operands& arguments) {
  arguments[0] = Unrounded(std::move(arguments[0]));
  HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  HELIOS_TRY(ExprPtr result, CallClosest(converter, kIsUp ? "ceil" : "floor", arguments));
  return WithDigits(std::move(result), 0);
}

Result<ExprPtr> TypedAbs(const Converter& converter, Operands& arguments) {
  const int digits = DigitsOf(*arguments[0]);
  const bool is_quotient = IsShownQuotient(*arguments[0]);
  arguments[0] = Unrounded(std::move(arguments[0]));
  HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  const int float_digits = FloatDigitsAmong(*arguments[0]);
  ExprPtr result = converter.Call("mysql.abs", std::move(arguments));
  if (result->type.oid == t::kFloat8) return WithFloatDigits(std::move(result), float_digits);
  return is_quotient ? ShowQuotient(std::move(result), digits)
                     : WithDigits(std::move(result), digits);
}

Result<ExprPtr> TypedMod(const Converter& converter, Operands& arguments) {
  HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  HELIOS_TRY(MakeNumber(converter, &arguments[1]));
  return MakeTypedOperator(converter, "mysql.%", &arguments[0], &arguments[1]);
}

// Unless both are integers, they are divided as decimals.
Result<ExprPtr> TypedDiv(const Converter& converter, Operands& arguments) {
  const bool are_whole = converter.NumberType(*arguments[0]) == t::kInt8 &&
                         converter.NumberType(*arguments[1]) == t::kInt8;
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument,
               converter.To(Unrounded(std::move(argument)), are_whole ? t::kInt8 : t::kNumeric));
  }
  return converter.Call("mysql.div", std::move(arguments));
}

Result<ExprPtr> TypedFormat(const Converter& converter, Operands& arguments) {
  if (arguments.size() == 3 && KnownText(*arguments[2]) != "en_US") {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("FORMAT in another locale than en_US is not supported");
  }
  arguments.resize(2);
  arguments[0] = Unrounded(std::move(arguments[0]));
  HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  return CallClosest(converter, "format", arguments);
}

Result<ExprPtr> TypedHex(const Converter& converter, Operands& arguments) {
  if (IsNumeric(converter.KindOf(*arguments[0]))) {
    HELIOS_TRY(arguments[0], converter.ToBits(std::move(arguments[0])));
  }
  return CallClosest(converter, "hex", arguments);
}

Result<ExprPtr> TypedConv(const Converter& converter, Operands& arguments) {
  // Bits are a number, whatever base the call names.
  if (arguments[0]->type.oid == t::kBit ||
      (arguments[0]->type.oid == t::kBytea && KnownValue(*arguments[0]) != nullptr)) {
    HELIOS_TRY(arguments[0], converter.To(std::move(arguments[0]), t::kNumeric));
    arguments[1] = converter.Constant(Value::Int8(10));
  }
  return CallClosest(converter, "conv", arguments);
}

// BIN and OCT cut a fraction, where HEX rounds.
template <int kBase>
Result<ExprPtr> TypedInBase(const Converter& converter, Operands& arguments) {
  arguments.push_back(converter.Constant(Value::Int8(10)));
  arguments.push_back(converter.Constant(Value::Int8(kBase)));
  return TypedConv(converter, arguments);
}

// A constant seed begins a series, and another one gives the first value of its own.
Result<ExprPtr> TypedRand(const Converter& converter, Operands& arguments) {
  if (arguments.empty()) return converter.Call("random", Operands());
  bool is_constant = true;
  expr::Walk(*arguments[0], [&is_constant](const expr::Expr& part) {
    is_constant &= part.kind != expr::ExprKind::kColumn && part.kind != expr::ExprKind::kSubplan;
    return is_constant;
  });
  auto seed = std::make_unique<expr::CoalesceExpr>(SqlType{t::kInt8, -1});
  seed->children.push_back(std::move(arguments[0]));
  seed->children.push_back(converter.Constant(Value::Int8(0)));
  return converter.Call(is_constant ? "mysql._rand_next" : "mysql._rand_first", std::move(seed));
}

// --- GREATEST and LEAST, which are NULL as soon as one argument is

ExprPtr PickAmong(const Converter& converter, const std::string& function,
                  std::span<ExprPtr> values) {
  if (values.size() == 1) return std::move(values[0]);
  const size_t half = values.size() / 2;
  ExprPtr first = PickAmong(converter, function, values.first(half));
  return converter.Call(function, std::move(first),
                        PickAmong(converter, function, values.subspan(half)));
}

// Beside a date, literals that are dates are compared as such. Returns whether there are any.
Result<bool> ReadLiteralsAsDates(const Converter& converter, Operands& arguments) {
  Oid type = kInvalidOid;
  bool has_literal = false;
  for (const ExprPtr& argument : arguments) {
    const ValueKind kind = converter.KindOf(*argument);
    if (HasDate(kind)) {
      type = kind == ValueKind::kDate && type != t::kTimestamp ? t::kDate : t::kTimestamp;
    } else if (ReadMySqlDateTime(KnownText(*argument).value_or("")).has_value()) {
      has_literal = true;
    } else {
      return false;
    }
  }
  if (type == kInvalidOid || !has_literal) return false;
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument, converter.To(std::move(argument), type));
  }
  return true;
}

template <bool kIsGreatest>
Result<ExprPtr> TypedExtreme(const Converter& converter, Operands& arguments) {
  HELIOS_TRY(const bool had_texts, ReadLiteralsAsDates(converter, arguments));
  HELIOS_TRY(Oid type, converter.types().CommonType(arguments, kIsGreatest ? "GREATEST" : "LEAST"));
  std::string prefix;
  switch (KindOfType(converter.types(), type)) {
    case ValueKind::kInteger:
      std::tie(type, prefix) = std::pair(t::kInt8, "int8");
      break;
    case ValueKind::kDecimal:
      prefix = "numeric_";
      break;
    case ValueKind::kDouble:
      std::tie(type, prefix) = std::pair(t::kFloat8, "float8");
      break;
    case ValueKind::kDate:
      prefix = "date_";
      break;
    case ValueKind::kDateTime:
      std::tie(type, prefix) = std::pair(t::kTimestamp, "timestamp_");
      break;
    case ValueKind::kTime:
      std::tie(type, prefix) = std::pair(t::kInterval, "interval_");
      break;
    default:
      std::tie(type, prefix) = std::pair(t::kText, "text_");
  }
  std::vector<const expr::Expr*> all;
  all.reserve(arguments.size());
  for (const ExprPtr& argument : arguments) all.push_back(argument.get());
  const int float_digits = FloatDigitsAmong(all);
  int digits = 0;
  for (ExprPtr& argument : arguments) {
    digits = MoreDigits(digits, DigitsOf(*argument));
    HELIOS_TRY(argument, converter.To(std::move(argument), type));
  }
  ExprPtr picked = RoundTo(
      PickAmong(converter, prefix + (kIsGreatest ? "larger" : "smaller"), arguments), digits);
  if (had_texts) return converter.To(std::move(picked), t::kText);
  return WithFloatDigits(std::move(picked), float_digits);
}

// --- arguments of aggregates

// For SUM. Integers stay, since PostgreSQL sums the small ones faster.
Result<ExprPtr> Summand(const Converter& converter, Operands& arguments) {
  if (!IsIntegerType(arguments[0]->type.oid) &&
      converter.KindOf(*arguments[0]) != ValueKind::kOther) {
    HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  }
  return std::move(arguments[0]);
}

// For MIN and MAX, which take labels of an ENUM as texts. Stored views call it for all types.
Result<ExprPtr> Orderable(const Converter& converter, Operands& arguments) {
  const ValueKind kind = converter.KindOf(*arguments[0]);
  if (kind == ValueKind::kEnum || kind == ValueKind::kJson || kind == ValueKind::kBytes ||
      kind == ValueKind::kUnknown) {
    return converter.To(std::move(arguments[0]), t::kText);
  }
  return kind == ValueKind::kInteger ? Summand(converter, arguments) : std::move(arguments[0]);
}

// PostgreSQL has no MIN and MAX of JSON, but has them of its arrays.
Result<ExprPtr> ToOrder(const Converter& converter, Operands& arguments) {
  const ValueKind kind = converter.KindOf(*arguments[0]);
  if (kind == ValueKind::kBytes) return std::move(arguments[0]);
  if (kind != ValueKind::kJson) return Orderable(converter, arguments);
  HELIOS_TRY(ExprPtr value, converter.To(std::move(arguments[0]), t::kJsonb));
  const auto array_of = [](ExprPtr element) {
    auto array = std::make_unique<expr::ArrayExpr>(SqlType{kWrappedJsonb.oid}, t::kJsonb);
    array->children.push_back(std::move(element));
    return array;
  };
  static constexpr Oid kArrays[] = {t::kAnyArray, t::kAnyArray};
  auto known =
      std::make_unique<expr::NullIfExpr>(kWrappedJsonb, expr::FindFunction("array_eq", kArrays));
  known->children.push_back(array_of(std::move(value)));
  known->children.push_back(array_of(converter.Constant(Value::Null({t::kJsonb}))));
  return ExprPtr(std::move(known));
}

Result<ExprPtr> FromOrder(const Converter& converter, Operands& arguments) {
  if (arguments[0]->type != kWrappedJsonb) return std::move(arguments[0]);
  auto first = std::make_unique<expr::SubscriptExpr>(SqlType{t::kJsonb});
  first->children.push_back(std::move(arguments[0]));
  first->children.push_back(converter.Constant(Value::Int4(1)));
  return ExprPtr(std::move(first));
}

// For GROUP_CONCAT, which shows bits as their number.
Result<ExprPtr> Listed(const Converter& converter, Operands& arguments) {
  if (arguments[0]->type.oid == t::kBit) HELIOS_TRY(MakeNumber(converter, &arguments[0]));
  return MakeTypedCall(converter, "_as_char", std::move(arguments));
}

constexpr TypedCall kNumberCalls[] = {
    {"_as_bits", 1, 1, "u", ConvertedArgument},
    {"_as_decimal", 3, 3, "???", CastToDecimal},
    {"_as_double", 1, 1, "d", ConvertedArgument},
    {"_as_float", 1, 1, "d", CastToFloat},
    {"_as_signed", 1, 1, "?", CastToSigned},
    {"_as_unsigned", 1, 1, "?", CastToUnsigned},
    {"_bit_and", 2, 2, "??", TypedBits<'&'>},
    {"_bit_not", 1, 1, "?", TypedBits<'~'>},
    {"_bit_or", 2, 2, "??", TypedBits<'|'>},
    {"_bit_xor", 2, 2, "??", TypedBits<'^'>},
    {"_from_order", 1, 1, "?", FromOrder},
    {"_listed", 1, 1, "?", Listed},
    {"_orderable", 1, 1, "?", Orderable},
    {"_shift_left", 2, 2, "??", TypedBits<'<'>},
    {"_shift_right", 2, 2, "??", TypedBits<'>'>},
    {"_summand", 1, 1, "?", Summand},
    {"_to_order", 1, 1, "?", ToOrder},
    {"abs", 1, 1, "?", TypedAbs},
    {"bin", 1, 1, "?", TypedInBase<2>},
    {"bit_count", 1, 1, "u"},
    {"ceil", 1, 1, "?", TypedWhole<true>},
    {"conv", 3, 3, "???", TypedConv},
    {"div", 2, 2, "??", TypedDiv},
    {"floor", 1, 1, "?", TypedWhole<false>},
    {"format", 2, 3, "?it", TypedFormat},
    {"greatest", 2, TypedCall::kAnyCount, "*?", TypedExtreme<true>},
    {"hex", 1, 1, "?", TypedHex},
    {"least", 2, TypedCall::kAnyCount, "*?", TypedExtreme<false>},
    {"mod", 2, 2, "??", TypedMod},
    {"oct", 1, 1, "?", TypedInBase<8>},
    {"rand", 0, 1, "u", TypedRand},
    {"round", 1, 2, "??", TypedRound<true>},
    {"truncate", 2, 2, "??", TypedRound<false>},
};

}  // namespace

std::span<const TypedCall> TypedNumberCalls() { return kNumberCalls; }

}  // namespace helios::sql::mysql
