// What the names in a statement meant when it was bound.
#pragma once

#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "query/sql/ast/select.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

// Keyed by nodes of the statement's tree, which must outlive it. With these the text of a view or
// of an index expression is written so that neither the search path nor a later column changes it.
struct RecordedNames {
  // A `*` or `t.*` of a select list, and what it stood for.
  struct Star {
    const ast::ColumnRef* star;
    std::vector<std::pair<std::string, std::string>> columns;  // (relation or empty, column)
  };

  // A `(row).*` of a select list, and the fields that it stood for.
  struct RowStar {
    const ast::Indirection* star;
    std::vector<std::string> fields;
  };

  // One of the columns that a `*` with options stood for.
  struct ChosenColumn {
    std::string relation, column, name;
    int value_index = -1;  // Of the argument that has taken its place.
  };

  std::unordered_map<const ast::Expr*, std::vector<ChosenColumn>> chosen_columns;
  std::unordered_map<const ast::RelationName*, std::string> relation_schemas;
  std::unordered_map<const ast::TypeName*, std::string> type_schemas;  // Of users' types.
  // Of functions that users wrote.
  std::unordered_map<const ast::FunctionCall*, std::string> function_schemas;
  // The function or operator of a user that a FunctionCall, an Operator or a Like means.
  std::unordered_map<const ast::Expr*, Oid> called;
  // Of stored text: what the function of a call is shown with, by the call's location. Empty: its
  // name alone finds it.
  std::unordered_map<int, std::string> shown_schemas;
  // Of operators that users made: keyed by an ast::Operator or an ast::Like.
  std::unordered_map<const ast::Expr*, std::string> operator_schemas;
  // Columns that were written without the relation that has them, with its name.
  std::unordered_map<const ast::ColumnRef*, std::string> column_relations;
  // Names of relations that stand for their rows, with the types of these.
  std::unordered_map<const ast::ColumnRef*, SqlType> whole_rows;
  // Columns of tables, by OID and number, without those that are read as parts of whole rows alone.
  std::set<std::pair<Oid, int16_t>> named_columns;
  std::vector<Star> stars;
  std::vector<RowStar> row_stars;
  // The type whose field a step `.name` takes: a composite type or the row type of a table.
  std::unordered_map<const ast::IndirectionStep*, Oid> field_types;
  // What the columns of functions in FROM are called, unless the query defines them; which of these
  // functions give rows of such a type.
  std::unordered_map<const ast::FromFunction*, std::vector<std::string>> function_columns;
  std::unordered_set<const ast::FromFunction*> row_functions;
  // The columns by which NATURAL joins.
  std::unordered_map<const ast::FromJoin*, std::vector<std::string>> natural_columns;
  // Steps `.f`, and columns `row.f`, that mean the call f(row); calls f(row) that mean the field.
  std::unordered_set<const ast::IndirectionStep*> calls_as_steps;
  std::unordered_set<const ast::ColumnRef*> calls_as_columns;
  std::unordered_set<const ast::FunctionCall*> fields_as_calls;
  ShownCasts casts;
  SessionLiterals literals;
};

}  // namespace helios::sql::binder
