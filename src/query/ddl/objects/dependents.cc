#include "query/ddl/objects/dependents.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>

#include "common/catalog/cast.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/partition.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "common/catalog/user_operator.h"
#include "common/catalog/user_ranges.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/stored_names.h"
#include "query/ddl/objects/stored_texts.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/tables/exclusion.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/util.h"
#include "query/sql/inverted_index.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_names.h"
#include "query/sql/stored/extension_functions.h"
#include "query/sql/stored/routine_calls.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

// A policy whose condition cannot be read any more depends on everything.
void FindPolicies(SessionCatalog& catalog, const catalog::Table& table, Oid oid,
                  std::vector<Dependent>* dependents) {
  const Result<std::vector<PolicyUse>> uses = PoliciesUsing(catalog, table, oid);
  if (!uses.ok()) {
    dependents->push_back({table.oid, "", 0, false, DescribeObject(catalog, table)});
    return;
  }
  for (const PolicyUse& use : *uses) {
    dependents->push_back({use.table, "", 0, false, use.description, "", use.policy});
  }
}

// Views, policies, and routines whose bodies are stored as views are.
void FindViewDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot, Oid oid,
                        std::vector<Dependent>* dependents) {
  for (const catalog::Object* object : snapshot.UsersOf(oid)) {
    if (object->kind() == ObjectKind::kRoutine && object->oid != oid) {
      const std::vector<Oid>& used = static_cast<const catalog::Routine&>(*object).depends_on;
      if (std::ranges::find(used, oid) == used.end()) continue;
      dependents->push_back({object->oid, "", 0, false, DescribeObject(catalog, *object)});
      continue;
    }
    if (object->kind() != ObjectKind::kTable || object->oid == oid) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (std::find(table.depends_on.begin(), table.depends_on.end(), oid) ==
        table.depends_on.end()) {
      continue;
    }
    if (table.view_sql.empty()) {
      FindPolicies(catalog, table, oid, dependents);
      continue;
    }
    dependents->push_back({table.oid, "", 0, false, DescribeObject(catalog, table)});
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
                        const sql::EntryOpclass* const opclass =
                            sql::FindEntryOpclass(key.opclass, type, &catalog.Lookup());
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
        !catalog::MethodOf(index).class_extension.empty() &&
        std::ranges::any_of(index.keys, [&](const auto& key) {
          return !HasOwnGistClass(sql::plan::WithoutDomains(key.type, catalog.Lookup()).oid);
        });
    if (uses) dependents->push_back(DependentIndex(catalog, snapshot, index));
  }
}

void FindSequenceUses(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                      const catalog::Sequence& sequence, std::vector<Dependent>* dependents) {
  const catalog::Schema* schema = snapshot.FindSchema(sequence.schema);
  const std::string quoted = QuoteIdentifier(sequence.name);
  const std::string qualified =
      (schema == nullptr ? "" : QuoteIdentifier(schema->name) + ".") + quoted;
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    for (const catalog::Column& column : table.columns) {
      const bool uses = column.sequence == sequence.oid ||
                        column.default_sql.find("'" + qualified + "'") != std::string::npos;
      if (column.dropped || !uses) continue;
      dependents->push_back(
          {oid, "", column.number, true,
           fmt::format("default value for column {} of {}", QuoteIdentifier(column.name),
                       DescribeObject(catalog, table))});
    }
  }
}

bool IsPartedBy(const catalog::Table& table, const std::function<bool(const std::string&)>& calls) {
  return table.partition_key.has_value() &&
         std::ranges::any_of(table.partition_key->parts, calls,
                             &catalog::PartitionKey::Part::expression_sql);
}

// Whether a stored expression of the object uses what is looked for.
using StoredUse = std::function<bool(const catalog::Object&, const std::string&)>;

void FindFunctionUses(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                      const StoredUse& is_use, std::vector<Dependent>* dependents) {
  for (const auto& entry : snapshot.objects()) {
    const Oid oid = entry.first;
    const std::shared_ptr<const catalog::Object>& object = entry.second;
    const auto calls = [&](const std::string& sql) { return is_use(*object, sql); };
    const auto checks = [&](const catalog::Constraint& constraint) {
      return calls(constraint.check_sql);
    };
    if (object->kind() == ObjectKind::kTable) {
      const auto& table = static_cast<const catalog::Table&>(*object);
      const auto on = [&] { return DescribeObject(catalog, table); };
      for (const catalog::Column& column : table.columns) {
        if (column.dropped || !calls(column.default_sql)) continue;
        dependents->push_back(
            {oid, "", column.number, !column.generated,
             fmt::format("{}column {} of {}", column.generated ? "" : "default value for ",
                         QuoteIdentifier(column.name), on())});
      }
      for (const catalog::Constraint& constraint : table.constraints) {
        if (!checks(constraint)) continue;
        dependents->push_back({oid, constraint.name, 0, false,
                               fmt::format("constraint {} on {}", constraint.name, on())});
      }
      for (const catalog::Trigger& trigger : table.triggers) {
        if (!calls(trigger.when_sql)) continue;
        dependents->push_back({oid, "", 0, false,
                               fmt::format("trigger {} on {}", QuoteIdentifier(trigger.name), on()),
                               trigger.name});
      }
      if (IsPartedBy(table, calls)) dependents->push_back({oid, "", 0, false, on()});
      continue;
    }
    bool uses = false;
    if (object->kind() == ObjectKind::kIndex) {
      const auto& index = static_cast<const catalog::Index&>(*object);
      if (calls(index.predicate_sql) ||
          std::any_of(index.keys.begin(), index.keys.end(),
                      [&](const catalog::IndexKey& key) { return calls(key.expression_sql); })) {
        dependents->push_back(DependentIndex(catalog, snapshot, index));
      }
    } else if (object->kind() == ObjectKind::kType) {
      const auto& type = static_cast<const catalog::UserType&>(*object);
      uses = calls(type.default_sql);
      for (const catalog::Constraint& check : type.checks) {
        if (uses || !checks(check)) continue;
        dependents->push_back({oid, check.name, 0, false, "constraint " + check.name});
      }
    } else if (object->kind() != ObjectKind::kRoutine) {
      VisitExpressions(*object, [&](const std::string& sql) { uses |= calls(sql); });
    }
    if (uses) dependents->push_back({oid, "", 0, false, DescribeObject(catalog, *object)});
  }
}

// Text has the name of a function or operator. Where others share that, the types of the arguments
// decide.
StoredUse CallsOf(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                  const catalog::Object& called) {
  const catalog::Schema* schema = snapshot.FindSchema(called.schema);
  const std::string schema_name = schema == nullptr ? "" : schema->name;
  const bool is_operator = called.kind() == ObjectKind::kOperator;
  const bool is_shared = is_operator ? catalog::OperatorsOfUsers(snapshot, called.name).size() > 1
                                     : snapshot.FindRoutines(called.schema, called.name).size() > 1;
  return [&, schema_name, is_operator, is_shared](const catalog::Object& user,
                                                  const std::string& sql) {
    const bool has_name = is_operator ? sql::UsesOperator(sql, schema_name, called.name)
                                      : sql::CallsFunction(sql, schema_name, called.name);
    if (!has_name || !is_shared) return has_name;
    const auto tree = sql::ParseExpression(sql);
    if (!tree.ok()) return true;
    sql::PlannerContext context = catalog.MakePlannerContext();
    const std::optional<sql::RoutineCalls> calls =
        sql::CallsOf(called.oid, ColumnsInTexts(snapshot, user), **tree, context);
    return !calls.has_value() || !calls->empty();
  };
}

// Expressions that cast to the type. Those over a column of the type go with that, as defaults of
// such columns do.
void FindCastsTo(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                 const catalog::UserType& type, std::vector<Dependent>* dependents) {
  const catalog::Schema* schema = snapshot.FindSchema(type.schema);
  if (schema == nullptr) return;
  const auto has_type = [&type](const catalog::Column* column) {
    return column != nullptr &&
           (column->type.oid == type.oid || column->type.oid == type.array_oid);
  };
  const auto is_use = [&](const catalog::Object& user, const std::string& sql) {
    if (!sql::CastsTo(sql, schema->name, type.name)) return false;
    const catalog::Table* table = TableInTexts(snapshot, user);
    const auto tree = sql::ParseExpression(sql);
    if (table == nullptr || !tree.ok()) return true;
    return sql::ast::WalkExprs(
        static_cast<const sql::ast::Expr&>(**tree), [&](const sql::ast::Expr& expr) {
          const auto* named = sql::ast::TryAs<sql::ast::ColumnRef>(&expr);
          const bool goes_with =
              named != nullptr && !named->star && has_type(table->FindColumn(named->names.back()));
          return goes_with ? sql::ast::WalkStep::kStop : sql::ast::WalkStep::kDescend;
        });
  };
  std::vector<Dependent> found;
  FindFunctionUses(catalog, snapshot, is_use, &found);
  std::erase_if(found, [&](const Dependent& one) {
    return one.default_only && has_type(snapshot.FindTable(one.object)->FindColumn(one.column));
  });
  std::ranges::move(found, std::back_inserter(*dependents));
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

std::vector<Dependent> FindDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                      const catalog::Object& object) {
  std::vector<Dependent> dependents;
  ActionsOf(object.kind()).find_dependents(catalog, snapshot, object, &dependents);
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
  FindSequenceUses(catalog, snapshot, static_cast<const catalog::Sequence&>(object), dependents);
}

void FindDependentsOfType(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                          const catalog::Object& object, std::vector<Dependent>* dependents) {
  const auto& type = static_cast<const catalog::UserType&>(object);
  FindUsesOfType(catalog, snapshot, type, dependents);
  FindCastsTo(catalog, snapshot, type, dependents);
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
  if (object.name == "btree_gist") FindUsesOfBtreeGist(catalog, snapshot, dependents);
  FindFunctionUses(
      catalog, snapshot,
      [&object](const catalog::Object&, const std::string& sql) {
        return sql::CallsExtension(sql, static_cast<const catalog::Extension&>(object));
      },
      dependents);
  FindViewDependents(catalog, snapshot, object.oid, dependents);
}

void FindDependentsOfRoutine(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                             const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindFunctionUses(catalog, snapshot, CallsOf(catalog, snapshot, object), dependents);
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
  const catalog::Schema* schema = snapshot.FindSchema(collation.schema);
  FindFunctionUses(
      catalog, snapshot,
      [&](const catalog::Object&, const std::string& sql) {
        return schema != nullptr && sql::NamesCollation(sql, schema->name, collation.name);
      },
      dependents);
  FindViewDependents(catalog, snapshot, collation.oid, dependents);
}

void FindDependentsOfOperator(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& object, std::vector<Dependent>* dependents) {
  FindFunctionUses(catalog, snapshot, CallsOf(catalog, snapshot, object), dependents);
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
