// CSV files as people have them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"
#include "query/files/testing/read_rows.h"

namespace helios::files {
namespace {

using Strings = std::vector<std::string>;

class CsvTest : public testing::Test {
 protected:
  std::string Write(std::string_view content, const std::string& name = "a.csv") {
    const auto file = sys::File::Create(directory_.path() + "/" + name);
    EXPECT_TRUE(file.ok() && (*file)->Append(content).ok());
    return directory_.path() + "/" + name;
  }

  Result<TextTable> Read(std::string_view content, std::vector<Request::Option> options = {}) {
    Request request;
    request.paths.push_back({Write(content)});
    request.options = std::move(options);
    return ReadRows(request);
  }

  void Expect(std::string_view content, const Strings& columns, const Strings& rows,
              std::vector<Request::Option> options = {}) {
    SCOPED_TRACE(content.substr(0, 200));
    const Result<TextTable> table = Read(content, std::move(options));
    ASSERT_TRUE(table.ok()) << table.status().info().message;
    EXPECT_EQ(table->columns, columns);
    EXPECT_EQ(table->rows, rows);
  }

  const sys::TemporaryDirectory directory_;
};

const Request::Option kNoHeader{"header", Value::Bool(false)};

TEST_F(CsvTest, AnEmptyLineOfOneColumnIsNull) {
  Expect("a\n1\n\n3\n", {"a bigint"}, {"1", "", "3"});
  Expect("a\n1\n\n", {"a bigint"}, {"1", ""});
  Expect("\r\n2\r\n", {"column0 bigint"}, {"", "2"});
  Expect("\nname\n", {"column0 text"}, {"", "name"}, {kNoHeader});
  // Of more columns, it is no row.
  Expect("a,b\n1,2\n\n3,4\n", {"a bigint", "b bigint"}, {"1|2", "3|4"});
}

TEST_F(CsvTest, AQuoteThatBeginsATitleIsText) {
  Expect("title\tyear\n\"Weird Al\t1984\nB\t1985\n\"Heroes\" (live)\t1977\nC\t1\n",
         {"title text", "year bigint"},
         {"\"Weird Al|1984", "B|1985", "\"Heroes\" (live)|1977", "C|1"});
  // The second quote seems to close the first.
  Expect("n\tt\n1\t\"A\n2\tB\n3\t5\"\n4\tC\n", {"n bigint", "t text"},
         {"1|\"A", "2|B", "3|5\"", "4|C"});
  Expect("title\n\"Weird Al\nB\n\"Heroes\" (live)\n", {"title text"},
         {"\"Weird Al", "B", "\"Heroes\" (live)"});
  // Quotes keep their meaning where each has its pair.
  Expect("\"a\"\t\"b\"\n\"x\ty\ny\"\t\"z\"\n", {"a text", "b text"}, {"x\ty\ny|z"});
  Expect("n\tt\n1\t\"x\ny\"\n2\t\"a\tb\"\n", {"n bigint", "t text"}, {"1|x\ny", "2|a\tb"});
}

TEST_F(CsvTest, ATextBehindAClosingQuoteIsAnError) {
  const Result<TextTable> table = Read("a,b\n1,\"x, \"y\" z\"\n2,\"u, v\"\n");
  ASSERT_TRUE(table.status().Is(ErrorCode::kBadCopyFileFormat));
  EXPECT_THAT(table.status().info().message, testing::HasSubstr("line 2"));
}

TEST_F(CsvTest, AllLineEndsEndLines) {
  const Strings columns = {"a bigint", "b bigint"};
  Expect("a,b\r1,2\r3,4\n", columns, {"1|2", "3|4"});
  Expect("a,b\r1,2\r3,4", columns, {"1|2", "3|4"});
  Expect("a,b\n1,2\r\n3,4\r5,6\n", columns, {"1|2", "3|4", "5|6"});
  Expect("list\r\ra,b\r1,2\r3,4\n", columns, {"1|2", "3|4"});
  Expect("a,b\r1,\"x\ny\"\r3,z\r", {"a bigint", "b text"}, {"1|x\ny", "3|z"});
  // In a value it is text as long as the others end lines.
  Expect("a,b\n1,x\ry\n2,z\n3,z\n", {"a bigint", "b text"}, {"1|x\ry", "2|z", "3|z"});
}

TEST_F(CsvTest, HeadersOfTexts) {
  Expect(",name,city\nx,Ann,Ulm\ny,Bob,Rom\n", {"column0 text", "name text", "city text"},
         {"x|Ann|Ulm", "y|Bob|Rom"});
  Expect("name,city,name\nAnn,Ulm,Bob\nCid,Rom,Dan\n", {"name text", "city text", "name_1 text"},
         {"Ann|Ulm|Bob", "Cid|Rom|Dan"});
  Expect("name,,,\nann,b,c,d\n", {"name text", "column1 text", "column2 text", "column3 text"},
         {"ann|b|c|d"});
  Expect("Datum;Betrag;Datum\n01.12.2024;12,50;02.12.2024\n",
         {"Datum text", "Betrag text", "Datum_1 text"}, {"01.12.2024|12,50|02.12.2024"});
  Expect("land,2020,2021\nA,5,7\nB,6,8\n", {"land text", "2020 bigint", "2021 bigint"},
         {"A|5|7", "B|6|8"});
  Expect("land,2020,2021\nA,x,y\n", {"land text", "2020 text", "2021 text"}, {"A|x|y"});
  Expect("id,name,1,2\n7,a,5,6\n", {"id bigint", "name text", "1 bigint", "2 bigint"}, {"7|a|5|6"});
  // One odd value makes no header.
  Expect("1,sold out,2024-01-01\n2,5,2024-01-02\n",
         {"column0 bigint", "column1 text", "column2 date"},
         {"1|sold out|2024-01-01", "2|5|2024-01-02"});
  // A value that comes again is no name, and neither is a gap.
  Expect("Rome,Italy\nParis,France\nMilan,Italy\n", {"column0 text", "column1 text"},
         {"Rome|Italy", "Paris|France", "Milan|Italy"});
  Expect("a,,c\nd,e,f\n", {"column0 text", "column1 text", "column2 text"}, {"a||c", "d|e|f"});
  Expect("1,n/a\n2,5\n", {"column0 bigint", "column1 text"}, {"1|n/a", "2|5"});
}

TEST_F(CsvTest, TitlesAreNoRows) {
  Expect(
      "Account 7\nOwner: Ann\n\nFrom May\nAll\nday,text,sum\n2024-05-01,x,1.50\n2024-05-02,y,2\n",
      {"day date", "text text", "sum numeric"}, {"2024-05-01|x|1.50", "2024-05-02|y|2"});
  Expect("Sales,,Costs,\nname,size,name,price\na,1,b,2\n",
         {"name text", "size bigint", "name_1 text", "price bigint"}, {"a|1|b|2"});
  Expect("ann,,,\nbob,b,Ulm,red\ncid,c,Rom,blue\n",
         {"column0 text", "column1 text", "column2 text", "column3 text"},
         {"ann|||", "bob|b|Ulm|red", "cid|c|Rom|blue"}, {kNoHeader});
  Expect("All members,,\nname,city,land\nAnn,Ulm,DE\n", {"name text", "city text", "land text"},
         {"Ann|Ulm|DE"});
  Expect("IBAN;DE12 3\nBank;ING\nOwner;Max\nDay;Text;Sum\n1.5.2024;x;-1,50\n2.5.2024;y;7\n",
         {"Day text", "Text text", "Sum text"}, {"1.5.2024|x|-1,50", "2.5.2024|y|7"});
  Expect("# made by x\n# more, of it\na,b\n1,2\n3,4\n", {"a bigint", "b bigint"}, {"1|2", "3|4"});
  // Neither is the first of two tables.
  EXPECT_FALSE(Read("id,name\n1,a\n2,b\n\nid,name,price\n1,a,5\n2,b,6\n3,c,7\n").ok());
  // A list may have any character later on.
  std::string list = "text\n";
  for (int i = 0; i < 2000; ++i) list += "word\n";
  EXPECT_EQ(Read(list + "a, b; c|d\te,\n")->rows.back(), "a, b; c|d\te,");
  // Prose is no table.
  Expect("name\nAnn\nBob\nSmith, John\n", {"name text"}, {"Ann", "Bob", "Smith, John"});
}

TEST_F(CsvTest, ALineMayNameTheDelimiter) {
  Expect("sep=;\na;b\n1;2\n", {"a bigint", "b bigint"}, {"1|2"});
  Expect("\xef\xbb\xbfSEP=,\r\na,b\r\n1;5,2\r\n", {"a text", "b bigint"}, {"1;5|2"});
}

TEST_F(CsvTest, NumbersKeepTheirDigits) {
  Expect("id\n9007199254740993\nNaN\n", {"id numeric"}, {"9007199254740993", "NaN"});
  Expect("id\nNaN\n1e-05\n12345678901234567890\n1.5\n", {"id numeric"},
         {"NaN", "0.00001", "12345678901234567890", "1.5"});
  Expect("x\n0.30000000000000004\nNaN\n5\n", {"x double precision"},
         {"0.30000000000000004", "NaN", "5"});
  Expect("x,y\n1, \n ,2\n", {"x bigint", "y bigint"}, {"1|", "|2"});
}

TEST_F(CsvTest, QuotesAndEscapesAreFoundOut) {
  Expect("n,t\n1,\"a \\\"b\\\" c\"\n2,\"x, y\"\n", {"n bigint", "t text"},
         {"1|a \"b\" c", "2|x, y"});
  Expect("n,t\n1,\"C:\\dir\\\"\n2,x\n", {"n bigint", "t text"}, {"1|C:\\dir\\", "2|x"});
  Expect("n,t\n1,'x, y'\n2,'z'\n", {"n bigint", "t text"}, {"1|x, y", "2|z"});
  Expect("n,t\n1,don't\n2,'quoted'\n", {"n bigint", "t text"}, {"1|don't", "2|'quoted'"});
  Expect("n,t\n1,'tis\n2,don't\n", {"n bigint", "t text"}, {"1|'tis", "2|don't"});
  Expect("a, b\n1, \"x, y\"\n2, z\n", {"a bigint", "b text"}, {"1|x, y", "2|z"});
  Expect("a,b\n1, x\n2,z\n", {"a bigint", "b text"}, {"1| x", "2|z"});
}

TEST_F(CsvTest, RowsMayHaveAnotherLengthThanTheHeader) {
  const Strings columns = {"a bigint", "b bigint"};
  Expect("a,b\n1,2,\n3,4,\n", columns, {"1|2", "3|4"});
  Expect("a,b\n1,2,\n3,4,\n5,6\n", columns, {"1|2", "3|4", "5|6"});
  Expect("a,b\n1,2\n3,4,\n5,6\n", columns, {"1|2", "3|4", "5|6"});
  Expect("a,b,\n1,2\n3,4\n", columns, {"1|2", "3|4"});
  Expect("a,b,\n1,2,\n3,4,\n", columns, {"1|2", "3|4"});
  Expect("1,x,\n3,y,\n", {"column0 bigint", "column1 text", "column2 text"}, {"1|x|", "3|y|"});
  Expect("a,b\nr1,1,2\nr2,3,4\n", {"column0 text", "a bigint", "b bigint"}, {"r1|1|2", "r2|3|4"});
  Expect("id,x,y\n1,a,b\n2,c\n3\n4,d,e\n", {"id bigint", "x text", "y text"},
         {"1|a|b", "2|c|", "3||", "4|d|e"});
  // The rest of a value that lacks its quotes.
  const Result<TextTable> table = Read("id,x,y\n1,a,b\n2,c\nd,e\n4,d,e\n5,d,e\n6,d,e\n");
  ASSERT_FALSE(table.ok());
  EXPECT_THAT(table.status().info().hint, testing::HasSubstr("null_padding"));
}

TEST_F(CsvTest, CommentsBetweenRowsAreNoRows) {
  Expect("a,b\n1,2\n# a note\n3,4\n", {"a bigint", "b bigint"}, {"1|2", "3|4"});
  Expect("#id,tag\n1,#x\n2,y\n", {"#id bigint", "tag text"}, {"1|#x", "2|y"});
}

TEST_F(CsvTest, OnlyOneOfSeveralFilesHasATitle) {
  Request request;
  request.options.push_back(kNoHeader);
  request.paths = {{Write("All of them\n1,2\n3,4\n", "1.csv")}, {Write("5,6\n7,8\n", "2.csv")}};
  const Result<TextTable> table = ReadRows(request);
  ASSERT_TRUE(table.ok());
  EXPECT_EQ(table->rows, Strings({"1|2", "3|4", "5|6", "7|8"}));
}

TEST_F(CsvTest, DirectoriesMayNameColumns) {
  for (const char* name :
       {"/year=2024", "/year=2024/month=05", "/year=2025", "/year=2025/month=11"}) {
    ASSERT_TRUE(sys::CreateDirectory(directory_.path() + name).ok());
  }
  Write("v\n1\n", "year=2024/month=05/a.csv");
  Write("v\n2\n", "year=2025/month=11/a.csv");
  Request request;
  request.paths = {{directory_.path() + "/*/*/a.csv"}};
  const Result<TextTable> table = ReadRows(request);
  ASSERT_TRUE(table.ok());
  EXPECT_EQ(table->columns, Strings({"v bigint", "year bigint", "month bigint"}));
  EXPECT_EQ(table->rows, Strings({"1|2024|5", "2|2025|11"}));
  const Result<TextTable> late = ReadRows(request, {{.column = 1, .lower = Value::Int8(2025)}});
  ASSERT_TRUE(late.ok());
  EXPECT_EQ(late->rows, Strings({"2|2025|11"}));
  request.options.push_back({"hive_partitioning", Value::Bool(false)});
  EXPECT_EQ(ReadRows(request)->columns, Strings({"v bigint"}));
}

TEST_F(CsvTest, AMisfitSaysWhatHelps) {
  std::string text = "n\n";
  for (int i = 0; i < 25'000; ++i) text += "7\n";
  const Result<TextTable> table = Read(text + "1.5\n");
  ASSERT_TRUE(table.status().Is(ErrorCode::kInvalidTextRepresentation));
  EXPECT_THAT(table.status().info().hint, testing::HasSubstr("sample_size => -1"));
  EXPECT_THAT(table.status().info().hint, testing::HasSubstr("numeric"));
  const Result<TextTable> zero = Read(std::string_view("a,b\n1,x\0y\n", 10));
  EXPECT_THAT(zero.status().info().message, testing::HasSubstr("zero byte"));
}

}  // namespace
}  // namespace helios::files
