#include "dialect/snowflake/statements/reading.h"

#include <algorithm>

#include "common/base/ascii.h"

namespace helios::protocol::snowflake {
namespace {

std::string TakeWord(Parser& parser) {
  if (!parser.Is(TokenKind::kWord)) return "";
  std::string word = AsciiLower(parser.token().text);
  parser.Advance();
  return word;
}

Names ReadDottedNames(Parser& parser) {
  Names names = {parser.ReadLabel()};
  while (parser.Take(Word::kDot)) {
    // db..table
    names.push_back(parser.Is(Word::kDot) ? "public" : parser.ReadLabel());
  }
  return names;
}

void ReadModifiers(Parser& parser, Heading* heading) {
  if (parser.Take("or")) heading->replaces = TakeWord(parser) == "replace";
  while (true) {
    if (parser.Take("temp") || parser.Take("temporary") || parser.Take("volatile")) {
      heading->is_temporary = true;
    } else if (!parser.Take("scoped") && !parser.Take("local") && !parser.Take("global") &&
               !parser.Take("transient") && !parser.Take("secure") && !parser.Take("recursive") &&
               !parser.Take("hybrid") && !parser.Take("unique")) {
      return;
    }
  }
}

}  // namespace

Parser ParserOf(std::string_view sql) {
  return {sql, sql::dialect::snowflake::SyntaxOf(), sql::dialect::snowflake::kLexis};
}

Status FinishReading(Parser& parser) {
  if (!parser.AtEnd()) parser.Fail();
  return parser.error();
}

Names ReadObjectName(Parser& parser) {
  if (!parser.Is("identifier") || !parser.IsAhead(Word::kLeftParen)) return ReadDottedNames(parser);
  parser.Advance();
  parser.Advance();
  if (!parser.Is(TokenKind::kText)) parser.Fail();
  const std::string text = parser.ReadText();
  parser.Expect(Word::kRightParen);
  Result<Names> names = ReadNamesOf(text);
  if (names.ok()) return std::move(names).value();
  parser.Fail(names.status());
  return {""};
}

Result<Names> ReadNamesOf(std::string_view text) {
  Parser parser = ParserOf(text);
  Names names = ReadDottedNames(parser);
  HELIOS_TRY(FinishReading(parser));
  return names;
}

std::string NameOfOption(std::string_view given) {
  const Result<Names> names = ReadNamesOf(given);
  return names.ok() && names->size() == 1 ? names->front() : AsciiLower(given);
}

std::string QuotedName(std::string_view name) {
  std::string quoted = "\"";
  for (const char c : SwapCase(name)) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

std::string QuotedNames(const Names& names) {
  std::string quoted;
  for (const std::string& name : names) quoted += (quoted.empty() ? "" : ".") + QuotedName(name);
  return quoted;
}

bool Mentions(std::string_view sql, std::string_view word) {
  return std::search(sql.begin(), sql.end(), word.begin(), word.end(), [](char given, char wanted) {
           return AsciiLower(given) == wanted;
         }) != sql.end();
}

Heading ReadHeading(Parser& parser) {
  Heading heading{.verb = parser.Is(Word::kLeftParen) ? "select" : TakeWord(parser)};
  std::string& verb = heading.verb;
  if (verb == "with" || verb == "values") verb = "select";
  if (verb == "desc") verb = "describe";
  if (verb == "ls") verb = "list";
  if (verb == "rm") verb = "remove";
  const bool has_name = verb == "create" || verb == "drop";
  if (!has_name && verb != "alter" && verb != "describe" && verb != "show") return heading;
  if (verb == "create") ReadModifiers(parser, &heading);
  heading.object = TakeWord(parser);
  if (heading.object == "file" || heading.object == "materialized") {
    heading.object += " " + TakeWord(parser);
  }
  if (!has_name) return heading;
  heading.has_if = parser.Take("if");
  if (heading.has_if && verb == "create") parser.Expect("not");
  if (heading.has_if) parser.Expect("exists");
  heading.name = ReadObjectName(parser);
  if (parser.has_failed()) heading.name.clear();
  return heading;
}

}  // namespace helios::protocol::snowflake
