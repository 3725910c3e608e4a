#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/expr/internal/regex_preference.h"
#include "common/expr/kernel/regex.h"

namespace helios::expr {

// How the quantifiers are written.
enum class RegexQuantifiers : uint8_t { kAsGiven, kAllLazy, kAllGreedy };

struct RegexTranslation {
  std::string pattern;  // Character classes are names still: see WithClassRanges.
  RegexPreference preference;
  // The pattern needs what RE2 does not have; the translation for it is of no use.
  bool must_go_back = false;
  bool has_class = false;
  // RE2 knows the ends of words of ASCII letters alone.
  bool has_word_end = false;
};

// Writes PostgreSQL's syntax as RE2's, or, for the engine that goes back, as ICU's. Options inside
// the pattern change `flags`. 2201B in PostgreSQL's words.
Result<RegexTranslation> TranslateRegex(std::string_view pattern, bool goes_back, RegexFlags* flags,
                                        RegexQuantifiers quantifiers = RegexQuantifiers::kAsGiven);

}  // namespace helios::expr
