// Where the first column of a key ends. Callers step over columns that they do not want, for each
// row that is written or looked for. So values are decoded only if nothing simpler marks their end.
#include <algorithm>

#include "common/types/codec/internal/key_layout.h"
#include "common/types/codec/key_codec.h"
#include "common/types/embedding.h"

namespace helios {
namespace {

constexpr size_t kNoWidth = 0;

// Of a value behind its tag; kNoWidth: values differ, and their bytes tell.
size_t KeyWidth(Oid type, PhysicalType physical) {
  switch (physical) {
    case PhysicalType::kBool:
      return 1;
    case PhysicalType::kInt16:
      return 2;
    case PhysicalType::kInt32:
      return 4;
    case PhysicalType::kInt64:
    case PhysicalType::kFloat32:
    case PhysicalType::kFloat64:
      return 8;
    case PhysicalType::kFixed16:
      return type == type_oid::kTimetz ? 12 : 16;
    case PhysicalType::kVarlen:
      break;
  }
  return kNoWidth;
}

// Whether the key has the bytes of the value, with an end mark behind them.
bool IsEscaped(Oid type) {
  return type != type_oid::kNumeric && type != type_oid::kJsonb && type != type_oid::kTsvector &&
         type != type_oid::kTsquery && !IsEmbeddingType(type) && !IsArrayOrRecordType(type) &&
         !HoldsRanges(type);
}

// The byte that says which value follows, and then the value. `mask` inverts descending columns.
size_t NumericBytes(std::string_view key, uint8_t mask) {
  constexpr size_t kExponentBytes = 3;
  if (key.empty()) return 0;
  const int numeric_class = static_cast<uint8_t>(key[0]) ^ mask;
  if (numeric_class != kNumericPositive && numeric_class != kNumericNegative) return 1;
  // Negative values are inverted once more.
  const uint8_t end = numeric_class == kNumericNegative ? static_cast<uint8_t>(~mask) : mask;
  const size_t at = key.find(static_cast<char>(end), 1 + kExponentBytes);
  return at == std::string_view::npos ? key.size() : at + 1;
}

size_t EscapedBytes(std::string_view key, uint8_t mask) {
  const char escape = static_cast<char>(kEscape ^ mask);
  const char end = static_cast<char>(kStringEnd ^ mask);
  size_t at = key.find(escape);
  while (at != std::string_view::npos && at + 1 < key.size()) {
    if (key[at + 1] == end) return at + 2;
    at = key.find(escape, at + 2);
  }
  return key.size();
}

}  // namespace

size_t KeyColumnBytes(const KeyColumn& column, std::string_view key) {
  if (key.empty()) return 0;
  if (key[0] != kTagValue) return 1;  // NULL
  const size_t width = KeyWidth(column.type.oid, column.physical);
  if (width != kNoWidth) return std::min(1 + width, key.size());
  const uint8_t mask = column.order.descending ? 0xff : 0;
  if (column.type.oid == type_oid::kNumeric) return 1 + NumericBytes(key.substr(1), mask);
  if (IsEscaped(column.type.oid)) return 1 + EscapedBytes(key.substr(1), mask);
  Vector value(column.type, column.physical, /*row_count_max=*/1);
  std::string_view rest = key;
  return DecodeKey(column, &rest, &value, 0).ok() ? key.size() - rest.size() : key.size();
}

}  // namespace helios
