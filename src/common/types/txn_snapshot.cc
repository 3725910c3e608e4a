#include "common/types/txn_snapshot.h"

#include <algorithm>
#include <charconv>

#include "common/base/codec.h"

namespace helios {

namespace {

constexpr size_t kIdBytes = 8;
constexpr size_t kHeadBytes = 4 + 2 * kIdBytes;

bool IsValid(const TxnSnapshot& snapshot) {
  if (snapshot.xmin <= 0 || snapshot.xmax < snapshot.xmin) return false;
  int64_t last = snapshot.xmin - 1;
  for (const int64_t txn : snapshot.open) {
    if (txn <= last || txn >= snapshot.xmax) return false;
    last = txn;
  }
  return true;
}

// Takes a number and, if there is one, the character `end` behind it.
bool TakeId(std::string_view* text, char end, int64_t* id) {
  const auto [stop, error] = std::from_chars(text->data(), text->data() + text->size(), *id);
  if (error != std::errc()) return false;
  text->remove_prefix(static_cast<size_t>(stop - text->data()));
  if (text->empty()) return end == ',';
  if (text->front() != end) return false;
  text->remove_prefix(1);
  return true;
}

}  // namespace

bool TxnSnapshot::HasEnded(int64_t txn) const {
  if (txn < xmin) return true;
  return txn < xmax && !std::binary_search(open.begin(), open.end(), txn);
}

std::string EncodeTxnSnapshot(const TxnSnapshot& snapshot) {
  std::string bytes;
  AppendBigEndian(&bytes, static_cast<uint32_t>(snapshot.open.size()));
  AppendBigEndian(&bytes, snapshot.xmin);
  AppendBigEndian(&bytes, snapshot.xmax);
  for (const int64_t txn : snapshot.open) AppendBigEndian(&bytes, txn);
  return bytes;
}

Result<TxnSnapshot> DecodeTxnSnapshot(std::string_view bytes) {
  TxnSnapshot snapshot;
  bool is_whole = bytes.size() >= kHeadBytes;
  if (is_whole) {
    const size_t count = LoadBigEndian<uint32_t>(bytes.data());
    snapshot.xmin = LoadBigEndian<int64_t>(bytes.data() + 4);
    snapshot.xmax = LoadBigEndian<int64_t>(bytes.data() + 4 + kIdBytes);
    is_whole = bytes.size() == kHeadBytes + count * kIdBytes;
    for (size_t at = kHeadBytes; is_whole && at < bytes.size(); at += kIdBytes) {
      snapshot.open.push_back(LoadBigEndian<int64_t>(bytes.data() + at));
    }
  }
  if (!is_whole || !IsValid(snapshot)) {
    return Error(ErrorCode::kInvalidBinaryRepresentation)
        .Message("invalid external pg_snapshot data");
  }
  return snapshot;
}

Result<TxnSnapshot> ParseTxnSnapshot(std::string_view text) {
  TxnSnapshot snapshot;
  std::string_view rest = text;
  bool is_valid = TakeId(&rest, ':', &snapshot.xmin) && TakeId(&rest, ':', &snapshot.xmax);
  while (is_valid && !rest.empty()) {
    int64_t txn = 0;
    is_valid = TakeId(&rest, ',', &txn);
    // PostgreSQL lets an id stand twice.
    if (snapshot.open.empty() || snapshot.open.back() != txn) snapshot.open.push_back(txn);
  }
  if (!is_valid || !IsValid(snapshot)) {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("invalid input syntax for type pg_snapshot: \"{}\"", text);
  }
  return snapshot;
}

void FormatTxnSnapshot(const TxnSnapshot& snapshot, std::string* out) {
  out->append(fmt::format("{}:{}:", snapshot.xmin, snapshot.xmax));
  for (size_t i = 0; i < snapshot.open.size(); ++i) {
    out->append(fmt::format("{}{}", i == 0 ? "" : ",", snapshot.open[i]));
  }
}

}  // namespace helios
