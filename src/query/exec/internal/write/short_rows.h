#pragma once

#include <cstddef>
#include <optional>
#include <utility>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/operator.h"

namespace helios::exec {

// Reads the rows for an INSERT, and joins small chunks of short rows. Each chunk that is written
// costs round trips where the table lies in a data group, and operators begin with small ones.
//
// Thread safety: none.
class ShortRows {
 public:
  // Whether the rows take so few bytes together that they can be written at once.
  static bool AreShort(const Chunk& rows) { return BytesOf(rows) <= kBytesMax; }

  // As Operator::Next. An error of the source comes behind all rows that it has given before.
  // `may_join` says whether the source may be read before its earlier rows are written.
  template <typename MayJoin>
  Status Next(Operator& source, size_t row_count_max, const MayJoin& may_join, Chunk* out) {
    HELIOS_TRY(NextOfSource(source, out));
    const size_t first_count = out->row_count();
    if (first_count < kFirstRowsMin || first_count > kFirstRowsMax) return Status::Ok();
    size_t byte_count = BytesOf(*out);
    if (byte_count > kBytesMax || first_count >= row_count_max || !may_join()) return Status::Ok();
    ChunkBuilder joined(row_count_max);
    Chunk next = std::move(*out);
    do {
      joined.Append(next, 0);
      if (Status status = source.Next(&next); !status.ok()) {
        ahead_.emplace(std::move(status));
        break;
      }
      byte_count += BytesOf(next);
      if (next.row_count() == 0 || byte_count > kBytesMax ||
          joined.row_count() + next.row_count() > row_count_max) {
        ahead_.emplace(std::exchange(next, Chunk()));
      }
    } while (!ahead_.has_value());
    *out = joined.Take();
    return Status::Ok();
  }

 private:
  // Fewer rows are mostly all that a statement has. More are not worth a copy.
  static constexpr size_t kFirstRowsMin = 16;
  static constexpr size_t kFirstRowsMax = 128;
  static constexpr size_t kBytesMax = size_t{256} << 10;

  // Stops counting above kBytesMax. Row by row, since a constant is written once for each row.
  static size_t BytesOf(const Chunk& rows) {
    size_t byte_count = rows.row_count() * rows.column_count() * sizeof(StringRef);
    for (size_t row = 0; row < rows.row_count() && byte_count <= kBytesMax; ++row) {
      byte_count += LongStringBytes(rows, row);
    }
    return byte_count;
  }

  Status NextOfSource(Operator& source, Chunk* out) {
    if (!ahead_.has_value()) return source.Next(out);
    Result<Chunk> ahead = *std::exchange(ahead_, std::nullopt);
    HELIOS_TRY(*out, std::move(ahead));
    return Status::Ok();
  }

  // The last answer of the source, if it was not joined. Its rows are valid until the next one.
  std::optional<Result<Chunk>> ahead_;
};

}  // namespace helios::exec
