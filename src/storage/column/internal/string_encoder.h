#pragma once

#include <optional>
#include <span>
#include <string>

#include "common/types/string_ref.h"
#include "storage/column/internal/byte_section.h"
#include "storage/column/internal/symbol_table.h"

namespace helios::column {

// Encodes the strings of a column, unit after unit, as StringList reads them.
//
// Each unit has its own copy of the symbol table, at most 2 KB, so that it can be read alone. The
// table is made for the first unit and used as long as it shortens the later ones as well.
//
// Thread safety: none.
class StringEncoder {
 public:
  void Encode(std::span<const StringRef> strings, SectionWriter* sections, std::string* out);

 private:
  struct Coded {
    std::string bytes;
    std::vector<int64_t> lengths;
  };
  Coded EncodeWithSymbols(std::span<const StringRef> strings, size_t plain_bytes);
  Coded TrySymbols(std::span<const StringRef> strings, size_t plain_bytes);

  std::optional<SymbolEncoder> symbols_;
  double ratio_ = 0;  // Of coded to plain bytes, in the unit that the table was made for.
};

}  // namespace helios::column
