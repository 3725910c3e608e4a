#include "query/sql/binder/internal/stored_names.h"

#include <algorithm>

#include "common/catalog/routine.h"

namespace helios::sql::binder {

namespace {

// Looks for what is written among stored names.
class NameSearch {
 public:
  NameSearch(const Rules& rules, NameKind kind, const std::string& written)
      : rules_(rules), kind_(kind), written_(written) {}

  void Try(const std::string& stored) {
    if (rules_.SameName(kind_, written_, stored)) found_.push_back(&stored);
  }
  bool has_found() const { return !found_.empty(); }

  Result<std::string> Choose(int location) const {
    const auto is_exact = [&](const std::string* stored) { return *stored == written_; };
    if (found_.empty() || std::ranges::any_of(found_, is_exact)) return written_;
    if (found_.size() == 1) return *found_[0];
    return Error(ErrorCode::kAmbiguousAlias)
        .Message("name \"{}\" is ambiguous", written_)
        .Detail("It could mean \"{}\" or \"{}\".", *found_[0], *found_[1])
        .Position(PositionOf(location));
  }

 private:
  const Rules& rules_;
  const NameKind kind_;
  const std::string& written_;
  std::vector<const std::string*> found_;
};

Result<std::string> StoredSchemaName(const BindContext& context, const std::string& written,
                                     int location) {
  if (written.empty() || context.lookup().SchemaNamed(written) != nullptr) return written;
  static const std::string kOfServer[] = {"pg_catalog", "information_schema"};
  NameSearch search(context.rules(), NameKind::kSchema, written);
  for (const auto& [oid, object] : context.snapshot().objects()) {
    const bool is_schema = object->kind() == catalog::ObjectKind::kSchema;
    if (is_schema && std::ranges::find(kOfServer, object->name) == std::end(kOfServer)) {
      search.Try(object->name);
    }
  }
  for (const std::string& name : kOfServer) search.Try(name);
  return search.Choose(location);
}

void TryRelations(const catalog::Snapshot& snapshot, Oid schema, NameSearch* search) {
  for (const catalog::Object* object : snapshot.ObjectsIn(schema)) {
    const bool is_relation = object->kind() == catalog::ObjectKind::kTable ||
                             object->kind() == catalog::ObjectKind::kSequence ||
                             object->kind() == catalog::ObjectKind::kIndex;
    if (is_relation) search->Try(object->name);
  }
  for (const catalog::SystemTable* table : snapshot.system_tables()) {
    if (table->schema == schema) search->Try(table->name);
  }
}

// Where a relation of this name is looked for.
std::vector<Oid> SchemasOf(const BindContext& context, const std::string& schema) {
  if (schema == "pg_catalog") return {catalog::kPgCatalogSchema};
  if (schema == "information_schema") return {catalog::kInformationSchema};
  if (!schema.empty()) {
    const catalog::Schema* named = context.lookup().SchemaNamed(schema);
    return named == nullptr ? std::vector<Oid>() : std::vector<Oid>{named->oid};
  }
  std::vector<Oid> schemas = context.lookup().search_path();
  schemas.push_back(catalog::kPgCatalogSchema);
  return schemas;
}

}  // namespace

Result<ast::RelationName> StoredName(const BindContext& context, const ast::RelationName& written) {
  const catalog::Snapshot& snapshot = context.snapshot();
  ast::RelationName stored = written;
  HELIOS_TRY(stored.schema, StoredSchemaName(context, written.schema, written.location));
  for (const Oid schema : SchemasOf(context, stored.schema)) {
    if (snapshot.FindRelation(schema, written.name) != nullptr) return stored;
    NameSearch search(context.rules(), NameKind::kRelation, written.name);
    TryRelations(snapshot, schema, &search);
    if (!search.has_found()) continue;
    HELIOS_TRY(stored.name, search.Choose(written.location));
    return stored;
  }
  return stored;
}

std::vector<RoutinePtr> RoutinesWritten(BindContext& context, const ast::NameList& name) {
  std::vector<RoutinePtr> routines = RoutinesNamed(name, context.planner());
  if (!routines.empty() || !context.rules().has_variants()) return routines;
  const std::string written_schema = name.size() < 2 ? "" : name[name.size() - 2];
  const Result<std::string> schema = StoredSchemaName(context, written_schema, -1);
  if (!schema.ok()) return routines;
  for (const Oid oid : SchemasOf(context, *schema)) {
    // Those of the session's temporary schema are called by that name only.
    if (schema->empty() && catalog::IsTemporarySchema(context.snapshot(), oid)) continue;
    for (const catalog::Object* object : context.snapshot().ObjectsIn(oid)) {
      if (object->kind() != catalog::ObjectKind::kRoutine ||
          !context.SameName(NameKind::kRoutine, name.back(), object->name)) {
        continue;
      }
      routines.push_back(
          FunctionOf(static_cast<const catalog::Routine&>(*object), context.planner().snapshot));
    }
  }
  return routines;
}

}  // namespace helios::sql::binder
