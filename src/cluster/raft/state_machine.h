#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"

namespace helios::raft {

// What the log drives. Calls come from the member's thread, in the order of the log.
class StateMachine {
 public:
  virtual ~StateMachine() = default;
  using Write = std::function<Status(kv::WriteBatch* batch)>;
  // Applies records by passing one batch with what they change to `write`, which adds how far the
  // log is applied. An error ends the member: it would no longer be equal to the others.
  virtual Status Apply(std::span<const std::string_view> records, const Write& write) = 0;
  // How many bytes it takes to apply the record: more than its length if it is compressed.
  virtual size_t WeightOf(std::string_view record) const { return record.size(); }
  // On the leader, now and then: word for the others that needs no place in the log. Empty: none.
  virtual std::string MakeNote() = 0;
  // The leader's word, once everything is applied here that was applied there when it was made.
  virtual void TakeNote(std::string_view note) = 0;
};

}  // namespace helios::raft
