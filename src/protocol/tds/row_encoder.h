// Columns, rows and output parameters as clients get them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "dialect/tsql/conversation.h"

namespace helios::protocol::tds {

// A column with the type that it has on the wire. Texts always go as UTF-16, which loses nothing.
struct WireColumn {
  std::string name;
  tsql::DataType type;
  uint16_t flags = 0;
  // Whether a decimal with more digits behind the point than the type's is rounded, or an error.
  bool may_round = true;
};

// TDS fixes the scale of a decimal and the room for a text before the first row. The engine has
// decimals without a scale, and counts characters where TDS counts units of UTF-16. So the first
// rows decide both, and a later value that does not fit is an error.
//
// Thread safety: none.
class RowEncoder {
 public:
  // `first_rows`: null if there are none.
  RowEncoder(std::span<const tsql::Column> columns, const Chunk* first_rows);

  // Gives each row a last, hidden column which says that it exists, as rows of cursors have.
  void AddRowStatus() { has_row_status_ = true; }
  void AppendColumns(std::string* out) const;
  // 22003, 22008, 22001: the type on the wire has no such value. `out` is then as it was.
  Status AppendRow(const Chunk& rows, size_t row, const TextFormat& format, std::string* out);

 private:
  std::vector<WireColumn> columns_;
  bool has_row_status_ = false;
  std::string text_;  // Of one value.
};

// `ordinal`: its place among the arguments of the call. Errors as of AppendRow.
Status AppendReturnValue(const tsql::Argument& argument, size_t ordinal, const TextFormat& format,
                         std::string* out);

}  // namespace helios::protocol::tds
