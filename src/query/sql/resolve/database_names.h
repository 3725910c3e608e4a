// Names may begin with the database in which they are used, and with no other.
#pragma once

#include <string>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::sql {

// Whether `name` is not the database that the snapshot shows.
inline bool IsOtherDatabase(const catalog::Snapshot& snapshot, const std::string& name) {
  const catalog::Database* own = snapshot.FindDatabase(snapshot.database());
  return own != nullptr && own->name != name;
}

inline Error OtherDatabase(const std::string& whole_name) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cross-database references are not implemented: {}", whole_name);
}

}  // namespace helios::sql
