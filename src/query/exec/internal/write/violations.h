// Error texts as PostgreSQL words them. Their details show only what the current
// role may read: they are empty where nothing is left.
#pragma once

#include <string>
#include <vector>

#include "query/exec/internal/operator.h"

namespace helios::exec {

// A value as the detail of an error shows it: "null", or its text, cut when it is long.
std::string ShownValue(const Vector& column, size_t row, const TextFormat& format);

// "Failing row contains (1, null, abc).", values longer than 64 bytes cut. Who may not read the
// whole table gets the columns that it may read and those at `given`, by name.
std::string FailingRow(QueryState& query, const plan::WriteTarget& target, const Chunk& rows,
                       size_t row, const std::vector<uint32_t>& given);
// Whether the role may read every one of the columns.
bool MayReadKey(QueryState& query, const plan::WriteTarget& target,
                const std::vector<uint32_t>& columns);
// "(1, x)" for columns of a chunk.
std::string DescribeValues(const Chunk& rows, const std::vector<uint32_t>& columns, size_t row,
                           const TextFormat& format);
std::string DescribeNames(const plan::WriteTarget& target, const std::vector<uint32_t>& columns);
Status NotNullViolation(const plan::WriteTarget& target, uint32_t column, std::string detail);
Status CheckViolation(const plan::WriteTarget& target, const plan::CheckTarget& check,
                      std::string detail);
Status PrimaryKeyViolation(QueryState& query, const plan::WriteTarget& target, const Chunk& rows,
                           size_t row);
// `rows`: those that the values are of, which tell the texts behind keys of collations. May be
// null.
Status UniqueViolation(QueryState& query, const plan::WriteTarget& target,
                       const plan::IndexTarget& index, const Chunk& values, size_t row,
                       const Chunk* rows = nullptr);
// `other_values`: of the row that is there already.
Status ExclusionViolation(QueryState& query, const plan::WriteTarget& target,
                          const plan::IndexTarget& index, const Chunk& values, size_t row,
                          const Chunk& other_values, size_t other_row);
Status ConcurrentChange(bool deleted);

}  // namespace helios::exec
