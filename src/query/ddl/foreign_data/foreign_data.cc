#include "query/ddl/foreign_data/foreign_data.h"

#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/types/text.h"
#include "query/ddl/foreign_data/foreign_options.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"

namespace helios::compute {

namespace {

using catalog::ForeignServer;
using catalog::ObjectKind;
using catalog::UserMapping;
using catalog::Wrapper;
using catalog::WrapperCode;
using ForeignStatement = sql::ast::ForeignDataStatement;

Status SaveForeign(SessionCatalog& catalog, std::shared_ptr<catalog::Object> object) {
  DdlEditor editor(catalog);
  editor.Put(std::move(object));
  editor.Save();
  return Status::Ok();
}

// The object of this name, or null. Others who name it wait until the transaction ends.
Result<const catalog::Object*> LockForeign(SessionCatalog& catalog, ObjectKind kind,
                                           const std::string& name) {
  HELIOS_TRY(catalog.LockName(catalog::TraitsOf(kind).catalog, name));
  return catalog.Current()->FindNamed(kind, kInvalidOid, name);
}

template <typename T>
Result<const T*> TakeForeign(SessionCatalog& catalog, const std::string& name) {
  const ObjectKind kind = T().kind();
  HELIOS_TRY(const catalog::Object* found, LockForeign(catalog, kind, name));
  if (found == nullptr) return NoSuchObject(kind, name);
  return static_cast<const T*>(found);
}

// 42710, or only a notice after IF NOT EXISTS.
Status ForeignExists(SessionCatalog& catalog, const std::string& message, bool is_conditional) {
  if (!is_conditional) return Error(ErrorCode::kDuplicateObject).Message("{}", message);
  catalog.state().SendNotice(SkipNotice("42710", message));
  return Status::Ok();
}

std::string ExistsAlready(const catalog::Object& object) {
  return fmt::format("{} \"{}\" already exists", catalog::TraitsOf(object.kind()).name,
                     object.name);
}

Status RequireForeignUsage(SessionCatalog& catalog, const catalog::Object& object) {
  const auto usage = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kUsage);
  if (HasPrivilege(*catalog.Current(), catalog.role(), object, usage)) return Status::Ok();
  return PermissionDenied(object);
}

// --- wrappers

Status RequireSuperuserForWrapper(SessionCatalog& catalog, std::string_view verb,
                                  const std::string& name) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to {} foreign-data wrapper \"{}\"", verb, name)
      .Hint("Must be superuser to {} a foreign-data wrapper.", verb);
}

Result<WrapperCode> FindWrapperCode(const catalog::Snapshot& snapshot,
                                    const sql::ast::Option& option) {
  if (option.text.empty()) return WrapperCode::kNone;
  const bool is_handler = option.name == "handler";
  const std::string_view name = std::string_view(option.text).substr(option.text.rfind('.') + 1);
  const catalog::WrapperFunction* const function = catalog::FindWrapperFunction(name);
  if (function != nullptr && function->is_handler == is_handler &&
      (function->extension.empty() || snapshot.FindExtension(function->extension) != nullptr)) {
    return function->code;
  }
  return Error(ErrorCode::kUndefinedFunction)
      .Message("function {}({}) does not exist", option.text, is_handler ? "" : "text[], oid")
      .Hint("A wrapper can only have the functions of the extensions postgres_fdw and file_fdw.");
}

Status DefineWrapper(SessionCatalog& catalog, const ForeignStatement& statement,
                     std::shared_ptr<Wrapper> wrapper) {
  std::set<std::string> seen;
  for (const sql::ast::Option& option : statement.functions) {
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
    }
    WrapperCode& code = option.name == "handler" ? wrapper->handler : wrapper->validator;
    HELIOS_TRY(code, FindWrapperCode(*catalog.Current(), option));
  }
  // Its validator is what keeps others from reading files, and from going without a password.
  if (wrapper->handler != WrapperCode::kNone && wrapper->validator != wrapper->handler) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a handler without the validator of its own extension is not supported");
  }
  HELIOS_TRY(ChangeForeignOptions(catalog, wrapper->validator, OptionsOf::kWrapper,
                                  statement.options, &wrapper->options));
  return SaveForeign(catalog, std::move(wrapper));
}

Status CreateWrapper(SessionCatalog& catalog, const ForeignStatement& statement) {
  HELIOS_TRY(RequireSuperuserForWrapper(catalog, "create", statement.wrapper));
  HELIOS_TRY(const catalog::Object* other,
             LockForeign(catalog, ObjectKind::kWrapper, statement.wrapper));
  if (other != nullptr) return ForeignExists(catalog, ExistsAlready(*other), false);
  auto wrapper = std::make_shared<Wrapper>();
  wrapper->name = statement.wrapper;
  HELIOS_TRY(wrapper->oid, catalog.NewOid());
  HELIOS_TRY(wrapper->owner, OwnerOfNew(catalog));
  return DefineWrapper(catalog, statement, std::move(wrapper));
}

Status AlterWrapper(SessionCatalog& catalog, const ForeignStatement& statement) {
  HELIOS_TRY(RequireSuperuserForWrapper(catalog, "alter", statement.wrapper));
  HELIOS_TRY(const Wrapper* wrapper, TakeForeign<Wrapper>(catalog, statement.wrapper));
  if (!statement.functions.empty() && !catalog.Current()->UsersOf(wrapper->oid).empty()) {
    catalog.state().SendNotice(Notice::Severity::kWarning, "01000",
                               "changing the functions of a foreign-data wrapper can change how "
                               "its tables behave, and make their options invalid");
  }
  return DefineWrapper(catalog, statement, std::make_shared<Wrapper>(*wrapper));
}

// --- servers

Status CreateServer(SessionCatalog& catalog, const ForeignStatement& statement) {
  HELIOS_TRY(const catalog::Object* other,
             LockForeign(catalog, ObjectKind::kServer, statement.server));
  if (other != nullptr) {
    return ForeignExists(catalog, ExistsAlready(*other), statement.is_conditional);
  }
  HELIOS_TRY(const Wrapper* wrapper, TakeForeign<Wrapper>(catalog, statement.wrapper));
  HELIOS_TRY(RequireForeignUsage(catalog, *wrapper));
  auto server = std::make_shared<ForeignServer>();
  server->name = statement.server;
  server->wrapper = wrapper->oid;
  server->type = statement.server_type;
  server->version = statement.version;
  HELIOS_TRY(ChangeForeignOptions(catalog, wrapper->validator, OptionsOf::kServer,
                                  statement.options, &server->options));
  HELIOS_TRY(server->oid, catalog.NewOid());
  HELIOS_TRY(server->owner, OwnerOfNew(catalog));
  return SaveForeign(catalog, std::move(server));
}

Status AlterServer(SessionCatalog& catalog, const ForeignStatement& statement) {
  HELIOS_TRY(const ForeignServer* found, TakeForeign<ForeignServer>(catalog, statement.server));
  HELIOS_TRY(RequireOwner(catalog, *found));
  auto server = std::make_shared<ForeignServer>(*found);
  if (statement.has_version) server->version = statement.version;
  HELIOS_TRY(ChangeForeignOptions(catalog, ValidatorOf(*catalog.Current(), server->oid),
                                  OptionsOf::kServer, statement.options, &server->options));
  return SaveForeign(catalog, std::move(server));
}

// --- user mappings

std::string MappedName(const catalog::Snapshot& snapshot, Oid role) {
  return role == kInvalidOid ? "public" : RoleOrNobody(snapshot, role).name;
}

// The server's owner may change all of its user mappings, and who may use it their own.
Status RequireMappingRight(SessionCatalog& catalog, const ForeignServer& server, Oid role) {
  if (IsOwner(*catalog.Current(), catalog.role(), server)) return Status::Ok();
  return role == catalog.role() ? RequireForeignUsage(catalog, server) : MustBeOwner(server);
}

// A role, a server or a user mapping that is missing: DROP ... IF EXISTS only tells of it.
Status MissingForMapping(SessionCatalog& catalog, const ForeignStatement& statement,
                         Status status) {
  if (statement.action != sql::ast::ForeignAction::kDropMapping || !statement.is_conditional ||
      !status.Is(ErrorCode::kUndefinedObject)) {
    return status;
  }
  catalog.state().SendNotice(SkipNotice("00000", status.info().message));
  return Status::Ok();
}

Status ChangeMapping(SessionCatalog& catalog, const ForeignStatement& statement) {
  Oid role = kInvalidOid;
  if (statement.user.role != sql::ast::RoleKind::kPublic) {
    HELIOS_TRY(const catalog::Role* found, FindRoleByName(catalog, statement.user));
    role = found->oid;
  }
  HELIOS_TRY(const ForeignServer* server, TakeForeign<ForeignServer>(catalog, statement.server));
  HELIOS_TRY(RequireMappingRight(catalog, *server, role));
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const UserMapping* const found = catalog::FindUserMapping(*snapshot, server->oid, role);
  const auto say = [&](std::string_view what) {
    return fmt::format("user mapping for \"{}\" {} for server \"{}\"", MappedName(*snapshot, role),
                       what, server->name);
  };
  const bool creates = statement.action == sql::ast::ForeignAction::kCreateMapping;
  if (creates && found != nullptr) {
    return ForeignExists(catalog, say("already exists"), statement.is_conditional);
  }
  if (!creates && found == nullptr) {
    return Error(ErrorCode::kUndefinedObject).Message("{}", say("does not exist"));
  }
  if (statement.action == sql::ast::ForeignAction::kDropMapping) {
    DdlEditor editor(catalog);
    editor.Remove(found->oid);
    editor.Save();
    return Status::Ok();
  }
  auto mapping = creates ? std::make_shared<UserMapping>() : std::make_shared<UserMapping>(*found);
  if (creates) {
    HELIOS_TRY(mapping->oid, catalog.NewOid());
    mapping->name = catalog::UserMappingName(server->oid, role);
    mapping->owner = role;
    mapping->server = server->oid;
  }
  HELIOS_TRY(ChangeForeignOptions(catalog, ValidatorOf(*snapshot, server->oid),
                                  OptionsOf::kUserMapping, statement.options, &mapping->options));
  return SaveForeign(catalog, std::move(mapping));
}

// --- what statements about any object ask

template <typename T>
Status RenameForeign(SessionCatalog& catalog, const sql::ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Object* other, LockForeign(catalog, T().kind(), statement.new_name));
  HELIOS_TRY(const T* found, TakeForeign<T>(catalog, statement.object.names.back()));
  HELIOS_TRY(RequireOwner(catalog, *found));
  if (other != nullptr) return ForeignExists(catalog, ExistsAlready(*other), false);
  auto copy = std::make_shared<T>(*found);
  copy->name = statement.new_name;
  return SaveForeign(catalog, std::move(copy));
}

template <ObjectKind kind>
Result<const catalog::Object*> FindDroppedForeign(SessionCatalog& catalog,
                                                  const sql::ast::DropStatement& statement,
                                                  const sql::ast::ObjectName& name) {
  HELIOS_TRY(const catalog::Object* found, LockForeign(catalog, kind, name.names.back()));
  const auto* const wrapper = dynamic_cast<const Wrapper*>(found);
  const catalog::Object* const extension =
      wrapper == nullptr ? nullptr : catalog.Current()->Find(wrapper->extension);
  if (extension == nullptr) return FindDroppedByName<kind>(catalog, statement, name);
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop foreign-data wrapper {} because extension {} requires it",
               wrapper->name, extension->name)
      .Hint("You can drop extension {} instead.", extension->name);
}

Status CheckWrapperOwner(const catalog::Object& wrapper, const catalog::Role& owner) {
  if (owner.superuser) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to change owner of foreign-data wrapper \"{}\"", wrapper.name)
      .Hint("The owner of a foreign-data wrapper must be a superuser.");
}

void FindForeignUsers(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                      const catalog::Object& object, std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(object.oid)) {
    dependents->push_back({user->oid, "", 0, false, DescribeObject(catalog, *user)});
  }
}

ObjectIdentity IdentifyMapping(SessionCatalog&, const catalog::Snapshot& snapshot,
                               const catalog::Object& object) {
  const ForeignServer* const server =
      catalog::FindServer(snapshot, static_cast<const UserMapping&>(object).server);
  const std::string server_name = server == nullptr ? "" : server->name;
  const std::string user = MappedName(snapshot, object.owner);
  return {.type = "user mapping",
          .full_name = fmt::format("{} on server {}", QuoteIdentifier(user), server_name),
          .description = fmt::format("user mapping for {} on server {}", user, server_name),
          .address_names = {user},
          .address_arguments = {server_name}};
}

std::string DescribeMapping(SessionCatalog& catalog, const catalog::Object& object) {
  return IdentifyMapping(catalog, *catalog.Current(), object).description;
}

}  // namespace

Status RunForeignData(SessionCatalog& catalog, const ForeignStatement& statement) {
  switch (statement.action) {
    case sql::ast::ForeignAction::kCreateWrapper:
      return CreateWrapper(catalog, statement);
    case sql::ast::ForeignAction::kAlterWrapper:
      return AlterWrapper(catalog, statement);
    case sql::ast::ForeignAction::kCreateServer:
      return CreateServer(catalog, statement);
    case sql::ast::ForeignAction::kAlterServer:
      return AlterServer(catalog, statement);
    default:
      return MissingForMapping(catalog, statement, ChangeMapping(catalog, statement));
  }
}

Status AddWrapperOf(const catalog::Extension& extension, DdlEditor& editor) {
  const catalog::WrapperFunction* const validator =
      catalog::FindWrapperFunction(extension.name + "_validator");
  if (validator == nullptr) return Status::Ok();
  SessionCatalog& catalog = editor.catalog();
  if (!catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to create extension \"{}\"", extension.name)
        .Hint("Must be superuser to create this extension.");
  }
  auto wrapper = std::make_shared<Wrapper>();
  wrapper->name = extension.name;
  if (editor.current().FindNamesake(*wrapper) != nullptr) {
    return ForeignExists(catalog, ExistsAlready(*wrapper), false);
  }
  HELIOS_TRY(wrapper->oid, catalog.NewOid());
  wrapper->owner = extension.owner;
  wrapper->validator = validator->code;
  if (catalog::FindWrapperFunction(validator->code, /*is_handler=*/true) != nullptr)
    wrapper->handler = validator->code;
  wrapper->extension = extension.oid;
  editor.Put(std::move(wrapper));
  return Status::Ok();
}

Result<const ForeignServer*> TakeServer(SessionCatalog& catalog, const std::string& name) {
  HELIOS_TRY(const ForeignServer* server, TakeForeign<ForeignServer>(catalog, name));
  HELIOS_TRY(RequireForeignUsage(catalog, *server));
  return server;
}

WrapperCode ValidatorOf(const catalog::Snapshot& snapshot, Oid server) {
  const ForeignServer* const found = catalog::FindServer(snapshot, server);
  const Wrapper* const wrapper =
      found == nullptr ? nullptr : catalog::FindWrapper(snapshot, found->wrapper);
  return wrapper == nullptr ? WrapperCode::kNone : wrapper->validator;
}

Oid ExtensionOf(const catalog::Snapshot& snapshot, const Wrapper& wrapper) {
  // A handler has the validator of its own extension.
  const catalog::WrapperFunction* const function =
      catalog::FindWrapperFunction(wrapper.validator, /*is_handler=*/false);
  const catalog::Extension* const extension =
      function == nullptr ? nullptr : snapshot.FindExtension(function->extension);
  return extension == nullptr ? kInvalidOid : extension->oid;
}

constinit const KindActions kWrapperActions = {
    .kind = ObjectKind::kWrapper,
    .find = FindByName<ObjectKind::kWrapper>,
    .find_dropped = FindDroppedForeign<ObjectKind::kWrapper>,
    .rename = RenameForeign<Wrapper>,
    .check_owner = CheckWrapperOwner,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = FindForeignUsers,
};

constinit const KindActions kServerActions = {
    .kind = ObjectKind::kServer,
    .find = FindByName<ObjectKind::kServer>,
    .find_dropped = FindDroppedForeign<ObjectKind::kServer>,
    .rename = RenameForeign<ForeignServer>,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = FindForeignUsers,
};

// No statement names one as it names other objects.
constinit const KindActions kUserMappingActions = {
    .kind = ObjectKind::kUserMapping,
    .find = FindByName<ObjectKind::kUserMapping>,
    .find_dropped = FindDroppedByName<ObjectKind::kUserMapping>,
    .rename = RefuseRename,
    .require_comment_right = RequireOwner,
    .describe = DescribeMapping,
    .identify = IdentifyMapping,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
