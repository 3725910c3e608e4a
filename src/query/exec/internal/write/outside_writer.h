#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/types/codec/row_codec.h"
#include "query/exec/internal/operator.h"

namespace helios::exec {

// Which columns of a change's rows are in stored form (common/types/codec/row_codec.h).
struct StoredColumns {
  std::vector<uint32_t> old_rows;  // In the old rows,
  std::vector<uint32_t> new_rows;  // and in the new ones: those that the change leaves alone.
};
// For rows whose columns `unread` came in stored form, and that get the assignments.
StoredColumns StoredColumnsOf(const std::vector<uint32_t>& unread,
                              const std::vector<std::pair<uint32_t, expr::ExprPtr>>& assignments);

// Decides which values of a table's rows lie outside them, writes those and deletes the ones that
// rows had there. A value that a change leaves alone stays where it is: the new version of its row
// shares it with the old one (docs/adr/0027-large-values.md).
//
// Protocol: Begin for the rows of a chunk, then Put or Delete row by row.
//
// Thread safety: none.
class OutsideWriter {
 public:
  // `encoder`: of the table's rows, used right after each Put.
  OutsideWriter(QueryState& query, std::shared_ptr<const hidb::TableLayout> layout,
                RowEncoder& encoder);

  // New rows come.
  void BeginInsert() { Clear(); }
  // Rows with `keys`, locked, become others.
  Status BeginUpdate(const Chunk& old_rows, const std::vector<std::string>& keys,
                     const Chunk& new_rows, const StoredColumns& stored);
  // Rows go.
  void BeginDelete(const Chunk& old_rows, const StoredColumns& stored);

  // Row `row` of `rows` is about to be encoded: writes what does not belong into it and tells the
  // encoder.
  Status Put(const Chunk& rows, size_t row, const std::string& key);
  // The old row `row` goes from `key`. A Put of the row that it becomes elsewhere may follow.
  Status Delete(size_t row, const std::string& key);

 private:
  struct Column {
    uint32_t position;
    uint16_t id;
    uint32_t outside_above;
    bool old_stored = false;  // In stored form in the old rows, in the new ones.
    bool new_stored = false;
    // By row, bytes of what lies outside; 0: nothing. Empty: nothing in any row.
    std::vector<uint32_t> had;   // The old row has, or may have.
    std::vector<uint32_t> kept;  // The new row shares with the old one.
  };
  void Clear();
  void NoteOldRows(const Chunk& old_rows, const StoredColumns& stored);
  Status KeepUnchanged(const Chunk& old_rows, const std::vector<std::string>& keys,
                       const Chunk& new_rows);
  Status Write(const Column& column, const std::string& key, const std::string_view* value);

  QueryState& query_;
  const std::shared_ptr<const hidb::TableLayout> layout_;
  RowEncoder& encoder_;
  std::vector<Column> columns_;  // Those whose values may lie outside.
};

}  // namespace helios::exec
