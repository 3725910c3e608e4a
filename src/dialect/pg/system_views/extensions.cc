// Extensions: those that are there, and those that could be.

#include "query/ddl/databases/extensions.h"

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgExtension(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const auto& [name, oid] : catalog.Current()->extensions()) {
    const catalog::Extension* extension = catalog.Current()->FindExtension(name);
    const AvailableExtension* available = FindAvailableExtension(name);
    if (available == nullptr) continue;  // A later server's.
    rows.Set("oid", oid);
    rows.Set("extname", name);
    rows.Set("extowner", extension->owner);
    rows.Set("extnamespace", extension->schema);
    rows.Set("extrelocatable", available->schema.empty());
    rows.Set("extversion", available->version);
    rows.End();
  }
  return Status::Ok();
}

Status FillAvailableExtensions(SessionCatalog& catalog, SystemRowBuilder& rows) {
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
