#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

enum class AnalyzeLock : uint8_t {
  kAtOnce,  // Nobody changes the table's definition from the beginning on.
  // Nobody need wait while the table is read. If its rows have moved elsewhere by then, nothing is
  // changed.
  kAtEnd,
};

// Reads the table and puts statistics of its columns, or of those named, into the session's
// catalog. The caller has checked rights and names. Relations without rows of their own have none.
Status AnalyzeTable(QueryRunner& runner, Oid table, const std::vector<std::string>& columns,
                    AnalyzeLock lock = AnalyzeLock::kAtOnce);

}  // namespace helios::compute
