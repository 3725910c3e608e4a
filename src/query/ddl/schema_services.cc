#include "query/ddl/schema_services.h"

#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/temporary_uses.h"

namespace helios::compute {

namespace {

class Services : public SchemaServices {
 public:
  Status DropTables(QueryRunner& runner, const std::vector<Oid>& tables) const override {
    return DropCascading(runner, tables);
  }
  Status CheckLasting(
      SessionCatalog& catalog, const catalog::Snapshot& next,
      const std::vector<std::shared_ptr<const catalog::Object>>& stored) const override {
    return compute::CheckLasting(catalog, next, stored);
  }
};

}  // namespace

const SchemaServices& OwnSchemaServices() {
  static const Services services;
  return services;
}

}  // namespace helios::compute
