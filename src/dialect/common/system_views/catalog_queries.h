// SHOW, DESCRIBE and information_schema are queries over pg_catalog. They share these tables, which
// hold what the client's role may see, with names as its system shows them:
//
//   databases  name, owner, comment, is_current
//   schemas    database_name, name, schema_name (the same), owner, comment, is_current
//   relations  table_oid, database_name, schema_name, name, kind (as pg_class.relkind), owner,
//              comment, is_temporary, is_transient, is_secure, row_count, bytes, query, options
//   columns    table_oid, database_name, schema_name, table_name, name, position, type (of
//   pg_type),
//              is_array, length, digits, scale, declared, is_nullable, default_text,
//              generated_text, identity, identity_start, identity_increment, collation_name,
//              comment
//   keys       table_oid, database_name, schema_name, table_name, name, kind, position,
//   column_name,
//              parent_schema, parent_table, parent_column, parent_key: a row for each column
//   routines   database_name, schema_name, name, owner, comment, argument_types, required_count,
//              result_type, gives_table, language, source
//   roles      name, comment, can_log_in, is_current
//   grants     those of relations, and privilege, grantee, grantor, is_grantable
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/statements/statements.h"

namespace helios::sql::dialect::warehouse {

// The value of a SQL expression that gives a stored name, as the system shows it.
std::string Shown(const System& system, std::string_view name);
// The same for the name of a schema.
std::string ShownSchema(const System& system, std::string_view name);
// A scalar expression of PostgreSQL's text as a tree.
ast::ExprPtr MakeExpression(Parser& parser, const std::string& sql);

// One statement's query over the tables above. Thread safety: none. Lifetime: the parser and the
// system outlive it.
class CatalogQuery {
 public:
  CatalogQuery(Parser& parser, const System& system) : parser_(parser), system_(system) {}

  // What stands for a client's text in the query.
  std::string Value(std::string text) { return values_.Add(std::move(text)); }

  // These give conditions on the columns above, and make the statement fail if the object is not
  // there. An empty database is the session's, and an empty schema its current one.
  void RequireDatabase(const std::string& database);
  std::string InSchema(const SchemaName& schema);
  std::string OfTable(const ast::RelationName& table);

  // `sql` names its columns as the system shows them. `own_tables`: more queries for WITH.
  std::unique_ptr<ast::FromSubquery> AsTable(std::string_view own_tables, const std::string& sql);
  ast::StatementPtr AsStatement(std::string_view own_tables, const std::string& sql);

 private:
  void RequireTable(ast::RelationName table);

  Parser& parser_;
  const System& system_;
  QueryValues values_;
  std::vector<ast::StatementPtr> checks_;  // Queries that are bound and never run.
};

struct SchemaView {
  std::string_view name;
  std::string_view sql;
};
// The view of information_schema that `relation` names; null: it names another schema.
ast::FromPtr FindSchemaView(Parser& parser, const System& system, const ast::RelationName& relation,
                            std::string_view own_tables, std::span<const SchemaView> views);

}  // namespace helios::sql::dialect::warehouse
