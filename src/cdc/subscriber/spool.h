#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "cdc/subscriber/messages.h"
#include "common/base/status.h"
#include "query/exec/spill.h"

namespace helios::subscriber {

// The pieces of one transaction that has not committed yet, in a spill file. Nothing is lost with
// it: after a new connection the publisher sends the transaction from its beginning.
//
// Thread safety: none.
class Spool {
 public:
  explicit Spool(std::unique_ptr<exec::SpillFile> file) : file_(std::move(file)) {}

  Status Add(std::string_view message);
  // Leaves nothing in memory.
  Status EndPiece();
  void AbortSubtransaction(uint32_t xid) { aborted_.insert(xid); }
  // Visits the messages in their order, except those of aborted subtransactions.
  Status Replay(const std::function<Status(const Message&)>& visit);

 private:
  // Blocks, each behind its length. A block has messages, each behind its length.
  std::unique_ptr<exec::SpillFile> file_;
  std::string block_;
  std::set<uint32_t> aborted_;
};

}  // namespace helios::subscriber
