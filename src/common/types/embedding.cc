// Values of vector, halfvec and sparsevec: how they lie, how they convert and compare.

#include "common/types/embedding.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "common/base/check.h"
#include "common/base/hash.h"
#include "common/types/internal/embedding_layout.h"
#include "common/types/io.h"

namespace helios {

namespace {

bool IsAligned(const char* data, size_t bytes) {
  return reinterpret_cast<uintptr_t>(data) % bytes == 0;
}

Status OutOfHalfRange(float value) {
  std::string text;
  FormatFloat32(value, 1, &text);
  return Error(ErrorCode::kNumericOutOfRange)
      .Message("\"{}\" is out of range for type halfvec", text);
}

Result<std::string> MakeDense(Oid type, std::span<const float> elements) {
  for (const float element : elements) HELIOS_TRY(CheckEmbeddingElement(type, element));
  if (type == type_oid::kVector) {
    return std::string(reinterpret_cast<const char*>(elements.data()), elements.size_bytes());
  }
  std::string bytes(elements.size() * sizeof(uint16_t), '\0');
  for (size_t at = 0; at < elements.size(); ++at) {
    const uint16_t half = ann::ToHalf(elements[at]);
    if (std::isinf(ann::FromHalf(half))) return OutOfHalfRange(elements[at]);
    std::memcpy(bytes.data() + at * sizeof(half), &half, sizeof(half));
  }
  return bytes;
}

Result<std::string> MakeSparse(std::span<const float> elements) {
  std::vector<uint32_t> indices;
  std::vector<float> values;
  for (size_t at = 0; at < elements.size(); ++at) {
    if (elements[at] == 0) continue;
    HELIOS_TRY(CheckEmbeddingElement(type_oid::kSparsevec, elements[at]));
    indices.push_back(static_cast<uint32_t>(at));
    values.push_back(elements[at]);
  }
  return MakeSparseEmbedding(static_cast<uint32_t>(elements.size()), indices, values);
}

template <typename T>
int Order(T left, T right) {
  return left < right ? -1 : (left > right ? 1 : 0);
}

int CompareDense(const ann::VectorRef& left, const ann::VectorRef& right) {
  const uint32_t common = std::min(left.shape.dimension_count, right.shape.dimension_count);
  for (uint32_t at = 0; at < common; ++at) {
    const int order = left.shape.type == ann::ElementType::kFloat32
                          ? Order(left.elements<float>()[at], right.elements<float>()[at])
                          : Order(ann::FromHalf(left.elements<uint16_t>()[at]),
                                  ann::FromHalf(right.elements<uint16_t>()[at]));
    if (order != 0) return order;
  }
  return Order(left.shape.dimension_count, right.shape.dimension_count);
}

int CompareSparse(const ann::VectorRef& left, const ann::VectorRef& right) {
  const uint32_t common = std::min(left.shape.dimension_count, right.shape.dimension_count);
  // Where a vector has no element at `at`, what it has there is 0.
  const auto dimension = [common](const ann::VectorRef& vector, size_t at) {
    return at < vector.indices.size() ? std::min(vector.indices[at], common) : common;
  };
  for (size_t i = 0, j = 0;;) {
    const uint32_t left_at = dimension(left, i);
    const uint32_t right_at = dimension(right, j);
    const uint32_t at = std::min(left_at, right_at);
    if (at == common) return Order(left.shape.dimension_count, right.shape.dimension_count);
    const float left_value = left_at == at ? left.elements<float>()[i++] : 0;
    const float right_value = right_at == at ? right.elements<float>()[j++] : 0;
    if (const int order = Order(left_value, right_value); order != 0) return order;
  }
}

}  // namespace

std::string_view EmbeddingTypeName(Oid type) { return FindType(type)->name; }

Status CheckEmbeddingElement(Oid type, float element) {
  if (std::isfinite(element)) return Status::Ok();
  return Error(ErrorCode::kDataException)
      .Message("{} not allowed in {}", std::isnan(element) ? "NaN" : "infinite value",
               EmbeddingTypeName(type));
}

Status CheckEmbeddingDimensions(Oid type, int64_t dimension_count) {
  const int64_t dimensions_max =
      type == type_oid::kSparsevec ? ann::kSparseDimensionsMax : ann::kDimensionsMax;
  if (dimension_count < 1) {
    return Error(ErrorCode::kDataException)
        .Message("{} must have at least 1 dimension", EmbeddingTypeName(type));
  }
  if (dimension_count > dimensions_max) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("{} cannot have more than {} dimensions", EmbeddingTypeName(type), dimensions_max);
  }
  return Status::Ok();
}

Result<std::string> MakeSparseEmbedding(uint32_t dimension_count, std::span<const uint32_t> indices,
                                        std::span<const float> values) {
  HELIOS_CHECK(indices.size() == values.size());
  if (values.size() > ann::kSparseElementsMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("sparsevec cannot have more than {} non-zero elements", ann::kSparseElementsMax);
  }
  std::string bytes(reinterpret_cast<const char*>(&dimension_count), sizeof(dimension_count));
  bytes.append(reinterpret_cast<const char*>(indices.data()), indices.size_bytes());
  bytes.append(reinterpret_cast<const char*>(values.data()), values.size_bytes());
  return bytes;
}

EmbeddingView::EmbeddingView(Oid type, std::string_view bytes) {
  const char* data = bytes.data();
  const size_t width = type == type_oid::kHalfvec ? sizeof(uint16_t) : sizeof(float);
  HELIOS_CHECK(!bytes.empty() && bytes.size() % width == 0);
  if (!IsAligned(data, width)) {
    copy_.resize((bytes.size() + sizeof(uint32_t) - 1) / sizeof(uint32_t));
    std::memcpy(copy_.data(), data, bytes.size());
    data = reinterpret_cast<const char*>(copy_.data());
  }
  const auto count = static_cast<uint32_t>(bytes.size() / width);
  if (type == type_oid::kVector) {
    ref_ = {{ann::ElementType::kFloat32, count}, data, {}};
  } else if (type == type_oid::kHalfvec) {
    ref_ = {{ann::ElementType::kFloat16, count}, data, {}};
  } else {
    HELIOS_CHECK(count % 2 == 1);
    const auto* words = reinterpret_cast<const uint32_t*>(data);
    ref_ = {{ann::ElementType::kSparse, words[0]}, words + 1 + count / 2, {words + 1, count / 2}};
  }
}

Result<int32_t> EmbeddingTypmod(Oid type, const std::vector<int64_t>& modifiers) {
  const int64_t dimensions_max =
      type == type_oid::kSparsevec ? ann::kSparseDimensionsMax : ann::kDimensionsMax;
  if (modifiers.size() != 1) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid type modifier");
  }
  if (modifiers[0] < 1) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("dimensions for type {} must be at least 1", EmbeddingTypeName(type));
  }
  if (modifiers[0] > dimensions_max) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("dimensions for type {} cannot exceed {}", EmbeddingTypeName(type),
                 dimensions_max);
  }
  return static_cast<int32_t>(modifiers[0]);
}

Status CheckEmbeddingTypmod(SqlType type, std::string_view bytes) {
  if (type.typmod < 0) return Status::Ok();
  const uint32_t dimension_count = EmbeddingView(type.oid, bytes).dimension_count();
  if (dimension_count == static_cast<uint32_t>(type.typmod)) return Status::Ok();
  return Error(ErrorCode::kDataException)
      .Message("expected {} dimensions, not {}", type.typmod, dimension_count);
}

Result<std::string> MakeEmbedding(Oid type, std::span<const float> elements) {
  HELIOS_TRY(CheckEmbeddingDimensions(type, static_cast<int64_t>(elements.size())));
  return type == type_oid::kSparsevec ? MakeSparse(elements) : MakeDense(type, elements);
}

Result<std::string> ConvertEmbedding(Oid from, std::string_view bytes, Oid to) {
  if (from == to) return std::string(bytes);
  const EmbeddingView view(from, bytes);
  // Before room is made for all the zeros of a sparse one.
  HELIOS_TRY(CheckEmbeddingDimensions(to, view.dimension_count()));
  if (from != type_oid::kSparsevec) return MakeEmbedding(to, EmbeddingFloats(from, bytes));
  std::vector<float> elements(view.dimension_count());
  for (size_t at = 0; at < view.ref().indices.size(); ++at) {
    elements[view.ref().indices[at]] = view.ref().elements<float>()[at];
  }
  return MakeEmbedding(to, elements);
}

bool IsZeroEmbedding(Oid type, std::string_view bytes) {
  if (type == type_oid::kSparsevec) return EmbeddingView(type, bytes).ref().indices.empty();
  const size_t width = type == type_oid::kHalfvec ? sizeof(uint16_t) : sizeof(float);
  for (size_t at = 0; at < bytes.size(); ++at) {
    // Of -0 the sign is set, in the last byte.
    const int magnitude = (at + 1) % width == 0 ? bytes[at] & 0x7f : bytes[at];
    if (magnitude != 0) return false;
  }
  return true;
}

std::vector<float> EmbeddingFloats(Oid type, std::string_view bytes) {
  HELIOS_CHECK(type != type_oid::kSparsevec);
  const EmbeddingView view(type, bytes);
  std::vector<float> elements(view.dimension_count());
  if (type == type_oid::kVector) {
    std::memcpy(elements.data(), bytes.data(), bytes.size());
  } else {
    std::ranges::transform(view.ref().elements<uint16_t>(), elements.begin(), ann::FromHalf);
  }
  return elements;
}

int CompareEmbeddings(Oid type, std::string_view left, std::string_view right) {
  const EmbeddingView left_view(type, left);
  const EmbeddingView right_view(type, right);
  return type == type_oid::kSparsevec ? CompareSparse(left_view.ref(), right_view.ref())
                                      : CompareDense(left_view.ref(), right_view.ref());
}

uint64_t HashEmbedding(Oid type, std::string_view bytes) {
  const bool is_half = type == type_oid::kHalfvec;
  // -0 equals 0: of the sign bit alone nothing is hashed.
  std::string plain(bytes);
  const size_t width = is_half ? sizeof(uint16_t) : sizeof(float);
  for (size_t at = 0; at + width <= plain.size(); at += width) {
    const auto sign = static_cast<uint8_t>(plain[at + width - 1]);
    const bool is_zero = std::all_of(plain.begin() + static_cast<ptrdiff_t>(at),
                                     plain.begin() + static_cast<ptrdiff_t>(at + width - 1),
                                     [](char byte) { return byte == 0; });
    if (sign == 0x80 && is_zero) plain[at + width - 1] = 0;
  }
  return HashBytes(plain);
}

}  // namespace helios
