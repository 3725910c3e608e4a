#include "exec/step_executor.h"

#include <span>
#include <utility>
#include <vector>

#include "exec/executor.h"
#include "exec/internal/steps.h"
#include "hidb/scan_columns.h"
#include "sql/plan/plan.h"

namespace helios::exec {
namespace {

// Who reads a scan may keep its rows, those of an operator live until the next ones. Some of these
// have another name for their type than the columns.
Chunk CopyOf(const Chunk& rows, std::span<const hidb::TypeForm> columns) {
  Chunk copy;
  const size_t row_count = rows.row_count();
  for (size_t i = 0; i < columns.size(); ++i) {
    const Vector& column = rows.column(i);
    const size_t value_count = column.is_constant() ? 1 : row_count;
    Vector values(columns[i].type, columns[i].physical, value_count);
    for (size_t row = 0; row < value_count; ++row) values.CopyFrom(row, column, row);
    if (column.is_constant()) values.MakeConstant();
    copy.AddColumn(std::move(values));
  }
  copy.SetRowCount(row_count);
  return copy;
}

class SteppedRows final : public hidb::ScanStream {
 public:
  SteppedRows(std::unique_ptr<Execution> execution, std::vector<hidb::TypeForm> columns)
      : execution_(std::move(execution)), columns_(std::move(columns)) {}

  Status Next(Chunk* out) override {
    Chunk rows;
    *out = Chunk();
    HELIOS_TRY(execution_->Next(&rows));
    if (rows.row_count() > 0) *out = CopyOf(rows, columns_);
    return Status::Ok();
  }

 private:
  const std::unique_ptr<Execution> execution_;
  const std::vector<hidb::TypeForm> columns_;
};

}  // namespace

Result<std::unique_ptr<hidb::ScanStream>> StepExecutor::Run(hidb::StorageService& storage,
                                                            hidb::ScanRequest request) {
  ExecutionContext context;
  context.storage = &storage;
  context.settings = *request.context;
  context.settings.subplan_runner = nullptr;
  context.parameters.assign(request.context->parameters.begin(), request.context->parameters.end());
  context.memory = request.context->memory;
  context.canceled = request.context->canceled;
  context.spill = options_.spill;
  context.workers = options_.workers;
  context.operator_memory_bytes = options_.operator_memory_bytes;
  std::vector<hidb::TypeForm> columns = hidb::OutputOf(request);
  HELIOS_TRY(std::unique_ptr<Execution> execution,
             Execution::Start(PlanOf(std::move(request)), std::move(context)));
  return std::make_unique<SteppedRows>(std::move(execution), std::move(columns));
}

}  // namespace helios::exec
