#include "dialect/pg/system_views/large_objects.h"

#include <functional>

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/large_objects/large_objects.h"

namespace helios::compute {

namespace {

constexpr Oid kPgLargeobjectOid = 2613;

class PageStream : public exec::SystemTableStream {
 public:
  explicit PageStream(std::unique_ptr<hidb::ScanStream> pages) : pages_(std::move(pages)) {}
  Status Next(Chunk* out) override { return pages_->Next(out); }

 private:
  std::unique_ptr<hidb::ScanStream> pages_;
};

Status VisitObjects(SessionCatalog& catalog, std::optional<Oid> wanted,
                    const std::function<void(const LargeObject&)>& visit) {
  LargeObjects objects(catalog.state());
  HELIOS_TRY(const LargeObjectView view, objects.StatementView());
  if (!wanted.has_value()) return objects.ForEach(view, visit);
  HELIOS_TRY(const std::optional<LargeObject> object, objects.Find(*wanted, view));
  if (object.has_value()) visit(*object);
  return Status::Ok();
}

}  // namespace

Result<std::unique_ptr<exec::SystemTableStream>> OpenPgLargeobject(
    SessionCatalog& catalog, std::span<const uint32_t> columns, const SystemRowBuilder& wanted) {
  LargeObjects objects(catalog.state());
  HELIOS_TRY(const LargeObjectView view, objects.StatementView());
  HELIOS_TRY(auto pages, objects.ScanPages(columns, wanted.Wanted("loid"), view));
  return std::unique_ptr<exec::SystemTableStream>(std::make_unique<PageStream>(std::move(pages)));
}

Status FillPgLargeobjectMetadata(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  return VisitObjects(catalog, rows.Wanted("oid"), [&](const LargeObject& object) {
    rows.Set("oid", object.oid);
    rows.Set("lomowner", object.owner);
    if (object.acl.has_value()) rows.Set("lomacl", AclItems(*snapshot, *object.acl));
    rows.End();
  });
}

Status AddLargeObjectComments(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (!rows.Wants("classoid", kPgLargeobjectOid)) return Status::Ok();
  return VisitObjects(catalog, rows.Wanted("objoid"), [&rows](const LargeObject& object) {
    if (object.comment.empty()) return;
    rows.Set("objoid", object.oid);
    rows.Set("classoid", kPgLargeobjectOid);
    rows.Set("description", object.comment);
    rows.End();
  });
}

}  // namespace helios::compute
