// sql_mode: what a MySQL session has set about reading and meaning.
#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "query/sql/dialect.h"

namespace helios::sql::mysql {

// The bits are those that MySQL itself gives the names: SELECT @@sql_mode + 0.
enum class Mode : uint64_t {
  kRealAsFloat = 1ull << 0,
  kPipesAsConcat = 1ull << 1,
  kAnsiQuotes = 1ull << 2,
  kIgnoreSpace = 1ull << 3,
  kOnlyFullGroupBy = 1ull << 5,
  kNoUnsignedSubtraction = 1ull << 6,
  kNoDirInCreate = 1ull << 7,
  kAnsi = 1ull << 18,
  kNoAutoValueOnZero = 1ull << 19,
  kNoBackslashEscapes = 1ull << 20,
  kStrictTransTables = 1ull << 21,
  kStrictAllTables = 1ull << 22,
  kNoZeroInDate = 1ull << 23,
  kNoZeroDate = 1ull << 24,
  kAllowInvalidDates = 1ull << 25,
  kErrorForDivisionByZero = 1ull << 26,
  kTraditional = 1ull << 27,
  kHighNotPrecedence = 1ull << 29,
  kNoEngineSubstitution = 1ull << 30,
  kPadCharToFullLength = 1ull << 31,
  kTimeTruncateFractional = 1ull << 32,
};

constexpr bool Has(Modes modes, Mode mode) {
  return (modes.bits & static_cast<uint64_t>(mode)) != 0;
}
// Whether a value that does not fit its column is an error.
constexpr bool IsStrict(Modes modes) {
  return Has(modes, Mode::kStrictTransTables) || Has(modes, Mode::kStrictAllTables);
}

// Those of a new session.
Modes DefaultModes();
// From names with commas, or a number, as SET sql_mode takes them. 22023 for an unknown one.
Result<Modes> ReadModes(std::string_view text);
// As @@sql_mode shows them.
std::string NamesOf(Modes modes);

}  // namespace helios::sql::mysql
