// Values of keys: whether they are the same, and how errors show them.
#pragma once

#include <string>
#include <vector>

#include "query/exec/internal/operator.h"

namespace helios::exec {

// Whether both chunks have the same values there, NULLs included.
bool HaveSame(const std::vector<uint32_t>& columns, const Chunk& a, const Chunk& b, size_t row);
// "(1, x)".
std::string ShowKey(const std::vector<Value>& key, const TextFormat& format);
// "Key (a)=(1)", or "Key" where the role may not read the columns of `target` with the key.
std::string DescribeKey(QueryState& query, const plan::WriteTarget& target,
                        const std::vector<uint32_t>& columns, const std::string& values);
// Appends the names of the columns to the subjects of `error`, if the role may read them.
Status WithKeyColumns(Status error, QueryState& query, const plan::WriteTarget& target,
                      const std::vector<uint32_t>& columns);

}  // namespace helios::exec
