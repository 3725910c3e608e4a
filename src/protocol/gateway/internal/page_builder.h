#pragma once

#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "protocol/gateway/page.h"

namespace helios::protocol::gateway {

// Turns chunks into the bytes of pages. Numerics stay as SQL encodes them, since the scale of their
// column is known only after the last row.
//
// Thread safety: none.
class PageBuilder {
 public:
  explicit PageBuilder(std::vector<Column> columns);

  // Errors as of FormatText; 54000 when a column of the page would pass 2 GiB.
  Status Add(const Chunk& chunk, size_t first_row, size_t row_count, const TextFormat& format);
  size_t row_count() const { return page_.row_count; }
  size_t byte_count() const;
  // Replaces `out` by the page, and begins the next one.
  void TakePage(std::string* out);
  // With the decimals as all values allow. After the last row.
  std::vector<Column> FinishColumns() const;

 private:
  struct Digits {
    int32_t scale = 0;
    int32_t integer_digits = 0;
    bool is_finite = true;
  };
  void BeginPage();

  const std::vector<Column> columns_;
  std::vector<Digits> digits_;  // The most that each column has had.
  Page page_;
};

// Reads what TakePage has written. `columns`: of FinishColumns. XX001 when the bytes are too few.
Result<Page> DecodePage(std::span<const Column> columns, size_t row_count, std::string_view bytes);

}  // namespace helios::protocol::gateway
