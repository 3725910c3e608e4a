// Parses PL/pgSQL by recursive descent. SQL in a body is not parsed here: the parser finds where it
// ends, by the word or sign that must follow it.
#pragma once

#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "query/pl/internal/lexer.h"
#include "query/pl/internal/statements.h"
#include "query/pl/internal/tree.h"

namespace helios::pl {

// Statements inside one another at most.
inline constexpr int kNestingMax = 1000;

class Parser {
 public:
  // Lifetime: `body` must outlive the parser.
  Parser(std::string_view body, const Signature& signature);
  // Call it once.
  Result<std::unique_ptr<const Tree>> Run();

 private:
  using StatementPtr = std::unique_ptr<const Statement>;
  using Ends = std::initializer_list<std::string_view>;

  // --- parser.cc: tokens, names and pieces of SQL.
  // `what` at or near the token, or at the end of the input: 42601.
  Status ErrorNear(const Token& token, std::string_view what);
  Status SyntaxError(const Token& token) { return ErrorNear(token, "syntax error"); }
  // An error with the position of the token alone.
  Error ErrorAt(ErrorCode code, const Token& token);
  bool NextIs(std::string_view word, size_t ahead = 0) {
    return lexer_.IsWord(lexer_.Peek(ahead), word);
  }
  bool NextIsSign(std::string_view sign, size_t ahead = 0) {
    return lexer_.IsSign(lexer_.Peek(ahead), sign);
  }
  bool TakeWord(std::string_view word);
  bool TakeSign(std::string_view sign);
  Status ExpectWord(std::string_view word);
  Status ExpectSign(std::string_view sign);
  // Whether the token can be the name of something: it is not a reserved word.
  bool IsName(const Token& token) const;
  Result<std::string> ExpectName();

  // A name with its qualifiers, as written.
  struct Names {
    Token first;
    std::vector<std::string> parts;
    std::string text;
  };
  Result<Names> ReadNames();
  // What the names mean, with the number of them that lead to the variable.
  std::optional<std::pair<VariableId, size_t>> FindVariable(std::span<const std::string> names);
  bool MayHaveFields(VariableId variable) const;
  bool IsRecord(VariableId variable) const;
  Result<Place> ResolvePlace(const Names& names);
  Result<RowTarget> ReadTarget();
  // Refuses a record among several places.
  Status AddPlace(Place place, const Names& names, RowTarget* target);

  void PushLabel(std::string name) {
    tree_->names.push_back({std::move(name), kNone, names_});
    names_ = static_cast<uint32_t>(tree_->names.size() - 1);
  }
  void AddName(std::string name, VariableId variable) {
    tree_->names.push_back({std::move(name), variable, names_});
    names_ = static_cast<uint32_t>(tree_->names.size() - 1);
  }
  VariableId AddVariable(VariableDeclaration declaration);
  // With its name.
  VariableId Declare(std::string name, SqlType type);
  VariableId DeclareMentioned(std::string_view name, SqlType type);
  Status DeclareArguments();
  void DeclareTriggerVariables();

  // The end of the next SQL, before one of `ends`. `expected` names them in errors.
  Result<size_t> SkipSql(Ends ends, std::string_view expected, bool is_expression);
  Expression AddQuery(QueryKind kind, std::string text, int location);
  Expression AddExpression(size_t begin, size_t end);
  Result<Expression> ReadExpression(Ends ends, std::string_view expected);
  Result<Expression> ReadQuery(Ends ends, std::string_view expected);
  // Expressions between commas, up to one of `ends`.
  Result<std::vector<Expression>> ReadParameters(Ends ends);

  // --- parse_block.cc
  struct Label {
    Token token;
    std::string name;  // Empty: none.
  };
  // A label that EXIT can name.
  struct OpenLabel {
    std::string name;
    LabelId id = 0;
    bool is_loop = false;
  };
  Status ParseOptions();
  Result<Label> ParseLabel();
  LabelId OpenLabelFor(const Label& label, bool is_loop);
  // Takes the label behind END, and closes the open one.
  Status CloseLabel(const Label& label);
  Result<StatementPtr> ParseBlock(const Label& label);
  Status ParseDeclarations(Block* block);
  Status ParseDeclaration(Block* block);
  Status ParseVariable(VariableDeclaration declaration, Block* block);
  Status ParseAlias(std::string name);
  Status ParseCursor(VariableDeclaration declaration, Block* block);
  Status ParseType(VariableDeclaration* declaration);
  Status ParseHandlers(Block* block);
  Result<std::vector<Condition>> ParseConditions();

  // --- parse_control.cc
  Status ParseStatements(StatementList* list);
  Result<StatementPtr> ParseStatement();
  Result<StatementPtr> ParseLabeled(const Label& label);
  Result<StatementPtr> ParseKeyWord(const Token& token, bool* is_known);
  Result<StatementPtr> ParseIf();
  Status ParseBranch(std::vector<If::Branch>* branches);
  Result<StatementPtr> ParseCase();
  Result<StatementPtr> ParseLoop(const Label& label);
  Result<StatementPtr> ParseWhile(const Label& label);
  Result<StatementPtr> ParseFor(const Label& label);
  Result<StatementPtr> ParseForInteger(const Label& label, std::vector<Names> variables, int line,
                                       Expression lower, bool is_reverse);
  Result<StatementPtr> ParseForCursor(const Label& label, std::vector<Names> variables, int line);
  Result<StatementPtr> ParseForExecute(const Label& label, const std::vector<Names>& variables,
                                       int line);
  Result<StatementPtr> ParseForEach(const Label& label);
  Result<RowTarget> ResolveLoopTarget(const std::vector<Names>& variables);
  Status ParseLoopBody(const Label& label, StatementList* body);
  Result<StatementPtr> ParseExit();

  // --- parse_sql.cc
  Result<StatementPtr> ParseAssign();
  Result<StatementPtr> ParseSql(StatementKind kind);
  Result<StatementPtr> ParsePerform();
  Result<StatementPtr> ParseExecute();
  Result<StatementPtr> ParseReturn();
  Result<StatementPtr> ParseReturnNext(int line);
  Result<StatementPtr> ParseReturnQuery(int line);
  Result<StatementPtr> ParseEndTransaction();

  // --- parse_cursor.cc
  // The cursor that the next name means.
  Result<VariableId> ReadCursor();
  bool IsCursor(VariableId variable) const;
  Result<std::vector<Expression>> ReadCursorArguments(VariableId cursor);
  Result<StatementPtr> ParseOpen();
  Result<StatementPtr> ParseFetch(bool is_move);
  Status ParseFetchStep(const Token& word, bool is_move, Fetch* fetch);
  Result<StatementPtr> ParseClose();

  // --- parse_raise.cc
  Result<StatementPtr> ParseRaise();
  Status ParseRaiseCondition(Raise* raise);
  Status ParseRaiseOptions(Raise* raise);
  Result<StatementPtr> ParseAssert();
  Result<StatementPtr> ParseDiagnostics();

  template <typename T>
  std::unique_ptr<T> Make(const Token& at) {
    auto statement = std::make_unique<T>();
    statement->line = lexer_.LineOf(at.begin);
    return statement;
  }

  const std::string_view body_;
  Lexer lexer_;
  std::unique_ptr<Tree> tree_;
  uint32_t names_ = kNone;  // What is visible: an entry of tree_->names.
  std::vector<OpenLabel> labels_;
  LabelId next_label_ = 1;
  int nesting_ = 0;
};

}  // namespace helios::pl
