#include "query/exec/step_executor.h"

#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "query/exec/executor.h"
#include "query/exec/internal/exchange/board.h"
#include "query/exec/internal/exchange/group_run.h"
#include "query/exec/internal/step_plan.h"
#include "query/sql/plan/plan.h"
#include "storage_api/scan_columns.h"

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
  SteppedRows(std::unique_ptr<GroupRun> run, std::unique_ptr<Execution> execution,
              std::vector<hidb::TypeForm> columns)
      : run_(std::move(run)), execution_(std::move(execution)), columns_(std::move(columns)) {}

  Status Next(Chunk* out) override {
    Chunk rows;
    *out = Chunk();
    // After an error there are no operators any more that could take part in exchanges.
    if (Status status = execution_->Next(&rows); !status.ok()) {
      has_begun_ = true;
      return status;
    }
    if (run_ != nullptr && !std::exchange(has_begun_, true)) HELIOS_TRY(run_->Finish());
    if (rows.row_count() > 0) *out = CopyOf(rows, columns_);
    return Status::Ok();
  }

  std::vector<hidb::GroupReport> group_reports() const override {
    return run_ != nullptr ? run_->reports() : std::vector<hidb::GroupReport>();
  }

 private:
  const std::unique_ptr<GroupRun> run_;  // Null: no rows are exchanged.
  const std::unique_ptr<Execution> execution_;
  const std::vector<hidb::TypeForm> columns_;
  bool has_begun_ = false;
};

}  // namespace

StepExecutor::StepExecutor(Options options)
    : options_(options), board_(std::make_shared<Board>()) {}

Result<std::unique_ptr<hidb::ScanStream>> StepExecutor::Run(hidb::StorageService& storage,
                                                            hidb::ScanRequest request,
                                                            hidb::Groups* groups) {
  const Board::Name name(request.steps->run, request.steps->group);
  if (const auto* const fetch = std::get_if<hidb::FetchStep>(&request.steps->list.front())) {
    return board_->Fetch(name, fetch->exchange, fetch->receiver, request.context->canceled);
  }
  std::unique_ptr<GroupRun> run;
  if (const size_t exchange_count = hidb::ListExchanges(request).size(); exchange_count > 0) {
    if (groups == nullptr) return std::unique_ptr<hidb::ScanStream>();
    HELIOS_TRY(run, GroupRun::Begin({.name = name,
                                     .board = board_,
                                     .groups = groups,
                                     .context = request.context,
                                     .shelves = {.memory = request.context->memory,
                                                 .spill = options_.spill,
                                                 .memory_bytes = options_.operator_memory_bytes},
                                     .exchange_count = exchange_count}));
  }
  ExecutionContext context;
  context.storage = &storage;
  context.settings = *request.context;
  context.settings.subplan_runner = nullptr;
  context.memory = request.context->memory;
  context.canceled = request.context->canceled;
  context.spill = options_.spill;
  context.workers = options_.workers;
  context.operator_memory_bytes = options_.operator_memory_bytes;
  std::vector<hidb::TypeForm> columns = hidb::OutputOf(request);
  HELIOS_TRY(std::unique_ptr<Execution> execution,
             Execution::Start(PlanOf(request, run.get()), std::move(context)));
  return std::make_unique<SteppedRows>(std::move(run), std::move(execution), std::move(columns));
}

}  // namespace helios::exec
