// Definitions of indexes.
#pragma once

#include "query/sql/ast/dml.h"

namespace helios::sql::ast {

// The name of an index within its table: common/catalog/index_names.h.
struct LocalName {
  std::string name;                // Empty: the index has only a name in its schema.
  bool may_number = false;         // If it is taken, the index gets `name_2`, `name_3` and so on.
  bool begins_with_table = false;  // Its name in the schema does.

  HELIOS_AST_FIELDS(LocalName, name, may_number, begins_with_table)
};

struct CreateIndexStatement : StatementOf<StatementKind::kCreateIndex> {
  std::string name;  // Empty: to be chosen.
  RelationName relation;
  bool unique = false;
  bool concurrently = false;
  bool if_not_exists = false;
  bool nulls_not_distinct = false;
  std::string access_method;  // "btree" unless given.
  std::vector<IndexElement> elements;
  NameList including;
  std::vector<Option> options;
  std::string tablespace;
  ExprPtr where;

  LocalName local_name;                 // Instead of `name`.
  std::vector<int32_t> prefix_lengths;  // Empty, or catalog::IndexKey's for each element.

  HELIOS_AST_FIELDS(CreateIndexStatement, local_name, prefix_lengths, name, relation, unique,
                    concurrently, if_not_exists, nulls_not_distinct, access_method, elements,
                    including, options, tablespace, where)
};

}  // namespace helios::sql::ast
