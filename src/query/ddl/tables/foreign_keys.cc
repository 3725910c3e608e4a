// Foreign keys of a table under construction: which key of the parent they mean, and the
// bookkeeping on both sides.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/types/collations.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

catalog::ForeignKeyAction ActionOf(ast::ForeignKeyAction action) {
  switch (action) {
    case ast::ForeignKeyAction::kNoAction:
      return catalog::ForeignKeyAction::kNoAction;
    case ast::ForeignKeyAction::kRestrict:
      return catalog::ForeignKeyAction::kRestrict;
    case ast::ForeignKeyAction::kCascade:
      return catalog::ForeignKeyAction::kCascade;
    case ast::ForeignKeyAction::kSetNull:
      return catalog::ForeignKeyAction::kSetNull;
    case ast::ForeignKeyAction::kSetDefault:
      return catalog::ForeignKeyAction::kSetDefault;
  }
  return catalog::ForeignKeyAction::kNoAction;
}

bool SameColumns(std::vector<int16_t> a, std::vector<int16_t> b) {
  std::sort(a.begin(), a.end());
  std::sort(b.begin(), b.end());
  return a == b;
}

// Whether values of the two types compare with an = operator: the same type, or both numbers, or
// both strings.
bool Comparable(Oid child, Oid parent) {
  if (child == parent) return true;
  const TypeInfo* a = FindType(child);
  const TypeInfo* b = FindType(parent);
  return a != nullptr && b != nullptr && a->category == b->category &&
         (a->category == TypeCategory::kNumeric || a->category == TypeCategory::kString ||
          (a->category == TypeCategory::kDateTime && expr::FindCast(child, parent) != nullptr));
}

Status DeferrableKey(std::string_view kind, const catalog::Table& parent) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("cannot use a deferrable {} for referenced table \"{}\"", kind, parent.name);
}

// The key WITHOUT OVERLAPS over these columns; without any, the primary key if it is one.
const catalog::Constraint* FindTemporalKey(const catalog::Table& table,
                                           const std::vector<int16_t>& columns) {
  const auto found = std::ranges::find_if(table.constraints, [&](const catalog::Constraint& key) {
    if (columns.empty()) return key.temporal_key == catalog::ConstraintKind::kPrimary;
    return key.temporal_key.has_value() && SameColumns(key.columns, columns) &&
           key.columns.back() == columns.back();
  });
  return found == table.constraints.end() ? nullptr : &*found;
}

Status ReferToPeriod(const catalog::Table& parent, const ast::Constraint& definition,
                     catalog::Constraint* key) {
  if (!definition.has_period ||
      (!definition.referenced_columns.empty() && !definition.references_period)) {
    return Error(ErrorCode::kInvalidForeignKey)
        .Message("foreign key must use PERIOD on both tables to reference a key WITHOUT OVERLAPS");
  }
  const catalog::Constraint* const temporal = FindTemporalKey(parent, key->referenced_columns);
  if (temporal == nullptr) {
    return Error(ErrorCode::kInvalidForeignKey)
        .Message("there is no key WITHOUT OVERLAPS matching given keys for referenced table \"{}\"",
                 parent.name);
  }
  if (temporal->deferrable) return DeferrableKey("unique constraint", parent);
  if (definition.on_update != ast::ForeignKeyAction::kNoAction ||
      definition.on_delete != ast::ForeignKeyAction::kNoAction) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a foreign key with PERIOD supports only NO ACTION");
  }
  if (parent.table_kind == catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a foreign key with PERIOD cannot reference partitioned table \"{}\"",
                 parent.name);
  }
  if (key->referenced_columns.empty()) key->referenced_columns = temporal->columns;
  key->index = temporal->index;
  key->has_period = true;
  return Status::Ok();
}

}  // namespace

// Fills in the referenced columns and the index that makes them unique.
Status TableBuilder::FindReferencedKey(const catalog::Table& parent,
                                       const ast::Constraint& definition,
                                       catalog::Constraint* key) {
  for (const std::string& name : definition.referenced_columns) {
    const catalog::Column* column = parent.FindColumn(name);
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
          .Message("column \"{}\" referenced in foreign key constraint does not exist", name);
    }
    key->referenced_columns.push_back(column->number);
  }
  if (definition.has_period || definition.references_period ||
      (key->referenced_columns.empty() && FindTemporalKey(parent, {}) != nullptr)) {
    return ReferToPeriod(parent, definition, key);
  }
  if (definition.referenced_columns.empty()) {
    const catalog::Constraint* primary = parent.PrimaryKey();
    if (primary == nullptr) {
      return Error(ErrorCode::kUndefinedObject)
          .Message("there is no primary key for referenced table \"{}\"", parent.name);
    }
    if (primary->deferrable) return DeferrableKey("primary key", parent);
    key->referenced_columns = primary->columns;
    key->index = primary->index;
    return Status::Ok();
  }
  const std::vector<Oid>& indexes = parent.indexes;
  for (const Oid oid : indexes) {
    const catalog::Index* index = editor_.current().FindIndex(oid);
    if (index == nullptr || !index->unique || !index->predicate_sql.empty()) continue;
    std::vector<int16_t> columns;
    for (const catalog::IndexKey& part : index->keys) columns.push_back(part.column);
    if (!SameColumns(columns, key->referenced_columns)) continue;
    const bool deferrable =
        std::any_of(parent.constraints.begin(), parent.constraints.end(),
                    [oid](const catalog::Constraint& constraint) {
                      return constraint.kind != catalog::ConstraintKind::kForeignKey &&
                             constraint.index == oid && constraint.deferrable;
                    });
    if (deferrable) return DeferrableKey("unique constraint", parent);
    key->index = oid;
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidForeignKey)
      .Message("there is no unique constraint matching given keys for referenced table \"{}\"",
               parent.name);
}

Result<const catalog::Table*> TableBuilder::FindReferencedTable(
    const ast::RelationName& referenced) {
  // The table itself may not be in the catalog yet.
  const catalog::Schema* own_schema = editor_.current().FindSchema(table_->schema);
  const bool names_itself = referenced.name == table_->name &&
                            (referenced.schema.empty() ||
                             (own_schema != nullptr && own_schema->name == referenced.schema));
  if (names_itself) return table_.get();
  HELIOS_TRY(const catalog::Table* parent, FindTableOrView(catalog_, referenced));
  if (parent->table_kind != catalog::TableKind::kTable &&
      parent->table_kind != catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("referenced relation \"{}\" is not a table", parent->name);
  }
  parent = editor_.current().FindTable(parent->oid);
  const bool parent_temporary = parent->schema == catalog_.temporary_schema();
  const bool temporary = table_->schema == catalog_.temporary_schema();
  if (catalog_.temporary_schema() != kInvalidOid && parent_temporary != temporary) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("constraints on {} tables may reference only {} tables",
                 temporary ? "temporary" : "permanent", temporary ? "temporary" : "permanent");
  }
  return parent;
}

Status TableBuilder::CheckKeyTypes(const catalog::Table& parent,
                                   const catalog::Constraint& key) const {
  for (size_t part = 0; part < key.columns.size(); ++part) {
    const catalog::Column* child_column = table_->FindColumn(key.columns[part]);
    const catalog::Column* parent_column = parent.FindColumn(key.referenced_columns[part]);
    const catalog::Snapshot& snapshot = editor_.current();
    const bool is_one_collation = catalog::CollationOf(snapshot, *child_column) ==
                                  catalog::CollationOf(snapshot, *parent_column);
    if (!is_one_collation || parent.table_kind == catalog::TableKind::kPartitioned) {
      HELIOS_TRY(CheckReferenceCollation(snapshot, *child_column));
      HELIOS_TRY(CheckReferenceCollation(snapshot, *parent_column));
    }
    if (Comparable(BaseTypeOf(catalog_, child_column->type.oid),
                   BaseTypeOf(catalog_, parent_column->type.oid))) {
      continue;
    }
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("foreign key constraint \"{}\" cannot be implemented", key.name)
        .Detail("Key columns \"{}\" and \"{}\" are of incompatible types: {} and {}.",
                child_column->name, parent_column->name,
                FormatType(child_column->type, &catalog_.Lookup()),
                FormatType(parent_column->type, &catalog_.Lookup()));
  }
  return Status::Ok();
}

Status TableBuilder::RegisterReference(Oid parent) {
  // What a partition has of the table above it counts there.
  if (IsInherited(editor_.current(), *table_, table_->constraints.back())) {
    // Who has deleted a key without seeing this partition must end before its rows are checked.
    return catalog_.LockRelation(parent, hidb::TableLockMode::kShareRowExclusive,
                                 std::string(editor_.current().FindTable(parent)->name));
  }
  const bool names_itself = parent == table_->oid;
  std::shared_ptr<catalog::Table> other =
      names_itself ? table_ : editor_.Copy<catalog::Table>(parent);
  if (std::find(other->referenced_by.begin(), other->referenced_by.end(), table_->oid) ==
      other->referenced_by.end()) {
    other->referenced_by.push_back(table_->oid);
  }
  if (names_itself) return Status::Ok();
  // Writers of the parent must see the new constraint before they change a key.
  HELIOS_TRY(catalog_.LockRelation(parent, hidb::TableLockMode::kShareRowExclusive, other->name));
  editor_.Put(std::move(other));
  return Status::Ok();
}

Status TableBuilder::AddForeignKey(const ast::Constraint& definition, const std::string& column) {
  catalog::Constraint key;
  key.kind = catalog::ConstraintKind::kForeignKey;
  std::vector<std::string> names = definition.columns;
  if (names.empty() && !column.empty()) names = {column};
  std::string about;
  for (const std::string& name : names) {
    const catalog::Column* found = FindWrittenColumn(catalog_, *table_, name);
    if (found == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
          .Message("column \"{}\" referenced in foreign key constraint does not exist", name);
    }
    key.columns.push_back(found->number);
    about += (about.empty() ? "" : "_") + name;
  }
  HELIOS_TRY(const catalog::Table* parent, FindReferencedTable(definition.referenced));
  key.referenced_table = parent->oid;
  HELIOS_TRY(FindReferencedKey(*parent, definition, &key));
  if (key.columns.size() != key.referenced_columns.size()) {
    return Error(ErrorCode::kInvalidForeignKey)
        .Message("number of referencing and referenced columns for foreign key disagree");
  }
  for (const int16_t number : key.referenced_columns) {
    if (parent != table_.get() && !HasColumnPrivilege(*catalog_.Current(), catalog_.role(), *parent,
                                                      number, catalog::Privilege::kReferences)) {
      return PermissionDenied(*parent);
    }
  }
  key.name = definition.name;
  if (key.name.empty()) {
    key.name = ChooseConstraintName(editor_.current(), *table_, about, "fkey");
  } else if (table_->FindConstraint(key.name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", key.name, table_->name);
  }
  HELIOS_TRY(CheckKeyTypes(*parent, key));
  HELIOS_TRY(key.oid, catalog_.NewOid());
  key.on_delete = ActionOf(definition.on_delete);
  key.on_update = ActionOf(definition.on_update);
  for (const std::string& name : definition.on_delete_columns) {
    HELIOS_TRY(const int16_t number, ColumnNumber(name, ""));
    if (std::find(key.columns.begin(), key.columns.end(), number) == key.columns.end()) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("column \"{}\" referenced in ON DELETE SET action must be part of foreign key",
                   name);
    }
    key.on_delete_set_columns.push_back(number);
  }
  if (definition.match == ast::ForeignKeyMatch::kPartial) {
    return Error(ErrorCode::kFeatureNotSupported).Message("MATCH PARTIAL not yet implemented");
  }
  key.match_full = definition.match == ast::ForeignKeyMatch::kFull;
  key.deferrable = definition.deferrable;
  key.initially_deferred = definition.initially_deferred;
  key.enforced = !definition.not_enforced;
  key.validated = key.enforced && !definition.not_valid;
  added_constraints_.push_back(key.oid);
  const Oid parent_oid = key.referenced_table;
  table_->constraints.push_back(std::move(key));
  return RegisterReference(parent_oid);
}

}  // namespace helios::compute
