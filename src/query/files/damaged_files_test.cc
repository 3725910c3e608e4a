// Damaged files give rows or an error, whatever their bytes say.
//
// Each round changes a few bytes of a small file and reads it. A round follows from its number
// alone. To run more of them than the test does, and from another number on:
//
//     export HELIOSDB_FUZZ_ROUNDS=10000000 HELIOSDB_FUZZ_FIRST=4000
//     build/release/bin/helios_files_test --gtest_filter='DamagedFiles*'
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <cstdlib>
#include <fstream>
#include <random>
#include <string>

#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/io.h"
#include "query/files/internal/page_codecs.h"
#include "query/files/parquet_writer.h"
#include "query/files/testing/read_rows.h"

namespace helios::files {
namespace {

// More than this may not be asked for at once, or the process ends.
[[maybe_unused]] constexpr uint64_t kRoomBytes = uint64_t{1536} << 20;

uint64_t NumberFrom(const char* variable, uint64_t otherwise) {
  const char* const text = std::getenv(variable);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

std::string ParquetSample(ParquetCodec codec) {
  const std::vector<Column> columns = {
      {"id", {type_oid::kInt8}},        {"name", {type_oid::kText}},
      {"price", {type_oid::kNumeric}},  {"at", {type_oid::kTimestamp}},
      {"tags", {type_oid::kTextArray}}, {"ratio", {type_oid::kFloat8}},
      {"note", {type_oid::kJsonb}},     {"ok", {type_oid::kBool}},
  };
  std::string file;
  auto writer = ParquetWriter::Begin(columns, {.codec = codec, .group_rows = 100}, nullptr, nullptr,
                                     [&file](std::string_view bytes) {
                                       file += bytes;
                                       return Status::Ok();
                                     });
  EXPECT_TRUE(writer.ok());
  std::vector<SqlType> types;
  for (const Column& column : columns) types.push_back(column.type);
  Chunk rows(types);
  constexpr size_t kRowCount = 250;
  for (size_t row = 0; row < kRowCount; ++row) {
    const std::string number = std::to_string(row);
    const std::string values[] = {number,
                                  "name " + std::to_string(row % 7),
                                  number + ".25",
                                  "2024-02-29 12:30:00",
                                  "{a,NULL,\"text " + number + "\"}",
                                  number + "e-3",
                                  "{\"n\": " + number + "}",
                                  row % 2 == 0 ? "true" : "false"};
    for (size_t i = 0; i < types.size(); ++i) {
      if ((row + i) % 11 == 0) {
        rows.column(i).SetNull(row);
      } else {
        EXPECT_TRUE(ParseText(types[i], values[i], TextFormat(), &rows.column(i), row).ok());
      }
    }
  }
  rows.SetRowCount(kRowCount);
  EXPECT_TRUE((*writer)->Write(rows).ok());
  EXPECT_TRUE((*writer)->Finish().ok());
  return file;
}

std::string CsvSample() {
  std::string file = "id,name,price,day\r\n";
  for (int row = 0; row < 200; ++row) {
    file += std::to_string(row) + ",\"a, \"\"b\"\"\n" + std::to_string(row % 5) +
            "\",1.5,2024-02-29\r\n";
  }
  return file;
}

// Changes a few bytes, more often near the end: there, a Parquet file describes the rest.
std::string Damaged(std::string file, std::mt19937_64& random) {
  const auto below = [&random](size_t end) { return end == 0 ? 0 : random() % end; };
  for (size_t change = below(4) + 1; change > 0 && !file.empty(); --change) {
    const size_t begin = below(2) == 0 ? 0 : file.size() - std::min<size_t>(file.size(), 1500);
    const size_t at = begin + below(file.size() - begin);
    const size_t length = std::min(below(40) + 1, file.size() - at);
    constexpr uint8_t kBytes[] = {0, 1, 0x7f, 0x80, 0xff, '"', ',', '\n', '\r'};
    switch (below(7)) {
      case 0:
        file[at] = static_cast<char>(random());
        break;
      case 1:
        file[at] = static_cast<char>(kBytes[below(std::size(kBytes))]);
        break;
      case 2:
        file[at] = static_cast<char>(file[at] ^ 1 << below(8));
        break;
      case 3:
        file.erase(at, length);
        break;
      case 4:
        file.insert(below(file.size()), file.substr(at, length));
        break;
      case 5:
        // A number of many digits, as Thrift writes them.
        file.replace(at, 1, "\xff\xff\xff\xff\x0f");
        break;
      default:
        if (below(8) == 0) file.resize(at);
    }
  }
  return file;
}

class DamagedFiles : public testing::Test {
 protected:
  void SetUp() override {
#ifndef __SANITIZE_ADDRESS__
    ASSERT_EQ(getrlimit(RLIMIT_AS, &before_), 0);
    uint64_t page_count = 0;
    std::ifstream("/proc/self/statm") >> page_count;
    ASSERT_GT(page_count, 0);
    rlimit room = before_;
    room.rlim_cur = page_count * 4096 + kRoomBytes;
    ASSERT_EQ(setrlimit(RLIMIT_AS, &room), 0);
#endif
  }
  void TearDown() override {
#ifndef __SANITIZE_ADDRESS__
    ASSERT_EQ(setrlimit(RLIMIT_AS, &before_), 0);
#endif
  }

  void Play(Format format, const std::vector<std::string>& samples, uint64_t round_count) {
    Request request;
    request.format = format;
    request.paths = {{directory_.path() + "/damaged"}};
    const uint64_t first = NumberFrom("HELIOSDB_FUZZ_FIRST", 0);
    const uint64_t end = first + NumberFrom("HELIOSDB_FUZZ_ROUNDS", round_count);
    uint64_t refused_count = 0;
    for (uint64_t round = first; round < end; ++round) {
      std::mt19937_64 random(round);
      {
        const auto file = sys::File::Create(request.paths[0].text);
        ASSERT_TRUE(file.ok());
        ASSERT_TRUE((*file)->Append(Damaged(samples[round % samples.size()], random)).ok());
      }
      refused_count += !ReadRows(request).ok();
    }
    // Otherwise the changes go where nothing is.
    EXPECT_GT(refused_count, (end - first) / 10);
    EXPECT_LT(refused_count, end - first);
  }

  const sys::TemporaryDirectory directory_;
  rlimit before_ = {};
};

TEST_F(DamagedFiles, OfParquetGiveRowsOrErrors) {
  Play(Format::kParquet,
       {ParquetSample(ParquetCodec::kNone), ParquetSample(ParquetCodec::kSnappy),
        ParquetSample(ParquetCodec::kZstd)},
       3000);
}

TEST_F(DamagedFiles, OfCsvGiveRowsOrErrors) {
  std::string packed;
  ASSERT_TRUE(PackPage(ParquetCodec::kZstd, CsvSample(), &packed));
  Play(Format::kCsv, {CsvSample(), packed}, 1000);
}

}  // namespace
}  // namespace helios::files
