#pragma once

#include <cstdint>
#include <vector>

#include "common/base/status.h"
#include "common/types/codec/key_codec.h"
#include "query/exec/internal/exchange/packer.h"
#include "query/exec/internal/exchange/shelf.h"
#include "query/exec/internal/expressions.h"
#include "query/sql/plan/exchange_node.h"

namespace helios::exec {

// Puts the rows of an exchange on a shelf. Of a repartitioning, each row goes to the list whose
// number is the position of its receiver in the node's groups. Of a broadcast, all go to list 0.
//
// Thread safety: none; each thread has its own. Lifetime: shorter than its arguments.
class Splitter {
 public:
  Splitter(const sql::plan::ExchangeNode& node, expr::EvalContext& context, Shelf& shelf);

  Status Add(const Chunk& rows);
  // After the last rows.
  Status Flush();

 private:
  uint16_t FindList(uint16_t slot);

  const sql::plan::ExchangeNode& node_;
  Expressions keys_;
  std::vector<KeyColumn> key_columns_;
  std::vector<uint16_t> lists_;    // By slot, the list plus 1; 0: not known yet.
  std::vector<Selection> chosen_;  // By list: of the chunk at hand.
  std::vector<Packer> packers_;    // By list.
};

}  // namespace helios::exec
