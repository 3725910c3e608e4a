#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "common/types/codec/row_codec.h"
#include "common/types/text_format.h"
#include "query/exec/change_listener.h"
#include "query/session/changes/change.h"
#include "storage_api/layout.h"

namespace helios::compute {

// How the rows of one table are written into the change log.
//
// Thread safety: none.
class LoggedTable {
 public:
  // `layout` null: no rows will be encoded.
  LoggedTable(const catalog::Snapshot& snapshot, const catalog::Table& table,
              const hidb::TableLayout* layout);

  Oid oid() const { return table_.oid; }
  // As EncodeChangedTable gives it.
  const std::string& definition() const { return definition_; }
  bool has_full_identity() const { return table_.replica_identity == 'f'; }
  bool has_identity() const { return !identity_.positions.empty(); }
  bool wants_whole_rows() const { return wants_whole_rows_; }

  // Some columns of the rows of a chunk, ready to be encoded.
  class Columns {
   public:
    // Replaces `out` by the row (docs/formats/rows.md).
    void Encode(size_t row, std::string* out);

   private:
    friend class LoggedTable;
    RowEncoder* encoder_ = nullptr;
    std::vector<const Vector*> values_;
    std::vector<Vector> texts_;     // Of the types of users.
    std::vector<uint32_t> stored_;  // Positions in `values_`.
  };
  // The result is good while the rows are.
  Result<Columns> All(const exec::ChangeListener::Rows& rows, const TextFormat& format) {
    return Choose(&all_, rows, format);
  }
  Result<Columns> Identity(const exec::ChangeListener::Rows& rows, const TextFormat& format) {
    return Choose(&identity_, rows, format);
  }

 private:
  struct Selection {
    std::vector<uint32_t> positions;
    RowEncoder encoder{{}};
  };
  Result<Columns> Choose(Selection* selection, const exec::ChangeListener::Rows& rows,
                         const TextFormat& format) const;

  ChangedTable table_;
  std::string definition_;
  std::vector<bool> as_text_;  // By position.
  bool wants_whole_rows_ = false;
  Selection all_;
  Selection identity_;
};

}  // namespace helios::compute
