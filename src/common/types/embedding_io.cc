// Text and wire forms of vector, halfvec and sparsevec, as pgvector reads and writes them.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <optional>

#include "common/base/codec.h"
#include "common/base/error_reasons.h"
#include "common/distance/vector.h"
#include "common/types/embedding.h"
#include "common/types/internal/embedding_layout.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios {

namespace {

Status InvalidSyntax(Oid type, std::string_view text, std::string_view detail = "") {
  return Error(ErrorCode::kInvalidTextRepresentation, ErrorReason::kInvalidValueText)
      .Message("invalid input syntax for type {}: \"{}\"", EmbeddingTypeName(type), text)
      .Detail("{}", detail);
}

// Reads a text from front to back, blanks between tokens left out.
class Scanner {
 public:
  Scanner(Oid type, std::string_view text) : type_(type), text_(text), rest_(text) {}

  bool Take(char c) {
    SkipSpaces();
    if (rest_.empty() || rest_[0] != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool AtEnd() {
    SkipSpaces();
    return rest_.empty();
  }
  Status Invalid(std::string_view detail = "") const { return InvalidSyntax(type_, text_, detail); }

  Result<float> Number() {
    SkipSpaces();
    float value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    size_t length = static_cast<size_t>(end - rest_.data());
    if (error != std::errc()) {
      // A plus sign, hexadecimal digits, or out of range: rare enough to ask the C library.
      const std::string copy(rest_);
      char* stop = nullptr;
      value = std::strtof(copy.c_str(), &stop);
      length = static_cast<size_t>(stop - copy.c_str());
      if (length == 0) return Invalid();
    }
    const std::string_view digits = rest_.substr(0, length);
    rest_.remove_prefix(length);
    HELIOS_TRY(CheckRange(digits, value));
    HELIOS_TRY(CheckEmbeddingElement(type_, value));
    return value;
  }

  // What does not fit becomes the nearest that does: the caller's bounds are narrower.
  Result<int64_t> Integer() {
    SkipSpaces();
    std::string_view digits = rest_;
    if (digits.starts_with('+')) digits.remove_prefix(1);
    int64_t value = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error == std::errc::invalid_argument) return Invalid();
    if (error == std::errc::result_out_of_range) {
      value = digits.starts_with('-') ? std::numeric_limits<int32_t>::min()
                                      : std::numeric_limits<int32_t>::max();
    }
    rest_.remove_prefix(static_cast<size_t>(end - rest_.data()));
    return value;
  }

 private:
  void SkipSpaces() {
    while (!rest_.empty() && IsSpace(rest_[0])) rest_.remove_prefix(1);
  }

  Status CheckRange(std::string_view digits, float value) const {
    const bool has_digits = digits.find_first_of("123456789") != std::string_view::npos;
    bool fits = !std::isinf(value) || !has_digits;
    if (type_ == type_oid::kHalfvec && fits && std::isfinite(value)) {
      fits = !std::isinf(ann::FromHalf(ann::ToHalf(value)));
    }
    // A sparse vector has no zeros, so that a number too small for a float would vanish.
    if (type_ == type_oid::kSparsevec && value == 0) {
      const std::string_view mantissa = digits.substr(0, digits.find_first_of("eEpP"));
      fits = mantissa.find_first_of("123456789") == std::string_view::npos;
    }
    if (fits) return Status::Ok();
    return Error(ErrorCode::kNumericOutOfRange)
        .Message("\"{}\" is out of range for type {}", digits, EmbeddingTypeName(type_));
  }

  const Oid type_;
  const std::string_view text_;
  std::string_view rest_;
};

Result<std::string> ParseDense(Oid type, std::string_view text) {
  Scanner scanner(type, text);
  if (!scanner.Take('[')) return scanner.Invalid("Vector contents must start with \"[\".");
  if (scanner.Take(']')) return CheckEmbeddingDimensions(type, 0);
  std::vector<float> elements;
  elements.reserve(static_cast<size_t>(std::ranges::count(text, ',')) + 1);
  do {
    if (elements.size() == ann::kDimensionsMax) {
      return CheckEmbeddingDimensions(type, ann::kDimensionsMax + 1);
    }
    HELIOS_TRY(const float element, scanner.Number());
    elements.push_back(element);
  } while (scanner.Take(','));
  if (!scanner.Take(']')) return scanner.Invalid();
  if (!scanner.AtEnd()) return scanner.Invalid("Junk after closing right brace.");
  return MakeEmbedding(type, elements);
}

struct SparseElement {
  int64_t dimension;  // From 0.
  float value;
};

Result<std::string> EncodeSorted(int64_t dimension_count, std::vector<SparseElement> elements) {
  std::ranges::stable_sort(elements, {}, &SparseElement::dimension);
  std::vector<uint32_t> indices;
  std::vector<float> values;
  for (const SparseElement& element : elements) {
    if (element.dimension < 0 || element.dimension >= dimension_count) {
      return Error(ErrorCode::kDataException).Message("sparsevec index out of bounds");
    }
    const auto index = static_cast<uint32_t>(element.dimension);
    if (!indices.empty() && indices.back() == index) {
      return Error(ErrorCode::kDataException)
          .Message("sparsevec indices must not contain duplicates");
    }
    indices.push_back(index);
    values.push_back(element.value);
  }
  return MakeSparseEmbedding(static_cast<uint32_t>(dimension_count), indices, values);
}

Result<std::string> ParseSparse(std::string_view text) {
  constexpr Oid kType = type_oid::kSparsevec;
  if (std::ranges::count(text, ',') >= int64_t{ann::kSparseElementsMax}) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("sparsevec cannot have more than {} non-zero elements", ann::kSparseElementsMax);
  }
  Scanner scanner(kType, text);
  if (!scanner.Take('{')) return scanner.Invalid("Vector contents must start with \"{\".");
  std::vector<SparseElement> elements;
  if (!scanner.Take('}')) {
    do {
      HELIOS_TRY(const int64_t number, scanner.Integer());
      if (!scanner.Take(':')) return scanner.Invalid();
      HELIOS_TRY(const float value, scanner.Number());
      if (value != 0) elements.push_back({number - 1, value});
    } while (scanner.Take(','));
    if (!scanner.Take('}')) return scanner.Invalid();
  }
  if (!scanner.Take('/')) return scanner.Invalid("Unexpected end of input.");
  HELIOS_TRY(const int64_t dimension_count, scanner.Integer());
  if (!scanner.AtEnd()) return scanner.Invalid("Junk after closing.");
  HELIOS_TRY(CheckEmbeddingDimensions(kType, dimension_count));
  return EncodeSorted(dimension_count, std::move(elements));
}

Status CheckUnused(int64_t unused) {
  if (unused == 0) return Status::Ok();
  return Error(ErrorCode::kDataException).Message("expected unused to be 0, not {}", unused);
}

Status CheckRest(size_t bytes, size_t wanted) {
  if (bytes == wanted) return Status::Ok();
  if (bytes < wanted) {
    return Error(ErrorCode::kProtocolViolation).Message("insufficient data left in message");
  }
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("incorrect binary data format");
}

Result<std::string> ReadDense(Oid type, ByteReader reader) {
  HELIOS_TRY(const int16_t dimension_count, reader.BigEndian<int16_t>());
  HELIOS_TRY(const int16_t unused, reader.BigEndian<int16_t>());
  HELIOS_TRY(CheckEmbeddingDimensions(type, dimension_count));
  HELIOS_TRY(CheckUnused(unused));
  const size_t width = type == type_oid::kVector ? sizeof(float) : sizeof(uint16_t);
  const std::string_view wire = reader.rest();
  HELIOS_TRY(CheckRest(wire.size(), static_cast<size_t>(dimension_count) * width));
  std::string bytes(wire.size(), '\0');
  for (size_t at = 0; at < wire.size(); at += width) {
    float element;
    if (type == type_oid::kVector) {
      element = std::bit_cast<float>(LoadBigEndian<uint32_t>(wire.data() + at));
      std::memcpy(bytes.data() + at, &element, sizeof(element));
    } else {
      const auto half = LoadBigEndian<uint16_t>(wire.data() + at);
      std::memcpy(bytes.data() + at, &half, sizeof(half));
      element = ann::FromHalf(half);
    }
    HELIOS_TRY(CheckEmbeddingElement(type, element));
  }
  return bytes;
}

Result<std::string> ReadSparse(ByteReader reader) {
  constexpr Oid kType = type_oid::kSparsevec;
  HELIOS_TRY(const int32_t dimension_count, reader.BigEndian<int32_t>());
  HELIOS_TRY(const int32_t element_count, reader.BigEndian<int32_t>());
  HELIOS_TRY(const int32_t unused, reader.BigEndian<int32_t>());
  HELIOS_TRY(CheckEmbeddingDimensions(kType, dimension_count));
  if (element_count < 0) {
    return Error(ErrorCode::kDataException)
        .Message("sparsevec cannot have negative number of elements");
  }
  if (element_count > dimension_count) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("sparsevec cannot have more elements than dimensions");
  }
  HELIOS_TRY(CheckUnused(unused));
  const std::string_view wire = reader.rest();
  const auto count = static_cast<size_t>(element_count);
  HELIOS_TRY(CheckRest(wire.size(), count * 2 * sizeof(uint32_t)));
  std::vector<uint32_t> indices(count);
  std::vector<float> values(count);
  for (size_t at = 0; at < count; ++at) {
    indices[at] = LoadBigEndian<uint32_t>(wire.data() + at * sizeof(uint32_t));
    values[at] =
        std::bit_cast<float>(LoadBigEndian<uint32_t>(wire.data() + (count + at) * sizeof(float)));
    if (values[at] == 0) {
      return Error(ErrorCode::kDataException)
          .Message("binary representation of sparsevec cannot contain zero values");
    }
  }
  const ann::VectorRef read =
      ann::SparseVector(indices, values, static_cast<uint32_t>(dimension_count));
  HELIOS_TRY(ann::CheckVector(read, read.shape, ann::Metric::kL2));
  return MakeSparseEmbedding(read.shape.dimension_count, indices, values);
}

}  // namespace

Result<std::string> ParseEmbedding(SqlType type, std::string_view text) {
  HELIOS_TRY(std::string bytes,
             type.oid == type_oid::kSparsevec ? ParseSparse(text) : ParseDense(type.oid, text));
  HELIOS_TRY(CheckEmbeddingTypmod(type, bytes));
  return bytes;
}

void FormatEmbedding(Oid type, std::string_view bytes, std::string* out) {
  const EmbeddingView view(type, bytes);
  const ann::VectorRef& vector = view.ref();
  if (type == type_oid::kSparsevec) {
    out->push_back('{');
    for (size_t at = 0; at < vector.indices.size(); ++at) {
      if (at > 0) out->push_back(',');
      FormatInt64(int64_t{vector.indices[at]} + 1, out);
      out->push_back(':');
      FormatFloat32(vector.elements<float>()[at], 1, out);
    }
    out->append("}/");
    FormatInt64(vector.shape.dimension_count, out);
    return;
  }
  out->push_back('[');
  for (size_t at = 0; at < vector.shape.dimension_count; ++at) {
    if (at > 0) out->push_back(',');
    FormatFloat32(type == type_oid::kVector ? vector.elements<float>()[at]
                                            : ann::FromHalf(vector.elements<uint16_t>()[at]),
                  1, out);
  }
  out->push_back(']');
}

Result<std::string> ParseEmbeddingBinary(SqlType type, std::string_view bytes) {
  HELIOS_TRY(std::string value, type.oid == type_oid::kSparsevec
                                    ? ReadSparse(ByteReader(bytes))
                                    : ReadDense(type.oid, ByteReader(bytes)));
  HELIOS_TRY(CheckEmbeddingTypmod(type, value));
  return value;
}

void FormatEmbeddingBinary(Oid type, std::string_view bytes, std::string* out) {
  const EmbeddingView view(type, bytes);
  const ann::VectorRef& vector = view.ref();
  switch (type) {
    case type_oid::kVector:
      AppendBigEndian(out, static_cast<int16_t>(vector.shape.dimension_count));
      AppendBigEndian(out, int16_t{0});
      for (const uint32_t element : vector.elements<uint32_t>()) AppendBigEndian(out, element);
      return;
    case type_oid::kHalfvec:
      AppendBigEndian(out, static_cast<int16_t>(vector.shape.dimension_count));
      AppendBigEndian(out, int16_t{0});
      for (const uint16_t element : vector.elements<uint16_t>()) AppendBigEndian(out, element);
      return;
    default:
      AppendBigEndian(out, vector.shape.dimension_count);
      AppendBigEndian(out, static_cast<int32_t>(vector.indices.size()));
      AppendBigEndian(out, int32_t{0});
      for (const uint32_t index : vector.indices) AppendBigEndian(out, index);
      for (const uint32_t element : vector.elements<uint32_t>()) AppendBigEndian(out, element);
  }
}

}  // namespace helios
