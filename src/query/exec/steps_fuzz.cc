// Any bytes as a scan with steps: they are refused, or the steps can be carried out.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <utility>
#include <variant>

#include "query/exec/executor.h"
#include "query/exec/internal/step_plan.h"
#include "query/exec/spill.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/fragment.h"
#include "storage_api/scan_columns.h"

namespace helios::exec {
namespace {

// A row of zeros, where the type has such a value, and one of NULLs.
plan::NodePtr RowsOf(const hidb::ScanRequest& request) {
  auto values = std::make_unique<plan::ValuesNode>();
  values->rows.resize(2);
  for (const hidb::TypeForm& column : hidb::ColumnsOf(request)) {
    values->types.push_back(column.type);
    values->physicals.push_back(column.physical);
    Value null = Value::Null(column.type);
    null.SetPhysical(column.physical);
    values->rows[0].push_back(std::make_unique<expr::ConstantExpr>(null));
    if (column.physical != PhysicalType::kVarlen) {
      Vector zero(column.type, column.physical, 1);
      std::memset(zero.RawData(), 0, PhysicalWidth(column.physical));
      null = Value::FromVector(zero, 0);
    }
    values->rows[1].push_back(std::make_unique<expr::ConstantExpr>(std::move(null)));
  }
  return values;
}

void ReplaceScans(plan::NodePtr& node) {
  for (plan::NodePtr& child : node->children) ReplaceScans(child);
  if (node->kind == plan::NodeKind::kScan)
    node = RowsOf(*static_cast<plan::ScanNode&>(*node).given);
}

}  // namespace
}  // namespace helios::exec

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  MemoryTracker memory("fuzzer", size_t{64} << 20);
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto fragment = hidb::DecodeFragment(bytes, &memory, /*canceled=*/nullptr);
  if (!fragment.ok()) return 0;
  const hidb::ScanRequest& request = (*fragment)->request();
  if (request.steps == nullptr || std::holds_alternative<hidb::FetchStep>(request.steps->list[0])) {
    return 0;
  }
  exec::MemorySpillArea spill;
  exec::ExecutionContext context;
  context.settings = *request.context;
  context.memory = &memory;
  context.spill = &spill;
  const auto plan = exec::PlanOf(request, /*run=*/nullptr);
  exec::ReplaceScans(plan->root);
  auto execution = exec::Execution::Start(plan, std::move(context));
  if (!execution.ok()) return 0;
  Chunk rows;
  while ((*execution)->Next(&rows).ok() && rows.row_count() > 0) {
    static_cast<void>(rows.ApproximateBytes());
  }
  return 0;
}
