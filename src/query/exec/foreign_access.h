#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "query/exec/executor.h"

namespace helios::sql::plan {
struct ForeignScanNode;
struct WriteTarget;
}  // namespace helios::sql::plan

namespace helios::exec {

// The way to the rows of foreign tables, as one session has it; implemented by compute. `role`
// chooses the user mapping.
//
// Thread safety: none.
class ForeignAccess {
 public:
  virtual ~ForeignAccess() = default;

  // The rows of the node, which outlives the stream. `parameters`: the values of the node's own.
  virtual Result<std::unique_ptr<SystemTableStream>> Scan(const plan::ForeignScanNode& node,
                                                          Oid role,
                                                          std::span<const Value> parameters) = 0;

  // Runs a statement that changes rows of the target at its server, and returns how many. Unless
  // `returned` is null, the rows of RETURNING are appended to its flat vectors, which are those of
  // all columns of the target. More than `row_count_max` changed rows are an error.
  virtual Result<uint64_t> Change(const plan::WriteTarget& target, Oid role, const std::string& sql,
                                  std::span<const Value> parameters, size_t row_count_max,
                                  Chunk* returned) = 0;
};

}  // namespace helios::exec
