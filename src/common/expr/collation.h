// Orders of text other than that of its bytes, from ICU, and MySQL's own
// (internal/mysql_letters.h).
//
// Nothing that compares knows them: the binder compares keys in place of texts. A key is made of a
// text and a locale, and the bytes of two keys compare as ICU compares the texts.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "common/expr/function.h"

namespace helios::expr {

// SQL text cannot name them. Thread safety: all calls, from any thread; results live forever.
enum class CollationFunction : uint8_t {
  kMark,       // (text): the same. COLLATE, while a statement is bound: FunctionExpr::collation.
  kKey,        // (text, locale): the key. Texts that ICU holds to be equal have the same one.
  kTextKey,    // (text, locale): the key, and behind it the text, which decides between equal ones.
  kTextOfKey,  // (text key): the text.
  kUpper,      // (text, locale): in the letters of the locale.
  kLower,
  kInitCap,
  kFold,  // (text, locale): letters that the locale holds to be equal become one, for patterns.
};
const ScalarFunction* GetCollationFunction(CollationFunction function);
// Those that plans have.
std::span<const ScalarFunction* const> CollationFunctions();

// Whether patterns may look for texts of the locale, by way of kFold. Those of ICU tell in no other
// way than by keys which letters are equal.
bool HasFold(std::string_view locale);

// What the keys of all texts that match `prefix`% begin with. Requires: HasFold.
std::string KeyPrefixOfPattern(std::string_view prefix, std::string_view locale);

// The version of the order that ICU has for the locale: "153.120". Keys of other versions compare
// in another way. 22023 when there is no such locale.
Result<std::string> CollationVersion(const std::string& locale);

}  // namespace helios::expr
