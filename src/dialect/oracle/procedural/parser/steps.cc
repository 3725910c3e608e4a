// The statements of PL/SQL.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/oracle/procedural/parser/reader.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::plsql {
namespace {

bool IsOneOf(const Parser& parser, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&parser](std::string_view word) { return parser.Is(word); });
}

// Whether := follows the name that stands here.
bool IsAssignment(Parser ahead) {
  if (ahead.Is(Word::kColon)) return true;
  ahead.ReadLabel();
  while (ahead.Take(Word::kDot)) ahead.ReadLabel();
  return ahead.Is(Word::kAssign);
}

}  // namespace

void Reader::ReadBlock(Step* block) {
  const size_t outer_begin = std::exchange(block_begin_, visible_.size());
  label_ = block->label;
  ReadDeclarations(block);
  parser_.Expect("begin");
  ReadSteps(&block->steps);
  if (parser_.Take("exception")) ReadHandlers(block);
  parser_.Expect("end");
  if (parser_.IsName()) parser_.Advance();
  visible_.resize(std::exchange(block_begin_, outer_begin));
}

void Reader::ReadHandlers(Step* block) {
  ++open_handlers_;
  do {
    if (!block->handlers.empty() && block->handlers.back().variables.empty()) {
      Complain(parser_.location(), "PLS-00370: OTHERS must be the last handler");
    }
    parser_.Expect("when");
    Step handler{.kind = Step::Kind::kHandler};
    if (!parser_.Take("others")) {
      do {
        handler.variables.push_back(ReadVariable({Variable::Kind::kException}));
      } while (parser_.Take(Word::kOr));
    }
    parser_.Expect("then");
    ReadSteps(&handler.steps);
    block->handlers.push_back(std::move(handler));
  } while (parser_.Is("when"));
  --open_handlers_;
}

void Reader::ReadSteps(std::vector<Step>* steps) {
  const Parser::Level level(parser_);
  do {
    Step step;
    if (parser_.Take(Word::kShiftLeft)) {
      step.label = parser_.ReadName();
      parser_.Expect(Word::kShiftRight);
    }
    step.line = LineAt(parser_.token().begin);
    step.location = parser_.location();
    if (ReadStep(&step)) steps->push_back(std::move(step));
    parser_.Expect(Word::kSemicolon);
  } while (!parser_.AtEnd() && !IsOneOf(parser_, {"end", "exception", "when", "else", "elsif"}));
}

bool Reader::ReadStep(Step* step) {
  static constexpr std::pair<std::string_view, void (Reader::*)(Step*)> kReaders[] = {
      {"declare", &Reader::ReadBlock}, {"if", &Reader::ReadIf},
      {"case", &Reader::ReadCase},     {"for", &Reader::ReadFor},
      {"return", &Reader::ReadReturn}, {"raise", &Reader::ReadRaise},
      {"open", &Reader::ReadOpen},     {"execute", &Reader::ReadExecute},
      {"fetch", &Reader::ReadFetch},
  };
  if (parser_.AtEnd() || parser_.Take(Word::kNull)) return false;
  const bool is_keyword = !parser_.IsAhead(Word::kAssign);
  for (const auto& [word, read] : kReaders) {
    if (!is_keyword || !parser_.Take(word)) continue;
    (this->*read)(step);
    return true;
  }
  if (IsOneOf(parser_, {"goto", "forall", "pipe", "pragma"})) {
    parser_.Refuse(AsciiUpper(parser_.token().text));
  } else if (parser_.Is("begin")) {
    ReadBlock(step);
  } else if (IsOneOf(parser_, {"loop", "while"})) {
    step->kind = Step::Kind::kLoop;
    if (parser_.Take("while")) step->value = ReadValue();
    ReadLoopBody(step);
  } else if (is_keyword && IsOneOf(parser_, {"exit", "continue"})) {
    ReadExit(step);
  } else if (is_keyword && parser_.Take("close")) {
    using enum Variable::Kind;
    step->kind = Step::Kind::kClose;
    step->variables = {ReadVariable({kCursor, kRefCursor, kBind})};
  } else if (IsOneOf(parser_, {"select", "with", "insert", "update", "delete", "merge", "commit",
                               "rollback", "savepoint", "set", "lock"})) {
    ReadSqlStep(step);
  } else {
    ReadAssignmentOrCall(step);
  }
  return true;
}

void Reader::ReadIf(Step* step) {
  step->kind = Step::Kind::kIf;
  do {
    Step branch{.kind = Step::Kind::kBranch, .value = ReadValue()};
    parser_.Expect("then");
    ReadSteps(&branch.steps);
    step->steps.push_back(std::move(branch));
  } while (parser_.Take("elsif"));
  if (parser_.Take("else")) {
    ReadSteps(&step->steps.emplace_back(Step{.kind = Step::Kind::kBranch}).steps);
  }
  parser_.Expect("end");
  parser_.Expect("if");
}

void Reader::ReadCase(Step* step) {
  step->kind = Step::Kind::kCase;
  const size_t begin = parser_.token().begin;
  auto choice = Make<ast::Case>(step->location);
  if (!parser_.Is("when")) choice->operand = ReadExpr(parser_);
  const std::string text = fmt::format("CASE {} ... END", parser_.TextSince(begin));
  const auto read_branch = [&] {
    ast::ExprPtr index = MakeInteger(static_cast<int32_t>(step->steps.size()), step->location);
    ReadSteps(&step->steps.emplace_back(Step{.kind = Step::Kind::kBranch}).steps);
    return index;
  };
  do {
    parser_.Expect("when");
    ast::ExprPtr condition = ReadExpr(parser_);
    parser_.Expect("then");
    choice->whens.push_back({.condition = std::move(condition), .result = read_branch()});
  } while (parser_.Is("when"));
  if (parser_.Take("else")) choice->else_result = read_branch();
  parser_.Expect("end");
  parser_.Expect("case");
  if (parser_.IsName()) parser_.Advance();
  step->value = AddValue(std::move(choice), text);
}

void Reader::ReadLoopBody(Step* step) {
  step->loop = loop_count_++;
  loops_.push_back({step->label, step->loop});
  parser_.Expect("loop");
  ReadSteps(&step->steps);
  parser_.Expect("end");
  parser_.Expect("loop");
  if (parser_.IsName()) parser_.Advance();
  loops_.pop_back();
}

bool Reader::IsQueryOfLoop() {
  Parser ahead = parser_;
  if (!ahead.Is(Word::kLeftParen)) return false;
  while (ahead.Take(Word::kLeftParen)) {
  }
  return BeginsQuery(ahead);
}

void Reader::ReadFor(Step* step) {
  Variable index{.kind = Variable::Kind::kRecord, .name = parser_.ReadName()};
  parser_.Expect("in");
  step->kind = Step::Kind::kRows;
  const VariableId named = parser_.IsName() ? Find(Parser(parser_).ReadName()) : kNone;
  if (IsQueryOfLoop()) {
    parser_.Advance();
    step->value = ReadSelect();
    parser_.Expect(Word::kRightParen);
    index.sample = step->value;
    step->targets = {{Add({.kind = Variable::Kind::kCursor, .sample = step->value})}};
  } else if (named != kNone && program_.variables[named].kind == Variable::Kind::kCursor &&
             !parser_.IsAhead(Word::kPercent)) {
    step->targets = {{ReadVariable({Variable::Kind::kCursor})}};
    step->arguments = ReadOptionalArguments();
    index.sample = program_.variables[named].sample;
  } else {
    step->kind = Step::Kind::kCount;
    index.kind = Variable::Kind::kValue;
    index.is_constant = true;
    SetPlainType(MakeType("int4", step->location), &index);
    step->is_reverse = parser_.Take("reverse");
    step->value = ReadValue();
    parser_.Expect(Word::kDotDot);
    step->last = ReadValue();
  }
  const size_t outer_begin = std::exchange(block_begin_, visible_.size());
  label_ = step->label;
  step->variables = {Declare(std::move(index))};
  ReadLoopBody(step);
  visible_.resize(std::exchange(block_begin_, outer_begin));
}

void Reader::ReadExit(Step* step) {
  step->kind = parser_.Is("exit") ? Step::Kind::kExit : Step::Kind::kContinue;
  parser_.Advance();
  const std::string label = parser_.IsName() && !parser_.Is("when") ? parser_.ReadName() : "";
  for (const OpenLoop& loop : loops_) {
    if (label.empty() || loop.label == label) step->loop = loop.number;
  }
  if (step->loop == kNone) {
    Complain(step->location, "PLS-00376: EXIT and CONTINUE must stand inside their loop");
  }
  if (parser_.Take("when")) step->value = ReadValue();
}

void Reader::ReadReturn(Step* step) {
  step->kind = Step::Kind::kReturn;
  if (parser_.Is(Word::kSemicolon) != (program_.result == kNone)) {
    Complain(step->location, program_.result == kNone
                                 ? "PLS-00372: only a function can return a value"
                                 : "PLS-00503: a function must return a value");
  }
  if (program_.result == kNone) return;
  step->targets = {{program_.result}};
  ReadAssignedValue(step);
}

void Reader::ReadRaise(Step* step) {
  step->kind = Step::Kind::kRaise;
  if (!parser_.Is(Word::kSemicolon)) {
    step->variables = {ReadVariable({Variable::Kind::kException})};
  } else if (open_handlers_ == 0) {
    Complain(step->location, "PLS-00367: RAISE without a name must stand inside a handler");
  }
}

void Reader::ReadSqlStep(Step* step) {
  step->kind = Step::Kind::kSql;
  // The parser of SQL would take BULK for an alias.
  for (Parser ahead = parser_; !ahead.AtEnd() && !ahead.Is(Word::kSemicolon); ahead.Advance()) {
    if (ahead.Is("bulk") && EqualsIgnoringCase(ahead.Ahead().text, "collect")) {
      parser_.Refuse("BULK COLLECT", ahead.location());
    }
  }
  step->value = ReadSql();
  step->targets = TakeInto(step->location);
  if (program_.sqls[step->value].kind == SqlKind::kQuery && step->targets.empty()) {
    Complain(step->location, "PLS-00428: an INTO clause is expected in this SELECT statement");
  }
}

std::vector<Argument> Reader::ReadOptionalUsing() {
  std::vector<Argument> arguments;
  if (!parser_.Take(Word::kUsing)) return arguments;
  ReadList(parser_, [&] {
    Argument argument;
    const bool is_input = parser_.Take("in");
    if (parser_.Take("out")) argument.mode = is_input ? Mode::kInOut : Mode::kOut;
    argument.value = ReadValue();
    arguments.push_back(std::move(argument));
  });
  return arguments;
}

void Reader::ReadExecute(Step* step) {
  step->kind = Step::Kind::kDynamic;
  parser_.Expect("immediate");
  step->value = ReadValue();
  if (parser_.Is(Word::kInto) || parser_.Is("bulk")) step->targets = ReadTargets();
  step->arguments = ReadOptionalUsing();
  step->is_returning =
      step->targets.empty() && (parser_.Take("returning") || parser_.Take("return"));
  if (step->is_returning) step->targets = ReadTargets();
}

void Reader::ReadOpen(Step* step) {
  using enum Variable::Kind;
  step->kind = Step::Kind::kOpen;
  step->targets = {{ReadVariable({kCursor, kRefCursor, kBind})}};
  if (program_.variables[step->targets[0].variable].kind == kCursor) {
    step->arguments = ReadOptionalArguments();
    return;
  }
  parser_.Expect("for");
  if (BeginsQuery(parser_) || IsQueryOfLoop()) {
    step->value = ReadSelect();
    return;
  }
  step->kind = Step::Kind::kOpenText;
  step->value = ReadValue();
  step->arguments = ReadOptionalUsing();
}

void Reader::ReadFetch(Step* step) {
  using enum Variable::Kind;
  step->kind = Step::Kind::kFetch;
  step->variables = {ReadVariable({kCursor, kRefCursor, kBind})};
  step->targets = ReadTargets();
}

void Reader::ReadAssignedValue(Step* step) {
  step->value = ReadValue();
  if (parser_.has_failed() || program_.sqls[step->value].is_copy) return;
  // A function of PL/SQL that gives the whole value may do all that a procedure does.
  const ast::Expr& value =
      *ast::As<ast::SelectStatement>(*program_.sqls[step->value].statement).targets[0].expr;
  const auto* const call = ast::TryAs<ast::FunctionCall>(&value);
  if (const auto* const name = ast::TryAs<ast::ColumnRef>(&value)) step->routine = name->names;
  if (call == nullptr || call->name[0].starts_with("pg_")) return;
  step->routine = call->name;
  const std::vector<Input> inputs = program_.sqls[step->value].inputs;
  for (const ast::ExprPtr& written : call->args) {
    const auto* const named = ast::TryAs<ast::NamedArgument>(written.get());
    ast::ExprPtr argument = ast::Clone(named != nullptr ? *named->value : *written);
    // Its binds get back the numbers that the parser has for them.
    ast::WalkExprs(*argument, [&](ast::Expr& part) {
      if (auto* const bind = ast::TryAs<ast::Parameter>(&part)) {
        const VariableId variable = inputs[bind->number - 1].place.variable;
        bind->number = parser_.NumberOfParameter(program_.variables[variable].name);
      }
      return ast::WalkStep::kDescend;
    });
    const std::string text = fmt::format("argument {}", step->arguments.size() + 1);
    step->arguments.push_back({.name = named != nullptr ? named->name : "",
                               .value = AddValue(std::move(argument), text)});
  }
}

void Reader::ReadAssignmentOrCall(Step* step) {
  if (IsAssignment(parser_)) {
    step->kind = Step::Kind::kAssign;
    step->targets = {ReadTarget()};
    parser_.Expect(Word::kAssign);
    return ReadAssignedValue(step);
  }
  step->kind = Step::Kind::kCall;
  step->routine = parser_.ReadNames();
  step->arguments = ReadOptionalArguments();
  if (parser_.Is(Word::kAssign)) parser_.Refuse("an element of a collection", step->location);
}

}  // namespace helios::sql::dialect::plsql
