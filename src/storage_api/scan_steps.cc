#include "storage_api/scan_steps.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage_api/scan.h"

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

bool CanLookUp(const JoinStep& join, const JoinStep::KeyUse& use, const TableLayout& table) {
  if (use.index != nullptr) {
    const auto is_known = [&](const IndexPart& part) {
      return std::cmp_less(part.column, table.columns.size());
    };
    if (use.index->inverted || use.index->vector.has_value() ||
        !std::ranges::all_of(use.index->parts, is_known)) {
      return false;
    }
  }
  const size_t part_count =
      use.index != nullptr ? use.index->parts.size() : table.key_columns.size();
  if (use.lookup.size() > part_count) return false;
  for (size_t i = 0; i < use.lookup.size(); ++i) {
    if (use.lookup[i] >= join.keys.size()) return false;
    TypeForm part;
    if (use.index != nullptr) {
      part = {use.index->parts[i].type, use.index->parts[i].physical};
    } else {
      const ColumnLayout& column = table.columns[table.key_columns[i]];
      part = {column.type, column.physical};
    }
    if (!IsKeyOf(*join.keys[use.lookup[i]].right, part)) return false;
  }
  return true;
}

ScanRequest RequestWithoutTable(std::shared_ptr<const ScanSteps> steps) {
  ScanRequest request;
  request.table = std::make_shared<const TableLayout>();
  request.any_order = true;
  request.steps = std::move(steps);
  request.view.timestamp = kTimestampMax;
  return request;
}

bool ReadsTable(const ScanRequest& request) {
  if (request.steps == nullptr) return true;
  const ScanStep& first = request.steps->list.front();
  return !std::holds_alternative<RowsStep>(first) && !std::holds_alternative<FetchStep>(first);
}

std::vector<const ScanRequest*> ListScans(const ScanRequest& request, size_t step_count) {
  std::vector<const ScanRequest*> scans = {&request};
  if (request.steps == nullptr) return scans;
  for (size_t i = 0; i < std::min(step_count, request.steps->list.size()); ++i) {
    const auto* const join = std::get_if<JoinStep>(&request.steps->list[i]);
    if (join != nullptr) std::ranges::copy(ListScans(*join->right), std::back_inserter(scans));
  }
  return scans;
}

std::vector<const ExchangeStep*> ListExchanges(const ScanRequest& request) {
  std::vector<const ExchangeStep*> exchanges;
  if (request.steps == nullptr) return exchanges;
  for (const ScanStep& step : request.steps->list) {
    if (const auto* const join = std::get_if<JoinStep>(&step)) {
      const std::vector<const ExchangeStep*> right = ListExchanges(*join->right);
      exchanges.insert(exchanges.begin(), right.begin(), right.end());
    } else if (const auto* const exchange = std::get_if<ExchangeStep>(&step)) {
      exchanges.push_back(exchange);
    }
  }
  return exchanges;
}

}  // namespace helios::hidb
