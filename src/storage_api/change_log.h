// How the change log lies at rest (docs/formats/changes.md). Compute writes the parts of a
// transaction with its rows, and storage gives them their position when it commits them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/layout.h"

namespace helios::hidb {

// No table has these spaces. They lie in group 0, and their rows are *records* of one column.
// By PartKey. The last part of a transaction is its *seal*.
inline constexpr SpaceId kChangePartSpace = 3100;
// A LoggedCommit for each transaction, by the PositionKey of its end.
inline constexpr SpaceId kChangeCommitSpace = 3101;
// By the same key, for those whose parts lie apart: what their keys begin with.
inline constexpr SpaceId kChangeApartSpace = 3102;
// The slots, and the floor.
inline constexpr SpaceId kChangeStateSpace = 3103;

// Its record is a PositionKey. Storage erases the transactions that end up to there.
inline constexpr std::string_view kChangeFloorKey = "f";
// Where an empty log ends.
inline constexpr uint64_t kFirstChangePosition = 0x1000000;

std::shared_ptr<const TableLayout> ChangeLayout(SpaceId space);
std::string EncodeChangeRecord(std::string bytes);
Result<std::string> DecodeChangeRecord(std::string_view record);

std::string PositionKey(uint64_t position);
// Reads the last eight bytes, so it gives the offset of a PartKey too.
Result<uint64_t> PositionOfKey(std::string_view key);
// `offset`: at least the bytes of the transaction's earlier parts.
std::string PartKey(TxnId txn, uint64_t offset);

struct LoggedCommit {
  TxnId txn;
  uint64_t width = 0;  // It takes so many positions: more than the offset of its seal.
  int64_t unix_us = 0;
  bool is_durable = true;  // False: it may be visible before it is durable.
  bool has_parts_apart = false;
  std::string_view seal;   // A record.
  std::string_view parts;  // Unless they lie apart: the records before the seal, length-prefixed.
};
std::string EncodeLoggedCommit(const LoggedCommit& commit);
// The result points into `bytes`.
Result<LoggedCommit> DecodeLoggedCommit(std::string_view bytes);

}  // namespace helios::hidb
