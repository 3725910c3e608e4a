// Files on the server as tables: their columns first, their rows later.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "common/types/vector.h"
#include "query/files/file_path.h"

namespace helios::files {

enum class Format : uint8_t { kCsv, kParquet, kJson };

// What a statement asks for: `read_csv('a.csv', header => true)`.
struct Request {
  struct Option {
    std::string name;
    Value value;       // A boolean, a number, a text or an array of texts.
    int position = 0;  // In the statement, for errors.
  };

  Format format = Format::kCsv;
  std::vector<FilePath> paths;  // With wildcards.
  std::vector<Option> options;
  const std::atomic<bool>* canceled = nullptr;  // Of the statement; null: nobody cancels it.
};

struct Column {
  std::string name;
  SqlType type;
  bool is_of_path = false;  // `year` of "year=2024/a.parquet": the files do not have it.
};

// What the query wants of a column: rows outside the bounds may be left out, and may come all the
// same.
struct Range {
  uint32_t column = 0;  // Of the table.
  Value lower, upper;   // Inclusive, of the column's type; NULL: open.
};

struct ScanOptions {
  std::vector<uint32_t> columns;  // Of the table, in the order of the output.
  std::vector<Range> ranges;
  TextFormat format;
  MemoryTracker* memory = nullptr;  // Null: nothing is counted.
  bool takes_scaled = false;  // Numerics may come in scaled form (common/types/numeric/scaled.h).
  std::vector<bool> skipped_files;  // By number; empty: none.

  bool Skips(size_t file) const { return file < skipped_files.size() && skipped_files[file]; }
};

// Rows of a part of a scan, in the order of the file. Thread safety: none.
class Rows {
 public:
  virtual ~Rows() = default;
  // Replaces `out` by the next rows, at most kVectorRowsMax; no rows: the end.
  virtual Status Next(Chunk* out) = 0;
  // The number of the file that they are from.
  virtual size_t file() const = 0;
};

// One read of a table, cut into parts that several threads may work on.
//
// Thread safety: all calls, from any thread. Lifetime: the table outlives it and its parts.
class Scan {
 public:
  virtual ~Scan() = default;
  // The next part in the order of the files; null: there is none left.
  virtual Result<std::unique_ptr<Rows>> NextPart() = 0;
};

struct Advice {
  std::string message;
  std::string hint;
};

// Immutable, and open to all threads.
class Table {
 public:
  virtual ~Table() = default;

  // For messages and EXPLAIN: the path, and how many more there are.
  const std::string& name() const { return name_; }
  const std::vector<Column>& columns() const { return columns_; }
  // Roughly.
  double row_count() const { return row_count_; }

  // What may not be read as the user expects it.
  const std::vector<Advice>& advice() const { return advice_; }

  // The files are opened again. An error names the file, and the line where there are lines.
  virtual Result<std::unique_ptr<Scan>> Open(const ScanOptions& options) const = 0;
  // False when the files may have other columns by now.
  virtual bool IsCurrent() const = 0;

 protected:
  std::string name_;
  std::vector<Column> columns_;
  double row_count_ = 0;
  std::vector<Advice> advice_;
};

// Finds the files and works out their columns, of CSV from a sample of the first one. 58P01 when
// there is no such file, 22023 for an unknown option.
Result<std::shared_ptr<const Table>> OpenTable(const Request& request);

// Opens files for the statements of one session, and knows which ones it may read. A planner's
// CatalogTypeLookup that is an Opener too lets statements name files.
class Opener {
 public:
  virtual ~Opener() = default;
  // 42501 unless the session may read files at all: to ask before a path is worked out.
  virtual Status RequireReading() const = 0;
  virtual Result<std::shared_ptr<const Table>> OpenFiles(Request request) const = 0;
};

}  // namespace helios::files
