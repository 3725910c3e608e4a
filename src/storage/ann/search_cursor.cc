#include "storage/ann/search_cursor.h"

#include <algorithm>

namespace helios::ann {

Status SearchCursor::Find(size_t wanted) {
  SearchOptions options = options_;
  options.k = wanted;
  options.ef = std::max(options_.ef, wanted);
  HELIOS_TRY(SearchResult found, index_.Search(query_, options));
  found.report.distance_count += report_.distance_count;
  found.report.filter_test_count += report_.filter_test_count;
  report_ = found.report;
  has_found_all_ = report_.complete && found.neighbors.size() < wanted;
  held_.clear();
  for (size_t at = found.neighbors.size(); at-- > 0;) {
    const Neighbor& neighbor = found.neighbors[at];
    const bool comes_late =
        order_ == CursorOrder::kStrict && !given_.empty() && neighbor.distance < last_distance_;
    if (!given_.contains(neighbor.ordinal) && !comes_late) held_.push_back(neighbor);
  }
  return Status::Ok();
}

std::vector<Neighbor> SearchCursor::TakeHeld(size_t count) {
  std::vector<Neighbor> taken;
  for (; taken.size() < count && !held_.empty(); held_.pop_back()) {
    if (index_.Contains(held_.back().ordinal)) taken.push_back(held_.back());
  }
  return taken;
}

Result<SearchResult> SearchCursor::Next(size_t count) {
  // More than there are cannot be found; a sum of more would overflow.
  count = std::min(count, size_t{UINT32_MAX});
  report_.distance_count = 0;
  report_.filter_test_count = 0;
  SearchResult batch{.neighbors = TakeHeld(count), .report = report_};
  size_t wanted = given_.empty() ? count : 2 * (given_.size() + count);
  for (; batch.neighbors.size() < count && !has_found_all_; wanted *= 2) {
    HELIOS_TRY(Find(wanted));
    batch = {.neighbors = TakeHeld(count), .report = report_};
    if (report_.complete) continue;
    held_.clear();
    return batch;
  }
  for (const Neighbor& neighbor : batch.neighbors) given_.insert(neighbor.ordinal);
  if (!batch.neighbors.empty()) last_distance_ = batch.neighbors.back().distance;
  return batch;
}

}  // namespace helios::ann
