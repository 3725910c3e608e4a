#pragma once

#include <optional>
#include <string>

#include "storage/column/internal/byte_section.h"
#include "storage/column/internal/column_buffer.h"
#include "storage/column/internal/distinct_values.h"
#include "storage/column/internal/string_encoder.h"

namespace helios::column {

// The distinct values of a unit, where there are few enough to be worth a look.
struct UnitDistinct {
  std::optional<DistinctValues<int64_t>> integers;
  std::optional<DistinctValues<WideValue>> wides;
  std::optional<DistinctValues<StringRef>> strings;
};
UnitDistinct FindDistinct(const ColumnBuffer& buffer);

// Encodes the units of one column as PageReader reads them.
//
// Thread safety: none.
class PageEncoder {
 public:
  // Requires: a buffer that is not empty, and what FindDistinct found in it.
  std::string Encode(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                     SectionWriter* sections);

 private:
  std::string EncodeStrings(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                            SectionWriter* sections);

  StringEncoder strings_;
  StringEncoder entries_;
};

}  // namespace helios::column
