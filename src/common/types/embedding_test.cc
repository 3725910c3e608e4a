// The types of vectors: their text, their wire form, their order and their keys.
#include "common/types/embedding.h"

#include <gtest/gtest.h>

namespace helios {
namespace {

std::string Parsed(Oid type, std::string_view text) {
  Result<std::string> bytes = ParseEmbedding({type, -1}, text);
  EXPECT_TRUE(bytes.ok()) << text << ": " << bytes.status().ToString();
  return bytes.ok() ? *bytes : "";
}

std::string Formatted(Oid type, std::string_view bytes) {
  std::string text;
  FormatEmbedding(type, bytes, &text);
  return text;
}

std::string ErrorOf(SqlType type, std::string_view text) {
  const Result<std::string> bytes = ParseEmbedding(type, text);
  return bytes.ok() ? "none" : std::string(bytes.status().info().message);
}

// Goal: text comes back as pgvector writes it.
TEST(Embedding, TextComesBack) {
  const std::vector<std::tuple<Oid, std::string, std::string>> cases = {
      {type_oid::kVector, "[1,2,3]", "[1,2,3]"},
      {type_oid::kVector, " [ 1.5 , -2e3,  .25 ] ", "[1.5,-2000,0.25]"},
      {type_oid::kVector, "[0.1,1e-10]", "[0.1,1e-10]"},
      {type_oid::kHalfvec, "[0.1,65504]", "[0.099975586,65504]"},
      {type_oid::kSparsevec, "{3:1.5,1:2}/5", "{1:2,3:1.5}/5"},
      {type_oid::kSparsevec, "{1:0}/2", "{}/2"},
  };
  for (const auto& [type, text, shown] : cases) {
    EXPECT_EQ(Formatted(type, Parsed(type, text)), shown);
  }
}

// Goal: what is no vector, or none of the column's, is refused.
TEST(Embedding, BadTextIsRefused) {
  const SqlType vector{type_oid::kVector, -1};
  for (const char* text :
       {"", "[", "[]", "[1,]", "[1,2", "1,2", "[1,2]3", "[a]", "[nan]", "[inf]", "[1e39]"}) {
    EXPECT_NE(ErrorOf(vector, text), "none") << text;
  }
  EXPECT_EQ(ErrorOf({type_oid::kVector, 3}, "[1,2]"), "expected 3 dimensions, not 2");
  EXPECT_NE(ErrorOf({type_oid::kHalfvec, -1}, "[65536]"), "none");
  for (const char* text : {"{1:1}", "{0:1}/2", "{3:1}/2", "{1:1,1:2}/2", "{1:1,}/2"}) {
    EXPECT_NE(ErrorOf({type_oid::kSparsevec, -1}, text), "none") << text;
  }
}

// Goal: the order of keys is the order of values, and a key gives its value back.
TEST(Embedding, KeysOrderAsValues) {
  const std::vector<std::pair<Oid, std::vector<std::string>>> ascending = {
      {type_oid::kVector, {"[-3,9]", "[-1]", "[0]", "[0,0]", "[0,1]", "[0.5]", "[7,-1]", "[7,0]"}},
      {type_oid::kHalfvec, {"[-3,9]", "[-1]", "[0]", "[0,0]", "[0,1]", "[0.5]", "[7,-1]"}},
      {type_oid::kSparsevec, {"{1:-1}/3", "{2:-1}/3", "{}/3", "{3:2}/3", "{2:1}/3", "{1:1}/3"}},
  };
  for (const auto& [type, texts] : ascending) {
    std::string previous_key;
    std::string previous;
    for (const std::string& text : texts) {
      const std::string value = Parsed(type, text);
      std::string key;
      AppendEmbeddingKey(type, value, &key);
      if (!previous_key.empty()) {
        EXPECT_LT(previous_key, key) << text;
        EXPECT_LT(CompareEmbeddings(type, previous, value), 0) << text;
      }
      std::string_view rest = key;
      std::string back;
      ASSERT_TRUE(ReadEmbeddingKey(type, &rest, &back)) << text;
      EXPECT_EQ(Formatted(type, back), text);
      EXPECT_TRUE(rest.empty());
      previous_key = key;
      previous = value;
    }
  }
}

// Goal: both zeros are one value, wherever values are told apart.
TEST(Embedding, BothZerosAreEqual) {
  const std::string minus = Parsed(type_oid::kVector, "[-0,1]");
  const std::string plus = Parsed(type_oid::kVector, "[0,1]");
  EXPECT_EQ(CompareEmbeddings(type_oid::kVector, minus, plus), 0);
  EXPECT_EQ(HashEmbedding(type_oid::kVector, minus), HashEmbedding(type_oid::kVector, plus));
  std::string minus_key, plus_key;
  AppendEmbeddingKey(type_oid::kVector, minus, &minus_key);
  AppendEmbeddingKey(type_oid::kVector, plus, &plus_key);
  EXPECT_EQ(minus_key, plus_key);
}

// Goal: the wire form comes back, and bytes that are none are refused, cut off anywhere.
TEST(Embedding, WireFormComesBack) {
  for (const auto& [type, text] :
       std::vector<std::pair<Oid, std::string>>{{type_oid::kVector, "[1,-2.5,3]"},
                                                {type_oid::kHalfvec, "[1,-2.5,3]"},
                                                {type_oid::kSparsevec, "{1:1,5:-2.5}/9"}}) {
    std::string wire;
    FormatEmbeddingBinary(type, Parsed(type, text), &wire);
    const Result<std::string> back = ParseEmbeddingBinary({type, -1}, wire);
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(Formatted(type, *back), text);
    for (size_t size = 0; size < wire.size(); ++size) {
      EXPECT_FALSE(ParseEmbeddingBinary({type, -1}, wire.substr(0, size)).ok()) << text << size;
    }
  }
}

// Goal: a conversion keeps the elements, and says so where a type has no room for them.
TEST(Embedding, ConvertsBetweenItsTypes) {
  const std::string vector = Parsed(type_oid::kVector, "[0,1.5,0]");
  const Result<std::string> sparse =
      ConvertEmbedding(type_oid::kVector, vector, type_oid::kSparsevec);
  ASSERT_TRUE(sparse.ok());
  EXPECT_EQ(Formatted(type_oid::kSparsevec, *sparse), "{2:1.5}/3");
  const Result<std::string> back =
      ConvertEmbedding(type_oid::kSparsevec, *sparse, type_oid::kHalfvec);
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(Formatted(type_oid::kHalfvec, *back), "[0,1.5,0]");
  EXPECT_FALSE(
      ConvertEmbedding(type_oid::kVector, Parsed(type_oid::kVector, "[1e5]"), type_oid::kHalfvec)
          .ok());
}

}  // namespace
}  // namespace helios
