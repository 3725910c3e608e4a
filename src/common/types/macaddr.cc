#include "common/types/macaddr.h"

#include <fmt/format.h>

#include <optional>

#include "common/types/bytea.h"
#include "common/types/text.h"

namespace helios {
namespace {

constexpr std::string_view kMiddle = "\xff\xfe";

std::optional<int> DigitOf(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  const char lower = static_cast<char>(c | 0x20);
  if (lower >= 'a' && lower <= 'f') return lower - 'a' + 10;
  return std::nullopt;
}

// A way to write six bytes: so many in each group, and what stands between groups.
struct Form {
  char separator;
  size_t group_bytes;
};
constexpr Form kForms[] = {{':', 1}, {'-', 1}, {':', 3}, {'-', 3}, {'.', 2}, {'-', 2}, {'\0', 6}};

enum class Outcome : uint8_t { kOther, kOutOfRange, kRead };

Outcome Read(std::string_view text, const Form& form, std::string* out) {
  out->clear();
  // Bytes that stand alone may have any number of digits.
  const size_t digits_max = form.group_bytes == 1 ? text.size() : 2;
  bool is_in_range = true;
  for (size_t i = 0; i < kMacAddressBytes; ++i) {
    if (i > 0 && i % form.group_bytes == 0) {
      if (!text.starts_with(form.separator)) return Outcome::kOther;
      text.remove_prefix(1);
    }
    unsigned value = 0;
    size_t count = 0;
    for (; count < digits_max && count < text.size(); ++count) {
      const std::optional<int> digit = DigitOf(text[count]);
      if (!digit.has_value()) break;
      value = value * 16 + static_cast<unsigned>(*digit);
      if (value > 0xff) is_in_range = false;
    }
    if (count == 0) return Outcome::kOther;
    out->push_back(static_cast<char>(value));
    text.remove_prefix(count);
  }
  if (!text.empty()) return Outcome::kOther;
  return is_in_range ? Outcome::kRead : Outcome::kOutOfRange;
}

}  // namespace

Result<std::string> ParseMacAddress(std::string_view text) {
  std::string address;
  for (const Form& form : kForms) {
    const Outcome outcome = Read(TrimSpaces(text), form, &address);
    if (outcome == Outcome::kRead) return address;
    if (outcome == Outcome::kOutOfRange) {
      return Error(ErrorCode::kNumericOutOfRange)
          .Message("invalid octet value in \"macaddr\" value: \"{}\"", text);
    }
  }
  return Error(ErrorCode::kInvalidTextRepresentation)
      .Message("invalid input syntax for type macaddr: \"{}\"", text);
}

// Pairs of digits; between any two of them may stand a separator, which is the same everywhere.
Result<std::string> ParseMacAddress8(std::string_view text) {
  const auto invalid = [text] {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("invalid input syntax for type macaddr8: \"{}\"", text)
        .ToStatus();
  };
  std::string address;
  char separator = '\0';
  for (std::string_view rest = TrimSpaces(text); !rest.empty();) {
    const std::optional<int> high = DigitOf(rest[0]);
    const std::optional<int> low = rest.size() < 2 ? std::nullopt : DigitOf(rest[1]);
    if (!high.has_value() || !low.has_value() || address.size() == kMacAddress8Bytes) {
      return invalid();
    }
    address.push_back(static_cast<char>(*high * 16 + *low));
    rest.remove_prefix(2);
    if (rest.empty() || (rest[0] != ':' && rest[0] != '-' && rest[0] != '.')) continue;
    if (separator != '\0' && separator != rest[0]) return invalid();
    separator = rest[0];
    rest.remove_prefix(1);
  }
  if (address.size() == kMacAddressBytes) return WidenMacAddress(address);
  if (address.size() != kMacAddress8Bytes) return invalid();
  return address;
}

void FormatMacAddress(std::string_view address, std::string* out) {
  for (size_t i = 0; i < address.size(); ++i) {
    if (i > 0) out->push_back(':');
    EncodeHex(address.substr(i, 1), out);
  }
}

std::string WidenMacAddress(std::string_view address) {
  return std::string(address).insert(3, kMiddle);
}

Result<std::string> NarrowMacAddress(std::string_view address) {
  if (address.substr(3, 2) == kMiddle) return std::string(address).erase(3, 2);
  return Error(ErrorCode::kNumericOutOfRange)
      .Message("macaddr8 data out of range to convert to macaddr")
      .Hint(
          "Only addresses that have FF and FE as values in the 4th and 5th bytes from the left, "
          "for example xx:xx:xx:ff:fe:xx:xx:xx, are eligible to be converted from macaddr8 to "
          "macaddr.");
}

}  // namespace helios
