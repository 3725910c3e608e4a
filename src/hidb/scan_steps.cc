#include "hidb/scan_steps.h"

#include <algorithm>
#include <utility>

#include "hidb/scan.h"

namespace helios::hidb {

void BindSteps(ScanRequest* request) {
  const auto is_join = [](const ScanStep& step) { return std::holds_alternative<JoinStep>(step); };
  if (request->steps == nullptr || std::ranges::none_of(request->steps->list, is_join)) return;
  auto steps = std::make_shared<ScanSteps>(*request->steps);
  for (ScanStep& step : steps->list) {
    auto* const join = std::get_if<JoinStep>(&step);
    if (join == nullptr) continue;
    auto right = std::make_shared<ScanRequest>(*join->right);
    right->view = request->view;
    right->view.takes_newer = false;
    // Where all shards lie in one group, the table on the left need not have any.
    const std::shared_ptr<const ShardMap>& shards = right->table->shards;
    right->view.part.shards = shards != nullptr && shards->Groups().size() > 1 ? shards : nullptr;
    right->context = request->context;
    BindSteps(right.get());
    join->right = std::move(right);
  }
  request->steps = std::move(steps);
}

}  // namespace helios::hidb
