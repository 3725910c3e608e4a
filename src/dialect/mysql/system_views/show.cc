// SHOW and DESCRIBE are queries over views of the catalog, and so are the tables of
// information_schema.
#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/common/parser/text_source.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/parser/users.h"
#include "dialect/mysql/procedural/program.h"
#include "dialect/mysql/procedural/routines.h"
#include "dialect/mysql/system_views/schema_queries.h"
#include "dialect/mysql/system_views/show_queries.h"
#include "dialect/mysql/system_views/variables.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

// SHOW CREATE TABLE calls its query so, with the table's name behind it.
constexpr char kShownTable[] = "(create table) ";

// What may follow the words.
enum class Place : uint8_t { kNone, kSchema, kTable };

struct Shown {
  Word first, second;       // The second may be kNoWord.
  std::string_view name;    // Of the query.
  std::string_view column;  // That LIKE is about.
  Place place = Place::kNone;
};
constexpr Word kNone = Word::kNoWord;
constexpr Shown kShown[] = {
    {Word::kDatabases, kNone, "databases", "Database"},
    {Word::kSchemas, kNone, "databases", "Database"},
    {Word::kTables, kNone, "tables", "Tables_in_", Place::kSchema},
    {Word::kTable, Word::kStatus, "table status", "Name", Place::kSchema},
    {Word::kOpen, Word::kTables, "open tables", "Table", Place::kSchema},
    {Word::kTriggers, kNone, "triggers", "Table", Place::kSchema},
    {Word::kEvents, kNone, "events", "Name", Place::kSchema},
    {Word::kColumns, kNone, "columns", "Field", Place::kTable},
    {Word::kFields, kNone, "columns", "Field", Place::kTable},
    {Word::kIndex, kNone, "indexes", "Key_name", Place::kTable},
    {Word::kIndexes, kNone, "indexes", "Key_name", Place::kTable},
    {Word::kKeys, kNone, "indexes", "Key_name", Place::kTable},
    {Word::kVariables, kNone, "variables", "Variable_name"},
    {Word::kStatus, kNone, "status", "Variable_name"},
    {Word::kEngines, kNone, "engines", "Engine"},
    {Word::kPlugins, kNone, "plugins", "Name"},
    {Word::kPrivileges, kNone, "privileges", "Privilege"},
    {Word::kCharset, kNone, "character set", "Charset"},
    {Word::kCharacter, Word::kSet, "character set", "Charset"},
    {Word::kCollation, kNone, "collation", "Collation"},
    {Word::kProcesslist, kNone, "processlist", "Info"},
    {Word::kProcedure, Word::kStatus, "routines", "Name"},
    {Word::kFunction, Word::kStatus, "routines", "Name"},
};

ast::ExprPtr MakeColumn(std::string name, int location) {
  auto column = Make<ast::ColumnRef>(location);
  column->names = {std::move(name)};
  return column;
}

using dialect::MakeServerTable;
using dialect::NameAsValue;
using dialect::NamesOf;

// It has to be there. `name`: as regclass reads it.
void SetTable(std::string name, ShowValues* values) {
  values->pieces["table"] = values->given.Add(std::move(name)) + "::pg_catalog.regclass::oid";
}

// Its OID is NULL if there is no such user at that host.
void SetUser(const ast::RoleName& user, ShowValues* values) {
  const std::string host =
      user.host.empty() ? ""
                        : " AND mysql.role_fact(oid, 'host') = " + values->given.Add(user.host);
  values->pieces["user"] = fmt::format("(SELECT oid FROM pg_catalog.pg_roles WHERE rolname = {}{})",
                                       values->given.Add(user.name), host);
}

ast::FromSubquery& ShownRowsOf(ast::Statement& query) {
  return ast::As<ast::FromSubquery>(*ast::As<ast::SelectStatement>(query).from[0]);
}

bool TakeFrom(Parser& parser) { return parser.Take(Word::kFrom) || parser.Take(Word::kIn); }

// Names what the statement is about. Returns the database that it names.
std::string ReadPlace(Parser& parser, Place place, ShowValues* values) {
  std::string schema;
  if (place == Place::kTable) {
    if (!TakeFrom(parser)) parser.Fail();
    ast::RelationName table = parser.ReadRelation();
    if (TakeFrom(parser)) table.schema = parser.ReadName();
    SetTable(NameAsValue(NamesOf(table)), values);
  } else if (place == Place::kSchema) {
    if (TakeFrom(parser)) schema = parser.ReadName();
    values->pieces["schema"] = schema.empty() ? "pg_catalog.current_schema()"
                                              : fmt::format(
                                                    "(SELECT nspname FROM pg_catalog.pg_namespace"
                                                    " WHERE oid = {}::pg_catalog.regnamespace)",
                                                    values->given.Add(NameAsValue({schema})));
  }
  return schema;
}

// LIKE 'a%', or WHERE with the names of the result's columns.
ast::ExprPtr ReadFilter(Parser& parser, std::string column) {
  const int location = parser.location();
  if (parser.Take(Word::kWhere)) return dialect::ReadExpr(parser);
  if (!parser.Take(Word::kLike)) return nullptr;
  auto like = Make<ast::Like>(location);
  like->like_kind = ast::LikeKind::kILike;
  like->operand = MakeColumn(std::move(column), location);
  like->pattern = dialect::MakeText(parser.ReadText(), location);
  return like;
}

// The database's name is part of a column's in SHOW TABLES. Where the statement does not say it,
// the condition may.
std::string FindTablesColumn(const ast::Expr* filter, const std::string& schema) {
  constexpr std::string_view kPrefix = "Tables_in_";
  std::string name = std::string(kPrefix) + schema;
  if (filter == nullptr || !schema.empty()) return name;
  ast::WalkExprs(*filter, [&](const ast::Expr& expr) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(&expr);
    if (column == nullptr || column->star || !column->names.back().starts_with(kPrefix)) {
      return ast::WalkStep::kDescend;
    }
    name = column->names.back();
    return ast::WalkStep::kStop;
  });
  return name;
}

std::string ListVariables() {
  std::string list;
  for (const SystemVariable& variable : SystemVariables()) {
    if (!list.empty()) list += ", ";
    list += fmt::format("('{}')", variable.name);
  }
  return list;
}

// Behind SHOW CREATE. Returns the name of the query.
const char* ReadShownRoutine(Parser& parser, ShowValues* values) {
  const Word word = parser.token().word;
  std::string kind(TextOf(word));
  kind[0] = AsciiUpper(kind)[0];
  parser.Advance();
  ast::NameList name = parser.ReadNames();
  values->pieces["name"] = values->given.Add(name.back());
  values->pieces["kind"] = fmt::format("\"{}\"", kind);
  values->pieces["create"] = fmt::format("\"Create {}\"", kind);
  if (word == Word::kTrigger || word == Word::kEvent) {
    name.back() += word == Word::kTrigger ? kTriggerSuffix : kEventSuffix;
  }
  values->pieces["routine"] = values->given.Add(NameAsValue(name)) + "::pg_catalog.regproc::oid";
  values->pieces["zone"] = word == Word::kEvent
                               ? fmt::format(" mysql.routine_fact({}, 0, 'zone') AS time_zone,",
                                             values->pieces["routine"])
                               : "";
  return word == Word::kTrigger ? "create trigger" : "create routine";
}

// SHOW CREATE TABLE and others.
ast::StatementPtr ReadShowCreate(Parser& parser, int location) {
  ShowValues values;
  const char* name = "create table";
  ast::RelationName relation;
  if (parser.Take(Word::kDatabase) || parser.Take(Word::kSchema)) {
    name = "create database";
    if (parser.Take(Word::kIf)) parser.Expect(Word::kNot, Word::kExists);
    values.pieces["schema"] = values.given.Add(NameAsValue({parser.ReadName()}));
  } else if (parser.Is(Word::kTable) || parser.Is(Word::kView)) {
    if (parser.Is(Word::kView)) name = "create view";
    parser.Advance();
    relation = parser.ReadRelation();
    SetTable(NameAsValue(NamesOf(relation)), &values);
  } else if (BeginsRoutine(parser)) {
    name = ReadShownRoutine(parser, &values);
  } else {
    parser.Refuse("SHOW CREATE of this kind");
    return Make<ast::SelectStatement>(location);
  }
  ast::StatementPtr query =
      MakeServerQuery(parser, ShowQuery(name, values), values.given, nullptr, location);
  if (std::string_view(name) == "create table") {
    ShownRowsOf(*query).alias->name = kShownTable + NameAsValue(NamesOf(relation));
  }
  return query;
}

ast::StatementPtr ReadShowGrants(Parser& parser, int location) {
  ShowValues values;
  values.pieces["user"] = "(SELECT oid FROM pg_catalog.pg_roles WHERE rolname = current_user)";
  if (parser.Take(Word::kFor)) {
    if (parser.Take(Word::kCurrentUser)) {
      if (parser.Take(Word::kLeftParen)) parser.Expect(Word::kRightParen);
    } else {
      SetUser(ReadUser(parser), &values);
    }
  }
  return MakeServerQuery(parser, ShowQuery("grants", values), values.given, nullptr, location);
}

bool ReadsPlan(Parser& parser) {
  return parser.Is(Word::kAnalyze) || parser.Is(Word::kFormat) || parser.Is(Word::kInsert) ||
         parser.Is(Word::kUpdate) || parser.Is(Word::kDelete) || parser.Is(Word::kReplace) ||
         parser.Is(Word::kLeftParen) || dialect::BeginsQuery(parser);
}

ast::Option MakeSwitch(const char* name) {
  ast::Option option;
  option.name = name;
  option.value_kind = ast::OptionValueKind::kNone;
  return option;
}

// The plan as text, as MySQL gives it with FORMAT = TREE.
ast::StatementPtr ReadExplain(Parser& parser, int location) {
  auto explain = Make<ast::ExplainStatement>(location);
  if (parser.Take(Word::kAnalyze)) explain->options.push_back(MakeSwitch("analyze"));
  if (parser.Take(Word::kFormat)) {
    parser.Expect(Word::kEquals);
    const int format_location = parser.location();
    const std::string format = parser.ReadText();
    if (EqualsIgnoringCase(format, "json")) parser.Refuse("FORMAT = JSON", format_location);
  }
  explain->query = dialect::ReadStatement(parser);
  return explain;
}

}  // namespace

ast::StatementPtr MakeServerQuery(Parser& parser, const std::string& sql,
                                  const dialect::QueryValues& values, ast::ExprPtr where,
                                  int location) {
  auto select = Make<ast::SelectStatement>(location);
  auto star = Make<ast::ColumnRef>(location);
  star->star = true;
  select->targets.emplace_back().expr = std::move(star);
  select->from.push_back(MakeServerTable(parser, sql, "shown", location, values));
  select->where = std::move(where);
  return select;
}

Result<ast::StatementPtr> ShowViewInstead(const ast::SelectStatement& select,
                                          const catalog::CatalogTypeLookup& lookup) {
  const auto* const from =
      select.from.size() == 1 ? ast::TryAs<ast::FromSubquery>(select.from[0].get()) : nullptr;
  if (from == nullptr || !from->of_server || !from->alias->name.starts_with(kShownTable)) {
    return ast::StatementPtr();
  }
  const std::string name = from->alias->name.substr(std::size(kShownTable) - 1);
  HELIOS_TRY(const Oid oid, lookup.ResolveName(type_oid::kRegclass, name));
  const catalog::Table* const table = lookup.snapshot().FindTable(oid);
  if (table == nullptr || table->table_kind != catalog::TableKind::kView)
    return ast::StatementPtr();
  ShowValues values;
  SetTable(name, &values);
  ast::StatementPtr copy = ast::Clone(select);
  HELIOS_TRY(ShownRowsOf(*copy).query,
             dialect::ParseServerQuery(ShowQuery("create view", values), values.given));
  return copy;
}

ast::StatementPtr ReadShow(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kShow);
  if (parser.Take(Word::kCreate)) return ReadShowCreate(parser, location);
  if (parser.Take(Word::kGrants)) return ReadShowGrants(parser, location);
  parser.Take(Word::kExtended);
  const bool is_full = parser.Take(Word::kFull);
  const bool is_global = parser.Take(Word::kGlobal);
  if (!is_global && !parser.Take(Word::kSession)) parser.Take(Word::kLocal);
  parser.Take(Word::kStorage);
  const auto* const shown = std::ranges::find_if(kShown, [&](const Shown& one) {
    return parser.Is(one.first) && (one.second == kNone || parser.IsAhead(one.second));
  });
  if (shown == std::end(kShown)) {
    parser.IsName() ? parser.Refuse("this SHOW") : parser.Fail();
    return Make<ast::SelectStatement>(location);
  }
  ShowValues values;
  values.pieces["scope"] = is_global ? "'global'" : "'session'";
  values.pieces["routine"] = parser.Is(Word::kProcedure) ? "'PROCEDURE'" : "'FUNCTION'";
  if (shown->first == Word::kVariables) values.pieces["variables"] = ListVariables();
  parser.Advance();
  if (shown->second != kNone) parser.Advance();
  const std::string schema = ReadPlace(parser, shown->place, &values);
  const bool is_of_tables = shown->first == Word::kTables;
  const std::string tables_column = FindTablesColumn(nullptr, schema);
  ast::ExprPtr where =
      ReadFilter(parser, is_of_tables ? tables_column : std::string(shown->column));
  const std::string first_column = FindTablesColumn(where.get(), schema);
  const bool has_full = is_full && (is_of_tables || shown->name == "columns");
  const std::string name = has_full ? "full " + std::string(shown->name) : std::string(shown->name);
  ast::StatementPtr query =
      MakeServerQuery(parser, ShowQuery(name, values), values.given, std::move(where), location);
  if (is_of_tables) ShownRowsOf(*query).alias->columns = {first_column};
  return query;
}

// DESCRIBE t, DESCRIBE t 'a%', and EXPLAIN in all its spellings.
ast::StatementPtr ReadDescribe(Parser& parser) {
  const int location = parser.location();
  parser.Advance();
  if (ReadsPlan(parser)) return ReadExplain(parser, location);
  ShowValues values;
  SetTable(NameAsValue(NamesOf(parser.ReadRelation())), &values);
  ast::ExprPtr where;
  if (parser.IsName() || parser.Is(TokenKind::kText)) {
    auto like = Make<ast::Like>(parser.location());
    like->like_kind = ast::LikeKind::kILike;
    like->operand = MakeColumn("Field", location);
    like->pattern = dialect::MakeText(parser.ReadText(), location);
    where = std::move(like);
  }
  return MakeServerQuery(parser, ShowQuery("columns", values), values.given, std::move(where),
                         location);
}

ast::FromPtr ReadSchemaTable(Parser& parser) {
  const std::string_view schema =
      parser.Is(TokenKind::kName) ? std::string_view(parser.token().value) : parser.token().text;
  const bool is_of_users = schema == kSchema;
  if ((!is_of_users && !EqualsIgnoringCase(schema, "information_schema")) ||
      !parser.IsAhead(Word::kDot)) {
    return nullptr;
  }
  const int location = parser.location();
  parser.Advance();
  parser.Advance();
  std::string name = parser.ReadName();
  const std::string_view query = FindSchemaTable(is_of_users ? "mysql." + name : name);
  if (query.empty()) {
    parser.Fail(Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownListedTable)
                    .Message("Unknown table '{}' in {}", AsciiUpper(name),
                             is_of_users ? kSchema : "information_schema"));
  }
  if (std::unique_ptr<ast::Alias> alias = dialect::ReadOptionalAlias(parser)) name = alias->name;
  if (parser.has_failed()) return Make<ast::FromTable>(location);
  return MakeServerTable(parser, std::string(query), std::move(name), location);
}

}  // namespace helios::sql::mysql
