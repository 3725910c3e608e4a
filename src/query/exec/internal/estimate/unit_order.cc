#include "query/exec/internal/estimate/unit_order.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "common/sys/randomness.h"
#include "storage_api/storage_service.h"
#include "storage_api/units.h"

namespace helios::exec {
namespace {

// Fewer units tell too little of the variance between them.
constexpr size_t kFirstRoundUnits = 16;
// Rounds grow by half, up to so many of storage's units or to such a part of all, whichever is
// more.
constexpr size_t kRoundUnitsMax = 512;
constexpr size_t kRoundCountMax = 32;
// Each unit that is read by itself costs a scan of its own, and a look at all groups. Two things
// keep that a small part of the whole:
// - In large tables, neighbours are one unit, as long as enough are left and few are left over.
// - Once enough units are read, a rest that takes a moment is read in one round, in larger morsels.
constexpr size_t kSpanMax = 8;
constexpr size_t kJoinedUnitsMin = 512;
constexpr size_t kLeftOverShare = 32;
constexpr size_t kEnoughUnits = 120;
constexpr size_t kLastRoundUnitsMax = 1024;
constexpr size_t kMorselUnitsMax = 16;
constexpr size_t kMorselCountMin = 16;
// A scan with more ranges than this looks up keys.
constexpr size_t kSampledRangesMax = 16;
// Scans that cut their own morsels have smaller places.
constexpr uint32_t kFirstUnitPlace = uint32_t{1} << 31;

}  // namespace

Result<UnitOrder> UnitOrder::Make(QueryState& query, const plan::Node& input, uint64_t seed) {
  UnitOrder order;
  HELIOS_TRY(order.AddTables(query, input));
  order.JoinUnits();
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

// Whether the unit begins where the one before it ends.
bool UnitOrder::Follows(size_t position) const {
  return position > 0 && units_[position - 1].table == units_[position].table &&
         units_[position - 1].range.end == units_[position].range.begin;
}

size_t UnitOrder::CountJoined(size_t span) const {
  size_t count = 0;
  size_t run = 0;
  for (size_t position = 0; position < units_.size(); ++position) {
    run = Follows(position) ? run + 1 : 1;
    if (run % span == 0) ++count;
  }
  return count;
}

void UnitOrder::JoinUnits() {
  for (span_ = kSpanMax; span_ > 1; span_ /= 2) {
    if (units_.size() / span_ < kJoinedUnitsMin) continue;
    if (units_.size() - CountJoined(span_) * span_ <= units_.size() / kLeftOverShare) break;
  }
  if (span_ == 1) return;
  std::vector<Unit> joined;
  for (size_t first = 0, end = 0; first < units_.size(); first = end) {
    end = first + 1;
    while (end < units_.size() && end - first < span_ && Follows(end)) ++end;
    Unit unit{units_[first].table, {units_[first].range.begin, units_[end - 1].range.end}};
    if (end - first == span_) {
      joined.push_back(std::move(unit));
    } else {
      tables_[unit.table].other_rows.push_back(std::move(unit.range));
    }
  }
  units_ = std::move(joined);
}

size_t UnitOrder::NextRoundSize() const {
  const size_t left = units_.size() - read_count_;
  if (read_count_ >= kEnoughUnits && left * span_ <= kLastRoundUnitsMax) return left;
  const size_t most = std::max(kRoundUnitsMax / span_, units_.size() / kRoundCountMax);
  const size_t size = read_count_ == 0 ? kFirstRoundUnits : std::min(read_count_ / 2, most);
  // Few units that are left over say little, and are not worth a round.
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
      morsels[table].push_back({{std::move(range)}, kNoUnit});
    }
  }
  // The order within a round changes no answer.
  std::ranges::sort(round);
  const size_t morsel_units =
      is_last ? std::clamp<size_t>(round.size() / kMorselCountMin, 1, kMorselUnitsMax / span_) : 1;
  for (size_t i = 0; i < round.size(); ++i) {
    Unit& unit = units_[round[i]];
    std::vector<GivenMorsel>& own = morsels[unit.table];
    if (i % morsel_units == 0 || unit.table != units_[round[i - 1]].table) {
      own.push_back({.place = is_last ? kNoUnit : kFirstUnitPlace + round[i]});
    }
    std::vector<hidb::KeyRange>& ranges = own.back().ranges;
    if (!ranges.empty() && ranges.back().end == unit.range.begin) {
      ranges.back().end = std::move(unit.range.end);
    } else {
      ranges.push_back(std::move(unit.range));
    }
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
