// What comes between the locks on a table's rows and their change: triggers, and functions that may
// have been at the rows meanwhile.

#include <algorithm>

#include "common/base/sqlstate.h"
#include "query/exec/internal/write/single_rows.h"
#include "query/exec/internal/write/table_writer.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

bool TableWriter::writes_single_rows() {
  if (!writes_single_rows_.has_value()) writes_single_rows_ = SeesWrites(query_, target_);
  return *writes_single_rows_;
}

Status TableWriter::BeforeInsert(Chunk* rows) {
  if (triggers_ == nullptr) return Status::Ok();
  return triggers_->Before(catalog::Trigger::kInsert, {}, nullptr, nullptr, rows);
}

Status TableWriter::BeforeUpdate(const Assignments& set, Chunk* old_rows,
                                 std::vector<std::string>* keys, Chunk* new_rows) {
  if (triggers_ == nullptr) return Status::Ok();
  SetColumns columns;
  for (const auto& [column, value] : set) columns.push_back(column);
  if (triggers_->has_before()) {
    // They are computed afterwards. The old values would look as if they were those to come.
    for (const auto& [position, expression] : target_.generated) {
      const hidb::ColumnLayout& column = target_.layout->columns[position];
      new_rows->column(position) = Vector::ConstantNull(column.type, column.physical);
    }
  }
  return triggers_->Before(catalog::Trigger::kUpdate, std::move(columns), old_rows, keys, new_rows);
}

Status TableWriter::BeforeDelete(Chunk* old_rows, std::vector<std::string>* keys) {
  if (triggers_ == nullptr) return Status::Ok();
  return triggers_->Before(catalog::Trigger::kDelete, {}, old_rows, keys, nullptr);
}

Result<bool> TableWriter::SeesAll(const std::vector<std::string>& keys) {
  if (keys.empty()) return true;
  hidb::GetRequest request;
  request.table = target_.layout;
  request.row_keys = keys;
  request.view = {query_.context.snapshot, query_.context.writes,
                  query_.context.write_command() + 1};
  Chunk existing;
  std::vector<bool> found;
  HELIOS_TRY(query_.context.storage->Get(request, &existing, &found));
  return std::ranges::count(found, false) == 0;
}

Status TableWriter::CheckUntouched(const Chunk& old_rows, const std::vector<std::string>& keys,
                                   const StoredColumns& stored) {
  // Most statements call nothing that runs others.
  if (query_.context.write_command() == query_.context.command) return Status::Ok();
  hidb::GetRequest request;
  request.table = target_.layout;
  request.row_keys = keys;
  for (uint32_t i = 0; i < width(); ++i) {
    if (std::ranges::count(stored.old_rows, i) == 0) request.columns.push_back(i);
  }
  request.view = query_.NewestView();
  Chunk newest;
  std::vector<bool> found;
  HELIOS_TRY(query_.context.storage->Get(request, &newest, &found));
  const auto is_same = [&](size_t row, size_t newest_row) {
    for (size_t i = 0; i < request.columns.size(); ++i) {
      const Value now = Value::FromVector(newest.column(i), newest_row);
      if (!now.SameAs(Value::FromVector(old_rows.column(request.columns[i]), row))) return false;
    }
    return true;
  };
  size_t newest_row = 0;
  for (size_t row = 0; row < keys.size(); ++row) {
    if (found[row] && is_same(row, newest_row++)) continue;
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf("27000"));
    return Error(code)
        .Message(
            "tuple to be updated or deleted was already modified by an operation triggered by "
            "the current command")
        .Hint(
            "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to "
            "other rows.");
  }
  return Status::Ok();
}

}  // namespace helios::exec
