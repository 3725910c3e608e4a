#pragma once

#include <rocksdb/table_properties.h>

#include <cstdint>
#include <memory>

namespace helios::kv {

// Has each table file of a family of versions tell its newest timestamp.
std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> NewNewestVersionCollectorFactory();

// Whether the file may hold a version above `timestamp`. Files of earlier releases do not tell.
bool MayHaveNewer(const rocksdb::TableProperties& table, uint64_t timestamp);

}  // namespace helios::kv
