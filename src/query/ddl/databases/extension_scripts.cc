#include "query/ddl/databases/extension_scripts.h"

#include <algorithm>

#include "common/base/stack.h"
#include "common/sys/files.h"
#include "common/types/text.h"
#include "query/ddl/databases/extension_files.h"
#include "query/ddl/databases/extensions.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

using catalog::Extension;

void ChangeExtension(SessionCatalog& catalog, Oid oid,
                     const std::function<void(Extension&)>& change) {
  DdlEditor editor(catalog);
  auto extension = editor.Copy<Extension>(oid);
  change(*extension);
  std::erase_if(extension->members,
                [&](Oid member) { return editor.current().Find(member) == nullptr; });
  std::ranges::sort(extension->members);
  editor.Put(std::move(extension));
  editor.Save();
}

Status FillPlaceholder(const std::string& mark, const std::string& name, std::string* script) {
  const std::string quoted = QuoteIdentifier(name);
  for (size_t at = script->find(mark); at != std::string::npos;
       at = script->find(mark, at + quoted.size())) {
    // The mark may stand inside any kind of quotes.
    if (name.find_first_of("\"$'\\") != std::string::npos)
      return Error(ErrorCode::kInvalidTextRepresentation)
          .Message("invalid character in \"{}\", which an extension's script names", name);
    script->replace(at, mark.size(), quoted);
  }
  return Status::Ok();
}

Result<std::string> ReadScript(const catalog::Snapshot& snapshot, const Extension& extension,
                               const std::string& path) {
  HELIOS_TRY(std::string script, sys::ReadFile(path));
  HELIOS_TRY(ValidateUtf8(script));
  // Such a line keeps people from giving the file to psql.
  for (size_t at = script.find("\\echo"); at != std::string::npos;
       at = script.find("\\echo", at + 1)) {
    if (at == 0 || script[at - 1] == '\n') script.replace(at, 2, "--");
  }
  HELIOS_TRY(FillPlaceholder("@extschema@", snapshot.FindSchema(extension.schema)->name, &script));
  HELIOS_TRY(FillPlaceholder("@extowner@", RoleOrNobody(snapshot, extension.owner).name, &script));
  for (const Oid oid : extension.required) {
    const catalog::Object& other = *snapshot.Find(oid);
    HELIOS_TRY(FillPlaceholder("@extschema:" + other.name + "@",
                               snapshot.FindSchema(other.schema)->name, &script));
  }
  return script;
}

Status RunScript(SessionParts& session, const std::string& script, ResultSink& sink) {
  HELIOS_TRY(std::vector<sql::RawStatement> statements, sql::Parse(script));
  for (sql::RawStatement& raw : statements) {
    if (raw.statement->kind == ast::StatementKind::kTransaction)
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("transaction control statements are not allowed within an extension script");
    Portal portal;
    portal.prepared = std::make_shared<PreparedStatement>();
    portal.prepared->statement = std::move(raw.statement);
    HELIOS_TRY(session.StartPortal(portal, sink));
    for (Chunk rows; portal.rows != nullptr;) {
      HELIOS_TRY(portal.rows->Next(&rows));
      if (rows.row_count() == 0) break;
    }
  }
  return Status::Ok();
}

// What this transaction has made since `before`, without the parts of tables.
std::vector<Oid> NewObjects(SessionCatalog& catalog, const catalog::Snapshot& before) {
  const auto now = catalog.Current();
  const auto committed = catalog.state().core().catalog.Current(now->database());
  std::vector<Oid> made;
  for (const auto& [oid, object] : now->objects()) {
    if (before.Find(oid) != nullptr || committed->Find(oid) != nullptr ||
        catalog::TraitsOf(object->kind()).is_shared)
      continue;
    const bool is_part = catalog::TableOf(*object) != kInvalidOid &&
                         object->kind() != catalog::ObjectKind::kSequence;
    if (!is_part && !catalog::IsTemporarySchema(*now, oid) &&
        !catalog::IsTemporarySchema(*now, object->schema) &&
        ExtensionOfMember(*now, oid) == nullptr)
      made.push_back(oid);
  }
  return made;
}

Status RunScripts(SessionParts& session, const ExtensionFiles& files, const std::string& version,
                  ResultSink& sink) {
  SessionCatalog& catalog = session.catalog();
  const auto before = catalog.Current();
  const Extension& extension = *before->FindExtension(files.name);
  const std::vector<std::string> paths = files.ScriptsBetween(extension.version, version);
  if (paths.empty())
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("extension \"{}\" has no installation script nor update path for version \"{}\"",
                 files.name, version);
  std::string search_path = QuoteIdentifier(before->FindSchema(extension.schema)->name);
  for (const Oid oid : extension.required) {
    const Oid schema = before->Find(oid)->schema;
    if (schema != catalog::kPgCatalogSchema)
      search_path += ", " + QuoteIdentifier(before->FindSchema(schema)->name);
  }
  Settings& settings = session.state().settings();
  const size_t mark = settings.Mark();
  settings.SetInternal("search_path", search_path + ", pg_temp", /*local=*/true);
  settings.SetInternal("check_function_bodies", "off", /*local=*/true);
  settings.SetInternal("client_min_messages", "warning", /*local=*/true);
  ChangeExtension(catalog, extension.oid, [&](Extension& one) {
    one.is_installing = true;
    one.version = version;
  });
  for (const std::string& path : paths) {
    std::string script(files.built_in_script);
    if (script.empty()) {
      HELIOS_TRY(script, ReadScript(*before, extension, path));
    }
    Status status = RunScript(session, script, sink);
    if (status.ok()) continue;
    status.mutable_info().position = 0;
    if (status.info().hint.empty())
      status.mutable_info().hint = "The statement is in " + path.substr(path.rfind('/') + 1) + ".";
    return status;
  }
  settings.EndLocal(mark, settings.Mark());
  if (catalog.Current()->Find(extension.oid) == nullptr)
    return NoSuchObject(extension.kind(), files.name);
  const std::vector<Oid> made = NewObjects(catalog, *before);
  ChangeExtension(catalog, extension.oid, [&](Extension& one) {
    one.is_installing = false;
    one.members.insert(one.members.end(), made.begin(), made.end());
  });
  return Status::Ok();
}

Result<ExtensionFiles> RequireFiles(SessionCatalog& catalog, const std::string& name) {
  if (InstallingExtension(*catalog.Current()) != nullptr)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("nested CREATE EXTENSION is not supported");
  HELIOS_TRY(ExtensionFiles files,
             ReadExtensionFiles(catalog.state().settings().Raw("extension_control_path"), name));
  if (!files.needs_superuser || catalog.state().IsSuperuser()) return files;
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to create extension \"{}\"", name)
      .Hint("Must be superuser to create or update this extension.");
}

Result<std::vector<Oid>> FindRequired(SessionCatalog& catalog, const ExtensionFiles& files) {
  std::vector<Oid> required;
  for (const std::string& name : files.required) {
    const Extension* const found = catalog.Current()->FindExtension(name);
    if (found == nullptr)
      return Error(ErrorCode::kUndefinedObject)
          .Message("required extension \"{}\" is not installed", name)
          .Hint("Use CREATE EXTENSION ... CASCADE to install required extensions too.");
    required.push_back(found->oid);
  }
  return required;
}

Status ChangeMembers(SessionCatalog& catalog, const Extension& extension,
                     const ast::AlterExtensionStatement& statement) {
  HELIOS_TRY(const catalog::Object* object,
             FindObject(catalog, statement.member_type, statement.member));
  if (object == nullptr || catalog::TraitsOf(object->kind()).is_shared ||
      object->kind() == catalog::ObjectKind::kIndex || object->kind() == extension.kind() ||
      object->oid == extension.schema)
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("cannot add an object of this type to an extension");
  HELIOS_TRY(RequireOwner(catalog, *object));
  const Extension* const holder = ExtensionOfMember(*catalog.Current(), object->oid);
  const bool adds = statement.action == ast::ExtensionAction::kAddMember;
  if (adds ? holder != nullptr : holder == nullptr || holder->oid != extension.oid)
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("{} is {} a member of extension \"{}\"", DescribeObject(catalog, *object),
                 adds ? "already" : "not", adds ? holder->name : extension.name);
  ChangeExtension(catalog, extension.oid, [&](Extension& one) {
    std::erase(one.members, object->oid);
    one.dumped_tables.erase(object->oid);
    if (adds) one.members.push_back(object->oid);
  });
  return Status::Ok();
}

}  // namespace

Status CreateExtensionFromFiles(SessionParts& session,
                                const ast::CreateExtensionStatement& statement, ResultSink& sink) {
  HELIOS_TRY(CheckStack());  // Extensions may require each other.
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(const ExtensionFiles files, RequireFiles(catalog, statement.name));
  std::string version = files.default_version;
  std::string schema = files.schema;
  const bool cascades = std::ranges::count(statement.options, "cascade", &ast::Option::name) > 0;
  ast::CreateExtensionStatement needed;
  for (const ast::Option& option : statement.options) {
    if (option.name == "new_version") {
      version = option.text;
      continue;
    }
    needed.options.push_back(option);
    if (option.name != "schema") continue;
    if (schema.empty()) schema = option.text;
    if (schema != option.text && !cascades)
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("extension \"{}\" must be installed in schema \"{}\"", files.name, schema);
  }
  for (const std::string& name : files.required) {
    needed.name = name;
    if (cascades && catalog.Current()->FindExtension(name) == nullptr)
      HELIOS_TRY(RunCreateExtension(session, needed, sink));
  }
  if (!files.schema.empty() && catalog.Current()->FindSchema(schema) == nullptr) {
    ast::CreateSchemaStatement own;
    own.name = schema;
    HELIOS_TRY(RunCreateSchema(session, own, sink));
  }
  auto extension = std::make_shared<Extension>();
  extension->name = files.name;
  extension->is_relocatable = files.is_relocatable;
  if (!files.comment.empty()) extension->comments[0] = files.comment;
  HELIOS_TRY(extension->required, FindRequired(catalog, files));
  HELIOS_TRY(extension->schema,
             CreationSchema(catalog, schema.empty() ? ast::NameList{files.name}
                                                    : ast::NameList{schema, files.name}));
  HELIOS_TRY(extension->owner, OwnerOfNew(catalog));
  HELIOS_TRY(extension->oid, catalog.NewOid());
  DdlEditor editor(catalog);
  editor.Put(std::move(extension));
  editor.Save();
  return RunScripts(session, files, version, sink);
}

Status RunAlterExtension(SessionParts& session, const ast::AlterExtensionStatement& statement,
                         ResultSink& sink) {
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(catalog.LockName(kInvalidOid, statement.name));
  const auto snapshot = catalog.Current();
  const Extension* const extension = snapshot->FindExtension(statement.name);
  if (extension == nullptr) return NoSuchObject(catalog::ObjectKind::kExtension, statement.name);
  HELIOS_TRY(RequireOwner(catalog, *extension));
  if (statement.action != ast::ExtensionAction::kUpdate)
    return ChangeMembers(catalog, *extension, statement);
  ExtensionFiles files;
  files.name = statement.name;
  std::string present = extension->version;
  if (const AvailableExtension* built_in = FindAvailableExtension(statement.name)) {
    present = files.default_version = built_in->version;
  } else {
    HELIOS_TRY(files, RequireFiles(catalog, statement.name));
  }
  const std::string& version =
      statement.version.empty() ? files.default_version : statement.version;
  if (version == present) {
    session.state().SendNotice(
        Notice::Severity::kNotice, "00000",
        fmt::format("version \"{}\" of extension \"{}\" is already installed", version,
                    files.name));
    return Status::Ok();
  }
  HELIOS_TRY(const std::vector<Oid> required, FindRequired(catalog, files));
  ChangeExtension(catalog, extension->oid, [&](Extension& one) { one.required = required; });
  return RunScripts(session, files, version, sink);
}

const Extension* ExtensionOfMember(const catalog::Snapshot& snapshot, Oid object) {
  for (const auto& [name, oid] : snapshot.extensions()) {
    const Extension* const extension = snapshot.FindExtension(name);
    if (std::ranges::binary_search(extension->members, object)) return extension;
  }
  return nullptr;
}

const Extension* InstallingExtension(const catalog::Snapshot& snapshot) {
  for (const auto& [name, oid] : snapshot.extensions()) {
    const Extension* const extension = snapshot.FindExtension(name);
    if (extension->is_installing) return extension;
  }
  return nullptr;
}

}  // namespace helios::compute
