// Functions of dates and times whose results have the type and the digits of their arguments.
#include "dialect/mysql/functions/typed_calls.h"
#include "dialect/mysql/rules/datetime_text.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

constexpr int kMicrosecondDigits = 6;

// Of a number of seconds: a double and a text may have all.
int DigitsOfSeconds(const Converter& converter, const expr::Expr& seconds) {
  const ValueKind kind = converter.KindOf(seconds);
  return kind == ValueKind::kDouble || kind == ValueKind::kText ? kMicrosecondDigits
                                                                : DigitsOf(seconds);
}

bool HasDateUnit(std::string_view unit) {
  constexpr std::string_view kUnits[] = {"day", "week", "month", "quarter", "year"};
  return std::ranges::find(kUnits, unit.substr(0, unit.find('_'))) != std::end(kUnits);
}
bool HasClockUnit(std::string_view unit) { return !HasDateUnit(unit.substr(unit.find('_') + 1)); }

// --- CAST

// Under NO_ZERO_DATE no text or number becomes the zero date. One that is stored stays.
template <Oid kType>
Result<ExprPtr> CastToTime(const Converter& converter, Operands& arguments) {
  const bool was_date = HasDate(converter.KindOf(*arguments[0]));
  HELIOS_TRY(ExprPtr value, converter.To(std::move(arguments[0]), kType));
  if (kType != t::kInterval && !was_date && Has(converter.modes(), Mode::kNoZeroDate)) {
    const SqlType type = value->type;
    value = converter.Call("mysql._not_zero_date", std::move(value));
    value->type = type;
  }
  if (arguments.size() == 1) return value;
  const int64_t digits = KnownInteger(*arguments[1]).value_or(0);
  return RoundTo(std::move(value), static_cast<int>(std::clamp<int64_t>(digits, 0, 6)));
}

Result<ExprPtr> CastToYear(const Converter& converter, Operands& arguments) {
  const bool has_date = HasDate(converter.KindOf(*arguments[0]));
  return CallClosest(converter, has_date ? "year" : "_year_of", arguments);
}

// --- sums and differences

// `arguments`: the date, the amount and its unit.
template <bool kIsMinus>
Result<ExprPtr> TypedDateSum(const Converter& converter, Operands& arguments) {
  const std::string unit(KnownText(*arguments[2]).value_or(""));
  int digits = DigitsOf(*arguments[0]);
  if (unit.ends_with("microsecond")) digits = kMicrosecondDigits;
  if (unit == "second") digits = MoreDigits(digits, DigitsOfSeconds(converter, *arguments[1]));
  ExprPtr date = std::move(arguments[0]);
  arguments.erase(arguments.begin());
  // 1.5 HOUR_MINUTE has two numbers.
  if (unit.find('_') != std::string::npos) {
    HELIOS_TRY(arguments[0], converter.To(std::move(arguments[0]), t::kText));
  }
  HELIOS_TRY(ExprPtr amount, CallClosest(converter, "make_interval", arguments));
  if (kIsMinus) amount = converter.Apply("-", nullptr, std::move(amount));
  const ValueKind kind = converter.KindOf(*date);
  const Oid type = kind == ValueKind::kDate                                   ? t::kDate
                   : kind == ValueKind::kTime && !HasDateUnit(unit)           ? t::kInterval
                   : kind == ValueKind::kTime || kind == ValueKind::kDateTime ? t::kTimestamp
                                                                              : t::kText;
  HELIOS_TRY(date, converter.To(std::move(date), type));
  const char* const function = HasClockUnit(unit) ? "mysql.add_time" : "mysql.add_days";
  return WithDigits(converter.Call(function, std::move(date), std::move(amount)), digits);
}

// ADDTIME and SUBTIME
template <bool kIsMinus>
Result<ExprPtr> TypedTimeSum(const Converter& converter, Operands& arguments) {
  const int digits = MoreDigits(DigitsOf(*arguments[0]), DigitsOf(*arguments[1]));
  const ValueKind kind = converter.KindOf(*arguments[0]);
  const Oid type = HasDate(kind)              ? t::kTimestamp
                   : kind == ValueKind::kTime ? t::kInterval
                                              : t::kText;
  HELIOS_TRY(ExprPtr first, converter.To(std::move(arguments[0]), type));
  HELIOS_TRY(ExprPtr time, converter.To(std::move(arguments[1]), t::kInterval));
  if (kIsMinus) time = converter.Apply("-", nullptr, std::move(time));
  const char* const function = HasDate(kind) ? "mysql.add_time" : "mysql._addtime";
  return WithDigits(converter.Call(function, std::move(first), std::move(time)), digits);
}

// TIMESTAMP(a), and TIMESTAMP(day, time)
Result<ExprPtr> TypedTimestamp(const Converter& converter, Operands& arguments) {
  if (arguments.size() == 1) return CastToTime<t::kTimestamp>(converter, arguments);
  HELIOS_TRY(arguments[0], converter.To(std::move(arguments[0]), t::kTimestamp));
  return TypedTimeSum<false>(converter, arguments);
}

Result<ExprPtr> TypedTimeDiff(const Converter& converter, Operands& arguments) {
  const int digits = MoreDigits(DigitsOf(*arguments[0]), DigitsOf(*arguments[1]));
  const bool are_dates =
      HasDate(converter.KindOf(*arguments[0])) && HasDate(converter.KindOf(*arguments[1]));
  for (ExprPtr& argument : arguments) {
    HELIOS_TRY(argument, converter.To(std::move(argument), are_dates ? t::kTimestamp : t::kText));
  }
  return WithDigits(converter.Call("mysql.timediff", std::move(arguments)), digits);
}

// --- parts

// A unit within a day is also that of a time, which may have many hours and a sign.
Result<ExprPtr> TypedExtract(const Converter& converter, Operands& arguments) {
  const bool needs_date = HasDateUnit(KnownText(*arguments[0]).value_or("day"));
  HELIOS_TRY(arguments[1],
             converter.To(std::move(arguments[1]), needs_date ? t::kTimestamp : t::kInterval));
  return converter.Call("mysql.extract", std::move(arguments));
}

// The last argument is a number of seconds.
Result<ExprPtr> CallWithSeconds(const Converter& converter, std::string_view name,
                                Operands& arguments) {
  const int digits = DigitsOfSeconds(converter, *arguments.back());
  HELIOS_TRY(ExprPtr result, CallClosest(converter, name, arguments));
  return WithDigits(std::move(result), digits);
}
Result<ExprPtr> TypedSecToTime(const Converter& converter, Operands& arguments) {
  return CallWithSeconds(converter, "sec_to_time", arguments);
}
Result<ExprPtr> TypedMakeTime(const Converter& converter, Operands& arguments) {
  return CallWithSeconds(converter, "maketime", arguments);
}

Result<ExprPtr> TypedFromUnixTime(const Converter& converter, Operands& arguments) {
  ExprPtr format = arguments.size() == 2 ? std::move(arguments[1]) : nullptr;
  arguments.resize(1);
  HELIOS_TRY(ExprPtr time, CallWithSeconds(converter, "from_unixtime", arguments));
  if (format == nullptr) return time;
  return converter.Call("mysql.date_format", std::move(time), std::move(format));
}

Result<ExprPtr> TypedUnixTimestamp(const Converter& converter, Operands& arguments) {
  if (arguments.empty()) {
    ExprPtr seconds = converter.Call("date_part", converter.Constant(Value::Text("epoch")),
                                     converter.Call("statement_timestamp", Operands()));
    return converter.types().Cast(converter.Call("mysql.floor", std::move(seconds)), {t::kInt8},
                                  -1);
  }
  const int digits = DigitsOf(*arguments[0]);
  if (digits <= 0) return converter.Call("mysql.unix_timestamp", std::move(arguments));
  return RoundTo(converter.Call("mysql._unix_timestamp", std::move(arguments)), digits);
}

Result<ExprPtr> TypedConvertZone(const Converter& converter, Operands& arguments) {
  const int digits = DigitsOf(*arguments[0]);
  return WithDigits(converter.Call("mysql.convert_tz", std::move(arguments)), digits);
}

// A constant format says whether the result is a date, a time or both.
Result<ExprPtr> TypedStrToDate(const Converter& converter, Operands& arguments) {
  const std::string format(KnownText(*arguments[1]).value_or("%Y%f"));
  const auto has_one_of = [&format](std::string_view specifiers) {
    for (size_t at = format.find('%'); at < format.size() - 1; at = format.find('%', at + 2)) {
      if (specifiers.find(format[at + 1]) != std::string_view::npos) return true;
    }
    return false;
  };
  const bool has_clock = !format.empty() && has_one_of("fHhIiklprSsT");
  if (!has_clock) {
    return converter.To(converter.Call("mysql.str_to_date", std::move(arguments)), t::kDate);
  }
  const char* const function =
      has_one_of("abcDdejMmUuVvWwXxYy") ? "mysql.str_to_date" : "mysql._str_to_time";
  const int digits = has_one_of("f") ? kMicrosecondDigits : 0;
  return WithDigits(converter.Call(function, std::move(arguments)), digits);
}

constexpr TypedCall kDateCalls[] = {
    {"_as_datetime", 2, 2, "??", CastToTime<t::kTimestamp>},
    {"_as_time", 2, 2, "??", CastToTime<t::kInterval>},
    {"_as_year", 1, 1, "?", CastToYear},
    {"_date_add", 3, 3, "??t", TypedDateSum<false>},
    {"_date_sub", 3, 3, "??t", TypedDateSum<true>},
    {"addtime", 2, 2, "??", TypedTimeSum<false>},
    {"convert_tz", 3, 3, "Ttt", TypedConvertZone},
    {"date", 1, 1, "?", CastToTime<t::kDate>},
    {"extract", 2, 2, "t?", TypedExtract},
    {"from_unixtime", 1, 2, "?t", TypedFromUnixTime},
    {"maketime", 3, 3, "ii?", TypedMakeTime},
    {"sec_to_time", 1, 1, "?", TypedSecToTime},
    {"str_to_date", 2, 2, "tt", TypedStrToDate},
    {"subtime", 2, 2, "??", TypedTimeSum<true>},
    {"time", 1, 1, "?", CastToTime<t::kInterval>},
    {"timediff", 2, 2, "??", TypedTimeDiff},
    {"timestamp", 1, 2, "??", TypedTimestamp},
    {"unix_timestamp", 0, 1, "T", TypedUnixTimestamp},
};

}  // namespace

std::span<const TypedCall> TypedDateCalls() { return kDateCalls; }

}  // namespace helios::sql::mysql
