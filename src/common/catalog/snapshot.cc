#include "common/catalog/snapshot.h"

#include <algorithm>

#include "common/catalog/cast.h"
#include "common/catalog/collation.h"
#include "common/catalog/definition_places.h"
#include "common/catalog/derived_data.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/foreign_data.h"
#include "common/catalog/internal/system_tables.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/publication.h"
#include "common/catalog/routine.h"
#include "common/catalog/rule.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/subscription.h"
#include "common/catalog/text_search.h"
#include "common/catalog/trigger.h"
#include "common/catalog/user_operator.h"
#include "common/types/range_type.h"

namespace helios::catalog {

namespace {

// The object, if there is one of this kind.
template <typename T>
const T* As(const Object* object, ObjectKind kind) {
  return object == nullptr || object->kind() != kind ? nullptr : static_cast<const T*>(object);
}

std::string_view SignatureOf(const Object& object) {
  if (object.kind() == ObjectKind::kOperator) {
    return static_cast<const UserOperator&>(object).signature;
  }
  return static_cast<const Routine&>(object).signature;
}

// Of rules, text search, extensions and logical replication. Nothing for other objects.
std::vector<Oid> UsedByOthers(const Object& object) {
  if (const auto* rule = dynamic_cast<const Rule*>(&object)) return {kPgRewrite, rule->table};
  if (const auto* search = dynamic_cast<const SearchConfiguration*>(&object))
    return search->Dictionaries();
  if (const auto* extension = dynamic_cast<const Extension*>(&object)) return extension->required;
  if (object.kind() == ObjectKind::kPublication) return {kPgPublication};
  if (object.kind() == ObjectKind::kSubscription) return {kPgSubscription};
  if (object.kind() == ObjectKind::kPublishedTable) {
    const auto& entry = static_cast<const PublishedTable&>(object);
    return {entry.publication, entry.table};
  }
  if (object.kind() != ObjectKind::kPublishedSchema) return {};
  const auto& entry = static_cast<const PublishedSchema&>(object);
  return {entry.publication, entry.published};
}

// What UsersOf finds the object by; an OID may come more than once.
std::vector<Oid> UsedBy(const Object& object) {
  std::vector<Oid> used = UsedByForeignObject(object);
  const auto add_collation = [&used](Oid collation) {
    if (collation >= kFirstUserOid) used.push_back(collation);
  };
  const auto add_types = [&](const std::vector<Column>& columns) {
    for (const Column& column : columns) {
      if (column.type.valid() && !column.dropped && FindType(column.type.oid) == nullptr) {
        used.push_back(column.type.oid);
      }
      add_collation(column.collation);
      if (column.sequence != kInvalidOid) used.push_back(column.sequence);
    }
  };
  const auto add_constraints = [&used](const std::vector<Constraint>& constraints) {
    for (const Constraint& constraint : constraints) {
      for (const Oid oid : {constraint.oid, constraint.index, constraint.referenced_table}) {
        if (oid != kInvalidOid) used.push_back(oid);
      }
    }
  };
  if (object.kind() == ObjectKind::kTable) {
    const auto& table = static_cast<const Table&>(object);
    used = table.depends_on;
    if (table.foreign_server != kInvalidOid) used.push_back(table.foreign_server);
    if (table.partition_of != kInvalidOid) used.push_back(table.partition_of);
    std::ranges::copy_if(table.inherits, std::back_inserter(used),
                         [](Oid parent) { return parent != kInvalidOid; });
    add_types(table.columns);
    add_constraints(table.constraints);
    for (const Trigger& trigger : table.triggers) {
      used.push_back(trigger.oid);
      used.push_back(trigger.function);
      for (const Oid oid : {trigger.constraint, trigger.from_table}) {
        if (oid != kInvalidOid) used.push_back(oid);
      }
    }
    for (const Policy& policy : table.policies) used.push_back(policy.oid);
  } else if (object.kind() == ObjectKind::kIndex) {
    const auto& index = static_cast<const Index&>(object);
    used = {index.table};
    if (index.constraint != kInvalidOid) used.push_back(index.constraint);
    if (index.partition_of != kInvalidOid) used.push_back(index.partition_of);
    for (const IndexKey& key : index.keys) add_collation(key.collation);
  } else if (object.kind() == ObjectKind::kSequence) {
    const Oid table = static_cast<const Sequence&>(object).owned_by_table;
    if (table != kInvalidOid) used = {table};
  } else if (object.kind() == ObjectKind::kType) {
    const auto& type = static_cast<const UserType&>(object);
    if (type.base.oid != kInvalidOid) used = {type.base.oid};
    if (type.subtype_diff >= kFirstUserOid) used.push_back(type.subtype_diff);
    add_collation(type.collation);
    add_types(type.fields);
    add_constraints(type.checks);
  } else if (object.kind() == ObjectKind::kRoutine) {
    const auto& routine = static_cast<const Routine&>(object);
    used = routine.depends_on;
    const auto add_type = [&used](const SqlType& type) {
      if (FindType(type.oid) == nullptr) used.push_back(type.oid);
    };
    for (const RoutineArgument& argument : routine.arguments) add_type(argument.type);
    add_type(routine.result);
    if (routine.aggregate.has_value()) {
      for (const Oid state : {routine.aggregate->plain.state, routine.aggregate->moving.state}) {
        if (state != kInvalidOid) add_type({state});
      }
    }
  } else if (object.kind() == ObjectKind::kCast) {
    used = UsedByCast(static_cast<const Cast&>(object));
  } else if (object.kind() == ObjectKind::kCollation) {
    used = {kPgCollation};
  } else if (object.kind() == ObjectKind::kEventTrigger) {
    used = {kPgEventTrigger, static_cast<const EventTrigger&>(object).function};
  } else if (object.kind() == ObjectKind::kOperator) {
    used = UsedByOperator(static_cast<const UserOperator&>(object));
  } else if (object.kind() == ObjectKind::kStatistics) {
    used = {kPgStatisticExt, static_cast<const StatisticsObject&>(object).table};
  } else if (used.empty()) {
    used = UsedByOthers(object);
  }
  return used;
}

// What DefinedWith finds the object by; an OID may come more than once.
std::vector<Oid> NamedByDefinitions(const Object& object) {
  std::vector<Oid> named;
  ForEachDefinition(object, [&named](const DefinitionPlace&, const Definition& definition) {
    std::ranges::copy(definition.UsedObjects(), std::back_inserter(named));
  });
  return named;
}

}  // namespace

Snapshot::Name Snapshot::ByName::operator()(const std::shared_ptr<const Object>& object) const {
  return NameOf(*object);
}
Oid Snapshot::ByRelation::operator()(const std::shared_ptr<const UserType>& type) const {
  return type->relation;
}

const Object* Snapshot::Find(Oid oid) const {
  const auto found = objects_.find(oid);
  return found == objects_.end() ? nullptr : found->second.get();
}
const Role* Snapshot::FindRole(Oid oid) const { return As<Role>(Find(oid), ObjectKind::kRole); }
const Database* Snapshot::FindDatabase(Oid oid) const {
  return As<Database>(Find(oid), ObjectKind::kDatabase);
}
const Schema* Snapshot::FindSchema(Oid oid) const {
  return As<Schema>(Find(oid), ObjectKind::kSchema);
}
const Table* Snapshot::FindTable(Oid oid) const { return As<Table>(Find(oid), ObjectKind::kTable); }
const Index* Snapshot::FindIndex(Oid oid) const { return As<Index>(Find(oid), ObjectKind::kIndex); }
const Sequence* Snapshot::FindSequence(Oid oid) const {
  return As<Sequence>(Find(oid), ObjectKind::kSequence);
}
// The relation's OID in those of its row type and of arrays of it.
constexpr Oid kRelationOfRowType = ~(kRowTypeBase | kRowArrayTypeBase);

const UserType* Snapshot::FindUserType(Oid oid) const {
  if (oid >= kRowTypeBase && !HoldsRanges(oid)) {
    const Oid relation = oid & kRelationOfRowType;
    const auto row_type = row_types_.find(relation);
    return row_type == row_types_.end() ? internal::SystemTables().FindRowType(relation)
                                        : row_type->get();
  }
  const auto element = array_types_.find(oid);
  if (element != array_types_.end()) oid = element->second;
  return As<UserType>(Find(oid), ObjectKind::kType);
}
const SystemTable* Snapshot::FindSystemTable(Oid oid) const {
  return internal::SystemTables().Find(oid);
}

const Routine* Snapshot::FindRoutine(Oid oid) const {
  return As<Routine>(Find(oid), ObjectKind::kRoutine);
}

Snapshot::Name Snapshot::NameOf(const Object& object) {
  const ObjectKind kind = object.kind();
  if (kind == ObjectKind::kRule) return {kind, TableOf(object), object.name};
  switch (TraitsOf(kind).scope) {
    case NameScope::kRelations:
      return {ObjectKind::kTable, object.schema, object.name};
    case NameScope::kSchema:
      return {kind, object.schema, object.name};
    case NameScope::kSignature:
      return {kind, object.schema, SignatureOf(object)};
    case NameScope::kKind:
      break;
  }
  return {kind, kInvalidOid, object.name};
}
const Object* Snapshot::FindNamed(ObjectKind kind, Oid schema, std::string_view name) const {
  const auto found = names_.find({kind, schema, name});
  return found == names_.end() ? nullptr : found->get();
}
const Object* Snapshot::FindNamesake(const Object& object) const {
  const auto found = names_.find(NameOf(object));
  return found == names_.end() ? nullptr : found->get();
}
const Role* Snapshot::FindRole(std::string_view name) const {
  return static_cast<const Role*>(FindNamed(ObjectKind::kRole, kInvalidOid, name));
}
const Database* Snapshot::FindDatabase(std::string_view name) const {
  return static_cast<const Database*>(FindNamed(ObjectKind::kDatabase, kInvalidOid, name));
}
const Schema* Snapshot::FindSchema(std::string_view name) const {
  return static_cast<const Schema*>(FindNamed(ObjectKind::kSchema, kInvalidOid, name));
}
const Object* Snapshot::FindRelation(Oid schema, std::string_view name) const {
  return FindNamed(ObjectKind::kTable, schema, name);
}
const UserType* Snapshot::FindUserType(Oid schema, std::string_view name) const {
  if (const Object* type = FindNamed(ObjectKind::kType, schema, name)) {
    return static_cast<const UserType*>(type);
  }
  if (const SystemTable* system = FindSystemTable(schema, name))
    return FindUserType(RowTypeOf(system->oid));
  const Object* relation = FindRelation(schema, name);
  return relation == nullptr ? nullptr : FindUserType(RowTypeOf(relation->oid));
}
Oid Snapshot::FindTypeOid(Oid schema, std::string_view name) const {
  if (const UserType* type = FindUserType(schema, name)) return type->oid;
  if (!name.starts_with('_')) return kInvalidOid;
  const UserType* element = FindUserType(schema, name.substr(1));
  return element == nullptr ? kInvalidOid : element->array_oid;
}
const Extension* Snapshot::FindExtension(std::string_view name) const {
  return static_cast<const Extension*>(FindNamed(ObjectKind::kExtension, kInvalidOid, name));
}

std::vector<const Routine*> Snapshot::FindRoutines(Oid schema, std::string_view name) const {
  std::vector<const Routine*> routines;
  const std::string begin = std::string(name) + "(";
  for (auto at = names_.lower_bound({ObjectKind::kRoutine, schema, begin}); at != names_.end();
       ++at) {
    const auto& [kind, lies_in, signature] = NameOf(**at);
    if (kind != ObjectKind::kRoutine || lies_in != schema || !signature.starts_with(begin)) break;
    // Another name may go on behind a bracket of its own.
    if ((*at)->name == name) routines.push_back(static_cast<const Routine*>(at->get()));
  }
  return routines;
}

std::vector<const Object*> Snapshot::Schemas() const {
  std::vector<const Object*> schemas;
  for (auto at = names_.lower_bound({ObjectKind::kSchema, kInvalidOid, ""});
       at != names_.end() && (*at)->kind() == ObjectKind::kSchema; ++at) {
    schemas.push_back(at->get());
  }
  std::ranges::sort(schemas, {}, &Object::oid);
  return schemas;
}

std::vector<const Object*> Snapshot::Named(std::string_view name) const {
  std::vector<const Object*> objects;
  for (const Object* const schema : Schemas()) {
    for (const ObjectKind kind : {ObjectKind::kTable, ObjectKind::kType}) {
      if (const Object* found = FindNamed(kind, schema->oid, name)) objects.push_back(found);
    }
  }
  std::ranges::sort(objects, {}, &Object::oid);
  return objects;
}

std::vector<const Object*> Snapshot::ObjectsIn(Oid schema) const {
  std::vector<const Object*> objects;
  for (const KindTraits& traits : kObjectKinds) {
    if (traits.scope == NameScope::kKind) continue;
    const ObjectKind kind = traits.kind;
    for (auto at = names_.lower_bound({kind, schema, ""}); at != names_.end(); ++at) {
      const Name name = NameOf(**at);
      if (std::get<0>(name) != kind || std::get<1>(name) != schema) break;
      objects.push_back(at->get());
    }
  }
  for (const auto& [name, oid] : extensions_) {
    const Object* extension = Find(oid);
    if (extension->schema == schema) objects.push_back(extension);
  }
  std::ranges::sort(objects, {}, &Object::oid);
  return objects;
}

std::vector<const Object*> Snapshot::UsersOf(Oid oid) const {
  std::vector<const Object*> objects;
  for (auto at = users_.lower_bound({oid, 0}); at != users_.end() && at->first == oid; ++at) {
    objects.push_back(Find(at->second));
  }
  return objects;
}

std::vector<const Object*> Snapshot::DefinedWith(Oid oid) const {
  std::vector<const Object*> objects;
  for (auto at = defined_with_.lower_bound({oid, 0}); at != defined_with_.end() && at->first == oid;
       ++at) {
    objects.push_back(Find(at->second));
  }
  return objects;
}

const SystemTable* Snapshot::FindSystemTable(Oid schema, std::string_view name) const {
  return internal::SystemTables().Find(schema, name);
}
std::span<const SystemTable* const> Snapshot::system_tables() const {
  return internal::SystemTables().all();
}

namespace {
std::shared_ptr<const UserType> RowTypeFor(const Table& table) {
  auto type = std::make_shared<UserType>();
  type->oid = RowTypeOf(table.oid);
  type->array_oid = kRowArrayTypeBase | table.oid;
  type->name = table.name;
  type->schema = table.schema;
  type->owner = table.owner;
  type->type_kind = UserType::TypeKind::kComposite;
  type->relation = table.oid;
  for (const Column& column : table.columns) {
    if (!column.dropped) type->fields.push_back(column);
  }
  return type;
}

// Goes with the snapshot, as the part of its shared pointers that deletes it.
struct SnapshotOwner {
  DerivedData derived;
  void operator()(const Snapshot* snapshot) const { delete snapshot; }
};

std::shared_ptr<Snapshot> MakeSnapshot(const Snapshot& base) {
  return {new Snapshot(base), SnapshotOwner()};
}
}  // namespace

DerivedData* DerivedOf(const std::shared_ptr<const Snapshot>& snapshot) {
  auto* owner = std::get_deleter<SnapshotOwner>(snapshot);
  return owner == nullptr ? nullptr : &owner->derived;
}

Editor::Editor(std::shared_ptr<const Snapshot> base) : next_(MakeSnapshot(*base)) {}

void Editor::Put(std::shared_ptr<const Object> object) {
  // The old names go first: an edit may rename the object or move it to another schema.
  Remove(object->oid);
  const Oid oid = object->oid;
  if (object->kind() == ObjectKind::kExtension) next_->extensions_[object->name] = oid;
  if (object->kind() == ObjectKind::kTable) {
    next_->row_types_.Put(RowTypeFor(static_cast<const Table&>(*object)));
  }
  if (object->kind() == ObjectKind::kType) {
    const Oid array = static_cast<const UserType&>(*object).array_oid;
    if (array != kInvalidOid) next_->array_types_.Put({array, oid});
  }
  for (const Oid used : UsedBy(*object)) next_->users_.Put({used, oid});
  for (const Oid named : NamedByDefinitions(*object)) next_->defined_with_.Put({named, oid});
  next_->names_.Put(object);
  next_->objects_.Put({oid, std::move(object)});
}

void Editor::Remove(Oid oid) {
  const auto found = next_->objects_.find(oid);
  if (found == next_->objects_.end()) return;
  const std::shared_ptr<const Object> object = found->second;
  // Another object may have taken the name already.
  const auto named = next_->names_.find(Snapshot::NameOf(*object));
  if (named != next_->names_.end() && *named == object) {
    next_->names_.Erase(Snapshot::NameOf(*object));
    if (object->kind() == ObjectKind::kExtension) next_->extensions_.erase(object->name);
  }
  if (object->kind() == ObjectKind::kTable) next_->row_types_.Erase(oid);
  if (object->kind() == ObjectKind::kType) {
    next_->array_types_.Erase(static_cast<const UserType&>(*object).array_oid);
  }
  for (const Oid used : UsedBy(*object)) next_->users_.Erase({used, oid});
  for (const Oid named : NamedByDefinitions(*object)) next_->defined_with_.Erase({named, oid});
  next_->objects_.Erase(oid);
}

std::shared_ptr<const Snapshot> Editor::Finish(uint64_t version) {
  next_->version_ = version;
  std::shared_ptr<const Snapshot> finished = next_;
  next_ = MakeSnapshot(*finished);
  return finished;
}

std::shared_ptr<const Snapshot> EmptySnapshot(Oid database) {
  return std::make_shared<Snapshot>(database);
}

}  // namespace helios::catalog
