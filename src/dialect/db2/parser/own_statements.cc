#include "dialect/db2/parser/own_statements.h"

#include <algorithm>

#include "dialect/common/parser/parser.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/db2/db2.h"

namespace helios::sql::dialect::db2 {
namespace {

std::optional<Argument> ReadArgument(Parser& parser) {
  std::optional<Argument> value = Argument();
  if (parser.Is(TokenKind::kParameter)) {
    value.reset();
  } else if (parser.Is(TokenKind::kText)) {
    value = {Argument::Kind::kText, parser.token().value};
  } else if (parser.Is(TokenKind::kInteger)) {
    value = {Argument::Kind::kNumber, std::string(parser.token().text)};
  } else if (!parser.Is(Word::kNull)) {
    parser.Fail();
  }
  parser.Advance();
  return value;
}

// Behind SYSIBM.
Result<OwnStatement> ReadSystemCall(Parser& parser) {
  constexpr size_t kArgumentsMax = 16;
  OwnStatement call;
  parser.Expect(Word::kDot);
  call.procedure = parser.ReadLabel();
  call.kind = call.procedure == "sqlcamessage" ? OwnStatement::Kind::kCallForMessage
                                               : OwnStatement::Kind::kCallForRows;
  if (!parser.Take(Word::kLeftParen, Word::kRightParen)) {
    ReadListInParentheses(parser, [&] {
      if (call.arguments.size() == kArgumentsMax) parser.Fail();
      call.arguments.push_back(ReadArgument(parser));
    });
  }
  if (!parser.AtEnd()) parser.Fail();
  if (call.kind == OwnStatement::Kind::kCallForMessage && call.parameter_count() != kArgumentsMax) {
    parser.Refuse("SQLCAMESSAGE without 16 parameter markers");
  }
  HELIOS_TRY(parser.error());
  return call;
}

// Behind SET.
OwnStatement::Kind ReadSetKind(Parser& parser) {
  using enum OwnStatement::Kind;
  parser.Take(Word::kCurrent);
  if (parser.Is(Word::kIsolation)) return kSetIsolation;
  if (parser.Is("statement_timeout")) return kSetTimeout;
  if (!parser.Take(Word::kSchema)) return kSetRegister;
  parser.Take(Word::kEquals);
  const bool is_marker = parser.Is(TokenKind::kParameter) && parser.Ahead().kind == TokenKind::kEnd;
  return is_marker ? kSetSchemaToParameter : kSetRegister;
}

}  // namespace

size_t OwnStatement::parameter_count() const {
  return std::ranges::count_if(arguments, [](const auto& value) { return !value.has_value(); });
}

Result<OwnStatement> ReadOwnStatement(std::string_view text) {
  using enum OwnStatement::Kind;
  Parser parser(text, SyntaxOf(), kLexis);
  while (parser.Take(Word::kSemicolon)) {
  }
  OwnStatement own;
  if (parser.Take(Word::kCall)) {
    if (parser.Take("sysibm")) return ReadSystemCall(parser);
  } else if (parser.Take(Word::kCommit)) {
    own.kind = kCommit;
  } else if (parser.Take(Word::kRollback)) {
    parser.Take(Word::kWork);
    own.kind = parser.Is(Word::kTo) ? kRollbackToSavepoint : kRollback;
  } else if (parser.Take(Word::kSet)) {
    own.kind = ReadSetKind(parser);
    if (own.kind == kSetSchemaToParameter) own.arguments.emplace_back();
  }
  return own;
}

ast::StatementPtr MakeSetSchema(std::string_view name) {
  return MakeSet("search_path", SwapCase(name));
}

}  // namespace helios::sql::dialect::db2
