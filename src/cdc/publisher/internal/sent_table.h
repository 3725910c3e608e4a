// What the publications that a client has asked for say of one table, taken together.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "cdc/publisher/internal/row_filter.h"
#include "query/session/changes/change.h"

namespace helios::publisher {

struct SentTable {
  compute::ChangedTablePtr definition;
  uint8_t actions =
      0;  // Of catalog::Publication::Action. 0: nothing is sent, and the rest is empty.

  // What the client knows it as: itself, or a table that it is a partition of.
  Oid oid = kInvalidOid;
  std::string schema;
  std::string name;
  std::vector<uint32_t> positions;  // Of the columns that are sent, in that order.
  std::map<uint8_t, std::unique_ptr<RowFilter>> filters;  // By action. Absent: all rows.
};

// 0A000 if the publications have different column lists for the table.
Result<SentTable> MakeSentTable(compute::ChangedTablePtr definition,
                                std::span<const std::string> publications,
                                const TextFormat& format);

}  // namespace helios::publisher
