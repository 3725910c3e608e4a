// CREATE, ALTER, DROP and their kin as they are written. Names match without regard to case, so
// what they mean is settled when the statement runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "dialect/tsql/rules/data_type.h"
#include "query/sql/ast/select.h"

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
  std::string actions;  // " ON DELETE CASCADE"
};

struct Definition {
  enum class Kind : uint8_t {
    kCreateTable,
    kAddParts,  // Columns, constraints and indexes.
    kAlterColumn,
    kDropColumns,
    kDropConstraints,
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
  // As PostgreSQL calls it: "TABLE", "PROCEDURE", "SCHEMA". Of kGrant: "GRANT SELECT".
  std::string object;
  Creation creation = Creation::kCreate;
  bool if_exists = false;
  bool checks_rows = true;  // Not WITH NOCHECK.
  std::vector<ColumnSpec> columns;
  std::vector<KeySpec> keys;
  ast::NameList parts;      // What is dropped, or the columns of a view.
  ast::StatementPtr query;  // Of a view.
  std::string sample;  // Of a function that gives a table: a query with the types of its columns.
  std::string body;    // Of a routine: from LANGUAGE on.
  std::string rest;    // PostgreSQL's text behind the name. Of a view: its definition.
};

// As PostgreSQL's text has it: "pg_catalog.varchar(20)".
std::string StoredTypeText(const DataType& type);
// The definition in the body of a routine; empty: it is none of T-SQL.
std::string DefinitionInBody(std::string_view body);

}  // namespace helios::sql::dialect::tsql
