#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/distance/vector.h"
#include "common/types/type.h"

namespace helios {

// The types vector, halfvec and sparsevec of the extension `vector`. At rest a value is its
// elements, little-endian and without a header: the length gives the dimensions. A sparse one is
// the number of dimensions, the dimensions of the elements that are not 0, then those elements
// (docs/formats/rows.md). Text, messages and wire form are pgvector's.

inline bool IsEmbeddingType(Oid type) {
  return type == type_oid::kVector || type == type_oid::kHalfvec || type == type_oid::kSparsevec;
}

// A value as distances take it. Copies the elements only where they are not aligned.
//
// Lifetime: the bytes outlive it.
class EmbeddingView {
 public:
  // Requires: a value of the type, as the functions below make it.
  EmbeddingView(Oid type, std::string_view bytes);
  EmbeddingView(const EmbeddingView&) = delete;
  EmbeddingView& operator=(const EmbeddingView&) = delete;

  const ann::VectorRef& ref() const { return ref_; }
  uint32_t dimension_count() const { return ref_.shape.dimension_count; }

 private:
  ann::VectorRef ref_;
  std::vector<uint32_t> copy_;
};

// 22P02, 22003, 22000 or 54000 for malformed text, numbers out of range, NaN and infinity, and too
// many dimensions; 22000 where the typmod wants others.
Result<std::string> ParseEmbedding(SqlType type, std::string_view text);
void FormatEmbedding(Oid type, std::string_view bytes, std::string* out);
Result<std::string> ParseEmbeddingBinary(SqlType type, std::string_view bytes);
void FormatEmbeddingBinary(Oid type, std::string_view bytes, std::string* out);

// The typmod is the number of dimensions. 22023 for a number that the type does not take.
Result<int32_t> EmbeddingTypmod(Oid type, const std::vector<int64_t>& modifiers);
Status CheckEmbeddingTypmod(SqlType type, std::string_view bytes);

// The value of a type with these elements, all dimensions listed. Errors as ParseEmbedding.
Result<std::string> MakeEmbedding(Oid type, std::span<const float> elements);
// A sparsevec. 54000 for too many elements. Requires: ascending indices below the number of
// dimensions, no value is 0.
Result<std::string> MakeSparseEmbedding(uint32_t dimension_count, std::span<const uint32_t> indices,
                                        std::span<const float> values);
// A value of one type as one of another. Requires: both are embedding types.
Result<std::string> ConvertEmbedding(Oid from, std::string_view bytes, Oid to);
// Whether all elements are 0.
bool IsZeroEmbedding(Oid type, std::string_view bytes);
// All elements of a vector or halfvec.
std::vector<float> EmbeddingFloats(Oid type, std::string_view bytes);

// Element by element, then the shorter first, as arrays. Sparse ones compare as if all their zeros
// were there.
int CompareEmbeddings(Oid type, std::string_view left, std::string_view right);
uint64_t HashEmbedding(Oid type, std::string_view bytes);

// Memcomparable form (docs/formats/keys.md). -0 comes back as 0.
void AppendEmbeddingKey(Oid type, std::string_view bytes, std::string* key);
// Reads one from the front of `*key` and removes it; false when the bytes are malformed.
bool ReadEmbeddingKey(Oid type, std::string_view* key, std::string* bytes);

}  // namespace helios
