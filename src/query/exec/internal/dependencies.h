#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "query/exec/internal/operator.h"

namespace helios::exec {

// What the rows of a subtree hang on besides the statement's parameters and snapshot. Whoever keeps
// rows or answers of a subtree asks this. It counts what is below the subtree at any depth, in
// sub-selects and in the queries of a WITH around it that it reads.
struct Dependencies {
  // The slots, past the statement's parameters, that are read there and not set there.
  std::vector<uint32_t> slots;
  // Something may answer differently when it is asked twice.
  bool is_volatile = false;
  // The rows of a recursion that is still going on are read, others in each round.
  bool reads_round = false;
};

// Requires: the queries of every WITH around the subtree are known to `query`.
Dependencies FindDependencies(QueryState& query, const plan::Node& node);

// The values of slots as one key; a NULL differs from every value.
std::string SlotKey(const std::vector<Value>& slots, const std::vector<uint32_t>& which);
// An exact image of one value of a vector, for such keys.
void AppendImage(const Vector& vector, size_t row, std::string* key);

}  // namespace helios::exec
