// INSERT, REPLACE, UPDATE and DELETE.
#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/parser/joined_writes.h"
#include "dialect/mysql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

using dialect::ReadExpr;
using dialect::ReadList;

namespace {

// An expression, or DEFAULT.
ast::ExprPtr ReadValue(Parser& parser) {
  if (parser.Is(Word::kDefault) && !parser.IsAhead(Word::kLeftParen)) {
    return dialect::ReadDefault(parser, Prefix());
  }
  return ReadExpr(parser);
}

// `a`, `t.a` or `s.t.a`.
struct AssignedColumn {
  ast::NameList table;
  ast::AssignmentTarget target;
  ast::ExprPtr value;
};

AssignedColumn ReadAssignedColumn(Parser& parser) {
  AssignedColumn column;
  column.target.location = parser.location();
  column.table = parser.ReadNames();
  column.target.name = std::move(column.table.back());
  column.table.pop_back();
  if (!parser.Take(Word::kAssign)) parser.Expect(Word::kEquals);
  column.value = ReadValue(parser);
  return column;
}

ast::Assignment MakeAssignment(ast::AssignmentTarget target, ast::ExprPtr value) {
  ast::Assignment assignment;
  assignment.targets.push_back(std::move(target));
  assignment.value = std::move(value);
  return assignment;
}

std::vector<ast::Assignment> ReadAssignments(Parser& parser) {
  std::vector<ast::Assignment> list;
  ReadList(parser, [&] {
    AssignedColumn column = ReadAssignedColumn(parser);
    list.push_back(MakeAssignment(std::move(column.target), std::move(column.value)));
  });
  return list;
}

// --- INSERT

std::unique_ptr<ast::SelectStatement> ReadInsertedRows(Parser& parser) {
  auto rows = Make<ast::SelectStatement>(parser.location());
  if (!parser.Take(Word::kValues)) parser.Expect(Word::kValue);
  ReadList(parser, [&] {
    ast::ExprList& row = rows->values.emplace_back();
    parser.Take(Word::kRow);
    parser.Expect(Word::kLeftParen);
    if (!parser.Is(Word::kRightParen)) ReadList(parser, [&] { row.push_back(ReadValue(parser)); });
    parser.Expect(Word::kRightParen);
  });
  // VALUES (), (): each column has its default.
  if (rows->values.size() == 1 && rows->values[0].empty()) return nullptr;
  return rows;
}

void ReadInsertSource(Parser& parser, ast::InsertStatement* insert) {
  if (parser.Take(Word::kLeftParen)) {
    if (dialect::BeginsQuery(parser)) {
      insert->source = dialect::ReadQuery(parser);
      parser.Expect(Word::kRightParen);
      return;
    }
    if (!parser.Is(Word::kRightParen)) {
      ReadList(parser, [&] {
        ast::AssignmentTarget& column = insert->columns.emplace_back();
        column.location = parser.location();
        column.name = parser.ReadNames().back();
      });
    }
    parser.Expect(Word::kRightParen);
  }
  if (parser.Take(Word::kSet)) {
    insert->source = Make<ast::SelectStatement>(parser.location());
    ast::ExprList& row = insert->source->values.emplace_back();
    ReadList(parser, [&] {
      AssignedColumn column = ReadAssignedColumn(parser);
      insert->columns.push_back(std::move(column.target));
      row.push_back(std::move(column.value));
    });
  } else if ((parser.Is(Word::kValues) && !parser.IsAhead(Word::kRow)) || parser.Is(Word::kValue)) {
    insert->source = ReadInsertedRows(parser);
  } else {
    insert->source = dialect::ReadQuery(parser);
  }
}

// The column of the new row that a name of the source stands for; null: it is none.
const std::string* FindNewColumn(const ast::NameList& name, const ast::Alias& alias,
                                 const ast::InsertStatement& insert) {
  for (size_t i = 0; i < insert.columns.size() && insert.source != nullptr; ++i) {
    if (i < alias.columns.size() && EqualsIgnoringCase(alias.columns[i], name.back())) {
      return &insert.columns[i].name;
    }
    if (i >= insert.source->targets.size() || name[0] == insert.relation.name) continue;
    const auto* const given = ast::TryAs<ast::ColumnRef>(insert.source->targets[i].expr.get());
    if (given != nullptr && name.size() == 2 && given->names == name)
      return &insert.columns[i].name;
  }
  return nullptr;
}

// What the new row would have had is called `excluded` in the tree: AS fresh, and what the query
// behind INSERT gives.
void NameNewRow(const ast::Alias& alias, const ast::InsertStatement& insert,
                ast::OnConflict* conflict) {
  for (ast::Assignment& assignment : conflict->assignments) {
    ast::WalkExprs(*assignment.value, [&](ast::Expr& expr) {
      auto* const column = ast::TryAs<ast::ColumnRef>(&expr);
      if (column == nullptr || column->star) return ast::WalkStep::kDescend;
      if (const std::string* const name = FindNewColumn(column->names, alias, insert)) {
        column->names = {"excluded", *name};
      } else if (column->names.size() == 2 && column->names[0] == alias.name) {
        column->names[0] = "excluded";
      }
      return ast::WalkStep::kDescend;
    });
  }
}

void ReadDuplicateKey(Parser& parser, const ast::Alias& alias, ast::InsertStatement* insert) {
  const int location = parser.location();
  if (!parser.Take(Word::kOn)) return;
  parser.Expect(Word::kDuplicate);
  parser.Expect(Word::kKey, Word::kUpdate);
  auto conflict = std::make_unique<ast::OnConflict>();
  conflict->location = location;
  conflict->action = ast::ConflictAction::kUpdate;
  conflict->any_key = true;
  conflict->assignments = ReadAssignments(parser);
  NameNewRow(alias, *insert, conflict.get());
  insert->on_conflict = std::move(conflict);
}

void SkipPriority(Parser& parser) {
  if (!parser.Take(Word::kLowPriority) && !parser.Take(Word::kDelayed)) {
    parser.Take(Word::kHighPriority);
  }
}

void RefusePartitions(Parser& parser) {
  if (parser.Is(Word::kPartition)) parser.Refuse("PARTITION behind a table");
}

}  // namespace

ast::StatementPtr ReadInsert(Parser& parser) {
  auto insert = Make<ast::InsertStatement>(parser.location());
  parser.Expect(Word::kInsert);
  SkipPriority(parser);
  insert->is_lenient = parser.Take(Word::kIgnore);
  parser.Take(Word::kInto);
  insert->relation = parser.ReadRelation();
  RefusePartitions(parser);
  ReadInsertSource(parser, insert.get());
  ast::Alias alias;
  if (parser.Take(Word::kAs)) {
    alias.name = parser.ReadName();
    alias.columns = parser.ReadOptionalNameList();
  }
  ReadDuplicateKey(parser, alias, insert.get());
  if (insert->is_lenient && insert->on_conflict == nullptr) {
    insert->on_conflict = std::make_unique<ast::OnConflict>();
  }
  return insert;
}

ast::StatementPtr ReadReplace(Parser& parser) {
  auto insert = Make<ast::InsertStatement>(parser.location());
  parser.Expect(Word::kReplace);
  SkipPriority(parser);
  parser.Take(Word::kInto);
  insert->relation = parser.ReadRelation();
  RefusePartitions(parser);
  ReadInsertSource(parser, insert.get());
  insert->on_conflict = std::make_unique<ast::OnConflict>();
  insert->on_conflict->action = ast::ConflictAction::kReplace;
  return insert;
}

// --- UPDATE and DELETE

namespace {

ast::ChosenRows ReadChosen(Parser& parser) {
  ast::ChosenRows chosen;
  chosen.order_by = dialect::ReadOptionalOrderBy(parser);
  ReadLimit(parser, &chosen.limit, nullptr);
  return chosen;
}

}  // namespace

ast::StatementPtr ReadUpdate(Parser& parser) {
  auto update = Make<ast::UpdateStatement>(parser.location());
  parser.Expect(Word::kUpdate);
  SkipPriority(parser);
  update->is_lenient = parser.Take(Word::kIgnore);
  std::vector<ast::FromPtr> from = dialect::ReadFromList(parser);
  parser.Expect(Word::kSet);
  if (IsOneTable(from)) {
    update->assignments = ReadAssignments(parser);
  } else {
    ReadList(parser, [&] {
      AssignedColumn column = ReadAssignedColumn(parser);
      update->assigned_tables.push_back(column.table.empty() ? "" : column.table.back());
      update->assignments.push_back(
          MakeAssignment(std::move(column.target), std::move(column.value)));
    });
  }
  if (parser.Take(Word::kWhere)) update->where = ReadExpr(parser);
  if (!IsOneTable(from)) {
    update->from = std::move(from);
    return update;
  }
  auto& table = ast::As<ast::FromTable>(*from[0]);
  update->relation = std::move(table.relation);
  update->alias = std::move(table.alias);
  update->chosen = ReadChosen(parser);
  return update;
}

namespace {

// a, s.b, c.*
ast::NameList ReadDeletedTables(Parser& parser) {
  ast::NameList tables;
  ReadList(parser, [&] {
    std::string name = parser.ReadName();
    while (parser.Take(Word::kDot)) {
      if (!parser.Take(Word::kStar)) name = parser.ReadName();
    }
    tables.push_back(std::move(name));
  });
  return tables;
}

}  // namespace

// DELETE FROM t, DELETE a, b FROM a JOIN b, and DELETE FROM a, b USING a JOIN b.
ast::StatementPtr ReadDelete(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kDelete);
  parser.Take(Word::kLowPriority);
  parser.Take(Word::kQuick);
  const bool is_lenient = parser.Take(Word::kIgnore);
  const int tables_location = parser.location();
  ast::NameList tables;
  if (!parser.Is(Word::kFrom)) tables = ReadDeletedTables(parser);
  parser.Expect(Word::kFrom);
  std::vector<ast::FromPtr> from = dialect::ReadFromList(parser);
  if (parser.Take(Word::kUsing)) {
    if (!tables.empty()) parser.FailBefore();
    for (const ast::FromPtr& item : from) {
      const auto* const table = ast::TryAs<ast::FromTable>(item.get());
      if (table == nullptr) parser.FailBefore();
      if (table != nullptr) tables.push_back(table->relation.name);
    }
    from = dialect::ReadFromList(parser);
  }
  ast::ExprPtr where;
  if (parser.Take(Word::kWhere)) where = ReadExpr(parser);
  if (parser.has_failed()) return Make<ast::DeleteStatement>(location);
  const bool is_plain = IsOneTable(from) && tables.size() == 1 &&
                        tables[0] == NameOf(ast::As<ast::FromTable>(*from[0]));
  if (!tables.empty() && !is_plain) {
    ast::StatementPtr joined =
        DeleteJoined(parser, std::move(from), std::move(where), tables, tables_location);
    ast::As<ast::DeleteStatement>(*joined).is_lenient = is_lenient;
    return joined;
  }
  auto statement = Make<ast::DeleteStatement>(location);
  if (!IsOneTable(from)) {
    parser.FailBefore();
    return statement;
  }
  auto& table = ast::As<ast::FromTable>(*from[0]);
  statement->relation = std::move(table.relation);
  statement->alias = std::move(table.alias);
  statement->where = std::move(where);
  statement->is_lenient = is_lenient;
  statement->chosen = ReadChosen(parser);
  return statement;
}

ast::StatementPtr ReadWithStatement(Parser& parser) {
  std::unique_ptr<ast::WithClause> with = dialect::ReadWith(parser);
  if (parser.Is(Word::kUpdate)) {
    ast::StatementPtr update = ReadUpdate(parser);
    ast::As<ast::UpdateStatement>(*update).with = std::move(with);
    return update;
  }
  if (parser.Is(Word::kDelete)) {
    ast::StatementPtr statement = ReadDelete(parser);
    std::unique_ptr<ast::WithClause>& own = ast::As<ast::DeleteStatement>(*statement).with;
    if (own != nullptr) {  // What DeleteJoined has made looks at the user's.
      for (ast::CommonTable& table : own->tables) with->tables.push_back(std::move(table));
    }
    own = std::move(with);
    return statement;
  }
  ast::StatementPtr query = dialect::ReadQueryStatement(parser);
  auto& select = ast::As<ast::SelectStatement>(*query);
  if (select.with != nullptr) parser.Fail();
  select.with = std::move(with);
  return FinishQuery(parser, std::move(query));
}

}  // namespace helios::sql::mysql
