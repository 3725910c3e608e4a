#include <algorithm>
#include <set>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"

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
         dialect::BeginsQuery(parser);
}

// CREATE TABLE t AS SELECT ...
ast::StatementPtr ReadSource(Parser& parser, Definition* definition, bool if_not_exists) {
  if (parser.Is(Word::kIgnore) || parser.Is(Word::kReplace)) {
    parser.Refuse("IGNORE and REPLACE before a query");
  }
  parser.Take(Word::kAs);
  auto create = Make<ast::CreateTableAsStatement>(definition->table().location);
  create->relation = definition->table();
  create->if_not_exists = if_not_exists;
  create->options = MakeTableOptions(*definition);
  create->query = dialect::ReadQuery(parser);
  return definition->Take(std::move(create), if_not_exists);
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
  if (!dialect::BeginsQuery(parser) && parser.Is(Word::kLeftParen)) {
    ReadElements(parser, &columns, &create->constraints, &definition);
  }
  ReadTableOptions(parser, &definition);
  if (parser.Is(Word::kPartition)) parser.Refuse("PARTITION BY");
  if (BeginsSource(parser)) {
    if (!columns.empty()) parser.Refuse("a query behind definitions of columns");
    return ReadSource(parser, &definition, if_not_exists);
  }
  if (columns.empty()) parser.Fail();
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
  return definition.Take(std::move(create), if_not_exists);
}

}  // namespace helios::sql::mysql
