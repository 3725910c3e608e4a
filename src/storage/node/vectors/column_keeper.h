// Reads the rows of a table into kept columns. One thread does so for each of them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "storage/node/vectors/index_environment.h"
#include "storage/node/vectors/kept_columns.h"

namespace helios::storage {

using OrdinalOfKey = std::function<std::optional<uint32_t>(std::string_view key)>;
// Empty: the ordinal needs no values.
using KeyOfOrdinal = std::function<Result<std::string>(uint32_t ordinal)>;

// Where they fail, or a large transaction writes to the table, nothing is kept and the next filter
// asks again. Requires: columns are wanted, and they are told of changed rows.
Status FillByScan(const IndexEnvironment& environment, const OrdinalOfKey& ordinal_of,
                  KeptColumns& columns);
Status FillByKeys(const IndexEnvironment& environment, uint32_t ordinal_count,
                  const KeyOfOrdinal& key_of, KeptColumns& columns);

// Reads rows again that have changed since their columns were read.
Status RefreshColumns(const IndexEnvironment& environment, const KeyOfOrdinal& key_of,
                      KeptColumns& columns);

}  // namespace helios::storage
