// CREATE, ALTER and DROP of all but tables, and which reader a table's statement goes to. MySQL's
// databases are schemas.
#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/users.h"
#include "dialect/mysql/procedural/events.h"
#include "dialect/mysql/procedural/routines.h"
#include "query/sql/derivation.h"
#include "query/sql/stored/view_rules.h"

namespace helios::sql::mysql {

namespace {

// A definition of one statement, which commits what is open.
ast::StatementPtr Commit(ast::StatementPtr statement) {
  auto series = Make<ast::SeriesStatement>(statement->location);
  series->commits = true;
  series->parts.push_back(std::move(statement));
  return series;
}

bool TakeDatabase(Parser& parser) {
  return parser.Take(Word::kDatabase) || parser.Take(Word::kSchema);
}

// --- databases

// DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin. Gives the collation; empty: the server's.
std::string ReadDatabaseOptions(Parser& parser) {
  std::string collation;
  do {
    parser.Take(Word::kDefault);
    if (parser.Take("encryption")) {
      parser.Take(Word::kEquals);
      if (!EqualsIgnoringCase(parser.ReadText(), "N")) parser.Refuse("ENCRYPTION of one database");
    }
  } while (ReadDefaultCollation(parser, &collation));
  return collation == kDefaultCollation ? "" : collation;
}

ast::StatementPtr ReadAlterDatabase(Parser& parser) {
  const std::string name = parser.IsName() && !parser.Is(Word::kCharset) ? parser.ReadName() : "";
  if (parser.AtEnd() || parser.Is(Word::kSemicolon)) parser.Fail();
  const std::string collation = ReadDatabaseOptions(parser);
  return Commit(MakeDerived("ALTER SCHEMA", [=](DerivationHost& host) -> Status {
    const catalog::Schema* schema = host.snapshot().FindSchema(name);
    if (name.empty()) {
      HELIOS_TRY(schema, host.CurrentSchema());
    }
    // Dumps say it around their routines, whoever loads them.
    if (schema != nullptr && schema->default_collation == collation) return Status::Ok();
    auto alter = std::make_unique<ast::AlterSchemaStatement>();
    alter->name = schema == nullptr ? name : schema->name;
    alter->default_collation = collation;
    return host.Run(std::move(alter));
  }));
}

ast::StatementPtr ReadCreateDatabase(Parser& parser, int location) {
  auto create = Make<ast::CreateSchemaStatement>(location);
  create->if_not_exists = TakeIfNotExists(parser);
  create->name = parser.ReadName();
  create->default_collation = ReadDatabaseOptions(parser);
  return Commit(std::move(create));
}

// --- views

// ALGORITHM = MERGE: the optimizer decides that.
void SkipViewAlgorithm(Parser& parser) {
  if (!parser.Take(Word::kAlgorithm)) return;
  parser.Expect(Word::kEquals);
  if (!parser.Take(Word::kUndefined) && !parser.Take(Word::kMerge)) parser.Expect(Word::kTemptable);
}

// SQL SECURITY INVOKER
void ReadViewSecurity(Parser& parser, ast::CreateViewStatement* view) {
  if (!parser.Take(Word::kSql)) return;
  parser.Expect(Word::kSecurity);
  if (parser.Take(Word::kInvoker)) {
    ast::Option& option = view->options.emplace_back();
    option.name = "security_invoker";
    option.value_kind = ast::OptionValueKind::kBoolean;
    option.boolean = true;
    option.text = "true";
  } else {
    parser.Expect(Word::kDefiner);
  }
}

void ReadViewQuery(Parser& parser, ast::CreateViewStatement* view) {
  view->relation = parser.ReadRelation();
  view->columns = parser.ReadOptionalNameList();
  parser.Expect(Word::kAs);
  const size_t begin = parser.token().begin;
  view->query = dialect::ReadQueryStatement(parser);
  view->options.push_back({.name = kMySqlQueryOption,
                           .value_kind = ast::OptionValueKind::kString,
                           .text = std::string(parser.TextSince(begin))});
  if (!parser.Take(Word::kWith)) return;
  view->check = ast::ViewCheck::kCascaded;
  if (parser.Take(Word::kLocal)) {
    view->check = ast::ViewCheck::kLocal;
  } else {
    parser.Take(Word::kCascaded);
  }
  parser.Expect(Word::kCheck, Word::kOption);
}

ast::StatementPtr ReadView(Parser& parser, const std::string& definer, bool or_replace,
                           int location) {
  auto view = Make<ast::CreateViewStatement>(location);
  view->or_replace = view->may_change_columns = or_replace;
  ReadViewSecurity(parser, view.get());
  parser.Expect(Word::kView);
  ReadViewQuery(parser, view.get());
  Definition definition(view->relation);
  if (!definer.empty()) {
    definition.AddAfter(
        MakeSetDefiner(ast::ObjectType::kTable, dialect::NamesOf(view->relation), definer));
  }
  return definition.Take(std::move(view));
}

// What may have a definer: a view or a stored program.
ast::StatementPtr ReadDefined(Parser& parser, bool or_replace, int location) {
  SkipViewAlgorithm(parser);
  const std::string definer = ReadDefiner(parser);
  if (BeginsRoutine(parser) && !or_replace) return ReadCreateRoutine(parser, definer, location);
  return ReadView(parser, definer, or_replace, location);
}

bool BeginsDefined(Parser& parser) {
  return parser.Is(Word::kView) || parser.Is(Word::kAlgorithm) || parser.Is(Word::kDefiner) ||
         parser.Is(Word::kSql) || BeginsRoutine(parser);
}

ast::StatementPtr Fail(Parser& parser) {
  parser.Fail();
  return Make<ast::SelectStatement>(parser.location());
}

// --- DROP

std::unique_ptr<ast::DropStatement> ReadDropOf(Parser& parser, ast::ObjectType type, int location) {
  auto drop = Make<ast::DropStatement>(location);
  drop->object_type = type;
  drop->if_exists = TakeIfExists(parser);
  dialect::ReadList(parser, [&] {
    ast::ObjectName& object = drop->objects.emplace_back();
    object.location = parser.location();
    object.names = parser.ReadNames();
  });
  // They mean nothing to MySQL either.
  if (!parser.Take(Word::kRestrict)) parser.Take(Word::kCascade);
  return drop;
}

ast::StatementPtr ReadDropTables(Parser& parser, ast::ObjectType type, int location) {
  return Commit(MakeDropRelations(ReadDropOf(parser, type, location)));
}

ast::StatementPtr ReadDropDatabase(Parser& parser, int location) {
  auto drop = Make<ast::DropStatement>(location);
  drop->object_type = ast::ObjectType::kSchema;
  drop->behavior = ast::DropBehavior::kCascade;
  drop->if_exists = TakeIfExists(parser);
  const std::string name = parser.ReadName();
  drop->objects.emplace_back().names = {name};
  auto series = Make<ast::SeriesStatement>(location);
  series->commits = true;
  series->parts.push_back(MakeKeepUsedTypes(name));
  series->main = series->parts.size();
  series->parts.push_back(std::move(drop));
  return series;
}

ast::StatementPtr ReadDropIndex(Parser& parser) {
  const std::string key = parser.Take(Word::kPrimary) ? "PRIMARY" : parser.ReadName();
  parser.Expect(Word::kOn);
  const ast::RelationName table = parser.ReadRelation();
  SkipAlgorithm(parser);
  return Commit(MakeDropKey(table, key));
}

}  // namespace

ast::StatementPtr ReadCreate(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kCreate);
  const bool or_replace = parser.Take(Word::kOr);
  if (or_replace) parser.Expect(Word::kReplace);
  if (BeginsDefined(parser)) return ReadDefined(parser, or_replace, location);
  if (or_replace) return Fail(parser);
  const bool is_temporary = parser.Take(Word::kTemporary);
  if (parser.Take(Word::kTable)) return ReadCreateTable(parser, is_temporary);
  if (is_temporary) return Fail(parser);
  if (TakeDatabase(parser)) return ReadCreateDatabase(parser, location);
  if (parser.Is(Word::kIndex) || parser.Is(Word::kUnique) || parser.Is(Word::kFulltext) ||
      parser.Is(Word::kSpatial)) {
    return ReadCreateIndex(parser);
  }
  if (parser.Is(Word::kUser) || parser.Is(Word::kRole)) return ReadCreateUser(parser);
  return Fail(parser);
}

ast::StatementPtr ReadAlter(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kAlter);
  if (parser.Take(Word::kTable)) return ReadAlterTable(parser);
  if (parser.Take(Word::kEvent)) return Commit(ReadAlterEvent(parser));
  if (BeginsRoutine(parser)) parser.Refuse("ALTER of a stored program");
  if (BeginsDefined(parser)) return ReadDefined(parser, /*or_replace=*/true, location);
  if (parser.Is(Word::kUser)) return ReadAlterUser(parser);
  return TakeDatabase(parser) ? ReadAlterDatabase(parser) : Fail(parser);
}

ast::StatementPtr ReadDrop(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kDrop);
  if (parser.Take(Word::kTemporary)) {
    parser.Expect(Word::kTable);
    ast::StatementPtr drop = ReadDropOf(parser, ast::ObjectType::kTable, location);
    for (ast::ObjectName& table : ast::As<ast::DropStatement>(*drop).objects) {
      table.names = {"pg_temp", table.names.back()};
    }
    return drop;
  }
  if (parser.Take(Word::kTable) || parser.Take(Word::kTables)) {
    return ReadDropTables(parser, ast::ObjectType::kTable, location);
  }
  if (parser.Take(Word::kView)) return ReadDropTables(parser, ast::ObjectType::kView, location);
  if (TakeDatabase(parser)) return ReadDropDatabase(parser, location);
  if (parser.Take(Word::kIndex)) return ReadDropIndex(parser);
  if (parser.Is(Word::kUser) || parser.Is(Word::kRole)) return ReadDropUser(parser);
  if (parser.Is(Word::kPrepare)) return ReadDeallocate(parser);
  if (BeginsRoutine(parser)) return ReadDropRoutine(parser, location);
  return Fail(parser);
}

ast::StatementPtr ReadRename(Parser& parser) {
  parser.Expect(Word::kRename);
  if (parser.Is(Word::kUser)) parser.Refuse("RENAME USER");
  if (!parser.Take(Word::kTable)) parser.Expect(Word::kTables);
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  auto renames = Make<ast::SeriesStatement>(parser.location());
  std::vector<ast::RelationName> new_names;
  dialect::ReadList(parser, [&] {
    Definition definition(parser.ReadRelation());
    parser.Expect(Word::kTo);
    new_names.push_back(parser.ReadRelation());
    AddTableRename(definition.table(), new_names.back(), &definition);
    definition.MoveAfter(&renames->parts);
  });
  series->parts.push_back(MakeRenames(std::move(renames), std::move(new_names)));
  return series;
}

ast::StatementPtr ReadTruncate(Parser& parser) {
  auto truncate = Make<ast::TruncateStatement>(parser.location());
  parser.Expect(Word::kTruncate);
  parser.Take(Word::kTable);
  truncate->relations.push_back(parser.ReadRelation());
  truncate->restart_identity = true;
  return Commit(std::move(truncate));
}

}  // namespace helios::sql::mysql
