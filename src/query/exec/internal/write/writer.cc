#include "query/exec/internal/write/writer.h"

#include "query/exec/internal/write/foreign_keys.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {

Result<Chunk> Writer::Assign(const TableWriter::Assignments& set, std::vector<Expression>& values,
                             Chunk rows) {
  Chunk new_rows = FirstColumns(rows, writer_.width());
  for (size_t i = 0; i < set.size(); ++i) {
    Vector value;
    HELIOS_TRY(values[i].Evaluate(rows, &value));
    if (query_.plan->reads_assigned) rows.column(set[i].first) = value;
    new_rows.column(set[i].first) = std::move(value);
  }
  return new_rows;
}

bool Writer::FinishesEachRow() const {
  const plan::WriteTarget& target = writer_.target();
  if (CapturedEvents(query_, target) != 0) return false;
  if (query_.plan->fires_behind_each_row && HasAfterRowTriggers(target)) return true;
  if (query_.context.skipper == nullptr) return false;
  if (node_.kind != plan::NodeKind::kInsert) return true;
  // Duplicates alone are dropped from whole chunks.
  const auto& insert = static_cast<const plan::InsertNode&>(node_);
  return !insert.set.empty() || insert.check_option != nullptr || !target.checks.empty() ||
         !target.references.empty() || target.partitions != nullptr;
}

Status Writer::WriteAndFinish(Chunk& row, Chunk* written) {
  ViolationSkipper* const skipper = query_.context.skipper;
  const hidb::CommandId first = skipper == nullptr ? 0 : skipper->BeginRow();
  Status status = Write(row, written);
  if (status.ok() && query_.foreign_keys != nullptr) status = query_.foreign_keys->Finish();
  if (status.ok()) return EventsOf(query_).FireWaitingRows();
  const bool is_violation =
      SqlState(status.code()).starts_with("23") || status.Is(ErrorCode::kWithCheckOptionViolation);
  if (skipper == nullptr || !is_violation) return status;
  skipper->Skip(first, status);
  query_.foreign_keys.reset();
  EventsOf(query_).DropWaitingRows();
  *written = Chunk();
  return Status::Ok();
}

}  // namespace helios::exec
