// Oracle's NUMBER: its digits, its quotients, and its texts with and without a format.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ascii.h"
#include "dialect/oracle/functions/kernels/families.h"

namespace helios::expr {
namespace {

constexpr int32_t kNumberDigitsMax = 40;

// Digits before the point. Below 1 it is minus the zeros behind the point. Requires: finite.
int32_t MagnitudeOfNumber(const Numeric& value) {
  return static_cast<int32_t>(value.CoefficientDigits().size()) - value.scale();
}

// A NUMBER has twenty pairs of digits, which are counted from the point.
Numeric FitNumber(const Numeric& value) {
  if (!value.is_finite() || value.is_small()) return value;
  const int32_t magnitude = MagnitudeOfNumber(value);
  const int32_t scale = kNumberDigitsMax - magnitude - (magnitude & 1);
  return (scale < value.scale() ? value.Round(scale) : value).TrimScale();
}

Result<Numeric> DivideNumbers(const Numeric& left, const Numeric& right) {
  if (!left.is_finite() || !right.is_finite() || right.is_zero()) {
    return Numeric::Divide(left, right);
  }
  // The quotient is cut behind more digits than it keeps, so it is rounded only once.
  const int32_t shift = std::clamp(
      kNumberDigitsMax + 3 - MagnitudeOfNumber(left) + MagnitudeOfNumber(right), 0, 1000);
  HELIOS_TRY(const Numeric shifted,
             Numeric::Multiply(left, Numeric::FromDigits(false, "1" + std::string(shift, '0'), 0)));
  HELIOS_TRY(const Numeric whole, Numeric::DivideTruncated(shifted, right));
  HELIOS_TRY(const Numeric quotient, Numeric::Multiply(whole, Numeric::FromParts(1, shift)));
  return FitNumber(quotient).TrimScale();
}

// No zero stands before the point or at the end. A long number gets an exponent.
std::string TextOfOracleNumber(const Numeric& given) {
  if (!given.is_finite()) return given.ToString();
  const Numeric value = FitNumber(given).TrimScale();
  const int32_t magnitude = MagnitudeOfNumber(value);
  if (magnitude > kNumberDigitsMax || magnitude < -kNumberDigitsMax) {
    std::string digits = value.CoefficientDigits();
    digits.erase(digits.find_last_not_of('0') + 1);
    if (digits.size() > 1) digits.insert(1, ".");
    return fmt::format("{}{}E{:+03}", value.Sign() < 0 ? "-" : "", digits, magnitude - 1);
  }
  std::string text = value.ToString();
  const size_t first = value.Sign() < 0 ? 1 : 0;
  if (text.compare(first, 2, "0.") == 0) text.erase(first, 1);
  return text;
}

std::string TextOfOracleFloat(double value, int32_t digit_count) {
  if (std::isnan(value)) return "Nan";
  if (std::isinf(value)) return value < 0 ? "-Inf" : "Inf";
  if (value == 0) return "0";
  const std::string text = fmt::format("{:.{}e}", value, std::clamp(digit_count - 1, 1, 20));
  const size_t mark = text.find('e');
  const size_t end = std::max(text.find_last_not_of('0', mark - 1), text.find('.') + 1) + 1;
  return fmt::format("{}E{:+04}", text.substr(0, end), std::stoi(text.substr(mark + 1)));
}

Status InvalidNumber() { return OracleError(1722, "invalid number"); }

Result<std::optional<Numeric>> NumberOfOracleText(std::string_view text) {
  if (text.empty()) return std::optional<Numeric>();
  Result<Numeric> value = Numeric::Parse(text);
  if (!value.ok() || !value->is_finite()) return InvalidNumber();
  return std::optional(FitNumber(*value));
}

// A format of numbers, such as FM$9,990.00MI.
struct NumberModel {
  enum class Sign : uint8_t { kMinus, kLeading, kTrailing, kTrailingMinus, kBrackets };
  std::string whole;     // 9, 0, X and commas.
  std::string fraction;  // 9 and 0.
  Sign sign = Sign::kMinus;
  bool has_point = false;
  size_t currency_width = 0;  // Of $, or of L, which leaves room for a longer sign.
  bool is_trimmed = false;
  bool is_hex = false;
};

Result<NumberModel> ReadNumberModel(std::string_view format) {
  using enum NumberModel::Sign;
  constexpr size_t kFormatBytesMax = 63;
  const auto invalid = [] { return OracleError(1481, "invalid number format model"); };
  if (format.size() > kFormatBytesMax) return invalid();
  NumberModel model;
  std::string rest = AsciiUpper(format);
  const auto take = [&rest](std::string_view part, bool at_end) {
    if (at_end ? !rest.ends_with(part) : !rest.starts_with(part)) return false;
    rest.erase(at_end ? rest.size() - part.size() : 0, part.size());
    return true;
  };
  model.is_trimmed = take("FM", false);
  model.sign = take("S", false)   ? kLeading
               : take("S", true)  ? kTrailing
               : take("MI", true) ? kTrailingMinus
               : take("PR", true) ? kBrackets
                                  : kMinus;
  model.currency_width = take("$", false) ? 1 : take("L", false) ? 10 : 0;
  model.is_hex = rest.ends_with('X');
  for (const char c : rest) {
    if (c == '0' || c == (model.is_hex ? 'X' : '9')) {
      (model.has_point ? model.fraction : model.whole) += c;
    } else if ((c == ',' || c == 'G') && !model.has_point && !model.is_hex) {
      model.whole += ',';
    } else if ((c == '.' || c == 'D') && !model.has_point && !model.is_hex) {
      model.has_point = true;
    } else if (std::string_view("$BCELRTUV").find(c) != std::string_view::npos) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the format \"{}\" of a number is not supported", format);
    } else {
      return invalid();
    }
  }
  return model;
}

// The digits before the point in the places of the model. None: they do not fit.
std::optional<std::string> PlaceWholeDigits(std::string digits, std::string_view places) {
  const size_t first_zero = places.find('0');
  std::string text;
  for (size_t i = places.size(); i-- > 0;) {
    if (digits.empty() && (first_zero == std::string_view::npos || i < first_zero)) break;
    text += places[i] == ',' ? ',' : digits.empty() ? '0' : digits.back();
    if (places[i] != ',' && !digits.empty()) digits.pop_back();
  }
  if (!digits.empty()) return std::nullopt;
  return std::string(text.rbegin(), text.rend());
}

// Without a sign. None: the number does not fit.
std::optional<std::string> DigitsInModel(const Numeric& value, const NumberModel& model,
                                         bool is_lower) {
  if (model.is_hex) {
    if (!value.is_small() || value.Sign() < 0) return std::nullopt;
    const std::string digits = fmt::format("{:x}", value.small_coefficient());
    return PlaceWholeDigits(is_lower ? digits : AsciiUpper(digits), model.whole);
  }
  const std::string plain = value.Abs().ToString();
  const size_t point = std::min(plain.find('.'), plain.size());
  std::string whole = plain.substr(0, point), fraction = plain.substr(point);
  if (fraction.empty() && model.has_point) fraction = ".";
  const size_t kept = model.fraction.rfind('0') + 2;  // With the point. npos + 2 is 1.
  while (model.is_trimmed && fraction.size() > kept && fraction.back() == '0') fraction.pop_back();
  if (whole == "0" && fraction.size() > 1) whole.clear();
  const std::optional<std::string> placed = PlaceWholeDigits(whole, model.whole);
  return placed.has_value() ? std::optional(*placed + fraction) : std::nullopt;
}

Result<std::string> WriteOracleNumber(const Numeric& given, std::string_view format) {
  using enum NumberModel::Sign;
  if (EqualsIgnoringCase(format, "TM") || EqualsIgnoringCase(format, "TM9")) {
    return TextOfOracleNumber(given);
  }
  HELIOS_TRY(const NumberModel model, ReadNumberModel(format));
  const size_t width = model.whole.size() + model.fraction.size() + (model.has_point ? 1 : 0) +
                       model.currency_width + (model.sign == kBrackets ? 2 : 1);
  if (!given.is_finite()) return std::string(width, '#');
  const std::optional<std::string> digits = DigitsInModel(
      given.Round(static_cast<int32_t>(model.fraction.size())), model, format.ends_with('x'));
  if (!digits.has_value()) return std::string(width, '#');
  std::string text = (model.currency_width > 0 ? "$" : "") + *digits;
  const bool is_negative = given.Sign() < 0;
  const std::string blank = model.is_trimmed ? "" : " ", sign = is_negative ? "-" : "+";
  if (model.sign == kLeading || (model.sign == kMinus && is_negative)) text = sign + text;
  if (model.sign == kTrailing) text += sign;
  if (model.sign == kTrailingMinus) text += is_negative ? sign : blank;
  if (model.sign == kBrackets) text = is_negative ? "<" + text + ">" : text + blank;
  return model.is_trimmed ? text : fmt::format("{:>{}}", text, width);
}

Result<Numeric> ReadHexNumber(std::string_view digits) {
  constexpr size_t kDigitsMax = 31;
  __int128 value = 0;
  for (const char c : digits) {
    const size_t digit = std::string_view("0123456789ABCDEF").find(AsciiUpper(c));
    if (digit == std::string_view::npos || digits.size() > kDigitsMax) return InvalidNumber();
    value = value * 16 + static_cast<__int128>(digit);
  }
  return Numeric::FromParts(value, 0);
}

// Takes the sign off the text, and gives whether it is a minus.
bool TakeSignOfModel(NumberModel::Sign sign, std::string_view* text) {
  using enum NumberModel::Sign;
  if (sign == kBrackets) {
    if (text->size() < 2 || !text->starts_with('<') || !text->ends_with('>')) return false;
    *text = text->substr(1, text->size() - 2);
    return true;
  }
  const bool is_behind = sign == kTrailing || sign == kTrailingMinus;
  const char c = is_behind ? text->back() : text->front();
  if (c == '-' || (c == '+' && (sign == kLeading || sign == kTrailing))) {
    *text = text->substr(is_behind ? 0 : 1, text->size() - 1);
  }
  return c == '-';
}

Result<Numeric> ReadOracleNumber(std::string_view text, std::string_view format) {
  HELIOS_TRY(const NumberModel model, ReadNumberModel(format));
  const size_t begin = text.find_first_not_of(' ');
  if (begin == std::string_view::npos) return InvalidNumber();
  text = text.substr(begin, text.find_last_not_of(' ') + 1 - begin);
  if (model.is_hex) return text.size() > model.whole.size() ? InvalidNumber() : ReadHexNumber(text);
  const bool is_negative = TakeSignOfModel(model.sign, &text);
  const bool has_currency = model.currency_width > 0;
  if (has_currency != text.starts_with('$')) return InvalidNumber();
  text.remove_prefix(has_currency ? 1 : 0);
  const std::string_view whole = text.substr(0, text.find('.'));
  const std::string_view fraction = text.substr(whole.size());
  if (whole.size() > model.whole.size() ||
      fraction.size() > model.fraction.size() + (model.has_point ? 1 : 0)) {
    return InvalidNumber();
  }
  std::string digits;
  for (size_t i = 0; i < whole.size(); ++i) {
    const bool is_group = model.whole[model.whole.size() - whole.size() + i] == ',';
    if (is_group != (whole[i] == ',')) return InvalidNumber();
    if (!is_group) digits += whole[i];
  }
  digits += fraction;
  const Result<Numeric> value = Numeric::Parse(digits);
  if (!value.ok() || digits.find_first_not_of("0123456789.") != std::string::npos) {
    return InvalidNumber();
  }
  return is_negative ? value->Negate() : *value;
}

}  // namespace

std::span<const KernelEntry> OracleNumberKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"oracle_fit", Map<FitNumber>},
      {"oracle_divide", Map<DivideNumbers>},
      {"oracle_number_text", Map<TextOfOracleNumber>},
      {"oracle_float_text", Map<TextOfOracleFloat>},
      {"oracle_number", Map<NumberOfOracleText>},
      {"oracle_write_number", Map<WriteOracleNumber>},
      {"oracle_read_number", Map<ReadOracleNumber>},
  };
  return kKernels;
}

}  // namespace helios::expr
