#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/catalog/index_methods.h"
#include "common/catalog/objects.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/dml.h"
#include "query/sql/ast/select.h"
#include "query/sql/ast/table.h"
#include "query/sql/planner.h"

namespace helios::compute {

// Puts columns and constraints, as statements define them, into a table: CREATE TABLE, and ALTER
// TABLE ADD. Changes a copy of the table and puts it, its indexes, sequences and the tables that
// its foreign keys point at into the editor. The caller saves.
class TableBuilder {
 public:
  // `table` has its OID, name and schema; it may be in the catalog already.
  TableBuilder(SessionCatalog& catalog, DdlEditor& editor, std::shared_ptr<catalog::Table> table);

  catalog::Table& table() { return *table_; }

  // Adds the column and the constraints written behind it. Check and foreign key constraints wait
  // for AddConstraints, since they may name columns that follow.
  Status AddColumn(const sql::ast::ColumnDefinition& definition);
  // `column` is where a column constraint was written; empty: the table's.
  Status AddConstraint(const sql::ast::Constraint& constraint, const std::string& column);
  // Columns and, as asked, defaults, constraints and indexes of another table.
  Status AddLike(const sql::ast::LikeClause& like);
  // PARTITION OF: the columns and checks of the table above. Definitions without types then change
  // what single columns ask for.
  Status Inherit(const catalog::Table& above);
  Status ChangeInherited(const sql::ast::ColumnDefinition& definition);
  // INHERITS: the columns and checks of other tables. Columns that are added then are merged with
  // those.
  Status InheritFrom(const std::vector<Oid>& parents);
  // 42611 when parents give a column different defaults, and the table none of its own.
  Status CheckInherited() const;
  // Binds the constraints that waited.
  Status FinishConstraints();
  // The part of it that binds the expressions of generated columns.
  Status FinishGenerated();
  Status SetGenerated(size_t index, const sql::ast::Expr& expr);
  Status SetStorage(const std::string& written, catalog::Column* column);
  // Puts the table into the editor.
  Status Finish();

  // An index over the table's columns or expressions. `constraint` is empty for CREATE INDEX.
  struct IndexSpec {
    std::string name;
    bool unique = false;
    bool primary = false;
    bool deferrable = false;
    bool nulls_distinct = true;
    bool building = false;  // Writers keep it up; readers wait for it to become ready.
    std::string method = catalog::kDefaultIndexMethod;
    bool excludes = false;  // It is of an exclusion constraint.
    std::vector<const sql::ast::IndexElement*> elements;
    std::vector<std::string> columns;  // Instead of elements: plain columns.
    // One of another table that is copied. `columns` then has names for its expressions, too.
    const catalog::Index* like = nullptr;
    std::vector<std::string> included;
    const sql::ast::Expr* predicate = nullptr;
    std::map<std::string, std::string> options;
    sql::ast::LocalName local_name;       // Instead of `name`.
    std::vector<int32_t> prefix_lengths;  // Empty, or one for each element.
  };
  Result<std::shared_ptr<catalog::Index>> AddIndex(const IndexSpec& spec);
  // Gives the index both its names. 42P07: another index of the table has the local one.
  Status NameLocally(const sql::ast::LocalName& name, catalog::Index* index) const;

  // Names and types of the live columns, as expressions of the table see them.
  std::vector<sql::TableColumn> ExpressionColumns() const;
  // ADD GENERATED ... AS IDENTITY on an existing column.
  Status AddIdentity(int16_t number, const sql::ast::Constraint& constraint);
  // Constraints and indexes that this builder has added: existing rows must be checked against
  // them.
  const std::vector<Oid>& added_constraints() const { return added_constraints_; }
  const std::vector<Oid>& added_indexes() const { return added_indexes_; }

 private:
  struct Waiting {
    const sql::ast::Constraint* constraint;
    std::string column;
    std::string name = constraint->name;

    std::vector<std::string> KeyColumns() const;
  };

  // --- table_keys.cc
  // A key that the statement says twice is made once, as the primary key if one of them is.
  std::vector<Waiting> WithoutRepeatedKeys(std::vector<Waiting> waiting) const;
  Status CheckKeyColumns(const Waiting& key) const;
  Status AddKey(const Waiting& key);
  // Makes the constraint that the new index is of, with what `key` has already.
  Status AddKeyOf(catalog::Index& index, catalog::Constraint key);
  // Whether the rows can lie in the order of this primary key. Else it has entries of its own.
  bool CanOrderRows(const catalog::Index& key, bool is_deferrable) const;

  // --- inherited_columns.cc
  Status CheckSameColumn(std::string_view word, const catalog::Column& known,
                         const catalog::Column& other) const;
  Status InheritColumn(const catalog::Column& above);
  Status InheritCheck(const catalog::Table& parent, const catalog::Constraint& above);
  // Whether the statement, or one before it, has defined the column in this table.
  bool IsDefined(std::string_view column) const;
  // Adds a column, or makes it one with the inherited one of its name. Returns its index.
  Result<size_t> PlaceColumn(catalog::Column column);
  Status ReplaceDefault(size_t column_index, sql::ast::ConstraintKind kind);
  // A constraint behind a column that PlaceColumn has placed.
  Status ApplyToColumn(const sql::ast::Constraint& constraint, size_t column_index);
  // Whether the table has the check from a parent. Then it is the table's own too.
  Result<bool> MergeCheck(const catalog::Constraint& check);
  // 54011 when there is no room for another column.
  Status CheckColumnCount() const;

  // Whether CREATE TABLE is making the table; else it is being altered.
  bool IsNew() const;
  Status ApplyColumnConstraint(const sql::ast::Constraint& constraint, size_t column_index);
  Status AddSequence(size_t column_index, const std::vector<sql::ast::Option>& options,
                     bool identity);
  Status SetDefault(size_t column_index, const sql::ast::Expr& expr);
  // The parts of AddLike. `numbers` gets the new number of each column of the source.
  Status CopyColumns(const catalog::Table& source, uint32_t including,
                     std::map<int16_t, int16_t>* numbers);
  Status CopyIndex(const catalog::Table& source, const catalog::Index& index, uint32_t including);
  Status AddCheck(const sql::ast::Constraint& constraint);
  Status AddExclusion(const sql::ast::Constraint& constraint);
  // ADD CONSTRAINT ... USING INDEX: `spec` gets the index's columns and name.
  Result<const catalog::Index*> FindUsingIndex(const sql::ast::Constraint& constraint);
  Result<std::shared_ptr<catalog::Index>> TakeIndex(const sql::ast::Constraint& constraint,
                                                    bool primary);
  Status AddForeignKey(const sql::ast::Constraint& constraint, const std::string& column);
  Result<const catalog::Table*> FindReferencedTable(const sql::ast::RelationName& referenced);
  Status FindReferencedKey(const catalog::Table& parent, const sql::ast::Constraint& constraint,
                           catalog::Constraint* key);
  // The constraint's key columns can be compared with those that they reference.
  Status CheckKeyTypes(const catalog::Table& parent, const catalog::Constraint& key) const;
  // Tells the referenced table of the constraint.
  Status RegisterReference(Oid parent);
  // Whether it is a GiST index that searches by more than the order of its values.
  bool NeedsCells(const IndexSpec& spec);
  // A key WITHOUT OVERLAPS.
  Status AddTemporalKey(const sql::ast::Constraint& definition);
  // `name` gets the part that an index without a name takes from this element.
  Result<catalog::IndexKey> MakeIndexKey(const sql::ast::IndexElement& element,
                                         const catalog::IndexMethod& method, std::string* name);
  // `about`: its keys, for a name that has to be made.
  Status NameIndex(const IndexSpec& spec, const std::string& about, catalog::Index* index) const;
  // The text to keep of an index's WHERE.
  Result<catalog::Definition> BindPredicate(const sql::ast::Expr& predicate);
  Result<int16_t> ColumnNumber(const std::string& name, std::string_view what) const;
  std::vector<std::string> ConstraintNames() const;

  SessionCatalog& catalog_;
  DdlEditor& editor_;
  std::shared_ptr<catalog::Table> table_;
  std::vector<Waiting> waiting_;
  std::set<size_t> declared_null_;  // Columns said to be NULL.
  size_t defined_count_ = 0;        // Columns that the statement defines.
  // Inherited columns, by index: those that it defines too, and those whose defaults differ.
  std::set<size_t> redefined_, default_conflicts_;
  std::vector<std::pair<size_t, const sql::ast::Expr*>> generated_;
  std::vector<Oid> added_constraints_;
  std::vector<Oid> added_indexes_;
};

// Applies CREATE/ALTER SEQUENCE options (and identity's) to a sequence. 22023 on contradictions.
Status ApplySequenceOptions(SessionCatalog& catalog, const std::vector<sql::ast::Option>& options,
                            catalog::Sequence* sequence, bool creating,
                            std::optional<int64_t>* restart);

// What an index calls a part of it that is an expression.
std::string NameOfPart(const sql::ast::Expr& expr);

// 0A000 for a table with disabled constraints: it can be no partition, parent or child.
Status CheckMayShareConstraints(const catalog::Table& table);

}  // namespace helios::compute
