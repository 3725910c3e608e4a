// CREATE, ALTER, DROP and their kin as they are written. Names match without regard to case, so
// what they mean is settled when the statement runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "dialect/tsql/rules/data_type.h"
#include "query/sql/ast/table.h"

namespace helios::sql::dialect::tsql {

// An expression that the catalog keeps.
struct StoredExpr {
  ast::ExprPtr tree;  // Null: there is none.
  std::string text;
};

struct ColumnSpec {
  std::string name;
  std::optional<DataType> type;    // None: the column is computed.
  bool is_called_numeric = false;  // And not decimal.
  std::string collation;           // Of the engine. Empty: the usual one.
  std::optional<bool> is_nullable;
  bool is_identity = false;
  int64_t seed = 1, increment = 1;
  StoredExpr value;  // The default, or what is computed.
  std::string default_name;
  bool fills_rows = false;  // WITH VALUES
};

// A constraint or an index.
struct KeySpec {
  enum class Kind : uint8_t { kPrimary, kUnique, kForeign, kCheck, kDefault, kIndex, kUniqueIndex };

  Kind kind = Kind::kIndex;
  std::string name;  // Empty: to be chosen.
  ast::NameList columns;
  std::vector<bool> is_descending;  // For each column of an index.
  ast::NameList included;
  StoredExpr expr;  // Of a check or a default, or the filter of an index.
  ast::RelationName referenced;
  ast::NameList referenced_columns;
  ast::ForeignKeyAction on_delete = ast::ForeignKeyAction::kNoAction;
  ast::ForeignKeyAction on_update = ast::ForeignKeyAction::kNoAction;
};

struct Definition {
  enum class Kind : uint8_t {
    kCreateTable,
    kAddParts,  // Columns, constraints and indexes.
    kAlterColumn,
    kDropColumns,
    kDropConstraints,
    kEnableConstraints,
    kDisableConstraints,
    kDropIndex,
    kTruncate,
    kCreateView,
    kCreateRoutine,
    kCreateObject,
    kDropObject,
    kGrant,
  };
  enum class Creation : uint8_t { kCreate, kAlter, kEither };

  Kind kind = Kind::kCreateTable;
  ast::RelationName name;
  ast::ObjectType object = ast::ObjectType::kTable;
  Creation creation = Creation::kCreate;
  bool if_exists = false;
  bool checks_rows = true;  // Not WITH NOCHECK.
  std::vector<ColumnSpec> columns;
  std::vector<KeySpec> keys;
  ast::NameList parts;  // What is dropped, enabled or disabled. Empty: ALL.
  // Of a view, routine, sequence or grant: all but the object's name.
  ast::StatementPtr statement;
  // Of a function that gives a table: a query with the types of its columns.
  ast::StatementPtr sample;
};

// "table". Requires: a Definition has the type.
std::string_view WordOf(ast::ObjectType type);
ast::TypeName StoredTypeName(const DataType& type);
// The definition in the body of a routine; empty: it is none of T-SQL.
std::string DefinitionInBody(std::string_view body);

}  // namespace helios::sql::dialect::tsql
