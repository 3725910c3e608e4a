// GRANT and REVOKE on objects.

#include <algorithm>
#include <bit>
#include <set>

#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/large_objects.h"
#include "query/ddl/privileges/acl_edit.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/routine_names.h"
#include "query/session/session_catalog.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

namespace {

using ast::ObjectType;
using catalog::Acl;
using catalog::AclEntry;
using catalog::BuiltIn;
using catalog::ObjectKind;
using catalog::Privilege;
using catalog::PrivilegeMask;

constexpr PrivilegeMask kColumnPrivileges = Mask(Privilege::kSelect) | Mask(Privilege::kInsert) |
                                            Mask(Privilege::kUpdate) | Mask(Privilege::kReferences);

// The object on which a privilege is given, and its columns if only some of those.
struct Target {
  Oid object = kInvalidOid;
  // Whole-object privileges, and those of columns by attnum. `all`: ALL was written.
  PrivilegeMask privileges = 0;
  bool all = false;
  std::vector<std::pair<int16_t, PrivilegeMask>> columns;
};

// What can be wrong with the privileges whatever the objects are.
Status CheckPrivilegeWords(const ast::GrantStatement& statement) {
  const GrantKind kind = GrantKindOf(statement.object_type);
  for (const ast::Privilege& privilege : statement.privileges) {
    if (privilege.columns.empty()) {
      if (kind.allowed != 0) {
        HELIOS_TRY(ParsePrivilege(privilege, kind.allowed, kind.word).status());
      }
      continue;
    }
    if (statement.object_type != ObjectType::kTable) {
      return Error(ErrorCode::kInvalidGrantOperation)
          .Message("column privileges are only valid for relations");
    }
    HELIOS_TRY(ParsePrivilege(privilege, kColumnPrivileges, "column").status());
  }
  return Status::Ok();
}

// A sequence may be granted on as a table, with the privileges of tables that mean something there.
Result<PrivilegeMask> PrivilegeOn(SessionCatalog& catalog, const catalog::Object& object,
                                  const ast::GrantStatement& statement,
                                  const ast::Privilege& privilege) {
  const PrivilegeMask allowed = AllPrivileges(object.kind());
  const std::string what = GrantKindOf(statement.object_type).word;
  if (statement.object_type != ObjectType::kTable) {
    return ParsePrivilege(privilege, allowed, what);
  }
  HELIOS_TRY(const PrivilegeMask mask, ParsePrivilege(privilege, PrivilegesOnTables(), what));
  if ((mask & allowed) != 0) return mask;
  if (object.kind() == ObjectKind::kSequence) {
    catalog.state().SendNotice(
        Notice::Severity::kWarning, "0LP01",
        fmt::format("sequence \"{}\" only supports USAGE, SELECT, and UPDATE privileges",
                    object.name));
    return PrivilegeMask{0};
  }
  return ParsePrivilege(privilege, allowed, "table");
}

Result<Target> MakeTarget(SessionCatalog& catalog, const catalog::Object& object,
                          const ast::GrantStatement& statement) {
  Target target;
  target.object = object.oid;
  const PrivilegeMask allowed = MeantByAll(catalog, AllPrivileges(object.kind()), statement.grant);
  if (statement.privileges.empty()) {
    target.privileges = allowed;
    target.all = true;
    return target;
  }
  for (const ast::Privilege& privilege : statement.privileges) {
    if (privilege.columns.empty()) {
      if (privilege.name.empty()) {
        target.privileges |= allowed;
        target.all = true;
        continue;
      }
      HELIOS_TRY(const PrivilegeMask mask, PrivilegeOn(catalog, object, statement, privilege));
      target.privileges |= mask;
      continue;
    }
    HELIOS_TRY(const PrivilegeMask mask, ParsePrivilege(privilege, kColumnPrivileges, "column"));
    for (const std::string& name : privilege.columns) {
      const catalog::Column* column =
          object.kind() == ObjectKind::kTable
              ? static_cast<const catalog::Table&>(object).FindColumn(name)
              : nullptr;
      if (column == nullptr) {
        return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
            .Message("column \"{}\" of relation \"{}\" does not exist", name, object.name);
      }
      target.columns.emplace_back(column->number, mask);
    }
  }
  return target;
}

Result<const catalog::Object*> FindNamed(SessionCatalog& catalog, ObjectType type,
                                         const ast::ObjectName& name) {
  switch (type) {
    case ObjectType::kTable:
    case ObjectType::kSequence: {
      ast::RelationName relation;
      relation.name = name.names.back();
      if (name.names.size() > 1) relation.schema = name.names[name.names.size() - 2];
      HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, relation));
      if (object->kind() == ObjectKind::kIndex) {
        return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is an index", object->name);
      }
      if (type == ObjectType::kSequence && object->kind() != ObjectKind::kSequence) {
        return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a sequence", object->name);
      }
      return object;
    }
    default:
      break;
  }
  HELIOS_TRY(const catalog::Object* object, FindObject(catalog, type, name));
  if (object != nullptr && AllPrivileges(object->kind()) != 0) return object;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("privileges on this kind of object are not supported");
}

bool IsMeant(ast::GrantStatement::Relations relations, const catalog::Table& table) {
  using enum ast::GrantStatement::Relations;
  return relations == kAll ||
         (relations == kViews) == (table.table_kind == catalog::TableKind::kView);
}

// Every object that the statement names.
Result<std::vector<const catalog::Object*>> FindObjects(SessionCatalog& catalog,
                                                        const ast::GrantStatement& statement) {
  std::vector<const catalog::Object*> objects;
  if (statement.target == ast::GrantTarget::kObjects) {
    for (const ast::ObjectName& name : statement.objects) {
      HELIOS_TRY(const catalog::Object* object, FindNamed(catalog, statement.object_type, name));
      objects.push_back(object);
    }
    return objects;
  }
  const auto is_wanted = [&statement, type = statement.object_type](const catalog::Object& object) {
    switch (type) {
      case ObjectType::kTable:
        return object.kind() == ObjectKind::kTable &&
               IsMeant(statement.relations, static_cast<const catalog::Table&>(object));
      case ObjectType::kSequence:
        return object.kind() == ObjectKind::kSequence;
      case ObjectType::kRoutine:
        return object.kind() == ObjectKind::kRoutine;
      default:
        return object.kind() == ObjectKind::kRoutine &&
               static_cast<const catalog::Routine&>(object).is_procedure() ==
                   (type == ObjectType::kProcedure);
    }
  };
  for (const ast::ObjectName& name : statement.objects) {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, name.names.back()));
    for (const auto& [oid, object] : catalog.Current()->objects()) {
      if (object->schema == schema->oid && is_wanted(*object)) objects.push_back(object.get());
    }
  }
  return objects;
}

class Granter {
 public:
  // `built_in`: how messages call what has no record.
  Granter(SessionCatalog& catalog, DdlEditor& editor, const AclRequest& request,
          std::string_view built_in)
      : catalog_(catalog), editor_(editor), request_(request), built_in_(built_in) {}

  Status ApplyToBuiltIn(BuiltIn kind, Oid oid, const std::string& name, PrivilegeMask wanted,
                        bool all) {
    const catalog::Extension thing = AsObject(editor_.current(), kind, oid, name);
    std::optional<Acl> acl;
    HELIOS_TRY(ApplyTo(thing, name, *thing.acl, wanted, all, &acl));
    auto database =
        editor_.Copy<catalog::Database>(catalog::GrantsRecord(editor_.current(), kind)->oid);
    const char letter = static_cast<char>(kind);
    std::erase_if(database->default_privileges, [&](const catalog::DefaultPrivileges& entry) {
      return entry.object_type == letter && entry.role == oid;
    });
    database->default_privileges.push_back({oid, letter, std::move(*acl)});
    editor_.Put(std::move(database));
    return Status::Ok();
  }

  Status Apply(const Target& target) {
    std::shared_ptr<catalog::Object> copy = editor_.CopyObject(target.object);
    if (target.privileges != 0) {
      const Acl acl = copy->acl.has_value() ? *copy->acl : DefaultAcl(copy->kind(), copy->owner);
      HELIOS_TRY(ApplyTo(*copy, copy->name, acl, target.privileges, target.all, &copy->acl));
      if (!request_.grant && copy->kind() == ObjectKind::kTable) {
        HELIOS_TRY(RevokeFromColumns(static_cast<catalog::Table&>(*copy), target.privileges));
      }
    }
    for (const auto& [number, privileges] : target.columns) {
      catalog::Column& column = static_cast<catalog::Table&>(*copy).columns[number - 1];
      HELIOS_TRY(ApplyTo(*copy, column.name, column.acl.value_or(Acl()), privileges,
                         privileges == kColumnPrivileges, &column.acl));
    }
    editor_.Put(std::move(copy));
    return Status::Ok();
  }

 private:
  // As whom the current role grants: as the owner if it may, else as the role with most of the
  // options.
  Oid ChooseGrantor(const catalog::Object& object, const Acl& acl, PrivilegeMask wanted,
                    PrivilegeMask* options) const {
    const catalog::Snapshot& snapshot = editor_.current();
    if (IsOwner(snapshot, catalog_.role(), object)) {
      *options = wanted;
      return object.owner;
    }
    Oid best = catalog_.role();
    *options = static_cast<PrivilegeMask>(GrantableBy(acl, best) & wanted);
    for (const Oid role : EffectiveRoles(snapshot, catalog_.role())) {
      const auto held = static_cast<PrivilegeMask>(GrantableBy(acl, role) & wanted);
      if (std::popcount(held) <= std::popcount(*options)) continue;
      best = role;
      *options = held;
    }
    return best;
  }

  Status ApplyTo(const catalog::Object& object, const std::string& name, Acl acl,
                 PrivilegeMask wanted, bool all, std::optional<Acl>* out) {
    PrivilegeMask may = 0;
    const Oid grantor = ChooseGrantor(object, Options(object, acl), wanted, &may);
    if (may == 0 && !HoldsAny(object, acl)) {
      if (built_in_.empty()) return PermissionDenied(object);
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("permission denied for {} {}", built_in_, name);
    }
    if (may == 0) {
      Warn(request_.grant ? "no privileges were granted for \"{}\""
                          : "no privileges could be revoked for \"{}\"",
           name);
    } else if (may != wanted && !all) {
      Warn(request_.grant ? "not all privileges were granted for \"{}\""
                          : "not all privileges could be revoked for \"{}\"",
           name);
    }
    HELIOS_TRY(ChangeAcl(acl, object.owner, grantor, may, request_));
    *out = std::move(acl);
    return Status::Ok();
  }

  // A grant option on the table counts for its columns.
  static Acl Options(const catalog::Object& object, Acl acl) {
    if (object.acl.has_value()) acl.insert(acl.end(), object.acl->begin(), object.acl->end());
    return acl;
  }

  bool HoldsAny(const catalog::Object& object, const Acl& acl) const {
    const std::set<Oid> roles = EffectiveRoles(editor_.current(), catalog_.role());
    const Acl entries = Options(object, acl);
    return std::any_of(entries.begin(), entries.end(), [&roles](const AclEntry& entry) {
      return entry.privileges != 0 &&
             (entry.grantee == kInvalidOid || roles.count(entry.grantee) > 0);
    });
  }

  // REVOKE on a table takes the same privileges on its columns.
  Status RevokeFromColumns(catalog::Table& table, PrivilegeMask privileges) {
    const auto wanted = static_cast<PrivilegeMask>(privileges & kColumnPrivileges);
    for (catalog::Column& column : table.columns) {
      if (column.dropped || !column.acl.has_value()) continue;
      PrivilegeMask may = 0;
      const Oid grantor = ChooseGrantor(table, Options(table, *column.acl), wanted, &may);
      HELIOS_TRY(ChangeAcl(*column.acl, table.owner, grantor, may, request_));
      if (column.acl->empty()) column.acl.reset();
    }
    return Status::Ok();
  }

  void Warn(const char* message, const std::string& name) {
    catalog_.state().SendNotice(Notice::Severity::kWarning, request_.grant ? "01007" : "01006",
                                fmt::format(fmt::runtime(message), name));
  }

  SessionCatalog& catalog_;
  DdlEditor& editor_;
  const AclRequest& request_;
  const std::string_view built_in_;
};

// The function that GRANT ON FUNCTION names, with its arguments or by its name alone.
Result<Oid> FindFunction(SessionCatalog& catalog, const ast::ObjectName& name) {
  std::string text = sql::QuoteQualifiedName(name.names);
  if (!name.has_args) return catalog.Lookup().ResolveName(type_oid::kRegproc, text);
  sql::PlannerContext context = catalog.MakePlannerContext();
  text += '(';
  for (const ast::FunctionParameter& parameter : name.args) {
    HELIOS_TRY(const SqlType type, sql::ResolveTypeName(parameter.type, context));
    if (text.back() != '(') text += ',';
    text += FormatType({type.oid}, &catalog.Lookup());
  }
  text += ')';
  const Result<Oid> found = catalog.Lookup().ResolveName(type_oid::kRegprocedure, text);
  if (found.ok() || !found.status().Is(ErrorCode::kUndefinedFunction)) return found;
  return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
      .Message("function {} does not exist", text);
}

Result<Oid> FindThing(SessionCatalog& catalog, BuiltIn kind, const ast::ObjectName& name) {
  if (kind == BuiltIn::kFunction) return FindFunction(catalog, name);
  const std::string& last = name.names.back();
  if (kind == BuiltIn::kSetting) {
    if (FindSetting(last) != nullptr) return OidOfSetting(last);
    return Error(ErrorCode::kUndefinedObject)
        .Message("unrecognized configuration parameter \"{}\"", last);
  }
  const Oid oid = FindBuiltIn(catalog.state().core().options, kind, last);
  if (oid != kInvalidOid) return oid;
  return Error(ErrorCode::kUndefinedObject)
      .Message("{} \"{}\" does not exist", kind == BuiltIn::kLanguage ? "language" : "tablespace",
               last);
}

Status GrantOnBuiltIns(SessionCatalog& catalog, const ast::GrantStatement& statement,
                       BuiltIn kind) {
  std::vector<std::pair<Oid, std::string>> things;
  for (const ast::ObjectName& name : statement.objects) {
    HELIOS_TRY(const Oid oid, FindThing(catalog, kind, name));
    things.emplace_back(oid, name.names.back());
  }
  HELIOS_TRY(const AclRequest request, ReadAclRequest(catalog, statement));
  HELIOS_TRY(CheckPrivilegeWords(statement));
  const GrantKind words = GrantKindOf(statement.object_type);
  PrivilegeMask wanted = statement.privileges.empty() ? words.allowed : 0;
  for (const ast::Privilege& privilege : statement.privileges) {
    HELIOS_TRY(const PrivilegeMask mask, ParsePrivilege(privilege, words.allowed, words.word));
    wanted |= mask;
  }
  DdlEditor editor(catalog);
  Granter granter(catalog, editor, request, words.word);
  for (const auto& [oid, name] : things) {
    HELIOS_TRY(granter.ApplyToBuiltIn(kind, oid, name, wanted, statement.privileges.empty()));
  }
  editor.Save();
  return Status::Ok();
}

// Whether the first function that the statement names is one of the catalog.
bool NamesRoutine(SessionCatalog& catalog, const ast::GrantStatement& statement) {
  const Result<FoundRoutine> found =
      FindRoutine(catalog, statement.object_type, statement.objects[0]);
  return !found.ok() || found->routine != nullptr;
}

std::optional<BuiltIn> BuiltInOf(SessionCatalog& catalog, const ast::GrantStatement& statement) {
  if (statement.target != ast::GrantTarget::kObjects) return std::nullopt;
  switch (statement.object_type) {
    case ObjectType::kFunction:
    case ObjectType::kProcedure:
    case ObjectType::kRoutine:
      if (NamesRoutine(catalog, statement)) return std::nullopt;
      return BuiltIn::kFunction;
    case ObjectType::kLanguage:
      return BuiltIn::kLanguage;
    case ObjectType::kTablespace:
      return BuiltIn::kTablespace;
    case ObjectType::kParameter:
      return BuiltIn::kSetting;
    default:
      return std::nullopt;
  }
}

}  // namespace

Status RunGrant(SessionCatalog& catalog, const ast::GrantStatement& statement, UtilityResult*) {
  if (statement.object_type == ObjectType::kLargeObject) {
    return GrantOnLargeObjects(catalog, statement);
  }
  if (const std::optional<BuiltIn> kind = BuiltInOf(catalog, statement)) {
    return GrantOnBuiltIns(catalog, statement, *kind);
  }
  DdlEditor editor(catalog);
  Result<std::vector<const catalog::Object*>> found = FindObjects(catalog, statement);
  if (!found.ok() && !found.status().Is(ErrorCode::kFeatureNotSupported)) return found.status();
  HELIOS_TRY(const AclRequest request, ReadAclRequest(catalog, statement));
  HELIOS_TRY(CheckPrivilegeWords(statement));
  HELIOS_TRY(const std::vector<const catalog::Object*> objects, std::move(found));
  std::vector<Target> targets;
  for (const catalog::Object* object : objects) {
    HELIOS_TRY(RequireGrantOption(catalog, *object));
    HELIOS_TRY(Target target, MakeTarget(catalog, *object, statement));
    targets.push_back(std::move(target));
  }
  Granter granter(catalog, editor, request, "");
  for (const Target& target : targets) HELIOS_TRY(granter.Apply(target));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
