// What a statement dropped. PostgreSQL lists an object before its parts, and the last object that
// the statement names first.

#include <algorithm>
#include <set>
#include <tuple>

#include "common/catalog/key_triggers.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/statistics_object.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/object_address.h"
#include "query/engine/events/ddl_change.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::AlterAction;
using ast::StatementKind;
using catalog::ConstraintKind;
using catalog::ObjectKind;

class DropList {
 public:
  explicit DropList(const DdlChange& change) : change_(change), before_(*change.before) {
    for (const auto& object : change.changes.removed) gone_.insert(object->oid);
  }

  std::vector<DroppedObject> Take() {
    const StatementKind kind = change_.statement.kind;
    if (kind == StatementKind::kDrop || kind == StatementKind::kDropOwned) {
      for (auto target = change_.targets.rbegin(); target != change_.targets.rend(); ++target) {
        AddTarget(*target);
      }
      AddObjects();
      AddParts();
    } else {
      AddParts();
      AddObjects();
    }
    // Indexes of dropped columns and their like.
    for (const auto& object : change_.changes.removed) {
      if (!IsOfIdentity(*object)) AddWhole(*object, false, false);
    }
    return std::move(dropped_);
  }

 private:
  // False: it is listed already.
  bool Add(const ObjectAddress& address, bool is_original, bool is_normal) {
    if (!listed_.insert({address.catalog, address.object, address.column}).second) return false;
    dropped_.push_back({address, is_original, is_normal});
    return true;
  }

  void AddTarget(const ObjectAddress& target) {
    if (gone_.contains(target.object)) {
      AddWhole(*before_.Find(target.object), true, false);
    } else if (target.catalog == kPgTriggerOid || target.catalog == kPgPolicyOid) {
      Add(target, true, false);
    }
  }

  static bool IsPart(const catalog::Object& object) {
    return catalog::TableOf(object) != kInvalidOid;
  }

  // DROP IDENTITY says nothing of its sequence.
  bool IsOfIdentity(const catalog::Object& object) const {
    if (object.kind() != ObjectKind::kSequence) return false;
    const auto& sequence = static_cast<const catalog::Sequence&>(object);
    const catalog::Table* const table = change_.after->FindTable(sequence.owned_by_table);
    return sequence.identity && table != nullptr &&
           table->FindColumn(sequence.owned_by_column) != nullptr;
  }

  // Those that the statement does not name.
  void AddObjects() {
    for (const auto& object : change_.changes.removed) {
      if (!IsPart(*object)) AddWhole(*object, false, true);
    }
  }

  void AddWhole(const catalog::Object& object, bool is_original, bool is_normal) {
    if (!Add({catalog::TraitsOf(object.kind()).catalog, object.oid}, is_original, is_normal))
      return;
    if (object.kind() == ObjectKind::kTable) {
      AddContents(static_cast<const catalog::Table&>(object));
    } else if (object.kind() == ObjectKind::kType) {
      const auto& type = static_cast<const catalog::UserType&>(object);
      const bool is_composite = type.type_kind == catalog::UserType::TypeKind::kComposite;
      if (is_composite) Add({kPgClassOid, type.oid}, false, false);
      if (type.array_oid != kInvalidOid) Add({kPgTypeOid, type.array_oid}, false, false);
      for (const catalog::Constraint& check : type.checks) {
        Add({kPgConstraintOid, check.oid}, false, false);
      }
    } else if (object.kind() == ObjectKind::kSchema) {
      for (const catalog::Object* inside : before_.ObjectsIn(object.oid)) {
        if (gone_.contains(inside->oid) && !IsPart(*inside)) AddWhole(*inside, false, true);
      }
    }
  }

  void AddContents(const catalog::Table& table) {
    for (const catalog::Sequence* sequence : OwnedSequences(before_, table.oid)) {
      AddWhole(*sequence, false, gone_.contains(sequence->schema));
    }
    Add({kPgTypeOid, catalog::RowTypeOf(table.oid)}, false, false);
    Add({kPgTypeOid, catalog::kRowArrayTypeBase | table.oid}, false, false);
    if (!table.view_sql.empty()) Add({kPgRewriteOid, RuleOid(table.oid)}, false, true);
    for (const catalog::Column& column : table.columns) AddDefault(table, column);
    for (const bool is_check : {true, false}) {
      for (const catalog::Constraint& constraint : table.constraints) {
        if ((constraint.kind == ConstraintKind::kCheck) == is_check) AddConstraint(constraint);
      }
    }
    for (const Oid oid : table.indexes) AddIndex(oid);
    for (const catalog::Trigger& trigger : table.triggers) {
      if (catalog::IsOfKey(trigger)) continue;
      Add({kPgTriggerOid, trigger.oid}, false, false);
    }
    for (const catalog::Policy& policy : table.policies) {
      Add({kPgPolicyOid, policy.oid}, false, false);
    }
    for (const Oid oid : table.partitions) {
      const catalog::Table* const partition = before_.FindTable(oid);
      if (partition != nullptr && gone_.contains(oid)) AddWhole(*partition, false, false);
    }
  }

  void AddIndex(Oid oid) {
    const catalog::Index* const index = before_.FindIndex(oid);
    if (index != nullptr && gone_.contains(oid)) AddWhole(*index, false, false);
  }

  void AddDefault(const catalog::Table& table, const catalog::Column& column) {
    if (column.dropped || column.default_sql.empty()) return;
    // That of a serial column needs its sequence.
    Add({kPgAttrdefOid, DefaultOid(table.oid, column.number)}, false,
        column.sequence != kInvalidOid);
  }

  void AddConstraint(const catalog::Constraint& constraint, bool is_original = false) {
    const bool is_normal =
        constraint.kind == ConstraintKind::kCheck ||
        (constraint.kind == ConstraintKind::kForeignKey &&
         (gone_.contains(constraint.referenced_table) || gone_.contains(constraint.index)));
    Add({kPgConstraintOid, constraint.oid}, is_original, !is_original && is_normal);
    if (constraint.kind != ConstraintKind::kForeignKey) AddIndex(constraint.index);
  }

  // Columns, constraints and the like of what stays.
  void AddParts() {
    for (const auto& object : change_.changes.put) {
      const catalog::Object* const old = before_.Find(object->oid);
      if (old == nullptr) continue;
      if (object->kind() == ObjectKind::kTable) {
        AddPartsOf(static_cast<const catalog::Table&>(*old),
                   static_cast<const catalog::Table&>(*object));
      } else if (object->kind() == ObjectKind::kType) {
        AddPartsOf(static_cast<const catalog::UserType&>(*old),
                   static_cast<const catalog::UserType&>(*object));
      }
    }
  }

  bool IsTarget(Oid oid) const {
    return std::ranges::find(change_.targets, oid, &ObjectAddress::object) != change_.targets.end();
  }

  // Whether ALTER TABLE does this to a part of the object that it names.
  bool IsNamed(Oid oid, AlterAction action, std::string_view name) const {
    if (change_.statement.kind != StatementKind::kAlterTable || !IsTarget(oid)) return false;
    const auto& alter = ast::As<ast::AlterTableStatement>(change_.statement);
    return std::ranges::any_of(alter.commands, [&](const ast::AlterCommand& command) {
      return command.action == action && command.name == name;
    });
  }

  template <typename Part>
  static bool Lacks(const std::vector<Part>& parts, Oid oid) {
    return std::ranges::find(parts, oid, &Part::oid) == parts.end();
  }

  void AddPartsOf(const catalog::Table& old, const catalog::Table& now) {
    for (const catalog::Column& column : old.columns) {
      if (column.dropped) continue;
      if (now.FindColumn(column.number) == nullptr) {
        // A partition follows its table; a column of a dropped type went with CASCADE.
        const bool is_named = IsNamed(old.oid, AlterAction::kDropColumn, column.name);
        Add({kPgClassOid, old.oid, column.number}, is_named,
            !is_named && old.partition_of == kInvalidOid);
        const catalog::Sequence* const sequence = before_.FindSequence(column.sequence);
        if (sequence != nullptr && gone_.contains(sequence->oid)) {
          AddWhole(*sequence, false, false);
        }
        AddDefault(old, column);
      } else if (!column.default_sql.empty() &&
                 IsNamed(old.oid, AlterAction::kDropDefault, column.name)) {
        Add({kPgAttrdefOid, DefaultOid(old.oid, column.number)}, true, false);
      }
    }
    for (const catalog::Constraint& constraint : old.constraints) {
      if (!Lacks(now.constraints, constraint.oid)) continue;
      AddConstraint(constraint, IsNamed(old.oid, AlterAction::kDropConstraint, constraint.name));
    }
    for (const catalog::Trigger& trigger : old.triggers) {
      if (catalog::IsOfKey(trigger)) continue;
      if (Lacks(now.triggers, trigger.oid)) Add({kPgTriggerOid, trigger.oid}, false, true);
    }
    for (const catalog::Policy& policy : old.policies) {
      if (Lacks(now.policies, policy.oid)) Add({kPgPolicyOid, policy.oid}, false, true);
    }
  }

  void AddPartsOf(const catalog::UserType& old, const catalog::UserType& now) {
    for (const catalog::Column& field : old.fields) {
      const bool stays = std::ranges::any_of(now.fields, [&field](const catalog::Column& other) {
        return other.number == field.number && !other.dropped;
      });
      if (stays || field.dropped) continue;
      Add({kPgClassOid, old.oid, field.number},
          IsNamed(old.oid, AlterAction::kDropColumn, field.name), false);
    }
    for (const catalog::Constraint& check : old.checks) {
      if (!Lacks(now.checks, check.oid)) continue;
      Add({kPgConstraintOid, check.oid}, change_.statement.kind == StatementKind::kAlterDomain,
          false);
    }
  }

  const DdlChange& change_;
  const catalog::Snapshot& before_;
  std::set<Oid> gone_;
  std::set<std::tuple<Oid, Oid, int32_t>> listed_;
  std::vector<DroppedObject> dropped_;
};

}  // namespace

std::vector<DroppedObject> DroppedBy(const DdlChange& change) { return DropList(change).Take(); }

}  // namespace helios::compute
