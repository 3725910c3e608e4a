#include <algorithm>
#include <set>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/partitioning.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

ast::StatementPtr ReadModel(Parser& parser, Definition* definition, bool if_not_exists) {
  auto create = Make<ast::CreateTableStatement>(definition->table().location);
  create->relation = definition->table();
  create->if_not_exists = if_not_exists;
  create->options = MakeTableOptions(*definition);
  ast::LikeClause& like = create->likes.emplace_back();
  like.relation = parser.ReadRelation();
  like.including = ast::LikeClause::kComments | ast::LikeClause::kConstraints |
                   ast::LikeClause::kDefaults | ast::LikeClause::kGenerated |
                   ast::LikeClause::kIdentity | ast::LikeClause::kIndexes |
                   ast::LikeClause::kDialectFields;
  return definition->Take(std::move(create), if_not_exists);
}

bool BeginsSource(Parser& parser) {
  return parser.Is(Word::kAs) || parser.Is(Word::kIgnore) || parser.Is(Word::kReplace) ||
         dialect::BeginsQuery(parser) || parser.Is(Word::kLeftParen);
}

// Into the empty table that a query has made. It takes the place of the query's column with its
// name. Others stand in front, in their order.
Status DefineColumns(DerivationHost& host, const ast::RelationName& name,
                     const std::vector<ast::ColumnDefinition>& columns) {
  HELIOS_TRY(const catalog::Table* const table, host.LockTable(name));
  ast::NameList order;
  ast::NameList of_query;
  for (const catalog::Column& column : table->columns) of_query.push_back(column.name);
  for (const ast::ColumnDefinition& column : columns) {
    if (std::ranges::none_of(of_query, [&column](const std::string& one) {
          return EqualsIgnoringCase(one, column.name);
        })) {
      order.push_back(column.name);
    } else {
      HELIOS_TRY(host.Run(MakeAlter(name, ast::AlterAction::kDropColumn, column.name)));
    }
    auto add = MakeAlter(name, ast::AlterAction::kAddColumn);
    add->commands[0].column = std::make_unique<ast::ColumnDefinition>(ast::Clone(column));
    HELIOS_TRY(host.Run(std::move(add)));
  }
  order.insert(order.end(), of_query.begin(), of_query.end());
  for (; !order.empty(); order.pop_back())
    HELIOS_TRY(host.Run(MakeAlter(name, ast::AlterAction::kMoveColumn, order.back())));
  return Status::Ok();
}

// CREATE TABLE t (a int, KEY (b)) IGNORE AS SELECT ...
ast::StatementPtr ReadSource(Parser& parser, ast::CreateTableStatement& defined,
                             Definition* definition) {
  auto fill = Make<ast::InsertStatement>(parser.location());
  fill->is_lenient = parser.Take(Word::kIgnore);
  if (fill->is_lenient || parser.Take(Word::kReplace)) {
    fill->on_conflict = std::make_unique<ast::OnConflict>();
    if (!fill->is_lenient) fill->on_conflict->action = ast::ConflictAction::kReplace;
  }
  parser.Take(Word::kAs);
  fill->source = dialect::ReadQuery(parser);
  fill->relation = defined.relation;
  fill->by_name = true;
  auto create = Make<ast::CreateTableAsStatement>(defined.location);
  create->relation = defined.relation;
  create->if_not_exists = defined.if_not_exists;
  create->options = defined.options;
  create->copies_definitions = true;
  create->query = ast::Clone(*fill->source);
  create->with_data =
      defined.columns.empty() && defined.constraints.empty() && fill->on_conflict == nullptr;
  if (!create->with_data) {
    std::vector<ast::StatementPtr> later;
    definition->MoveAfter(&later);
    definition->AddAfter(MakeDerived(
        "ALTER TABLE", [name = defined.relation, columns = std::move(defined.columns)](
                           DerivationHost& host) { return DefineColumns(host, name, columns); }));
    for (ast::Constraint& one : defined.constraints)
      definition->AlterAfter(ast::AlterAction::kAddConstraint).constraint =
          std::make_unique<ast::Constraint>(std::move(one));
    for (ast::StatementPtr& part : later) definition->AddAfter(std::move(part));
    definition->AddAfter(std::move(fill));
  }
  return definition->Take(std::move(create), defined.if_not_exists);
}

// (a int, KEY (a))
void ReadElements(Parser& parser, std::vector<ColumnRead>* columns,
                  std::vector<ast::Constraint>* constraints, Definition* definition) {
  dialect::ReadListInParentheses(parser, [&] {
    if (ReadKey(parser, constraints, definition)) return;
    ColumnRead& read = columns->emplace_back(ReadColumn(parser, definition));
    for (ast::Constraint& constraint : read.constraints) {
      constraints->push_back(std::move(constraint));
    }
  });
}

// What PostgreSQL would take, and MySQL does not.
void CheckColumns(Parser& parser, const std::vector<ColumnRead>& columns) {
  std::set<std::string> names;
  for (const ColumnRead& read : columns) {
    if (names.insert(AsciiLower(read.column.name)).second) continue;
    parser.Fail(
        Signaled("42S21", 1060, fmt::format("Duplicate column name '{}'", read.column.name)));
  }
  if (std::ranges::count(columns, true, &ColumnRead::counts) > 1) {
    parser.Fail(
        Signaled("42000", 1075, "Incorrect table definition; there can be only one auto column"));
  }
}

}  // namespace

ast::StatementPtr ReadCreateTable(Parser& parser, bool is_temporary) {
  const bool if_not_exists = parser.Take(Word::kIf);
  if (if_not_exists) parser.Expect(Word::kNot, Word::kExists);
  ast::RelationName name = parser.ReadRelation();
  if (is_temporary) name.persistence = ast::Persistence::kTemporary;
  Definition definition(std::move(name));
  definition.is_temporary = is_temporary;
  if (parser.Take(Word::kLike)) return ReadModel(parser, &definition, if_not_exists);
  if (parser.Take(Word::kLeftParen, Word::kLike)) {
    ast::StatementPtr create = ReadModel(parser, &definition, if_not_exists);
    parser.Expect(Word::kRightParen);
    return create;
  }
  std::vector<ColumnRead> columns;
  auto create = Make<ast::CreateTableStatement>(definition.table().location);
  create->relation = definition.table();
  create->if_not_exists = if_not_exists;
  if (parser.Is(Word::kLeftParen) && !parser.IsAhead(Word::kSelect) &&
      !parser.IsAhead(Word::kWith) && !parser.IsAhead(Word::kLeftParen)) {
    ReadElements(parser, &columns, &create->constraints, &definition);
  }
  ReadTableOptions(parser, &definition);
  if (parser.Is(Word::kPartition)) ReadPartitionChange(parser, &definition);
  if (columns.empty() && !BeginsSource(parser)) parser.Fail();
  CheckColumns(parser, columns);
  if (definition.next_number > 1) {
    definition.AlterAfter(ast::AlterAction::kContinueIdentity).number = definition.next_number;
  }
  for (ColumnRead& read : columns) {
    create->columns.push_back(FinishColumn(std::move(read)));
  }

  create->takes_schema_collation = true;
  create->options = MakeTableOptions(definition);
  if (!is_temporary) definition.AddAfter(MakeKeysWaitingFor(definition.table().name));
  AddForeignKeys(&create->constraints, &definition);
  if (BeginsSource(parser)) return ReadSource(parser, *create, &definition);
  return definition.Take(std::move(create), if_not_exists);
}

}  // namespace helios::sql::mysql
