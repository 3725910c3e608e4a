// Finds passwords and keys in statements, so that no log, statistic or trace has them.
#pragma once

#include <string_view>

#include "common/base/status.h"
#include "query/sql/lexemes.h"

namespace helios::sql {

// Follows the lexemes of a text, which need not be a valid statement.
//
// Thread safety: none.
class SecretWatch {
 public:
  // Whether the next lexeme stands where a password or a key does, or is a comment that names one.
  bool Sees(Lexeme lexeme, std::string_view token);

 private:
  enum class Next : uint8_t { kNothing, kText, kAnyValue };

  void SeeWord(std::string_view word);

  Next next_ = Next::kNothing;
  bool defines_ = false;          // Behind CREATE, ALTER or GRANT.
  bool defines_account_ = false;  // And then USER, ROLE or LOGIN. Passwords need no quotes there.
  bool hides_all_texts_ = false;  // Until the statement ends.
  std::string_view last_word_;
};

// How many bytes from the text's beginning hold no secret. A text constant may hold a statement or
// a connection string with one.
size_t FindSecret(std::string_view text, const Quoting& quoting);
// The error without what it repeats of secrets: those of its statement, which may be empty, and
// those of the statements in its context.
ErrorInfo WithoutSecrets(ErrorInfo error, std::string_view statement, const Quoting& quoting);

}  // namespace helios::sql
