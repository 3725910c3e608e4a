#include "query/exec/internal/write/outside_writer.h"

#include <algorithm>

#include "common/base/codec.h"
#include "storage_api/outside_values.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

bool Contains(const std::vector<uint32_t>& list, uint32_t value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

// Of a value in stored form: its size if it lies outside its row, else 0.
uint32_t OutsideBytes(std::string_view stored) {
  return stored[0] == kOutside ? LoadLittleEndian<uint32_t>(stored.data() + 1) : 0;
}

bool SameBytes(std::string_view a, std::string_view b) {
  return a.size() == b.size() && (a.data() == b.data() || a == b);
}

void Set(std::vector<uint32_t>* by_row, size_t row, uint32_t byte_count, size_t row_count) {
  if (by_row->empty()) by_row->assign(row_count, 0);
  (*by_row)[row] = byte_count;
}

uint32_t At(const std::vector<uint32_t>& by_row, size_t row) {
  return by_row.empty() ? 0 : by_row[row];
}

}  // namespace

StoredColumns StoredColumnsOf(const std::vector<uint32_t>& unread,
                              const std::vector<std::pair<uint32_t, expr::ExprPtr>>& assignments) {
  StoredColumns stored{unread, {}};
  for (uint32_t column : unread) {
    const bool is_set = std::any_of(assignments.begin(), assignments.end(),
                                    [column](const auto& set) { return set.first == column; });
    if (!is_set) stored.new_rows.push_back(column);
  }
  return stored;
}

OutsideWriter::OutsideWriter(QueryState& query, std::shared_ptr<const hidb::TableLayout> layout,
                             RowEncoder& encoder)
    : query_(query), layout_(std::move(layout)), encoder_(encoder) {
  for (uint32_t position = 0; position < layout_->columns.size(); ++position) {
    const hidb::ColumnLayout& column = layout_->columns[position];
    if (column.physical != PhysicalType::kVarlen || Contains(layout_->key_columns, position)) {
      continue;
    }
    columns_.push_back({position, column.id, column.outside_above});
  }
}

void OutsideWriter::Clear() {
  encoder_.SetStored({});
  for (Column& column : columns_) {
    column.old_stored = false;
    column.new_stored = false;
    column.had.clear();
    column.kept.clear();
  }
}

void OutsideWriter::NoteOldRows(const Chunk& old_rows, const StoredColumns& stored) {
  Clear();
  for (Column& column : columns_) {
    column.old_stored = Contains(stored.old_rows, column.position);
    column.new_stored = Contains(stored.new_rows, column.position);
    const Vector& values = old_rows.column(column.position);
    for (size_t row = 0; row < old_rows.row_count(); ++row) {
      if (values.IsNull(row)) continue;
      const std::string_view value = values.View(row);
      // A value that was read does not say where it lay. A small one was in its row; of a large one
      // a deletion too many does no harm.
      const size_t byte_count = column.old_stored                       ? OutsideBytes(value)
                                : value.size() > hidb::kOutsideBytesMin ? value.size()
                                                                        : 0;
      if (byte_count == 0) continue;
      Set(&column.had, row, static_cast<uint32_t>(byte_count), old_rows.row_count());
    }
  }
}

void OutsideWriter::BeginDelete(const Chunk& old_rows, const StoredColumns& stored) {
  NoteOldRows(old_rows, stored);
}

Status OutsideWriter::BeginUpdate(const Chunk& old_rows, const std::vector<std::string>& keys,
                                  const Chunk& new_rows, const StoredColumns& stored) {
  NoteOldRows(old_rows, stored);
  encoder_.SetStored(stored.new_rows);
  for (Column& column : columns_) {
    if (column.new_stored) column.kept = column.had;
  }
  // A row that goes to another group takes its values along.
  if (layout_->shards != nullptr && layout_->shards->is_moving()) return Status::Ok();
  return KeepUnchanged(old_rows, keys, new_rows);
}

// Of values that were read and come out the same, storage knows which lie outside.
Status OutsideWriter::KeepUnchanged(const Chunk& old_rows, const std::vector<std::string>& keys,
                                    const Chunk& new_rows) {
  hidb::GetRequest request;
  std::vector<Column*> asked;
  std::vector<size_t> rows;
  for (Column& column : columns_) {
    if (column.old_stored || column.had.empty()) continue;
    const Vector& before = old_rows.column(column.position);
    const Vector& after = new_rows.column(column.position);
    bool any_same = false;
    for (size_t row = 0; row < keys.size(); ++row) {
      if (column.had[row] == 0 || after.IsNull(row) ||
          !SameBytes(before.View(row), after.View(row))) {
        continue;
      }
      any_same = true;
      Set(&column.kept, row, column.had[row], keys.size());
      rows.push_back(row);
    }
    if (!any_same) continue;
    asked.push_back(&column);
    request.columns.push_back(column.position);
  }
  if (asked.empty()) return Status::Ok();
  std::sort(rows.begin(), rows.end());
  rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
  request.table = layout_;
  for (size_t row : rows) request.row_keys.push_back(keys[row]);
  request.unread_columns = request.columns;
  request.view = query_.NewestView();
  Chunk stored;
  std::vector<bool> found;
  HELIOS_TRY(query_.context.storage->Get(request, &stored, &found));
  HELIOS_CHECK(stored.row_count() == rows.size());  // They are locked.
  for (size_t i = 0; i < asked.size(); ++i) {
    const Vector& values = stored.column(i);
    for (size_t at = 0; at < rows.size(); ++at) {
      uint32_t& kept = asked[i]->kept[rows[at]];
      if (kept == 0) continue;
      kept = OutsideBytes(values.View(at));
      asked[i]->had[rows[at]] = kept;
    }
  }
  return Status::Ok();
}

Status OutsideWriter::Write(const Column& column, const std::string& key,
                            const std::string_view* value) {
  const hidb::SpaceId space = hidb::OutsideSpace(layout_->space);
  const std::string outside_key = hidb::OutsideKey(column.id, key);
  const hidb::Slot slot = hidb::SlotOfRow(layout_->shards, key);
  const hidb::CommandId command = query_.context.write_command();
  hidb::WriteSet& writes = *query_.context.writes;
  return value != nullptr ? writes.Put(space, outside_key, *value, command, slot)
                          : writes.Delete(space, outside_key, command, slot);
}

Status OutsideWriter::Put(const Chunk& rows, size_t row, const std::string& key) {
  for (const Column& column : columns_) {
    if (const uint32_t kept = At(column.kept, row); kept != 0) {
      encoder_.PlaceOutside(column.position, kept);
      continue;
    }
    const Vector& values = rows.column(column.position);
    std::string_view value;
    if (!values.IsNull(row)) value = values.View(row);
    if (column.new_stored && !value.empty()) {
      HELIOS_CHECK(value[0] == kInRow);  // A row that moves has been read whole.
      value.remove_prefix(1);
    }
    if (value.size() > column.outside_above) {
      encoder_.PlaceOutside(column.position, static_cast<uint32_t>(value.size()));
      HELIOS_TRY(Write(column, key, &value));
    } else if (At(column.had, row) != 0) {
      HELIOS_TRY(Write(column, key, nullptr));
    }
  }
  return Status::Ok();
}

Status OutsideWriter::Delete(size_t row, const std::string& key) {
  for (Column& column : columns_) {
    if (At(column.had, row) == 0) continue;
    HELIOS_TRY(Write(column, key, nullptr));
    column.had[row] = 0;
    if (!column.kept.empty()) column.kept[row] = 0;
  }
  return Status::Ok();
}

}  // namespace helios::exec
