// INSERT, UPDATE, DELETE, MERGE and COPY, and the options that many statements take.
#pragma once

#include "query/sql/ast/select.h"

namespace helios::sql::ast {

enum class OptionValueKind : uint8_t { kNone, kInteger, kFloat, kString, kBoolean, kStar, kList };
enum class OptionAction : uint8_t { kUnspecified, kSet, kAdd, kDrop };

// `name value` inside parentheses, WITH (...) and many other places.
struct Option {
  std::string space;  // The part before the dot of `toast.autovacuum_enabled`.
  std::string name;
  OptionValueKind value_kind = OptionValueKind::kNone;
  std::string
      text;  // The value in words whatever its kind ("on", "9", "0.5"); a dotted name joined.
  int64_t integer = 0;
  bool boolean = false;
  NameList list;  // kList
  OptionAction action = OptionAction::kUnspecified;
  int location = -1;

  HELIOS_AST_FIELDS(Option, space, name, value_kind, text, integer, boolean, list, action)
};

// A column on the left of an assignment: `a`, `a[1]`, `a.b`.
struct AssignmentTarget {
  std::string name;
  std::vector<IndirectionStep> steps;
  int location = -1;
  // As OVERRIDING SYSTEM VALUE of INSERT: an identity column takes the value. SQL cannot say so.
  bool overrides_identity = false;
  Binding binding = {};

  HELIOS_AST_FIELDS(AssignmentTarget, name, steps, overrides_identity)
};

// `a = value` (one target) or `(a, b) = value`, where value is a Row or a scalar Subquery.
struct Assignment {
  std::vector<AssignmentTarget> targets;
  bool multiple = false;  // Written with parentheses on the left.
  ExprPtr value;

  HELIOS_AST_FIELDS(Assignment, targets, multiple, value)
};

// One key of an index, or of ON CONFLICT (...).
struct IndexElement {
  std::string column;  // Empty when `expr` is set.
  ExprPtr expr;
  NameList collation;
  NameList op_class;
  std::vector<Option> op_class_options;
  SortDirection direction = SortDirection::kDefault;
  NullsOrder nulls = NullsOrder::kDefault;
  std::string index_column_name;  // The name that the index column has been given, if any.
  Binding binding = {};

  HELIOS_AST_FIELDS(IndexElement, column, expr, collation, op_class, op_class_options, direction,
                    nulls, index_column_name)
};

// kReplace: rows in the way are deleted, as REPLACE of MySQL does.
enum class ConflictAction : uint8_t { kNothing, kUpdate, kReplace };

struct OnConflict {
  ConflictAction action = ConflictAction::kNothing;
  bool any_key = false;  // kUpdate: whichever key is in the way (ON DUPLICATE KEY UPDATE).
  std::vector<IndexElement> elements;  // ON CONFLICT (...), with `elements_where`.
  ExprPtr elements_where;
  std::string constraint;  // ON CONFLICT ON CONSTRAINT name
  std::vector<Assignment> assignments;
  ExprPtr where;
  int location = -1;
  int target_location = -1;  // Of the parenthesis or of ON CONSTRAINT.

  HELIOS_AST_FIELDS(OnConflict, action, any_key, elements, elements_where, constraint, assignments,
                    where)
};

// RETURNING WITH (OLD AS o, NEW AS n). An empty name is not given.
struct RowAliases {
  std::string old_row;
  std::string new_row;

  HELIOS_AST_FIELDS(RowAliases, old_row, new_row)
};

enum class Overriding : uint8_t { kNone, kUser, kSystem };

struct InsertStatement : StatementOf<StatementKind::kInsert> {
  std::unique_ptr<WithClause> with;
  RelationName relation;
  std::unique_ptr<Alias> alias;
  std::vector<AssignmentTarget> columns;  // Empty: all.
  Overriding overriding = Overriding::kNone;
  std::unique_ptr<SelectStatement> source;  // Null: DEFAULT VALUES.
  std::unique_ptr<OnConflict> on_conflict;
  std::vector<TargetItem> returning;
  std::unique_ptr<RowAliases> row_aliases;
  bool is_lenient = false;  // IGNORE: Rules::Lenient, and Plan::skips_violations.
  bool by_name = false;     // The names of the query's columns say where its values go.

  HELIOS_AST_FIELDS(InsertStatement, with, relation, alias, columns, overriding, source,
                    on_conflict, returning, row_aliases, is_lenient, by_name)
};

// Of the rows that meet WHERE, those that UPDATE and DELETE change: the first so many of an order.
struct ChosenRows {
  std::vector<SortItem> order_by;
  ExprPtr limit;  // Null: all.

  HELIOS_AST_FIELDS(ChosenRows, order_by, limit)
};

struct UpdateStatement : StatementOf<StatementKind::kUpdate> {
  std::unique_ptr<WithClause> with;
  RelationName relation;
  std::unique_ptr<Alias> alias;
  std::vector<Assignment> assignments;
  std::vector<FromPtr> from;
  ExprPtr where;
  ChosenRows chosen;
  std::vector<TargetItem> returning;
  std::unique_ptr<RowAliases> row_aliases;
  bool is_lenient = false;  // As of InsertStatement.
  // Not empty: `from` has the tables that change too, and `relation` is none. For each assignment
  // its table, or an empty name. Rules::Rewrite makes a plain statement of it.
  NameList assigned_tables;

  HELIOS_AST_FIELDS(UpdateStatement, with, relation, alias, assignments, from, where, chosen,
                    returning, row_aliases, is_lenient, assigned_tables)
};

struct DeleteStatement : StatementOf<StatementKind::kDelete> {
  std::unique_ptr<WithClause> with;
  RelationName relation;
  std::unique_ptr<Alias> alias;
  std::vector<FromPtr> using_items;
  ExprPtr where;
  ChosenRows chosen;
  std::vector<TargetItem> returning;
  std::unique_ptr<RowAliases> row_aliases;
  bool is_lenient = false;  // As of InsertStatement.

  HELIOS_AST_FIELDS(DeleteStatement, with, relation, alias, using_items, where, chosen, returning,
                    row_aliases, is_lenient)
};

enum class MergeAction : uint8_t { kNothing, kInsert, kUpdate, kDelete };

struct MergeWhen {
  bool matched = false;
  ExprPtr condition;  // AND condition, may be null.
  MergeAction action = MergeAction::kNothing;
  std::vector<Assignment> assignments;    // kUpdate
  std::vector<AssignmentTarget> columns;  // kInsert
  ExprList values;                        // kInsert; empty: DEFAULT VALUES
  Overriding overriding = Overriding::kNone;
  bool by_source = false;  // With `matched`: a row of the target that no row of the source matches.
  // SET * and INSERT *: each column but `columns` gets the source's column of its name.
  bool is_star = false;

  HELIOS_AST_FIELDS(MergeWhen, matched, condition, action, assignments, columns, values, overriding,
                    by_source, is_star)
};

struct MergeStatement : StatementOf<StatementKind::kMerge> {
  std::unique_ptr<WithClause> with;
  RelationName relation;
  std::unique_ptr<Alias> alias;
  FromPtr source;
  ExprPtr on;
  std::vector<MergeWhen> whens;
  std::vector<TargetItem> returning;
  std::unique_ptr<RowAliases> row_aliases;

  HELIOS_AST_FIELDS(MergeStatement, with, relation, alias, source, on, whens, returning,
                    row_aliases)
};

// COPY table (columns) FROM|TO file|STDIN|STDOUT, or COPY (query) TO ...
struct CopyStatement : StatementOf<StatementKind::kCopy> {
  std::unique_ptr<RelationName> relation;  // Null when `query` is set.
  StatementPtr query;
  NameList columns;
  bool from = false;
  bool program = false;
  std::string file;  // Empty: STDIN or STDOUT.
  std::vector<Option> options;
  ExprPtr where;

  HELIOS_AST_FIELDS(CopyStatement, relation, query, columns, from, program, file, options, where)
};

}  // namespace helios::sql::ast
