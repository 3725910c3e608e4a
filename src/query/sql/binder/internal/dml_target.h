// The table that a statement writes, perhaps through simple views.
#pragma once

#include <string>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/write_verb.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/table_tree.h"

namespace helios::sql::binder {

// A view between the statement and its table.
struct ViewLevel {
  const catalog::Table* view = nullptr;
  const ast::SelectStatement* query = nullptr;  // Its WHERE holds for the rows that are written,
  std::string alias;                            // over a relation of this name
  std::vector<std::string> names;               // with these columns (empty: not shown).
  std::vector<int16_t> numbers;                 // The view's own columns by position, or 0.
};

// A view's column that is no column of the table: an expression over what its query reads.
struct ComputedColumn {
  const ast::Expr* value = nullptr;
  size_t level = 0;  // In Target::views.
};

struct Target {
  const catalog::Table* table = nullptr;
  const plan::WriteTarget* write = nullptr;
  // With the tables that inherit from it, whose rows the statement changes too. Null: the table
  // alone. Their own columns are hidden ones behind those of the table.
  std::shared_ptr<const TableTree> tree;
  std::vector<const catalog::Column*> columns;  // Live ones, in layout order.
  std::vector<ComputedColumn> computed;         // Their positions follow those of the table's.
  std::vector<std::string> names;               // As the statement names them; empty: hidden.
  std::vector<uint32_t> order;                  // Positions in the order that it sees them.
  std::string name;                             // Of the relation written in the statement.
  std::vector<ViewLevel> views;                 // Outermost first.

  // Fills `columns`, and shows those of the table as they are. `with_children`: and `tree`.
  void SeeTable(const catalog::Snapshot& snapshot, bool with_children);
  // The position of the column that the statement names to give it a value. `verb`: kInsert or
  // kUpdate. 42703, and 0A000 for a computed one.
  Result<uint32_t> Find(const Rules& rules, const ast::AssignmentTarget& column,
                        WriteVerb verb) const;
  Status CheckIsColumn(uint32_t position, WriteVerb verb) const;
  // With whose rights the table is written, where `role` writes what the statement names.
  Oid WriterFor(Oid role) const;
};

// Opens the target, and binds what its views say of it.
class TargetBinder {
 public:
  explicit TargetBinder(BindContext& context)
      : context_(context), types_(context.types()), columns_(context.columns()) {}

  // Asks for the lock on the table, and for the privilege on the views above it.
  Result<Target> Open(const ast::RelationName& name, WriteVerb verb) {
    return Open(name, verb, {verb});
  }
  // `actions`: what it does to rows, which may be several things or none for kMerge.
  Result<Target> Open(const ast::RelationName& name, WriteVerb verb,
                      std::vector<WriteVerb> actions);

  // The target as the statement sees it. `ids`: of the table's columns, then the computed ones.
  ScopeRelation* MakeRelation(QueryScope& scope, const Target& target, const std::string& alias,
                              const std::vector<uint32_t>& ids);
  // `ids` of the table's columns, and new ones for the computed columns, which ReplaceComputed()
  // replaces by their expressions.
  Result<std::vector<uint32_t>> AddComputed(const Target& target, std::vector<uint32_t> ids);
  void ReplaceComputed(plan::Node& node);
  // Lets it replace this id too.
  void Compute(uint32_t id, ExprPtr value);
  // The views' WHERE clauses over the columns `ids`; with `checked` only those that WITH CHECK
  // OPTION covers, and the name of the view to blame.
  Result<ExprPtr> ViewConditions(const Target& target, const std::vector<uint32_t>& ids,
                                 bool checked, std::string* view_name);

  // What the column gets without a value.
  Result<ExprPtr> DefaultOf(const Target& target, uint32_t position);
  // What SET column = DEFAULT gives: of a view, only what the view itself has as its default.
  Result<ExprPtr> UpdateDefaultOf(const Target& target, uint32_t position);

  // Asks for the privilege on a column, and on those of the views above it.
  void NeedColumn(const Target& target, catalog::Privilege privilege, uint32_t position);
  // Who reads any column of the view reads through it all that its query shows.
  void NeedReadsBelow(const Target& target, const std::vector<uint32_t>& shown_ids);

 private:
  // Whether the statement writes the table below: true for views, unless their triggers do its
  // work. 0A000 if they do only a part of it.
  Result<bool> IsOpened(const catalog::Table& table) const;
  void NeedActions(Oid table);
  Status OpenView(const catalog::Table& view, WriteVerb verb, Target* target);
  // What the query of a view reads, which is the table or the view below.
  ScopeRelation* MakeViewSource(QueryScope& scope, const Target& target, const ViewLevel& level,
                                const std::vector<uint32_t>& ids);
  // An expression of the view's query, with the rights of who made the view.
  Result<ExprPtr> BindInView(const Target& target, const ViewLevel& level, const ast::Expr& expr,
                             Clause clause, const std::vector<uint32_t>& ids);
  // A relation over the target's table, without columns.
  ScopeRelation* NewRelation(const Target& target, const std::string& alias);
  void AddColumn(QueryScope& scope, ScopeRelation* relation, const std::string& name, uint32_t id,
                 int16_t number);
  // The privilege on a column, on those of the views above it, each as who gets there.
  std::vector<plan::PrivilegeNeed> NeedsOf(const Target& target, catalog::Privilege privilege,
                                           uint32_t position) const;
  Status LoadDefaults(const Target& target);
  ExprPtr NullFor(const Target& target, uint32_t position) const;

  BindContext& context_;
  TypeRules& types_;
  BoundColumns& columns_;
  std::vector<WriteVerb> actions_;
  plan::ExprMap computed_;         // What columns of views stand for, by id.
  std::vector<ExprPtr> defaults_;  // By position; null: NULL. Empty: not loaded yet.
};

}  // namespace helios::sql::binder
