#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// A value of type pg_snapshot or txid_snapshot: which transactions had ended when it was made.
// Vectors and rows hold it as on the wire: four bytes with the count of `open`, then eight for each
// of xmin, xmax and the ids of `open`, all big-endian.
struct TxnSnapshot {
  int64_t xmin = 0;           // All below had ended.
  int64_t xmax = 0;           // None from here on had.
  std::vector<int64_t> open;  // Those in between that had not, ascending.

  bool HasEnded(int64_t txn) const;
};

std::string EncodeTxnSnapshot(const TxnSnapshot& snapshot);
// 22P03 for what is none.
Result<TxnSnapshot> DecodeTxnSnapshot(std::string_view bytes);

// "xmin:xmax:id,id"; 22P02 for anything else.
Result<TxnSnapshot> ParseTxnSnapshot(std::string_view text);
void FormatTxnSnapshot(const TxnSnapshot& snapshot, std::string* out);

}  // namespace helios
