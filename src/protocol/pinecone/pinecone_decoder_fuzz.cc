#include <cstdint>

#include "common/base/codec.h"
#include "protocol/pinecone/documents.h"
#include "protocol/pinecone/filter.h"
#include "protocol/pinecone/grpc_messages.h"
#include "protocol/pinecone/hosts.h"
#include "protocol/pinecone/rest_messages.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

const Index& FuzzedIndex() {
  static const Index kIndex = *Index::FromComment("i", R"({"pinecone":{"schema":{"fields":{
      "d": {"type": "dense_vector", "dimension": 2}, "s": {"type": "sparse_vector"},
      "t": {"type": "string", "full_text_search": {}}}}}})");
  return kIndex;
}

void CheckFuzzedFilter(std::string_view filter) {
  Parameters parameters;
  (void)FilterCondition(FuzzedIndex(), filter, &parameters).ok();
}

void CheckFuzzedRecord(Record record) {
  for (auto& [name, embedding] : record.embeddings) {
    (void)CheckEmbedding(FuzzedIndex(), name, &embedding).ok();
  }
  Result<std::string> metadata = CanonicalMetadata(record.metadata);
  if (!metadata.ok()) return;
  record.metadata = std::move(*metadata);
  const RecordPage page{.records = {std::move(record)}};
  (void)grpc::EncodeMatches(page);
  HELIOS_CHECK(ValidateJson(rest::EncodeMatches(page)).ok());
}

void CheckFuzzedCalls(const Result<UpsertRequest>& upsert, const Result<UpdateRequest>& update,
                      const Result<QueryRequest>& query) {
  if (upsert.ok()) {
    for (const Record& record : upsert->records) CheckFuzzedRecord(record);
  }
  if (update.ok()) CheckFuzzedFilter(update->filter);
  if (query.ok()) CheckFuzzedFilter(query->filter);
}

void FuzzJson(std::string_view body) {
  CheckFuzzedCalls(rest::DecodeUpsert(body), rest::DecodeUpdate(body), rest::DecodeQuery(body));
  (void)rest::DecodeDelete(body).ok();
  (void)rest::DecodeFetchByMetadata(body).ok();
  (void)rest::DecodeNamespace(body).ok();
  const Result<JsonObject> object = JsonObject::Parse(body);
  if (!object.ok()) return;
  (void)DecodeDocumentSearch(*object).ok();
  Index configured = FuzzedIndex();
  (void)configured.Configure(*object).ok();
  const Result<Index> index = Index::FromRequest("i", *object);
  if (!index.ok()) return;
  const Result<Index> again = Index::FromComment("i", index->Comment());
  if (!again.ok()) return;
  compute::Placeholders names = index->names(), names_again = again->names();
  HELIOS_CHECK(again->Definition(&names_again) == index->Definition(&names));
  HELIOS_CHECK(names_again == names);
}

void FuzzProtobuf(std::string_view message) {
  std::string body(1, '\0');
  AppendBigEndian<uint32_t>(&body, static_cast<uint32_t>(message.size()));
  body += message;
  CheckFuzzedCalls(grpc::DecodeUpsert(body), grpc::DecodeUpdate(body), grpc::DecodeQuery(body));
  (void)grpc::DecodeDelete(body).ok();
  (void)grpc::DecodeFetchByMetadata(body).ok();
  (void)grpc::DecodeNamespace(body).ok();
  (void)grpc::DecodeFetch(message).ok();
}

void FuzzText(const std::string& text) {
  (void)ParseQueryString(text).ok();
  (void)KeyOfToken(text).ok();
  const http::Request request{.path = text, .query = text, .headers = {{"host", text}}};
  (void)DestinationOf(request).ok();
  (void)rest::DecodeList(request).ok();
}

}  // namespace
}  // namespace helios::protocol::pinecone

// Whatever comes must be decoded or refused, and what is decoded must pass through the checks.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  helios::protocol::pinecone::FuzzJson(bytes);
  helios::protocol::pinecone::FuzzProtobuf(bytes);
  helios::protocol::pinecone::FuzzText(bytes);
  return 0;
}
