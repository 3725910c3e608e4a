// Functions that look into the catalog. Each is a sub-select over a query of the server, whose
// columns have names that no argument can mean.
#include <algorithm>

#include "dialect/common/parser/server_query.h"
#include "dialect/tsql/functions/formulas.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

struct LookUp {
  std::string_view name;
  size_t argument_count;
  std::string_view view;
  std::string_view columns;    // Of the view. They become "(0)", "(1)" and so on.
  std::string_view condition;  // {object}: "(1)" and "(2)" are the schema and the name in $1.
  std::string_view value = "\"(0)\"";
};

// Sequences, and what earlier releases have made, have their names cut.
constexpr std::string_view kIsNamedObject =
    R"sql(("(2)" = own.parsename($1, 1) OR "(2)" = own.parsename($1, 1)::name::text) AND
          ("(1)" IS NULL OR "(1)" = COALESCE(own.parsename($1, 2), own.schema_name())))sql";

constexpr LookUp kLookUps[] = {
    {"object_id", 1, "objects", "object_id, schema, name", "{object}"},
    {"object_id", 2, "objects", "object_id, schema, name, type", "{object} AND \"(3)\" = $2"},
    {"object_name", 1, "objects", "name, object_id", "\"(1)\" = $1"},
    {"object_schema_name", 1, "objects", "schema, object_id", "\"(1)\" = $1"},
    {"object_definition", 1, "sys.sql_modules", "definition, object_id", "\"(1)\" = $1"},
    {"schema_id", 0, "sys.schemas", "schema_id, name", "\"(1)\" = own.schema_name()"},
    {"schema_id", 1, "sys.schemas", "schema_id, name", "\"(1)\" = $1"},
    {"schema_name", 1, "sys.schemas", "name, schema_id", "\"(1)\" = $1"},
    {"db_id", 0, "sys.databases", "database_id, name", "\"(1)\" = own.db_name()"},
    {"db_id", 1, "sys.databases", "database_id, name", "\"(1)\" = $1"},
    {"db_name", 1, "sys.databases", "name, database_id", "\"(1)\" = $1"},
    {"type_id", 1, "sys.types", "user_type_id, name", "\"(1)\" = $1"},
    {"type_name", 1, "sys.types", "name, user_type_id", "\"(1)\" = $1"},
    {"col_name", 2, "columns", "name, object_id, column_id", "\"(1)\" = $1 AND \"(2)\" = $2"},
    {"col_length", 2, "columns", "max_length, schema, table_name, name",
     "{object} AND \"(3)\" = $2"},
    {"ident_current", 1, "identities", "COALESCE(last_value, seed_value), schema, table_name",
     "{object}"},
    {"ident_seed", 1, "identities", "seed_value, schema, table_name", "{object}"},
    {"ident_incr", 1, "identities", "increment_value, schema, table_name", "{object}"},
    {"columnproperty", 3, "columns",
     "is_identity::int, object_id, name, is_nullable::int, is_computed::int, column_id",
     "\"(1)\" = $1 AND \"(2)\" = $2",
     R"sql(CASE lower($3) WHEN 'isidentity' THEN "(0)" WHEN 'allowsnull' THEN "(3)"
           WHEN 'iscomputed' THEN "(4)" WHEN 'columnid' THEN "(5)" END)sql"},
    {"databasepropertyex", 2, "sys.databases", "database_id, name", "\"(1)\" = $1",
     R"sql(CASE lower($2) WHEN 'collation' THEN 'SQL_Latin1_General_CP1_CI_AS'
           WHEN 'status' THEN 'ONLINE' WHEN 'updateability' THEN 'READ_WRITE' END)sql"},
    {"objectproperty", 2, "objects", R"sql(type, object_id,
           EXISTS (SELECT FROM pg_constraint WHERE conrelid = object_id::oid AND contype = 'p'),
           EXISTS (SELECT FROM pg_constraint WHERE conrelid = object_id::oid AND contype = 'f'),
           EXISTS (SELECT FROM pg_attribute WHERE attrelid = object_id::oid AND attidentity <> ''))sql",
     "\"(1)\" = $1",
     R"sql(CASE lower($2) WHEN 'istable' THEN "(0)" = 'U' WHEN 'isusertable' THEN "(0)" = 'U'
           WHEN 'isview' THEN "(0)" = 'V' WHEN 'isprocedure' THEN "(0)" = 'P'
           WHEN 'isprimarykey' THEN "(0)" = 'PK' WHEN 'isforeignkey' THEN "(0)" = 'F'
           WHEN 'tablehasprimarykey' THEN "(2)" WHEN 'tablehasforeignkey' THEN "(3)"
           WHEN 'tablehasidentity' THEN "(4)"
           WHEN 'cnstisclustkey' THEN "(0)" = 'PK' WHEN 'ismsshipped' THEN false END::int4)sql"},
};

// Puts the query of the server into the FROM of the template.
ast::ExprPtr MakeLookUp(Parser& parser, const std::string& text, const std::string& rows,
                        ast::ExprList arguments, int location) {
  Result<ast::ExprPtr> tree = ReadFormula(text, location);
  if (!tree.ok()) {
    parser.Fail(std::move(tree).status());
    return MakeNull(location);
  }
  ast::ExprPtr result = Substitute(parser, std::move(*tree), std::move(arguments));
  auto table = MakeCatalogTable(parser, rows, "(catalog)", location);
  if (parser.has_failed()) return MakeNull(location);
  const size_t count = ast::As<ast::SelectStatement>(*table->query).targets.size();
  for (size_t i = 0; i < count; ++i) table->alias->columns.push_back(fmt::format("({})", i));
  ast::As<ast::SelectStatement>(*ast::As<ast::Subquery>(*result).query)
      .from.push_back(std::move(table));
  return result;
}

}  // namespace

std::unique_ptr<ast::FromSubquery> MakeCatalogTable(Parser& parser, const std::string& query,
                                                    std::string alias, int location) {
  constexpr size_t kTablesMax = 1000;
  if (++ReaderOf(parser).program.expansion_count > kTablesMax) {
    parser.Refuse("a batch that looks into the catalog in more than 1000 places", location);
  }
  return MakeServerTable(parser, query, std::move(alias), location);
}

bool IsCatalogCall(std::string_view name) {
  return std::ranges::find(kLookUps, name, &LookUp::name) != std::end(kLookUps);
}

ast::ExprPtr MakeCatalogCall(Parser& parser, std::string_view name, ast::ExprList* arguments,
                             int location) {
  const auto* const row = std::ranges::find_if(kLookUps, [&](const LookUp& one) {
    return one.name == name && one.argument_count == arguments->size();
  });
  if (row == std::end(kLookUps)) return nullptr;
  const std::string condition =
      fmt::format(fmt::runtime(row->condition), fmt::arg("object", kIsNamedObject));
  return MakeLookUp(
      parser, fmt::format("(SELECT {} WHERE {} LIMIT 1)", row->value, condition),
      fmt::format("SELECT {} FROM ({}) v", row->columns, QueryOfSystemView(row->view)),
      std::move(*arguments), location);
}

ast::FromPtr MakePropertyList(Parser& parser, ast::ExprList arguments, int location) {
  constexpr size_t kArgumentCount = 7;
  if (arguments.size() != kArgumentCount) parser.FailBefore();
  arguments.resize(kArgumentCount);
  for (ast::ExprPtr& argument : arguments) {
    const bool is_given = argument != nullptr && argument->kind != ast::ExprKind::kDefault;
    argument = MakeOwn("_text", location, is_given ? std::move(argument) : MakeNull(location));
  }
  ast::ExprPtr query = MakeLookUp(
      parser,
      R"sql((SELECT "(0)" AS objtype, "(1)" AS objname, "(2)" AS name, "(3)" AS value
        WHERE COALESCE("(2)" = $1, true) AND $2 = 'schema' AND "(4)" = $3 AND "(5)" = $4
          AND COALESCE("(6)" = $5, true) AND "(0)" = COALESCE($6, $4)
          AND COALESCE("(1)" = $7, true)))sql",
      fmt::format(
          "SELECT objtype, objname, name, value, schema, table_type, table_name FROM ({}) v",
          QueryOfSystemView("properties")),
      std::move(arguments), location);
  auto item = Make<ast::FromSubquery>(location);
  auto* const subquery = ast::TryAs<ast::Subquery>(query.get());
  item->query =
      subquery != nullptr ? std::move(subquery->query) : Make<ast::SelectStatement>(location);
  return item;
}

}  // namespace helios::sql::dialect::tsql
