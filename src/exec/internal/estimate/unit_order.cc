#include "exec/internal/estimate/unit_order.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "hidb/storage_service.h"
#include "hidb/units.h"
#include "sys/randomness.h"

namespace helios::exec {
namespace {

// Fewer units tell too little of the variance between them.
constexpr size_t kFirstRoundUnits = 16;
// Rounds grow by half, up to so many units or to such a part of all, whichever is more.
constexpr size_t kRoundUnitsMax = 512;
constexpr size_t kRoundCountMax = 32;
// In the last round, up to so many neighbours are read together.
constexpr size_t kJoinedUnitsMax = 16;
// A scan with more ranges than this looks up keys.
constexpr size_t kSampledRangesMax = 16;
// Scans that cut their own morsels have smaller places.
constexpr uint32_t kFirstUnitPlace = uint32_t{1} << 31;

}  // namespace

Result<UnitOrder> UnitOrder::Make(QueryState& query, const plan::Node& input, uint64_t seed) {
  UnitOrder order;
  HELIOS_TRY(order.AddTables(query, input));
  order.order_.resize(order.units_.size());
  std::iota(order.order_.begin(), order.order_.end(), 0);
  sys::Random random(seed);
  for (size_t left = order.order_.size(); left > 1; --left) {
    std::swap(order.order_[left - 1], order.order_[random.Below(left)]);
  }
  return order;
}

Status UnitOrder::AddTables(QueryState& query, const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) {
    return AddTable(query, static_cast<const plan::ScanNode&>(node));
  }
  // Conditions that no row can pass leave no scan at all.
  for (const plan::NodePtr& child : node.children) {
    HELIOS_TRY(AddTables(query, *child));
    if (node.kind != plan::NodeKind::kSetOperation) break;
  }
  return Status::Ok();
}

Status UnitOrder::AddTable(QueryState& query, const plan::ScanNode& scan) {
  HELIOS_TRY(RequirePopulated(scan));
  const auto number = static_cast<uint32_t>(tables_.size());
  Table& table = tables_.emplace_back(Table{.scan = &scan, .has_own_way = true});
  if (scan.index != nullptr) return Status::Ok();
  HELIOS_TRY(const std::vector<hidb::KeyRange> ranges, EvaluateBounds(scan, query.eval));
  if (ranges.size() > kSampledRangesMax) return Status::Ok();
  const size_t count_before = units_.size();
  for (const hidb::KeyRange& range : ranges) {
    HELIOS_TRY(std::vector<hidb::KeyRange> units,
               query.context.storage->SplitRange(scan.layout->space, range, hidb::kSplitIntoUnits));
    std::string begin = range.begin;
    for (hidb::KeyRange& unit : units) {
      if (unit.end.empty()) break;  // Any number of rows may lie there.
      if (begin < unit.begin) table.other_rows.push_back({begin, unit.begin});
      begin = unit.end;
      units_.push_back({number, std::move(unit)});
    }
    if (range.end.empty() || begin < range.end) table.other_rows.push_back({begin, range.end});
  }
  table.has_own_way = units_.size() == count_before;
  return Status::Ok();
}

size_t UnitOrder::NextRoundSize() const {
  const size_t most = std::max(kRoundUnitsMax, units_.size() / kRoundCountMax);
  const size_t size = read_count_ == 0 ? kFirstRoundUnits : std::min(read_count_ / 2, most);
  // Few units that are left over say little, and are not worth a round.
  const size_t left = units_.size() - read_count_;
  return left < 2 * size ? left : size;
}

void UnitOrder::BeginRound(ParallelGroup& group) {
  const std::span<uint32_t> round = std::span(order_).subspan(read_count_, NextRoundSize());
  read_count_ += round.size();
  const bool is_last = read_count_ == units_.size();
  const bool is_first = !std::exchange(has_begun_, true);
  std::vector<std::vector<GivenMorsel>> morsels(tables_.size());
  for (size_t table = 0; is_first && table < tables_.size(); ++table) {
    for (hidb::KeyRange& range : tables_[table].other_rows) {
      morsels[table].push_back({std::move(range), kNoUnit});
    }
  }
  // The order within a round changes no answer.
  std::ranges::sort(round);
  size_t joined_count = 0;
  for (const uint32_t position : round) {
    Unit& unit = units_[position];
    std::vector<GivenMorsel>& own = morsels[unit.table];
    if (is_last && !own.empty() && own.back().range.end == unit.range.begin &&
        !unit.range.begin.empty() && ++joined_count < kJoinedUnitsMax) {
      own.back().range.end = std::move(unit.range.end);
      continue;
    }
    joined_count = 0;
    own.push_back({std::move(unit.range), is_last ? kNoUnit : kFirstUnitPlace + position});
  }
  for (size_t table = 0; table < tables_.size(); ++table) {
    if (is_first && tables_[table].has_own_way) continue;
    GiveMorsels(*tables_[table].scan, std::move(morsels[table]), group);
  }
}

uint32_t UnitOrder::UnitAt(uint64_t place) {
  // The upper half tells partitions apart.
  const auto own = static_cast<uint32_t>(place);
  return own < kFirstUnitPlace ? kNoUnit : own;
}

}  // namespace helios::exec
