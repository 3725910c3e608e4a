// Reads the statements of a batch, which need no semicolons, and turns its blocks into jumps.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/table.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr size_t kBatchBytesMax = size_t{64} << 20;

// SELECT INTO
ast::StatementPtr MakeTableOf(Parser& parser, std::unique_ptr<ast::SelectStatement> query) {
  ast::SelectStatement* first = query.get();
  while (first->left != nullptr) first = first->left.get();
  if (first->into == nullptr) return query;
  if (std::ranges::count(first->targets, kNoColumnName, &ast::TargetItem::name) > 0) {
    FailWith(parser, 1038, "SELECT INTO needs a name for each column.", first->location);
  }
  auto create = Make<ast::CreateTableAsStatement>(query->location);
  create->relation = *std::exchange(first->into, nullptr);
  create->query = std::move(query);
  return create;
}

// Thread safety: none. Lifetime: the reader outlives it.
class StepReader {
 public:
  explicit StepReader(Reader& reader) : parser_(reader), steps_(reader.program.steps) {}

  void ReadAll() {
    // The first statement of a batch may be a call without EXEC.
    if (parser_.IsName() && !IsRareKeyword(parser_) && !parser_.Is("throw") &&
        !parser_.IsAhead(Word::kColon) && parser_.token().begin == first_begin_) {
      Begin();
      Add(ReadProcedureCall(parser_));
    }
    while (!parser_.AtEnd()) ReadStatement();
    for (const auto& [step, label] : gotos_) {
      const auto found = labels_.find(label);
      if (found == labels_.end()) {
        return FailWith(parser_, 133, fmt::format("The label '{}' is not declared.", label), 0);
      }
      std::get<JumpStep>(steps_[step].action).target = found->second;
    }
  }

 private:
  struct Loop {
    size_t begin;
    std::vector<size_t> breaks;
  };

  void Begin() {
    const size_t begin = std::max(parser_.token().begin, begin_);
    line_ += std::ranges::count(parser_.text.substr(begin_, begin - begin_), '\n');
    begin_ = begin;
    ++parser_.statement_count;
    parser_.ForgetParameters();
    parser_.assignment_count = parser_.copy_count = 0;
    parser_.uses_tables = false;
    parser_.locks.clear();
  }

  template <typename Action>
  size_t Add(Action action) {
    steps_.push_back({.action = std::move(action),
                      .line = line_,
                      .begin = begin_,
                      .end = begin_ + parser_.TextSince(begin_).size(),
                      .in_catch = in_catch_});
    return steps_.size() - 1;
  }
  // Lets the jump lead to the next step that is added.
  void Land(size_t jump) { std::get<JumpStep>(steps_[jump].action).target = steps_.size(); }

  Sql Values(ast::ExprList values) { return TakeSql(parser_, SelectValues(std::move(values))); }
  Sql Value(ast::ExprPtr value) {
    ast::ExprList values;
    values.push_back(std::move(value));
    return Values(std::move(values));
  }

  void ReadStatement() {
    const Parser::Level level(parser_);
    if (parser_.Take(Word::kSemicolon)) return;
    Begin();
    if (parser_.IsName() && parser_.IsAhead(Word::kColon)) {
      labels_[ReadLowerWord(parser_)] = steps_.size();
      return parser_.Advance();
    }
    if (!ReadFlow() && !ReadValueStatement() && !ReadSessionStatement()) ReadEngineStatement();
    parser_.Take(Word::kSemicolon);
  }

  // --- flow

  void ReadUpToEnd() {
    while (!parser_.AtEnd() && !parser_.Is(Word::kEnd)) ReadStatement();
    parser_.Expect(Word::kEnd);
  }

  void ReadIf() {
    const size_t to_else = Add(JumpStep{Value(ReadExpr(parser_))});
    ReadStatement();
    if (!parser_.Take(Word::kElse)) return Land(to_else);
    const size_t to_end = Add(JumpStep());
    Land(to_else);
    ReadStatement();
    Land(to_end);
  }

  void ReadWhile() {
    const size_t test = Add(JumpStep{Value(ReadExpr(parser_))});
    loops_.push_back({test, {test}});
    ReadStatement();
    Add(JumpStep{.target = test});
    for (const size_t jump : loops_.back().breaks) Land(jump);
    loops_.pop_back();
  }

  void ReadTry() {
    const size_t first = steps_.size();
    ReadUpToEnd();
    parser_.Expect("try");
    parser_.Expect(Word::kBegin);
    parser_.Expect("catch");
    const size_t to_end = Add(JumpStep());
    for (size_t i = first; i < to_end; ++i) {
      if (steps_[i].handler == Step::kNone) steps_[i].handler = steps_.size();
    }
    const size_t outer = std::exchange(in_catch_, steps_.size());
    ReadUpToEnd();
    in_catch_ = outer;
    parser_.Expect("catch");
    Land(to_end);
  }

  bool ReadFlow() {
    if (parser_.Take(Word::kIf)) {
      ReadIf();
    } else if (parser_.Take(Word::kWhile)) {
      ReadWhile();
    } else if (parser_.Is(Word::kBegin) && !IsAheadWord(parser_, "tran") &&
               !parser_.IsAhead(Word::kTransaction)) {
      parser_.Advance();
      if (parser_.Is("distributed")) parser_.Refuse("a distributed transaction");
      parser_.Take("try") ? ReadTry() : ReadUpToEnd();
    } else if (!loops_.empty() && parser_.Take("break")) {
      loops_.back().breaks.push_back(Add(JumpStep()));
    } else if (!loops_.empty() && parser_.Take(Word::kContinue)) {
      Add(JumpStep{.target = loops_.back().begin});
    } else if (parser_.Take("goto")) {
      gotos_.emplace_back(Add(JumpStep()), ReadLowerWord(parser_));
    } else {
      return false;
    }
    return true;
  }

  // --- statements of values

  bool BeginsValue() {
    if (parser_.Is(TokenKind::kSign)) return !parser_.Is(Word::kSemicolon);
    if (!parser_.Is(TokenKind::kWord)) return !parser_.AtEnd();
    return IsBareAlias(parser_) || parser_.syntax().RoleOf(parser_.token().word).prefix != nullptr;
  }

  void ReadDeclaration() {
    if (!parser_.Is(TokenKind::kVariable)) return parser_.Fail();
    const std::string name = AsciiLower(parser_.token().text);
    parser_.Advance();
    parser_.Take(Word::kAs);
    if (parser_.Take(Word::kTable)) {
      parser_.table_variables.insert(name);
      Add(ReadTableDefinition(parser_, TableOfVariable(parser_, name)));
      return;
    }
    DeclareVariable(parser_, name, ReadDataType(parser_, 1));
    if (parser_.Take(Word::kEquals)) Add(AssignStep{Value(ReadExpr(parser_)), {name}});
  }

  void ReadRaiseError() {
    parser_.Expect(Word::kLeftParen);
    Sql values = Values(ReadExprs(parser_));
    if (ast::As<ast::SelectStatement>(*values.statement).targets.size() < 3) parser_.Fail();
    parser_.Expect(Word::kRightParen);
    if (parser_.Take(Word::kWith) && !parser_.Take(Word::kNowait)) {
      RefuseWord(parser_, "RAISERROR WITH");
    }
    Add(ValueStep{ValueStep::Kind::kRaiseError, std::move(values)});
  }

  void ReadThrow() {
    const bool has_values = parser_.Is(TokenKind::kInteger) || parser_.Is(TokenKind::kVariable);
    Sql values = has_values ? Values(ReadExprs(parser_)) : Sql();
    if (has_values && ast::As<ast::SelectStatement>(*values.statement).targets.size() != 3) {
      parser_.Fail();
    }
    if (!has_values && in_catch_ == Step::kNone) {
      FailWith(parser_, 10704, "THROW without values must stand in a CATCH block.",
               parser_.location());
    }
    Add(ValueStep{ValueStep::Kind::kThrow, std::move(values)});
  }

  bool ReadValueStatement() {
    using Kind = ValueStep::Kind;
    if (parser_.Take(Word::kDeclare)) {
      if (parser_.IsName()) {
        Add(ReadCursorDeclaration(parser_));
      } else {
        ReadList(parser_, [this] { ReadDeclaration(); });
      }
    } else if (parser_.Is(Word::kSet) && parser_.Ahead().kind == TokenKind::kVariable) {
      parser_.Advance();
      const std::string name = ReadVariable(parser_);
      Add(AssignStep{Value(ReadAssigned(parser_, MakeVariable(parser_, name, -1))), {name}});
    } else if (parser_.Take("print")) {
      Add(ValueStep{Kind::kPrint, Value(MakeOwn("_text", -1, ReadExpr(parser_)))});
    } else if (parser_.Take(Word::kReturn)) {
      Add(ValueStep{Kind::kReturn, BeginsValue() ? Value(ReadExpr(parser_)) : Sql()});
    } else if (parser_.Take("raiserror")) {
      ReadRaiseError();
    } else if (parser_.Take("throw")) {
      ReadThrow();
    } else if (parser_.Take("waitfor")) {
      if (!parser_.Take("delay")) RefuseWord(parser_, "WAITFOR");
      Add(ValueStep{Kind::kWait, Value(ReadPlainValue(parser_))});
    } else if (parser_.Take("exec") || parser_.Take(Word::kExecute)) {
      ReadExecute();
    } else {
      return false;
    }
    return true;
  }

  // --- statements of the session

  void ReadTransaction(TransactionStep::Kind kind) {
    TransactionStep step{kind};
    parser_.Advance();
    if (parser_.Take("tran") || parser_.Take(Word::kTransaction)) {
      if (parser_.Is(TokenKind::kVariable)) {
        step.name = ReadVariable(parser_);
      } else if (IsBareAlias(parser_)) {
        step.name = parser_.ReadName();
      }
    } else {
      parser_.Take(Word::kWork);
    }
    if (kind == TransactionStep::Kind::kSave && step.name.empty()) parser_.Fail();
    Add(std::move(step));
  }

  bool ReadSessionStatement() {
    if (IsAnyOf(parser_, {"begin", "commit", "rollback", "save"})) {
      using enum TransactionStep::Kind;
      ReadTransaction(parser_.Is(Word::kBegin)      ? kBegin
                      : parser_.Is(Word::kCommit)   ? kCommit
                      : parser_.Is(Word::kRollback) ? kRollback
                                                    : kSave);
    } else if (parser_.Take(Word::kSet)) {
      for (OptionStep& option : ReadOptions(parser_)) Add(std::move(option));
    } else if (parser_.Take(Word::kUse)) {
      parser_.database = parser_.ReadName();
      Add(OptionStep{OptionStep::Option::kDatabase, 0, {.name = parser_.database}});
    } else if (IsAnyOf(parser_, {"open", "close", "deallocate"})) {
      using enum CursorStep::Kind;
      const auto kind = parser_.Is("open") ? kOpen : parser_.Is("close") ? kClose : kDeallocate;
      parser_.Advance();
      Add(CursorStep{kind, ReadLowerWord(parser_)});
    } else if (parser_.Take(Word::kFetch)) {
      Add(ReadFetch(parser_));
    } else {
      return false;
    }
    return true;
  }

  // --- statements of the engine

  // Behind its word.
  void ReadExecute() {
    if (parser_.Is(Word::kAs)) parser_.Refuse("EXECUTE AS");
    if (parser_.Is(Word::kLeftParen)) {
      Add(ValueStep{ValueStep::Kind::kExecuteText, Value(ReadExpr(parser_, power::kOperand))});
    } else {
      Add(ReadProcedureCall(parser_));
    }
  }

  void ReadInsertedResults(const ast::InsertStatement& insert) {
    BulkStep into{.table = insert.relation, .keeps_nulls = true};
    for (const ast::AssignmentTarget& column : insert.columns) into.columns.push_back(column.name);
    parser_.Advance();
    ReadExecute();
    steps_.back().into = std::move(into);
  }

  void ReadHints(ast::WithClause* with) {
    const int recursion = ReadQueryHints(parser_);
    if (recursion == 0 || with == nullptr) return;
    // The last round finds no row.
    for (ast::CommonTable& table : with->tables) table.rounds_max = recursion + 1;
  }

  void ReadQueryOrWrite() {
    std::unique_ptr<ast::WithClause> with = ReadWith(parser_);
    ast::WithClause* const common_tables = with.get();
    RunStep run;
    ast::StatementPtr statement;
    if (IsAnyOf(parser_, {"insert", "update", "delete", "merge"})) {
      using enum ast::StatementKind;
      run.kind = parser_.Is("insert")   ? kInsert
                 : parser_.Is("update") ? kUpdate
                 : parser_.Is("delete") ? kDelete
                                        : kMerge;
      statement = ReadWrite(parser_, std::move(with));
      if (std::exchange(parser_.inserts_results, false)) {
        return ReadInsertedResults(ast::As<ast::InsertStatement>(*statement));
      }
      if (parser_.assignment_count > 0) parser_.FailBefore();
    } else {
      if (!parser_.Is(Word::kSelect) && !parser_.Is(Word::kLeftParen)) parser_.Fail();
      std::unique_ptr<ast::SelectStatement> query = ReadQuery(parser_);
      if (with != nullptr) query->with = std::move(with);
      if (parser_.assignment_count > 0) {
        ReadHints(common_tables);
        Add(MakeAssignments(parser_, std::move(query)));
        return;
      }
      statement = MakeTableOf(parser_, std::move(query));
    }
    ReadHints(common_tables);
    run.uses_tables = parser_.uses_tables;
    run.sql = TakeSql(parser_, std::move(statement));
    Add(std::move(run));
  }

  void ReadEngineStatement() {
    if (IsAnyOf(parser_, {"create", "alter", "drop", "truncate", "grant", "revoke"})) {
      for (Definition& definition : ReadDefinitions(parser_)) Add(std::move(definition));
    } else if (parser_.Is(Word::kInsert) && IsAheadWord(parser_, "bulk")) {
      parser_.Advance();
      Add(ReadBulkInsert(parser_));
    } else if (parser_.Is("bulk")) {
      parser_.Refuse("BULK INSERT from a file");
    } else if (IsAnyOf(parser_, {"dbcc", "deny", "backup", "restore", "checkpoint", "reconfigure",
                                 "kill", "shutdown", "revert"})) {
      RefuseWord(parser_, "");
    } else {
      ReadQueryOrWrite();
    }
  }

  Reader& parser_;
  std::vector<Step>& steps_;
  // Of the text's first token, unless a header stands before the statements.
  const size_t first_begin_ = parser_.TextSince(0).empty() ? parser_.token().begin : Step::kNone;
  size_t begin_ = 0;  // Of the statement, in bytes.
  int line_ = 1;
  size_t in_catch_ = Step::kNone;
  std::vector<Loop> loops_;
  std::map<std::string, size_t> labels_;
  std::vector<std::pair<size_t, std::string>> gotos_;
};

Result<Program> TakeProgram(Reader& reader) {
  HELIOS_TRY(reader.error());
  reader.program.text = reader.text;
  return std::move(reader.program);
}

}  // namespace

Sql TakeSql(Parser& parser, ast::StatementPtr statement) {
  Sql sql{std::move(statement), parser.parameter_names()};
  parser.ForgetParameters();
  return sql;
}

void DeclareVariable(Parser& parser, const std::string& name, const DataType& type) {
  if (ReaderOf(parser).program.variables.emplace(name, type).second) return;
  FailWith(parser, 134, fmt::format("The variable name '{}' has already been declared.", name),
           parser.location());
}

void ReadSteps(Parser& parser) { StepReader(ReaderOf(parser)).ReadAll(); }

Result<Program> ReadBatch(std::string_view text, std::string_view parameters,
                          std::string_view database) {
  if (text.size() + parameters.size() > kBatchBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a batch may have at most {} bytes", kBatchBytesMax);
  }
  Reader head(parameters, database);
  ReadParameters(head);
  if (!head.AtEnd()) head.Fail();
  HELIOS_TRY(head.error());
  Reader reader(text, database);
  reader.program = std::move(head.program);
  ReadSteps(reader);
  return TakeProgram(reader);
}

Result<Program> ReadProcedure(std::string_view definition, std::string_view database) {
  Reader reader(definition, database);
  while (IsAnyOf(reader, {"create", "or", "alter"})) reader.Advance();
  if (!reader.Take("proc")) reader.Expect(Word::kProcedure);
  reader.program.procedure = ReadProcedureRest(reader).name;
  return TakeProgram(reader);
}

Result<ast::RelationName> ReadObjectName(std::string_view text, std::string_view database) {
  Reader reader(text, database);
  ast::RelationName name = ReadObject(reader);
  // Old clients number their procedures: p;1.
  if (reader.Take(Word::kSemicolon) && reader.ReadWholeNumber() != 1) reader.FailBefore();
  if (!reader.AtEnd()) reader.Fail();
  HELIOS_TRY(reader.error());
  return name;
}

}  // namespace helios::sql::dialect::tsql
