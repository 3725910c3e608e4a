// Extensions: those that are there, and those that could be.

#include "query/ddl/databases/extensions.h"

#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/databases/extension_files.h"

namespace helios::compute {

namespace {

// Each with the version that is installed, if any.
Result<std::vector<std::pair<ExtensionFiles, std::string>>> ExtensionsInFiles(
    SessionCatalog& catalog) {
  std::vector<std::pair<ExtensionFiles, std::string>> all;
  const std::string& path = catalog.state().settings().Raw("extension_control_path");
  for (const std::string& name : ListExtensionFiles(path)) {
    if (FindAvailableExtension(name) != nullptr) continue;
    HELIOS_TRY(ExtensionFiles files, ReadExtensionFiles(path, name));
    const catalog::Extension* const installed = catalog.Current()->FindExtension(name);
    all.emplace_back(std::move(files), installed == nullptr ? "" : installed->version);
  }
  return all;
}

}  // namespace

Status FillPgExtension(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const auto& [name, oid] : catalog.Current()->extensions()) {
    const catalog::Extension* extension = catalog.Current()->FindExtension(name);
    const AvailableExtension* available = FindAvailableExtension(name);
    if (available == nullptr && extension->version.empty()) continue;  // A later server's.
    rows.Set("oid", oid);
    rows.Set("extname", name);
    rows.Set("extowner", extension->owner);
    rows.Set("extnamespace", extension->schema);
    rows.Set("extrelocatable",
             available == nullptr ? extension->is_relocatable : available->schema.empty());
    rows.Set("extversion", available == nullptr ? extension->version : available->version);
    std::vector<Oid> tables;
    std::vector<std::string> conditions;
    for (const auto& [table, condition] : extension->dumped_tables) {
      tables.push_back(table);
      conditions.push_back(condition);
    }
    if (!tables.empty()) {
      rows.Set("extconfig", tables);
      rows.Set("extcondition", conditions);
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillAvailableExtensions(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(const auto in_files, ExtensionsInFiles(catalog));
  for (const auto& [files, installed] : in_files) {
    rows.Set("name", files.name);
    rows.SetOrNull("default_version", files.default_version);
    rows.SetOrNull("installed_version", installed);
    rows.SetOrNull("comment", files.comment);
    rows.End();
  }
  for (const AvailableExtension& extension : AvailableExtensions()) {
    const bool installed = catalog.Current()->FindExtension(extension.name) != nullptr;
    rows.Set("name", extension.name);
    rows.Set("default_version", extension.version);
    rows.SetOrNull("installed_version", installed ? extension.version : "");
    rows.Set("comment", extension.comment);
    rows.End();
  }
  return Status::Ok();
}

Status FillAvailableExtensionVersions(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(const auto in_files, ExtensionsInFiles(catalog));
  for (const auto& [files, installed] : in_files) {
    std::set<std::string> shown;
    for (const auto& [from, version] : files.scripts) {
      if (!shown.insert(version).second || files.ScriptsBetween("", version).empty()) continue;
      rows.Set("name", files.name);
      rows.Set("version", version);
      rows.Set("installed", version == installed);
      rows.Set("superuser", files.needs_superuser);
      rows.Set("trusted", false);
      rows.Set("relocatable", files.is_relocatable);
      rows.SetOrNull("schema", files.schema);
      if (!files.required.empty()) rows.Set("requires", files.required);
      rows.SetOrNull("comment", files.comment);
      rows.End();
    }
  }
  for (const AvailableExtension& extension : AvailableExtensions()) {
    const bool installed = catalog.Current()->FindExtension(extension.name) != nullptr;
    rows.Set("name", extension.name);
    rows.Set("version", extension.version);
    rows.Set("installed", installed);
    rows.Set("superuser", true);
    rows.Set("trusted", true);
    rows.Set("relocatable", extension.schema.empty());
    rows.SetOrNull("schema", extension.schema);
    rows.Set("comment", extension.comment);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
