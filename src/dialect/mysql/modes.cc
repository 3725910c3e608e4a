#include "dialect/mysql/modes.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"

namespace helios::sql::mysql {

namespace {

struct NamedMode {
  std::string_view name;
  uint64_t bits;
};

template <typename... Bits>
constexpr uint64_t Join(Bits... modes) {
  return (static_cast<uint64_t>(modes) | ...);
}

constexpr uint64_t kStrictness =
    Join(Mode::kStrictTransTables, Mode::kNoZeroInDate, Mode::kNoZeroDate,
         Mode::kErrorForDivisionByZero, Mode::kNoEngineSubstitution);

// In the order in which they are shown.
constexpr NamedMode kModes[] = {
    {"REAL_AS_FLOAT", Join(Mode::kRealAsFloat)},
    {"PIPES_AS_CONCAT", Join(Mode::kPipesAsConcat)},
    {"ANSI_QUOTES", Join(Mode::kAnsiQuotes)},
    {"IGNORE_SPACE", Join(Mode::kIgnoreSpace)},
    {"ONLY_FULL_GROUP_BY", Join(Mode::kOnlyFullGroupBy)},
    {"NO_UNSIGNED_SUBTRACTION", Join(Mode::kNoUnsignedSubtraction)},
    {"NO_DIR_IN_CREATE", Join(Mode::kNoDirInCreate)},
    {"ANSI", Join(Mode::kAnsi, Mode::kRealAsFloat, Mode::kPipesAsConcat, Mode::kAnsiQuotes,
                  Mode::kIgnoreSpace, Mode::kOnlyFullGroupBy)},
    {"NO_AUTO_VALUE_ON_ZERO", Join(Mode::kNoAutoValueOnZero)},
    {"NO_BACKSLASH_ESCAPES", Join(Mode::kNoBackslashEscapes)},
    {"STRICT_TRANS_TABLES", Join(Mode::kStrictTransTables)},
    {"STRICT_ALL_TABLES", Join(Mode::kStrictAllTables)},
    {"NO_ZERO_IN_DATE", Join(Mode::kNoZeroInDate)},
    {"NO_ZERO_DATE", Join(Mode::kNoZeroDate)},
    {"ALLOW_INVALID_DATES", Join(Mode::kAllowInvalidDates)},
    {"ERROR_FOR_DIVISION_BY_ZERO", Join(Mode::kErrorForDivisionByZero)},
    {"TRADITIONAL", Join(Mode::kTraditional, Mode::kStrictAllTables) | kStrictness},
    {"HIGH_NOT_PRECEDENCE", Join(Mode::kHighNotPrecedence)},
    {"NO_ENGINE_SUBSTITUTION", Join(Mode::kNoEngineSubstitution)},
    {"PAD_CHAR_TO_FULL_LENGTH", Join(Mode::kPadCharToFullLength)},
    {"TIME_TRUNCATE_FRACTIONAL", Join(Mode::kTimeTruncateFractional)},
};

constexpr uint64_t kAll = [] {
  uint64_t bits = 0;
  for (const NamedMode& mode : kModes) bits |= mode.bits;
  return bits;
}();

Error UnknownMode(std::string_view name) {
  return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kInvalidSettingValue)
      .Message("Variable '{}' can't be set to the value of '{}'", "sql_mode", name);
}

}  // namespace

Modes DefaultModes() { return {kStrictness | Join(Mode::kOnlyFullGroupBy)}; }

Result<Modes> ReadModes(std::string_view text) {
  Modes modes;
  const char* const end = text.data() + text.size();
  const auto number = std::from_chars(text.data(), end, modes.bits);
  if (number.ec == std::errc() && number.ptr == end) {
    if ((modes.bits & ~kAll) != 0) return UnknownMode(text);
    return modes;
  }
  modes.bits = 0;
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    const std::string_view name = text.substr(0, comma);
    text.remove_prefix(std::min(comma + 1, text.size()));
    // Dumps of older servers name that one. GRANT makes no users here.
    if (name.empty() || name == "NO_AUTO_CREATE_USER") continue;
    const auto* const found = std::ranges::find_if(
        kModes, [&](const NamedMode& mode) { return EqualsIgnoringCase(mode.name, name); });
    if (found == std::end(kModes)) return UnknownMode(name);
    modes.bits |= found->bits;
  }
  return modes;
}

std::string NamesOf(Modes modes) {
  std::string names;
  for (const NamedMode& mode : kModes) {
    if ((modes.bits & mode.bits) != mode.bits) continue;
    if (!names.empty()) names += ',';
    names += mode.name;
  }
  return names;
}

}  // namespace helios::sql::mysql
