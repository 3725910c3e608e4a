#include "dialect/pg/system_views/publications.h"

#include <algorithm>

#include "dialect/pg/functions/stored_text.h"

namespace helios::compute {

using catalog::Publication;

Status FillPgPublication(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const Publication* publication : catalog::Publications(*catalog.Current())) {
    rows.Set("oid", publication->oid);
    rows.Set("pubname", publication->name);
    rows.Set("pubowner", publication->owner);
    rows.Set("puballtables", publication->all_tables);
    rows.Set("pubinsert", (publication->actions & Publication::kInsert) != 0);
    rows.Set("pubupdate", (publication->actions & Publication::kUpdate) != 0);
    rows.Set("pubdelete", (publication->actions & Publication::kDelete) != 0);
    rows.Set("pubtruncate", (publication->actions & Publication::kTruncate) != 0);
    rows.Set("pubviaroot", publication->via_root);
    rows.Set("pubgencols", 'n');
    rows.End();
  }
  return Status::Ok();
}

Status FillPgPublicationRel(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Publication* publication : catalog::Publications(*snapshot)) {
    for (const auto* entry : catalog::PublishedTablesOf(*snapshot, publication->oid)) {
      rows.Set("oid", entry->oid);
      rows.Set("prpubid", entry->publication);
      rows.Set("prrelid", entry->table);
      rows.SetOrNull("prqual", entry->filter_sql.text);
      rows.SetOrNull("prattrs", entry->columns);
      rows.End();
    }
  }
  return Status::Ok();
}

Status FillPgPublicationNamespace(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Publication* publication : catalog::Publications(*snapshot)) {
    for (const auto* entry : catalog::PublishedSchemasOf(*snapshot, publication->oid)) {
      rows.Set("oid", entry->oid);
      rows.Set("pnpubid", entry->publication);
      rows.Set("pnnspid", entry->published);
      rows.End();
    }
  }
  return Status::Ok();
}

Status FillPgPublicationTables(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Publication* publication : catalog::Publications(*snapshot)) {
    for (const auto& [table, entry] : catalog::TablesPublishedBy(*snapshot, *publication)) {
      rows.Set("pubname", publication->name);
      rows.Set("schemaname", snapshot->FindSchema(table->schema)->name);
      rows.Set("tablename", table->name);
      std::vector<std::string> names;
      for (const catalog::Column& column : table->columns) {
        const bool is_listed = entry == nullptr || entry->columns.empty() ||
                               std::ranges::count(entry->columns, column.number) > 0;
        if (!column.dropped && is_listed) names.push_back(column.name);
      }
      rows.SetOrNull("attnames", names);
      if (entry != nullptr && !entry->filter_sql.empty()) {
        rows.Set("rowfilter", ShowExpression(catalog, entry->filter_sql.text, table, {}, false));
      }
      rows.End();
    }
  }
  return Status::Ok();
}

}  // namespace helios::compute
