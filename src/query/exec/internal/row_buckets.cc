#include "query/exec/internal/row_buckets.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "query/exec/internal/group_table.h"

namespace helios::exec {

namespace {

// More buckets leave too few rows of a chunk to each. Each part may need a file.
constexpr size_t kBucketCountMax = 32;
constexpr size_t kBucketPartCountMax = 256;
constexpr size_t kBucketPartBytesMin = size_t{1} << 20;

}  // namespace

RowBuckets::RowBuckets(QueryState& query, size_t worker_count, double expected_rows) {
  // The readers need memory too.
  size_t bytes = query.context.operator_memory_bytes;
  while (bytes > 0 && query.memory()->WouldExceed(std::min(bytes, SIZE_MAX / 8) * 4)) bytes /= 2;
  const double wanted =
      std::min<double>(2 * expected_rows / (query.context.parallel_rows_min + 1), kBucketCountMax);
  const size_t affordable =
      std::min(bytes / kBucketPartBytesMin, kBucketPartCountMax) / worker_count;
  bucket_count_ = std::max<size_t>(std::min(static_cast<size_t>(wanted), affordable), 1);
  parts_.resize(worker_count * bucket_count_);
  for (std::unique_ptr<Part>& part : parts_) {
    part =
        std::make_unique<Part>(Part{{query.memory(), query.context.spill, bytes / parts_.size()}});
  }
}

Status RowBuckets::Add(size_t worker, uint64_t place, const Chunk& rows,
                       std::span<const Vector* const> keys) {
  const size_t row_count = rows.row_count(), bucket_count = bucket_count_;
  uint64_t buckets[kVectorRowsMax];
  GroupTable::Hash(keys, row_count, buckets);
  size_t begins[kBucketCountMax + 2] = {};
  for (uint64_t& bucket : std::span(buckets, row_count)) {
    bucket = (bucket >> 32) * bucket_count >> 32;
    ++begins[bucket + 2];
  }
  std::partial_sum(begins, std::end(begins), begins);
  SelectionIndex order[kVectorRowsMax];
  for (size_t row = 0; row < row_count; ++row)
    order[begins[buckets[row] + 1]++] = static_cast<SelectionIndex>(row);
  for (size_t bucket = 0; bucket < bucket_count; ++bucket) {
    if (begins[bucket] == begins[bucket + 1]) continue;
    Part& part = *parts_[worker * bucket_count + bucket];
    if (part.stretches.empty() || part.stretches.back().place != place)
      part.stretches.push_back({place, 0});
    part.stretches.back().row_count += begins[bucket + 1] - begins[bucket];
    Chunk some = rows;
    some.Slice(std::make_shared<Selection>(order + begins[bucket], order + begins[bucket + 1]));
    HELIOS_TRY(part.rows.Append(some));
  }
  return Status::Ok();
}

Status RowBuckets::Drain(size_t bucket, const std::function<Status(const Chunk&)>& take) {
  while (true) {
    Part* first = nullptr;
    for (size_t i = bucket; i < parts_.size(); i += bucket_count_) {
      Part& part = *parts_[i];
      if (part.stretches.empty()) {
        part.rows.Clear();
      } else if (first == nullptr || part.stretches[0].place < first->stretches[0].place) {
        first = &part;
      }
    }
    if (first == nullptr) return Status::Ok();
    Chunk rows = std::exchange(first->rest, {});
    if (rows.row_count() == 0) HELIOS_TRY(first->rows.Read(&first->cursor, &rows));
    uint64_t& left = first->stretches[0].row_count;
    if (left < rows.row_count()) {
      first->rest = SliceRows(rows, left, rows.row_count() - left);
      rows.SetRowCount(left);
    }
    left -= rows.row_count();
    if (left == 0) first->stretches.pop_front();
    HELIOS_TRY(take(rows));
  }
}

uint64_t RowBuckets::spilled_bytes() const {
  uint64_t bytes = 0;
  for (const auto& part : parts_) bytes += part->rows.spilled_bytes();
  return bytes;
}

}  // namespace helios::exec
