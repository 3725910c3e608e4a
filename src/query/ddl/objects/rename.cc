// ALTER ... RENAME: of columns, constraints and other parts of objects. Objects themselves have the
// function of their kind (kind_actions.h).

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/update_time.h"
#include "common/types/io.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/partitions/inheritance.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/tables/not_null.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

using ast::ObjectType;
using catalog::ObjectKind;

void RenameColumnOf(DdlEditor& editor, Oid oid, const std::string& old_name,
                    const std::string& new_name) {
  auto table = editor.Copy<catalog::Table>(oid);
  table->columns[static_cast<size_t>(table->FindColumn(old_name)->number - 1)].name = new_name;
  catalog::RenameUpdateTime(old_name, new_name, table.get());
  editor.Put(std::move(table));
}

Status RenameColumn(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Object* object,
             FindRenamed(catalog, statement, statement.relation_type));
  if (object == nullptr) return Status::Ok();
  if (object->kind() != ObjectKind::kTable) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot rename columns of relation \"{}\"", object->name)
        .Detail("This operation is not supported for {}.",
                object->kind() == ObjectKind::kIndex ? "indexes" : "sequences");
  }
  HELIOS_TRY(LockRenamed(catalog, *object));
  HELIOS_TRY(LockChildTables(catalog, object->oid));
  DdlEditor editor(catalog);
  const catalog::Table before = *editor.Copy<catalog::Table>(object->oid);
  const catalog::Column* column = FindWrittenColumn(catalog, before, statement.part);
  if (column == nullptr) {
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
        .Message("column \"{}\" does not exist", statement.part);
  }
  if (column->name != statement.part && column->name == statement.new_name) return Status::Ok();
  static constexpr std::string_view kSystemColumns[] = {"tableoid", "ctid", "xmin",
                                                        "xmax",     "cmin", "cmax"};
  if (std::find(std::begin(kSystemColumns), std::end(kSystemColumns), statement.new_name) !=
      std::end(kSystemColumns)) {
    return Error(ErrorCode::kDuplicateColumn)
        .Message("column name \"{}\" conflicts with a system column name", statement.new_name);
  }
  if (before.partition_of != kInvalidOid) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("cannot rename inherited column \"{}\"", statement.part);
  }
  HELIOS_TRY(std::vector<Oid> tree, FindRenamedTables(editor.current(), before, statement.part));
  if (statement.relation.only && (tree.size() > 1 || !before.partitions.empty())) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("inherited column \"{}\" must be renamed in child tables too", statement.part);
  }
  for (const catalog::Table* one : catalog::PartitionTree(editor.current(), before)) {
    if (one->oid != before.oid) tree.push_back(one->oid);
  }
  for (const Oid oid : tree) {
    const catalog::Table& one = *editor.current().FindTable(oid);
    HELIOS_TRY(RequireOwner(catalog, one));
    if (one.FindColumn(statement.new_name) != nullptr) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kDuplicateColumn)
          .Message("column \"{}\" of relation \"{}\" already exists", statement.new_name, one.name);
    }
    RenameColumnOf(editor, oid, column->name, statement.new_name);
  }
  editor.Save();
  return Status::Ok();
}

// ALTER TYPE: of a composite type, or of a table by the name of its row type.
Status RenameAttribute(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  ast::NameList names;
  if (!statement.relation.schema.empty()) names.push_back(statement.relation.schema);
  names.push_back(statement.relation.name);
  const Result<const catalog::UserType*> found = FindTypeByNames(catalog, names);
  if (!found.ok() || (*found)->type_kind != catalog::UserType::TypeKind::kComposite ||
      catalog.Current()->Find((*found)->oid) == nullptr) {
    return RenameColumn(catalog, statement);
  }
  const catalog::UserType& type = **found;
  HELIOS_TRY(RequireOwner(catalog, type));
  const auto named = [&type](const std::string& name) {
    return std::find_if(type.fields.begin(), type.fields.end(),
                        [&name](const catalog::Column& field) { return field.name == name; });
  };
  const auto field = named(statement.part);
  if (field == type.fields.end()) {
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
        .Message("column \"{}\" does not exist", statement.part);
  }
  if (named(statement.new_name) != type.fields.end()) {
    return Error(ErrorCode::kDuplicateColumn, ErrorReason::kDuplicateColumn)
        .Message("column \"{}\" of relation \"{}\" already exists", statement.new_name, type.name);
  }
  DdlEditor editor(catalog);
  auto copy = editor.Copy<catalog::UserType>(type.oid);
  copy->fields[static_cast<size_t>(field - type.fields.begin())].name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

// Whether the constraint may get the name in a table below the one that the statement names.
// `tree`: all whose constraint gets it.
Status CheckRenamedBelow(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                         const std::vector<const catalog::Table*>& tree,
                         const catalog::Table& table, const catalog::Constraint& constraint,
                         const std::string& name) {
  if (constraint.kind == catalog::ConstraintKind::kCheck) HELIOS_TRY(RequireOwner(catalog, table));
  for (const catalog::Table* parent : catalog::ParentsOf(snapshot, table)) {
    if (catalog::FindInheritedCheck(*parent, constraint.name) == nullptr ||
        std::ranges::find(tree, parent->oid, &catalog::Table::oid) != tree.end()) {
      continue;
    }
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("cannot rename inherited constraint \"{}\"", constraint.name);
  }
  if (table.FindConstraint(name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject)
      .Message("constraint \"{}\" for relation \"{}\" already exists", name, table.name);
}

// Checks and foreign keys have the same names in all partitions, checks in child tables too.
Status RenameInPartitions(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& table,
                          const catalog::Constraint& constraint, const std::string& name) {
  if (constraint.index != kInvalidOid && constraint.kind != catalog::ConstraintKind::kForeignKey) {
    return Status::Ok();
  }
  std::vector<const catalog::Table*> tree = catalog::PartitionTree(editor.current(), table);
  if (catalog::FindInheritedCheck(table, constraint.name) != nullptr && tree.size() == 1) {
    tree = catalog::InheritanceTree(editor.current(), table);
  }
  std::vector<Oid> below;
  for (const catalog::Table* one : tree) {
    if (one->oid == table.oid) continue;
    HELIOS_TRY(CheckRenamedBelow(catalog, editor.current(), tree, *one, constraint, name));
    below.push_back(one->oid);
  }
  for (const Oid oid : below) {
    auto partition = editor.Copy<catalog::Table>(oid);
    for (catalog::Constraint& own : partition->constraints) {
      if (own.name == constraint.name && own.kind == constraint.kind) own.name = name;
    }
    editor.Put(std::move(partition));
  }
  return Status::Ok();
}

Status RenameTableConstraint(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Object* object, FindRenamed(catalog, statement, ObjectType::kTable));
  if (object == nullptr) return Status::Ok();
  if (object->kind() != ObjectKind::kTable) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", object->name);
  }
  HELIOS_TRY(LockRenamed(catalog, *object));
  HELIOS_TRY(LockChildTables(catalog, object->oid));
  DdlEditor editor(catalog);
  auto table = editor.Copy<catalog::Table>(object->oid);
  if (const catalog::Column* column = FindNotNull(catalog, *table, statement.part)) {
    table->columns[column->number - 1].not_null_name = statement.new_name;
    editor.Put(std::move(table));
    editor.Save();
    return Status::Ok();
  }
  if (table->FindConstraint(statement.part) == nullptr) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
        .Message("constraint \"{}\" for table \"{}\" does not exist", statement.part, table->name);
  }
  if (table->FindConstraint(statement.new_name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", statement.new_name,
                 table->name);
  }
  const catalog::Constraint& renamed = *table->FindConstraint(statement.part);
  if (renamed.kind == catalog::ConstraintKind::kCheck &&
      (IsInherited(editor.current(), *table, renamed) ||
       catalog::InheritedCount(editor.current(), *table, renamed) > 0)) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("cannot rename inherited constraint \"{}\"", statement.part);
  }
  if (statement.relation.only && catalog::FindInheritedCheck(*table, statement.part) != nullptr &&
      !catalog::ChildrenOf(editor.current(), *table).empty()) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("inherited constraint \"{}\" must be renamed in child tables too", statement.part);
  }
  for (catalog::Constraint& constraint : table->constraints) {
    if (constraint.name != statement.part) continue;
    HELIOS_TRY(RenameInPartitions(catalog, editor, *table, constraint, statement.new_name));
    constraint.name = statement.new_name;
    const bool has_index = constraint.kind == catalog::ConstraintKind::kPrimary ||
                           constraint.kind == catalog::ConstraintKind::kUnique ||
                           constraint.kind == catalog::ConstraintKind::kExclusion;
    if (!has_index) continue;
    HELIOS_TRY(RequireFreeName(editor.current(), table->schema, statement.new_name));
    auto index = editor.Copy<catalog::Index>(constraint.index);
    index->name = statement.new_name;
    index->local_name.clear();
    editor.Put(std::move(index));
  }
  editor.Put(std::move(table));
  editor.Save();
  return Status::Ok();
}

const ast::NameList& TypeNames(const ast::ObjectName& object) {
  return object.type != nullptr ? object.type->names : object.names;
}

Status RenameDomainConstraint(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::UserType* type, FindTypeByNames(catalog, TypeNames(statement.object)));
  HELIOS_TRY(RequireOwner(catalog, *type));
  DdlEditor editor(catalog);
  auto copy = editor.Copy<catalog::UserType>(type->oid);
  for (catalog::Constraint& check : copy->checks) {
    if (check.name != statement.part) continue;
    check.name = statement.new_name;
    editor.Put(std::move(copy));
    editor.Save();
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("constraint \"{}\" for domain {} does not exist", statement.part, type->name);
}

}  // namespace

Status RunRename(SessionCatalog& catalog, const ast::RenameStatement& statement, UtilityResult*) {
  switch (statement.object_type) {
    case ObjectType::kColumn:
      return RenameColumn(catalog, statement);
    case ObjectType::kAttribute:
      return RenameAttribute(catalog, statement);
    case ObjectType::kTableConstraint:
      return RenameTableConstraint(catalog, statement);
    case ObjectType::kDomainConstraint:
      return RenameDomainConstraint(catalog, statement);
    case ObjectType::kTrigger:
      return RenameTrigger(catalog, statement);
    case ObjectType::kPolicy:
      return RenamePolicy(catalog, statement);
    default:
      break;
  }
  const std::optional<ObjectKind> kind = KindOf(statement.object_type);
  return kind.has_value() ? ActionsOf(*kind).rename(catalog, statement)
                          : RefuseRename(catalog, statement);
}

}  // namespace helios::compute
