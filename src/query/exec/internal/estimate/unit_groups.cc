#include "query/exec/internal/estimate/unit_groups.h"

#include <algorithm>
#include <utility>

#include "common/types/numeric/numeric.h"
#include "query/exec/internal/estimate/unit_order.h"

namespace helios::exec {
namespace {

// An answer is one value, and each unit costs a look at all groups.
constexpr size_t kEstimatedGroupsMax = 10'000;

// Of a sum or a count. NULL is 0.
double TotalAt(const Vector& totals, size_t row) {
  if (totals.IsNull(row)) return 0;
  switch (totals.physical()) {
    case PhysicalType::kInt64:
      return static_cast<double>(totals.At<int64_t>(row));
    case PhysicalType::kFloat32:
      return totals.At<float>(row);
    case PhysicalType::kFloat64:
      return totals.At<double>(row);
    default:
      return Numeric::Decode(totals.View(row)).ToDouble();
  }
}

}  // namespace

Status CheckEstimatedGroupCount(size_t group_count) {
  if (group_count <= kEstimatedGroupsMax) return Status::Ok();
  return Error(ErrorCode::kProgramLimitExceeded)
      .Message("cannot estimate more than {} groups", kEstimatedGroupsMax)
      .Hint("Group by fewer or coarser values.");
}

UnitGroups::UnitGroups(QueryState& query, const plan::EstimateNode& node,
                       const AggregateShape& shape)
    : query_(query),
      node_(node),
      shape_(shape),
      expressions_(shape.MakeExpressions(query.eval)),
      grouping_(query, shape, /*set=*/0, /*depth=*/0),
      memory_(query.memory()) {
  GroupTable& table = grouping_.table();
  if (shape.group_count == 0) table.OnlyGroup();
  groups_ = {.layout = &table.layout(), .heaps = table.store().heaps(), .arena = &table.arena()};
}

Status UnitGroups::Consume(const Chunk& rows, uint32_t unit) {
  if (unit != unit_) HELIOS_TRY(EndUnit());
  unit_ = unit;
  row_count_ += rows.row_count();
  Chunk wide;
  HELIOS_TRY(expressions_.Evaluate(rows, &wide));
  HELIOS_TRY(grouping_.Consume(wide));
  if (!grouping_.spilled().empty()) {
    return Error(ErrorCode::kOutOfMemory)
        .Message("the groups of an estimate do not fit into memory")
        .Hint("Raise work_mem, or group by fewer values.");
  }
  return CheckEstimatedGroupCount(grouping_.table().group_count());
}

Status UnitGroups::EndUnit() {
  const uint64_t row_count = std::exchange(row_count_, 0);
  if (row_count == 0) return Status::Ok();
  const bool is_unit = unit_ != UnitOrder::kNoUnit;
  if (is_unit) {
    unit_rows_ = {unit_rows_.unit_count + 1, std::min(unit_rows_.least, row_count),
                  std::max(unit_rows_.greatest, row_count)};
  }
  return ForEachChunk([&](const Chunk& totals, std::span<Tally> tallies) {
    const auto total_at = [&](uint32_t call, size_t row) {
      return TotalAt(totals.column(shape_.group_count + call), row);
    };
    Tally* tally = tallies.data();
    for (size_t row = 0; row < totals.row_count(); ++row) {
      for (const plan::EstimateNode::Measure& measure : node_.measures) {
        const double y = total_at(measure.call, row);
        const double x =
            measure.divisor_call.has_value() ? total_at(*measure.divisor_call, row) : 0;
        if (is_unit && (y != tally->y || x != tally->x)) {
          tally->units.Add(y - tally->y, x - tally->x);
        }
        tally->y = y;
        tally->x = x;
        ++tally;
      }
    }
    return Status::Ok();
  });
}

Status UnitGroups::ForEachChunk(
    const std::function<Status(const Chunk&, std::span<Tally>)>& visit) {
  std::vector<char*>& rows = groups_.rows;
  grouping_.table().store().ForEachBlock(rows.size(), [&](char* row, size_t count) {
    for (; count > 0; --count, row += groups_.layout->width) rows.push_back(row);
  });
  const size_t width = node_.measures.size();
  if (tallies_.size() < rows.size() * width) {
    HELIOS_TRY(memory_.Resize(rows.size() * width * sizeof(Tally)));
    tallies_.resize(rows.size() * width);
  }
  Chunk totals;
  for (size_t first = 0; first < rows.size(); first += kVectorRowsMax) {
    const size_t count = std::min(kVectorRowsMax, rows.size() - first);
    HELIOS_TRY(EmitGroups(query_, shape_, groups_, first, count, &totals));
    HELIOS_TRY(visit(totals, std::span(tallies_).subspan(first * width, count * width)));
  }
  return Status::Ok();
}

}  // namespace helios::exec
