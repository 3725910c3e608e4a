// Values and names enter a client's statement as finished tokens, and never as text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "dialect/snowflake/statements/reading.h"

namespace helios::protocol::snowflake {

using sql::dialect::Substitutions;
using sql::dialect::Token;
using Tokens = std::vector<Token>;

inline Token TextToken(std::string text) {
  return {.kind = TokenKind::kText, .value = std::move(text)};
}
// With this sign between them.
Tokens NameTokens(const Names& names, const char* sign = ".");
// The server's own words, with the next of `parts` for each `?`. Requires: `words` lives for ever.
Tokens TokensOf(const char* words, const std::vector<Tokens>& parts = {});

// A client's text, and what stands in place of pieces of it.
struct SubstitutedText {
  std::string sql;
  Substitutions substitutions;

  // Requires: there is a token.
  static SubstitutedText Of(Tokens tokens) { return {"?", {{0, {1, std::move(tokens)}}}}; }

  // This outlives it.
  Parser Open() const;
  // For what such a parser has passed since the byte `begin`.
  void Substitute(const Parser& parser, size_t begin, Tokens tokens);
  // The tree of its statement. Null: it has no substitutions, so the session can read it.
  Result<sql::ast::StatementPtr> Read() const;
};

}  // namespace helios::protocol::snowflake
