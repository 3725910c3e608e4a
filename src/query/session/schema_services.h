#pragma once

#include <memory>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"

namespace helios::compute {

class QueryRunner;
class SessionCatalog;

// What transactions ask of the statements that change schemas, which stand above sessions.
//
// Thread safety: all calls, each from the thread of its session.
class SchemaServices {
 public:
  virtual ~SchemaServices() = default;
  // Drops tables and all that depends on them, for ON COMMIT DROP.
  virtual Status DropTables(QueryRunner& runner, const std::vector<Oid>& tables) const = 0;
  // 0A000 if one of the objects, which are about to be stored, needs a temporary one.
  virtual Status CheckLasting(
      SessionCatalog& catalog, const catalog::Snapshot& next,
      const std::vector<std::shared_ptr<const catalog::Object>>& stored) const = 0;
};

}  // namespace helios::compute
