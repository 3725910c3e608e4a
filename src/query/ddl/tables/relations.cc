#include "query/ddl/tables/relations.h"

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"

namespace helios::compute {

namespace ast = sql::ast;
using ast::ObjectType;
using catalog::ObjectKind;

ast::RelationName RelationOf(const ast::NameList& names, size_t skip) {
  ast::RelationName relation;
  const size_t count = names.size() - skip;
  relation.name = names[count - 1];
  if (count > 1) relation.schema = names[count - 2];
  if (count > 2) relation.catalog = names[count - 3];
  return relation;
}

Result<const catalog::Object*> FindRenamed(SessionCatalog& catalog,
                                           const ast::RenameStatement& statement, ObjectType type) {
  HELIOS_TRY(const catalog::Object* object,
             FindRelation(catalog, statement.relation, statement.if_exists));
  if (object == nullptr) return object;
  const std::string word = AsciiLower(WordOf(type));
  // ALTER TABLE takes every relation, and so does ALTER INDEX where it gives a new name.
  const bool takes_all = type == ObjectType::kTable || type == ObjectType::kIndex;
  if (IsRelation(type) && !takes_all && KindName(*object) != word) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not {}", object->name, WithArticle(word));
  }
  HELIOS_TRY(RequireOwner(catalog, *object));
  return object;
}

const catalog::Column* FindWrittenColumn(SessionCatalog& catalog, const catalog::Table& table,
                                         std::string_view name) {
  if (const catalog::Column* exact = table.FindColumn(name)) return exact;
  const sql::binder::Rules& rules = catalog.state().rules();
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    if (rules.SameName(sql::binder::NameKind::kColumn, name, column.name)) return &column;
  }
  return nullptr;
}

Status LockRenamed(SessionCatalog& catalog, const catalog::Object& relation) {
  if (relation.kind() == ObjectKind::kSequence) return Status::Ok();
  const Oid table = relation.kind() == ObjectKind::kIndex
                        ? static_cast<const catalog::Index&>(relation).table
                        : relation.oid;
  // Readers and writers know an index by its OID.
  return catalog.LockRelation(table,
                              table == relation.oid ? hidb::TableLockMode::kAccessExclusive
                                                    : hidb::TableLockMode::kShareUpdateExclusive,
                              relation.name);
}

namespace {

Result<const catalog::Object*> FindOfType(SessionCatalog& catalog, ObjectType type,
                                          const ast::ObjectName& name) {
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, RelationOf(name.names)));
  const std::string word = AsciiLower(WordOf(type));
  if (KindName(*object) == word) return object;
  return Error(ErrorCode::kWrongObjectType)
      .Message("\"{}\" is not {}", object->name, WithArticle(word));
}

// --- DROP

Status WrongDrop(const catalog::Object& object, std::string_view word) {
  const std::string actual = KindName(object);
  return Error(ErrorCode::kWrongObjectType)
      .Message("\"{}\" is not {}", object.name, WithArticle(word))
      .Hint("Use DROP {} to remove {}.", AsciiUpper(actual), WithArticle(actual));
}

// An index may go only with the index above it, or with its constraint.
Status RequireOnItsOwn(const catalog::Snapshot& snapshot, const catalog::Index& index) {
  if (const catalog::Index* above = snapshot.FindIndex(index.partition_of)) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop index {} because index {} requires it", index.name, above->name)
        .Hint("You can drop index {} instead.", above->name);
  }
  if (index.constraint == kInvalidOid) return Status::Ok();
  const catalog::Table* table = snapshot.FindTable(index.table);
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop index {} because constraint {} on table {} requires it", index.name,
               index.name, table->name)
      .Hint("You can drop constraint {} on table {} instead.", index.name, table->name);
}

Result<const catalog::Object*> FindDroppedRelation(SessionCatalog& catalog,
                                                   const ast::DropStatement& statement,
                                                   const ast::ObjectName& name) {
  ast::RelationName relation = RelationOf(name.names);
  relation.location = -1;
  const std::string word = AsciiLower(WordOf(statement.object_type));
  HELIOS_TRY(const catalog::Object* object, LookUpRelation(catalog, relation));
  if (object == nullptr) {
    if (statement.if_exists) return SkipMissing(catalog, word, relation.name);
    const catalog::ObjectKind kind = *KindOf(statement.object_type);
    const ErrorReason reason = kind == catalog::ObjectKind::kIndex ? ErrorReason::kUnknownIndex
                               : kind == catalog::ObjectKind::kSequence
                                   ? ErrorReason::kNoSequenceToDrop
                                   : ErrorReason::kNothingToDrop;
    return Error(catalog::TraitsOf(kind).missing, reason)
        .Message("{1} \"{0}\" does not exist",
                 relation.schema.empty() ? relation.name : relation.schema + "." + relation.name,
                 word);
  }
  if (KindName(*object) != word) return WrongDrop(*object, word);
  if (object->kind() == ObjectKind::kIndex) {
    HELIOS_TRY(RequireOnItsOwn(*catalog.Current(), static_cast<const catalog::Index&>(*object)));
  }
  return object;
}

// --- RENAME

// The index that a constraint made has the constraint's name.
void RenameConstraintOf(DdlEditor& editor, const catalog::Index& index, const std::string& name) {
  if (index.constraint == kInvalidOid) return;
  auto table = editor.Copy<catalog::Table>(index.table);
  for (catalog::Constraint& constraint : table->constraints) {
    if (constraint.oid == index.constraint) constraint.name = name;
  }
  editor.Put(std::move(table));
}

Status RenameRelation(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Object* object, FindRenamed(catalog, statement, statement.object_type));
  if (object == nullptr) return Status::Ok();
  HELIOS_TRY(RequireCreate(catalog, object->schema));
  HELIOS_TRY(LockRenamed(catalog, *object));
  DdlEditor editor(catalog);
  HELIOS_TRY(RequireFreeName(editor.current(), object->schema, statement.new_name));
  if (object->kind() == ObjectKind::kTable) {
    HELIOS_TRY(RequireFreeTableName(editor.current(), object->schema, statement.new_name));
  }
  std::shared_ptr<catalog::Object> copy = editor.CopyObject(object->oid);
  if (copy->kind() == ObjectKind::kIndex) static_cast<catalog::Index&>(*copy).local_name.clear();
  copy->name = statement.new_name;
  editor.Put(copy);
  if (copy->kind() == ObjectKind::kIndex) {
    RenameConstraintOf(editor, static_cast<const catalog::Index&>(*copy), statement.new_name);
  }
  editor.Save();
  return Status::Ok();
}

// --- the rest

Status RequireFreeRelation(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                           const catalog::Object& object) {
  if (snapshot.FindRelation(schema.oid, object.name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateTable)
      .Message("relation \"{}\" already exists in schema \"{}\"", object.name, schema.name);
}

std::string DescribeRelation(SessionCatalog& catalog, const catalog::Object& object) {
  const auto name = catalog.Lookup().NameOf(type_oid::kRegclass, object.oid);
  return KindName(object) + " " + name.value_or(QuoteIdentifier(object.name));
}

ObjectIdentity IdentifyObjectAsRelation(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                        const catalog::Object& object) {
  return IdentifyRelation(catalog, snapshot, object.oid);
}

using FindDependentsOf = decltype(KindActions::find_dependents);

constexpr KindActions RowOf(ObjectKind kind, FindDependentsOf find_dependents) {
  return {.kind = kind,
          .find = FindOfType,
          .find_dropped = FindDroppedRelation,
          .rename = RenameRelation,
          .require_free = RequireFreeRelation,
          .require_comment_right = RequireOwner,
          .describe = DescribeRelation,
          .identify = IdentifyObjectAsRelation,
          .find_dependents = find_dependents};
}

}  // namespace

constinit const KindActions kTableActions = RowOf(ObjectKind::kTable, FindDependentsOfTable);
constinit const KindActions kIndexActions = RowOf(ObjectKind::kIndex, FindDependentsOfIndex);
constinit const KindActions kSequenceActions =
    RowOf(ObjectKind::kSequence, FindDependentsOfSequence);

}  // namespace helios::compute
