// The statements of a batch that are one step each, and no part of its flow.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

// Whether a value reads one of the variables that the list assigns.
bool ReadsAssigned(const Parser& parser, const ast::SelectStatement& select,
                   const ast::NameList& variables) {
  return std::ranges::any_of(select.targets, [&](const ast::TargetItem& item) {
    return !ast::WalkExprs(*item.expr, [&](const ast::Expr& part) {
      const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
      const bool is_assigned =
          parameter != nullptr &&
          std::ranges::count(variables, parser.parameter_names()[parameter->number - 1]) > 0;
      return is_assigned ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
    });
  });
}

// Whether the values can be computed from the columns of single rows.
bool IsOfSingleRows(ast::SelectStatement& select) {
  bool is_plain = select.group_by.empty() && !select.distinct;
  for (const ast::TargetItem& item : select.targets) {
    warehouse::ForEachAggregate(*item.expr, [&is_plain](ast::FunctionCall&) { is_plain = false; });
    is_plain &= select.from.empty() || ast::WalkExprs(*item.expr, [](const ast::Expr& part) {
                  return part.kind == ast::ExprKind::kSubquery ? ast::WalkStep::kStop
                                                               : ast::WalkStep::kDescend;
                });
  }
  return is_plain;
}

// Leaves the columns to the query, and gives each value a query of its own.
void SplitValues(Parser& parser, ast::SelectStatement* select, AssignStep* step) {
  std::vector<ast::TargetItem> values = std::exchange(select->targets, {});
  for (ast::TargetItem& value : values) {
    ast::NameList parameters = parser.parameter_names();
    // The root is not replaced, so the value gets one above it.
    ast::ExprPtr root = MakeCall({""}, -1, std::move(value.expr));
    ast::ReplaceExprs(root, [&](ast::Expr& part) -> ast::ExprPtr {
      if (part.kind != ast::ExprKind::kColumnRef || select->from.empty()) return nullptr;
      select->targets.push_back({ast::Clone(part), kNoColumnName});
      parameters.push_back(fmt::format("#{}", select->targets.size()));
      auto parameter = Make<ast::Parameter>(part.location);
      parameter->number = static_cast<int>(parameters.size());
      return parameter;
    });
    step->for_each_row.push_back(
        {SelectValues(std::move(ast::As<ast::FunctionCall>(*root).args)), std::move(parameters)});
  }
  if (select->targets.empty()) select->targets.push_back({MakeInteger(1, -1), kNoColumnName});
}

bool BeginsArgument(Parser& parser) {
  const TokenKind kind = parser.token().kind;
  if (kind == TokenKind::kWord) {
    return parser.Is(Word::kNull) || parser.Is(Word::kDefault) || IsBareAlias(parser);
  }
  return kind != TokenKind::kEnd && (kind != TokenKind::kSign || parser.Is(Word::kMinus));
}

}  // namespace

AssignStep MakeAssignments(Parser& parser, ast::StatementPtr query) {
  AssignStep step;
  step.is_select = true;
  step.uses_tables = ReaderOf(parser).uses_tables;
  auto& select = ast::As<ast::SelectStatement>(*query);
  for (const ast::TargetItem& item : select.targets) {
    if (item.name.starts_with(kAssignedMark)) {
      step.variables.push_back(item.name.substr(kAssignedMark.size()));
    }
  }
  const size_t count = ReaderOf(parser).assignment_count;
  if (step.variables.size() != count || select.targets.size() != count || select.into != nullptr) {
    FailWith(parser, 141, "A SELECT that assigns variables cannot also return data.",
             select.location);
  } else if (!parser.has_failed() && ReadsAssigned(parser, select, step.variables)) {
    step.needs_one_row = !IsOfSingleRows(select);
    if (!step.needs_one_row) SplitValues(parser, &select, &step);
  }
  step.sql = TakeSql(parser, std::move(query));
  return step;
}

CallStep ReadProcedureCall(Parser& parser) {
  CallStep call;
  if (parser.Is(TokenKind::kVariable) && parser.IsAhead(Word::kEquals)) {
    call.result = ReadVariable(parser);
    parser.Advance();
  }
  ast::ExprList values;
  const size_t begin = parser.token().begin;
  if (parser.Is(TokenKind::kVariable)) {
    values.push_back(ReadSpecial(parser));
  } else {
    ReadObject(parser);
    values.push_back(MakeText(std::string(parser.TextSince(begin)), -1));
  }
  for (bool has_more = BeginsArgument(parser); has_more; has_more = parser.Take(Word::kComma)) {
    CallStep::Argument& argument = call.arguments.emplace_back();
    if (parser.Is(TokenKind::kVariable) && parser.IsAhead(Word::kEquals)) {
      argument.name = parser.token().text;
      parser.Advance();
      parser.Advance();
    }
    const std::string variable =
        parser.Is(TokenKind::kVariable) ? AsciiLower(parser.token().text) : "";
    argument.is_default = parser.Take(Word::kDefault);
    values.push_back(argument.is_default ? MakeNull(-1) : ReadPlainValue(parser));
    if (!variable.empty() && (parser.Take("output") || parser.Take(Word::kOut))) {
      argument.output = variable;
    }
  }
  if (parser.Take(Word::kWith) && !parser.Take("recompile")) RefuseWord(parser, "EXECUTE WITH");
  call.sql = TakeSql(parser, SelectValues(std::move(values)));
  return call;
}

CursorStep ReadCursorDeclaration(Parser& parser) {
  CursorStep cursor;
  cursor.name = ReadLowerWord(parser);
  parser.Take(Word::kInsensitive);
  parser.Expect(Word::kCursor);
  while (
      IsAnyOf(parser, {"local", "global", "forward_only", "static", "fast_forward", "read_only"})) {
    cursor.is_local |= parser.Is("local");
    parser.Advance();
  }
  if (!parser.Take(Word::kFor)) RefuseWord(parser, "a cursor that is");
  cursor.sql = TakeSql(parser, ReadQueryStatement(parser));
  if (parser.Take(Word::kFor, Word::kRead)) parser.Expect(Word::kOnly);
  return cursor;
}

CursorStep ReadFetch(Parser& parser) {
  CursorStep fetch{.kind = CursorStep::Kind::kFetch};
  if (IsAnyOf(parser, {"prior", "first", "last", "absolute", "relative"})) {
    RefuseWord(parser, "FETCH");
  }
  parser.Take(Word::kNext);
  parser.Take(Word::kFrom);
  fetch.name = ReadLowerWord(parser);
  if (!parser.Take(Word::kInto)) parser.Refuse("FETCH without INTO");
  ReadList(parser, [&] { fetch.variables.push_back(ReadVariable(parser)); });
  return fetch;
}

BulkStep ReadBulkInsert(Parser& parser) {
  BulkStep bulk;
  parser.Expect("bulk");
  bulk.table = ReadTableName(parser);
  bulk.table.persistence = ast::Persistence::kPermanent;
  ReadListInParentheses(parser, [&] {
    bulk.columns.push_back(parser.ReadLabel());
    // The types are those of the values that the client sends, which say so themselves.
    ReadDataType(parser, 1);
    if (parser.Take(Word::kCollate)) parser.ReadLabel();
    parser.Take(Word::kNot);
    parser.Take(Word::kNull);
  });
  if (!parser.Take(Word::kWith)) return bulk;
  // Constraints are checked and triggers fire, whatever the options say.
  ReadListInParentheses(parser, [&] {
    bulk.keeps_nulls |= ReadLowerWord(parser) == "keep_nulls";
    if (parser.Take(Word::kEquals)) parser.ReadWholeNumber();
    if (parser.Is(Word::kLeftParen)) SkipParenthesis(parser);
  });
  return bulk;
}

}  // namespace helios::sql::dialect::tsql
