// Reads the text of a dialect word by word. The functions beside it (expressions.h, queries.h,
// writes.h) and those of the dialects read what the words make together.
//
// After an error the parser sees the end of the text, and every function gives a node that means
// nothing. So nobody has to ask for errors on the way: only whoever takes the tree does.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/sql/ast/select.h"
#include "query/sql/lexer/lexer.h"

namespace helios::sql::dialect {

struct Syntax;

template <typename T>
std::unique_ptr<T> Make(int location) {
  auto node = std::make_unique<T>();
  node->location = location;
  return node;
}

// Tokens that are read in place of a piece of the text, such as the value of a bind. They never
// pass the lexer, so no value can end its own quotes.
struct Substitution {
  size_t end = 0;             // Of the piece, in bytes.
  std::vector<Token> tokens;  // At least one. A token without a `text` has its `value` as that.
};
using Substitutions = std::map<size_t, Substitution>;  // By where the piece begins.

// Thread safety: none. Lifetime: text, syntax and substitutions outlive it.
class Parser {
 public:
  Parser(std::string_view text, const Syntax& syntax, const Lexis& lexis,
         const Substitutions* substitutions = nullptr);

  const Syntax& syntax() const { return syntax_; }
  const Lexis& lexis() const { return lexis_; }

  // --- tokens
  const Token& token() const { return token_; }
  int location() const { return token_.location; }
  // The one behind the present token.
  const Token& Ahead();
  void Advance();
  bool IsSubstituted() const {
    return substitutions_ != nullptr && substitutions_->contains(token_.begin);
  }
  bool AtEnd() const { return token_.kind == TokenKind::kEnd; }
  bool Is(Word word) const { return token_.word == word; }
  bool Is(TokenKind kind) const { return token_.kind == kind; }
  // For words that are too rare for words.def. `word` in lower case.
  bool Is(std::string_view word) const;
  bool Take(std::string_view word);
  void Expect(std::string_view word);
  bool IsAhead(Word word) { return Ahead().word == word; }
  // Goes on if the word is there.
  bool Take(Word word) {
    if (token_.word != word) return false;
    Advance();
    return true;
  }
  bool Take(Word first, Word second);
  void Expect(Word word);
  void Expect(Word first, Word second);
  // The text from byte `begin` to the last token that was passed.
  std::string_view TextSince(size_t begin) const;

  // --- names
  // Whether a name stands here: in quotes, or a word that is not reserved.
  bool IsName() const;
  // Whether that name may be an alias without AS.
  bool IsAlias() const;
  // In the case that the lexis says.
  std::string ReadName();
  // The same where a reserved word is a name too.
  std::string ReadLabel();
  // `a`, `b.a`, `c.b.a`.
  ast::NameList ReadNames();
  ast::RelationName ReadRelation();
  // `(a, b)`; empty if there is no parenthesis.
  ast::NameList ReadOptionalNameList();
  ast::NameList ReadNameList();
  // As a text, or as a word: the value of an option.
  std::string ReadText();
  int64_t ReadWholeNumber();
  // Of a `?`, counted from 1.
  int NextParameter() { return ++parameter_count_; }
  // Of a `:name`, counted from 1 by first appearance.
  int NumberOfParameter(std::string name);
  const ast::NameList& parameter_names() const { return parameter_names_; }
  void ForgetParameters() {
    parameter_count_ = 0;
    parameter_names_.clear();
  }

  // The variables behind INTO, from where they are read until their statement takes them.
  ast::NameList& into() { return into_; }

  // --- errors
  // The text makes no sense from here on.
  void Fail();
  // It does so from the last token on that was passed.
  void FailBefore();
  void Fail(Error&& error) { Fail(std::move(error).Position(token_.location + 1).ToStatus()); }
  void Fail(Status status);
  // The statement is well formed, and means something that HeliosDB does not do.
  void Refuse(std::string_view what, int location);
  void Refuse(std::string_view what) { Refuse(what, token_.location); }
  bool has_failed() const { return !error_.ok(); }
  const Status& error() const { return error_; }

  // --- depth
  // One expression or query inside another. Trees are walked by recursion, so their height is
  // bounded, and the parser's own recursion with it.
  class Level {
   public:
    explicit Level(Parser& parser);
    ~Level();
    Level(const Level&) = delete;

   private:
    Parser& parser_;
    const int outer_height_;
  };
  // A node has been put above all that this level has read.
  void AddHeight();

 private:
  void ReadToken(Token* token);
  void FailAt(size_t begin);
  void CheckHeight();

  const std::string_view text_;
  const Syntax& syntax_;
  const Lexis lexis_;
  Lexer lexer_;
  const Substitutions* const substitutions_;
  std::span<const Token> substitutes_;  // Those that are still to come,
  size_t substituted_begin_ = 0;        // and where their piece begins.
  int substituted_location_ = 0;
  Token token_;
  Token ahead_;
  bool has_ahead_ = false;
  size_t last_begin_ = 0;  // Of the token before the present one, in bytes.
  size_t last_end_ = 0;
  int parameter_count_ = 0;
  int depth_ = 0;   // Levels that are open.
  int height_ = 0;  // Of what the innermost one has read.
  ast::NameList parameter_names_;
  ast::NameList into_;
  Status error_;
};

bool TakeIfExists(Parser& parser);
bool TakeIfNotExists(Parser& parser);

// Calls `read` for each item of a list with commas.
template <typename Read>
void ReadList(Parser& parser, const Read& read) {
  do {
    read();
  } while (parser.Take(Word::kComma));
}
// The same in parentheses.
template <typename Read>
void ReadListInParentheses(Parser& parser, const Read& read) {
  parser.Expect(Word::kLeftParen);
  ReadList(parser, read);
  parser.Expect(Word::kRightParen);
}

}  // namespace helios::sql::dialect
