// The columns of a changed row as both formats of wal2json show them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cdc/publisher/internal/value_writer.h"
#include "cdc/publisher/internal/wal2json_options.h"

namespace helios::publisher {

// Each field is JSON.
struct JsonColumn {
  std::string name;
  std::string type;
  std::string type_oid;
  std::string position;
  std::string optional;
  std::string value;  // Empty for kPrimaryKey.
};

enum class ColumnSet : uint8_t {
  kNewRow,    // Without the values that an update has left out.
  kIdentity,  // As the row was before the change.
  kPrimaryKey,
};

Result<std::vector<JsonColumn>> JsonColumnsOf(const compute::Change& change, ColumnSet set,
                                              const Wal2JsonOptions& options,
                                              const ValueWriter& values);

}  // namespace helios::publisher
