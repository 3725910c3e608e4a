// A schema has no options, so its default collation travels through pg_dump as a security label.
#include <memory>

#include "common/catalog/field_options.h"
#include "common/types/text.h"
#include "dialect/pg/system_views/row_builder.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

namespace {

Status FillLabels(SessionCatalog& catalog, bool has_names, SystemRowBuilder& rows) {
  constexpr Oid kNamespaceClass = 2615;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Object* const object : snapshot->Schemas()) {
    const catalog::Schema& schema = *snapshot->FindSchema(object->oid);
    if (schema.default_collation.empty()) continue;
    rows.Set("objoid", schema.oid);
    rows.Set("classoid", kNamespaceClass);
    rows.Set("objsubid", 0);
    rows.Set("provider", catalog::kDefaultCollationOption);
    rows.Set("label", schema.default_collation);
    if (has_names) {
      rows.Set("objtype", "schema");
      rows.Set("objnamespace", schema.oid);
      rows.Set("objname", QuoteIdentifier(schema.name));
    }
    rows.End();
  }
  return Status::Ok();
}

}  // namespace

Status FillPgSeclabel(SessionCatalog& catalog, SystemRowBuilder& rows) {
  return FillLabels(catalog, /*has_names=*/false, rows);
}

Status FillPgSeclabels(SessionCatalog& catalog, SystemRowBuilder& rows) {
  return FillLabels(catalog, /*has_names=*/true, rows);
}

}  // namespace helios::compute
