#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace helios::hidb {

// Where this node stands among those that hold the same data. Positions are those of the log that
// they share: they rise by one with each record.
struct ReplicationState {
  // Another member of the group, as the leader knows it.
  struct Member {
    std::string address;
    bool is_witness = false;  // It keeps positions, and no rows.
    bool is_connected = false;
    bool is_streaming = false;  // Else it catches up, or is copied to.
    uint64_t sent = 0;
    uint64_t durable = 0;
    uint64_t applied = 0;  // 0: unknown, or a witness.
    int64_t heard_us = 0;  // Unix microseconds of its last word; 0: none.
  };

  bool is_replicated = false;  // False: the node is alone, and the rest says nothing.
  uint64_t written = 0;
  uint64_t applied = 0;
  int64_t applied_commit_us = 0;  // Unix microseconds of the newest commit that is shown here.
  std::string leader;             // Its address; empty: nobody leads.
  uint64_t term = 0;
  // Whether commits go on without a second copy of the data, since the other one is away.
  bool is_degraded = false;
  std::vector<Member> members;  // The others; only where this node leads.
};

// How a transaction has ended.
enum class TransactionOutcome : uint8_t { kUnknown, kInProgress, kCommitted, kAborted };

}  // namespace helios::hidb
