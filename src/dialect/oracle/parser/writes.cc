// INSERT, UPDATE, DELETE and MERGE.
#include <algorithm>
#include <string>
#include <utility>

#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/statements/statements.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

constexpr char kWrittenRowsColumn[] = "(rows)";

void ReadReturning(Parser& parser, std::vector<ast::TargetItem>* returning) {
  if (parser.Take(Word::kReturning) || parser.Take(Word::kReturn)) {
    for (ast::ExprPtr& value : ReadExprs(parser)) returning->emplace_back().expr = std::move(value);
    if (parser.Is("bulk")) parser.Refuse("BULK COLLECT");
    parser.Expect(Word::kInto);
    ReadIntoTargets(parser);
  }
  if (parser.Is("log")) parser.Refuse("LOG ERRORS");
}

template <typename Write>
void ReadWrittenTable(Parser& parser, Write* write) {
  if (parser.Is(Word::kLeftParen)) parser.Refuse("a write to a sub-select");
  write->relation = parser.ReadRelation();
  if (parser.Is(TokenKind::kVariable)) parser.Refuse("a database link");
  write->alias = ReadOptionalAlias(parser);
}

// `a`, or `t.a`.
ast::AssignmentTarget ReadWrittenColumn(Parser& parser, const std::string& table) {
  ast::AssignmentTarget target;
  target.location = parser.location();
  ast::NameList names = parser.ReadNames();
  if (names.size() > 1 && names[names.size() - 2] != table) parser.FailBefore();
  target.name = std::move(names.back());
  return target;
}

std::vector<ast::AssignmentTarget> ReadWrittenColumns(Parser& parser, const std::string& table) {
  std::vector<ast::AssignmentTarget> columns;
  ReadListInParentheses(parser, [&] { columns.push_back(ReadWrittenColumn(parser, table)); });
  return columns;
}

ast::ExprPtr ReadWrittenValue(Parser& parser) {
  return parser.Is(Word::kDefault) ? ReadDefault(parser, {}) : ReadExpr(parser);
}

std::vector<ast::Assignment> ReadSetClause(Parser& parser, const std::string& table) {
  std::vector<ast::Assignment> assignments;
  parser.Expect(Word::kSet);
  if (parser.Is(Word::kRow) && parser.IsAhead(Word::kEquals)) parser.Refuse("SET ROW");
  ReadList(parser, [&] {
    ast::Assignment& assignment = assignments.emplace_back();
    if (parser.Is(Word::kLeftParen)) {
      assignment.targets = ReadWrittenColumns(parser, table);
      assignment.multiple = assignment.targets.size() > 1;
    } else {
      assignment.targets.push_back(ReadWrittenColumn(parser, table));
    }
    parser.Expect(Word::kEquals);
    assignment.value = ReadWrittenValue(parser);
  });
  return assignments;
}

template <typename Write>
const std::string& NameOfWritten(const Write& write) {
  return write.alias != nullptr ? write.alias->name : write.relation.name;
}

template <typename Write>
void ReadFilterAndReturning(Parser& parser, Write* write) {
  if (parser.Take(Word::kWhere)) {
    if (parser.Is(Word::kCurrent) && parser.IsAhead(Word::kOf)) parser.Refuse("WHERE CURRENT OF");
    write->where = ReadExpr(parser);
    if (!parser.has_failed()) write->chosen.limit = TakeRowLimit(parser, &write->where);
  }
  ReadReturning(parser, &write->returning);
}

// DELETE WHERE sees the row as UPDATE has left it. So the assigned values take the columns' place.
ast::ExprPtr ReadConditionOnNewRow(Parser& parser, const ast::MergeWhen& update,
                                   const std::string& table) {
  ast::ExprPtr condition = ReadExpr(parser);
  ReplaceParts(&condition, [&](ast::Expr& part) -> ast::ExprPtr {
    if (part.kind == ast::ExprKind::kSubquery) {
      parser.Refuse("a sub-select in DELETE WHERE of MERGE", part.location);
    }
    const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
    if (column == nullptr || column->star ||
        (column->names.size() > 1 && column->names[column->names.size() - 2] != table)) {
      return nullptr;
    }
    for (const ast::Assignment& assignment : update.assignments) {
      if (std::ranges::count(assignment.targets, column->names.back(),
                             &ast::AssignmentTarget::name) == 0) {
        continue;
      }
      if (assignment.multiple) parser.Refuse("DELETE WHERE behind SET of a list", part.location);
      return warehouse::CopyOf(parser, *assignment.value);
    }
    return nullptr;
  });
  return condition;
}

void ReadMergeUpdate(Parser& parser, ast::MergeStatement* merge) {
  ast::MergeWhen update = {.matched = true, .action = ast::MergeAction::kUpdate};
  parser.Expect(Word::kUpdate);
  update.assignments = ReadSetClause(parser, NameOfWritten(*merge));
  if (parser.Take(Word::kWhere)) update.condition = ReadExpr(parser);
  if (parser.Take(Word::kDelete, Word::kWhere)) {
    ast::MergeWhen removal = {.matched = true, .action = ast::MergeAction::kDelete};
    if (update.condition != nullptr)
      removal.condition = warehouse::CopyOf(parser, *update.condition);
    AddConjunct(&removal.condition, ReadConditionOnNewRow(parser, update, NameOfWritten(*merge)));
    merge->whens.push_back(std::move(removal));
  }
  merge->whens.push_back(std::move(update));
}

void ReadMergeInsert(Parser& parser, ast::MergeStatement* merge) {
  ast::MergeWhen insert = {.action = ast::MergeAction::kInsert};
  parser.Expect(Word::kInsert);
  if (parser.Is(Word::kLeftParen))
    insert.columns = ReadWrittenColumns(parser, NameOfWritten(*merge));
  parser.Expect(Word::kValues);
  ReadListInParentheses(parser, [&] { insert.values.push_back(ReadWrittenValue(parser)); });
  if (parser.Take(Word::kWhere)) insert.condition = ReadExpr(parser);
  merge->whens.push_back(std::move(insert));
}

// The shared reader gives a count for each table.
ast::StatementPtr ReadInsertIntoAll(Parser& parser) {
  ast::StatementPtr statement = warehouse::ReadInsert(parser, {.is_snowflake = true});
  auto* const counts = ast::TryAs<ast::SelectStatement>(statement.get());
  if (counts == nullptr || parser.has_failed()) return statement;
  ast::ExprPtr total = MakeInteger(0, -1);
  for (ast::TargetItem& count : std::exchange(counts->targets, {})) {
    total = MakeOperator({"+"}, std::move(total), std::move(count.expr), -1);
    parser.AddHeight();
  }
  counts->targets.push_back({std::move(total), kWrittenRowsColumn, -1});
  ShareSequenceValues(parser, counts);
  return statement;
}

}  // namespace

bool CountsWrittenRows(const ast::Statement& statement) {
  const auto* const select = ast::TryAs<ast::SelectStatement>(&statement);
  return select != nullptr && select->targets.size() == 1 && select->targets[0].location < 0 &&
         select->targets[0].name == kWrittenRowsColumn;
}

ast::StatementPtr ReadInsertStatement(Parser& parser) {
  if (parser.IsAhead(Word::kAll) || parser.IsAhead(Word::kFirst)) return ReadInsertIntoAll(parser);
  auto insert = Make<ast::InsertStatement>(parser.location());
  parser.Expect(Word::kInsert, Word::kInto);
  ReadWrittenTable(parser, insert.get());
  if (parser.Is(Word::kLeftParen) && !parser.IsAhead(Word::kSelect) &&
      !parser.IsAhead(Word::kWith) && !parser.IsAhead(Word::kLeftParen)) {
    insert->columns = ReadWrittenColumns(parser, NameOfWritten(*insert));
  }
  if (parser.Take(Word::kValues)) {
    if (parser.IsName()) parser.Refuse("VALUES with a record");
    insert->source = Make<ast::SelectStatement>(parser.location());
    ReadList(parser, [&] {
      ast::ExprList& row = insert->source->values.emplace_back();
      ReadListInParentheses(parser, [&] { row.push_back(ReadWrittenValue(parser)); });
    });
  } else {
    insert->source = ReadQuery(parser);
  }
  ShareSequenceValues(parser, insert.get());
  ReadReturning(parser, &insert->returning);
  return insert;
}

ast::StatementPtr ReadUpdateStatement(Parser& parser) {
  auto update = Make<ast::UpdateStatement>(parser.location());
  parser.Expect(Word::kUpdate);
  ReadWrittenTable(parser, update.get());
  update->assignments = ReadSetClause(parser, NameOfWritten(*update));
  if (parser.Take(Word::kFrom)) update->from = ReadFromList(parser);
  ReadFilterAndReturning(parser, update.get());
  ShareSequenceValues(parser, update.get());
  return update;
}

ast::StatementPtr ReadDeleteStatement(Parser& parser) {
  auto removal = Make<ast::DeleteStatement>(parser.location());
  parser.Expect(Word::kDelete);
  parser.Take(Word::kFrom);
  ReadWrittenTable(parser, removal.get());
  ReadFilterAndReturning(parser, removal.get());
  return removal;
}

ast::StatementPtr ReadMergeStatement(Parser& parser) {
  auto merge = Make<ast::MergeStatement>(parser.location());
  parser.Expect(Word::kMerge, Word::kInto);
  ReadWrittenTable(parser, merge.get());
  parser.Expect(Word::kUsing);
  merge->source = ReadFromItem(parser);
  parser.Expect(Word::kOn);
  merge->on = ReadExpr(parser);
  do {
    parser.Expect(Word::kWhen);
    const bool is_matched = !parser.Take(Word::kNot);
    parser.Expect("matched");
    parser.Expect(Word::kThen);
    (is_matched ? ReadMergeUpdate : ReadMergeInsert)(parser, merge.get());
  } while (parser.Is(Word::kWhen));
  if (parser.Is("log")) parser.Refuse("LOG ERRORS");
  ShareSequenceValues(parser, merge.get());
  return merge;
}

}  // namespace helios::sql::dialect::oracle
