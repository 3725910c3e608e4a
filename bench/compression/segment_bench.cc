// Writes a CSV file into column segments, once for each compression mode, and reads them again.
//
//   segment_bench FILE MODES TYPE...
//
// FILE has a header. MODES is a list such as 1,3 of the numbers in storage/column/segment_writer.h.
// A TYPE is pg_type's name with its modifiers, as in numeric(15,2). Prints a line of JSON for each
// mode: bytes, those of each column, rows, and seconds of processor time for encoding and decoding.

#include <fmt/core.h>
#include <fmt/ranges.h>
#include <time.h>

#include <charconv>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>
#include <vector>

#include "common/types/io.h"
#include "common/types/numeric/numeric.h"
#include "storage/column/column_reader.h"
#include "storage/column/segment.h"
#include "storage/column/segment_writer.h"

namespace {

using namespace helios;          // NOLINT: a program of one file.
using namespace helios::column;  // NOLINT

[[noreturn]] void Fail(std::string_view message) {
  std::cerr << "segment_bench: " << message << "\n";
  std::exit(1);
}

double ProcessorSeconds() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
}

// Adds the processor time of a scope to a sum.
class Stopwatch {
 public:
  explicit Stopwatch(double* sum) : sum_(sum), started_(ProcessorSeconds()) {}
  ~Stopwatch() { *sum_ += ProcessorSeconds() - started_; }
  Stopwatch(const Stopwatch&) = delete;
  Stopwatch& operator=(const Stopwatch&) = delete;

 private:
  double* const sum_;
  const double started_;
};

// As in varchar(44) or numeric(15,2).
SqlType ParseType(std::string_view text) {
  const size_t paren = text.find('(');
  const TypeInfo* const info = FindTypeByName(text.substr(0, paren));
  if (info == nullptr) Fail("unknown type");
  if (paren == std::string_view::npos) return {info->oid};
  int32_t first = 0;
  int32_t second = 0;
  const char* const end = text.data() + text.size();
  const char* const after = std::from_chars(text.data() + paren + 1, end, first).ptr;
  if (info->oid != type_oid::kNumeric) return {info->oid, first + 4};
  std::from_chars(after + 1, end, second);
  return {info->oid, NumericTypmod(first, second).value()};
}

// One line of CSV without line breaks in its fields.
void SplitLine(std::string_view line, std::vector<std::string>* fields) {
  fields->assign(1, {});
  bool is_quoted = false;
  for (size_t at = 0; at < line.size(); ++at) {
    if (line[at] == '"') {
      const bool is_doubled = is_quoted && at + 1 < line.size() && line[at + 1] == '"';
      if (is_doubled) {
        fields->back().push_back(line[++at]);
      } else {
        is_quoted = !is_quoted;
      }
    } else if (line[at] == ',' && !is_quoted) {
      fields->emplace_back();
    } else {
      fields->back().push_back(line[at]);
    }
  }
}

class CsvFile {
 public:
  CsvFile(const std::string& path, std::vector<SqlType> types)
      : file_(path), types_(std::move(types)) {
    if (!std::getline(file_, line_)) Fail("cannot read the file");
  }

  // False at the end.
  bool ReadChunk(Chunk* chunk) {
    *chunk = Chunk(types_);
    size_t row = 0;
    for (; row < kVectorRowsMax && std::getline(file_, line_); ++row) {
      SplitLine(line_, &fields_);
      if (fields_.size() != types_.size()) Fail("a line has another number of fields");
      for (size_t index = 0; index < types_.size(); ++index) {
        const Status status =
            ParseText(types_[index], fields_[index], format_, &chunk->column(index), row);
        if (!status.ok()) Fail(status.ToString());
      }
    }
    chunk->SetRowCount(row);
    return row > 0;
  }

 private:
  std::ifstream file_;
  const std::vector<SqlType> types_;
  const TextFormat format_;
  std::string line_;
  std::vector<std::string> fields_;
};

class Blocks final : public BlockSource {
 public:
  explicit Blocks(std::vector<std::string> blocks)
      : blocks_(std::make_shared<const std::vector<std::string>>(std::move(blocks))) {}
  Result<BlockBytes> Read(uint32_t block) override {
    return BlockBytes{(*blocks_)[block], blocks_};
  }

 private:
  const std::shared_ptr<const std::vector<std::string>> blocks_;
};

// What one mode makes of the table.
class ModeRun {
 public:
  ModeRun(CompressionMode mode, std::vector<ColumnSpec> columns)
      : mode_(mode), columns_(std::move(columns)), column_bytes_(columns_.size()) {}

  void Append(const Chunk& chunk) {
    size_t row = 0;
    while (row < chunk.row_count()) {
      {
        const Stopwatch stopwatch(&encode_seconds_);
        if (writer_ == nullptr) {
          const SegmentOptions options{.mode = mode_, .unit_rows = UnitRowsOf(mode_)};
          writer_ = std::make_unique<SegmentWriter>(columns_, options);
        }
        row += writer_->Append(chunk, row);
      }
      if (writer_->is_full()) Finish();
    }
  }

  void Finish() {
    if (writer_ == nullptr) return;
    EncodedSegment encoded;
    {
      const Stopwatch stopwatch(&encode_seconds_);
      encoded = writer_->Finish();
    }
    writer_.reset();
    bytes_ += encoded.descriptor.size();
    for (const std::string& block : encoded.blocks) bytes_ += block.size();
    Decode(encoded);
  }

  void Print() const {
    fmt::print(
        "{{\"mode\": {}, \"rows\": {}, \"bytes\": {}, \"encode_seconds\": {:.3f}, "
        "\"decode_seconds\": {:.3f}, \"column_bytes\": [{}]}}\n",
        static_cast<int>(mode_), row_count_, bytes_, encode_seconds_, decode_seconds_,
        fmt::join(column_bytes_, ", "));
  }

 private:
  void Decode(const EncodedSegment& encoded) {
    Blocks blocks(encoded.blocks);
    const Stopwatch stopwatch(&decode_seconds_);
    const Segment segment = Segment::Open(encoded.descriptor).value();
    row_count_ += segment.row_count();
    for (size_t index = 0; index < columns_.size(); ++index) {
      column_bytes_[index] += segment.column(index).encoded_bytes;
      ColumnReader reader(segment, index, blocks);
      Vector vector;
      for (uint32_t row = 0; row < segment.row_count(); row += kVectorRowsMax) {
        const size_t count = std::min<size_t>(segment.row_count() - row, kVectorRowsMax);
        const Status status = reader.Read(row, count, &vector);
        if (!status.ok()) Fail(status.ToString());
      }
    }
  }

  const CompressionMode mode_;
  const std::vector<ColumnSpec> columns_;
  std::unique_ptr<SegmentWriter> writer_;
  uint64_t row_count_ = 0;
  uint64_t bytes_ = 0;
  std::vector<uint64_t> column_bytes_;
  double encode_seconds_ = 0;
  double decode_seconds_ = 0;
};

}  // namespace

int main(int argument_count, char** arguments) {
  if (argument_count < 4) Fail("usage: segment_bench FILE MODES TYPE...");
  std::vector<SqlType> types;
  std::vector<ColumnSpec> columns;
  for (int index = 3; index < argument_count; ++index) {
    const SqlType type = ParseType(arguments[index]);
    types.push_back(type);
    columns.push_back({static_cast<ColumnId>(types.size()), type, PhysicalTypeOf(type.oid)});
  }
  std::vector<ModeRun> runs;
  for (const char* at = arguments[2]; *at != '\0'; ++at) {
    if (*at >= '1' && *at <= '5')
      runs.emplace_back(static_cast<CompressionMode>(*at - '0'), columns);
  }
  CsvFile file(arguments[1], types);
  Chunk chunk;
  while (file.ReadChunk(&chunk)) {
    for (ModeRun& run : runs) run.Append(chunk);
  }
  for (ModeRun& run : runs) {
    run.Finish();
    run.Print();
  }
  return 0;
}
