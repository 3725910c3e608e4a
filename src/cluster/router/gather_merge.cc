// The heads of all sources lie in the order of the merge. The first one's source gives all rows
// that come before the second head, in one run. Where sources take turns, a run ends after one
// comparison. Where they do not, steps that double find its end. Only then are the rows copied:
// column by column, since the kind of a column is looked at once for each run.
#include "cluster/router/gather_merge.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::router {
namespace {

uint64_t PrefixOf(std::string_view key) {
  if (key.size() >= sizeof(uint64_t)) [[likely]]
    return LoadBigEndian<uint64_t>(key.data());
  char bytes[sizeof(uint64_t)] = {};
  std::memcpy(bytes, key.data(), key.size());
  return LoadBigEndian<uint64_t>(bytes);
}

}  // namespace

RowMerger::RowMerger(const Options& options) : options_(options), sources_(options.source_count) {
  for (size_t source = options.source_count; source > 0; --source) missing_.push_back(source - 1);
}

std::optional<size_t> RowMerger::missing() const {
  return missing_.empty() ? std::nullopt : std::optional(missing_.back());
}

RowMerger::Head RowMerger::HeadOf(size_t source, size_t row) const {
  const std::string_view key = sources_[source].input->rows.column(options_.key_column).View(row);
  return {PrefixOf(key), key, source};
}

bool RowMerger::IsBefore(const Head& left, const Head& right) const {
  if (left.prefix != right.prefix) return (left.prefix < right.prefix) != options_.reverse;
  const int order = left.key.compare(right.key);
  if (order != 0) return (order < 0) != options_.reverse;
  return left.source < right.source;
}

void RowMerger::Insert(const Head& head) {
  const auto after =
      std::ranges::find_if(heads_, [&](const Head& other) { return IsBefore(head, other); });
  heads_.insert(after, head);
}

void RowMerger::Add(size_t source, HeldRows rows) {
  HELIOS_CHECK(!missing_.empty() && missing_.back() == source);
  missing_.pop_back();
  if (rows.rows.row_count() == 0) return;
  sources_[source] = {std::make_unique<HeldRows>(std::move(rows)), 0};
  Insert(HeadOf(source, 0));
}

size_t RowMerger::CountRun(size_t count_max) const {
  if (heads_.size() == 1) return count_max;
  const size_t source = heads_[0].source;
  const size_t next = sources_[source].next;
  const auto is_before = [&](size_t i) { return IsBefore(HeadOf(source, next + i), heads_[1]); };
  size_t known = 1;  // So many rows surely come before it.
  size_t end = count_max;
  for (size_t step = 1; known < end; step *= 2) {
    const size_t probe = std::min(known + step, end) - 1;
    if (is_before(probe)) {
      known = probe + 1;
    } else {
      end = probe;
      break;
    }
  }
  while (known < end) {
    const size_t middle = (known + end) / 2;
    if (is_before(middle)) {
      known = middle + 1;
    } else {
      end = middle;
    }
  }
  return known;
}

void RowMerger::Merge(size_t row_count_max) {
  HELIOS_CHECK(missing_.empty() && row_count_max <= kVectorRowsMax);
  while (row_count_ < row_count_max && !heads_.empty()) {
    const size_t number = heads_[0].source;
    Source& source = sources_[number];
    const size_t left = source.input->rows.row_count() - source.next;
    const size_t count = CountRun(std::min(left, row_count_max - row_count_));
    runs_.push_back({&source.input->rows, source.next, count});
    row_count_ += count;
    source.next += count;
    heads_.erase(heads_.begin());
    if (count == left) {
      finished_.push_back(std::move(source.input));
      missing_.push_back(number);
      return;
    }
    Insert(HeadOf(number, source.next));
  }
}

Chunk RowMerger::Take(size_t column_count) {
  Chunk taken;
  const bool is_whole_input =
      runs_.size() == 1 && !finished_.empty() && runs_[0].count == finished_[0]->rows.row_count();
  if (is_whole_input) {
    taken = std::move(finished_[0]->rows);
    taken.columns().resize(column_count);
  } else if (row_count_ > 0) {
    taken = hidb::JoinRuns(runs_, column_count);
  }
  runs_.clear();
  finished_.clear();
  row_count_ = 0;
  return taken;
}

}  // namespace helios::router
