#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/string_ref.h"
#include "common/types/vector.h"
#include "storage/column/internal/byte_section.h"
#include "storage/column/internal/integer_stream.h"
#include "storage/column/internal/symbol_table.h"

namespace helios::column {

// At rest: docs/formats/segment.md, "Strings".
enum class StringForm : uint8_t {
  kPlain = 0,
  kSymbols = 1,  // Codes of a symbol table.
};

// Strings one after the other, encoded. As with IntegerStream, a range lies in one vector.
//
// Thread safety: readers from any thread. Lifetime: needs nothing of what it was opened with.
class StringList {
 public:
  // XX001 when the bytes are damaged; damage inside of strings shows only when they are read.
  static Result<StringList> Open(ByteReader* from, uint32_t count, SectionReader* sections,
                                 const std::shared_ptr<const void>& owner);

  uint32_t count() const { return lengths_.count(); }

  // Writes the strings to `out`, and what they point to into the heaps of `keeper`.
  Status Read(uint32_t first, size_t string_count, StringRef* out, Vector* keeper) const;
  // The chosen ones of them, by their distance from `first`. Requires: an ascending selection.
  Status Read(uint32_t first, const Selection& selection, StringRef* out, Vector* keeper) const;
  // One string, which may point into `*scratch`.
  Result<std::string_view> At(uint32_t index, std::string* scratch) const;

 private:
  struct StoredVector {
    size_t offset = 0;
    size_t stored_bytes = 0;
    size_t plain_bytes = 0;
  };

  // What is stored of the strings of a vector from its first one to `end`: their ends.
  Status FindEnds(const StoredVector& vector, uint32_t begin, uint32_t end, uint64_t* ends) const;
  const StoredVector& VectorOf(uint32_t index) const { return vectors_[index / kVectorRowsMax]; }
  template <typename PositionOf>
  Status ReadChosen(uint32_t first, size_t chosen_count, PositionOf position_of, StringRef* out,
                    Vector* keeper) const;

  IntegerStream lengths_;
  std::vector<StoredVector> vectors_;
  Section section_;
  std::optional<SymbolDecoder> symbols_;
};

}  // namespace helios::column
