#include "storage_api/row_runs.h"

#include <algorithm>
#include <cstring>
#include <vector>

#include "common/base/check.h"

namespace helios::hidb {
namespace {

// Values of one width, whatever they mean: references to strings are among them.
template <size_t kWidth>
void CopyValues(const Vector& from, const RowRun& run, char* to) {
  const char* const values = from.RawData();
  if (from.kind() == VectorKind::kFlat && run.count > 1) {
    std::memcpy(to, values + run.first * kWidth, run.count * kWidth);
    return;
  }
  for (size_t i = 0; i < run.count; ++i) {
    std::memcpy(to + i * kWidth, values + from.Position(run.first + i) * kWidth, kWidth);
  }
}

void CopyRun(const Vector& from, const RowRun& run, size_t at, Vector* to) {
  const size_t width = PhysicalWidth(to->physical());
  char* const place = to->RawData() + at * width;
  switch (width) {
    case 1:
      CopyValues<1>(from, run, place);
      break;
    case 2:
      CopyValues<2>(from, run, place);
      break;
    case 4:
      CopyValues<4>(from, run, place);
      break;
    case 8:
      CopyValues<8>(from, run, place);
      break;
    default:
      HELIOS_CHECK(width == 16);
      CopyValues<16>(from, run, place);
      break;
  }
  if (from.validity().AllValid()) return;
  for (size_t i = 0; i < run.count; ++i) {
    if (from.IsNull(run.first + i)) to->SetNull(at + i);
  }
}

Vector JoinColumn(std::span<const RowRun> runs, std::span<const Chunk* const> chunks, size_t column,
                  size_t row_count) {
  const Vector& first = runs[0].rows->column(column);
  Vector joined(first.type(), first.physical(), row_count);
  size_t at = 0;
  for (const RowRun& run : runs) {
    const Vector& from = run.rows->column(column);
    HELIOS_DCHECK(from.physical() == joined.physical());
    CopyRun(from, run, at, &joined);
    at += run.count;
  }
  if (joined.physical() == PhysicalType::kVarlen) {
    for (const Chunk* const chunk : chunks) joined.ReferenceHeaps(chunk->column(column));
  }
  return joined;
}

}  // namespace

Chunk JoinRuns(std::span<const RowRun> runs, size_t column_count) {
  size_t row_count = 0;
  std::vector<const Chunk*> chunks;  // Each once.
  for (const RowRun& run : runs) {
    row_count += run.count;
    if (std::ranges::find(chunks, run.rows) == chunks.end()) chunks.push_back(run.rows);
  }
  Chunk joined;
  joined.columns().reserve(column_count);
  for (size_t column = 0; column < column_count; ++column) {
    joined.AddColumn(JoinColumn(runs, chunks, column, row_count));
  }
  joined.SetRowCount(row_count);
  return joined;
}

}  // namespace helios::hidb
