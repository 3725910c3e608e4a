#include "query/ddl/ddl_editor.h"

#include <algorithm>
#include <utility>

#include "common/base/error_reasons.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/routine.h"
#include "query/session/access/name_resolution.h"
#include "query/session/catalog_store.h"
#include "query/session/session_catalog.h"
#include "query/sql/definition/follow_changes.h"
#include "query/sql/stored/dialect_marks.h"

namespace helios::compute {

namespace {

// Cuts the longer of the two until the whole fits, not inside a UTF-8 sequence.
std::string MakeName(std::string name1, std::string name2, std::string_view label) {
  const auto total = [&] {
    return name1.size() + (name2.empty() ? 0 : name2.size() + 1) +
           (label.empty() ? 0 : label.size() + 1);
  };
  const auto cut = [](std::string* name) {
    do {
      name->pop_back();
    } while (!name->empty() && (static_cast<unsigned char>(name->back()) & 0xc0) == 0x80);
  };
  while (total() > kNameBytesMax) cut(name1.size() > name2.size() ? &name1 : &name2);
  std::string name = name1;
  if (!name2.empty()) name += "_" + name2;
  if (!label.empty()) name += "_" + std::string(label);
  return name;
}

}  // namespace

std::shared_ptr<catalog::Object> DdlEditor::CopyObject(Oid oid) const {
  const catalog::Object* found = editor_.current().Find(oid);
  HELIOS_CHECK(found != nullptr);
  return catalog::CopyOf(*found);
}

void DdlEditor::Save() {
  CatalogStore& store = catalog_.state().core().catalog;
  for (const Oid oid : put_) {
    const sql::ChangedObjects converted = sql::WithMarksAsFields(current(), oid);
    if (!converted.empty()) replaced_.push_back(editor_.Finish(store.NextPrivateVersion()));
    for (const auto& part : converted) editor_.Put(part);
  }
  std::shared_ptr<const catalog::Snapshot> next = editor_.Finish(store.NextPrivateVersion());
  const sql::ChangedObjects followers = sql::FollowChanges(saved_, next, std::exchange(put_, {}));
  for (const auto& object : followers) editor_.Put(object);
  if (!followers.empty()) {
    replaced_.push_back(std::exchange(next, editor_.Finish(store.NextPrivateVersion())));
  }
  saved_ = next;
  catalog_.Set(base_, std::move(next));
}

std::string ChooseName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name1,
                       std::string_view name2, std::string_view label,
                       const std::vector<std::string>& taken) {
  for (int number = 0;; ++number) {
    const std::string numbered =
        number == 0 ? std::string(label) : fmt::format("{}{}", label, number);
    std::string name = MakeName(std::string(name1), std::string(name2), numbered);
    if (snapshot.FindRelation(schema, name) == nullptr &&
        std::find(taken.begin(), taken.end(), name) == taken.end()) {
      return name;
    }
  }
}

std::string ChooseConstraintName(const catalog::Snapshot& snapshot, const catalog::Table& table,
                                 std::string_view about, std::string_view label) {
  // A name is cut where it is too long, but both parts keep more than this.
  constexpr size_t kKeptBytes = 20;
  const std::string_view beginning = std::string_view(table.name).substr(0, kKeptBytes);
  std::vector<std::string> taken;
  const auto note = [&](const catalog::Table& one) {
    for (const catalog::Constraint& constraint : one.constraints) {
      if (constraint.name.starts_with(beginning)) taken.push_back(constraint.name);
    }
  };
  note(table);
  for (const catalog::Object* object : snapshot.ObjectsIn(table.schema)) {
    if (object->kind() != catalog::ObjectKind::kTable || object->oid == table.oid) continue;
    note(static_cast<const catalog::Table&>(*object));
  }
  return ChooseName(snapshot, kInvalidOid, table.name, about, label, taken);
}

std::vector<const catalog::Sequence*> OwnedSequences(const catalog::Snapshot& snapshot, Oid table) {
  std::vector<const catalog::Sequence*> sequences;
  for (const catalog::Object* object : snapshot.UsersOf(table)) {
    if (object->kind() == catalog::ObjectKind::kSequence) {
      sequences.push_back(static_cast<const catalog::Sequence*>(object));
    }
  }
  return sequences;
}

const catalog::Sequence* OwnedSequence(const catalog::Snapshot& snapshot, Oid table,
                                       int16_t column) {
  for (const catalog::Sequence* sequence : OwnedSequences(snapshot, table)) {
    if (sequence->owned_by_column == column) return sequence;
  }
  return nullptr;
}

Oid BaseTypeOf(SessionCatalog& catalog, Oid type) {
  const TypeLookup::UserType* user = catalog.Lookup().FindUserType(type);
  while (user != nullptr && user->kind == TypeLookup::UserKind::kDomain) {
    type = user->base.oid;
    user = catalog.Lookup().FindUserType(type);
  }
  return type;
}

bool IsSystemColumnName(std::string_view name) {
  return name == "tableoid" || name == "ctid" || name == "xmin" || name == "xmax" ||
         name == "cmin" || name == "cmax";
}

Status RequireFreeName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name) {
  if (snapshot.FindRelation(schema, name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation)
      .Message("relation \"{}\" already exists", name);
}

Status RequireFreeTableName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name) {
  HELIOS_TRY(RequireFreeName(snapshot, schema, name));
  const catalog::UserType* type = snapshot.FindUserType(schema, name);
  if (type == nullptr) return Status::Ok();
  if (type->type_kind == catalog::UserType::TypeKind::kComposite) {  // A kind of relation.
    return Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation)
        .Message("relation \"{}\" already exists", name);
  }
  return Error(ErrorCode::kDuplicateObject)
      .Message("type \"{}\" already exists", name)
      .Hint(
          "A relation has an associated type of the same name, so you must use a name that doesn't "
          "conflict with any existing type.");
}

Status RequireFreeTypeName(const catalog::Snapshot& snapshot, Oid schema, std::string_view name) {
  if (snapshot.FindUserType(schema, name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject).Message("type \"{}\" already exists", name);
}

Status LockTypeName(SessionCatalog& catalog, const sql::ast::NameList& names) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, names));
  HELIOS_TRY(RequireOpenSchema(catalog, schema));
  return catalog.LockName(schema, names.back());
}

Result<std::shared_ptr<catalog::UserType>> NewUserType(SessionCatalog& catalog,
                                                       const DdlEditor& editor,
                                                       const sql::ast::NameList& names,
                                                       catalog::UserType::TypeKind kind) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, names));
  const catalog::Snapshot& snapshot = editor.current();
  HELIOS_TRY(RequireFreeTypeName(snapshot, schema, names.back()));
  auto type = std::make_shared<catalog::UserType>();
  HELIOS_TRY(type->oid, catalog.NewOid());
  HELIOS_TRY(type->array_oid, catalog.NewOid());
  type->type_kind = kind;
  type->name = names.back();
  type->schema = schema;
  HELIOS_TRY(type->owner, OwnerOfNewIn(catalog, schema));
  ApplyDefaultPrivileges(catalog, type.get());
  return type;
}

}  // namespace helios::compute
