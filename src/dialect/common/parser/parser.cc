#include "dialect/common/parser/parser.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/base/stack.h"
#include "dialect/common/parser/syntax.h"

namespace helios::sql::dialect {

namespace {
// As for PostgreSQL's dialect (ParseOptions::nesting_depth_max).
constexpr int kHeightMax = 1000;
}  // namespace

Parser::Parser(std::string_view text, const Syntax& syntax, const Lexis& lexis,
               const Substitutions* substitutions)
    : text_(text),
      syntax_(syntax),
      lexis_(lexis),
      lexer_(text, lexis, syntax.signs()),
      substitutions_(substitutions) {
  ReadToken(&token_);
}

void Parser::ReadToken(Token* token) {
  if (substitutes_.empty()) {
    lexer_.Next(token);
    if (substitutions_ == nullptr) return;
    const auto found = substitutions_->find(token->begin);
    if (found == substitutions_->end()) return;
    substitutes_ = found->second.tokens;
    substituted_begin_ = token->begin;
    substituted_location_ = token->location;
    while (token->kind != TokenKind::kEnd &&
           token->begin + token->text.size() < found->second.end) {
      lexer_.Next(token);
    }
  }
  *token = substitutes_.front();
  if (token->text.empty()) token->text = substitutes_.front().value;
  token->begin = substituted_begin_;
  token->location = substituted_location_;
  substitutes_ = substitutes_.subspan(1);
}

const Token& Parser::Ahead() {
  if (!has_ahead_ && !has_failed()) ReadToken(&ahead_);
  has_ahead_ = true;
  return ahead_;
}

void Parser::Advance() {
  if (has_failed()) return;
  last_begin_ = token_.begin;
  last_end_ =
      IsSubstituted() ? substitutions_->at(token_.begin).end : token_.begin + token_.text.size();
  if (has_ahead_) {
    std::swap(token_, ahead_);
    has_ahead_ = false;
  } else {
    ReadToken(&token_);
  }
}

bool Parser::Take(Word first, Word second) {
  if (token_.word != first || !IsAhead(second)) return false;
  Advance();
  Advance();
  return true;
}

bool Parser::Is(std::string_view word) const {
  return Is(TokenKind::kWord) && EqualsIgnoringCase(token_.text, word);
}

bool Parser::Take(std::string_view word) {
  if (!Is(word)) return false;
  Advance();
  return true;
}

void Parser::Expect(std::string_view word) {
  if (!Take(word)) Fail();
}

void Parser::Expect(Word word) {
  if (!Take(word)) Fail();
}

void Parser::Expect(Word first, Word second) {
  Expect(first);
  Expect(second);
}

std::string_view Parser::TextSince(size_t begin) const {
  return text_.substr(begin, last_end_ > begin ? last_end_ - begin : 0);
}

// --- names

bool Parser::IsName() const {
  return token_.kind == TokenKind::kName ||
         (token_.kind == TokenKind::kWord && !syntax_.RoleOf(token_.word).is_reserved);
}

bool Parser::IsAlias() const { return IsName() && !syntax_.RoleOf(token_.word).begins_clause; }

std::string Parser::ReadName() {
  if (!IsName()) Fail();
  return ReadLabel();
}

std::string Parser::ReadLabel() {
  const bool is_quoted = token_.kind == TokenKind::kName;
  if (!is_quoted && token_.kind != TokenKind::kWord) {
    Fail();
    return "";
  }
  std::string name = is_quoted ? std::move(token_.value) : std::string(token_.text);
  if (lexis_.name_case == NameCase::kSwapped) name = is_quoted ? SwapCase(name) : AsciiLower(name);
  if (name.empty()) Fail();
  Advance();
  return name;
}

ast::NameList Parser::ReadNames() {
  ast::NameList names;
  const auto read_own = syntax_.hooks.read_names;
  if (read_own != nullptr && read_own(*this, &names)) return names;
  do {
    names.push_back(ReadName());
  } while (Take(Word::kDot));
  return names;
}

ast::RelationName Parser::ReadRelation() {
  ast::RelationName relation;
  relation.location = location();
  ast::NameList names = ReadNames();
  if (names.size() > 3) Fail();
  relation.name = std::move(names.back());
  if (names.size() > 1) relation.schema = std::move(names[names.size() - 2]);
  if (names.size() > 2) relation.catalog = std::move(names[0]);
  if (syntax_.hooks.finish_relation != nullptr) syntax_.hooks.finish_relation(&relation);
  return relation;
}

ast::NameList Parser::ReadOptionalNameList() {
  return Is(Word::kLeftParen) ? ReadNameList() : ast::NameList();
}

ast::NameList Parser::ReadNameList() {
  ast::NameList names;
  ReadListInParentheses(*this, [&] { names.push_back(ReadName()); });
  return names;
}

std::string Parser::ReadText() {
  std::string text;
  if (Is(TokenKind::kText)) {
    text = std::move(token_.value);
    Advance();
  } else {
    text = ReadName();
  }
  return text;
}

int64_t Parser::ReadWholeNumber() {
  int64_t number = 0;
  const std::string_view text = token_.text;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (!Is(TokenKind::kInteger) || read.ec != std::errc()) {
    Fail();
    return 0;
  }
  Advance();
  return number;
}

int Parser::NumberOfParameter(std::string name) {
  const auto index = std::ranges::find(parameter_names_, name) - parameter_names_.begin();
  if (std::cmp_equal(index, parameter_names_.size())) parameter_names_.push_back(std::move(name));
  return static_cast<int>(index) + 1;
}

// --- errors

void Parser::FailAt(size_t begin) {
  if (has_failed()) return;
  const auto explain = syntax_.hooks.explain_syntax_error;
  const std::string_view rest = text_.substr(begin);
  const std::string message = explain != nullptr ? explain(text_, begin)
                              : rest.empty()     ? "syntax error at end of input"
                                                 : fmt::format("syntax error at or near \"{}\"",
                                                               rest.substr(0, rest.find(' ')));
  Fail(Error(ErrorCode::kSyntaxError,
             explain != nullptr ? ErrorReason::kUnexpectedToken : ErrorReason::kNone)
           .Message("{}", message)
           .Position(lexer_.map().CharOffset(static_cast<int64_t>(begin)) + 1)
           .ToStatus());
}

void Parser::Fail() { FailAt(token_.begin); }
void Parser::FailBefore() { FailAt(last_begin_); }

void Parser::Fail(Status status) {
  if (has_failed()) return;
  error_ = std::move(status);
  const int location = token_.location;
  token_ = Token();
  token_.location = location;
  ahead_ = token_;
  has_ahead_ = false;
}

void Parser::Refuse(std::string_view what, int location) {
  Fail(Error(ErrorCode::kFeatureNotSupported)
           .Message("{} is not supported", what)
           .Position(location + 1)
           .ToStatus());
}

// --- depth

Parser::Level::Level(Parser& parser) : parser_(parser), outer_height_(parser.height_) {
  ++parser.depth_;
  parser.height_ = 0;
  parser.CheckHeight();
}

Parser::Level::~Level() {
  --parser_.depth_;
  parser_.height_ = std::max(parser_.height_, outer_height_);
}

void Parser::AddHeight() {
  ++height_;
  CheckHeight();
}

void Parser::CheckHeight() {
  if (depth_ + height_ > kHeightMax || StackIsLow()) Fail(StackDepthExceeded());
}

bool TakeIfExists(Parser& parser) {
  if (!parser.Take(Word::kIf)) return false;
  parser.Expect(Word::kExists);
  return true;
}

bool TakeIfNotExists(Parser& parser) {
  if (!parser.Take(Word::kIf)) return false;
  parser.Expect(Word::kNot, Word::kExists);
  return true;
}

}  // namespace helios::sql::dialect
