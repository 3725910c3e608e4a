#include "common/types/charset.h"

#include <gtest/gtest.h>

#include "common/types/io.h"

namespace helios {
namespace {

std::string Decoded(std::string_view charset, std::string_view bytes) {
  std::string text;
  const Status status = Charset::Find(charset)->Decode(bytes, &text);
  return status.ok() ? text : status.ToString();
}
std::string Encoded(std::string_view charset, std::string_view text) {
  std::string bytes;
  const Status status = Charset::Find(charset)->Encode(text, &bytes);
  return status.ok() ? bytes : status.ToString();
}

TEST(Charset, IsFoundByAnyOfItsNames) {
  for (const std::string_view name : {"LATIN9", "latin-9", "iso8859_15", "'ISO-8859-15'"}) {
    ASSERT_NE(Charset::Find(name), nullptr) << name;
    EXPECT_EQ(Charset::Find(name)->name(), "LATIN9");
  }
  EXPECT_EQ(Charset::Find("shift_jis")->name(), "SJIS");
  EXPECT_EQ(Charset::Find(24)->name(), "WIN1252");
  EXPECT_EQ(Charset::Find("nope"), nullptr);
  EXPECT_EQ(Charset::Find(""), nullptr);
}

// A word in each encoding, as PostgreSQL converts it.
TEST(Charset, BothWays) {
  struct Sample {
    std::string_view charset, text, bytes;
  };
  constexpr Sample kSamples[] = {
      {"LATIN1", "né", "n\xe9"},
      {"LATIN10", "Ștefan €", "\xaatefan \xa4"},
      {"WIN1252", "“né” €", "\x93n\xe9\x94 \x80"},
      {"WIN1251", "Да", "\xc4\xe0"},
      {"KOI8R", "Да", "\xe4\xc1"},
      {"EUC_JP", "日本ｱ", "\xc6\xfc\xcb\xdc\x8e\xb1"},
      {"SJIS", "表ｱ〜", "\x95\x5c\xb1\x81\x60"},
      {"GBK", "中文a",
       "\xd6\xd0\xce\xc4"
       "a"},
      {"EUC_CN", "中文", "\xd6\xd0\xce\xc4"},
      {"GB18030", "中é𠀀", "\xd6\xd0\xa8\xa6\x95\x32\x82\x36"},
      {"BIG5", "中文", "\xa4\xa4\xa4\xe5"},
      {"EUC_TW", "中文", "\xc4\xe3\xc5\xc6"},
      {"EUC_KR", "한글", "\xc7\xd1\xb1\xdb"},
      {"UHC", "한글", "\xc7\xd1\xb1\xdb"},
      {"JOHAB", "한글ㄱ", "\xd0\x65\x8b\x69\x88\x41"},
  };
  for (const Sample& sample : kSamples) {
    EXPECT_EQ(Encoded(sample.charset, sample.text), sample.bytes) << sample.charset;
    // Windows' sign for a range is the one that SJIS stands for.
    if (sample.charset == "SJIS") continue;
    EXPECT_EQ(Decoded(sample.charset, sample.bytes), sample.text) << sample.charset;
  }
  EXPECT_EQ(Decoded("SJIS", "\x95\x5c\xb1\x81\x60"), "表ｱ～");
}

TEST(Charset, FaultsAreNamed) {
  EXPECT_EQ(Decoded("EUC_JP", "a\xc6 "),
            "ERROR 22021: invalid byte sequence for encoding \"EUC_JP\": 0xc6 0x20");
  EXPECT_EQ(Decoded("SJIS", "\x95"),
            "ERROR 22021: invalid byte sequence for encoding \"SJIS\": 0x95");
  EXPECT_EQ(Decoded("LATIN1", std::string_view("a\0", 2)),
            "ERROR 22021: invalid byte sequence for encoding \"LATIN1\": 0x00");
  EXPECT_EQ(Decoded("WIN1252", "\x81"),
            "ERROR 22P05: character with byte sequence 0x81 in encoding \"WIN1252\" has no "
            "equivalent in encoding \"UTF8\"");
  EXPECT_EQ(Encoded("LATIN1", "a€"),
            "ERROR 22P05: character with byte sequence 0xe2 0x82 0xac in encoding \"UTF8\" has no "
            "equivalent in encoding \"LATIN1\"");
  EXPECT_EQ(Charset::Find("LATIN1")->EncodeLossy("é€é€"), "\xe9?\xe9?");
}

// Goal: a stream may be cut anywhere.
TEST(Charset, LeavesHalfCharacters) {
  const std::pair<std::string_view, std::string_view> samples[] = {
      {"UTF8", "aé€𠀀b"}, {"SJIS", "a\x95\x5c\xb1"}, {"GB18030", "\x95\x32\x82\x36\xd6\xd0"}};
  for (const auto& [name, bytes] : samples) {
    std::string text;
    std::string waiting;
    for (const char byte : bytes) {
      waiting.push_back(byte);
      size_t rest = 0;
      ASSERT_TRUE(Charset::Find(name)->Decode(waiting, &text, &rest).ok());
      waiting.erase(0, waiting.size() - rest);
    }
    EXPECT_EQ(waiting, "");
    EXPECT_EQ(text, Decoded(name, bytes));
  }
}

TEST(Charset, TextsInsideBinaryValues) {
  const TextFormat format;
  const SqlType texts{type_oid::kTextArray};
  const Value value = ParseTextValue(texts, "{né,NULL,x}", format).value();
  std::string utf8;
  const Vector vector = value.ToConstant();
  ASSERT_TRUE(FormatBinary(vector, 0, format, &utf8).ok());
  const Charset& latin1 = *Charset::Find("LATIN1");
  std::string encoded;
  ASSERT_TRUE(RecodeBinary(latin1, Recoding::kEncode, texts.oid, utf8, nullptr, &encoded).ok());
  EXPECT_EQ(encoded.size(), utf8.size() - 1);
  EXPECT_NE(encoded.find(std::string_view("\0\0\0\2n\xe9", 6)), std::string::npos);
  std::string decoded;
  ASSERT_TRUE(RecodeBinary(latin1, Recoding::kDecode, texts.oid, encoded, nullptr, &decoded).ok());
  EXPECT_EQ(decoded, utf8);
  // Damaged: as it is, for the type's own reader to refuse.
  decoded.clear();
  const std::string half = encoded.substr(0, encoded.size() - 1);
  ASSERT_TRUE(RecodeBinary(latin1, Recoding::kDecode, texts.oid, half, nullptr, &decoded).ok());
  EXPECT_EQ(decoded, half);
}

TEST(Charset, PathsInBinaryAreTexts) {
  const Charset& latin1 = *Charset::Find("LATIN1");
  for (const Oid type : {type_oid::kLtree, type_oid::kLquery, type_oid::kLtxtquery}) {
    const Value value = ParseTextValue({type}, "né", {}).value();
    std::string utf8;
    ASSERT_TRUE(FormatBinary(value.ToConstant(), 0, {}, &utf8).ok());
    std::string encoded;
    ASSERT_TRUE(RecodeBinary(latin1, Recoding::kEncode, type, utf8, nullptr, &encoded).ok());
    EXPECT_EQ(encoded, "\1n\xe9");
    std::string decoded;
    ASSERT_TRUE(RecodeBinary(latin1, Recoding::kDecode, type, encoded, nullptr, &decoded).ok());
    EXPECT_EQ(decoded, utf8);
  }
}

}  // namespace
}  // namespace helios
