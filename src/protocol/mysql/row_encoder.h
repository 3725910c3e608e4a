#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/types/charset.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "protocol/mysql/channel.h"
#include "protocol/mysql/columns.h"
#include "query/session/result.h"

namespace helios::protocol::mysql {

// The answers to COM_QUERY have their values as text, those to COM_STMT_EXECUTE in binary.
enum class RowKind : uint8_t { kText, kBinary };

// Writes the rows of one result.
//
// Thread safety: none.
class RowEncoder {
 public:
  RowEncoder(RowKind kind, std::span<const compute::FieldDescription> fields);

  // Appends a packet for each row, and sends them whenever much is waiting. Texts are in `charset`
  // (null: UTF-8), with question marks for what it lacks, as MySQL has it. An error leaves no half
  // of a packet behind.
  // Send passes over the rows behind so many.
  void Limit(uint64_t row_count) { rows_left_ = row_count; }
  Status Send(const Chunk& rows, const TextFormat& format, const Charset* charset,
              Channel& channel);
  // Appends the payload of one row.
  Status AppendRow(const Chunk& rows, size_t row, const TextFormat& format, const Charset* charset,
                   std::string* out);

 private:
  uint64_t rows_left_ = UINT64_MAX;

  Status AppendAsText(const Vector& values, size_t row, const ColumnFormat& column,
                      const TextFormat& format, std::string* out);
  Status AppendInBinary(const Vector& values, size_t row, const ColumnFormat& column,
                        const TextFormat& format, std::string* out);
  // The bytes of a text, and of whatever goes as one in both kinds of rows, in value_.
  Status MakeText(const Vector& values, size_t row, Way way, const TextFormat& format);

  const RowKind kind_;
  std::vector<ColumnFormat> columns_;
  const Charset* charset_ = nullptr;
  std::string value_;  // Its room serves again.
};

}  // namespace helios::protocol::mysql
