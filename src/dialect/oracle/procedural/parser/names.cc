// Which variable a name means, and the statements and expressions that read variables.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/text_source.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/parser/reader.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::plsql {
namespace {

// Names are searched one by one.
constexpr size_t kVariableCountMax = 65'535;

SqlKind KindOfSql(Parser& parser) {
  using enum SqlKind;
  static constexpr std::pair<std::string_view, SqlKind> kKinds[] = {
      {"insert", kInsert},      {"update", kUpdate},           {"delete", kDelete},
      {"merge", kMerge},        {"commit", kOfTransaction},    {"rollback", kOfTransaction},
      {"lock", kOfTransaction}, {"savepoint", kOfTransaction}, {"select", kQuery},
      {"with", kQuery},         {"explain", kQuery},
  };
  for (const auto& [word, kind] : kKinds) {
    if (parser.Is(word)) return kind;
  }
  const std::string next = AsciiLower(parser.Ahead().text);
  if (parser.Is("set")) return next == "role" ? kOfSession : kOfTransaction;
  if (parser.Is("alter") && next == "session") return kOfSession;
  return parser.Is(Word::kLeftParen) ? kQuery : kDefinition;
}

}  // namespace

Status CompileError(std::string_view text, int location, std::string_view what) {
  const std::string_view before = text.substr(0, Utf8Offset(text, std::max(location, 0)));
  return oracle::Numbered(
      6550,
      fmt::format("line {}, column {}:\n{}", std::ranges::count(before, '\n') + 1,
                  Utf8Length(before.substr(before.rfind('\n') + 1)) + 1, what),
      location + 1);
}

Reader::Reader(std::string_view text)
    : text_(text), parser_(text, oracle::SyntaxOf(), oracle::kLexis) {
  Declare({.kind = Variable::Kind::kCursor, .name = "sql", .is_constant = true});
  Declare({.name = "sqlcode", .is_constant = true});
  Declare({.name = "sqlerrm", .is_constant = true});
  block_begin_ = visible_.size();
}

void Reader::Complain(int location, std::string_view what) {
  if (!parser_.has_failed()) parser_.Fail(CompileError(text_, location, what));
}

void Reader::FailUndeclared(int location, const ast::NameList& names) {
  Complain(location, fmt::format("PLS-00201: identifier '{}' must be declared",
                                 SwapCase(fmt::format("{}", fmt::join(names, ".")))));
}

int Reader::LineAt(size_t byte_offset) {
  for (; line_offset_ < byte_offset; ++line_offset_) line_ += text_[line_offset_] == '\n' ? 1 : 0;
  return line_;
}

VariableId Reader::Add(Variable variable) {
  if (program_.variables.size() == kVariableCountMax) {
    parser_.Refuse(fmt::format("a text with more than {} variables", kVariableCountMax));
  }
  program_.variables.push_back(std::move(variable));
  return static_cast<VariableId>(program_.variables.size() - 1);
}

VariableId Reader::Declare(Variable variable) {
  for (size_t i = block_begin_; i < visible_.size(); ++i) {
    if (visible_[i].name != variable.name) continue;
    Complain(parser_.location(),
             fmt::format("PLS-00371: '{}' is declared twice", SwapCase(variable.name)));
  }
  visible_.push_back({.name = variable.name, .label = label_});
  return visible_.back().variable = Add(std::move(variable));
}

VariableId Reader::Find(std::string_view name, std::string_view label) const {
  for (size_t i = visible_.size(); i-- > 0;) {
    const Entry& entry = visible_[i];
    if (entry.name == name && (label.empty() || entry.label == label)) return entry.variable;
  }
  return kNone;
}

VariableId Reader::FindBind(const std::string& name) {
  if (is_stored_) {
    Complain(parser_.location(), fmt::format("PLS-00049: bad bind variable '{}'", SwapCase(name)));
  }
  for (const VariableId bind : program_.binds) {
    if (program_.variables[bind].name == name) return bind;
  }
  return program_.binds.emplace_back(Add({.kind = Variable::Kind::kBind, .name = name}));
}

std::optional<Place> Reader::Resolve(const ast::NameList& names) const {
  using enum Variable::Kind;
  if (names.empty() || is_plain_) return std::nullopt;
  const size_t percent = names[0].find('%');
  if (names.size() == 1 && percent != std::string::npos) {
    const VariableId cursor = Find(names[0].substr(0, percent));
    const std::string attribute = names[0].substr(percent);
    const bool is_known = attribute == "%rowcount" || attribute == "%found" ||
                          attribute == "%notfound" || attribute == "%isopen";
    if (cursor != kNone && is_known) {
      const Variable::Kind kind = program_.variables[cursor].kind;
      if (kind == kCursor || kind == kRefCursor) return Place{cursor, attribute};
    }
  }
  // Without a label, and behind one.
  for (size_t at = 0; at < std::min<size_t>(2, names.size()); ++at) {
    const VariableId id = Find(names[at], at == 0 ? std::string_view() : names[0]);
    if (id == kNone) continue;
    const Variable& variable = program_.variables[id];
    if (variable.is_type || variable.kind == kException || variable.kind == kCursor) continue;
    if (names.size() == at + 1) return Place{id};
    if (names.size() == at + 2 && variable.kind == kRecord) return Place{id, names.back()};
  }
  return std::nullopt;
}

VariableId Reader::ReadVariable(std::initializer_list<Variable::Kind> kinds) {
  const int location = parser_.location();
  if (parser_.Is(Word::kColon) && std::ranges::count(kinds, Variable::Kind::kBind) > 0) {
    return ReadTarget().variable;
  }
  const std::string name = parser_.ReadName();
  VariableId id = Find(name);
  if (id == kNone && NumberOfException(name) != 0) {
    id = Add({.kind = Variable::Kind::kException, .name = name, .number = NumberOfException(name)});
  }
  if (id == kNone || id == kSqlCursor) {
    FailUndeclared(location, {name});
    return kSqlCursor;
  }
  if (program_.variables[id].is_type ||
      std::ranges::count(kinds, program_.variables[id].kind) == 0) {
    Complain(location, fmt::format("PLS-00382: '{}' is of the wrong type", SwapCase(name)));
  }
  return id;
}

Place Reader::CheckTarget(const ast::NameList& names, int location) {
  const std::optional<Place> place = Resolve(names);
  if (!place.has_value()) {
    FailUndeclared(location, names);
    return {kSqlCode};
  }
  if (program_.variables[place->variable].is_constant) {
    Complain(location, fmt::format("PLS-00363: expression '{}' cannot be used as an assignment "
                                   "target",
                                   SwapCase(names.front())));
  }
  return *place;
}

Place Reader::ReadTarget() {
  const int location = parser_.location();
  if (!parser_.Is(Word::kColon)) return CheckTarget(parser_.ReadNames(), location);
  // The dialect's parser knows how binds and :NEW.a are written.
  const ast::ExprPtr bind = ReadExpr(parser_, power::kOperand);
  if (const auto* const field = ast::TryAs<ast::ColumnRef>(bind.get())) {
    return CheckTarget(field->names, location);
  }
  const auto* const parameter = ast::TryAs<ast::Parameter>(bind.get());
  if (parameter == nullptr) parser_.Fail();
  if (parser_.has_failed()) return {kSqlCode};
  return {FindBind(parser_.parameter_names()[parameter->number - 1])};
}

std::vector<Place> Reader::ReadTargets() {
  if (parser_.Is("bulk")) parser_.Refuse("BULK COLLECT");
  std::vector<Place> targets;
  parser_.Expect(Word::kInto);
  ReadList(parser_, [&] { targets.push_back(ReadTarget()); });
  return targets;
}

std::vector<Place> Reader::TakeInto(int location) {
  std::vector<Place> targets;
  for (std::string name : std::exchange(parser_.into(), {})) {
    const bool has_colon = name.starts_with(':');
    if (has_colon) name.erase(0, 1);
    const size_t dot = name.find('.');
    if (dot != std::string::npos) {
      targets.push_back(CheckTarget({name.substr(0, dot), name.substr(dot + 1)}, location));
    } else {
      targets.push_back(has_colon ? Place{FindBind(name)} : CheckTarget({name}, location));
    }
  }
  return targets;
}

SqlId Reader::AddSql(SqlKind kind, ast::StatementPtr statement, std::string_view text) {
  Sql sql{.kind = kind, .statement = std::move(statement), .text = std::string(text)};
  const auto add = [&sql](Input input) {
    const auto found = std::ranges::find_if(sql.inputs, [&input](const Input& other) {
      return other.place.variable == input.place.variable && other.names == input.names;
    });
    const auto index = static_cast<int>(found - sql.inputs.begin());
    if (found == sql.inputs.end()) sql.inputs.push_back(std::move(input));
    return index;
  };
  const auto visit = [&](ast::Expr& part) {
    auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
    const ast::NameList& binds = parser_.parameter_names();
    if (parameter != nullptr && std::cmp_less_equal(parameter->number, binds.size())) {
      parameter->number = add({{FindBind(binds[parameter->number - 1])}}) + 1;
    } else if (const auto* const call = ast::TryAs<ast::FunctionCall>(&part)) {
      if (call->name == ast::NameList{"updating"} || call->name == ast::NameList{"sqlerrm"}) {
        parser_.Refuse(AsciiUpper(call->name[0]) + " with an argument", part.location);
      }
    } else if (column != nullptr && !column->star) {
      if (const auto place = Resolve(column->names)) add({*place, column->names});
    }
    return ast::WalkStep::kDescend;
  };
  if (!parser_.has_failed() && !is_plain_) ast::WalkExprs(*sql.statement, visit);
  program_.sqls.push_back(std::move(sql));
  return static_cast<SqlId>(program_.sqls.size() - 1);
}

SqlId Reader::AddValue(ast::ExprPtr value, std::string_view text) {
  const bool is_name =
      value->kind == ast::ExprKind::kColumnRef || value->kind == ast::ExprKind::kParameter;
  auto query = Make<ast::SelectStatement>(value->location);
  query->targets.emplace_back().expr = std::move(value);
  const SqlId id = AddSql(SqlKind::kQuery, std::move(query), fmt::format("SELECT {}", text));
  program_.sqls[id].is_copy = is_name && program_.sqls[id].inputs.size() == 1;
  return id;
}

SqlId Reader::ReadValue() {
  const size_t begin = parser_.token().begin;
  ast::ExprPtr value = ReadExpr(parser_);
  if (!parser_.into().empty()) parser_.Refuse("INTO in this place");
  return AddValue(std::move(value), parser_.TextSince(begin));
}

SqlId Reader::ReadSql() {
  const size_t begin = parser_.token().begin;
  const SqlKind kind = KindOfSql(parser_);
  ast::StatementPtr statement = ReadStatement(parser_);
  return AddSql(kind, std::move(statement), parser_.TextSince(begin));
}

SqlId Reader::ReadSelect() {
  if (!BeginsQuery(parser_) && !parser_.Is(Word::kLeftParen)) parser_.Fail();
  const SqlId query = ReadSql();
  if (!parser_.into().empty()) parser_.Refuse("INTO in the query of a cursor");
  return query;
}

std::vector<Argument> Reader::ReadOptionalArguments() {
  std::vector<Argument> arguments;
  if (!parser_.Is(Word::kLeftParen) || parser_.Take(Word::kLeftParen, Word::kRightParen)) {
    return arguments;
  }
  ReadListInParentheses(parser_, [&] {
    Argument argument;
    if (parser_.IsAhead(Word::kFatArrow)) {
      argument.name = parser_.ReadLabel();
      parser_.Advance();
    }
    argument.value = ReadValue();
    arguments.push_back(std::move(argument));
  });
  return arguments;
}

}  // namespace helios::sql::dialect::plsql
