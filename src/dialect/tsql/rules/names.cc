#include "dialect/tsql/rules/names.h"

#include "common/base/ascii.h"
#include "common/catalog/routine.h"
#include "common/types/text.h"

namespace helios::sql::dialect::tsql {

namespace {

const catalog::Object* FindInSchema(const catalog::Snapshot& snapshot, Oid schema,
                                    std::string_view name) {
  using enum catalog::ObjectKind;
  const catalog::Object* const relation = snapshot.FindRelation(schema, name);
  if (relation != nullptr && relation->kind() != kIndex) return relation;
  const std::vector<const catalog::Routine*> routines = snapshot.FindRoutines(schema, name);
  if (!routines.empty()) return routines.front();
  for (const catalog::Object* const object : snapshot.ObjectsIn(schema)) {
    const catalog::ObjectKind kind = object->kind();
    if ((kind == kTable || kind == kSequence || kind == kRoutine) &&
        IsSameName(name, object->name)) {
      return object;
    }
  }
  return nullptr;
}

}  // namespace

bool IsSameName(std::string_view written, std::string_view stored) {
  return EqualsIgnoringCase(stored.size() > kNameBytesMax ? written : TruncateName(written),
                            stored);
}

const catalog::Object* FindWrittenContainer(catalog::ObjectKind kind, std::string_view name,
                                            const catalog::Snapshot& snapshot) {
  if (const catalog::Object* const exact = snapshot.FindNamed(kind, kInvalidOid, name))
    return exact;
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() == kind && IsSameName(name, object->name)) return object.get();
  }
  return nullptr;
}

const catalog::Object* FindWrittenObject(const ast::RelationName& name,
                                         const catalog::CatalogTypeLookup& lookup) {
  const catalog::Snapshot& snapshot = lookup.snapshot();
  const bool is_temporary = name.name.find_first_of("#@") == 0;
  if (!name.schema.empty() && !is_temporary) {
    const catalog::Object* schema = lookup.SchemaNamed(name.schema);
    if (schema == nullptr) {
      schema = FindWrittenContainer(catalog::ObjectKind::kSchema, name.schema, snapshot);
    }
    return schema == nullptr ? nullptr : FindInSchema(snapshot, schema->oid, name.name);
  }
  for (const Oid schema : lookup.search_path()) {
    if (is_temporary && !catalog::IsTemporarySchema(snapshot, schema)) continue;
    if (const catalog::Object* const found = FindInSchema(snapshot, schema, name.name))
      return found;
  }
  return nullptr;
}

}  // namespace helios::sql::dialect::tsql
