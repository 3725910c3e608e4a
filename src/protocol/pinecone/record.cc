#include "protocol/pinecone/record.h"

#include <algorithm>
#include <cmath>

#include "common/types/fast_parse.h"
#include "common/types/text.h"
#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kMetadataBytesMax = 40 * 1024;
constexpr size_t kSparseElementsMax = 16000;

Status SortSparse(Embedding* embedding) {
  std::vector<uint32_t>& indices = embedding->indices;
  std::vector<float>& values = embedding->values;
  if (indices.size() != values.size()) {
    return Invalid("a sparse vector has {} indices but {} values", indices.size(), values.size());
  }
  if (indices.size() > kSparseElementsMax) {
    return Invalid("a sparse vector has at most {} values", kSparseElementsMax);
  }
  std::vector<std::pair<uint32_t, float>> pairs;
  pairs.reserve(indices.size());
  for (size_t at = 0; at < indices.size(); ++at) pairs.emplace_back(indices[at], values[at]);
  std::ranges::sort(pairs);
  for (size_t at = 0; at < pairs.size(); ++at) {
    if (at > 0 && pairs[at].first == indices[at - 1]) {
      return Invalid("a sparse vector has the index {} twice", pairs[at].first);
    }
    std::tie(indices[at], values[at]) = pairs[at];
  }
  return Status::Ok();
}

Status NoSuchVectorField(const Index& index, std::string_view field) {
  if (field == kSparseField) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("index \"{}\" takes no sparse values", index.name())
        .Hint("Sparse values need a sparse index, or the metric dotproduct.");
  }
  if (field == kDenseField) return Invalid("index \"{}\" takes no dense values", index.name());
  return Invalid("index \"{}\" has no vector field \"{}\"", index.name(), field);
}

bool IsListOfStrings(std::string_view value) {
  return JsonTypeOf(value) == JsonType::kArray &&
         std::ranges::all_of(JsonMembers(value), [](const JsonMember& element) {
           return JsonTypeOf(element.value) == JsonType::kString;
         });
}

}  // namespace

void Record::Put(std::string_view field, Embedding embedding) {
  if (!embedding.empty()) embeddings.insert_or_assign(std::string(field), std::move(embedding));
}

const Embedding* Record::Find(std::string_view field) const {
  const auto found = embeddings.find(field);
  return found == embeddings.end() ? nullptr : &found->second;
}

Status CheckId(std::string_view id) {
  if (id.empty() || id.size() > kIdBytesMax) {
    return Invalid("an id has 1 to {} bytes, not {}", kIdBytesMax, id.size());
  }
  return ValidateUtf8(id);
}

Result<std::string> StoredNamespace(std::string_view name) {
  if (name.size() > kIdBytesMax) return Invalid("a namespace has at most {} bytes", kIdBytesMax);
  HELIOS_TRY(ValidateUtf8(name));
  return std::string(name == "__default__" ? "" : name);
}

Result<const Field*> CheckEmbedding(const Index& index, std::string_view field,
                                    Embedding* embedding) {
  const Field* const found = index.FindField(field);
  if (found == nullptr || found->kind == Field::Kind::kText) return NoSuchVectorField(index, field);
  if (!std::ranges::all_of(embedding->values, [](float value) { return std::isfinite(value); })) {
    return Invalid("the values of a vector must be finite");
  }
  if (found->kind == Field::Kind::kSparse) {
    HELIOS_TRY(SortSparse(embedding));
  } else if (embedding->values.size() != found->dimension_count) {
    return Invalid("vector dimension {} does not match the dimension of the index {}",
                   embedding->values.size(), found->dimension_count);
  }
  return found;
}

Result<std::string> CanonicalScalar(std::string_view value, std::string_view field) {
  switch (JsonTypeOf(value)) {
    case JsonType::kNumber: {
      int64_t integer = 0;
      if (ParsePlainInteger(value, &integer)) return std::to_string(integer);
      // As a numeric, "1e100000" would take as many digits.
      HELIOS_TRY(const double number, ReadNumber(value, field));
      return ParseJsonb(fmt::format("{}", number));
    }
    case JsonType::kString:
    case JsonType::kBool:
      return ParseJsonb(value);
    default:
      return Invalid("the value for \"{}\" must be a string, a number or a boolean, not {}", field,
                     JsonTypeName(JsonTypeOf(value)));
  }
}

Result<std::string> CanonicalMetadata(std::string_view json) {
  if (json.empty()) return std::string("{}");
  HELIOS_TRY(const JsonObject object, JsonObject::Of(json, "metadata"));
  std::vector<std::pair<std::string, std::string>> members;
  size_t byte_count = 0;
  for (const JsonObject::Member& member : object.members()) {
    if (member.name.starts_with('$')) {
      return Invalid("the name of the metadata field \"{}\" begins with $", member.name);
    }
    Result<std::string> value = IsListOfStrings(member.value)
                                    ? ParseJsonb(member.value)
                                    : CanonicalScalar(member.value, member.name);
    if (!value.ok()) {
      return Invalid(
          "metadata value must be a string, number, boolean or list of strings, for field \"{}\"",
          member.name);
    }
    byte_count += member.name.size() + value->size();
    if (byte_count > kMetadataBytesMax) {
      return Invalid("the metadata of a record has at most {} bytes", kMetadataBytesMax);
    }
    members.emplace_back(member.name, std::move(*value));
  }
  return JsonbFromMembers(std::move(members));
}

}  // namespace helios::protocol::pinecone
