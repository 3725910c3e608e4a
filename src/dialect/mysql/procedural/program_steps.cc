// The statements of a stored program.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/text_source.h"
#include "dialect/mysql/procedural/program_reader.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

using StepKind = Step::Kind;

// --- values

void ProgramReader::CheckRows(const ast::Expr& expr) {
  const auto* const column = ast::TryAs<ast::ColumnRef>(&expr);
  if (kind_ != ProgramKind::kTrigger || column == nullptr || column->names.size() != 2) return;
  if (!rows_.has_new && EqualsIgnoringCase(column->names[0], "new")) {
    Fail("HY000", 1363, "There is no NEW row in on DELETE trigger");
  } else if (!rows_.has_old && EqualsIgnoringCase(column->names[0], "old")) {
    Fail("HY000", 1363, "There is no OLD row in on INSERT trigger");
  }
}

Piece ProgramReader::ReadValue() {
  const size_t begin = parser_.token().begin;
  const ast::ExprPtr value = dialect::ReadExpr(parser_);
  if (parser_.has_failed()) return {};
  ast::WalkExprs(std::as_const(*value), [this](const ast::Expr& part) {
    CheckRows(part);
    return ast::WalkStep::kDescend;
  });
  return {std::string(parser_.TextSince(begin)), newest_};
}

// Numbers and texts are conditions too.
Piece ProgramReader::ReadTest() {
  Piece test = ReadValue();
  test.text = fmt::format("({}) IS TRUE", test.text);
  return test;
}

ProgramTarget ProgramReader::TargetNamed(const std::string& name) {
  if (name.starts_with('@')) return {.name = name.substr(1)};
  const uint32_t variable = FindVariable(name, ProgramVariable::Kind::kValue);
  if (variable == kNoVariable) Fail("42000", 1327, "Undeclared variable: " + name);
  return {.variable = variable};
}

ProgramTarget ProgramReader::ReadTarget() { return TargetNamed(ReadIntoVariable(parser_)); }

// --- statements

void ProgramReader::ReadSteps(std::vector<Step>* steps) {
  while (!parser_.AtEnd() && !parser_.Is(Word::kEnd) && !parser_.Is(Word::kElse) &&
         !parser_.Is(Word::kElseif) && !parser_.Is(Word::kWhen) && !parser_.Is(Word::kUntil)) {
    ReadStep(steps);
    parser_.Expect(Word::kSemicolon);
  }
}

void ProgramReader::ReadStep(std::vector<Step>* steps) {
  const Parser::Level level(parser_);
  if (parser_.has_failed()) return;
  if (parser_.IsName() && parser_.IsAhead(Word::kColon)) {
    std::string label = AsciiLower(parser_.ReadName());
    parser_.Advance();
    steps->push_back(ReadLabeled(std::move(label)));
    return;
  }
  switch (parser_.token().word) {
    case Word::kBegin:
    case Word::kLoop:
    case Word::kWhile:
    case Word::kRepeat:
      return steps->push_back(ReadLabeled(""));
    case Word::kIf:
      return steps->push_back(ReadIf());
    case Word::kCase:
      return steps->push_back(ReadCase());
    case Word::kLeave:
    case Word::kIterate:
    case Word::kReturn:
      return steps->push_back(ReadJump());
    case Word::kOpen:
    case Word::kFetch:
    case Word::kClose:
      return steps->push_back(ReadCursorStep());
    case Word::kSignal:
    case Word::kResignal:
      return steps->push_back(ReadSignal());
    case Word::kGet:
      return steps->push_back(ReadDiagnostics());
    case Word::kSet:
      return ReadSet(steps);
    default:
      return steps->push_back(ReadCommand());
  }
}

void ProgramReader::ReadBlock(Step* block) {
  const uint32_t outer = newest_;
  const size_t condition_count = conditions_.size();
  const auto first = static_cast<uint32_t>(program_.variables.size());
  while (parser_.Take(Word::kDeclare)) {
    ReadDeclaration(first, block);
    parser_.Expect(Word::kSemicolon);
  }
  ReadSteps(&block->steps);
  newest_ = outer;
  conditions_.resize(condition_count);
}

// A block or a loop.
Step ProgramReader::ReadLabeled(std::string label) {
  if (!label.empty() && std::ranges::count(labels_, label, &Label::name) > 0) {
    Fail("42000", 1309, "Redefining label " + label);
  }
  const Word word = parser_.token().word;
  Step step{.kind = word == Word::kBegin ? StepKind::kBlock : StepKind::kLoop,
            .label = ++program_.label_count};
  labels_.push_back({label, step.label, step.kind == StepKind::kLoop});
  if (parser_.Take(Word::kBegin)) {
    ReadBlock(&step);
  } else if (parser_.Take(Word::kWhile)) {
    step.value = ReadTest();
    parser_.Expect(Word::kDo);
    ReadSteps(&step.steps);
  } else if (parser_.Take(Word::kRepeat)) {
    ReadSteps(&step.steps);
    parser_.Expect(Word::kUntil);
    step.steps.push_back({.kind = StepKind::kLeave, .label = step.label, .value = ReadTest()});
  } else {
    parser_.Expect(Word::kLoop);
    ReadSteps(&step.steps);
  }
  labels_.pop_back();
  parser_.Expect(Word::kEnd);
  if (word != Word::kBegin) parser_.Expect(word);
  if (!label.empty() && parser_.IsName()) {
    const std::string end = AsciiLower(parser_.ReadName());
    if (end != label) {
      Fail("42000", 1310, fmt::format("End-label {} without match", end));
    }
  }
  return step;
}

Step ProgramReader::ReadIf() {
  Step choice{.kind = StepKind::kIf};
  do {
    parser_.Advance();
    Step branch{.kind = StepKind::kBranch, .value = ReadTest()};
    parser_.Expect(Word::kThen);
    ReadSteps(&branch.steps);
    choice.steps.push_back(std::move(branch));
  } while (parser_.Is(Word::kElseif));
  if (parser_.Take(Word::kElse)) {
    choice.steps.push_back({.kind = StepKind::kBranch});
    ReadSteps(&choice.steps.back().steps);
  }
  parser_.Expect(Word::kEnd, Word::kIf);
  return choice;
}

Step ProgramReader::ReadCase() {
  Step choice{.kind = StepKind::kIf};
  parser_.Advance();
  Piece operand;
  if (!parser_.Is(Word::kWhen)) operand = ReadValue();
  do {
    parser_.Expect(Word::kWhen);
    Step branch{.kind = StepKind::kBranch, .value = ReadValue()};
    branch.value.text = operand.text.empty()
                            ? fmt::format("({}) IS TRUE", branch.value.text)
                            : fmt::format("({}) = ({})", operand.text, branch.value.text);
    parser_.Expect(Word::kThen);
    ReadSteps(&branch.steps);
    choice.steps.push_back(std::move(branch));
  } while (parser_.Is(Word::kWhen));
  Step otherwise{.kind = StepKind::kBranch};
  if (parser_.Take(Word::kElse)) {
    ReadSteps(&otherwise.steps);
  } else {
    otherwise.steps.push_back(
        {.kind = StepKind::kSignal,
         .value = {"'Case not found for CASE statement'"},
         .number = {"1339"},
         .conditions = {{.kind = ProgramCondition::Kind::kState, .sqlstate = "20000"}}});
  }
  choice.steps.push_back(std::move(otherwise));
  parser_.Expect(Word::kEnd, Word::kCase);
  return choice;
}

Step ProgramReader::ReadJump() {
  if (parser_.Take(Word::kReturn)) {
    if (kind_ != ProgramKind::kFunction) {
      Fail("42000", 1313, "RETURN is only allowed in a FUNCTION");
    }
    has_return_ = true;
    return {.kind = StepKind::kReturn, .value = ReadValue()};
  }
  const bool leaves = parser_.Is(Word::kLeave);
  parser_.Advance();
  const std::string name = AsciiLower(parser_.ReadName());
  const auto label = std::ranges::find(labels_, name, &Label::name);
  if (label == labels_.end() || (!leaves && !label->is_loop)) {
    Fail("42000", 1308,
         fmt::format("{} with no matching label: {}", leaves ? "LEAVE" : "ITERATE", name));
    return {};
  }
  return {.kind = leaves ? StepKind::kLeave : StepKind::kIterate, .label = label->number};
}

Step ProgramReader::ReadCursorStep() {
  Step step{.kind = parser_.Is(Word::kOpen)    ? StepKind::kOpen
                    : parser_.Is(Word::kFetch) ? StepKind::kFetch
                                               : StepKind::kClose};
  parser_.Advance();
  const bool fetches = step.kind == StepKind::kFetch;
  if (fetches && !parser_.Take(Word::kNext, Word::kFrom)) parser_.Take(Word::kFrom);
  const std::string name = parser_.ReadName();
  step.targets.push_back({FindVariable(name, ProgramVariable::Kind::kCursor)});
  if (step.targets[0].variable == kNoVariable) {
    Fail("42000", 1324, "Undefined CURSOR: " + name);
  }
  if (!fetches) return step;
  parser_.Expect(Word::kInto);
  dialect::ReadList(parser_, [&] { step.targets.push_back(ReadTarget()); });
  return step;
}

// One step for each assignment, so that later ones see what earlier ones have set.
void ProgramReader::ReadSet(std::vector<Step>* steps) {
  parser_.Advance();
  dialect::ReadList(parser_, [&] {
    const std::string_view name =
        parser_.Is(TokenKind::kName) ? parser_.token().value : parser_.token().text;
    const uint32_t row = parser_.IsName() && parser_.IsAhead(Word::kDot)
                             ? FindVariable(name, ProgramVariable::Kind::kRow)
                             : kNoVariable;
    ProgramTarget target;
    if (row != kNoVariable) {
      const ast::NameList names = parser_.ReadNames();
      if (program_.variables[row].name == "old") {
        Fail("HY000", 1362, "Updating of OLD row is not allowed in trigger");
      } else if (!rows_.has_new) {
        Fail("HY000", 1363, "There is no NEW row in on DELETE trigger");
      } else if (!rows_.may_change) {
        Fail("HY000", 1362, "Updating of NEW row is not allowed in after trigger");
      }
      target = {row, names.back()};
    } else if (parser_.Is(TokenKind::kVariable) ||
               (parser_.IsName() &&
                FindVariable(name, ProgramVariable::Kind::kValue) != kNoVariable)) {
      target = ReadTarget();
    } else {
      const size_t begin = parser_.token().begin;
      SkipSetting(parser_);
      steps->push_back({.value = {"SET " + std::string(parser_.TextSince(begin)), newest_}});
      return;
    }
    if (!parser_.Take(Word::kAssign)) parser_.Expect(Word::kEquals);
    steps->push_back(
        {.kind = StepKind::kAssign, .value = ReadValue(), .targets = {std::move(target)}});
  });
}

Step ProgramReader::ReadCommand() {
  const size_t begin = parser_.token().begin;
  if (parser_.Is(Word::kUse) || parser_.Is(Word::kLock) || parser_.Is(Word::kUnlock) ||
      parser_.Is(Word::kLoad)) {
    Fail("0A000", 1314, AsciiUpper(parser_.token().text) + " is not allowed in stored procedures");
  }
  const ast::StatementPtr statement = dialect::ReadStatement(parser_);
  if (parser_.has_failed()) return {};
  Step step{.value = {std::string(parser_.TextSince(begin)), newest_}};
  ast::WalkExprs(std::as_const(*statement), [this](const ast::Expr& part) {
    CheckRows(part);
    return ast::WalkStep::kDescend;
  });
  if (const auto* const perform = ast::TryAs<ast::PerformStatement>(statement.get())) {
    for (const std::string& name : perform->into) step.targets.push_back(TargetNamed(name));
  }
  if (kind_ == ProgramKind::kProcedure || kind_ == ProgramKind::kEvent) return step;
  const auto* const series = ast::TryAs<ast::SeriesStatement>(statement.get());
  if (statement->kind == ast::StatementKind::kSelect) {
    Fail("0A000", 1415,
         fmt::format("Not allowed to return a result set from a {}",
                     kind_ == ProgramKind::kFunction ? "function" : "trigger"));
  } else if (statement->kind == ast::StatementKind::kTransaction ||
             (series != nullptr && series->commits)) {
    Fail("HY000", 1422,
         "Explicit or implicit commit is not allowed in stored function or trigger.");
  }
  return step;
}

}  // namespace helios::sql::mysql
