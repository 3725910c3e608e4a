// MySQL's numbers: conversions that take what they can read, and arithmetic that answers NULL where
// PostgreSQL has an error.

#include <charconv>
#include <cmath>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/expr/kernel/families.h"
#include "common/types/datetime/datetime.h"
#include "common/types/type.h"
#include "dialect/mysql/functions/kernels/families.h"

namespace helios::expr {
namespace {

constexpr int32_t kMoreDigitsOfQuotients = 4;  // div_precision_increment
constexpr int32_t kScaleMax = 30;

// --- conversions

// The number that the text begins with; 0: there is none.
double ToDouble(std::string_view text) { return LeadingNumber(text); }

Result<double> ToStrictDouble(std::string_view text) {
  const std::string_view number = LeadingNumberText(text);
  const size_t end = number.empty() ? 0 : text.find(number) + number.size();
  if (text.find_first_not_of(' ', end) == std::string_view::npos) return LeadingNumber(text);
  return Error(ErrorCode::kDataException).Message("Truncated incorrect DOUBLE value: '{}'", text);
}

// What stands behind the digits does not count: '1.9' is 1.
int64_t ToInt8(std::string_view text) {
  return static_cast<int64_t>(std::clamp<__int128>(LeadingWholeNumber(text), INT64_MIN, INT64_MAX));
}

Result<Numeric> ToNumeric(std::string_view text) {
  const std::string_view number = LeadingNumberText(text);
  if (number.empty()) return Numeric::FromInt64(0);
  return Numeric::Parse(number);
}

int64_t BoolToInt8(bool value) { return value ? 1 : 0; }
std::string_view BoolToText(bool value) { return value ? "1" : "0"; }

// x'41' + 0: the first byte is the highest.
Result<int64_t> BytesToInt8(std::string_view bytes) {
  uint64_t value = 0;
  while (bytes.starts_with('\0')) bytes.remove_prefix(1);
  if (bytes.size() > sizeof(value)) return OutOfRange("BIGINT");
  for (const char c : bytes) value = value << 8 | static_cast<uint8_t>(c);
  if (value > static_cast<uint64_t>(INT64_MAX)) return OutOfRange("BIGINT");
  return static_cast<int64_t>(value);
}

// 2024-01-31 is 20240131.
std::optional<int64_t> DateToInt8(int32_t date) {
  if (!IsFiniteDate(date)) return std::nullopt;
  const CivilTime civil = CivilFromDays(date);
  return int64_t{civil.year} * 10000 + civil.month * 100 + civil.day;
}

int64_t ClockNumber(int64_t time_us) {
  const int64_t seconds = time_us / 1000000;
  return seconds / 3600 * 10000 + seconds / 60 % 60 * 100 + seconds % 60;
}
int64_t TimeToInt8(int64_t time_us) { return ClockNumber(time_us); }

std::optional<int64_t> TimestampToInt8(int64_t timestamp) {
  if (!IsFiniteTimestamp(timestamp)) return std::nullopt;
  const int64_t day_us = 86400ll * 1000000;
  const int64_t time_us = ((timestamp % day_us) + day_us) % day_us;
  const auto date = DateToInt8(static_cast<int32_t>((timestamp - time_us) / day_us));
  if (!date.has_value()) return std::nullopt;
  return *date * 1000000 + ClockNumber(time_us);
}

// --- division

// MySQL keeps decimals in groups of nine digits. A quotient fills its last group, and further
// arithmetic sees these digits too: 1 / 3 * 3 is 1.0000.
Result<std::optional<Numeric>> Quotient(const Numeric& left, const Numeric& right) {
  if (right.is_zero()) return std::optional<Numeric>();
  constexpr int32_t kGroup = 9, kDigitsMax = 81;
  const auto filled = [](int32_t digits) { return (digits + kGroup - 1) / kGroup * kGroup; };
  const int32_t scale =
      std::min(std::max(filled(left.scale()) + filled(right.scale()),
                        filled(left.scale() + right.scale() + kMoreDigitsOfQuotients)),
               kDigitsMax);
  const Numeric step = Numeric::FromParts(1, scale);
  HELIOS_TRY(const Numeric divisor, Numeric::Multiply(right, step));
  HELIOS_TRY(const Numeric steps, Numeric::DivideTruncated(left, divisor));
  HELIOS_TRY(Numeric quotient, Numeric::Multiply(steps, step));
  return std::optional<Numeric>(std::move(quotient));
}
Result<std::optional<Numeric>> Divide(const Numeric& left, const Numeric& right) {
  HELIOS_TRY(const std::optional<Numeric> quotient, Quotient(left, right));
  if (!quotient.has_value()) return quotient;
  return std::optional<Numeric>(
      quotient->Round(std::min(left.scale() + kMoreDigitsOfQuotients, kScaleMax)));
}
std::optional<double> DivideDoubles(double left, double right) {
  if (right == 0) return std::nullopt;
  return left / right;
}

std::optional<int64_t> ModuloInt8(int64_t left, int64_t right) {
  if (right == 0) return std::nullopt;
  return right == -1 ? 0 : left % right;  // INT64_MIN % -1 would trap.
}
Result<std::optional<Numeric>> Modulo(const Numeric& left, const Numeric& right) {
  if (right.is_zero()) return std::optional<Numeric>();
  HELIOS_TRY(Numeric rest, Numeric::Modulo(left, right));
  return std::optional<Numeric>(std::move(rest));
}
std::optional<double> ModuloDoubles(double left, double right) {
  if (right == 0) return std::nullopt;
  return std::fmod(left, right);
}

Result<std::optional<int64_t>> DivInt8(int64_t left, int64_t right) {
  if (right == 0) return std::optional<int64_t>();
  if (right == -1 && left == INT64_MIN) return OutOfRange("BIGINT");
  return std::optional<int64_t>(left / right);
}
Result<std::optional<int64_t>> Div(const Numeric& left, const Numeric& right) {
  if (right.is_zero()) return std::optional<int64_t>();
  HELIOS_TRY(const Numeric quotient, Numeric::DivideTruncated(left, right));
  const Result<int64_t> whole = quotient.ToInt64();
  if (!whole.ok()) return OutOfRange("BIGINT");
  return std::optional<int64_t>(*whole);
}

// In a write, the modes may make an error of a division by zero.
template <typename T>
Result<T> Divisor(const T& value) {
  if (value == T()) return Error(ErrorCode::kDivisionByZero).Message("division by zero");
  return value;
}

// A difference with an unsigned operand is unsigned.
Result<int64_t> NotNegative(int64_t value) {
  if (value < 0) return OutOfRange("BIGINT UNSIGNED");
  return value;
}
Result<Numeric> NotNegativeNumeric(const Numeric& value) {
  if (value.Sign() < 0) return OutOfRange("BIGINT UNSIGNED");
  return value;
}

template <bool kIsLeft>
int64_t Shift(int64_t value, int64_t count) {
  if (count < 0 || count >= 64) return 0;
  const auto bits = static_cast<uint64_t>(value);
  return static_cast<int64_t>(kIsLeft ? bits << count : bits >> count);
}

// RAND(seed) is MySQL's own series, on which programs count that page through a shuffled order.
struct RandomSeries {
  static constexpr uint64_t kModulus = 0x3fffffff;

  double Next() {
    first = (first * 3 + second) % kModulus;
    second = (first + second + 33) % kModulus;
    return static_cast<double>(first) / kModulus;
  }
  void Begin(int64_t seed) {
    const auto low = static_cast<uint32_t>(seed);
    first = static_cast<uint32_t>(low * 0x10001u + 55555555u) % kModulus;
    second = static_cast<uint32_t>(low * 0x10000001u) % kModulus;
    has_begun = true;
  }

  uint64_t first = 0, second = 0;
  bool has_begun = false;
};
double NextOfSeries(FunctionCall& call, int64_t seed) {
  auto& series = CallState<RandomSeries>(call);
  if (!series.has_begun) series.Begin(seed);
  return series.Next();
}
double FirstOfSeries(int64_t seed) {
  RandomSeries series;
  series.Begin(seed);
  return series.Next();
}

// --- functions that have no value for some numbers

template <double (*kFunction)(double)>
std::optional<double> OrNull(double value) {
  const double result = kFunction(value);
  if (!std::isfinite(result)) return std::nullopt;
  return result;
}
std::optional<double> LogOf(double base, double value) {
  if (base <= 0 || base == 1 || value <= 0) return std::nullopt;
  return std::log(value) / std::log(base);
}
Result<double> Power(double base, double exponent) {
  const double result = std::pow(base, exponent);
  if (!std::isfinite(result)) return OutOfRange("DOUBLE");
  return result;
}
Result<double> Exponential(double value) {
  const double result = std::exp(value);
  if (!std::isfinite(result)) return OutOfRange("DOUBLE");
  return result;
}
int64_t SignOf(double value) { return value < 0 ? -1 : value > 0 ? 1 : 0; }
double Atan2(double y, double x) { return std::atan2(y, x); }
Result<double> Cotangent(double value) {
  const double tangent = std::tan(value);
  if (tangent == 0) return OutOfRange("DOUBLE");
  return 1 / tangent;
}

// --- rounding

int64_t Same(int64_t value) { return value; }
Numeric CeilNumeric(const Numeric& value) { return value.Ceil(); }
Numeric FloorNumeric(const Numeric& value) { return value.Floor(); }
double CeilDouble(double value) { return std::ceil(value); }
double FloorDouble(double value) { return std::floor(value); }

int32_t ToDigits(int64_t digits) {
  return static_cast<int32_t>(std::clamp<int64_t>(digits, -kScaleMax, kScaleMax));
}
Result<int64_t> RoundInt8(int64_t value, int64_t digits) {
  if (digits >= 0) return value;
  return Numeric::FromInt64(value).Round(ToDigits(digits)).ToInt64();
}
Numeric RoundNumeric(const Numeric& value, int64_t digits) { return value.Round(ToDigits(digits)); }
Numeric RoundNumericToWhole(const Numeric& value) { return value.Round(0); }
double RoundDoubleToWhole(double value) { return std::rint(value); }
template <double (*kToWhole)(double)>
double WithDigits(double value, int64_t digits) {
  const double factor = std::pow(10, std::abs(ToDigits(digits)));
  const double result =
      digits < 0 ? kToWhole(value / factor) * factor : kToWhole(value * factor) / factor;
  return std::isfinite(result) ? result : value;
}
Result<int64_t> TruncateInt8(int64_t value, int64_t digits) {
  if (digits >= 0) return value;
  return Numeric::FromInt64(value).Truncate(ToDigits(digits)).ToInt64();
}
Numeric TruncateNumeric(const Numeric& value, int64_t digits) {
  return value.Truncate(ToDigits(digits));
}

// --- other bases

std::string ToBase(uint64_t value, int base) {
  char digits[64];
  const auto end = std::to_chars(digits, digits + sizeof(digits), value, base).ptr;
  return AsciiUpper(std::string_view(digits, static_cast<size_t>(end - digits)));
}
std::string InHex(int64_t value) { return ToBase(static_cast<uint64_t>(value), 16); }

// A negative base asks for a sign.
std::optional<std::string> Conv(std::string_view text, int64_t from, int64_t to) {
  constexpr int64_t kBaseMin = 2, kBaseMax = 36;
  const auto is_base = [](int64_t base) {
    return base >= -kBaseMax && base <= kBaseMax && std::abs(base) >= kBaseMin;
  };
  if (text.empty() || !is_base(from) || !is_base(to)) return std::nullopt;
  while (!text.empty() && IsBlank(text[0])) text.remove_prefix(1);
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  uint64_t value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value,
                                    static_cast<int>(std::abs(from)));
  if (read.ec == std::errc::result_out_of_range) value = UINT64_MAX;
  if (is_negative) value = 0 - value;
  const auto as_signed = static_cast<int64_t>(value);
  if (to < 0 && as_signed < 0) return "-" + ToBase(0 - value, static_cast<int>(-to));
  return ToBase(value, static_cast<int>(std::abs(to)));
}

int64_t BitCount(int64_t value) { return std::popcount(static_cast<uint64_t>(value)); }

// FORMAT(12345.678, 2): commas between thousands.
std::string FormatNumber(const Numeric& value, int64_t digits) {
  std::string text = value.Round(std::max(0, ToDigits(digits))).ToString();
  const size_t begin = text.starts_with('-') ? 1 : 0;
  size_t at = std::min(text.find('.'), text.size());
  while (at > begin + 3) {
    at -= 3;
    text.insert(at, 1, ',');
  }
  return text;
}
std::string FormatDouble(double value, int64_t digits) {
  const double rounded = WithDigits<std::rint>(value, std::max<int64_t>(digits, 0));
  return FormatNumber(Numeric::FromDouble(rounded), digits);
}

constexpr KernelEntry kEntries[] = {
    {"mysql_to_double", Map<ToDouble>},
    {"mysql_strict_double", Map<ToStrictDouble>},
    {"mysql_to_int8", Map<ToInt8>},
    {"mysql_to_numeric", Map<ToNumeric>},
    {"mysql_bool_int8", Map<BoolToInt8>},
    {"mysql_bool_text", Map<BoolToText>},
    {"mysql_bytes_int8", Map<BytesToInt8>},
    {"mysql_date_int8", Map<DateToInt8>},
    {"mysql_time_int8", Map<TimeToInt8>},
    {"mysql_timestamp_int8", Map<TimestampToInt8>},
    {"mysql_divide", Map<Divide>},
    {"mysql_divide_double", Map<DivideDoubles>},
    {"mysql_mod_int8", Map<ModuloInt8>},
    {"mysql_mod", Map<Modulo>},
    {"mysql_mod_double", Map<ModuloDoubles>},
    {"mysql_div_int8", Map<DivInt8>},
    {"mysql_div", Map<Div>},
    {"mysql_quotient", Map<Quotient>},
    {"mysql_divisor_int8", Map<Divisor<int64_t>>},
    {"mysql_divisor", Map<Divisor<Numeric>>},
    {"mysql_divisor_double", Map<Divisor<double>>},
    {"mysql_not_negative", Map<NotNegative>},
    {"mysql_not_negative_numeric", Map<NotNegativeNumeric>},
    {"mysql_shift_left", Map<Shift<true>>},
    {"mysql_shift_right", Map<Shift<false>>},
    {"mysql_rand_next", Map<NextOfSeries>},
    {"mysql_rand_first", Map<FirstOfSeries>},
    {"mysql_exp", Map<Exponential>},
    {"mysql_sign", Map<SignOf>},
    {"mysql_sqrt", Map<OrNull<std::sqrt>>},
    {"mysql_ln", Map<OrNull<std::log>>},
    {"mysql_log2", Map<OrNull<std::log2>>},
    {"mysql_log10", Map<OrNull<std::log10>>},
    {"mysql_log_base", Map<LogOf>},
    {"mysql_acos", Map<OrNull<std::acos>>},
    {"mysql_asin", Map<OrNull<std::asin>>},
    {"mysql_atan2", Map<Atan2>},
    {"mysql_cot", Map<Cotangent>},
    {"mysql_power", Map<Power>},
    {"mysql_same_int8", Map<Same>},
    {"mysql_ceil", Map<CeilNumeric>},
    {"mysql_ceil_double", Map<CeilDouble>},
    {"mysql_floor", Map<FloorNumeric>},
    {"mysql_floor_double", Map<FloorDouble>},
    {"mysql_round_int8", Map<RoundInt8>},
    {"mysql_round", Map<RoundNumeric>},
    {"mysql_round_whole", Map<RoundNumericToWhole>},
    {"mysql_round_double", Map<WithDigits<std::rint>>},
    {"mysql_round_double_whole", Map<RoundDoubleToWhole>},
    {"mysql_truncate_int8", Map<TruncateInt8>},
    {"mysql_truncate", Map<TruncateNumeric>},
    {"mysql_truncate_double", Map<WithDigits<std::trunc>>},
    {"mysql_hex_int8", Map<InHex>},
    {"mysql_conv", Map<Conv>},
    {"mysql_bit_count", Map<BitCount>},
    {"mysql_format", Map<FormatNumber>},
    {"mysql_format_double", Map<FormatDouble>},
};

}  // namespace

std::string_view LeadingNumberText(std::string_view text) {
  while (!text.empty() && IsBlank(text[0])) text.remove_prefix(1);
  const auto is_digit = [&](size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  size_t end = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
  const size_t begin = end;
  size_t digits = 0;
  for (; is_digit(end); ++end) ++digits;
  if (end < text.size() && text[end] == '.') {
    ++end;
    for (; is_digit(end); ++end) ++digits;
  }
  if (digits == 0) return {};
  if (end < text.size() && AsciiLower(text[end]) == 'e') {
    const size_t sign =
        end + 1 < text.size() && (text[end + 1] == '+' || text[end + 1] == '-') ? 1 : 0;
    if (is_digit(end + 1 + sign)) {
      end += 1 + sign;
      while (is_digit(end)) ++end;
    }
  }
  return text.substr(text[0] == '+' ? begin : 0, end - (text[0] == '+' ? begin : 0));
}

double LeadingNumber(std::string_view text) {
  const std::string_view number = LeadingNumberText(text);
  double value = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), value);
  if (read.ec != std::errc::result_out_of_range) return value;
  // Too large or too small: the sign of its exponent says which.
  const size_t exponent = std::min(number.find_first_of("eE"), number.size());
  const bool is_small = number.substr(exponent).find('-') != std::string_view::npos;
  const double last = is_small ? 0 : std::numeric_limits<double>::max();
  return number.starts_with('-') ? -last : last;
}

__int128 LeadingWholeNumber(std::string_view text) {
  const std::string_view number = LeadingNumberText(text);
  const bool is_negative = number.starts_with('-');
  const std::string_view digits = number.substr(is_negative ? 1 : 0);
  uint64_t value = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec == std::errc::result_out_of_range) value = UINT64_MAX;
  return is_negative ? -static_cast<__int128>(value) : value;
}

Status OutOfRange(std::string_view type) {
  return Error(ErrorCode::kNumericOutOfRange, ErrorReason::kResultOutOfRange)
      .Message("{} value is out of range", type);
}

std::span<const KernelEntry> MySqlNumberKernels() { return kEntries; }

}  // namespace helios::expr
