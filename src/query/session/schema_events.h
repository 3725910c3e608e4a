#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/base/status.h"

namespace helios::compute {

// The event triggers around a statement, as the statement itself sees them.
class SchemaEvents {
 public:
  virtual ~SchemaEvents() = default;
  // Fires table_rewrite before rows of a table are written anew. `reason`: bits of those below; 0:
  // PostgreSQL would not write them.
  virtual Status BeforeRewrite(Oid table, int32_t reason) = 0;
};

inline constexpr int32_t kRewriteForDefault = 2;
inline constexpr int32_t kRewriteForType = 4;

}  // namespace helios::compute
