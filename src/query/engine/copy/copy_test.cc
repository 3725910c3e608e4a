#include <gtest/gtest.h>

#include "common/types/numeric/numeric.h"
#include "common/types/value.h"
#include "query/engine/copy/copy_reader.h"
#include "query/engine/copy/copy_writer.h"

namespace helios::compute {
namespace {

constexpr SqlType kInt4{type_oid::kInt4};
constexpr SqlType kText{type_oid::kText};

CopyOptions Text() {
  CopyOptions options;
  options.charset = Charset::Find("UTF8");
  return options;
}

CopyOptions Csv() {
  CopyOptions options = Text();
  options.form = CopyForm::kCsv;
  options.delimiter = ',';
  options.null.clear();
  return options;
}

// Reads (int4, text) rows from `data`, fed `piece` bytes at a time; rows as "1|a;2|NULL", or the
// error.
std::string ReadAll(const CopyOptions& options, const std::string& data, size_t piece) {
  size_t at = 0;
  const TextFormat format;
  CopyReader reader("t", options, {{"a", kInt4, 0, false, false}, {"b", kText, 1, false, false}},
                    format, [&](std::string* out) -> Result<bool> {
                      if (at >= data.size()) return false;
                      out->append(data, at, piece);
                      at += piece;
                      return true;
                    });
  std::string out;
  while (true) {
    Chunk chunk;
    chunk.AddColumn(Vector(kInt4));
    chunk.AddColumn(Vector(kText));
    const Result<size_t> count = reader.Read(&chunk, 2);
    if (!count.ok()) {
      const ErrorInfo& info = count.status().info();
      return info.message + (info.context.empty() ? "" : " / " + info.context);
    }
    if (*count == 0) return out;
    for (size_t row = 0; row < *count; ++row) {
      if (!out.empty()) out += ";";
      out +=
          chunk.column(0).IsNull(row) ? "NULL" : std::to_string(chunk.column(0).At<int32_t>(row));
      out += "|";
      out += chunk.column(1).IsNull(row) ? "NULL" : std::string(chunk.column(1).View(row));
    }
  }
}

// The same whatever the sizes of the pieces.
std::string ReadInPieces(const CopyOptions& options, const std::string& data) {
  const std::string whole = ReadAll(options, data, data.size() + 1);
  for (const size_t piece : {size_t{1}, size_t{2}, size_t{3}, size_t{7}}) {
    EXPECT_EQ(ReadAll(options, data, piece), whole) << data;
  }
  return whole;
}

TEST(CopyReaderTest, TextFormat) {
  const CopyOptions text = Text();
  EXPECT_EQ(ReadInPieces(text, "1\ta\n2\tb\n3\tc\n"), "1|a;2|b;3|c");
  EXPECT_EQ(ReadInPieces(text, "1\ta\r\n2\tb\r\n"), "1|a;2|b");
  EXPECT_EQ(ReadInPieces(text, "1\ta\n2\tb"), "1|a;2|b");
  EXPECT_EQ(ReadInPieces(text, "\\N\t\\N\n2\t\n"), "NULL|NULL;2|");
  EXPECT_EQ(ReadInPieces(text, "1\tx\\ty\\\\z\\x41\\101\\q\n"), "1|x\ty\\zAAq");
  EXPECT_EQ(ReadInPieces(text, "1\tx\\\ny\n"), "1|x\ny");
  EXPECT_EQ(ReadInPieces(text, "1\ta\n\\.\n2\tb\n"), "1|a");
  EXPECT_EQ(ReadInPieces(text, ""), "");
}

TEST(CopyReaderTest, TextErrorsNameTheirPlace) {
  const CopyOptions text = Text();
  EXPECT_EQ(ReadInPieces(text, "1\ta\nx\tb\n"),
            "invalid input syntax for type integer: \"x\" / COPY t, line 2, column a: \"x\"");
  EXPECT_EQ(ReadInPieces(text, "1\n"), "missing data for column \"b\" / COPY t, line 1: \"1\"");
  EXPECT_EQ(ReadInPieces(text, "1\ta\tz\n"),
            "extra data after last expected column / COPY t, line 1: \"1\ta\tz\"");
  EXPECT_TRUE(ReadInPieces(text, "1\ta\n2\tb\r\n").starts_with("literal carriage return found"));
}

TEST(CopyReaderTest, CsvFormat) {
  EXPECT_EQ(ReadInPieces(Csv(), "1,a\n2,\"b,\"\"c\"\"\nd\"\n3,\n,\"\"\n"),
            "1|a;2|b,\"c\"\nd;3|NULL;NULL|");
  EXPECT_EQ(ReadInPieces(Csv(), "1,\"open\n"),
            "unterminated CSV quoted field / COPY t, line 2: \"1,\"open\n\"");
  CopyOptions escaped = Csv();
  escaped.escape = '\\';
  EXPECT_EQ(ReadInPieces(escaped, "1,\"a\\\"b\\\\c\"\n"), "1|a\"b\\c");
  CopyOptions header = Csv();
  header.header = CopyHeader::kMatch;
  EXPECT_EQ(ReadInPieces(header, "a,b\n1,x\n"), "1|x");
  EXPECT_EQ(ReadInPieces(header, "a,c\n1,x\n"),
            "column name mismatch in header line field 2: got \"c\", expected \"b\" / "
            "COPY t, line 1: \"a,c\"");
  EXPECT_EQ(ReadInPieces(header, "a\n1,x\n"),
            "wrong number of fields in header line: got 1, expected 2 / COPY t, line 1: \"a\"");
}

TEST(CopyReaderTest, BytesThatAreNoTextAreRefusedWhereverTheyStand) {
  CopyOptions header = Csv();
  header.header = CopyHeader::kPresent;
  EXPECT_EQ(ReadInPieces(header, "a,\xe9t\xe9\n1,x\n"),
            "invalid byte sequence for encoding \"UTF8\": 0xe9 0x74 0xe9 / COPY t, line 1");
  EXPECT_EQ(ReadInPieces(Csv(), "1,a\n2,\xff\n"),
            "invalid byte sequence for encoding \"UTF8\": 0xff / COPY t, line 2");
  EXPECT_EQ(ReadInPieces(Csv(), "1,\xc3"),
            "invalid byte sequence for encoding \"UTF8\": 0xc3 / COPY t, line 1");
  EXPECT_EQ(ReadInPieces(header, std::string("\xff\xfe"
                                             "a\0,\0",
                                             6)),
            "invalid byte sequence for encoding \"UTF8\": 0xff / COPY t, line 1");
}

TEST(CopyReaderTest, OtherEncodings) {
  CopyOptions options = Csv();
  options.charset = Charset::Find("WIN1252");
  EXPECT_EQ(ReadInPieces(options, "1,\xe9\x80\n"), "1|é€");
  EXPECT_EQ(ReadInPieces(options, "1,a\n2,\x81\n"),
            "character with byte sequence 0x81 in encoding \"WIN1252\" has no equivalent in "
            "encoding \"UTF8\" / COPY t, line 2");
  // The second byte of 表 is a backslash.
  CopyOptions text = Text();
  text.charset = Charset::Find("SJIS");
  EXPECT_EQ(ReadInPieces(text, "1\t\x95\x5c\n"), "1|表");
}

TEST(CopyReaderTest, AByteOrderMarkIsNoPartOfAName) {
  CopyOptions header = Csv();
  header.header = CopyHeader::kMatch;
  EXPECT_EQ(ReadInPieces(header,
                         "\xef\xbb\xbf"
                         "a,b\n1,x\n"),
            "1|x");
  EXPECT_EQ(ReadInPieces(header, "\xef\xbb\xbf\"a\",b\n1,x\n"), "1|x");
}

// Goal: rows that have come are not held up by those to come.
// Method: a source that gives one row and a half, and is not asked again before that row is out.
TEST(CopyReaderTest, GivesWhatHasArrived) {
  const TextFormat format;
  std::vector<std::string> pieces = {"1\ta\n2\t", "b\n"};
  size_t next = 0;
  CopyReader reader("t", Text(), {{"a", kInt4, 0, false, false}, {"b", kText, 1, false, false}},
                    format, [&](std::string* out) -> Result<bool> {
                      if (next == pieces.size()) return false;
                      out->append(pieces[next++]);
                      return true;
                    });
  const SqlType types[] = {kInt4, kText};
  Chunk chunk(types);
  for (const uint64_t line : {1, 2}) {
    ASSERT_EQ(reader.Read(&chunk, 10).value(), 1u);
    EXPECT_EQ(next, line);
    EXPECT_EQ(reader.PlaceOf(0), fmt::format("COPY t, line {}", line));
  }
  EXPECT_EQ(reader.PlaceWithText(0), "COPY t, line 2: \"2\tb\"");
  EXPECT_EQ(reader.PlaceOf(0, 1), "COPY t, line 2, column b: \"b\"");
  EXPECT_EQ(reader.Read(&chunk, 10).value(), 0u);
}

// Writes two rows; what comes out.
std::string WriteAll(const CopyOptions& options) {
  Chunk chunk;
  chunk.AddColumn(Vector(kInt4));
  chunk.AddColumn(Vector(kText));
  chunk.column(0).Set<int32_t>(0, 1);
  chunk.column(1).SetString(0, "a\tb,\"c\"\\\nd");
  chunk.column(0).SetNull(1);
  chunk.column(1).SetString(1, "");
  chunk.SetRowCount(2);
  std::string out;
  const TextFormat format;
  CopyWriter writer(options, {"a", "b"}, {false, false}, format, [&out](std::string_view bytes) {
    out.append(bytes);
    return Status::Ok();
  });
  EXPECT_TRUE(writer.Begin().ok());
  EXPECT_TRUE(writer.Write(chunk).ok());
  EXPECT_TRUE(writer.End().ok());
  EXPECT_EQ(writer.row_count(), 2u);
  return out;
}

TEST(CopyWriterTest, WritesWhatTheReaderReads) {
  EXPECT_EQ(WriteAll(Text()), "1\ta\\tb,\"c\"\\\\\\nd\n\\N\t\n");
  CopyOptions csv = Csv();
  csv.header = CopyHeader::kPresent;
  EXPECT_EQ(WriteAll(csv), "a,b\n1,\"a\tb,\"\"c\"\"\\\nd\"\n,\"\"\n");
  CopyOptions binary = Text();
  binary.form = CopyForm::kBinary;
  EXPECT_EQ(ReadInPieces(Text(), WriteAll(Text())), "1|a\tb,\"c\"\\\nd;NULL|");
  EXPECT_EQ(ReadInPieces(csv, WriteAll(csv)), "1|a\tb,\"c\"\\\nd;NULL|");
  EXPECT_EQ(ReadInPieces(binary, WriteAll(binary)), "1|a\tb,\"c\"\\\nd;NULL|");
}

TEST(CopyReaderTest, DamagedBinaryDataIsRefused) {
  CopyOptions binary = Text();
  binary.form = CopyForm::kBinary;
  const std::string good = WriteAll(binary);
  EXPECT_EQ(ReadInPieces(binary, "nonsense, and more of it"), "COPY file signature not recognized");
  for (size_t length = 0; length + 2 < good.size(); ++length) {
    ReadAll(binary, good.substr(0, length), 5);
  }
  EXPECT_EQ(ReadInPieces(binary, good + "x"), "received copy data after EOF marker");
  std::string three = good;
  three[20] = 3;
  EXPECT_EQ(ReadInPieces(binary, three), "row field count is 3, expected 2");
}

// What has a fast path comes out as without it.
TEST(FieldParser, GivesWhatParseTextGives) {
  const auto number = [](int32_t precision, int32_t scale) {
    return SqlType{type_oid::kNumeric, *NumericTypmod(precision, scale)};
  };
  const SqlType types[] = {{type_oid::kInt2},
                           {type_oid::kInt4},
                           {type_oid::kInt8},
                           {type_oid::kNumeric},
                           number(5, 2),
                           number(3, -2),
                           number(2, 4),
                           number(38, 10),
                           {type_oid::kDate},
                           {type_oid::kTimestamp},
                           {type_oid::kTimestamp, 0},
                           {type_oid::kText},
                           {type_oid::kVarchar, 7},
                           {type_oid::kBpchar, 7},
                           {type_oid::kBpchar, 24},
                           {type_oid::kFloat8},
                           {type_oid::kVarchar}};
  const std::string_view texts[] = {"",
                                    "0",
                                    "-0",
                                    "7",
                                    "+7",
                                    " 7 ",
                                    "007",
                                    "-32768",
                                    "32768",
                                    "-2147483649",
                                    "1e2",
                                    "1.5",
                                    "-1.005",
                                    "999.99",
                                    "999.995",
                                    "1000",
                                    "0.0012",
                                    ".5",
                                    "5.",
                                    "NaN",
                                    "123456789012345678",
                                    "1234567890123456789",
                                    "2024-02-29",
                                    "2023-02-29",
                                    "29.02.2024",
                                    "infinity",
                                    "2024-02-29 12:30:00.5",
                                    "abc",
                                    "abc  ",
                                    "abcd",
                                    "äöü",
                                    "äöüß",
                                    "twenty characters ..",
                                    "more than twenty characters"};
  const TextFormat format;
  for (const SqlType type : types) {
    const FieldParser parser(type);
    for (const std::string_view text : texts) {
      Vector fast(type), plain(type);
      const Status status = ParseText(type, text, format, &plain, 0);
      ASSERT_EQ(parser.Parse(text, format, &fast, 0).ToString(), status.ToString()) << text;
      if (!status.ok()) continue;
      EXPECT_TRUE(Value::FromVector(fast, 0).SameAs(Value::FromVector(plain, 0)))
          << FormatType(type, nullptr) << " of " << text;
    }
  }
}

std::string AdviceOn(const CopyOptions& options, const std::string& data) {
  bool is_read = false;
  const TextFormat format;
  CopyReader reader("t", options, {{"a", kText, 0, false, false}, {"b", kText, 1, false, false}},
                    format, [&](std::string* out) -> Result<bool> {
                      if (std::exchange(is_read, true)) return false;
                      out->append(data);
                      return true;
                    });
  Chunk chunk;
  chunk.AddColumn(Vector(kText));
  chunk.AddColumn(Vector(kText));
  const Result<size_t> count = reader.Read(&chunk, 10);
  if (!count.ok()) return count.status().info().hint;
  return reader.advice().has_value() ? reader.advice()->hint : "";
}

// What loads without an error and is wrong all the same.
TEST(CopyReader, WarnsOfFilesThatAreNotAsTheOptionsSay) {
  CopyOptions header = Csv();
  header.header = CopyHeader::kPresent;
  EXPECT_EQ(AdviceOn(header, "a,b\n1,2\n"), "");
  EXPECT_EQ(AdviceOn(header, "B,a\n1,2\n"),
            "Name the columns behind the table in the header's order.");
  EXPECT_EQ(AdviceOn(header, "b,c\n1,2\n"), "");
  EXPECT_EQ(AdviceOn(Csv(), "\xef\xbb\xbf\"a\", B\n1,2\n"), "The option HEADER skips it.");
  EXPECT_EQ(AdviceOn(Csv(), "\xef\xbb\xbfx,y\n1,2\n"), "Remove the mark from the file.");
  EXPECT_EQ(AdviceOn(Csv(), "b,a\n1,2\n"), "");
}

TEST(CopyReader, HintsAtTheDelimiter) {
  const std::string name_it = "If another character separates the columns, name it: DELIMITER ";
  EXPECT_EQ(AdviceOn(Csv(), "1;2\n"), name_it + "';'.");
  EXPECT_EQ(AdviceOn(Csv(), "1\t2\n"), name_it + "E'\\t'.");
  EXPECT_EQ(AdviceOn(Text(), "1,2\n"), name_it + "','.");
  EXPECT_EQ(AdviceOn(Text(), "1\n"), "");
}

}  // namespace
}  // namespace helios::compute
