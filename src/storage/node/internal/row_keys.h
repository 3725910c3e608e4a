#pragma once

#include <span>

#include "storage_api/layout.h"
#include "storage_api/read_set.h"

namespace helios::storage {

// Whether each range, of the space of the table's rows, is that of one whole row key: [key,
// KeyPrefixEnd(key)). There is at least one.
bool AreRowKeys(const hidb::TableLayout& table, std::span<const hidb::KeyRange> ranges);

}  // namespace helios::storage
