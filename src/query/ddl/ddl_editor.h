#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/routine.h"
#include "common/catalog/snapshot.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

class QueryRunner;

// One DDL statement's edits of the session's catalog. Nothing is seen before Save; an error on the
// way leaves the catalog as it was.
class DdlEditor {
 public:
  explicit DdlEditor(SessionCatalog& catalog) : DdlEditor(catalog, catalog.Current()) {}

  SessionCatalog& catalog() { return catalog_; }
  const catalog::Snapshot& current() const { return editor_.current(); }
  void Put(std::shared_ptr<const catalog::Object> object) {
    put_.insert(object->oid);
    editor_.Put(std::move(object));
  }
  void Remove(Oid oid) { editor_.Remove(oid); }

  // A copy of the present state of the object, to be changed and Put.
  template <typename T>
  std::shared_ptr<T> Copy(Oid oid) const {
    const catalog::Object* found = editor_.current().Find(oid);
    HELIOS_CHECK(found != nullptr);
    return std::make_shared<T>(static_cast<const T&>(*found));
  }

  // The same for an object of any kind.
  std::shared_ptr<catalog::Object> CopyObject(Oid oid) const;

  // Makes the edits those of the session. Definitions follow what has changed, so an object may be
  // replaced by a copy (query/sql/definition/follow_changes.h).
  void Save();

 private:
  DdlEditor(SessionCatalog& catalog, const std::shared_ptr<const catalog::Snapshot>& seen)
      : catalog_(catalog),
        editor_(seen),
        saved_(seen),
        base_(catalog.state().txn().catalog == nullptr ? seen
                                                       : catalog.state().txn().base_catalog) {}

  SessionCatalog& catalog_;
  catalog::Editor editor_;
  std::shared_ptr<const catalog::Snapshot> saved_;  // Without the edits that are not saved,
  std::set<Oid> put_;                               // which have put these objects.
  // With the objects that Save has replaced: the statement may still point to them.
  std::vector<std::shared_ptr<const catalog::Snapshot>> replaced_;
  // What others have committed as far as the editor knows. The transaction's own catalog may have
  // been put onto newer commits meanwhile, while it waited for a lock: with their base, a catalog
  // that lacks them would count as one that removes them.
  const std::shared_ptr<const catalog::Snapshot> base_;
};

inline constexpr size_t kNameBytesMax = 63;

// name1_name2_label, cut so that it fits a name, with a number behind when a relation of the schema
// (or one of `taken`) has it: how PostgreSQL names indexes, sequences and constraints.
std::string ChooseName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name1,
                       std::string_view name2, std::string_view label,
                       const std::vector<std::string>& taken = {});
// Of a check or a foreign key: one that no table of the schema has for a constraint.
std::string ChooseConstraintName(const catalog::Snapshot& snapshot, const catalog::Table& table,
                                 std::string_view about, std::string_view label);

// The sequences that are OWNED BY columns of the table.
std::vector<const catalog::Sequence*> OwnedSequences(const catalog::Snapshot& snapshot, Oid table);
// A sequence that is OWNED BY the column; null: there is none.
const catalog::Sequence* OwnedSequence(const catalog::Snapshot& snapshot, Oid table,
                                       int16_t column);

// The type below every domain.
Oid BaseTypeOf(SessionCatalog& catalog, Oid type);

// ctid, xmin and the like.
bool IsSystemColumnName(std::string_view name);
// 42P07 when a relation of this name exists in the schema.
Status RequireFreeName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name);
// For a table or view, whose row type takes the name too: also 42710.
Status RequireFreeTableName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name);
// 42710 when a type of this name exists in the schema.
Status RequireFreeTypeName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name);
// 42723 when a routine of this name takes the same types in the schema.
Status RequireFreeRoutineName(const catalog::Snapshot& snapshot, Oid schema,
                              const catalog::Routine& routine);
// Stores a function or an aggregate that has all but its number, owner and privileges. OR REPLACE
// puts it in the place of the one that takes the same types, of which it may not change what
// callers rely on: 42P13, and 42809 for another kind. Returns its number.
Result<Oid> SaveRoutine(SessionCatalog& catalog, std::shared_ptr<catalog::Routine> routine,
                        bool or_replace);
// Keeps others from making a type of the dotted name, until the end of the transaction. Call it
// before the editor is made.
Status LockTypeName(SessionCatalog& catalog, const sql::ast::NameList& names);
// A new type of the dotted name, owned by the current role, with OIDs for itself and its array
// type. 42710 when a type has the name, or a table, whose rows are a type.
Result<std::shared_ptr<catalog::UserType>> NewUserType(SessionCatalog& catalog,
                                                       const DdlEditor& editor,
                                                       const sql::ast::NameList& names,
                                                       catalog::UserType::TypeKind kind);

// Gives a new object, with its owner and schema, the privileges that ALTER DEFAULT PRIVILEGES asks
// for.
void ApplyDefaultPrivileges(SessionCatalog& catalog, catalog::Object* object);

// Removes objects and what belongs to them (a table's indexes, sequences and foreign keys), freeing
// their storage at commit. With `cascade` also what depends on them; else 2BP01 names the
// dependents.
Status DropObjects(QueryRunner& runner, DdlEditor& editor, const std::vector<Oid>& oids,
                   bool cascade);

// The same as a statement of its own, with an editor of its own and all that depends on them.
Status DropCascading(QueryRunner& runner, const std::vector<Oid>& oids);
// DISCARD TEMP.
Status DropTemporaryObjects(QueryRunner& runner);

// "table t", "view s.v": how messages call an object, with its schema where the search path hides
// it.
std::string DescribeObject(SessionCatalog& catalog, const catalog::Object& object);

}  // namespace helios::compute
