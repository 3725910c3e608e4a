// What partitioned tables need besides the built-in functions.
#pragma once

#include <cstdint>
#include <span>

#include "common/expr/function.h"

namespace helios::expr {

// Functions that SQL text cannot name, over keys as common/types/codec/partition_row_key.h has
// them. Thread safety: all calls, from any thread; results live forever.
enum class PartitionFunction : uint8_t {
  kRowKey,  // (prefix of the partition, the row's key there): the row's key in the whole table.
  kTable,   // (key in the whole table): the partition's OID.
  kTid,     // (key in the whole table): the row's ctid.
};
const ScalarFunction* GetPartitionFunction(PartitionFunction function);

// Whether tables can be divided by a hash of values of the type.
bool HasPartitionHash(Oid type);
// The hash by which PostgreSQL chooses the partition of a row: its dumps put the rows of each
// partition back where they were. Requires: HasPartitionHash of each type.
uint64_t PartitionHash(std::span<const Vector* const> keys, size_t row);

}  // namespace helios::expr
