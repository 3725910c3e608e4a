// Publications. DROP, RENAME, OWNER TO and COMMENT ON name them as any object: ObjectName::names.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

// TABLE t (a, b) WHERE (...), or TABLES IN SCHEMA s.
struct PublicationMember {
  bool is_schema = false;
  std::string schema;  // Empty: CURRENT_SCHEMA.
  RelationName table;
  NameList columns;
  ExprPtr where;

  HELIOS_AST_FIELDS(PublicationMember, is_schema, schema, table, columns, where)
};

enum class PublicationAction : uint8_t { kCreate, kAdd, kDrop, kSet, kSetOptions };

// CREATE PUBLICATION and ALTER PUBLICATION.
struct PublicationStatement : StatementOf<StatementKind::kPublication> {
  PublicationAction action = PublicationAction::kCreate;
  std::string name;
  bool all_tables = false;
  std::vector<PublicationMember> members;
  std::vector<Option> options;

  HELIOS_AST_FIELDS(PublicationStatement, action, name, all_tables, members, options)
};

}  // namespace helios::sql::ast
