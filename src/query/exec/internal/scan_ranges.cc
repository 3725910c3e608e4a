// The ranges of keys that a scan reads.

#include <string>
#include <utility>
#include <vector>

#include "query/exec/internal/scan.h"
#include "query/sql/plan/key_ranges.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

std::vector<KeyColumn> KeyColumnsOf(const hidb::TableLayout& table) {
  std::vector<KeyColumn> columns;
  for (uint32_t position : table.key_columns) {
    const hidb::ColumnLayout& column = table.columns[position];
    columns.emplace_back(column.type, column.physical, SortOrder{});
  }
  return columns;
}

std::vector<KeyColumn> KeyColumnsOf(const hidb::IndexLayout& index) {
  std::vector<KeyColumn> columns;
  columns.reserve(index.parts.size());
  for (const hidb::IndexPart& part : index.parts) {
    columns.emplace_back(part.type, part.physical, SortOrder{part.descending, part.nulls_first});
  }
  return columns;
}

Result<std::vector<hidb::KeyRange>> EvaluateBounds(const plan::ScanNode& node,
                                                   expr::EvalContext& context) {
  if (node.bounds.empty()) return std::vector<hidb::KeyRange>(1);
  return plan::EvaluateBounds(
      node.bounds, node.index != nullptr ? KeyColumnsOf(*node.index) : KeyColumnsOf(*node.layout),
      context);
}

Result<std::vector<hidb::KeyRange>> FindSkipRanges(QueryState& query, const plan::ScanNode& node) {
  // With more values than the planner can have expected, the rest of the key is read through.
  constexpr size_t kSkipsMax = 10'000;
  const std::vector<KeyColumn> columns =
      node.index != nullptr ? KeyColumnsOf(*node.index) : KeyColumnsOf(*node.layout);
  HELIOS_TRY(
      const std::vector<hidb::KeyRange> suffixes,
      plan::EvaluateBounds(node.skip_bounds, {columns.begin() + 1, columns.end()}, query.eval));
  std::vector<hidb::KeyRange> ranges;
  if (suffixes.empty()) return ranges;
  hidb::ScanRequest probe;
  probe.table = node.layout;
  probe.index = node.index;
  probe.columns = {node.index != nullptr ? static_cast<uint32_t>(node.index->parts[0].column)
                                         : node.layout->key_columns[0]};
  probe.limit = probe.first_rows = 1;
  probe.view = query.StatementView();
  probe.context = &query.eval;
  std::string& next = probe.ranges.emplace_back().begin;
  while (ranges.size() < kSkipsMax) {
    HELIOS_TRY(const auto stream, query.context.storage->Scan(probe));
    Chunk row;
    HELIOS_TRY(stream->Next(&row));
    if (row.row_count() == 0) return ranges;
    std::string prefix;
    HELIOS_TRY(AppendKey(columns[0], row.column(0), 0, &prefix));
    next = KeyPrefixEnd(prefix);
    for (const hidb::KeyRange& suffix : suffixes)
      ranges.push_back({prefix + suffix.begin, suffix.end.empty() ? next : prefix + suffix.end});
    if (next.empty()) return ranges;
  }
  ranges.push_back({next, ""});
  return ranges;
}

}  // namespace helios::exec
