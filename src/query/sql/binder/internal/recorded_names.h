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

struct ScopeRelation;

// Keyed by nodes of the statement's tree, which must outlive it. Definitions are bound by these
// notes (query/sql/definition), and shown by them.
struct RecordedNames {
  // A `*` or `t.*`, and the names of the columns that it stood for.
  struct Star {
    std::vector<ast::NameList> columns;
    bool has_names = true;  // False: no name finds one of them, as when two are called the same.
  };

  // What a column reference has found.
  struct ColumnSource {
    static constexpr int kWholeRow = -1;
    static constexpr int kSystemColumn = -2;

    const ScopeRelation* relation = nullptr;  // Lives as long as the BindContext.
    int position = kWholeRow;                 // Among the relation's columns.
    ast::NameList qualifier = {};             // That finds the relation from there; empty: none.
  };

  struct Relation {
    Oid object = kInvalidOid;  // kInvalidOid: a system table.
    Oid schema = kInvalidOid;
    std::string schema_name;
  };

  // One of the columns that a `*` with options stood for.
  struct ChosenColumn {
    ast::NameList column;
    std::string name;
    int value_index = -1;  // Of the argument that has taken its place.
  };

  std::unordered_map<const ast::Expr*, std::vector<ChosenColumn>> chosen_columns;
  std::unordered_map<const ast::RelationName*, Relation> relations;
  // What each table, sub-select and function in FROM has become.
  std::unordered_map<const ast::FromItem*, const ScopeRelation*> from_items;
  std::unordered_map<const ast::TypeName*, Oid> types;  // Those of users and of extensions.
  // The user's function, operator or collation that an expression names.
  std::unordered_map<const ast::Expr*, Oid> objects;
  // What the arguments of those functions and operators are before they are converted.
  std::unordered_map<const ast::Expr*, Oid> argument_types;
  std::unordered_map<const ast::ColumnRef*, ColumnSource> column_sources;
  // Arguments of a routine that are written behind the routine's name.
  std::unordered_set<const ast::ColumnRef*> qualified_arguments;
  // Columns of functions in FROM that are fields of a type: the type and the field's number, by id.
  std::unordered_map<uint32_t, std::pair<Oid, int16_t>> field_columns;
  // Of stored text: what the function of a call is shown with, by the call's location. Empty: its
  // name alone finds it.
  std::unordered_map<int, std::string> shown_schemas;
  // Columns that were written without the relation that has them, with its name.
  std::unordered_map<const ast::ColumnRef*, std::string> column_relations;
  // Names of relations that stand for their rows, with the types of these.
  std::unordered_map<const ast::ColumnRef*, SqlType> whole_rows;
  // Columns of tables, by OID and number, without those that are read as parts of whole rows alone.
  std::set<std::pair<Oid, int16_t>> named_columns;
  std::unordered_map<const ast::ColumnRef*, Star> stars;
  // The fields that a `(row).*` stood for.
  std::unordered_map<const ast::Indirection*, std::vector<std::string>> row_stars;
  // The type whose field a step `.name` takes: a composite type or the row type of a table.
  std::unordered_map<const ast::IndirectionStep*, Oid> field_types;
  // What the columns of functions in FROM are called, unless the query defines them.
  std::unordered_map<const ast::FromFunction*, std::vector<std::string>> function_columns;
  // The columns by which NATURAL joins.
  std::unordered_map<const ast::FromJoin*, std::vector<std::string>> natural_columns;
  // Steps `.f`, and columns `row.f`, that mean the call f(row); calls f(row) that mean the field.
  std::unordered_set<const ast::IndirectionStep*> calls_as_steps;
  std::unordered_set<const ast::ColumnRef*> calls_as_columns;
  std::unordered_set<const ast::FunctionCall*> fields_as_calls;
  std::unordered_map<const ast::Expr*, const ast::FunctionCall*> forms_as_calls;  // AsUserCall
  ShownCasts casts;
  SessionLiterals literals;

  // Notes of `original` what is noted of `copy`, a copy of it with more items in its select list.
  void TakeOver(const ast::SelectStatement& copy, const ast::SelectStatement& original);
};

}  // namespace helios::sql::binder
