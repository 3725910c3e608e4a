#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/status.h"
#include "common/types/vector.h"
#include "storage/column/internal/byte_section.h"
#include "storage/column/internal/integer_stream.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

// Which rows of a page are wanted: neighbours, or those that a selection counts from `first` on.
// They lie in one vector.
struct RowChoice {
  uint32_t first = 0;
  size_t count = 0;
  const Selection* selection = nullptr;

  // The distance of row `index` from `first`.
  size_t At(size_t index) const { return selection == nullptr ? index : (*selection)[index]; }
  // From the first one to the last one.
  size_t span() const { return At(count - 1) + 1; }
};

// What all encodings of a page have in common.
struct PageHead {
  ColumnSpec spec;
  uint32_t row_count = 0;
  bool is_scaled = false;
  int32_t scale = 0;             // Of numerics as integers.
  uint32_t padded_length = 0;    // Characters that blanks fill up to; 0 without.
  bool has_null_entry = false;   // Of a string dictionary.
  std::vector<uint8_t> is_null;  // A byte for each row; empty without NULLs.
};

// The bytes behind the head, and what it takes to read them.
struct PageBody {
  ByteReader* from;
  SectionReader* sections;
  const std::shared_ptr<const void>& owner;
};

// The values of one column in one unit.
//
// Thread safety: none. Lifetime: needs nothing of what it was opened with.
class PageReader {
 public:
  // `owner` keeps `bytes` alive. XX001 when they are damaged.
  static Result<std::unique_ptr<PageReader>> Open(const ColumnSpec& spec, uint32_t row_count,
                                                  std::string_view bytes,
                                                  const std::shared_ptr<const void>& owner,
                                                  SectionReader* sections);
  virtual ~PageReader() = default;

  // As ColumnReader has them, with rows of this page.
  Status Read(const RowChoice& rows, Vector* out);
  Status ReadRow(uint32_t row, size_t out_row, Vector* out);

 protected:
  explicit PageReader(PageHead head) : head_(std::move(head)) {}

  const PageHead& head() const { return head_; }
  bool has_nulls() const { return !head_.is_null.empty(); }

 private:
  // Replaces `*out` by the values. What it shows for a NULL of the head does not matter, but with
  // such NULLs the vector is flat.
  virtual Status ReadValues(const RowChoice& rows, Vector* out) = 0;
  virtual Status ReadValue(uint32_t row, size_t out_row, Vector* out) = 0;

  const PageHead head_;
};

// By encoding.
using OpenedPage = Result<std::unique_ptr<PageReader>>;
OpenedPage OpenIntegers(PageHead head, PageBody body);
OpenedPage OpenIntegerDictionary(PageHead head, PageBody body);
OpenedPage OpenDecimals(PageHead head, PageBody body);
OpenedPage OpenWides(PageHead head, PageBody body);
OpenedPage OpenWideDictionary(PageHead head, PageBody body);
OpenedPage OpenStrings(PageHead head, PageBody body);
OpenedPage OpenStringDictionary(PageHead head, PageBody body);

// Reads chosen rows of a stream. `out` has room for kVectorRowsMax values.
template <typename T>
void ReadIntegers(const IntegerStream& stream, const RowChoice& rows, T* out) {
  if (rows.selection == nullptr) return stream.Read(rows.first, rows.count, out);
  stream.Read(rows.first, *rows.selection, out);
}

// Codes of a dictionary. XX001 when one is not below `code_count`.
Status ReadCodes(const IntegerStream& stream, const RowChoice& rows, size_t code_count,
                 uint16_t* out);
Result<size_t> ReadCode(const IntegerStream& stream, uint32_t row, size_t code_count);

}  // namespace helios::column
