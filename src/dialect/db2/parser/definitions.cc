// CREATE, ALTER, DROP, RENAME and TRUNCATE. Each is part of its transaction, as in DB2.
#include <optional>
#include <string>

#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/common/statements/statements.h"
#include "dialect/db2/parser/readers.h"
#include "dialect/db2/registration.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::dialect::db2 {
namespace {

using ast::AlterAction;
using ast::ConstraintKind;
using ast::ObjectType;
using warehouse::ReadSignedNumber;
using warehouse::TakeWords;

// Of an index or a constraint. No query names one, so it is cut as PostgreSQL's clients need it.
std::string Cut(std::string_view name) { return std::string(TruncateName(name)); }

std::unique_ptr<ast::TypeName> ReadType(Parser& parser) {
  Result<ast::TypeName> type = ParseTypeName(ReadTypeText(parser).text);
  if (type.ok()) return std::make_unique<ast::TypeName>(std::move(type).value());
  parser.Fail(std::move(type).status());
  return std::make_unique<ast::TypeName>();
}

// Of sequences and identities.
void ReadNumbering(Parser& parser, std::vector<ast::Option>* options) {
  for (;; parser.Take(Word::kComma)) {
    if (TakeWords(parser, "start", "with")) {
      options->push_back(MakeNumberOption("start", ReadSignedNumber(parser)));
    } else if (TakeWords(parser, "increment", "by")) {
      options->push_back(MakeNumberOption("increment", ReadSignedNumber(parser)));
    } else if (parser.Is("minvalue") || parser.Is("maxvalue") || parser.Is("cache")) {
      std::string name = parser.ReadLabel();
      options->push_back(MakeNumberOption(std::move(name), ReadSignedNumber(parser)));
    } else if (parser.Take("cycle")) {
      options->push_back(MakeFlagOption("cycle", /*is_set=*/true));
    } else if (parser.Take(Word::kNo)) {
      // Each of these is what holds anyway.
      const bool is_known = parser.Take("minvalue") || parser.Take("maxvalue") ||
                            parser.Take("cycle") || parser.Take("cache") || parser.Take("order");
      if (!is_known) parser.Fail();
    } else {
      return;
    }
  }
}

// Behind GENERATED.
ast::Constraint ReadGenerated(Parser& parser) {
  const bool is_default = parser.Take(Word::kBy, Word::kDefault);
  if (!is_default) parser.Take(Word::kAlways);
  parser.Expect(Word::kAs);
  if (!parser.Take("identity")) {
    if (is_default) parser.Fail();
    return {.constraint = ConstraintKind::kGenerated,
            .expr = WithRulesOf(kMarks.rules_schema, ReadExpr(parser, power::kOperand))};
  }
  ast::Constraint identity{.constraint = ConstraintKind::kIdentity, .identity_always = !is_default};
  if (parser.Take(Word::kLeftParen)) {
    ReadNumbering(parser, &identity.options);
    parser.Expect(Word::kRightParen);
  }
  return identity;
}

ast::ForeignKeyAction ReadAction(Parser& parser) {
  if (parser.Take(Word::kCascade)) return ast::ForeignKeyAction::kCascade;
  if (parser.Take(Word::kRestrict)) return ast::ForeignKeyAction::kRestrict;
  if (parser.Take(Word::kSet, Word::kNull)) return ast::ForeignKeyAction::kSetNull;
  parser.Expect(Word::kNo, Word::kAction);
  return ast::ForeignKeyAction::kNoAction;
}

void ReadReferences(Parser& parser, ast::Constraint* key) {
  parser.Expect(Word::kReferences);
  key->constraint = ConstraintKind::kForeignKey;
  key->referenced = parser.ReadRelation();
  key->referenced_columns = parser.ReadOptionalNameList();
  while (parser.Take(Word::kOn)) {
    const bool is_delete = parser.Take(Word::kDelete);
    if (!is_delete) parser.Expect(Word::kUpdate);
    (is_delete ? key->on_delete : key->on_update) = ReadAction(parser);
  }
}

// Nothing: none is here. Only a table's keys list their columns.
std::optional<ast::Constraint> ReadConstraint(Parser& parser, bool is_of_table) {
  ast::Constraint constraint{.location = parser.location()};
  if (parser.Take(Word::kConstraint)) constraint.name = Cut(parser.ReadName());
  const bool is_primary = parser.Take(Word::kPrimary, Word::kKey);
  if (is_primary || parser.Take(Word::kUnique)) {
    constraint.constraint = is_primary ? ConstraintKind::kPrimaryKey : ConstraintKind::kUnique;
    if (is_of_table) constraint.columns = parser.ReadNameList();
  } else if (parser.Is(Word::kCheck) && parser.IsAhead(Word::kLeftParen)) {
    parser.Advance();
    constraint.constraint = ConstraintKind::kCheck;
    constraint.expr = WithRulesOf(kMarks.rules_schema, ReadExpr(parser, power::kOperand));
  } else if (is_of_table ? parser.Take(Word::kForeign, Word::kKey) : parser.Is(Word::kReferences)) {
    if (is_of_table) constraint.columns = parser.ReadNameList();
    ReadReferences(parser, &constraint);
  } else {
    if (!constraint.name.empty()) parser.Fail();
    return std::nullopt;
  }
  return constraint;
}

ast::ExprPtr ReadDefault(Parser& parser) {
  if (parser.Is(Word::kComma) || parser.Is(Word::kRightParen) || parser.Is(Word::kNot) ||
      parser.AtEnd()) {
    parser.Refuse("DEFAULT without a value");
  }
  return ReadExpr(parser, power::kTerm);
}

ast::ColumnDefinition ReadColumn(Parser& parser) {
  ast::ColumnDefinition column{.location = parser.location()};
  column.name = parser.ReadName();
  column.type = ReadType(parser);
  std::vector<ast::Constraint>& constraints = column.constraints;
  while (true) {
    if (parser.Take(Word::kNot, Word::kNull)) {
      constraints.push_back({.constraint = ConstraintKind::kNotNull});
    } else if (parser.Take(Word::kWith, Word::kDefault) || parser.Take(Word::kDefault)) {
      constraints.push_back({.constraint = ConstraintKind::kDefault, .expr = ReadDefault(parser)});
    } else if (parser.Take(Word::kGenerated)) {
      constraints.push_back(ReadGenerated(parser));
    } else if (auto constraint = ReadConstraint(parser, /*is_of_table=*/false)) {
      constraints.push_back(std::move(*constraint));
    } else {
      return column;
    }
  }
}

ast::StatementPtr ReadTable(Parser& parser) {
  const bool if_not_exists = TakeIfNotExists(parser);
  const ast::RelationName name = parser.ReadRelation();
  if (parser.Take(Word::kAs)) {
    auto create = Make<ast::CreateTableAsStatement>(name.location);
    create->relation = name;
    create->if_not_exists = if_not_exists;
    create->query = ReadQuery(parser);
    parser.Expect(Word::kWith);
    create->with_data = !parser.Take(Word::kNo);
    parser.Expect(Word::kData);
    return create;
  }
  auto create = Make<ast::CreateTableStatement>(name.location);
  create->relation = name;
  create->if_not_exists = if_not_exists;
  ReadListInParentheses(parser, [&] {
    if (auto constraint = ReadConstraint(parser, /*is_of_table=*/true)) {
      create->constraints.push_back(std::move(*constraint));
    } else {
      create->columns.push_back(ReadColumn(parser));
    }
  });
  return create;
}

ast::StatementPtr ReadIndex(Parser& parser, bool is_unique) {
  auto create = Make<ast::CreateIndexStatement>(parser.location());
  create->name = Cut(parser.ReadNames().back());  // An index lies in the schema of its table.
  create->unique = is_unique;
  create->nulls_not_distinct = is_unique;  // To DB2 two NULLs in a unique index are duplicates.
  create->access_method = "btree";
  parser.Expect(Word::kOn);
  create->relation = parser.ReadRelation();
  ReadListInParentheses(parser, [&] {
    ast::IndexElement& key = create->elements.emplace_back();
    key.column = parser.ReadName();
    if (!parser.Take(Word::kAsc) && parser.Take(Word::kDesc)) {
      key.direction = ast::SortDirection::kDescending;
    }
  });
  return create;
}

ast::StatementPtr ReadView(Parser& parser, bool or_replace) {
  auto create = Make<ast::CreateViewStatement>(parser.location());
  create->or_replace = or_replace;
  create->relation = parser.ReadRelation();
  create->columns = parser.ReadOptionalNameList();
  parser.Expect(Word::kAs);
  const size_t begin = parser.token().begin;
  create->query = ReadQuery(parser);
  create->options.push_back(
      MakeOption(std::string(kMarks.view_option), std::string(parser.TextSince(begin))));
  return create;
}

ast::StatementPtr ReadSchema(Parser& parser) {
  auto create = Make<ast::CreateSchemaStatement>(parser.location());
  create->name = parser.ReadName();
  if (parser.Take("authorization")) {
    create->owner = std::make_unique<ast::RoleName>(RoleNamed(parser.ReadName()));
  }
  return create;
}

ast::StatementPtr ReadSequence(Parser& parser) {
  auto create = Make<ast::CreateSequenceStatement>(parser.location());
  create->relation = parser.ReadRelation();
  create->options.push_back(
      MakeOption("as", parser.Take(Word::kAs) ? ReadTypeText(parser).text : "pg_catalog.int4"));
  ReadNumbering(parser, &create->options);
  return create;
}

// Behind ALTER COLUMN.
ast::AlterCommand ReadColumnChange(Parser& parser) {
  ast::AlterCommand command;
  command.name = parser.ReadName();
  if (parser.Take(Word::kDrop, Word::kDefault)) {
    command.action = AlterAction::kDropDefault;
  } else if (parser.Take(Word::kDrop, Word::kNot)) {
    parser.Expect(Word::kNull);
    command.action = AlterAction::kDropNotNull;
  } else if (TakeWords(parser, "restart", "with")) {
    command.action = AlterAction::kSetIdentity;
    command.options.push_back(MakeNumberOption("restart", ReadSignedNumber(parser)));
  } else if (parser.Take(Word::kSet, Word::kNot)) {
    parser.Expect(Word::kNull);
    command.action = AlterAction::kSetNotNull;
  } else if (parser.Take(Word::kSet, Word::kDefault)) {
    command.action = AlterAction::kSetDefault;
    command.expr = ReadDefault(parser);
  } else {
    parser.Expect(Word::kSet);
    parser.Expect(Word::kData, Word::kType);
    command.action = AlterAction::kAlterType;
    command.column = std::make_unique<ast::ColumnDefinition>();
    command.column->type = ReadType(parser);
  }
  return command;
}

ast::AlterCommand ReadTableChange(Parser& parser) {
  ast::AlterCommand command;
  if (parser.Take(Word::kAdd)) {
    parser.Take(Word::kColumn);
    if (auto constraint = ReadConstraint(parser, /*is_of_table=*/true)) {
      command.action = AlterAction::kAddConstraint;
      command.constraint = std::make_unique<ast::Constraint>(std::move(*constraint));
    } else {
      command.action = AlterAction::kAddColumn;
      command.column = std::make_unique<ast::ColumnDefinition>(ReadColumn(parser));
    }
  } else if (parser.Take(Word::kDrop, Word::kConstraint)) {
    command.action = AlterAction::kDropConstraint;
    command.name = Cut(parser.ReadName());
  } else if (parser.Take(Word::kDrop, Word::kColumn)) {
    command.action = AlterAction::kDropColumn;
    command.name = parser.ReadName();
    if (!parser.Take(Word::kRestrict)) {
      parser.Take(Word::kCascade);
      command.behavior = ast::DropBehavior::kCascade;
    }
  } else {
    if (!parser.Take(Word::kAlter)) warehouse::RefuseWord(parser, "this form of ALTER TABLE with");
    parser.Take(Word::kColumn);
    return ReadColumnChange(parser);
  }
  return command;
}

std::optional<ObjectType> TakeObjectWord(Parser& parser) {
  if (parser.Take(Word::kTable)) return ObjectType::kTable;
  if (parser.Take(Word::kView)) return ObjectType::kView;
  if (parser.Take(Word::kIndex)) return ObjectType::kIndex;
  if (parser.Take(Word::kSchema)) return ObjectType::kSchema;
  if (parser.Take("sequence")) return ObjectType::kSequence;
  return std::nullopt;
}

}  // namespace

ast::StatementPtr ReadCreateObject(Parser& parser) {
  parser.Expect(Word::kCreate);
  const bool or_replace = parser.Take(Word::kOr, Word::kReplace);
  if (parser.Take(Word::kView)) return ReadView(parser, or_replace);
  if (or_replace) return warehouse::RefuseWord(parser, "CREATE OR REPLACE");
  if (parser.Take(Word::kTable)) return ReadTable(parser);
  if (parser.Take(Word::kUnique, Word::kIndex)) return ReadIndex(parser, /*is_unique=*/true);
  if (parser.Take(Word::kIndex)) return ReadIndex(parser, /*is_unique=*/false);
  if (parser.Take(Word::kSchema)) return ReadSchema(parser);
  if (parser.Take("sequence")) return ReadSequence(parser);
  return warehouse::RefuseWord(parser, "CREATE");
}

ast::StatementPtr ReadAlterTable(Parser& parser) {
  parser.Expect(Word::kAlter);
  if (!parser.Take(Word::kTable)) return warehouse::RefuseWord(parser, "ALTER");
  auto alter = Make<ast::AlterTableStatement>(parser.location());
  alter->relation = parser.ReadRelation();
  if (parser.Take(Word::kRename, Word::kColumn)) {
    std::string column = parser.ReadName();
    parser.Expect(Word::kTo);
    return MakeRenamePart(ObjectType::kColumn, alter->relation, std::move(column),
                          parser.ReadName());
  }
  alter->commands.push_back(ReadTableChange(parser));
  while (!warehouse::AtStatementEnd(parser)) alter->commands.push_back(ReadTableChange(parser));
  return alter;
}

ast::StatementPtr ReadDropObject(Parser& parser) {
  parser.Expect(Word::kDrop);
  const std::optional<ObjectType> type = TakeObjectWord(parser);
  if (!type.has_value()) return warehouse::RefuseWord(parser, "DROP");
  const bool if_exists = TakeIfExists(parser);
  ast::NameList names =
      type == ObjectType::kSchema ? ast::NameList{parser.ReadName()} : parser.ReadNames();
  if (type == ObjectType::kIndex) names.back() = Cut(names.back());
  parser.Take(Word::kRestrict);
  return MakeDrop(*type, ObjectNamed(std::move(names)), if_exists);
}

ast::StatementPtr ReadRenameObject(Parser& parser) {
  parser.Expect(Word::kRename);
  const ObjectType type = parser.Take(Word::kIndex) ? ObjectType::kIndex : ObjectType::kTable;
  parser.Take(Word::kTable);
  ast::RelationName relation = parser.ReadRelation();
  parser.Expect(Word::kTo);
  if (type == ObjectType::kTable) return MakeRename(type, std::move(relation), parser.ReadName());
  relation.name = Cut(relation.name);
  return MakeRename(type, std::move(relation), Cut(parser.ReadName()));
}

ast::StatementPtr ReadTruncateTable(Parser& parser) {
  auto truncate = Make<ast::TruncateStatement>(parser.location());
  parser.Expect(Word::kTruncate);
  parser.Take(Word::kTable);
  truncate->relations.push_back(parser.ReadRelation());
  parser.Take("immediate");
  return truncate;
}

}  // namespace helios::sql::dialect::db2
