// Whole texts: a statement of SQL, a block, and the definitions of routines and triggers.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/routine_source.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/parser/reader.h"
#include "dialect/oracle/procedural/parser/stored.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::plsql {
namespace {

constexpr size_t kRequestBytesMax = size_t{16} << 20;

struct WrittenBind {
  std::string name;  // As the parser has it.
  int location = 0;
};

// All binds of a text that has been read without an error, in its order.
std::vector<WrittenBind> FindWrittenBinds(std::string_view text) {
  std::vector<WrittenBind> binds;
  if (!text.contains(':')) return binds;
  Parser parser(text, oracle::SyntaxOf(), oracle::kLexis);
  while (!parser.AtEnd()) {
    const int location = parser.location();
    const bool is_bind = parser.Is(Word::kColon);
    parser.Advance();
    if (!is_bind) continue;
    const bool is_name = parser.Is(TokenKind::kWord) || parser.Is(TokenKind::kName);
    binds.push_back({is_name ? parser.ReadLabel() : std::string(parser.token().text), location});
  }
  return binds;
}

}  // namespace

void Reader::NumberBindsByPlace(Step* step) {
  const std::vector<WrittenBind> written = FindWrittenBinds(text_);
  const ast::NameList into = std::exchange(parser_.into(), {});
  Sql& sql = program_.sqls[step->value];
  if (sql.kind == SqlKind::kDefinition && !written.empty()) {
    return parser_.Fail(
        oracle::Numbered(1027, "bind variables not allowed for data definition operations"));
  }
  const auto is_bind = [](const std::string& name) { return name.starts_with(':'); };
  if (!std::ranges::all_of(into, is_bind) || into.size() > written.size() ||
      (sql.kind == SqlKind::kQuery && !into.empty())) {
    return parser_.Fail(
        oracle::Numbered(905, "missing keyword: INTO takes variables only in PL/SQL"));
  }
  for (const WrittenBind& bind : written) {
    const VariableId id = Add({.kind = Variable::Kind::kBind, .name = bind.name});
    program_.binds.push_back(id);
    // RETURNING ends its statement.
    if (program_.binds.size() + into.size() > written.size()) {
      step->targets.push_back({id});
    } else {
      sql.inputs.push_back({{id}});
    }
  }
  ast::WalkExprs(*sql.statement, [&](ast::Expr& part) {
    auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    if (parameter == nullptr) return ast::WalkStep::kDescend;
    const auto found = std::ranges::lower_bound(written, part.location, {}, &WrittenBind::location);
    parameter->number = static_cast<int>(found - written.begin()) + 1;
    if (found == written.end() || found->location != part.location) {
      parser_.Refuse("a bind in this place", part.location);
    }
    return ast::WalkStep::kDescend;
  });
}

void Reader::ReadPlainStatement() {
  is_plain_ = true;
  program_.body = {.kind = Step::Kind::kSql, .value = ReadSql()};
  parser_.Take(Word::kSemicolon);
  if (!parser_.AtEnd()) parser_.Fail();
  if (parser_.has_failed()) return;
  // Comments may say whose trace it is.
  program_.sqls[program_.body.value].text = text_;
  NumberBindsByPlace(&program_.body);
}

void Reader::ReadCallStatement() {
  Step call{.kind = Step::Kind::kCall, .location = parser_.location()};
  Parser ahead = parser_;
  while (!ahead.AtEnd() && !ahead.Is(Word::kInto)) ahead.Advance();
  if (ahead.AtEnd()) {
    call.routine = parser_.ReadNames();
    call.arguments = ReadOptionalArguments();
  } else {
    call.kind = Step::Kind::kAssign;
    ReadAssignedValue(&call);
    parser_.Expect(Word::kInto);
    call.targets = {ReadTarget()};
  }
  program_.body.steps.push_back(std::move(call));
}

bool Reader::TakeDefinitionHead(Definition* definition) {
  using enum Definition::Action;
  Parser ahead = parser_;
  size_t word_count = 1;
  if (ahead.Take("create")) {
    definition->action = ahead.Take(Word::kOr, Word::kReplace) ? kReplace : kCreate;
    if (definition->action == kReplace) word_count += 2;
    if (ahead.Take("editionable") || ahead.Take("noneditionable")) ++word_count;
  } else if (ahead.Take("drop")) {
    definition->action = kDrop;
  } else if (ahead.Take("alter")) {
    definition->action = kCompile;
  } else {
    return false;
  }
  if (ahead.Is("package")) parser_.Refuse("a package", ahead.location());
  if (ahead.Is("type")) parser_.Refuse("a type of objects or collections", ahead.location());
  if (!ahead.Is("procedure") && !ahead.Is("function") && !ahead.Is("trigger")) return false;
  definition->object = ahead.Is("procedure")  ? Definition::Object::kProcedure
                       : ahead.Is("function") ? Definition::Object::kFunction
                                              : Definition::Object::kTrigger;
  for (; word_count > 0; --word_count) parser_.Advance();
  return true;
}

void Reader::ReadRoutineOptions() {
  while (!parser_.AtEnd() && !parser_.Take("is") && !parser_.Take("as")) {
    if (parser_.Take("authid")) {
      if (!parser_.Take("current_user")) parser_.Refuse("AUTHID DEFINER");
    } else if (parser_.Is("pipelined") || parser_.Is("aggregate") || parser_.Is("accessible")) {
      parser_.Refuse(AsciiUpper(parser_.token().text));
    } else if (!parser_.Take("deterministic") && !parser_.Take("parallel_enable") &&
               !parser_.Take("result_cache")) {  // These three only allow what is not done here.
      parser_.Fail();
    }
  }
  if (parser_.Is("language") || parser_.Is("external")) parser_.Refuse("an external routine");
}

void Reader::ReadRoutine() {
  is_stored_ = true;
  const bool is_function = parser_.Take("function");
  if (!is_function) parser_.Expect("procedure");
  program_.name = parser_.ReadRelation();
  label_ = program_.body.label = program_.name.name;
  program_.parameters = ReadOptionalParameters();
  if (is_function) {
    parser_.Expect("return");
    Variable result{.name = std::string(parser_.Is("date") ? kDateResult : "(result)")};
    ReadTypeOf(&result);
    program_.result = Add(std::move(result));
  }
  ReadRoutineOptions();
  ReadBlock(&program_.body);
}

std::string Reader::ReadTriggerEvents() {
  std::string events;
  do {
    if (!parser_.Is("insert") && !parser_.Is("update") && !parser_.Is("delete")) {
      parser_.Refuse("a trigger for " + AsciiUpper(parser_.token().text));
    }
    events += (events.empty() ? "" : " OR ") + AsciiUpper(parser_.token().text);
    parser_.Advance();
    if (!parser_.Take("of")) continue;
    ast::NameList columns;
    ReadList(parser_, [&] { columns.push_back(parser_.ReadName()); });
    for (const std::string& column : columns) {
      events += (&column == &columns.front() ? " OF " : ", ") + QuoteIdentifier(column);
    }
  } while (parser_.Take(Word::kOr));
  return events;
}

void Reader::ReadTriggerRows() {
  if (!parser_.Take("referencing")) return;
  while (parser_.Is("new") || parser_.Is("old")) {
    const std::string row = parser_.ReadLabel();
    parser_.Take("as");
    if (parser_.ReadLabel() != row) parser_.Refuse("another name for NEW or OLD");
  }
}

void Reader::ReadTrigger(Definition* definition) {
  is_stored_ = true;
  const size_t begin = parser_.token().begin;
  parser_.Advance();
  definition->name = parser_.ReadRelation();
  const bool is_before = parser_.Take("before");
  const bool is_instead = !is_before && parser_.Take("instead");
  if (parser_.Is("for")) parser_.Refuse("a compound trigger");
  if (!is_before) parser_.Expect(is_instead ? "of" : "after");
  const std::string events = ReadTriggerEvents();
  parser_.Expect("on");
  const ast::RelationName table = parser_.ReadRelation();
  ReadTriggerRows();
  bool is_for_rows = is_instead;
  if (parser_.Take("for")) {
    parser_.Expect("each");
    parser_.Expect("row");
    is_for_rows = true;
  }
  if (parser_.Is("follows") || parser_.Is("precedes")) parser_.Refuse("an order of triggers");
  definition->is_disabled = !parser_.Take("enable") && parser_.Take("disable");
  if (is_for_rows) {
    Declare({.kind = Variable::Kind::kRecord, .name = "new", .is_constant = !is_before});
    Declare({.kind = Variable::Kind::kRecord, .name = "old", .is_constant = true});
  }
  const SqlId condition = parser_.Take("when") ? ReadValue() : kNone;
  if (parser_.Is("call")) parser_.Refuse("CALL as the body of a trigger");
  parser_.Take("declare");
  ReadBlock(&program_.body);
  if (parser_.has_failed()) return;
  Result<std::string> routine =
      WriteTrigger(program_, condition, fmt::format("{};", parser_.TextSince(begin)));
  if (!routine.ok()) return parser_.Fail(std::move(routine).status());
  definition->routine = std::move(*routine);
  const std::string_view timing = is_before ? "BEFORE" : is_instead ? "INSTEAD OF" : "AFTER";
  definition->trigger =
      fmt::format("{} {} ON {} FOR EACH {}", timing, events,
                  QuoteQualifiedName(dialect::NamesOf(table)), is_for_rows ? "ROW" : "STATEMENT");
}

void Reader::ReadDefinition(Definition* definition) {
  using enum Definition::Action;
  const bool is_trigger = definition->object == Definition::Object::kTrigger;
  if (definition->action == kDrop || definition->action == kCompile) {
    parser_.Advance();
    definition->may_be_missing = TakeIfExists(parser_);
    definition->name = parser_.ReadRelation();
    if (definition->action == kDrop || parser_.Take("compile")) return;
    definition->action = parser_.Is("enable") ? kEnable : kDisable;
    if (!is_trigger || (!parser_.Take("enable") && !parser_.Take("disable"))) parser_.Fail();
    return;
  }
  if (is_trigger) return ReadTrigger(definition);
  const size_t begin = parser_.token().begin;
  ReadRoutine();
  if (parser_.has_failed()) return;
  definition->name = program_.name;
  definition->routine = WriteRoutine(program_, fmt::format("{};", parser_.TextSince(begin)));
}

Status Reader::ErrorOfPlSql() const {
  const Status& error = parser_.error();
  if (!error.Is(ErrorCode::kSyntaxError)) return error;
  return CompileError(text_, error.info().position - 1, "PLS-00103: " + error.info().message);
}

Result<Request> Reader::ReadWhole() {
  Request request{.kind = Request::Kind::kBlock};
  if (parser_.Take(Word::kShiftLeft)) {
    program_.body.label = parser_.ReadName();
    parser_.Expect(Word::kShiftRight);
  }
  if (parser_.Take("declare") || parser_.Is("begin") || !program_.body.label.empty()) {
    ReadBlock(&program_.body);
  } else if (parser_.Take("call")) {
    ReadCallStatement();
  } else if (TakeDefinitionHead(&request.definition)) {
    request.kind = Request::Kind::kDefinition;
    ReadDefinition(&request.definition);
  } else {
    request.kind = Request::Kind::kSql;
    ReadPlainStatement();
    HELIOS_TRY(parser_.error());
  }
  parser_.Take(Word::kSemicolon);
  if (!parser_.AtEnd()) parser_.Fail();
  HELIOS_TRY(ErrorOfPlSql());
  if (request.kind == Request::Kind::kBlock) {
    // The parser has numbered them as they came, also those that no tree has kept.
    std::vector<VariableId> binds;
    binds.reserve(parser_.parameter_names().size());
    for (const std::string& name : parser_.parameter_names()) binds.push_back(FindBind(name));
    program_.binds = std::move(binds);
  }
  request.program = std::move(program_);
  return request;
}

Result<Program> Reader::ReadWholeRoutine() {
  ReadRoutine();
  HELIOS_TRY(ErrorOfPlSql());
  return std::move(program_);
}

Result<Request> ReadRequest(std::string_view text) {
  if (text.size() > kRequestBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a statement may have at most {} bytes", kRequestBytesMax);
  }
  return Reader(text).ReadWhole();
}

Result<std::optional<Program>> ReadStoredRoutine(std::string_view body) {
  const std::string source = SourceInBody(kRoutineMark, body);
  if (source.empty()) return std::optional<Program>();
  HELIOS_TRY(Program program, Reader(source).ReadWholeRoutine());
  return std::optional<Program>(std::move(program));
}

}  // namespace helios::sql::dialect::plsql
