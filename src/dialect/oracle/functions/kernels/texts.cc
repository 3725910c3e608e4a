// What Oracle's functions of texts do that no expression of PostgreSQL says.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ascii.h"
#include "dialect/oracle/functions/kernels/families.h"

namespace helios::expr {
namespace {

// INSTR: matches may overlap, and a negative start searches backwards from there.
Result<int32_t> FindOracleText(std::string_view text, std::string_view wanted, int32_t start,
                               int32_t occurrence) {
  if (occurrence < 1) return OracleError(1428, "an argument of INSTR is out of range");
  const auto begins_character = [text](size_t at) { return (text[at] & 0xc0) != 0x80; };
  int64_t length = 0;
  for (size_t at = 0; at < text.size(); ++at) length += begins_character(at) ? 1 : 0;
  StepCounter steps;
  int64_t passed = 0;
  for (size_t i = 0; i < text.size() && start != 0; ++i) {
    const size_t at = start > 0 ? i : text.size() - 1 - i;
    if (!begins_character(at) || ++passed < (start > 0 ? start : -int64_t{start})) continue;
    if (text[at] == wanted.front()) steps.Add(wanted.size());
    if (text.substr(at).starts_with(wanted) && --occurrence == 0) {
      return static_cast<int32_t>(start > 0 ? passed : length + 1 - passed);
    }
  }
  return 0;
}

Result<std::optional<int32_t>> OracleInstr(std::string_view text, std::string_view wanted,
                                           int32_t start, int32_t occurrence) {
  if (wanted.empty()) return std::optional<int32_t>();
  HELIOS_TRY(const int32_t position, FindOracleText(text, wanted, start, occurrence));
  return std::optional(position);
}

// Copies the brackets that begin at `at`, in which a backslash is itself. Gives where they end.
size_t CopyOracleBrackets(std::string_view pattern, size_t at, std::string* out) {
  const size_t first = at + (pattern.substr(at).starts_with("[^") ? 2 : 1);
  *out += pattern.substr(at, first - at);
  char closing = '\0';  // Of [:alpha:] and its kin, while one is open.
  for (at = first; at < pattern.size(); ++at) {
    const char c = pattern[at], next = at + 1 < pattern.size() ? pattern[at + 1] : '\0';
    *out += c == '\\' ? "\\\\" : std::string(1, c);
    if (c == '[' && (next == ':' || next == '=' || next == '.')) closing = next;
    if (c != ']' || at == first) continue;
    if (closing == '\0') break;
    closing = '\0';
  }
  return at;
}

// A regular expression with its flags, as PostgreSQL reads it.
Result<std::string> TranslateOraclePattern(std::string_view pattern, std::string_view flags) {
  if (flags.find_first_not_of("icnmx") != std::string_view::npos) {
    return OracleError(1760, "illegal argument for function");
  }
  const auto has = [flags](char flag) { return flags.find(flag) != std::string_view::npos; };
  const bool ignores_case = has('i') && flags[flags.find_last_of("ic")] == 'i';
  std::string out = fmt::format("(?{}{})", ignores_case ? 'i' : 'c', has('m') ? 'w' : 's');
  // PostgreSQL makes a whole pattern greedy or lazy. With a look-ahead it runs on the backtracking
  // engine, where each quantifier counts by itself.
  if (pattern.contains("*?") || pattern.contains("+?") || pattern.contains("??") ||
      pattern.contains("}?"))
    out += "(?=)";
  for (size_t at = 0; at < pattern.size(); ++at) {
    const char c = pattern[at];
    if (c == '[') {
      at = CopyOracleBrackets(pattern, at, &out);
    } else if (c == '\\' && at + 1 < pattern.size()) {
      // Other letters behind a backslash are themselves.
      const char next = pattern[++at];
      const bool is_class = std::string_view("dDsSwWA").find(next) != std::string_view::npos;
      out += next == 'z'                        ? "\\Z"
             : next == 'Z'                      ? "(?=\\n?\\Z)"
             : IsAsciiLetter(next) && !is_class ? std::string(1, next)
                                                : std::string{c, next};
    } else if (c == '.' && !has('n')) {
      out += "[^\\n]";
    } else if (!has('x') || (c != ' ' && c != '\t' && c != '\n' && c != '\r')) {
      out += c;
    }
  }
  return out;
}

// HEXTORAW: an odd number of digits begins with half a byte.
Result<std::optional<std::string>> RawOfHexText(std::string_view digits) {
  if (digits.empty()) return std::optional<std::string>();
  std::string bytes((digits.size() + 1) / 2, '\0');
  for (size_t i = 0; i < digits.size(); ++i) {
    const size_t digit = std::string_view("0123456789ABCDEF").find(AsciiUpper(digits[i]));
    if (digit == std::string_view::npos) return OracleError(1465, "invalid hex number");
    char& byte = bytes[(i + digits.size() % 2) / 2];
    byte = static_cast<char>(byte << 4 | static_cast<int>(digit));
  }
  return std::optional(std::move(bytes));
}

Result<bool> CheckOracleCondition(bool holds, int32_t number, std::string_view text) {
  if (!holds) return OracleError(number, text);
  return true;
}

}  // namespace

std::span<const KernelEntry> OracleTextKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"oracle_instr", Map<OracleInstr>},
      {"oracle_pattern", Map<TranslateOraclePattern>},
      {"oracle_raw", Map<RawOfHexText>},
      {"oracle_check", Map<CheckOracleCondition>},
  };
  return kKernels;
}

}  // namespace helios::expr
