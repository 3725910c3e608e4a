#include "query/ddl/objects/dependents.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>

#include "common/catalog/cast.h"
#include "common/catalog/definition_places.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/routine.h"
#include "common/catalog/trigger.h"
#include "common/catalog/user_operator.h"
#include "common/catalog/user_ranges.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/tables/exclusion.h"
#include "query/session/session_catalog.h"
#include "query/sql/inverted_index.h"
#include "query/sql/plan/walk.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

// Views and routines, by their own lists: those have the functions behind casts and operators too,
// and what a definition of an earlier release names that no longer binds.
void FindViewDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid oid,
                        std::vector<Dependent>* dependents) {
  for (const catalog::Object* object : snapshot.UsersOf(oid)) {
    const catalog::Table* const table = snapshot.FindTable(object->oid);
    const catalog::Routine* const routine = snapshot.FindRoutine(object->oid);
    const bool is_view = table != nullptr && !table->view_sql.empty();
    if (object->oid == oid || (!is_view && routine == nullptr)) continue;
    if (std::ranges::count(is_view ? table->depends_on : routine->depends_on, oid) == 0) continue;
    dependents->push_back({object->oid, "", 0, false, DescribeObject(catalog, *object)});
  }
}

void FindChildTables(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     const catalog::Table& table, std::vector<Dependent>* dependents) {
  for (const catalog::Table* child : catalog::ChildrenOf(snapshot, table)) {
    dependents->push_back({child->oid, "", 0, false, DescribeObject(catalog, *child)});
  }
}

// Foreign keys to `parent`, of other tables alone; or those that need the index, its own too.
void FindForeignKeys(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     const catalog::Table& parent, const catalog::Index* index,
                     std::vector<Dependent>* dependents) {
  for (const Oid child_oid : parent.referenced_by) {
    const catalog::Table* child = snapshot.FindTable(child_oid);
    if (child == nullptr || (child == &parent && index == nullptr)) continue;
    for (const catalog::Constraint& constraint : child->constraints) {
      if (constraint.kind != catalog::ConstraintKind::kForeignKey ||
          constraint.referenced_table != parent.oid ||
          (index != nullptr && constraint.index != index->oid)) {
        continue;
      }
      dependents->push_back(
          {child_oid, constraint.name, 0, false,
           fmt::format("constraint {} on {}", constraint.name, DescribeObject(catalog, *child))});
    }
  }
}

// `is_use` tells whether a type is one of those whose uses are wanted, or an array of one.
template <typename IsUse>
void FindTypeUses(SessionCatalog& catalog, const catalog::Object& object, IsUse is_use,
                  std::vector<Dependent>* dependents) {
  if (object.kind() == ObjectKind::kTable) {
    const auto& table = static_cast<const catalog::Table&>(object);
    if (table.table_kind == catalog::TableKind::kView) return;  // By depends_on.
    for (const catalog::Column& column : table.columns) {
      if (column.dropped || !is_use(column.type)) continue;
      dependents->push_back({table.oid, "", column.number, false,
                             fmt::format("column {} of {}", QuoteIdentifier(column.name),
                                         DescribeObject(catalog, table))});
    }
  } else if (object.kind() == ObjectKind::kType) {
    const auto& other = static_cast<const catalog::UserType&>(object);
    if (!is_use(SqlType{other.oid}) &&
        (is_use(other.base) ||
         std::any_of(other.fields.begin(), other.fields.end(),
                     [&](const catalog::Column& field) { return is_use(field.type); }))) {
      dependents->push_back({other.oid, "", 0, false, DescribeObject(catalog, other)});
    }
  } else if (object.kind() == ObjectKind::kRoutine) {
    const auto& routine = static_cast<const catalog::Routine&>(object);
    // Constructors go with their range type.
    if (routine.language == catalog::kInternalLanguage) return;
    const bool uses =
        is_use(routine.result) ||
        (routine.aggregate.has_value() && (is_use(SqlType{routine.aggregate->plain.state}) ||
                                           is_use(SqlType{routine.aggregate->moving.state}))) ||
        std::ranges::any_of(routine.arguments, is_use, &catalog::RoutineArgument::type);
    if (uses) dependents->push_back({routine.oid, "", 0, false, DescribeObject(catalog, routine)});
  } else if (object.kind() == ObjectKind::kCast) {
    const auto& cast = static_cast<const catalog::Cast&>(object);
    if (!is_use(SqlType{cast.source}) && !is_use(SqlType{cast.target})) return;
    dependents->push_back({cast.oid, "", 0, false, DescribeObject(catalog, cast)});
  } else if (object.kind() == ObjectKind::kOperator) {
    const auto& op = static_cast<const catalog::UserOperator&>(object);
    if (!is_use(SqlType{op.left}) && !is_use(SqlType{op.right}) && !is_use(SqlType{op.result}))
      return;
    dependents->push_back({op.oid, "", 0, false, DescribeObject(catalog, op)});
  }
}

void FindUsesOfType(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                    const catalog::UserType& type, std::vector<Dependent>* dependents) {
  const auto is_use = [&type](const SqlType& used) {
    return used.oid == type.oid || used.oid == type.array_oid;
  };
  std::vector<const catalog::Object*> users = snapshot.UsersOf(type.oid);
  const std::vector<const catalog::Object*> of_arrays = snapshot.UsersOf(type.array_oid);
  users.insert(users.end(), of_arrays.begin(), of_arrays.end());
  std::ranges::sort(users, {}, &catalog::Object::oid);
  const auto repeated = std::ranges::unique(users);
  users.erase(repeated.begin(), repeated.end());
  for (const catalog::Object* user : users) FindTypeUses(catalog, *user, is_use, dependents);
}

// Indexes with an operator class of the extension.
void FindOpclassUses(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     const catalog::Object& extension, std::vector<Dependent>* dependents) {
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != ObjectKind::kIndex) continue;
    const auto& index = static_cast<const catalog::Index&>(*object);
    const bool uses = catalog::MethodOf(index).kind == catalog::IndexKind::kInverted &&
                      std::ranges::any_of(index.keys, [&](const auto& key) {
                        const Oid type = sql::plan::WithoutDomains(key.type, catalog.Lookup()).oid;
                        const sql::EntryOpclass* const opclass = sql::FindEntryOpclass(
                            index.method, key.opclass, type, &catalog.Lookup());
                        return opclass != nullptr && opclass->extension == extension.name;
                      });
    if (uses) dependents->push_back({oid, "", 0, false, DescribeObject(catalog, index)});
  }
}

void FindUsesOfExtensionTypes(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& extension,
                              std::vector<Dependent>* dependents) {
  const auto is_use = [&extension](const SqlType& used) {
    const TypeInfo* known = FindType(used.oid);
    return known != nullptr && known->extension == extension.name;
  };
  for (const auto& [oid, object] : snapshot.objects()) {
    FindTypeUses(catalog, *object, is_use, dependents);
  }
}

// An index, or the constraint that it is of: neither stays without the other.
Dependent DependentIndex(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                         const catalog::Index& index) {
  const catalog::Table* const table = snapshot.FindTable(index.table);
  if (table != nullptr && index.constraint != kInvalidOid) {
    for (const catalog::Constraint& constraint : table->constraints) {
      if (constraint.oid != index.constraint) continue;
      return {table->oid, constraint.name, 0, false,
              fmt::format("constraint {} on {}", constraint.name, DescribeObject(catalog, *table))};
    }
  }
  return {index.oid, "", 0, false, DescribeObject(catalog, index)};
}

// What USING gist needs btree_gist for.
void FindUsesOfBtreeGist(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                         std::vector<Dependent>* dependents) {
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != ObjectKind::kIndex) continue;
    const auto& index = static_cast<const catalog::Index&>(*object);
    const bool uses =
        !catalog::MethodOf(index).class_extension.empty() && !index.has_cells &&
        std::ranges::any_of(index.keys, [&](const auto& key) {
          return !HasOwnGistClass(sql::plan::WithoutDomains(key.type, catalog.Lookup()).oid);
        });
    if (uses) dependents->push_back(DependentIndex(catalog, snapshot, index));
  }
}

// The columns that count with the sequence, as identity or serial.
void FindSequenceUses(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid sequence,
                      std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(sequence)) {
    const catalog::Table* const table = snapshot.FindTable(user->oid);
    if (table == nullptr) continue;
    for (const catalog::Column& column : table->columns) {
      if (column.dropped || column.sequence != sequence) continue;
      dependents->push_back(
          {table->oid, "", column.number, true,
           fmt::format("default value for column {} of {}", QuoteIdentifier(column.name),
                       DescribeObject(catalog, *table))});
    }
  }
}

// What goes when the definition at this place cannot stay.
Dependent DependentAt(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                      const catalog::Object& object, const catalog::DefinitionPlace& place) {
  using enum catalog::DefinitionPlace::Kind;
  const std::string name(place.name);
  const std::string owner = DescribeObject(catalog, object);
  const Oid oid = object.oid;
  switch (place.kind) {
    case kDefault:
      return {oid, "", place.column, true,
              fmt::format("default value for column {} of {}", QuoteIdentifier(name), owner)};
    case kGenerated:
      return {oid, "", place.column, false,
              fmt::format("column {} of {}", QuoteIdentifier(name), owner)};
    case kCheck:
      return {oid, name, 0, false, fmt::format("constraint {} on {}", name, owner)};
    case kDomainCheck:
      return {oid, name, 0, false, "constraint " + name};
    case kTriggerWhen:
      return {oid, "", 0, false, fmt::format("trigger {} on {}", QuoteIdentifier(name), owner),
              name};
    case kPolicy:
      return {oid, "",  0, false, fmt::format("policy {} on {}", QuoteIdentifier(name), owner),
              "",  name};
    case kIndexKey:
    case kIndexPredicate:
      return DependentIndex(catalog, snapshot, static_cast<const catalog::Index&>(object));
    default:
      return {oid, "", 0, false, owner};
  }
}

// Whether the definition goes with a column of the type anyway: it is the column's default, or it
// is computed from the column.
bool GoesWithColumn(const catalog::Snapshot& snapshot, Oid type, const catalog::Object& object,
                    const catalog::DefinitionPlace& place, const catalog::Definition& definition) {
  using enum catalog::DefinitionPlace::Kind;
  const auto has_type = [&](SqlType other) {
    const catalog::UserType* const found = snapshot.FindUserType(other.oid);
    return found != nullptr && (found->oid == type || found->relation == type);
  };
  if (place.kind == kDefault || place.kind == kGenerated) return has_type(place.type);
  const catalog::Table* const table = snapshot.FindTable(definition.tree->table);
  if (table == nullptr || place.kind == kPolicy || object.oid == type) return false;
  return std::ranges::any_of(definition.tree->row_columns, [&](const auto& column) {
    const catalog::Column* const own = table->FindColumn(column.number);
    return own != nullptr && has_type(own->type);
  });
}

// Casts, event triggers, range types and operators that call the function.
void FindCallers(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid function,
                 std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(function)) {
    const ObjectKind kind = user->kind();
    if (kind != ObjectKind::kCast && kind != ObjectKind::kEventTrigger &&
        kind != ObjectKind::kType && kind != ObjectKind::kOperator) {
      continue;
    }
    dependents->push_back({user->oid, "", 0, false, DescribeObject(catalog, *user)});
  }
}

// Triggers that run the function.
void FindTriggers(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid function,
                  std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(function)) {
    if (user->kind() != ObjectKind::kTable) continue;
    for (const catalog::Trigger& trigger : static_cast<const catalog::Table&>(*user).triggers) {
      if (trigger.function != function) continue;
      dependents->push_back({user->oid, "", 0, false,
                             fmt::format("trigger {} on {}", QuoteIdentifier(trigger.name),
                                         DescribeObject(catalog, *user)),
                             trigger.name});
    }
  }
}

}  // namespace

void FindDefinitions(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     catalog::BoundTree::Use used, std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.DefinedWith(used.object)) {
    if (user->oid == used.object || catalog::TableOf(*user) == used.object) continue;
    catalog::ForEachDefinition(*user, [&](const auto& place, const catalog::Definition& one) {
      if (!one.Uses(used.object, used.column)) return;
      if (used.column == 0 && GoesWithColumn(snapshot, used.object, *user, place, one)) return;
      Dependent dependent = DependentAt(catalog, snapshot, *user, place);
      if (std::ranges::count(*dependents, dependent) == 0) {
        dependents->push_back(std::move(dependent));
      }
    });
  }
}

std::vector<Dependent> FindDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                      const catalog::Object& object) {
  std::vector<Dependent> dependents;
  ActionsOf(object.kind()).find_dependents(catalog, snapshot, object, &dependents);
  FindDefinitions(catalog, snapshot, {object.oid}, &dependents);
  return dependents;
}

void FindDependentsOfTable(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                           const catalog::Object& object, std::vector<Dependent>* dependents) {
  const auto& table = static_cast<const catalog::Table&>(object);
  FindChildTables(catalog, snapshot, table, dependents);
  FindForeignKeys(catalog, snapshot, table, nullptr, dependents);
  FindViewDependents(catalog, snapshot, table.oid, dependents);
  if (const catalog::UserType* row = snapshot.FindUserType(catalog::RowTypeOf(table.oid))) {
    FindUsesOfType(catalog, snapshot, *row, dependents);
    FindViewDependents(catalog, snapshot, row->oid, dependents);
  }
}

void FindDependentsOfIndex(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                           const catalog::Object& object, std::vector<Dependent>* dependents) {
  const auto& index = static_cast<const catalog::Index&>(object);
  const catalog::Table* table = snapshot.FindTable(index.table);
  if (table != nullptr) FindForeignKeys(catalog, snapshot, *table, &index, dependents);
}

void FindDependentsOfSequence(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindSequenceUses(catalog, snapshot, object.oid, dependents);
}

void FindDependentsOfType(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                          const catalog::Object& object, std::vector<Dependent>* dependents) {
  const auto& type = static_cast<const catalog::UserType&>(object);
  FindUsesOfType(catalog, snapshot, type, dependents);
  FindViewDependents(catalog, snapshot, type.oid, dependents);
}

void FindDependentsOfSchema(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                            const catalog::Object& object, std::vector<Dependent>* dependents) {
  for (const catalog::Object* other : snapshot.ObjectsIn(object.oid)) {
    const catalog::Table* table = snapshot.FindTable(catalog::TableOf(*other));
    if (table != nullptr && table->schema == object.oid) continue;  // It goes with the table.
    // What goes with a range type of the schema is not told besides it.
    const catalog::UserType* const range = catalog::RangeOfPart(snapshot, *other);
    if (range != nullptr && range->schema == object.oid) continue;
    if (range != nullptr) other = range;
    dependents->push_back({other->oid, "", 0, false, DescribeObject(catalog, *other)});
  }
}

void FindDependentsOfExtension(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindUsesOfExtensionTypes(catalog, snapshot, object, dependents);
  FindOpclassUses(catalog, snapshot, object, dependents);
  if (object.name == textsearch::kUnaccentDictionary.name) {
    for (const catalog::Object* user : snapshot.UsersOf(textsearch::kUnaccentDictionary.oid))
      dependents->push_back({user->oid, "", 0, false, DescribeObject(catalog, *user)});
  }
  if (object.name == "btree_gist") FindUsesOfBtreeGist(catalog, snapshot, dependents);
  FindViewDependents(catalog, snapshot, object.oid, dependents);
}

void FindDependentsOfRoutine(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                             const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindViewDependents(catalog, snapshot, object.oid, dependents);
  FindTriggers(catalog, snapshot, object.oid, dependents);
  FindCallers(catalog, snapshot, object.oid, dependents);
}

void FindDependentsOfCollation(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& collation,
                               std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(collation.oid)) {
    const std::string what = DescribeObject(catalog, *user);
    if (user->kind() == ObjectKind::kTable) {
      const auto& table = static_cast<const catalog::Table&>(*user);
      if (table.table_kind == catalog::TableKind::kView) continue;  // By depends_on.
      for (const catalog::Column& column : table.columns) {
        if (column.dropped || column.collation != collation.oid) continue;
        dependents->push_back({table.oid, "", column.number, false,
                               fmt::format("column {} of {}", QuoteIdentifier(column.name), what)});
      }
    } else if (user->kind() == ObjectKind::kIndex) {
      dependents->push_back(
          DependentIndex(catalog, snapshot, static_cast<const catalog::Index&>(*user)));
    } else if (user->kind() == ObjectKind::kType) {
      dependents->push_back({user->oid, "", 0, false, what});
    }
  }
  FindViewDependents(catalog, snapshot, collation.oid, dependents);
}

void FindDependentsOfOperator(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindViewDependents(catalog, snapshot, object.oid, dependents);
}

std::vector<Dependent> FindKeysAbove(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                     const catalog::Table& partition) {
  std::vector<Dependent> keys;
  for (const catalog::Table* above : catalog::PartitionAncestors(snapshot, partition)) {
    for (const Oid oid : above->referenced_by) {
      const catalog::Table& child = *snapshot.FindTable(oid);
      for (const catalog::Constraint& key : child.constraints) {
        if (key.kind != catalog::ConstraintKind::kForeignKey ||
            key.referenced_table != above->oid) {
          continue;
        }
        keys.push_back(
            {oid, key.name, 0, false,
             fmt::format("constraint {} on {}", key.name, DescribeObject(catalog, child))});
      }
    }
  }
  return keys;
}

}  // namespace helios::compute
