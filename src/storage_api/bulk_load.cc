#include "storage_api/bulk_load.h"

#include "storage_api/storage_service.h"

namespace helios::hidb {

BulkLoader* FindBulkLoader(StorageService& storage) {
  auto* const loader = dynamic_cast<BulkLoader*>(&storage);
  return loader != nullptr && loader->takes_loads() ? loader : nullptr;
}

}  // namespace helios::hidb
