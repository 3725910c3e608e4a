#include "query/session/queries/portal_rows.h"

#include "query/session/queries/query_runner.h"

namespace helios::compute {

Status CannotRun(const Portal& portal) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("portal \"{}\" cannot be run", portal.name);
}

// Counts what the portal's query holds; null: nobody does.
std::shared_ptr<MemoryTracker> MemoryOf(const Portal& portal) {
  return portal.rows == nullptr ? nullptr : portal.rows->memory();
}

Status KeepRows(QueryRunner& runner, Portal& cursor, uint64_t row_count) {
  if (cursor.is_running) return CannotRun(cursor);
  const RunningScope running(cursor);
  if (cursor.kept == nullptr) cursor.kept = runner.MakeKeptRows(MemoryOf(cursor));
  while (!cursor.kept_all && cursor.kept_rows() < row_count) {
    if (cursor.rows == nullptr) return CannotRun(cursor);  // Its transaction failed under it.
    Chunk chunk;
    Status status = cursor.rows->Next(&chunk);
    if (status.ok() && chunk.row_count() > 0) status = cursor.kept->rows().Append(chunk);
    if (!status.ok()) {
      cursor.rows.reset();
      return status;
    }
    if (chunk.row_count() == 0) {
      cursor.kept_all = true;
      cursor.rows.reset();
      break;
    }
  }
  return Status::Ok();
}

}  // namespace helios::compute
