#pragma once

#include <rocksdb/db.h>

#include <memory>
#include <string>
#include <vector>

#include "storage/kv/table_load.h"

namespace helios::kv {

// `handles`: of the families. The store's directory holds the files until they are added.
std::unique_ptr<TableLoad> MakeTableLoad(rocksdb::DB* db,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
                                         const std::string& directory);

// Removes the files that a crash has left. Call it before the store is opened.
Status RemoveUnfinishedLoads(const std::string& directory);

}  // namespace helios::kv
