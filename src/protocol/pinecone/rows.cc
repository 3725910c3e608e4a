#include "protocol/pinecone/rows.h"

#include "common/sys/crypto.h"
#include "common/types/array.h"
#include "common/types/embedding.h"
#include "common/types/text.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/filter.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kAnswerBytesMax = size_t{64} << 20;
constexpr uint32_t kPageLengthDefault = 100;
constexpr uint32_t kPageLengthMax = 10'000;
constexpr char kTokenStart = '>';

// SQL may have stored anything. What is no element of a sparse vector is left out.
Embedding SparseOfArrays(std::string_view index_array, std::string_view value_array) {
  const ArrayReader indices(index_array);
  const ArrayReader values(value_array);
  Embedding embedding;
  for (uint32_t at = 0; at < indices.size() && at < values.size(); ++at) {
    if (indices.IsNull(at) || values.IsNull(at)) continue;
    const auto index = indices.Fixed<int64_t>(at);
    if (index < 0 || index > UINT32_MAX) continue;
    embedding.indices.push_back(static_cast<uint32_t>(index));
    embedding.values.push_back(values.Fixed<float>(at));
  }
  return embedding;
}

}  // namespace

Projection Projection::Of(bool with_values, bool with_metadata) {
  Projection projection{.with_metadata = with_metadata, .needs_vector = with_values};
  if (with_values) projection.vector_fields = {std::string(kDenseField), std::string(kSparseField)};
  return projection;
}

Result<std::string> RecordsCondition(const Index& index, std::string_view space,
                                     std::string_view filter, Parameters* parameters) {
  HELIOS_TRY(std::string stored, StoredNamespace(space));
  std::string condition = "namespace = " + parameters->Text(std::move(stored));
  HELIOS_TRY(const std::string passes, FilterCondition(index, filter, parameters));
  if (!passes.empty()) condition += " AND " + passes;
  return condition;
}

Result<std::string> LastWithPrefix(std::string prefix) {
  HELIOS_TRY(ValidateUtf8(prefix));
  while (prefix.size() <= kIdBytesMax) prefix += "\U0010FFFF";
  return prefix;
}

std::string TokenAfter(std::string_view key) {
  return sys::Base64Encode(kTokenStart + std::string(key));
}

Result<std::string> KeyOfToken(std::string_view token) {
  const Result<std::string> bytes = sys::Base64Decode(token);
  if (!bytes.ok() || !bytes->starts_with(kTokenStart) || !ValidateUtf8(*bytes).ok()) {
    return Invalid("invalid pagination token");
  }
  return bytes->substr(1);
}

Result<uint32_t> PageLength(std::optional<uint32_t> limit) {
  const uint32_t length = limit.value_or(kPageLengthDefault);
  if (length < 1 || length > kPageLengthMax) {
    return Invalid("\"limit\" must be from 1 to {}", kPageLengthMax);
  }
  return length;
}

RecordReader::RecordReader(const Index& index, const Projection& projection)
    : with_metadata_(projection.with_metadata) {
  for (const std::string& name : projection.vector_fields) {
    const Field* const field = index.FindField(name);
    if (field == nullptr || field->kind == Field::Kind::kText) continue;
    fields_.emplace_back(name, field);
    const bool is_dense = field->kind == Field::Kind::kDense;
    columns_ += is_dense ? fmt::format(", {}", field->column)
                         : fmt::format(", {}, {}", field->column, field->values_column);
    column_count_ += is_dense ? 1 : 2;
  }
  if (with_metadata_) {
    columns_ += ", metadata";
    ++column_count_;
  }
}

Status RecordReader::Read(const Chunk& rows, size_t row) {
  size_t column = 0;
  Status status;
  // Empty for NULL.
  const auto next = [&](Oid type) -> std::string_view {
    const Vector& values = rows.column(column++);
    if (values.type().oid != type) status = AlteredColumn();
    if (!status.ok() || values.IsNull(row)) return {};
    byte_count_ += values.View(row).size();
    return values.View(row);
  };
  Record& record = records_.emplace_back();
  record.id = next(type_oid::kText);
  for (const auto& [name, field] : fields_) {
    if (field->kind == Field::Kind::kDense) {
      const std::string_view bytes = next(type_oid::kVector);
      if (!bytes.empty()) record.Put(name, {.values = EmbeddingFloats(type_oid::kVector, bytes)});
      continue;
    }
    const std::string_view indices = next(type_oid::kInt8Array);
    const std::string_view values = next(kRealArrayOid);
    if (!indices.empty() && !values.empty()) record.Put(name, SparseOfArrays(indices, values));
  }
  if (with_metadata_) {
    const std::string_view metadata = next(type_oid::kJsonb);
    if (metadata.starts_with('{') && metadata != "{}") record.metadata = metadata;
  }
  if (byte_count_ > kAnswerBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("the records of an answer have at most {} bytes", kAnswerBytesMax)
        .Hint("Ask for fewer records, or leave out their values.");
  }
  return status;
}

Status AlteredColumn() {
  return Error(ErrorCode::kUndefinedColumn)
      .Message("a column of the index's table no longer has the type that it was created with");
}

}  // namespace helios::protocol::pinecone
