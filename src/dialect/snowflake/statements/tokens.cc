#include "dialect/snowflake/statements/tokens.h"

#include "dialect/common/parser/text_source.h"

namespace helios::protocol::snowflake {

namespace grammar = sql::dialect::snowflake;

Tokens NameTokens(const Names& names, const char* sign) {
  Tokens tokens;
  for (const std::string& name : names) {
    if (!tokens.empty()) tokens.push_back(ParserOf(sign).token());
    tokens.push_back({.kind = TokenKind::kName, .value = SwapCase(name)});
  }
  return tokens;
}

Tokens TokensOf(const char* words, const std::vector<Tokens>& parts) {
  Tokens tokens;
  size_t next = 0;
  for (Parser parser = ParserOf(words); !parser.AtEnd(); parser.Advance()) {
    if (parser.Is(TokenKind::kParameter)) {
      const Tokens& part = parts.at(next++);
      tokens.insert(tokens.end(), part.begin(), part.end());
    } else {
      tokens.push_back(parser.token());
    }
  }
  return tokens;
}

Parser SubstitutedText::Open() const {
  return {sql, grammar::SyntaxOf(), grammar::kLexis, &substitutions};
}

void SubstitutedText::Substitute(const Parser& parser, size_t begin, Tokens tokens) {
  substitutions.try_emplace(
      begin, sql::dialect::Substitution{begin + parser.TextSince(begin).size(), std::move(tokens)});
}

Result<sql::ast::StatementPtr> SubstitutedText::Read() const {
  if (substitutions.empty()) return sql::ast::StatementPtr();
  HELIOS_TRY(const std::unique_ptr<sql::StatementSource> source,
             sql::dialect::OpenText(
                 sql, grammar::SyntaxOf(), grammar::kLexis, [](const sql::ast::Statement&) {},
                 &substitutions));
  HELIOS_TRY(sql::RawStatement first, source->Next());
  return std::move(first.statement);
}

}  // namespace helios::protocol::snowflake
