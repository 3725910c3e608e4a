// CREATE, ALTER, DROP and the other definitions, written out as PostgreSQL's statements. Each
// commits what is open, and itself.
#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/view_options.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/parser/table_parts.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/table.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::dialect::oracle {
namespace {

using warehouse::RefuseWord;
using warehouse::Series;
using warehouse::TakeWords;

std::string ReadQuoted(Parser& parser) { return QuoteIdentifier(parser.ReadName()); }
std::string ReadQuotedObject(Parser& parser) { return QuoteRelation(parser.ReadRelation()); }
const char* ReadIfNotExists(Parser& parser) {
  return TakeIfNotExists(parser) ? "IF NOT EXISTS " : "";
}

std::string WithCommas(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : ", ") + item;
  return text;
}

ast::StatementPtr DefinitionOf(Parser& parser, const std::string& script,
                               const ColumnNotes& notes = {}, const ast::RelationName& table = {},
                               bool may_end_early = false) {
  Series series(parser);
  if (!parser.has_failed()) series.AddMain(script);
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
  Series series(parser);
  series.AddMain(std::move(create));
  return series.Take();
}

ast::StatementPtr ReadNewTable(Parser& parser) {
  const bool if_not_exists = TakeIfNotExists(parser);
  ast::RelationName table = parser.ReadRelation();
  std::vector<std::string> elements;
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
  return DefinitionOf(parser,
                      fmt::format("CREATE TABLE {}{} ({})", if_not_exists ? "IF NOT EXISTS " : "",
                                  QuoteRelation(table), WithCommas(elements)),
                      notes, table, if_not_exists);
}

// An index lies in the schema of its table.
ast::StatementPtr ReadNewIndex(Parser& parser, bool is_unique) {
  std::string script =
      fmt::format("CREATE {}INDEX {}", is_unique ? "UNIQUE " : "", ReadIfNotExists(parser));
  script += QuoteIdentifier(parser.ReadNames().back());
  parser.Expect(Word::kOn);
  script += " ON " + ReadQuotedObject(parser);
  std::vector<std::string> keys;
  ReadListInParentheses(parser, [&] {
    ast::ExprPtr key = ReadExpr(parser);
    const auto* const column = ast::TryAs<ast::ColumnRef>(key.get());
    keys.push_back(column != nullptr
                       ? QuoteIdentifier(column->names.back())
                       : TextOfExpr(parser, *MakeFormula("_key", -1, std::move(key))));
    if (!parser.Take(Word::kAsc) && parser.Take(Word::kDesc)) keys.back() += " DESC";
  });
  SkipStorageOptions(parser);
  if (!warehouse::AtStatementEnd(parser)) return RefuseWord(parser, "an index with");
  return DefinitionOf(parser, script + " (" + WithCommas(keys) + ")" +
                                  (is_unique ? UniqueKeyOptions(keys.size()) : ""));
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

void ReadDroppedPart(Parser& parser, std::vector<std::string>* commands) {
  if (parser.Take(Word::kConstraint)) {
    commands->push_back("DROP CONSTRAINT " + ReadQuoted(parser));
    if (parser.Take(Word::kCascade)) commands->back() += " CASCADE";
    TakeWords(parser, "drop", "index");
    return;
  }
  if (!parser.Take(Word::kColumn) && !parser.Is(Word::kLeftParen)) {
    RefuseWord(parser, "ALTER TABLE with DROP");
  }
  const size_t first = commands->size();
  ReadOneOrList(parser, [&] { commands->push_back("DROP COLUMN " + ReadQuoted(parser)); });
  if (!TakeWords(parser, "cascade", "constraints")) return;
  for (size_t i = first; i < commands->size(); ++i) (*commands)[i] += " CASCADE";
}

std::string ReadRenaming(Parser& parser) {
  std::string text = " RENAME";
  if (parser.Is(Word::kColumn) || parser.Is(Word::kConstraint)) {
    text += " " + parser.ReadLabel();
    text += " " + ReadQuoted(parser);
  }
  parser.Expect(Word::kTo);
  return text + " TO " + ReadQuoted(parser);
}

ast::StatementPtr ReadTableChanges(Parser& parser) {
  const ast::RelationName table = parser.ReadRelation();
  const std::string head = "ALTER TABLE " + QuoteRelation(table);
  if (parser.Take(Word::kRename)) return DefinitionOf(parser, head + ReadRenaming(parser));
  std::vector<std::string> commands;
  ColumnNotes notes;
  do {
    if (parser.Take(Word::kAdd)) {
      ReadOneOrList(parser, [&] { commands.push_back("ADD " + ReadTableElement(parser, &notes)); });
    } else if (parser.Take(Word::kModify)) {
      if (parser.Is(Word::kConstraint)) parser.Refuse("MODIFY CONSTRAINT");
      ReadOneOrList(parser, [&] { ReadModifiedColumn(parser, &commands, &notes); });
    } else if (parser.Take(Word::kDrop)) {
      ReadDroppedPart(parser, &commands);
    } else {
      return RefuseWord(parser, "ALTER TABLE with");
    }
  } while (!warehouse::AtStatementEnd(parser));
  if (commands.empty()) parser.Fail();
  return DefinitionOf(parser, head + " " + WithCommas(commands), notes, table);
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
  if (parser.Take(Word::kRole)) return DefinitionOf(parser, "CREATE ROLE " + ReadQuoted(parser));
  if (!parser.Take("sequence")) return RefuseWord(parser, "CREATE");
  std::string script = fmt::format("CREATE SEQUENCE {}", ReadIfNotExists(parser));
  script += ReadQuotedObject(parser);
  return DefinitionOf(parser, script + ReadSequenceOptions(parser));
}

ast::StatementPtr ReadAlterStatement(Parser& parser) {
  parser.Expect(Word::kAlter);
  if (parser.Take(Word::kSession)) return ReadSessionChange(parser);
  if (parser.Take(Word::kTable)) return ReadTableChanges(parser);
  const bool is_index = parser.Take(Word::kIndex);
  if (!is_index && !parser.Take("sequence")) return RefuseWord(parser, "ALTER");
  const std::string name = ReadQuotedObject(parser);
  if (!is_index)
    return DefinitionOf(parser, "ALTER SEQUENCE " + name + ReadSequenceOptions(parser));
  if (parser.Take(Word::kRename))
    return DefinitionOf(parser, "ALTER INDEX " + name + ReadRenaming(parser));
  if (!parser.Take(Word::kRebuild)) return RefuseWord(parser, "ALTER INDEX with");
  SkipStorageOptions(parser);
  return DefinitionOf(parser, "REINDEX INDEX " + name);
}

ast::StatementPtr ReadDropStatement(Parser& parser) {
  parser.Expect(Word::kDrop);
  parser.Take("public");
  if (!parser.Is(Word::kTable) && !parser.Is(Word::kView) && !parser.Is(Word::kIndex) &&
      !parser.Is("sequence") && !parser.Is(Word::kRole)) {
    return RefuseWord(parser, "DROP");
  }
  std::string script = "DROP " + parser.ReadLabel();
  script += TakeIfExists(parser) ? " IF EXISTS " : " ";
  script += ReadQuotedObject(parser);
  if (TakeWords(parser, "cascade", "constraints") || TakeWords(parser, "cascade", "constraint")) {
    script += " CASCADE";
  }
  // There is no recycle bin.
  parser.Take(Word::kPurge);
  return DefinitionOf(parser, script);
}

ast::StatementPtr ReadRenameStatement(Parser& parser) {
  parser.Expect(Word::kRename);
  const std::string head = "ALTER TABLE " + ReadQuotedObject(parser);
  return DefinitionOf(parser, head + ReadRenaming(parser));
}

ast::StatementPtr ReadTruncateStatement(Parser& parser) {
  parser.Expect(Word::kTruncate, Word::kTable);
  const std::string table = ReadQuotedObject(parser);
  if (!parser.Take(Word::kDrop, Word::kStorage)) parser.Take(Word::kReuse, Word::kStorage);
  if (parser.Is(Word::kCascade)) parser.Refuse("TRUNCATE with CASCADE");
  return DefinitionOf(parser, "TRUNCATE " + table);
}

ast::StatementPtr ReadCommentStatement(Parser& parser) {
  parser.Expect(Word::kComment, Word::kOn);
  const bool is_of_column = parser.Take(Word::kColumn);
  if (!is_of_column && !parser.Take(Word::kTable)) return RefuseWord(parser, "COMMENT ON");
  std::string rest = QuoteQualifiedName(parser.ReadNames());
  parser.Expect(Word::kIs);
  rest += " IS " + QuoteLiteral(warehouse::ReadString(parser));
  if (is_of_column) return DefinitionOf(parser, "COMMENT ON COLUMN " + rest);
  // A view is a table here too.
  return DefinitionOf(parser, Block("", fmt::format("COMMENT ON TABLE {0}; EXCEPTION WHEN "
                                                    "wrong_object_type THEN COMMENT ON VIEW {0};",
                                                    rest)));
}

// Of rights on tables, views and sequences, and of roles.
ast::StatementPtr ReadGrantStatement(Parser& parser) {
  const bool grants = parser.Is(Word::kGrant);
  const Word behind = grants ? Word::kTo : Word::kFrom;
  parser.Advance();
  std::vector<std::string> rights, roles, grantees;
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
      return roles.push_back(QuoteIdentifier(word));
    }
    rights.push_back(word + ReadColumnListText(parser));
  });
  std::string script =
      (grants ? "GRANT " : "REVOKE ") + WithCommas(rights.empty() ? roles : rights);
  if (!rights.empty()) {
    if (!roles.empty()) parser.Fail();
    parser.Expect(Word::kOn);
    script += " ON " + ReadQuotedObject(parser);
  }
  parser.Expect(behind);
  ReadList(parser, [&] { grantees.push_back(ReadQuoted(parser)); });
  script += (grants ? " TO " : " FROM ") + WithCommas(grantees);
  if (grants && parser.Take(Word::kWith)) {
    parser.Expect(rights.empty() ? "admin" : "grant");
    parser.Expect(Word::kOption);
    script += rights.empty() ? " WITH ADMIN OPTION" : " WITH GRANT OPTION";
  }
  // What a grantee has passed on goes too.
  return DefinitionOf(parser, grants || rights.empty() ? script : script + " CASCADE");
}

}  // namespace helios::sql::dialect::oracle
