#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <utility>

#include "common/base/status.h"
#include "common/types/vector.h"
#include "query/sql/plan/exchange_node.h"

namespace helios::exec {

// Copies rows that are to travel into full chunks, which share nothing with their source. Columns
// that nobody reads become a constant NULL. Scaled numerics stay scaled.
//
// Thread safety: none. Lifetime: shorter than the node.
class Packer {
 public:
  using Take = std::function<Status(Chunk rows)>;
  // The rows have the columns of `node`. `take` gets each chunk that is complete.
  Packer(const sql::plan::ExchangeNode& node, Take take) : node_(node), take_(std::move(take)) {}

  Status Add(const Chunk& rows, std::span<const SelectionIndex> chosen);
  Status AddAll(const Chunk& rows);
  // Hands on the rows that are left.
  Status Flush();

 private:
  // Whether the columns lie as those of the chunk at hand do.
  bool HasSameForms(const Chunk& rows) const;
  void Start(const Chunk& like);

  const sql::plan::ExchangeNode& node_;
  const Take take_;
  Chunk chunk_;
  size_t string_bytes_ = 0;  // Of `chunk_`.
};

}  // namespace helios::exec
