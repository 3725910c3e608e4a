#include "query/exec/internal/chain_ranges.h"

#include <algorithm>
#include <numeric>

#include "query/exec/internal/join_probe.h"

namespace helios::exec {

std::unique_ptr<const ChainRanges> ChainRanges::Make(QueryState& query, const JoinRows& shape,
                                                     const Inequalities& bounds,
                                                     const JoinTable& table) {
  std::unique_ptr<ChainRanges> made(new ChainRanges(query));
  if (!made->index_.Reserve(query, table.row_count())) return nullptr;
  made->first_rows_ = table.ListChains();
  std::ranges::sort(made->first_rows_);
  Expressions sides;
  for (const Inequality& bound : bounds) sides.Add(*bound.right, query.eval);
  std::vector<const char*> rows;
  std::vector<uint32_t> chains;
  const auto add_rows = [&] {
    Chunk right;
    right.columns().resize(shape.right_width);
    right.SetRowCount(rows.size());
    for (size_t column = 0; column < shape.right_width; ++column) {
      right.column(column) = shape.GatherRight(table, column, rows);
    }
    Chunk values;
    if (!query.CheckCanceled().ok() || !sides.Evaluate(right, &values).ok()) return false;
    made->index_.Add(bounds, values, rows.data(), chains.data());
    rows.clear();
    chains.clear();
    return true;
  };
  for (uint32_t chain = 0; chain < made->first_rows_.size(); ++chain) {
    for (const char* row = made->first_rows_[chain]; row != nullptr; row = JoinTable::NextOf(row)) {
      rows.push_back(row);
      chains.push_back(chain);
      if (rows.size() == kVectorRowsMax && !add_rows()) return nullptr;
    }
  }
  if (!rows.empty() && !add_rows()) return nullptr;

  std::vector<uint32_t>& begins = made->begins_;
  begins.resize(made->first_rows_.size() + 1);
  for (const RangeIndex::Entry& entry : made->index_.entries()) ++begins[entry.number + 1];
  std::partial_sum(begins.begin(), begins.end(), begins.begin());
  for (size_t chain = 0; chain + 1 < begins.size(); ++chain)
    made->index_.Sort({begins[chain], begins[chain + 1]});
  return made;
}

RangeIndex::Part ChainRanges::PartOf(const char* first_row) const {
  size_t chain = 0;
  for (size_t rest = first_rows_.size(); rest > 1; rest -= rest / 2) {
    chain += rest / 2 * static_cast<size_t>(first_rows_[chain + rest / 2] <= first_row);
  }
  return {begins_[chain], begins_[chain + 1]};
}

}  // namespace helios::exec
