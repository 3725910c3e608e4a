// Embeddings as bytes whose memcmp order is theirs (docs/formats/keys.md).
//
// Dense: each element, ordered as a float is, then a mark below them all. Sparse: only what is not
// 0 is there, yet the order is that of all elements. Of two vectors that agree so far, the one with
// the next negative element or its end comes first, the earlier the lower; one with a positive
// element comes last, the earlier the higher.

#include <bit>

#include "common/base/codec.h"
#include "common/types/embedding.h"

namespace helios {

namespace {

// No finite element is ordered there.
constexpr uint32_t kEnd = 0;
constexpr char kBelowZero = 1;
constexpr char kAboveZero = 2;

uint32_t Ordered(float value) {
  if (value == 0) value = 0;  // -0 equals 0.
  const auto bits = std::bit_cast<uint32_t>(value);
  return bits ^ ((bits >> 31) != 0 ? ~uint32_t{0} : uint32_t{1} << 31);
}
float FromOrdered(uint32_t ordered) {
  return std::bit_cast<float>(ordered ^ ((ordered >> 31) != 0 ? uint32_t{1} << 31 : ~uint32_t{0}));
}

bool Take(std::string_view* key, uint32_t* word) {
  if (key->size() < sizeof(*word)) return false;
  *word = LoadBigEndian<uint32_t>(key->data());
  key->remove_prefix(sizeof(*word));
  return true;
}

bool ReadSparse(std::string_view* key, std::string* bytes) {
  std::string indices;
  std::string values;
  for (int64_t last = -1;;) {
    if (key->empty()) return false;
    const char mark = key->front();
    key->remove_prefix(1);
    uint32_t dimension = 0;
    uint32_t ordered = 0;
    if ((mark != kBelowZero && mark != kAboveZero) || !Take(key, &dimension) ||
        !Take(key, &ordered)) {
      return false;
    }
    if (mark == kAboveZero) dimension = ~dimension;
    if (dimension > ann::kSparseDimensionsMax || int64_t{dimension} <= last) return false;
    last = dimension;
    if (mark == kBelowZero && ordered == kEnd) {
      bytes->clear();
      AppendLittleEndian(bytes, dimension);
      *bytes += indices + values;
      return true;
    }
    AppendLittleEndian(&indices, dimension);
    AppendLittleEndian(&values, std::bit_cast<uint32_t>(FromOrdered(ordered)));
  }
}

}  // namespace

void AppendEmbeddingKey(Oid type, std::string_view bytes, std::string* key) {
  const EmbeddingView view(type, bytes);
  if (type != type_oid::kSparsevec) {
    for (const float element : EmbeddingFloats(type, bytes)) AppendBigEndian(key, Ordered(element));
    AppendBigEndian(key, kEnd);
    return;
  }
  const ann::VectorRef& vector = view.ref();
  for (size_t at = 0; at < vector.indices.size(); ++at) {
    const float value = vector.elements<float>()[at];
    key->push_back(value < 0 ? kBelowZero : kAboveZero);
    AppendBigEndian(key, value < 0 ? vector.indices[at] : ~vector.indices[at]);
    AppendBigEndian(key, Ordered(value));
  }
  key->push_back(kBelowZero);
  AppendBigEndian(key, vector.shape.dimension_count);
  AppendBigEndian(key, kEnd);
}

bool ReadEmbeddingKey(Oid type, std::string_view* key, std::string* bytes) {
  if (type == type_oid::kSparsevec) return ReadSparse(key, bytes);
  bytes->clear();
  for (uint32_t ordered = 0; Take(key, &ordered);) {
    if (ordered == kEnd) return !bytes->empty();
    const float element = FromOrdered(ordered);
    if (type == type_oid::kVector) {
      AppendLittleEndian(bytes, std::bit_cast<uint32_t>(element));
    } else {
      AppendLittleEndian(bytes, ann::ToHalf(element));
    }
  }
  return false;
}

}  // namespace helios
