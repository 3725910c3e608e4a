#include "query/ddl/replication/publications.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/catalog/inheritance.h"
#include "common/catalog/names.h"
#include "common/catalog/publication.h"
#include "common/types/text.h"
#include "query/ddl/databases/databases.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/replication/published_tables.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::PublicationAction;
using catalog::Publication;

// --- options

Result<uint8_t> ReadPublishOption(const std::string& text) {
  static constexpr std::pair<std::string_view, uint8_t> kActions[] = {
      {"insert", Publication::kInsert},
      {"update", Publication::kUpdate},
      {"delete", Publication::kDelete},
      {"truncate", Publication::kTruncate}};
  const Result<std::vector<std::string>> words = catalog::ParseNameList(text);
  if (!words.ok()) {
    return Error(ErrorCode::kSyntaxError).Message("invalid list syntax for \"publish\" option");
  }
  uint8_t actions = 0;
  for (const std::string& word : *words) {
    const auto* const found =
        std::ranges::find_if(kActions, [&word](const auto& one) { return one.first == word; });
    if (found == std::end(kActions)) {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized value for publication option \"publish\": \"{}\"", word);
    }
    actions |= found->second;
  }
  return actions;
}

Status SetPublicationOptions(const std::vector<ast::Option>& options, Publication* publication) {
  std::set<std::string_view> seen;
  for (const ast::Option& option : options) {
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
    }
    const bool has_value = option.value_kind != ast::OptionValueKind::kNone;
    if (option.name == "publish") {
      if (!has_value) return Error(ErrorCode::kSyntaxError).Message("publish requires a parameter");
      HELIOS_TRY(publication->actions, ReadPublishOption(option.text));
    } else if (option.name == "publish_via_partition_root") {
      publication->via_root = true;
      if (has_value) {
        HELIOS_TRY(publication->via_root, ReadBooleanOption(options, option.name, true));
      }
    } else {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized publication parameter: \"{}\"", option.name);
    }
  }
  return Status::Ok();
}

// --- what a statement names

struct NamedMembers {
  std::map<Oid, const ast::PublicationMember*> tables;
  std::set<Oid> schemas;
};

bool IsNarrowed(const ast::PublicationMember& member) {
  return member.where != nullptr || !member.columns.empty();
}

Result<Oid> FindMemberSchema(SessionCatalog& catalog, const std::string& name) {
  if (!name.empty()) {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, name));
    return schema->oid;
  }
  for (const Oid schema : catalog.SearchPath()) {
    if (schema != catalog.temporary_schema()) return schema;
  }
  return Error(ErrorCode::kInvalidSchemaName)
      .Message("no schema has been selected for CURRENT_SCHEMA");
}

// The table, and without ONLY those that inherit from it. They are locked against DROP and ALTER.
Status AddNamedTable(SessionCatalog& catalog, const ast::PublicationMember& member,
                     NamedMembers* named) {
  const auto refuse = [&member](std::string_view kind) -> Status {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("cannot add relation \"{}\" to publication", member.table.name)
        .Detail("This operation is not supported for {}.", kind);
  };
  if (NamesSystemTable(catalog, member.table)) return refuse("system tables");
  HELIOS_TRY(const catalog::Object* relation, FindRelation(catalog, member.table));
  if (relation->kind() == catalog::ObjectKind::kSequence) return refuse("sequences");
  if (relation->kind() != catalog::ObjectKind::kTable) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is an index", relation->name);
  }
  const auto& table = static_cast<const catalog::Table&>(*relation);
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<const catalog::Table*> tables = {&table};
  if (!member.table.only) tables = catalog::InheritanceTree(*snapshot, table);
  for (const catalog::Table* one : tables) {
    const auto [known, is_new] = named->tables.emplace(one->oid, &member);
    if (!is_new && (IsNarrowed(member) || IsNarrowed(*known->second))) {
      const bool has_filter = member.where != nullptr || known->second->where != nullptr;
      return Error(ErrorCode::kDuplicateObject)
          .Message("conflicting or redundant {} for table \"{}\"",
                   has_filter ? "WHERE clauses" : "column lists", one->name);
    }
    HELIOS_TRY(
        catalog.LockRelation(one->oid, hidb::TableLockMode::kShareUpdateExclusive, one->name));
  }
  return Status::Ok();
}

Result<NamedMembers> FindNamedMembers(SessionCatalog& catalog,
                                      const ast::PublicationStatement& statement) {
  NamedMembers named;
  for (const ast::PublicationMember& member : statement.members) {
    if (statement.action == PublicationAction::kDrop && IsNarrowed(member)) {
      return Error(ErrorCode::kSyntaxError)
          .Message("cannot use {} when removing a table from a publication",
                   member.where != nullptr ? "a WHERE clause" : "a column list");
    }
    if (!member.is_schema) {
      HELIOS_TRY(AddNamedTable(catalog, member, &named));
      continue;
    }
    if (statement.action != PublicationAction::kDrop && !catalog.state().IsSuperuser()) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message("must be superuser to publish the tables of a schema");
    }
    HELIOS_TRY(const Oid schema, FindMemberSchema(catalog, member.schema));
    named.schemas.insert(schema);
  }
  return named;
}

// --- members

Status AlreadyMember(std::string_view kind, const catalog::Object& object,
                     const Publication& publication) {
  return Error(ErrorCode::kDuplicateObject)
      .Message("{} \"{}\" is already member of publication \"{}\"", kind, object.name,
               publication.name);
}

Status AddSchemaMember(DdlEditor& editor, const Publication& publication, Oid oid) {
  const catalog::Schema* schema = editor.current().FindSchema(oid);
  if (schema == nullptr) return NoSuchObject(catalog::ObjectKind::kSchema, std::to_string(oid));
  if (oid == catalog::kPgCatalogSchema || oid == catalog::kToastSchema ||
      oid == editor.catalog().temporary_schema()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("cannot add schema \"{}\" to publication", schema->name)
        .Detail("This operation is not supported for system schemas and temporary ones.");
  }
  if (catalog::FindPublishedSchema(editor.current(), publication.oid, oid) != nullptr) {
    return AlreadyMember("schema", *schema, publication);
  }
  auto entry = std::make_shared<catalog::PublishedSchema>();
  entry->name = catalog::MemberName(publication.oid, oid);
  entry->publication = publication.oid;
  entry->published = oid;
  HELIOS_TRY(entry->oid, editor.catalog().NewOid());
  editor.Put(std::move(entry));
  // A concurrent DROP SCHEMA must not leave the entry behind.
  editor.Put(editor.CopyObject(oid));
  return Status::Ok();
}

Status AddMembers(DdlEditor& editor, const Publication& publication, const NamedMembers& named) {
  SessionCatalog& catalog = editor.catalog();
  for (const auto& [oid, member] : named.tables) {
    const catalog::Table& table = *editor.current().FindTable(oid);
    HELIOS_TRY(RequireOwner(catalog, table));
    if (catalog::FindPublishedTable(editor.current(), publication.oid, oid) != nullptr) {
      return AlreadyMember("relation", table, publication);
    }
    HELIOS_TRY(auto entry, MakePublishedTable(catalog, publication, table, *member));
    HELIOS_TRY(entry->oid, catalog.NewOid());
    editor.Put(std::move(entry));
  }
  for (const Oid oid : named.schemas) HELIOS_TRY(AddSchemaMember(editor, publication, oid));
  return Status::Ok();
}

Status DropMembers(DdlEditor& editor, const Publication& publication, const NamedMembers& named) {
  for (const auto& [oid, member] : named.tables) {
    const auto* entry = catalog::FindPublishedTable(editor.current(), publication.oid, oid);
    if (entry == nullptr) {
      return Error(ErrorCode::kUndefinedObject)
          .Message("relation \"{}\" is not part of the publication",
                   editor.current().FindTable(oid)->name);
    }
    editor.Remove(entry->oid);
  }
  for (const Oid oid : named.schemas) {
    const auto* entry = catalog::FindPublishedSchema(editor.current(), publication.oid, oid);
    if (entry == nullptr) {
      const catalog::Schema* schema = editor.current().FindSchema(oid);
      return Error(ErrorCode::kUndefinedObject)
          .Message("tables from schema \"{}\" are not part of the publication",
                   schema == nullptr ? std::to_string(oid) : schema->name);
    }
    editor.Remove(entry->oid);
  }
  return Status::Ok();
}

// What must hold of the publication after each change.
Status CheckPublication(const catalog::Snapshot& snapshot, const Publication& publication) {
  const bool has_schemas = !catalog::PublishedSchemasOf(snapshot, publication.oid).empty();
  for (const auto* entry : catalog::PublishedTablesOf(snapshot, publication.oid)) {
    const catalog::Table* table = snapshot.FindTable(entry->table);
    if (table == nullptr || (entry->columns.empty() && entry->filter_sql.empty())) continue;
    if (has_schemas && !entry->columns.empty()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("cannot use column list for relation \"{}\" in publication \"{}\"", table->name,
                   publication.name)
          .Detail("A publication with TABLES IN SCHEMA cannot have column lists.");
    }
    if (table->table_kind == catalog::TableKind::kPartitioned && !publication.via_root) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message(
              "cannot set parameter \"publish_via_partition_root\" to false for publication \"{}\"",
              publication.name)
          .Detail("It has a WHERE clause or a column list for partitioned table \"{}\".",
                  table->name);
    }
  }
  return Status::Ok();
}

// --- statements

Result<std::shared_ptr<Publication>> NewPublication(SessionCatalog& catalog,
                                                    const ast::PublicationStatement& statement) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Database& database = *snapshot->FindDatabase(snapshot->database());
  if (!HasPrivilege(*snapshot, catalog.role(), database,
                    catalog::MaskOf(catalog::Privilege::kCreate))) {
    return PermissionDenied(database);
  }
  if (statement.all_tables && !catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to create FOR ALL TABLES publication");
  }
  if (catalog::FindPublication(*snapshot, statement.name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("publication \"{}\" already exists", statement.name);
  }
  auto publication = std::make_shared<Publication>();
  publication->name = statement.name;
  publication->all_tables = statement.all_tables;
  HELIOS_TRY(publication->oid, catalog.NewOid());
  HELIOS_TRY(publication->owner, OwnerOfNew(catalog));
  return publication;
}

Result<std::shared_ptr<Publication>> TakePublication(SessionCatalog& catalog,
                                                     const ast::PublicationStatement& statement) {
  const Publication* found = catalog::FindPublication(*catalog.Current(), statement.name);
  if (found == nullptr) return NoSuchObject(catalog::ObjectKind::kPublication, statement.name);
  HELIOS_TRY(RequireOwner(catalog, *found));
  if (found->all_tables && !statement.members.empty()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("publication \"{}\" is defined as FOR ALL TABLES", found->name)
        .Detail("Tables and schemas cannot be added to it or dropped from it.");
  }
  return std::make_shared<Publication>(*found);
}

}  // namespace

Status RunPublication(SessionCatalog& catalog, const ast::PublicationStatement& statement) {
  HELIOS_TRY(catalog.LockName(catalog::kPgPublication, statement.name));
  HELIOS_TRY(const std::shared_ptr<Publication> publication,
             statement.action == PublicationAction::kCreate ? NewPublication(catalog, statement)
                                                            : TakePublication(catalog, statement));
  HELIOS_TRY(SetPublicationOptions(statement.options, publication.get()));
  HELIOS_TRY(const NamedMembers named, FindNamedMembers(catalog, statement));
  DdlEditor editor(catalog);
  if (statement.action != PublicationAction::kCreate) {
    // DROP, OWNER TO or COMMENT may have come while this statement waited for a table.
    const Publication* now = catalog::FindPublication(editor.current(), publication->oid);
    if (now == nullptr) return NoSuchObject(catalog::ObjectKind::kPublication, statement.name);
    publication->owner = now->owner;
    publication->comments = now->comments;
  }
  // Also when only members change: a concurrent DROP must not leave them behind.
  editor.Put(publication);
  if (statement.action == PublicationAction::kSet) RemovePublished(editor, publication->oid);
  HELIOS_TRY(statement.action == PublicationAction::kDrop
                 ? DropMembers(editor, *publication, named)
                 : AddMembers(editor, *publication, named));
  HELIOS_TRY(CheckPublication(editor.current(), *publication));
  editor.Save();
  return Status::Ok();
}

void RemovePublished(DdlEditor& editor, Oid oid) {
  std::vector<Oid> entries;
  for (const catalog::Object* user : editor.current().UsersOf(oid)) {
    if (user->kind() == catalog::ObjectKind::kPublishedTable ||
        user->kind() == catalog::ObjectKind::kPublishedSchema) {
      entries.push_back(user->oid);
    }
  }
  for (const Oid entry : entries) editor.Remove(entry);
}

std::vector<const catalog::Object*> PublishersOf(const catalog::Snapshot& snapshot, Oid table,
                                                 const catalog::Column& column) {
  std::vector<const catalog::Object*> entries;
  for (const catalog::PublishedTable* entry : catalog::PublishedTablesOf(snapshot, table)) {
    if (std::ranges::count(entry->columns, column.number) > 0 ||
        sql::NamesRowColumn(entry->filter_sql, column.name)) {
      entries.push_back(entry);
    }
  }
  return entries;
}

}  // namespace helios::compute
