#pragma once

#include <cstdint>
#include <span>

#include "common/base/status.h"
#include "common/types/vector.h"

namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

// Hears of the rows that statements change, for logical replication. Rows have the columns of the
// target's layout first. `stored`: the columns that are in stored form
// (common/types/codec/row_codec.h).
//
// Thread safety: none.
class ChangeListener {
 public:
  using Target = sql::plan::WriteTarget;
  struct Rows {
    const Chunk& values;
    std::span<const uint32_t> stored = {};
  };

  virtual ~ChangeListener() = default;

  // Whether it needs all values of rows that are updated or deleted, none in stored form.
  virtual bool WantsWholeRows(const Target& target) = 0;
  virtual Status NoteInsert(const Target& target, const Chunk& rows) = 0;
  virtual Status NoteUpdate(const Target& target, const Rows& old_rows, const Rows& new_rows) = 0;
  virtual Status NoteDelete(const Target& target, const Rows& old_rows) = 0;
};

}  // namespace helios::exec
