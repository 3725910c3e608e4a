// CREATE, ALTER, DROP and the other definitions. Each commits what is open, and itself.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/view_options.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/parser/table_parts.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/table.h"
#include "query/sql/derivation.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::dialect::oracle {
namespace {

using ast::ObjectType;
using warehouse::RefuseWord;
using warehouse::Series;
using warehouse::TakeWords;

ast::StatementPtr DefinitionOf(Parser& parser, ast::StatementPtr statement,
                               const ColumnNotes& notes = {}, const ast::RelationName& table = {},
                               bool may_end_early = false) {
  Series series(parser);
  series.AddMain(std::move(statement));
  warehouse::AddNotes(notes, table, &series);
  series.set_may_end_early(may_end_early);
  return series.Take();
}

// The query follows Oracle's rules, so it stays a tree.
ast::StatementPtr ReadTableOfQuery(Parser& parser, ast::RelationName table, ast::NameList columns,
                                   bool if_not_exists) {
  auto create = Make<ast::CreateTableAsStatement>(table.location);
  create->relation = std::move(table);
  create->if_not_exists = if_not_exists;
  create->columns = std::move(columns);
  create->query = ReadQuery(parser);
  return DefinitionOf(parser, std::move(create));
}

ast::StatementPtr ReadNewTable(Parser& parser) {
  const bool if_not_exists = TakeIfNotExists(parser);
  ast::RelationName table = parser.ReadRelation();
  std::vector<ast::AlterCommand> elements;
  ast::NameList names;  // Of the columns of a query.
  ColumnNotes notes;
  if (parser.Is(Word::kLeftParen)) {
    ReadListInParentheses(parser, [&] {
      if (parser.IsAhead(Word::kComma) || parser.IsAhead(Word::kRightParen)) {
        names.push_back(parser.ReadName());
      } else {
        elements.push_back(ReadTableElement(parser, &notes));
      }
    });
  }
  SkipStorageOptions(parser);
  if (elements.empty() && parser.Take(Word::kAs)) {
    return ReadTableOfQuery(parser, std::move(table), std::move(names), if_not_exists);
  }
  if (!warehouse::AtStatementEnd(parser)) return RefuseWord(parser, "this CREATE TABLE with");
  if (elements.empty() || !names.empty()) parser.Fail();
  auto create = Make<ast::CreateTableStatement>(table.location);
  create->relation = table;
  create->if_not_exists = if_not_exists;
  for (ast::AlterCommand& element : elements) {
    if (element.column != nullptr) create->columns.push_back(std::move(*element.column));
    if (element.constraint != nullptr)
      create->constraints.push_back(std::move(*element.constraint));
  }
  return DefinitionOf(parser, std::move(create), notes, table, if_not_exists);
}

ast::StatementPtr ReadNewIndex(Parser& parser, bool is_unique) {
  auto create = Make<ast::CreateIndexStatement>(parser.location());
  create->unique = is_unique;
  create->access_method = "btree";
  create->if_not_exists = TakeIfNotExists(parser);
  create->name = parser.ReadNames().back();  // An index lies in the schema of its table.
  parser.Expect(Word::kOn);
  create->relation = parser.ReadRelation();
  ReadListInParentheses(parser, [&] {
    ast::IndexElement& element = create->elements.emplace_back();
    ast::ExprPtr key = ReadExpr(parser);
    const auto* const column = ast::TryAs<ast::ColumnRef>(key.get());
    if (column != nullptr && !column->star) {
      element.column = column->names.back();
    } else {
      element.expr = MakeFormula("_key", -1, std::move(key));
    }
    if (!parser.Take(Word::kAsc) && parser.Take(Word::kDesc)) {
      element.direction = ast::SortDirection::kDescending;
    }
  });
  SkipStorageOptions(parser);
  if (!warehouse::AtStatementEnd(parser)) return RefuseWord(parser, "an index with");
  if (is_unique) create->options = UniqueKeyOptions(create->elements.size());
  return DefinitionOf(parser, std::move(create));
}

// A view binds late: its tables may change and go, as Oracle's do. Nobody can write through it.
ast::StatementPtr ReadNewView(Parser& parser, bool or_replace) {
  const ast::RelationName name = parser.ReadRelation();
  ast::NameList columns = parser.ReadOptionalNameList();
  parser.Expect(Word::kAs);
  // The shared reader replaces a view whose columns change, and keeps its grants.
  ast::StatementPtr statement = warehouse::ReadNewViewQuery(parser, {.is_snowflake = true}, name);
  auto& series = ast::As<ast::SeriesStatement>(*statement);
  auto& view = ast::As<ast::CreateViewStatement>(*series.parts[series.main]);
  view.columns = std::move(columns);
  for (ast::Option& option : view.options) {
    if (option.name == kSnowflakeQueryOption) option.name = kViewOption;
  }
  if (!or_replace) {
    view.relation = name;
    series.parts.resize(series.main + 1);
  }
  if (!parser.Take(Word::kWith)) return statement;
  if (parser.Is(Word::kCheck)) parser.Refuse("WITH CHECK OPTION");
  parser.Expect(Word::kRead, Word::kOnly);
  return statement;
}

// One item, or a list of them in parentheses.
template <typename Read>
void ReadOneOrList(Parser& parser, const Read& read) {
  if (parser.Is(Word::kLeftParen)) return ReadListInParentheses(parser, read);
  read();
}

void ReadDroppedPart(Parser& parser, std::vector<ast::AlterCommand>* commands) {
  const size_t first = commands->size();
  bool cascades = false;
  if (parser.Take(Word::kConstraint)) {
    commands->push_back({.action = ast::AlterAction::kDropConstraint, .name = parser.ReadName()});
    cascades = parser.Take(Word::kCascade);
    TakeWords(parser, "drop", "index");
  } else {
    if (!parser.Take(Word::kColumn) && !parser.Is(Word::kLeftParen)) {
      RefuseWord(parser, "ALTER TABLE with DROP");
    }
    ReadOneOrList(parser, [&] {
      commands->push_back({.action = ast::AlterAction::kDropColumn, .name = parser.ReadName()});
    });
    cascades = TakeWords(parser, "cascade", "constraints");
  }
  for (size_t i = first; cascades && i < commands->size(); ++i) {
    (*commands)[i].behavior = ast::DropBehavior::kCascade;
  }
}

// Behind RENAME.
ast::StatementPtr ReadRenaming(Parser& parser, ObjectType type, const ast::RelationName& relation) {
  const bool is_column = type == ObjectType::kTable && parser.Take(Word::kColumn);
  if (is_column || (type == ObjectType::kTable && parser.Take(Word::kConstraint))) {
    std::string part = parser.ReadName();
    parser.Expect(Word::kTo);
    return DefinitionOf(
        parser, MakeRenamePart(is_column ? ObjectType::kColumn : ObjectType::kTableConstraint,
                               relation, std::move(part), parser.ReadName()));
  }
  parser.Expect(Word::kTo);
  return DefinitionOf(parser, MakeRename(type, relation, parser.ReadName()));
}

// ENABLE or DISABLE, perhaps with NOVALIDATE. Without a `name`, CONSTRAINT and the name follow.
void ReadConstraintSwitch(Parser& parser, std::string name,
                          std::vector<ast::AlterCommand>* commands) {
  using enum ast::AlterAction;
  const bool enables = parser.Take(Word::kEnable);
  if (!enables && !parser.Take(Word::kDisable)) RefuseWord(parser, "MODIFY CONSTRAINT with");
  if (parser.Take("validate") && !enables) parser.Refuse("DISABLE VALIDATE");
  const bool checks_rows = !parser.Take("novalidate") && enables;
  if (name.empty()) {
    if (!parser.Take(Word::kConstraint)) {
      RefuseWord(parser, enables ? "ALTER TABLE with ENABLE" : "ALTER TABLE with DISABLE");
    }
    name = parser.ReadName();
  }
  commands->push_back({.action = enables ? kEnableConstraint : kDisableConstraint, .name = name});
  if (checks_rows) commands->push_back({.action = kValidateConstraint, .name = name});
}

ast::StatementPtr ReadTableChanges(Parser& parser) {
  const ast::RelationName table = parser.ReadRelation();
  if (parser.Take(Word::kRename)) return ReadRenaming(parser, ObjectType::kTable, table);
  auto alter = Make<ast::AlterTableStatement>(table.location);
  alter->relation = table;
  std::vector<ast::AlterCommand>& commands = alter->commands;
  ColumnNotes notes;
  do {
    if (parser.Take(Word::kAdd)) {
      ReadOneOrList(parser, [&] { commands.push_back(ReadTableElement(parser, &notes)); });
    } else if (parser.Is(Word::kEnable) || parser.Is(Word::kDisable)) {
      ReadConstraintSwitch(parser, "", &commands);
    } else if (parser.Take(Word::kModify, Word::kConstraint)) {
      ReadConstraintSwitch(parser, parser.ReadName(), &commands);
    } else if (parser.Take(Word::kModify)) {
      ReadOneOrList(parser, [&] { ReadModifiedColumn(parser, &commands, &notes); });
    } else if (parser.Take(Word::kDrop)) {
      ReadDroppedPart(parser, &commands);
    } else {
      return RefuseWord(parser, "ALTER TABLE with");
    }
  } while (!warehouse::AtStatementEnd(parser));
  if (commands.empty()) parser.Fail();
  return DefinitionOf(parser, std::move(alter), notes, table);
}

// What follows the privileges or roles.
struct Grantees {
  std::vector<ast::RoleName> roles;
  bool may_pass_on = false;
};

// `option`: the word in WITH ... OPTION.
Grantees ReadGrantees(Parser& parser, bool grants, std::string_view option) {
  Grantees grantees;
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  ReadList(parser, [&] { grantees.roles.push_back(RoleNamed(parser.ReadName())); });
  grantees.may_pass_on = grants && parser.Take(Word::kWith);
  if (grantees.may_pass_on) {
    parser.Expect(option);
    parser.Expect(Word::kOption);
  }
  return grantees;
}

ast::StatementPtr ReadGrantOn(Parser& parser, bool grants, std::vector<ast::Privilege> privileges) {
  auto grant = Make<ast::GrantStatement>(parser.location());
  grant->grant = grants;
  const bool is_all = privileges[0].name.empty() && privileges[0].columns.empty();
  if (privileges.size() > 1 && std::ranges::count(privileges, "", &ast::Privilege::name) != 0) {
    parser.Fail();
  }
  if (!is_all) grant->privileges = std::move(privileges);
  parser.Expect(Word::kOn);
  grant->objects.push_back(ObjectNamed(NamesOf(parser.ReadRelation())));
  Grantees grantees = ReadGrantees(parser, grants, "grant");
  grant->grantees = std::move(grantees.roles);
  grant->grant_option = grantees.may_pass_on;
  // What a grantee has passed on goes too.
  if (!grants) grant->behavior = ast::DropBehavior::kCascade;
  return DefinitionOf(parser, std::move(grant));
}

}  // namespace

ast::StatementPtr ReadCreateStatement(Parser& parser) {
  parser.Expect(Word::kCreate);
  const bool or_replace = parser.Take(Word::kOr, Word::kReplace);
  // FORCE would also make a view that has errors. Such a one fails here.
  if (!parser.Take(Word::kForce) && !parser.Take(Word::kNo, Word::kForce)) parser.Take("noforce");
  if (!parser.Take("editionable")) parser.Take("noneditionable");
  if (parser.Take(Word::kView)) return ReadNewView(parser, or_replace);
  parser.Take("public");
  if (parser.Is(Word::kGlobal) || parser.Is("private")) parser.Refuse("a temporary table");
  if (or_replace) return RefuseWord(parser, "CREATE");
  if (parser.Take(Word::kTable)) return ReadNewTable(parser);
  const bool is_unique = parser.Take(Word::kUnique);
  // A bitmap gives the rows that any other index does.
  if (!is_unique) parser.Take("bitmap");
  if (parser.Take(Word::kIndex)) return ReadNewIndex(parser, is_unique);
  if (parser.Take(Word::kRole)) {
    auto role = Make<ast::CreateRoleStatement>(parser.location());
    role->name = warehouse::ReadNewRoleName(parser);
    return DefinitionOf(parser, std::move(role));
  }
  if (!parser.Take("sequence")) return RefuseWord(parser, "CREATE");
  auto sequence = Make<ast::CreateSequenceStatement>(parser.location());
  sequence->if_not_exists = TakeIfNotExists(parser);
  sequence->relation = parser.ReadRelation();
  sequence->options = ReadSequenceOptions(parser);
  return DefinitionOf(parser, std::move(sequence));
}

ast::StatementPtr ReadAlterStatement(Parser& parser) {
  parser.Expect(Word::kAlter);
  if (parser.Take(Word::kSession)) return ReadSessionChange(parser);
  if (parser.Take(Word::kTable)) return ReadTableChanges(parser);
  if (parser.Take("sequence")) {
    auto alter = Make<ast::AlterSequenceStatement>(parser.location());
    alter->relation = parser.ReadRelation();
    if (warehouse::AtStatementEnd(parser)) parser.Fail();
    alter->options = ReadSequenceOptions(parser);
    return DefinitionOf(parser, std::move(alter));
  }
  if (!parser.Take(Word::kIndex)) return RefuseWord(parser, "ALTER");
  const ast::RelationName index = parser.ReadRelation();
  if (parser.Take(Word::kRename)) return ReadRenaming(parser, ObjectType::kIndex, index);
  if (!parser.Take(Word::kRebuild)) return RefuseWord(parser, "ALTER INDEX with");
  SkipStorageOptions(parser);
  auto reindex = Make<ast::ReindexStatement>(index.location);
  reindex->target = ast::ReindexTarget::kIndex;
  reindex->relation = index;
  return DefinitionOf(parser, std::move(reindex));
}

ast::StatementPtr ReadDropStatement(Parser& parser) {
  static constexpr std::pair<std::string_view, ObjectType> kTypes[] = {
      {"table", ObjectType::kTable},
      {"view", ObjectType::kView},
      {"index", ObjectType::kIndex},
      {"sequence", ObjectType::kSequence}};
  parser.Expect(Word::kDrop);
  parser.Take("public");
  if (parser.Take(Word::kRole)) {
    const bool if_exists = TakeIfExists(parser);
    return DefinitionOf(parser, MakeDropRole(parser.ReadName(), if_exists));
  }
  for (const auto& [word, type] : kTypes) {
    if (!parser.Take(word)) continue;
    const bool if_exists = TakeIfExists(parser);
    auto drop = MakeDrop(type, ObjectNamed(NamesOf(parser.ReadRelation())), if_exists);
    if (TakeWords(parser, "cascade", "constraints") || TakeWords(parser, "cascade", "constraint")) {
      drop->behavior = ast::DropBehavior::kCascade;
    }
    parser.Take(Word::kPurge);  // There is no recycle bin.
    return DefinitionOf(parser, std::move(drop));
  }
  return RefuseWord(parser, "DROP");
}

ast::StatementPtr ReadRenameStatement(Parser& parser) {
  parser.Expect(Word::kRename);
  return ReadRenaming(parser, ObjectType::kTable, parser.ReadRelation());
}

ast::StatementPtr ReadTruncateStatement(Parser& parser) {
  auto truncate = Make<ast::TruncateStatement>(parser.location());
  parser.Expect(Word::kTruncate, Word::kTable);
  truncate->relations.push_back(parser.ReadRelation());
  if (!parser.Take(Word::kDrop, Word::kStorage)) parser.Take(Word::kReuse, Word::kStorage);
  if (parser.Is(Word::kCascade)) parser.Refuse("TRUNCATE with CASCADE");
  return DefinitionOf(parser, std::move(truncate));
}

ast::StatementPtr ReadCommentStatement(Parser& parser) {
  parser.Expect(Word::kComment, Word::kOn);
  const bool is_of_column = parser.Take(Word::kColumn);
  if (!is_of_column && !parser.Take(Word::kTable)) return RefuseWord(parser, "COMMENT ON");
  ast::NameList names = parser.ReadNames();
  parser.Expect(Word::kIs);
  std::string text = warehouse::ReadString(parser);
  if (is_of_column) {
    return DefinitionOf(parser, MakeComment(ObjectType::kColumn, std::move(names), text, -1));
  }
  // A view is a table here too.
  if (names.size() > 3) parser.FailBefore();
  return DefinitionOf(
      parser, MakeDerived("COMMENT", [=](DerivationHost& host) -> Status {
        HELIOS_TRY(const catalog::Table* const table, host.FindTable(RelationNamed(names)));
        const bool is_view = table != nullptr && table->table_kind == catalog::TableKind::kView;
        return host.Run(
            MakeComment(is_view ? ObjectType::kView : ObjectType::kTable, names, text, -1));
      }));
}

// Of rights on tables, views and sequences, and of roles.
ast::StatementPtr ReadGrantStatement(Parser& parser) {
  const bool grants = parser.Is(Word::kGrant);
  const Word behind = grants ? Word::kTo : Word::kFrom;
  parser.Advance();
  std::vector<ast::Privilege> rights;
  ast::NameList roles;
  ReadList(parser, [&] {
    const int location = parser.location();
    const std::string word = parser.ReadLabel();
    if (word == "all") parser.Take(Word::kPrivileges);
    const bool is_right = word == "select" || word == "insert" || word == "update" ||
                          word == "delete" || word == "references" || word == "all";
    if (!is_right || parser.Is(Word::kAny)) {
      if (!parser.Is(Word::kComma) && !parser.Is(behind)) {
        parser.Refuse("the privilege " + AsciiUpper(word) + " in this form", location);
      }
      return roles.push_back(word);
    }
    rights.push_back({word == "all" ? "" : word, parser.ReadOptionalNameList()});
  });
  if (!rights.empty() && !roles.empty()) parser.Fail();
  if (!rights.empty()) return ReadGrantOn(parser, grants, std::move(rights));
  auto grant = Make<ast::GrantRoleStatement>(parser.location());
  grant->grant = grants;
  grant->roles = std::move(roles);
  Grantees grantees = ReadGrantees(parser, grants, "admin");
  grant->grantees = std::move(grantees.roles);
  grant->admin_option = grantees.may_pass_on;
  return DefinitionOf(parser, std::move(grant));
}

}  // namespace helios::sql::dialect::oracle
