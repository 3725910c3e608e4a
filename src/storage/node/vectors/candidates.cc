#include "storage/node/vectors/candidates.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>

#include "storage/node/vectors/filter_operands.h"

namespace helios::storage {

Status ScanPassing(const ScanRows& scan_rows, const hidb::ScanRequest& search,
                   const std::function<Status(std::span<const std::string>)>& mark) {
  constexpr size_t kMarkedKeysMax = 32'768;
  hidb::ScanRequest request;
  request.table = search.table;
  request.ranges.emplace_back();
  request.any_order = true;
  request.columns = search.columns;
  const std::vector<uint32_t> outputs = OutputsOf(*search.filter);
  for (uint32_t output = 0; output < search.columns.size(); ++output) {
    const uint32_t column = search.columns[output];
    const auto is_this = [&](uint32_t read) { return search.columns[read] == column; };
    if (column == hidb::kWriterColumn || std::ranges::any_of(outputs, is_this)) continue;
    if (search.table->columns[column].physical == PhysicalType::kVarlen) {
      request.unread_columns.push_back(column);
    }
  }
  request.with_row_key = true;
  request.filter = search.filter;
  request.view = search.view;
  request.context = search.context;
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> rows, scan_rows(std::move(request)));
  std::vector<std::string> keys;
  Chunk chunk;
  do {
    HELIOS_TRY(rows->Next(&chunk));
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      keys.emplace_back(chunk.column(chunk.column_count() - 1).View(row));
    }
    if (keys.size() < kMarkedKeysMax && chunk.row_count() > 0) continue;
    HELIOS_TRY(mark(keys));
    keys.clear();
  } while (chunk.row_count() > 0);
  return Status::Ok();
}

Status ForEachOwnWrite(const ReadPoint& read_point, const hidb::ReadView& view, hidb::SpaceId space,
                       const std::function<Status(const hidb::WriteSet::Write&)>& visit) {
  constexpr size_t kOwnBatch = 256;
  const hidb::WriteSet::Buffer* const buffer = read_point.buffered(space);
  if (buffer == nullptr) return Status::Ok();
  for (std::string from;;) {
    const std::vector<hidb::WriteSet::Write> writes =
        buffer->Range(space, from, "", false, kOwnBatch, view.before_command, view.part);
    for (const hidb::WriteSet::Write& write : writes) HELIOS_TRY(visit(write));
    if (writes.size() < kOwnBatch) return Status::Ok();
    from = writes.back().key + '\0';
  }
}

// Distances that an index searches by are off by their rounding.
bool IsTooFar(const hidb::NearestOptions& options, float distance) {
  constexpr double kRounding = 1e-5;
  const std::optional<double>& most = options.distance_max;
  return most.has_value() && distance > *most + kRounding * std::max(1.0, std::abs(*most));
}

}  // namespace helios::storage
