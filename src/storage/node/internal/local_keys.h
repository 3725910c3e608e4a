#pragma once

#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/ids.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Keys of the family `local` (docs/formats/kv.md): one letter for the kind, then its name.
inline constexpr std::string_view kCatalogVersionKey = "v";  // The catalog's version, 8 bytes.
inline constexpr std::string_view kTimestampBoundKey = "t";  // No timestamp was given beyond.
inline constexpr std::string_view kOidBoundKey = "o";        // No OID was given beyond.
inline constexpr std::string_view kCatalogPrefix = "c";      // c<record key>: a catalog record.
inline constexpr std::string_view kRowIdPrefix = "r";        // r<space>: bound of its row ids.
inline constexpr uint32_t kAllSpaces = 0;  // With that prefix: the lowest new row id.
inline constexpr std::string_view kSequencePrefix = "s";    // s<space>: a sequence's state.
inline constexpr std::string_view kStatisticsPrefix = "n";  // n<space>: its row count.
// Only in the log: the leader has built this index on disk.
inline constexpr std::string_view kDiskIndexPrefix = "Z";
inline constexpr std::string_view kDroppedPrefix = "d";  // d<space>[<column>]: to be erased.
inline constexpr std::string_view kStagedPrefix = "p";   // p<timestamp>: staged, not committed.
inline constexpr std::string_view kTransactionBoundKey =
    "x";                                                     // No transaction id was given beyond.
inline constexpr std::string_view kOutcomePrefix = "y";      // y<transaction>: how it ended.
inline constexpr std::string_view kPreparedPrefix = "g";     // g<transaction>: it is prepared.
inline constexpr std::string_view kDecisionPrefix = "w";     // w<transaction>: it was committed.
inline constexpr std::string_view kRemoteTxnBoundKey = "u";  // Transactions below may not join.
inline constexpr std::string_view kDataNamePrefix = "b";     // b<group>: the name of its data.
inline constexpr std::string_view kLatePrefix = "m";         // m<staged timestamp>: its commit.
inline constexpr std::string_view kCompleteKey = "z";  // All commits up to here have been applied.
inline constexpr std::string_view kSwitchoverKey = "W";  // What the last leader has handed over.
// Only in records of a shared log, never stored: an ArchiveStamp.
inline constexpr std::string_view kArchiveStampKey = "a";

// What a dropped-prefix record says: its space is to be emptied now, or with its session's end.
inline constexpr std::string_view kErasedNow = "";
inline constexpr std::string_view kErasedLater = "t";

inline std::string LocalKey(std::string_view prefix, hidb::SpaceId space) {
  std::string key(prefix);
  AppendBigEndian<uint32_t>(&key, space);
  return key;
}
inline std::string DroppedColumnKey(const hidb::DroppedColumn& dropped) {
  std::string key = LocalKey(kDroppedPrefix, dropped.table);
  AppendBigEndian<uint16_t>(&key, dropped.column);
  return key;
}
inline std::string OutcomeKey(TxnId txn) {
  std::string key(kOutcomePrefix);
  AppendBigEndian<uint64_t>(&key, txn.value());
  return key;
}
inline std::string PreparedKey(TxnId txn) {
  std::string key(kPreparedPrefix);
  AppendBigEndian<uint64_t>(&key, txn.value());
  return key;
}
inline std::string DecisionKey(TxnId txn) {
  std::string key(kDecisionPrefix);
  AppendBigEndian<uint64_t>(&key, txn.value());
  return key;
}
inline std::string LateKey(Timestamp staged) {
  std::string key(kLatePrefix);
  AppendBigEndian<uint64_t>(&key, staged);
  return key;
}
inline std::string StagedKey(Timestamp timestamp) {
  std::string key(kStagedPrefix);
  AppendBigEndian<uint64_t>(&key, timestamp);
  return key;
}
// The end of the keys that begin with `prefix`.
inline std::string PrefixEnd(std::string_view prefix) {
  std::string end(prefix);
  end.back() = static_cast<char>(end.back() + 1);
  return end;
}
inline std::string EncodeNumber(uint64_t value) {
  std::string bytes;
  AppendLittleEndian<uint64_t>(&bytes, value);
  return bytes;
}

}  // namespace helios::storage
