// What stands before the statements of a stored program and of its blocks: parameters,
// characteristics and declarations. And the statements about conditions.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/sqlstate.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/procedural/program_reader.h"
#include "dialect/mysql/rules/fit.h"
#include "dialect/mysql/rules/labels.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

using DeclaredKind = ProgramVariable::Kind;

void ProgramReader::Fail(std::string_view sqlstate, uint16_t number, const std::string& message) {
  parser_.Fail(psm::Signaled(sqlstate, number, message));
}

Program ProgramReader::Read() {
  program_.modes = {parser_.lexis().modes};
  if (kind_ == ProgramKind::kTrigger) {
    for (const char* const name : {"new", "old"}) {
      Declare({.kind = DeclaredKind::kRow, .name = name}, 0);
    }
  } else if (kind_ == ProgramKind::kEvent) {
    ReadSchedule();
  } else {
    ReadParameters();
    if (kind_ == ProgramKind::kFunction) {
      parser_.Expect("returns");
      ReadType(&program_.result);
    }
    ReadCharacteristics();
  }
  const size_t begin = parser_.token().begin;
  program_.body.kind = Step::Kind::kBlock;
  program_.body.label = ++program_.label_count;
  ReadStep(&program_.body.steps);
  program_.body_text = parser_.TextSince(begin);
  if (kind_ == ProgramKind::kFunction && !has_return_) {
    Fail("42000", 1320, "No RETURN found in FUNCTION");
  }
  return std::move(program_);
}

void ProgramReader::ReadType(ProgramVariable* variable) {
  const size_t begin = parser_.token().begin;
  const bool is_enum = parser_.Is(Word::kEnum);
  const bool has_labels = is_enum || parser_.Is(Word::kSet);
  Definition unused(ast::RelationName{});
  ColumnType type = ReadColumnType(parser_, "value", &unused);
  variable->written_type = parser_.TextSince(begin);
  variable->type = has_labels ? dialect::MakeType("text", -1) : std::move(type.type);
  variable->declared_type = std::move(type.declared);
  if (has_labels) {
    variable->declared_type = FormatDeclaredLabels(
        {is_enum ? Labels::Kind::kEnum : Labels::Kind::kSet,
         variable == &program_.result ? Labels::Owner::kResult : Labels::Owner::kVariable,
         type.labels});
  }
  const Fitting fitting{.is_strict = IsStrict(program_.modes)};
  if (is_enum) {
    variable->restriction = OnlyLabels(std::move(type.labels), fitting);
  } else if (has_labels) {
    variable->restriction = OnlyMembers(std::move(type.labels), fitting);
  } else if (type.check != nullptr) {
    variable->restriction = OnlyUnsigned(fitting);
  }
  if (!type.is_text && !has_labels) return;
  variable->collation =
      type.collation.empty() ? CollationOf(kDefaultCollation) : std::move(type.collation);
}

void ProgramReader::ReadParameters() {
  parser_.Expect(Word::kLeftParen);
  if (parser_.Take(Word::kRightParen)) return;
  dialect::ReadList(parser_, [&] {
    ProgramVariable parameter;
    if (kind_ == ProgramKind::kProcedure && !parser_.Take(Word::kIn)) {
      parameter.mode = parser_.Take(Word::kOut)     ? ast::ParameterMode::kOut
                       : parser_.Take(Word::kInout) ? ast::ParameterMode::kInOut
                                                    : ast::ParameterMode::kIn;
    }
    parameter.written_name = parser_.ReadName();
    parameter.name = AsciiLower(parameter.written_name);
    if (FindVariable(parameter.name, DeclaredKind::kValue) != kNoVariable) {
      Fail("42000", 1330, "Duplicate parameter: " + parameter.name);
    }
    ReadType(&parameter);
    Declare(std::move(parameter), 0);
    ++program_.parameter_count;
  });
  parser_.Expect(Word::kRightParen);
}

// What they say of a program's statements is for its readers, in MySQL too.
void ProgramReader::ReadCharacteristics() {
  while (!parser_.AtEnd()) {
    if (parser_.Take(Word::kComment)) {
      program_.comment = parser_.ReadText();
    } else if (parser_.Take(Word::kDeterministic)) {
      program_.is_deterministic = true;
    } else if (parser_.Take(Word::kNot, Word::kDeterministic)) {
      program_.is_deterministic = false;
    } else if (parser_.Take(Word::kNo, Word::kSql)) {
      program_.data_access = "NO SQL";
    } else if (parser_.Take(Word::kContains, Word::kSql)) {
      program_.data_access = "CONTAINS SQL";
    } else if (parser_.Is(Word::kReads) || parser_.Is(Word::kModifies)) {
      program_.data_access = parser_.Is(Word::kReads) ? "READS SQL DATA" : "MODIFIES SQL DATA";
      parser_.Advance();
      parser_.Expect(Word::kSql, Word::kData);
    } else if (parser_.Take(Word::kSql, Word::kSecurity)) {
      program_.runs_as_invoker = parser_.Take(Word::kInvoker);
      if (!program_.runs_as_invoker) parser_.Expect(Word::kDefiner);
    } else if (!parser_.Take(Word::kLanguage, Word::kSql)) {
      return;
    }
  }
}

// ON SCHEDULE EVERY 1 DAY STARTS … ON COMPLETION PRESERVE ENABLE COMMENT '…' DO
void ProgramReader::ReadSchedule() {
  schedule_ = ReadEventChange(parser_);
  if (!schedule_.has_schedule) parser_.Fail();
  schedule_.enabled = schedule_.enabled.value_or(true);
  if (parser_.Take(Word::kComment)) program_.comment = parser_.ReadText();
  parser_.Expect(Word::kDo);
}

// --- declarations

uint32_t ProgramReader::FindVariable(std::string_view name, DeclaredKind kind) const {
  const std::vector<ProgramVariable>& variables = program_.variables;
  uint32_t at = newest_;
  while (at != kNoVariable &&
         (variables[at].kind != kind || !EqualsIgnoringCase(variables[at].name, name))) {
    at = variables[at].previous;
  }
  return at;
}

uint32_t ProgramReader::Declare(ProgramVariable variable, uint32_t first) {
  const uint32_t same = FindVariable(variable.name, variable.kind);
  if (same != kNoVariable && same >= first) {
    const char* const word = variable.kind == DeclaredKind::kCursor ? "cursor" : "variable";
    Fail("42000", variable.kind == DeclaredKind::kCursor ? 1333 : 1331,
         fmt::format("Duplicate {}: {}", word, variable.name));
  }
  variable.previous = newest_;
  program_.variables.push_back(std::move(variable));
  newest_ = static_cast<uint32_t>(program_.variables.size() - 1);
  return newest_;
}

void ProgramReader::ReadDeclaration(uint32_t first, Step* block) {
  if (parser_.Is(Word::kContinue) || parser_.Is(Word::kExit)) {
    block->steps.push_back(ReadHandler());
    return;
  }
  const auto comes_behind = [block](Step::Kind kind) {
    return std::ranges::count(block->steps, kind, &Step::kind) > 0;
  };
  ast::NameList names;
  dialect::ReadList(parser_, [&] { names.push_back(AsciiLower(parser_.ReadName())); });
  Step step;
  if (names.size() == 1 && parser_.Take(Word::kCursor, Word::kFor)) {
    if (comes_behind(Step::Kind::kHandler)) {
      Fail("42000", 1338, "Cursor declaration after handler declaration");
    }
    const size_t begin = parser_.token().begin;
    dialect::ReadQuery(parser_);
    step.kind = Step::Kind::kCursor;
    step.value = {std::string(parser_.TextSince(begin)), newest_};
    step.targets.push_back({Declare({.kind = DeclaredKind::kCursor, .name = names[0]}, first)});
    block->steps.push_back(std::move(step));
    return;
  }
  if (comes_behind(Step::Kind::kCursor) || comes_behind(Step::Kind::kHandler)) {
    Fail("42000", 1337, "Variable or condition declaration after cursor or handler declaration");
  }
  if (names.size() == 1 && parser_.Take(Word::kCondition, Word::kFor)) {
    if (!parser_.Is(Word::kSqlstate) && !parser_.Is(TokenKind::kInteger)) parser_.Fail();
    conditions_.emplace_back(names[0], ReadCondition());
    return;
  }
  ProgramVariable model;
  ReadType(&model);
  step.kind = Step::Kind::kDeclare;
  if (parser_.Take(Word::kDefault)) step.value = ReadValue();
  for (std::string& name : names) {
    step.targets.push_back({Declare({.name = std::move(name),
                                     .type = ast::Clone(model.type),
                                     .collation = model.collation,
                                     .restriction = model.restriction,
                                     .declared_type = model.declared_type},
                                    first)});
  }
  block->steps.push_back(std::move(step));
}

// --- conditions

ProgramCondition ProgramReader::ReadCondition() {
  using Kind = ProgramCondition::Kind;
  if (parser_.Take(Word::kSqlexception)) return {.kind = Kind::kException};
  if (parser_.Take(Word::kSqlwarning)) return {.kind = Kind::kWarning};
  if (parser_.Take(Word::kNot)) {
    parser_.Expect("found");
    return {.kind = Kind::kNotFound};
  }
  if (parser_.Is(TokenKind::kInteger)) {
    const int64_t number = parser_.ReadWholeNumber();
    if (number < 1 || number > UINT16_MAX) parser_.FailBefore();
    return {.kind = Kind::kNumber, .number = static_cast<uint16_t>(number)};
  }
  if (parser_.Take(Word::kSqlstate)) {
    parser_.Take(Word::kValue);
    std::string sqlstate = parser_.ReadText();
    if (!IsSqlState(sqlstate) || sqlstate.starts_with("00")) {
      Fail("42000", 1407, fmt::format("Bad SQLSTATE: '{}'", sqlstate));
    }
    return {.kind = Kind::kState, .sqlstate = std::move(sqlstate)};
  }
  const std::string name = AsciiLower(parser_.ReadName());
  for (auto known = conditions_.rbegin(); known != conditions_.rend(); ++known) {
    if (known->first == name) return known->second;
  }
  Fail("42000", 1319, "Undefined CONDITION: " + name);
  return {};
}

Step ProgramReader::ReadHandler() {
  Step handler{.kind = Step::Kind::kHandler, .exits = parser_.Is(Word::kExit)};
  parser_.Advance();
  parser_.Expect(Word::kHandler, Word::kFor);
  dialect::ReadList(parser_, [&] { handler.conditions.push_back(ReadCondition()); });
  // Its statement cannot leave the loops around it.
  std::vector<Label> outer = std::exchange(labels_, {});
  ReadStep(&handler.steps);
  labels_ = std::move(outer);
  return handler;
}

// SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'No.', and RESIGNAL.
Step ProgramReader::ReadSignal() {
  Step signal{.kind = Step::Kind::kSignal, .exits = parser_.Is(Word::kResignal)};
  parser_.Advance();
  if (!signal.exits || parser_.Is(Word::kSqlstate) || parser_.IsName()) {
    signal.conditions.push_back(ReadCondition());
    if (signal.conditions[0].kind != ProgramCondition::Kind::kState) {
      Fail("HY000", 1646, "SIGNAL/RESIGNAL can only use a CONDITION defined with SQLSTATE");
    }
  }
  if (!parser_.Take(Word::kSet)) return signal;
  dialect::ReadList(parser_, [&] {
    Piece* const item = parser_.Take("message_text")  ? &signal.value
                        : parser_.Take("mysql_errno") ? &signal.number
                                                      : nullptr;
    if (item == nullptr) return parser_.Refuse("this item of a condition");
    parser_.Expect(Word::kEquals);
    *item = ReadValue();
  });
  return signal;
}

// GET DIAGNOSTICS n = ROW_COUNT, and GET STACKED DIAGNOSTICS CONDITION 1 @text = MESSAGE_TEXT
Step ProgramReader::ReadDiagnostics() {
  Step all{.kind = Step::Kind::kBlock, .label = ++program_.label_count};
  Step step{.kind = Step::Kind::kDiagnostics};
  parser_.Expect(Word::kGet);
  if (!parser_.Take(Word::kCurrent)) parser_.Take("stacked");
  parser_.Expect("diagnostics");
  const bool is_of_condition = parser_.Take(Word::kCondition);
  // A program sees the one condition that was raised last.
  if (is_of_condition) dialect::ReadExpr(parser_, dialect::power::kOperand);
  dialect::ReadList(parser_, [&] {
    ProgramTarget target = ReadTarget();
    parser_.Expect(Word::kEquals);
    if (!is_of_condition && parser_.Take("row_count")) {
      all.steps.push_back(
          {.kind = Step::Kind::kAssign, .value = {"ROW_COUNT()"}, .targets = {std::move(target)}});
      return;
    }
    step.targets.push_back(std::move(target));
    if (!is_of_condition) {
      parser_.Expect("number");
      step.items.push_back(Step::Item::kCount);
    } else if (parser_.Take("message_text")) {
      step.items.push_back(Step::Item::kMessage);
    } else if (parser_.Take("mysql_errno")) {
      step.items.push_back(Step::Item::kNumber);
    } else if (parser_.Take(Word::kReturnedSqlstate)) {
      step.items.push_back(Step::Item::kState);
    } else {
      parser_.Refuse("this item of a condition");
    }
  });
  all.steps.push_back(std::move(step));
  return all;
}

}  // namespace helios::sql::mysql
