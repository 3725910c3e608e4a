// CREATE TABLE and CREATE VIEW.
//
// OR REPLACE makes the new object under an interim name, drops the old one, and renames. So the new
// one may be made from the old one, and readers wait only for the last two steps.
#include <algorithm>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/definitions.h"
#include "dialect/common/view_options.h"
#include "query/sql/ast/util.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::dialect::warehouse {

namespace {

// A table or view on its way into the catalog.
struct NewRelation {
  ast::ObjectType kind = ast::ObjectType::kTable;  // Or kView.
  CreateWords words;
  ast::RelationName name;
  bool if_not_exists = false;
  ObjectOptions options;
  TableParts parts;
  std::unique_ptr<ast::SelectStatement> query;
  std::optional<ast::RelationName> like;
  bool is_clone = false;

  ast::RelationName MadeAs() const { return words.or_replace ? InterimNameOf(name) : name; }
};

// The rows, and behind them the numbers of identity columns.
void AddClonedRows(const ast::RelationName& model, const ast::RelationName& clone, Series* series) {
  auto insert = Make<ast::InsertStatement>(clone.location);
  insert->relation = clone;
  insert->overriding = ast::Overriding::kSystem;
  insert->source = MakeSelectAll(model);
  insert->is_of_server = true;
  series->Add(std::move(insert));
  auto alter = Make<ast::AlterTableStatement>(clone.location);
  alter->relation = clone;
  alter->commands.push_back({.action = ast::AlterAction::kContinueIdentity, .number = 1});
  series->Add(std::move(alter));
}

void ReadNewName(Parser& parser, const System& system, NewRelation* made) {
  if (!made->words.or_replace) made->if_not_exists = TakeIfNotExists(parser);
  made->name = ReadObjectName(parser, system);
  if (!system.is_snowflake) made->options.copies_grants = true;
}

// The options that the catalog keeps. A temporary object moves to the session's own schema.
std::vector<ast::Option> Place(NewRelation* made) {
  std::vector<ast::Option> options = std::move(made->options.properties);
  if (made->words.is_transient) options.push_back(MakeOption(kTransientOption, "true"));
  if (!made->words.is_temporary) return options;
  options.push_back(MakeOption(kTemporaryInOption, made->name.schema));
  made->name.schema = "pg_temp";
  made->name.persistence = ast::Persistence::kTemporary;
  return options;
}

ast::StatementPtr MakeReplacement(const NewRelation& made) {
  using Replace = ast::RenameStatement::Replace;
  auto rename = Make<ast::RenameStatement>(made.name.location);
  rename->object_type = made.kind;
  rename->relation = made.MadeAs();
  rename->new_name = made.name.name;
  rename->replace = made.options.copies_grants ? Replace::kWithGrants : Replace::kWithoutGrants;
  return rename;
}

// All that follows the statement that makes the object.
ast::StatementPtr FinishRelation(const NewRelation& made, Series& series) {
  const ast::RelationName interim = made.MadeAs();
  AddNotes(made.parts.notes, interim, &series);
  AddComment(made.kind, ObjectNamed(NamesOf(interim)), made.options.comment, &series);
  if (made.words.or_replace) series.Add(MakeReplacement(made));
  series.set_may_end_early(made.if_not_exists);
  return series.Take();
}

void ReadColumnList(Parser& parser, const System& system, TableParts* parts) {
  ReadListInParentheses(parser, [&] {
    if (!ReadTableConstraint(parser, system, parts)) ReadColumn(parser, system, parts);
  });
}

// Partitions only lay rows out. But a column with a type is one more of the table.
void ReadPartitionedBy(Parser& parser, const System& system, TableParts* parts) {
  ReadListInParentheses(parser, [&] {
    ReadColumn(parser, system, parts);
    if (parts->columns.back().type != nullptr) return;
    parts->columns.pop_back();
    parts->notes.pop_back();
  });
}

void ReadTableBody(Parser& parser, const System& system, NewRelation* made) {
  while (true) {
    const bool is_query = parser.IsAhead(Word::kSelect) || parser.IsAhead(Word::kWith);
    if (parser.Is(Word::kLeftParen) && !is_query && made->parts.columns.empty()) {
      ReadColumnList(parser, system, &made->parts);
    } else if (TakeWords(parser, "partitioned", "by")) {
      ReadPartitionedBy(parser, system, &made->parts);
    } else if (parser.Take(Word::kLike)) {
      made->like = ReadObjectName(parser, system);
    } else if (parser.Take("clone") || TakeWords(parser, "deep", "clone") ||
               TakeWords(parser, "shallow", "clone")) {
      made->like = ReadObjectName(parser, system);
      made->is_clone = true;
    } else if (!ReadObjectOption(parser, &made->options)) {
      break;
    }
  }
  if (made->like.has_value()) return;
  if (parser.Take(Word::kAs) || !AtStatementEnd(parser)) made->query = ReadQuery(parser);
}

// Keys name columns as their definitions do, and a primary key has no NULL.
void AddKeys(const System& system, NewRelation* made, ast::CreateTableStatement* create) {
  for (DeclaredKey& key : made->parts.keys) {
    for (std::string& name : key.columns) {
      for (ast::ColumnDefinition& column : create->columns) {
        if (!IsSameName(system, name, column.name)) continue;
        name = column.name;
        if (!key.is_primary()) continue;
        column.constraints.emplace_back().constraint = ast::ConstraintKind::kNotNull;
      }
    }
    create->constraints.push_back(MakeKeyCheck(key, made->name.name));
  }
}

ast::StatementPtr MakeTableFromQuery(NewRelation* made, std::vector<ast::Option> options) {
  auto create = Make<ast::CreateTableAsStatement>(made->name.location);
  create->relation = made->MadeAs();
  create->if_not_exists = made->if_not_exists;
  create->options = std::move(options);
  for (const ast::ColumnDefinition& column : made->parts.columns) {
    create->columns.push_back(column.name);
  }
  create->query = ast::Clone(*made->query);
  return create;
}

void AddTableFromColumns(const System& system, NewRelation* made, std::vector<ast::Option> options,
                         Series* series) {
  auto create = Make<ast::CreateTableStatement>(made->name.location);
  create->relation = made->MadeAs();
  create->if_not_exists = made->if_not_exists;
  create->options = std::move(options);
  create->columns = std::move(made->parts.columns);
  create->constraints = std::move(made->parts.checks);
  AddKeys(system, made, create.get());
  if (made->like.has_value()) create->likes.push_back({*made->like, ~uint32_t{0}, 0});
  series->AddMain(std::move(create));
  if (made->is_clone) {
    AddClonedRows(*made->like, made->MadeAs(), series);
  } else if (made->query != nullptr) {
    auto insert = Make<ast::InsertStatement>(made->name.location);
    insert->relation = made->MadeAs();
    insert->source.reset(&ast::As<ast::SelectStatement>(*ast::Clone(*made->query).release()));
    series->Add(std::move(insert));
  }
}

// Behind AS.
ast::StatementPtr ReadViewOf(Parser& parser, const System& system, NewRelation* made) {
  const size_t begin = parser.token().begin;
  made->query = ReadQuery(parser);
  auto view = Make<ast::CreateViewStatement>(made->name.location);
  view->options = Place(made);
  view->options.push_back(
      MakeOption(system.is_snowflake ? kSnowflakeQueryOption : kDatabricksQueryOption,
                 std::string(parser.TextSince(begin))));
  if (made->words.is_secure) view->options.push_back(MakeOption("security_barrier", "true"));
  view->relation = made->MadeAs();
  for (const ast::ColumnDefinition& column : made->parts.columns) {
    view->columns.push_back(column.name);
    if (column.type != nullptr) parser.Refuse("a type for the column of a view", column.location);
  }
  view->query = ast::Clone(*made->query);
  Series series(parser);
  series.AddMain(std::move(view));
  series.set_skips_duplicate(made->if_not_exists);
  return FinishRelation(*made, series);
}

}  // namespace

ast::RelationName InterimNameOf(const ast::RelationName& table) {
  constexpr size_t kStemBytesMax = 58;
  ast::RelationName interim = table;
  if (table.name.size() > kStemBytesMax) {
    interim.name = fmt::format("{:x}", std::hash<std::string>()(table.name));
  }
  interim.name += "$new";
  return interim;
}

ast::StatementPtr ReadCreateTable(Parser& parser, const System& system, const CreateWords& words) {
  NewRelation made;
  made.words = words;
  ReadNewName(parser, system, &made);
  ReadTableBody(parser, system, &made);
  const std::vector<ast::ColumnDefinition>& columns = made.parts.columns;
  const auto untyped = static_cast<size_t>(std::ranges::count_if(
      columns, [](const ast::ColumnDefinition& column) { return column.type == nullptr; }));
  const bool has_constraints = !made.parts.keys.empty() || !made.parts.checks.empty();
  const bool is_from_query = made.query != nullptr && untyped == columns.size() && !has_constraints;
  const bool has_columns = made.like.has_value() ? columns.empty() : !columns.empty();
  if (!is_from_query && (untyped > 0 || !has_columns)) parser.Fail();
  Series series(parser);
  if (parser.has_failed()) return series.Take();
  std::vector<ast::Option> options = Place(&made);
  if (is_from_query) {
    series.AddMain(MakeTableFromQuery(&made, std::move(options)));
  } else {
    AddTableFromColumns(system, &made, std::move(options), &series);
  }
  return FinishRelation(made, series);
}

ast::StatementPtr ReadCreateView(Parser& parser, const System& system, const CreateWords& words) {
  NewRelation made;
  made.kind = ast::ObjectType::kView;
  made.words = words;
  ReadNewName(parser, system, &made);
  if (parser.Is(Word::kLeftParen)) {
    ReadListInParentheses(parser, [&] { ReadColumn(parser, system, &made.parts); });
  }
  while (true) {
    if (TakeWords(parser, "with", "schema")) {
      // Types follow those of the tables here.
      if (!TakeWords(parser, "type", "evolution")) RefuseWord(parser, "a view WITH SCHEMA");
    } else if (!ReadObjectOption(parser, &made.options)) {
      break;
    }
  }
  parser.Expect(Word::kAs);
  return ReadViewOf(parser, system, &made);
}

ast::StatementPtr ReadNewViewQuery(Parser& parser, const System& system,
                                   const ast::RelationName& view) {
  NewRelation made;
  made.kind = ast::ObjectType::kView;
  made.words.or_replace = true;
  made.name = view;
  made.options.copies_grants = true;
  return ReadViewOf(parser, system, &made);
}

}  // namespace helios::sql::dialect::warehouse
