// Calls with converted arguments, and those of texts, JSON and vectors that need more.
#include "dialect/mysql/functions/typed_calls.h"

#include <algorithm>
#include <unordered_map>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/rules/float_digits.h"
#include "dialect/mysql/rules/store.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

constexpr uint16_t kMany = TypedCall::kAnyCount;

Status WrongCount(std::string_view name) {
  return Error(ErrorCode::kUndefinedFunction, ErrorReason::kWrongArgumentCount)
      .Message("Incorrect parameter count in the call to native function '{}'", name);
}

bool HasBytes(const Converter& converter, std::span<const ExprPtr> arguments) {
  return std::ranges::any_of(arguments, [&converter](const ExprPtr& argument) {
    return converter.KindOf(*argument) == ValueKind::kBytes || argument->type.oid == t::kBit;
  });
}

Status ConvertAll(const Converter& converter, std::span<ExprPtr> arguments, Oid type) {
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument, converter.To(std::move(argument), type));
  }
  return Status::Ok();
}

// --- texts. One binary string makes the result one.

template <bool kHasSeparator>
Result<ExprPtr> TypedConcat(const Converter& converter, Operands& arguments) {
  const bool has_bytes = HasBytes(converter, arguments);
  HELIOS_TRY(ConvertAll(converter, arguments, has_bytes ? t::kBytea : t::kText));
  const std::string_view name = kHasSeparator ? "concat_ws" : "concat";
  return converter.Call(
      has_bytes ? fmt::format("mysql._{}_bytes", name) : fmt::format("mysql.{}", name),
      std::move(arguments));
}

Result<ExprPtr> TypedLocate(const Converter& converter, Operands& arguments) {
  const std::span<ExprPtr> texts = std::span(arguments).first(2);
  const bool has_bytes = HasBytes(converter, texts);
  HELIOS_TRY(ConvertAll(converter, texts, has_bytes ? t::kBytea : t::kText));
  return converter.Call(has_bytes ? "mysql._locate_exact" : "mysql.locate", std::move(arguments));
}
Result<ExprPtr> TypedInstr(const Converter& converter, Operands& arguments) {
  std::swap(arguments[0], arguments[1]);
  return TypedLocate(converter, arguments);
}

Result<ExprPtr> TypedRegexpLike(const Converter& converter, Operands& arguments) {
  const bool has_bytes = HasBytes(converter, arguments);
  HELIOS_TRY(ConvertAll(converter, arguments, t::kText));
  return converter.Call(has_bytes ? "mysql._regexp_like_exact" : "mysql.regexp_like",
                        std::move(arguments));
}

// The binder gives PostgreSQL's comparison the keys of the collation.
Result<ExprPtr> TypedStrcmp(const Converter& converter, Operands& arguments) {
  const bool has_bytes = HasBytes(converter, arguments);
  HELIOS_TRY(ConvertAll(converter, arguments, has_bytes ? t::kBytea : t::kText));
  ExprPtr order = converter.Call(has_bytes ? "byteacmp" : "bttextcmp", std::move(arguments));
  HELIOS_TRY(order, converter.To(std::move(order), t::kFloat8));
  return converter.Call("mysql.sign", std::move(order));
}

// Texts are compared as texts, unless there is a number among them.
Result<ExprPtr> TypedField(const Converter& converter, Operands& arguments) {
  Oid number = t::kInt8;
  bool has_number = false;
  for (const ExprPtr& argument : arguments) {
    if (converter.KindOf(*argument) == ValueKind::kUnknown) continue;
    has_number |= IsNumeric(converter.KindOf(*argument));
    number = WiderNumber(number, converter.NumberType(*argument));
  }
  const bool has_bytes = HasBytes(converter, arguments);
  const Oid text = has_bytes ? t::kBytea : t::kText;
  HELIOS_TRY(ConvertAll(converter, arguments, has_number ? number : text));
  return converter.Call(has_bytes ? "mysql._field_exact" : "mysql.field", std::move(arguments));
}

// A binary string has no letters.
template <bool kIsUpper>
Result<ExprPtr> TypedCase(const Converter& converter, Operands& arguments) {
  if (converter.KindOf(*arguments[0]) == ValueKind::kBytes) return std::move(arguments[0]);
  return CallClosest(converter, kIsUpper ? "upper" : "lower", arguments);
}

Result<ExprPtr> TypedCharset(const Converter& converter, Operands& arguments) {
  const ValueKind kind = converter.KindOf(*arguments[0]);
  const bool is_text =
      kind == ValueKind::kText || kind == ValueKind::kEnum || kind == ValueKind::kJson;
  return converter.Constant(Value::Text(is_text ? "utf8mb4" : "binary"));
}

// CAST(x AS CHAR(n)), CAST(x AS BINARY(n))
Result<ExprPtr> CastToChar(const Converter& converter, Operands& arguments) {
  // The text of a label has no number.
  if (LabelsOf(converter.types(), *arguments[0]).has_value()) {
    arguments[0] = converter.Call("mysql._text", std::move(arguments[0]));
  }
  if (arguments.size() == 1) return std::move(arguments[0]);
  return CallClosest(converter, "left", arguments);
}
Result<ExprPtr> CastToBinary(const Converter& converter, Operands& arguments) {
  // Unlike x'41', the result is never a number by its bytes.
  if (arguments.size() == 1) return converter.Call("mysql._bytes", std::move(arguments[0]));
  return CallClosest(converter, "fit_bytes", arguments);
}

// --- JSON

Result<ExprPtr> CastToJson(const Converter& converter, Operands& arguments) {
  const ValueKind kind = converter.KindOf(*arguments[0]);
  if (kind == ValueKind::kText || kind == ValueKind::kUnknown) {
    return converter.ToDocument(std::move(arguments[0]));
  }
  return converter.To(std::move(arguments[0]), t::kJsonb);
}

Result<ExprPtr> TypedJsonValid(const Converter& converter, Operands& arguments) {
  const ValueKind kind = converter.KindOf(*arguments[0]);
  if (IsNumeric(kind) || HasDate(kind)) return converter.Constant(Value::Bool(false));
  return CallClosest(converter, "json_valid", arguments);
}

// --- vectors

// The functions of the extension's operators, by which the optimizer finds an index.
Result<ExprPtr> TypedDistance(const Converter& converter, Operands& arguments) {
  const std::string metric = AsciiLower(KnownText(*arguments[2]).value_or(""));
  const std::string_view function = metric == "cosine"      ? "vector.cosine_distance"
                                    : metric == "dot"       ? "vector.inner_product"
                                    : metric == "euclidean" ? "vector.l2_distance"
                                                            : "";
  if (function.empty()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("Incorrect arguments to distance: the metric is 'COSINE', 'DOT' or 'EUCLIDEAN'");
  }
  return converter.Call(function, std::move(arguments[0]), std::move(arguments[1]));
}

// The argument, as its letter has converted it.
Result<ExprPtr> FirstArgument(const Converter&, Operands& arguments) {
  return std::move(arguments[0]);
}

// The value, the name of its column, a Fitting, the type and its modifier.
Result<ExprPtr> StoreInColumn(const Converter& converter, Operands& arguments) {
  const auto number = [&arguments](size_t index) {
    return KnownInteger(*arguments[index]).value_or(0);
  };
  const SqlType type{static_cast<Oid>(number(4)), static_cast<int32_t>(number(5))};
  if (FindType(type.oid) == nullptr &&
      converter.types().lookup()->FindUserType(type.oid) == nullptr)
    return Error(ErrorCode::kUndefinedObject).Message("type {} does not exist", type.oid);
  // Here a number is a label first, and all texts get the number as it is shown.
  const bool is_shown_otherwise =
      ZeroFillOf(*arguments[0]) != 0 || FloatDigitsAmong(*arguments[0]) != kUnknownDigits;
  if (converter.types().IsEnum(type.oid) ||
      (is_shown_otherwise && (IsStringType(type.oid) || type.oid == t::kBytea))) {
    HELIOS_TRY(arguments[0], converter.To(std::move(arguments[0]), t::kText));
  }
  HELIOS_TRY(ExprPtr value,
             Store(converter.types(), std::move(arguments[0]), type,
                   KnownText(*arguments[1]).value_or(""), {number(2) != 0, number(3) != 0}));
  return converter.types().Cast(std::move(value), {type.oid}, -1);
}

constexpr TypedCall kTextCalls[] = {
    {"_as_binary", 1, 2, "bi", CastToBinary},
    {"_as_char", 1, 2, "ti", CastToChar},
    {"_as_json", 1, 1, "?", CastToJson},
    {"_as_json_value", 1, 1, "j", FirstArgument},
    {"_json_matches", 2, 2, "Jt"},
    {"_member_of", 2, 2, "jJ"},
    {"_store", 6, 6, "??????", StoreInColumn},
    {"char", 1, kMany, "*u"},
    {"charset", 1, 1, "?", TypedCharset},
    {"concat", 1, kMany, "*?", TypedConcat<false>},
    {"concat_ws", 2, kMany, "*?", TypedConcat<true>},
    {"distance", 3, 3, "vvt", TypedDistance},
    {"elt", 2, kMany, "i*t"},
    {"export_set", 3, 5, "uttti"},
    {"field", 2, kMany, "*?", TypedField},
    {"instr", 2, 2, "??", TypedInstr},
    {"interval", 2, kMany, "*d"},
    {"json_array", 0, kMany, "*j"},
    {"json_array_append", 3, kMany, "J*tj"},
    {"json_array_insert", 3, kMany, "J*tj"},
    {"json_contains", 2, 3, "JJt"},
    {"json_contains_path", 3, kMany, "J*t"},
    {"json_depth", 1, 1, "J"},
    {"json_extract", 2, kMany, "J*t"},
    {"json_insert", 3, kMany, "J*tj"},
    {"json_keys", 1, 2, "Jt"},
    {"json_length", 1, 2, "Jt"},
    {"json_merge_patch", 2, kMany, "*J"},
    {"json_merge_preserve", 2, kMany, "*J"},
    {"json_object", 0, kMany, "*tj"},
    {"json_overlaps", 2, 2, "JJ"},
    {"json_pretty", 1, 1, "J"},
    {"json_remove", 2, kMany, "J*t"},
    {"json_replace", 3, kMany, "J*tj"},
    {"json_search", 3, kMany, "J*t"},
    {"json_set", 3, kMany, "J*tj"},
    {"json_type", 1, 1, "J"},
    {"json_valid", 1, 1, "?", TypedJsonValid},
    {"locate", 2, 3, "??i", TypedLocate},
    {"lower", 1, 1, "?", TypedCase<false>},
    {"make_set", 2, kMany, "u*t"},
    {"regexp_instr", 2, 6, "ttiiit"},
    {"regexp_like", 2, 3, "???", TypedRegexpLike},
    {"regexp_replace", 3, 6, "tttiit"},
    {"regexp_substr", 2, 5, "ttiit"},
    {"strcmp", 2, 2, "??", TypedStrcmp},
    {"upper", 1, 1, "?", TypedCase<true>},
};

const TypedCall* FindTypedCall(std::string_view name) {
  static const auto calls = [] {
    std::unordered_map<std::string_view, const TypedCall*> all;
    for (const auto family :
         {std::span<const TypedCall>(kTextCalls), TypedNumberCalls(), TypedDateCalls()}) {
      for (const TypedCall& call : family) all.emplace(call.name, &call);
    }
    return all;
  }();
  const auto found = calls.find(name);
  return found == calls.end() ? nullptr : found->second;
}

Result<ExprPtr> ConvertByLetter(const Converter& converter, ExprPtr value, char letter) {
  constexpr std::string_view kLetters = "tbidTjv";
  constexpr Oid kTypes[] = {t::kText,      t::kBytea, t::kInt8,  t::kFloat8,
                            t::kTimestamp, t::kJsonb, t::kVector};
  if (letter == '?') return value;
  if (letter == 'u') return converter.ToBits(std::move(value));
  if (letter == 'J') return converter.ToDocument(std::move(value));
  return converter.To(std::move(value), kTypes[kLetters.find(letter)]);
}

// --- overloads

// The types that lose least of a value first.
std::span<const Oid> PreferredTypes(const Converter& converter, const expr::Expr& value) {
  static constexpr Oid kOfInteger[] = {t::kInt8, t::kInt4, t::kNumeric, t::kFloat8, t::kText};
  static constexpr Oid kOfDecimal[] = {t::kNumeric, t::kFloat8, t::kInt8, t::kText};
  static constexpr Oid kOfDouble[] = {t::kFloat8, t::kNumeric, t::kInt8, t::kText};
  static constexpr Oid kOfText[] = {t::kText, t::kFloat8, t::kNumeric, t::kTimestamp};
  static constexpr Oid kOfBytes[] = {t::kBytea, t::kText, t::kFloat8};
  static constexpr Oid kOfDate[] = {t::kDate, t::kTimestamp, t::kText, t::kInt8};
  static constexpr Oid kOfDateTime[] = {t::kTimestamp, t::kText, t::kNumeric};
  static constexpr Oid kOfTime[] = {t::kInterval, t::kText, t::kTimestamp, t::kNumeric};
  if (value.type.oid == t::kVector) return kOfBytes;
  switch (converter.KindOf(value)) {
    case ValueKind::kInteger:
      return kOfInteger;
    case ValueKind::kDecimal:
      return kOfDecimal;
    case ValueKind::kDouble:
      return kOfDouble;
    case ValueKind::kBytes:
      return kOfBytes;
    case ValueKind::kDate:
      return kOfDate;
    case ValueKind::kDateTime:
      return kOfDateTime;
    case ValueKind::kTime:
      return kOfTime;
    default:
      return kOfText;
  }
}

size_t LossOf(const Converter& converter, const expr::ScalarFunction& function,
              const Operands& arguments) {
  size_t loss = 0;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::span<const Oid> types = PreferredTypes(converter, *arguments[i]);
    const auto place = std::ranges::find(types, function.arguments[i]) - types.begin();
    // A binary string must not become a text only because the other arguments are texts.
    const size_t weight = converter.KindOf(*arguments[i]) == ValueKind::kBytes ? 8 : 1;
    loss += static_cast<size_t>(place) * weight;
  }
  return loss;
}

// Whether Converter::To makes all its arguments, and the session has no part in it.
bool TakesConverted(const expr::ScalarFunction* function) {
  constexpr Oid kTypes[] = {t::kInt4, t::kInt8,  t::kNumeric, t::kFloat8,    t::kText,    t::kBytea,
                            t::kDate, t::kJsonb, t::kVector,  t::kTimestamp, t::kInterval};
  return !function->needs_session && !function->variadic && function->default_count == 0 &&
         std::ranges::all_of(function->arguments, [&kTypes](Oid type) {
           return std::ranges::find(kTypes, type) != std::end(kTypes);
         });
}

std::span<const expr::ScalarFunction* const> OverloadsNamed(std::string_view name) {
  return expr::ScalarFunctionsNamed(fmt::format("mysql.{}", name));
}

}  // namespace

bool IsTypedCall(std::string_view name) {
  if (FindTypedCall(name) != nullptr) return true;
  const auto overloads = OverloadsNamed(name);
  return !overloads.empty() && std::ranges::all_of(overloads, TakesConverted);
}

Result<ExprPtr> CallClosest(const Converter& converter, std::string_view name,
                            Operands& arguments) {
  const expr::ScalarFunction* best = nullptr;
  for (const expr::ScalarFunction* function : OverloadsNamed(name)) {
    if (function->arguments.size() != arguments.size()) continue;
    if (best == nullptr ||
        LossOf(converter, *function, arguments) < LossOf(converter, *best, arguments)) {
      best = function;
    }
  }
  if (best == nullptr) return WrongCount(name);
  for (size_t i = 0; i < arguments.size(); ++i) {
    const Oid type = best->arguments[i];
    ExprPtr& argument = arguments[i];
    if (argument->type.oid == type) continue;
    HELIOS_TRY(argument, converter.To(std::move(argument), type == t::kInt4 ? t::kInt8 : type));
    if (type != t::kInt4) continue;
    HELIOS_TRY(argument, converter.types().Cast(std::move(argument), {type, -1}, -1));
  }
  return converter.Call(best->name, std::move(arguments));
}

Result<ExprPtr> MakeTypedCall(const Converter& converter, std::string_view name,
                              Operands arguments) {
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument, converter.Plain(std::move(argument)));
  }
  const TypedCall* const call = FindTypedCall(name);
  if (call == nullptr) return CallClosest(converter, name, arguments);
  const size_t star = std::min(call->letters.find('*'), call->letters.size());
  const std::string_view repeated = call->letters.substr(std::min(star + 1, call->letters.size()));
  const size_t count = arguments.size();
  if (count < call->least || count > call->most ||
      (!repeated.empty() && (count - star) % repeated.size() != 0)) {
    return WrongCount(name);
  }
  for (size_t i = 0; i < count; ++i) {
    const char letter = i < star ? call->letters[i] : repeated[(i - star) % repeated.size()];
    HELIOS_TRY(arguments[i], ConvertByLetter(converter, std::move(arguments[i]), letter));
  }
  if (call->make != nullptr) return call->make(converter, arguments);
  return converter.Call(fmt::format("mysql.{}", name), std::move(arguments));
}

}  // namespace helios::sql::mysql
