#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/grpc_messages.h"
#include "protocol/pinecone/hosts.h"
#include "protocol/pinecone/rest_messages.h"

namespace helios::protocol::pinecone {
namespace {

using namespace std::string_literals;  // NOLINT: bytes with zeros.
using ::testing::ElementsAre;

std::string Framed(const std::string& message) {
  return "\0\0\0\0"s + static_cast<char>(message.size()) + message;
}

TEST(RestMessagesTest, AQueryTakesIntegersAndBothSpellingsOfNames) {
  const Result<QueryRequest> request = rest::DecodeQuery(
      R"({"top_k": 3, "vector": [1, -2.5e0 , 1e-99], "includeMetadata": true, "filter": null,
          "sparse_vector": {"indices": [4294967295], "values": [1]}})");
  ASSERT_TRUE(request.ok());
  EXPECT_EQ(request->top_k, 3);
  EXPECT_THAT(request->query.Find(kDenseField)->values, ElementsAre(1, -2.5, 0));
  EXPECT_THAT(request->query.Find(kSparseField)->indices, ElementsAre(UINT32_MAX));
  EXPECT_TRUE(request->projection.with_metadata);
  EXPECT_EQ(request->filter, "");
}

TEST(RestMessagesTest, ValuesOfTheWrongKindAreRefused) {
  for (const char* body :
       {"[]", R"({"vector": [[1]]})", R"({"vector": ["1"]})", R"({"vector": [1e39]})",
        R"({"topK": 1.5})", R"({"id": 1})", R"({"id": "\u0000"})", R"({"id": "\ud800"})",
        R"({"sparseVector": {"indices": [4294967296]}})", R"({"sparseVector": {"indices": [1.5]}})",
        R"({"sparseVector": {"indices": [-1]}})"}) {
    const Result<QueryRequest> request = rest::DecodeQuery(body);
    ASSERT_FALSE(request.ok()) << body;
    EXPECT_EQ(ClassOf(request.status()).http_status, 400) << body;
  }
}

TEST(RestMessagesTest, FloatsLookLikeFloats) {
  std::string json;
  AppendFloats(std::vector<float>{1, 0.1F, 1e20F, NAN, -INFINITY}, &json);
  EXPECT_EQ(json, "[1.0,0.1,1e+20,0.0,-3.4028235e+38]");
}

TEST(RecordTest, MetadataIsFlatAndItsNumbersAreShort) {
  EXPECT_EQ(*CanonicalMetadata(R"({"long": 123456789012345678, "b":["x"], "a":2.50, "a":1E2})"),
            R"({"a": 100, "b": ["x"], "long": 123456789012345678})");
  for (const char* json :
       {R"({"a": {}})", R"({"a": [1]})", R"({"a": null})", R"({"a": 1e99999})", R"({"$a": 1})"}) {
    EXPECT_FALSE(CanonicalMetadata(json).ok()) << json;
  }
}

TEST(RecordTest, ASparseVectorIsSortedAndHasEachIndexOnce) {
  const Index index = *Index::FromComment("i", R"({"pinecone":{"vector_type":"sparse"}})");
  Embedding sparse{.values = {1, 2}, .indices = {9, 3}};
  ASSERT_TRUE(CheckEmbedding(index, kSparseField, &sparse).ok());
  EXPECT_THAT(sparse.values, ElementsAre(2, 1));
  sparse.indices = {3, 3};
  EXPECT_FALSE(CheckEmbedding(index, kSparseField, &sparse).ok());
  sparse.indices = {3};
  EXPECT_FALSE(CheckEmbedding(index, kSparseField, &sparse).ok());
}

TEST(GrpcMessagesTest, AQueryHasPineconesFieldNumbers) {
  // namespace "n", top_k 2, filter {"a": true}, vector [1].
  const Result<QueryRequest> request = grpc::DecodeQuery(
      Framed("\x0a\x01n\x10\x02\x1a\x09\x0a\x07\x0a\x01\x61\x12\x02\x20\x01\x3a\x04\0\0\x80\x3f"s));
  ASSERT_TRUE(request.ok());
  EXPECT_EQ(request->space, "n");
  EXPECT_EQ(request->top_k, 2);
  EXPECT_EQ(request->filter, R"({"a":true})");
  EXPECT_THAT(request->query.Find(kDenseField)->values, ElementsAre(1));
}

TEST(GrpcMessagesTest, AMatchHasPineconesFieldNumbers) {
  EXPECT_EQ(grpc::EncodeMatches({.records = {{.id = "x", .score = 1}}}),
            Framed("\x12\x08\x0a\x01x\x15\0\0\x80\x3f\x22\x02\x08\x01"s));
}

TEST(GrpcMessagesTest, ABodyIsExactlyOnePlainMessage) {
  EXPECT_TRUE(grpc::DecodeStats(Framed("")).ok());
  EXPECT_FALSE(grpc::DecodeStats("").ok());
  EXPECT_FALSE(grpc::DecodeStats(Framed("") + Framed("")).ok());
  EXPECT_FALSE(grpc::DecodeStats(Framed("\x0a\x05")).ok());
  EXPECT_TRUE(grpc::DecodeStats("\1\0\0\0\0"s).status().Is(ErrorCode::kFeatureNotSupported));
}

TEST(GrpcMessagesTest, TheTextOfAnErrorIsPercentEncoded) {
  EXPECT_EQ(grpc::EncodeErrorText("5% ü\n"), "5%25%20%C3%BC%0A");
}

TEST(IndexTest, BothShapesOfARequestDefineTheSameIndex) {
  const auto describe = [](std::string_view body) {
    const Index index = *Index::FromRequest("i", *JsonObject::Parse(body));
    return Index::FromComment("i", index.Comment())->Describe("host");
  };
  EXPECT_EQ(
      describe(R"({"dimension": 3, "spec": {"serverless": {"cloud": "c", "region": "r"}}})"),
      describe(R"({"schema": {"fields": {"_values": {"type": "dense_vector", "dimension": 3}}},
                "deployment": {"deployment_type": "managed", "cloud": "c", "region": "r"}})"));
}

TEST(HostsTest, EachClientGetsAHostThatItKeeps) {
  const auto host_for = [](std::string host, std::string agent) {
    return HostOfIndex({.headers = {{"host", std::move(host)}, {"user-agent", std::move(agent)}}},
                       "i");
  };
  EXPECT_EQ(host_for("db:1", "python-client-7.3.0"), "http://db:1/pinecone/i");
  EXPECT_EQ(host_for("db:1", "python-client-11.1.0"), "http://i@db:1/pinecone/i");
  EXPECT_EQ(host_for("indexes.db:1", "python-client-11.1.0"), "http://i.indexes.db:1");
  for (const char* host : {"i@db:1", "i.indexes.db:1"}) {
    EXPECT_EQ(DestinationOf({.path = "/query", .headers = {{"host", host}}})->index, "i");
  }
  EXPECT_FALSE(DestinationOf({.path = "/query", .headers = {{"host", "i.db:1"}}}).ok());
}

}  // namespace
}  // namespace helios::protocol::pinecone
