#include "protocol/pinecone/parameters.h"

#include "common/types/array.h"
#include "common/types/embedding.h"

namespace helios::protocol::pinecone {
namespace {

constexpr Oid kJsonbArrayOid = 3807;

Value ArrayOfBytes(Oid element_type, Oid array_type, std::span<const std::string> elements) {
  ArrayBuilder builder(element_type);
  for (const std::string& element : elements) builder.AddBytes(element);
  return Value::Bytes({array_type}, builder.Finish());
}

}  // namespace

std::string Parameters::Add(Value value) {
  values_.push_back(std::move(value));
  return '$' + std::to_string(values_.size());
}

std::string Parameters::Jsonb(std::string json) {
  return Add(Value::Bytes({type_oid::kJsonb}, std::move(json)));
}

std::string Parameters::Texts(std::span<const std::string> texts) {
  return Add(ArrayOfBytes(type_oid::kText, type_oid::kTextArray, texts));
}

std::string Parameters::Jsonbs(std::span<const std::string> jsons) {
  return Add(ArrayOfBytes(type_oid::kJsonb, kJsonbArrayOid, jsons));
}

std::string Parameters::Dense(std::span<const float> values) {
  if (values.empty()) return Add(Value::Null({type_oid::kVector}));
  return Add(Value::Bytes({type_oid::kVector}, MakeEmbedding(type_oid::kVector, values).value()));
}

std::string Parameters::Indices(std::span<const uint32_t> indices) {
  if (indices.empty()) return Add(Value::Null({type_oid::kInt8Array}));
  ArrayBuilder builder(type_oid::kInt8);
  for (const uint32_t index : indices) builder.AddFixed(int64_t{index});
  return Add(Value::Bytes({type_oid::kInt8Array}, builder.Finish()));
}

std::string Parameters::Reals(std::span<const float> values) {
  if (values.empty()) return Add(Value::Null({kRealArrayOid}));
  ArrayBuilder builder(type_oid::kFloat4);
  for (const float value : values) builder.AddFixed(value);
  return Add(Value::Bytes({kRealArrayOid}, builder.Finish()));
}

}  // namespace helios::protocol::pinecone
