// Parts of a plan that run where their rows lie. The nodes above the scan go along with it as
// steps, and storage answers with what the last of them gives.

#include <optional>

#include "query/exec/internal/exchange/group_run.h"
#include "query/exec/internal/exchange/run_gather.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/step_plan.h"
#include "query/exec/internal/steps.h"
#include "storage_api/scan_steps.h"
#include "storage_api/shards.h"

namespace helios::exec {
namespace {

class Gather : public UnaryOperator {
 public:
  Gather(QueryState& query, const plan::GatherNode& node, OperatorPtr scan)
      : UnaryOperator(query, node, std::move(scan)), gather_(node) {}

 protected:
  Status DoOpen() override {
    if (query_.context.instrument) {
      HELIOS_TRY(only_group_, FindOnlyGroup());
    }
    return Measure([this] { return child_->Open(); }, nullptr);
  }
  Status DoNext(Chunk* out) override {
    return Measure([this, out] { return child_->Next(out); }, out);
  }

 private:
  Result<std::optional<uint32_t>> FindOnlyGroup() const {
    if (gather_.groups.size() == 1) return std::optional(gather_.groups[0]);
    const plan::ScanNode& scan = ScanOf(*gather_.children[0]);
    HELIOS_TRY(const std::optional<hidb::Slot> slot, SlotOf(query_, scan));
    if (!slot.has_value() || scan.layout->shards->is_moving()) return std::optional<uint32_t>();
    return std::optional<uint32_t>(scan.layout->shards->GroupOfSlot(*slot));
  }

  // Of several groups, the scan knows what each has sent.
  template <typename Call>
  Status Measure(const Call& call, const Chunk* rows) {
    if (!only_group_.has_value()) return call();
    const int64_t start_us = query_.context.clock->MonotonicMicros();
    HELIOS_TRY(call());
    hidb::GroupReport report{.group = *only_group_};
    report.call_us = query_.context.clock->MonotonicMicros() - start_us;
    if (rows != nullptr && rows->row_count() > 0) {
      report.row_count = rows->row_count();
      report.byte_count = rows->ApproximateBytes();
    }
    AddReports({report}, &stats().groups);
    return Status::Ok();
  }

  const plan::GatherNode& gather_;
  std::optional<uint32_t> only_group_;  // That is asked. None: several, or nobody wants to know.
};

}  // namespace

Result<OperatorPtr> MakeGather(QueryState& query, const plan::GatherNode& node,
                               ParallelGroup* group) {
  if (const auto* const rows = dynamic_cast<const GivenRowsNode*>(&node)) {
    return MakeGivenRows(query, *rows);
  }
  if (const auto* const exchange = dynamic_cast<const RunExchangeNode*>(&node)) {
    return MakeRunExchange(query, *exchange, group);
  }
  const plan::Node& top = *node.children[0];
  if (const plan::ExchangeNode* const exchange = plan::AsExchange(node)) {
    if (exchange->way == plan::ExchangeNode::Way::kGather) return MakeRunGather(query, *exchange);
    // The groups have refused the run, and all rows are here.
    return BuildOperator(query, top, group);
  }
  const plan::ScanNode& scan = ScanOf(top);
  HELIOS_TRY(OperatorPtr stepped,
             MakeSteppedScan(query, scan, [&query, &top] { return StepsOf(query, top); }));
  return std::make_unique<Gather>(query, node, std::move(stepped));
}

}  // namespace helios::exec
