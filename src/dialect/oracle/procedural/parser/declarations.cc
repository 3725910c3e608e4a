// What stands before BEGIN: variables, cursors, types, exceptions and parameters.
#include <fmt/format.h>

#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/parser/types.h"
#include "dialect/oracle/procedural/parser/reader.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::plsql {
namespace {

// Whether %TYPE or %ROWTYPE follows the name that stands here.
bool IsAnchored(Parser ahead) {
  if (!ahead.IsName()) return false;
  ahead.ReadLabel();
  while (ahead.Take(Word::kDot)) ahead.ReadLabel();
  return ahead.Is(Word::kPercent);
}

// `column` empty: all of them.
ast::StatementPtr SelectOfTable(const ast::NameList& table, const std::string& column,
                                int location) {
  auto from = Make<ast::FromTable>(location);
  from->relation = {.schema = table.size() > 1 ? table[table.size() - 2] : "",
                    .name = table.back(),
                    .location = location};
  auto item = Make<ast::ColumnRef>(location);
  item->star = column.empty();
  if (!column.empty()) item->names = {column};
  auto query = Make<ast::SelectStatement>(location);
  query->from.push_back(std::move(from));
  query->targets.emplace_back().expr = std::move(item);
  return query;
}

void TakeTypeOf(const Variable& other, Variable* variable) {
  variable->kind = other.kind;
  variable->sample = other.sample;
  variable->type_text = other.type_text;
  variable->is_not_null |= other.is_not_null;
  variable->has_whole_seconds = other.has_whole_seconds;
}

}  // namespace

int32_t NumberOfException(std::string_view name) {
  static constexpr std::pair<std::string_view, int32_t> kExceptions[] = {
      {"dup_val_on_index", 1},    {"timeout_on_resource", 51},   {"invalid_cursor", 1001},
      {"not_logged_on", 1012},    {"login_denied", 1017},        {"no_data_found", 1403},
      {"too_many_rows", 1422},    {"zero_divide", 1476},         {"invalid_number", 1722},
      {"storage_error", 6500},    {"program_error", 6501},       {"value_error", 6502},
      {"rowtype_mismatch", 6504}, {"cursor_already_open", 6511}, {"case_not_found", 6592},
  };
  for (const auto& [known, number] : kExceptions) {
    if (known == name) return number;
  }
  return 0;
}

void Reader::SetPlainType(ast::TypeName type, Variable* variable) {
  if (parser_.has_failed()) return;
  variable->type_text = Deparse(type);
  auto cast = Make<ast::Cast>(type.location);
  cast->operand = MakeNull(type.location);
  cast->type = std::move(type);
  variable->sample = AddValue(std::move(cast), "NULL::" + variable->type_text);
}

void Reader::ReadAnchoredType(Variable* variable) {
  const int location = parser_.location();
  const size_t begin = parser_.token().begin;
  ast::NameList names = parser_.ReadNames();
  parser_.Expect(Word::kPercent);
  const bool is_row = parser_.Take("rowtype");
  if (!is_row) parser_.Expect("type");
  if (parser_.has_failed()) return;
  const std::string_view text = parser_.TextSince(begin);
  const VariableId other = names.size() == 1 ? Find(names[0]) : kNone;
  if (is_row) variable->kind = Variable::Kind::kRecord;
  if (is_row && other != kNone && program_.variables[other].sample != kNone &&
      program_.variables[other].kind == Variable::Kind::kCursor) {
    variable->sample = program_.variables[other].sample;
    variable->type_text = "record";
  } else if (is_row) {
    variable->sample = AddSql(SqlKind::kQuery, SelectOfTable(names, "", location), text);
    variable->type_text = QuoteQualifiedName(names) + "%ROWTYPE";
  } else if (const std::optional<Place> place = Resolve(names)) {
    if (place->field.empty()) TakeTypeOf(program_.variables[place->variable], variable);
    if (variable->sample == kNone && variable->kind == Variable::Kind::kValue) {
      variable->sample = AddValue(MakeColumn(names, location), text);
    }
  } else if (names.size() == 1) {
    FailUndeclared(location, names);
  } else {
    variable->type_text = QuoteQualifiedName(names) + "%TYPE";
    const std::string column = std::move(names.back());
    names.pop_back();
    // No variable may stand in for a column that is missing.
    is_plain_ = true;
    variable->sample = AddSql(SqlKind::kQuery, SelectOfTable(names, column, location), text);
    is_plain_ = false;
  }
}

void Reader::ReadTypeOf(Variable* variable) {
  const int location = parser_.location();
  if (IsAnchored(parser_)) return ReadAnchoredType(variable);
  if (parser_.IsAhead(Word::kDot)) parser_.Refuse("a type of a package");
  const VariableId named = Find(AsciiLower(parser_.token().text));
  if (named != kNone && program_.variables[named].is_type) {
    parser_.Advance();
    TakeTypeOf(program_.variables[named], variable);
  } else if (parser_.Take("sys_refcursor")) {
    variable->kind = Variable::Kind::kRefCursor;
  } else if (parser_.Take("pls_integer") || parser_.Take("binary_integer")) {
    SetPlainType(MakeType("int4", location), variable);
  } else if (parser_.Take("simple_integer")) {
    SetPlainType(MakeType("int4", location), variable);
    variable->is_not_null = true;
  } else if (parser_.Take("boolean")) {
    SetPlainType(MakeType("bool", location), variable);
  } else {
    const oracle::DataType type = oracle::ReadDataType(parser_, /*needs_length=*/false);
    if (type.declared != oracle::kWholeSeconds) {
      return SetPlainType(oracle::MakeTypeName(parser_, type, location), variable);
    }
    // Without digits PL/pgSQL would take it for a DATE.
    variable->type_text = "pg_catalog.timestamp(6)";
    variable->has_whole_seconds = true;
    variable->sample =
        AddValue(oracle::MakeOracleCast(parser_, MakeNull(location), type), "NULL::timestamp(0)");
  }
}

void Reader::ReadOptionalDefault(Variable* variable) {
  if (parser_.Take(Word::kAssign) || parser_.Take(Word::kDefault)) variable->initial = ReadValue();
}

std::vector<VariableId> Reader::ReadOptionalParameters() {
  std::vector<VariableId> parameters;
  if (!parser_.Is(Word::kLeftParen)) return parameters;
  ReadListInParentheses(parser_, [&] {
    Variable parameter{.name = parser_.ReadName()};
    const bool is_input = parser_.Take("in");
    if (parser_.Take("out")) parameter.mode = is_input ? Mode::kInOut : Mode::kOut;
    parser_.Take("nocopy");  // Only a hint.
    parameter.is_constant = parameter.mode == Mode::kIn;
    ReadTypeOf(&parameter);
    if (parameter.mode == Mode::kIn) ReadOptionalDefault(&parameter);
    parameters.push_back(Declare(std::move(parameter)));
  });
  return parameters;
}

void Reader::ReadCursor(Step* block) {
  Variable cursor{.kind = Variable::Kind::kCursor, .name = parser_.ReadName()};
  const size_t outer_begin = std::exchange(block_begin_, visible_.size());
  const std::string outer_label = std::exchange(label_, cursor.name);
  cursor.parameters = ReadOptionalParameters();
  if (parser_.Is("return")) parser_.Refuse("RETURN of a cursor");
  parser_.Expect("is");
  cursor.sample = ReadSelect();
  visible_.resize(std::exchange(block_begin_, outer_begin));
  label_ = outer_label;
  block->variables.push_back(Declare(std::move(cursor)));
}

void Reader::ReadRecordType(Variable* type) {
  const size_t begin = parser_.token().begin;
  auto sample = Make<ast::SelectStatement>(parser_.location());
  ReadListInParentheses(parser_, [&] {
    Variable field{.name = parser_.ReadName()};
    ReadTypeOf(&field);
    if (field.kind != Variable::Kind::kValue) parser_.Refuse("a record or cursor in a record");
    if (parser_.Is(Word::kAssign) || parser_.Is(Word::kDefault) || parser_.Is(Word::kNot)) {
      parser_.Refuse("a default or NOT NULL of a record's field");
    }
    if (parser_.has_failed()) return;
    auto value = Make<ast::Subquery>(parser_.location());
    value->query = ast::Clone(*program_.sqls[field.sample].statement);
    sample->targets.push_back({.expr = std::move(value), .name = field.name});
  });
  type->kind = Variable::Kind::kRecord;
  type->sample = AddSql(SqlKind::kQuery, std::move(sample), parser_.TextSince(begin));
}

void Reader::ReadTypeDeclaration() {
  const bool is_subtype = parser_.Is("subtype");
  parser_.Advance();
  Variable type{.name = parser_.ReadName(), .is_type = true};
  parser_.Expect("is");
  if (is_subtype) {
    ReadTypeOf(&type);
    type.is_not_null |= parser_.Take(Word::kNot, Word::kNull);
  } else if (parser_.Take("ref")) {
    parser_.Expect("cursor");
    if (parser_.Is("return")) parser_.Refuse("RETURN of a REF CURSOR");
    type.kind = Variable::Kind::kRefCursor;
  } else if (parser_.Take("record")) {
    ReadRecordType(&type);
  } else {
    parser_.Refuse("a collection type");
  }
  Declare(std::move(type));
}

void Reader::ReadPragma() {
  if (!parser_.Take("exception_init")) {
    return parser_.Refuse("PRAGMA " + AsciiUpper(parser_.token().text));
  }
  parser_.Expect(Word::kLeftParen);
  const VariableId exception = ReadVariable({Variable::Kind::kException});
  parser_.Expect(Word::kComma);
  const int location = parser_.location();
  const bool is_negative = parser_.Take(Word::kMinus);
  const int64_t number = parser_.ReadWholeNumber();
  if (is_negative ? number == 0 || number > 99'999 : number != 100) {
    Complain(location, "PLS-00701: PRAGMA EXCEPTION_INIT names no number of an error");
  }
  program_.variables[exception].number = is_negative ? static_cast<int32_t>(number) : 1403;
  parser_.Expect(Word::kRightParen);
}

void Reader::ReadDeclaration(Step* block) {
  if (parser_.Is("procedure") || parser_.Is("function")) {
    return parser_.Refuse("a procedure or function inside a block");
  }
  if (parser_.Take("cursor")) return ReadCursor(block);
  if (parser_.Take("pragma")) return ReadPragma();
  if (parser_.Is("type") || parser_.Is("subtype")) return ReadTypeDeclaration();
  const int location = parser_.location();
  Variable variable{.name = parser_.ReadName()};
  if (parser_.Take("exception")) {
    variable.kind = Variable::Kind::kException;
    Declare(std::move(variable));
    return;
  }
  variable.is_constant = parser_.Take("constant");
  ReadTypeOf(&variable);
  variable.is_not_null |= parser_.Take(Word::kNot, Word::kNull);
  ReadOptionalDefault(&variable);
  if ((variable.is_constant || variable.is_not_null) && variable.initial == kNone) {
    Complain(location, fmt::format("PLS-00322: '{}' needs a value", SwapCase(variable.name)));
  }
  block->variables.push_back(Declare(std::move(variable)));
}

void Reader::ReadDeclarations(Step* block) {
  while (!parser_.Is("begin") && !parser_.AtEnd()) {
    ReadDeclaration(block);
    parser_.Expect(Word::kSemicolon);
  }
}

}  // namespace helios::sql::dialect::plsql
