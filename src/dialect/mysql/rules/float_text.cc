#include "dialect/mysql/rules/float_text.h"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <string_view>

namespace helios {
namespace {

// Numbers whose point would lie farther away get an exponent.
constexpr int kPointMax = 15;
constexpr int kPointMin = -14;
constexpr int kFloatDigits = 6;

// `scientific`: "d.ddde+XX", as to_chars writes it, of a positive number.
void AppendNumber(std::string_view scientific, std::string* out) {
  const size_t exponent_at = scientific.find('e');
  std::string digits(scientific.substr(0, exponent_at));
  if (digits.size() > 1) digits.erase(1, 1);
  while (digits.size() > 1 && digits.back() == '0') digits.pop_back();
  std::string_view written = scientific.substr(exponent_at + 1);
  if (written.starts_with('+')) written.remove_prefix(1);
  int exponent = 0;
  std::from_chars(written.data(), written.data() + written.size(), exponent);
  const int point = digits == "0" ? 1 : exponent + 1;  // Digits before it.
  const auto count = static_cast<int>(digits.size());
  if (point > kPointMax || point < kPointMin) {
    out->push_back(digits[0]);
    if (count > 1) out->append(".").append(digits, 1);
    out->append(fmt::format("e{}", point - 1));
  } else if (point <= 0) {
    out->append("0.").append(static_cast<size_t>(-point), '0').append(digits);
  } else if (count <= point) {
    out->append(digits).append(static_cast<size_t>(point - count), '0');
  } else {
    out->append(digits, 0, static_cast<size_t>(point)).append(".");
    out->append(digits, static_cast<size_t>(point));
  }
}

// MySQL has no such numbers; tables made elsewhere may.
bool AppendSpecial(double value, std::string* out) {
  if (std::isfinite(value)) return false;
  out->append(std::isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity");
  return true;
}

}  // namespace

void AppendMySqlDouble(double value, std::string* out) {
  if (AppendSpecial(value, out)) return;
  if (std::signbit(value)) out->push_back('-');
  char text[64];
  const auto end =
      std::to_chars(text, text + sizeof(text), std::fabs(value), std::chars_format::scientific).ptr;
  AppendNumber({text, end}, out);
}

void AppendMySqlFloat(float value, std::string* out) {
  if (AppendSpecial(value, out)) return;
  if (std::signbit(value)) out->push_back('-');
  char text[64];
  const auto end = std::to_chars(text, text + sizeof(text), std::fabs(value),
                                 std::chars_format::scientific, kFloatDigits - 1)
                       .ptr;
  AppendNumber({text, end}, out);
}

}  // namespace helios
