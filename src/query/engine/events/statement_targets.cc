#include "query/engine/events/statement_targets.h"

#include <algorithm>
#include <charconv>

#include "common/catalog/databases.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/trigger.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/object_address.h"
#include "query/ddl/tables/relations.h"
#include "query/engine/events/ddl_change.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/routine_names.h"
#include "query/sql/ast/access.h"
#include "query/sql/ast/cast.h"
#include "query/sql/ast/collation.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/statistics.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::ObjectType;
using ast::StatementKind;
using catalog::ObjectKind;

constexpr Oid kPgLargeobjectOid = 2613;

ast::NameList NamesOf(const ast::RelationName& relation) {
  ast::NameList names;
  if (!relation.catalog.empty()) names.push_back(relation.catalog);
  if (!relation.schema.empty()) names.push_back(relation.schema);
  names.push_back(relation.name);
  return names;
}

class TargetFinder {
 public:
  explicit TargetFinder(SessionCatalog& catalog) : catalog_(catalog), now_(catalog.Current()) {}

  std::vector<ObjectAddress> Find(const ast::Statement& statement) {
    switch (statement.kind) {
      case StatementKind::kAlterStatistics: {
        ast::ObjectName object;
        object.names = ast::As<ast::AlterStatisticsStatement>(statement).name;
        AddObject(ObjectType::kStatistics, object);
        break;
      }
      case StatementKind::kDrop:
        for (const ast::ObjectName& object : ast::As<ast::DropStatement>(statement).objects) {
          AddObject(ast::As<ast::DropStatement>(statement).object_type, object);
        }
        break;
      case StatementKind::kComment:
        AddObject(ast::As<ast::CommentStatement>(statement).object_type,
                  ast::As<ast::CommentStatement>(statement).object);
        break;
      case StatementKind::kAlterOwner:
        AddObject(ast::As<ast::AlterOwnerStatement>(statement).object_type,
                  ast::As<ast::AlterOwnerStatement>(statement).object);
        break;
      case StatementKind::kAlterFunction:
        AddObject(ast::As<ast::AlterFunctionStatement>(statement).object_type,
                  ast::As<ast::AlterFunctionStatement>(statement).function);
        break;
      case StatementKind::kRename:
        AddRenamed(ast::As<ast::RenameStatement>(statement));
        break;
      case StatementKind::kAlterObjectSchema:
        AddMoved(ast::As<ast::AlterObjectSchemaStatement>(statement));
        break;
      case StatementKind::kDropOwned:
        AddOwned(ast::As<ast::DropOwnedStatement>(statement));
        break;
      case StatementKind::kAlterEnum:
        AddType(ast::As<ast::AlterEnumStatement>(statement).name);
        break;
      case StatementKind::kAlterDomain:
        AddType(ast::As<ast::AlterDomainStatement>(statement).name);
        break;
      case StatementKind::kCreateCollation:
        AddRefreshed(ast::As<ast::CreateCollationStatement>(statement));
        break;
      default:
        FindRelations(statement);
        break;
    }
    return std::move(targets_);
  }

 private:
  void FindRelations(const ast::Statement& statement) {
    switch (statement.kind) {
      case StatementKind::kAlterTable: {
        const auto& alter = ast::As<ast::AlterTableStatement>(statement);
        if (alter.object_type == ObjectType::kType) return AddComposite(alter.relation);
        return AddRelation(alter.relation);
      }
      case StatementKind::kAlterSequence:
        return AddRelation(ast::As<ast::AlterSequenceStatement>(statement).relation);
      case StatementKind::kRefreshView:
        return AddRelation(ast::As<ast::RefreshViewStatement>(statement).relation);
      case StatementKind::kCreateIndex:
        return AddRelation(ast::As<ast::CreateIndexStatement>(statement).relation);
      case StatementKind::kCreateTrigger:
        return AddRelation(ast::As<ast::CreateTriggerStatement>(statement).relation);
      case StatementKind::kCreatePolicy:
        return AddRelation(ast::As<ast::CreatePolicyStatement>(statement).relation);
      default:
        return;
    }
  }

  const catalog::Object* Relation(const ast::RelationName& name) {
    const Result<const catalog::Object*> found = LookUpRelation(catalog_, name);
    return found.ok() ? *found : nullptr;
  }

  void AddRelation(const ast::RelationName& name) {
    const catalog::Object* const found = Relation(name);
    if (found != nullptr) targets_.push_back({kPgClassOid, found->oid});
  }

  // Null: there is none, or it is a table's row type.
  const catalog::UserType* Type(const ast::NameList& names) {
    const Result<const catalog::UserType*> found = FindTypeByNames(catalog_, names);
    return found.ok() ? *found : nullptr;
  }

  void AddType(const ast::NameList& names) {
    const catalog::UserType* const type = Type(names);
    if (type != nullptr) targets_.push_back({kPgTypeOid, type->oid});
  }

  // ALTER TYPE of its attributes is about the relation that a composite type is, too.
  void AddComposite(const ast::RelationName& name) {
    const catalog::UserType* const type = Type(NamesOf(name));
    if (type != nullptr) targets_.push_back({kPgClassOid, type->oid});
  }

  void AddPart(ObjectType type, const catalog::Object* relation, const std::string& name) {
    if (relation == nullptr || relation->kind() != ObjectKind::kTable) return;
    const auto& table = static_cast<const catalog::Table&>(*relation);
    const auto add = [this, &name](Oid catalog_oid, const auto& parts) {
      const auto part =
          std::ranges::find_if(parts, [&name](const auto& one) { return one.name == name; });
      if (part != parts.end()) targets_.push_back({catalog_oid, part->oid});
    };
    if (type == ObjectType::kTableConstraint) return add(kPgConstraintOid, table.constraints);
    if (type == ObjectType::kTrigger) return add(kPgTriggerOid, table.triggers);
    if (type == ObjectType::kPolicy) return add(kPgPolicyOid, table.policies);
    const catalog::Column* const column = table.FindColumn(name);
    if (column != nullptr) targets_.push_back({kPgClassOid, table.oid, column->number});
  }

  void AddDomainConstraint(const ast::NameList& domain, const std::string& name) {
    const catalog::UserType* const type = Type(domain);
    if (type == nullptr) return;
    const auto check = std::ranges::find(type->checks, name, &catalog::Constraint::name);
    if (check != type->checks.end()) targets_.push_back({kPgConstraintOid, check->oid});
  }

  void AddLargeObject(const std::string& number) {
    Oid oid = kInvalidOid;
    std::from_chars(number.data(), number.data() + number.size(), oid);
    if (oid != kInvalidOid) targets_.push_back({kPgLargeobjectOid, oid});
  }

  void AddObject(ObjectType type, const ast::ObjectName& object) {
    const ast::NameList& names = object.names;
    switch (type) {
      case ObjectType::kColumn:
      case ObjectType::kTableConstraint:
      case ObjectType::kTrigger:
      case ObjectType::kPolicy:
        if (names.size() > 1) AddPart(type, Relation(RelationOf(names, 1)), names.back());
        return;
      case ObjectType::kDomainConstraint:
        return AddDomainConstraint(object.type != nullptr
                                       ? object.type->names
                                       : ast::NameList(names.begin(), names.end() - 1),
                                   names.back());
      case ObjectType::kLargeObject:
        return AddLargeObject(names.back());
      default: {
        const Result<const catalog::Object*> found = FindObject(catalog_, type, object);
        if (!found.ok() || *found == nullptr) return;
        targets_.push_back({catalog::TraitsOf((*found)->kind()).catalog, (*found)->oid});
      }
    }
  }

  void AddRenamed(const ast::RenameStatement& rename) {
    if (IsRelation(rename.object_type)) return AddRelation(rename.relation);
    switch (rename.object_type) {
      case ObjectType::kColumn:
      case ObjectType::kTableConstraint:
      case ObjectType::kTrigger:
      case ObjectType::kPolicy:
        return AddPart(rename.object_type, Relation(rename.relation), rename.part);
      case ObjectType::kAttribute: {
        const catalog::UserType* const type = Type(NamesOf(rename.relation));
        if (type == nullptr)
          return AddPart(rename.object_type, Relation(rename.relation), rename.part);
        const auto field = std::ranges::find(type->fields, rename.part, &catalog::Column::name);
        if (field != type->fields.end()) {
          targets_.push_back({kPgClassOid, type->oid, field->number});
        }
        return;
      }
      case ObjectType::kDomainConstraint:
        return AddDomainConstraint(rename.object.names, rename.part);
      default:
        return AddObject(rename.object_type, rename.object);
    }
  }

  void AddMoved(const ast::AlterObjectSchemaStatement& move) {
    if (move.relation.name.empty()) return AddObject(move.object_type, move.object);
    AddRelation(move.relation);
  }

  void AddRefreshed(const ast::CreateCollationStatement& statement) {
    if (!statement.refresh_version) return;
    ast::ObjectName object;
    object.names = statement.name;
    AddObject(ObjectType::kCollation, object);
  }

  void AddOwned(const ast::DropOwnedStatement& drop) {
    for (const ast::RoleName& name : drop.roles) {
      const Result<const catalog::Role*> role = FindRoleByName(catalog_, name);
      if (!role.ok()) continue;
      for (const auto& [oid, object] : now_->objects()) {
        const bool is_part = object->kind() == ObjectKind::kIndex ||
                             (object->kind() == ObjectKind::kSequence &&
                              static_cast<const catalog::Sequence&>(*object).owned_by_table != 0);
        if (object->owner != (*role)->oid || is_part || catalog::IsShared(*object)) continue;
        targets_.push_back({catalog::TraitsOf(object->kind()).catalog, oid});
      }
    }
  }

  SessionCatalog& catalog_;
  const std::shared_ptr<const catalog::Snapshot> now_;
  std::vector<ObjectAddress> targets_;
};

}  // namespace

std::vector<ObjectAddress> TargetsOf(SessionCatalog& catalog, const ast::Statement& statement) {
  return TargetFinder(catalog).Find(statement);
}

}  // namespace helios::compute
