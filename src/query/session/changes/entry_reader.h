#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/codec/row_codec.h"
#include "query/session/changes/change.h"

namespace helios::compute {

// Makes changes of the entries of parts, and remembers the tables that these define.
//
// Thread safety: none.
class EntryReader {
 public:
  // Takes one entry from `part`. False: it is no change, and `change` is as it was. Sets the kind
  // and what belongs to it, but no position. kDataCorrupted.
  Result<bool> Read(ByteReader* part, Change* change);
  void EndTransaction();

 private:
  struct Defined {
    std::string definition;
    ChangedTablePtr table;
    std::unique_ptr<RowDecoder> decoder;
  };
  Status Define(Oid oid, ByteReader* part);
  Result<Defined*> Find(uint64_t oid);
  Status ReadRows(Change::Kind kind, uint8_t bits, Oid oid, ByteReader* part, Change* change);
  Status ReadTruncate(uint8_t bits, ByteReader* part, Change* change);
  static Status ReadRow(const Defined& defined, ByteReader* part, std::vector<Value>* row);

  std::unordered_map<Oid, Defined> tables_;
};

}  // namespace helios::compute
