#include "query/exec/internal/write/unchanged_rows.h"

#include <algorithm>
#include <cstring>

#include "query/exec/internal/write/index_encoder.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

bool Contains(const std::vector<uint32_t>& list, uint32_t value) {
  return std::ranges::find(list, value) != list.end();
}

bool IsSame(const Vector& before, const Vector& after, size_t row) {
  if (before.IsNull(row) || after.IsNull(row)) return before.IsNull(row) == after.IsNull(row);
  if (before.physical() != after.physical()) return false;
  if (before.physical() == PhysicalType::kVarlen) return before.View(row) == after.View(row);
  const size_t width = PhysicalWidth(before.physical());
  return std::memcmp(before.RawData() + before.Position(row) * width,
                     after.RawData() + after.Position(row) * width, width) == 0;
}

// The old values of columns that came in stored form, which does not show what lies outside.
Status ReadOld(QueryState& query, const plan::WriteTarget& target,
               const std::vector<std::string>& keys, const std::vector<uint32_t>& columns,
               Chunk* values) {
  hidb::GetRequest request;
  request.table = target.layout;
  request.row_keys = keys;
  request.columns = columns;
  request.view = query.NewestView();
  std::vector<bool> found;
  HELIOS_TRY(query.context.storage->Get(request, values, &found));
  HELIOS_CHECK(values->row_count() == keys.size());  // They are locked.
  return Status::Ok();
}

}  // namespace

Status NoteUnchanged(QueryState& query, const plan::WriteTarget& target,
                     const std::vector<std::string>& keys, const Chunk& old_rows,
                     const Chunk& new_rows, const StoredColumns& stored) {
  const size_t count = new_rows.row_count();
  std::vector<bool> is_changed(count, false);
  const auto compare = [&](const Vector& before, const Vector& after) {
    for (size_t row = 0; row < count; ++row) {
      if (!is_changed[row]) is_changed[row] = !IsSame(before, after, row);
    }
  };
  const auto count_same = [&] {
    return static_cast<uint64_t>(std::ranges::count(is_changed, false));
  };
  std::vector<uint32_t> unread;  // Columns that are set and whose old values nobody has read.
  for (uint32_t column = 0; column < target.layout->columns.size(); ++column) {
    const Vector& before = old_rows.column(column);
    const Vector& after = new_rows.column(column);
    // A value that is handed on in stored form is the same.
    if (Contains(stored.new_rows, column) || HaveSameValues(before, after, count)) {
      continue;
    }
    if (Contains(stored.old_rows, column)) {
      unread.push_back(column);
    } else {
      compare(before, after);
    }
  }
  if (!unread.empty() && count_same() > 0) {
    Chunk values;
    HELIOS_TRY(ReadOld(query, target, keys, unread, &values));
    for (size_t i = 0; i < unread.size(); ++i) {
      compare(values.column(i), new_rows.column(unread[i]));
    }
  }
  *query.context.unchanged_rows += count_same();
  return Status::Ok();
}

}  // namespace helios::exec
