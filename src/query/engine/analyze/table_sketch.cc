#include "query/engine/analyze/table_sketch.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <tuple>
#include <utility>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/compare.h"

namespace helios::compute {
namespace {

// PostgreSQL's at its default statistics target of 100: enough for bounds that are a tenth off at
// most (Chaudhuri and others, 1998).
constexpr size_t kSampleRowsMax = 30'000;
// Wider values are counted, but neither compared nor kept.
constexpr size_t kValueBytesMax = 1024;
// A value is common when it is so many times as frequent as the average one.
constexpr double kCommonRatio = 1.25;
// Short strings and numerics of a column that were hashed lately.
constexpr size_t kRecentCount = 256;
// Columns with more values than this fraction of their rows get more as the table grows.
constexpr double kGrowingFraction = 0.1;

double Correlate(const std::vector<uint64_t>& places_by_value) {
  const size_t count = places_by_value.size();
  if (count < 2) return 0;
  // The order by place, of numbers that have the order by value in their last bits.
  constexpr uint32_t kOrderBits = 16;
  static_assert(kSampleRowsMax < size_t{1} << kOrderBits);
  std::vector<uint64_t> by_place(count);
  for (size_t i = 0; i < count; ++i) by_place[i] = places_by_value[i] << kOrderBits | i;
  std::ranges::sort(by_place);
  for (uint64_t& order : by_place) order &= (uint64_t{1} << kOrderBits) - 1;
  // Both orders number the same rows from 0, so their sums are known.
  double products = 0;
  for (size_t place = 0; place < count; ++place) {
    products += static_cast<double>(place) * static_cast<double>(by_place[place]);
  }
  const auto n = static_cast<double>(count);
  const double sum = n * (n - 1) / 2;
  const double squares = n * (n - 1) * (2 * n - 1) / 6;
  return (n * products - sum * sum) / (n * squares - sum * sum);
}

}  // namespace

TableSketch::TableSketch(std::vector<KeyColumn> columns, uint64_t seed, uint64_t expected_rows)
    : random_(seed) {
  for (KeyColumn& column : columns) {
    Column& added = columns_.emplace_back();
    added.has_order = IsKeyType(column.type.oid, column.physical);
    added.key = std::move(column);
  }
  // A sample of all rows would be thinned out row by row. This one is full in the middle of the
  // table, so that it is large enough where there are half as many rows as expected.
  constexpr double kSurplus = 2;
  if (expected_rows == 0) return;
  threshold_ = std::min(1.0, kSurplus * kSampleRowsMax / static_cast<double>(expected_rows));
  DrawNext();
}

void TableSketch::Add(const Chunk& rows) {
  HELIOS_CHECK(rows.column_count() == columns_.size());
  for (size_t index = 0; index < columns_.size(); ++index) {
    const Vector& values = rows.column(index);
    Column& column = columns_[index];
    if (!values.validity().AllValid()) {
      for (size_t row = 0; row < rows.row_count(); ++row) column.null_count += values.IsNull(row);
    }
    if (column.has_order) AddValues(values, rows.row_count(), &column);
  }
  picks_.clear();
  for (size_t row = 0; row < rows.row_count(); ++row, ++row_count_) {
    if (row_count_ != next_place_) continue;
    size_t slot = places_.size();
    if (slot < kSampleRowsMax) {
      places_.push_back(row_count_);
    } else {
      slot = random_.Below(kSampleRowsMax);
      places_[slot] = row_count_;
    }
    picks_.push_back({row, slot});
    if (places_.size() == kSampleRowsMax) Lower();
    ++next_place_;
    DrawNext();
  }
  if (!picks_.empty()) Keep(rows);
}

// Of values that come again and again only the first is hashed, as far as that is easy to tell.
void TableSketch::AddValues(const Vector& values, size_t row_count, Column* column) {
  const std::shared_ptr<const void> dictionary = values.dictionary();
  if (dictionary != nullptr) {
    if (dictionary == column->dictionary) return;
    column->dictionary = dictionary;
    // Each entry stands for some row, of this chunk or of a later one.
    const Vector entries = values.Entries();
    std::vector<uint64_t> hashes(values.entry_count());
    HashVector(entries, hashes.size(), hashes.data(), /*combine=*/false);
    for (size_t entry = 0; entry < hashes.size(); ++entry) {
      if (!entries.IsNull(entry)) column->distinct.Add(hashes[entry]);
    }
    return;
  }
  if (values.is_constant()) row_count = std::min<size_t>(row_count, 1);
  if (values.physical() != PhysicalType::kVarlen) {
    uint64_t hashes[kVectorRowsMax];
    HashVector(values, row_count, hashes, /*combine=*/false);
    for (size_t row = 0; row < row_count; ++row) {
      if (!values.IsNull(row)) column->distinct.Add(hashes[row]);
    }
    return;
  }
  const HashFunction hash = HashFunctionOf(values.type().oid, values.physical());
  column->recent.resize(kRecentCount);
  for (size_t row = 0; row < row_count; ++row) {
    if (values.IsNull(row)) continue;
    const StringRef& value = values.At<StringRef>(row);
    if (value.is_inline()) {
      uint64_t words[2];
      static_assert(sizeof(words) == sizeof(value));
      std::memcpy(words, &value, sizeof(words));
      StringRef& recent = column->recent[HashInt(words[0] ^ words[1]) % kRecentCount];
      if (recent == value && value.size() > 0) continue;
      recent = value;
    }
    column->distinct.Add(hash(&value));
  }
}

// Column by column: the samples of all together do not fit into the processor's caches.
void TableSketch::Keep(const Chunk& rows) {
  for (size_t index = 0; index < columns_.size(); ++index) {
    Column& column = columns_[index];
    if (!column.has_order) continue;
    const Vector& values = rows.column(index);
    if (column.sample.empty()) column.sample.reserve(kSampleRowsMax);
    column.sample.resize(places_.size());
    column.is_wide.resize(places_.size());
    for (const auto& [row, slot] : picks_) {
      const bool is_kept = !values.IsNull(row) && (values.physical() != PhysicalType::kVarlen ||
                                                   values.View(row).size() <= kValueBytesMax);
      column.sample[slot] = is_kept ? Value::FromVector(values, row) : Value();
      column.is_wide[slot] = !is_kept && !values.IsNull(row);
    }
  }
}

// The sample is full: from now on, each row that comes in takes the place of another.
void TableSketch::Lower() {
  threshold_ *= std::exp(std::log(1 - random_.NextDouble()) / static_cast<double>(kSampleRowsMax));
}

// How many rows pass before one is taken follows from one number, so that most cost nothing.
void TableSketch::DrawNext() {
  if (threshold_ >= 1) return;
  next_place_ +=
      static_cast<uint64_t>(std::log(1 - random_.NextDouble()) / std::log1p(-threshold_));
}

std::vector<TableSketch::Item> TableSketch::SortedSample(const Column& column) const {
  std::vector<Item> items;
  // What is moved around while sorting. Most comparisons end at the first bytes of the keys.
  struct Entry {
    uint64_t head;
    size_t item;
  };
  std::vector<Entry> entries;
  items.reserve(column.sample.size());
  entries.reserve(column.sample.size());
  for (size_t slot = 0; slot < column.sample.size(); ++slot) {
    const Value& value = column.sample[slot];
    if (value.is_null()) continue;
    Item item{.place = places_[slot]};
    // A value that cannot be a key after all, as json in an array, tells nothing.
    if (!AppendKey(column.key, value, &item.key).ok()) continue;
    // Behind the tag, which all have.
    char head[sizeof(uint64_t)] = {};
    std::copy_n(item.key.data() + 1, std::min(item.key.size() - 1, sizeof(head)), head);
    entries.push_back({LoadBigEndian<uint64_t>(head), items.size()});
    items.push_back(std::move(item));
  }
  std::ranges::sort(entries, [&items](const Entry& left, const Entry& right) {
    if (left.head != right.head) return left.head < right.head;
    const Item& a = items[left.item];
    const Item& b = items[right.item];
    return std::tie(a.key, a.place) < std::tie(b.key, b.place);
  });
  std::vector<Item> sorted;
  sorted.reserve(items.size());
  for (const Entry& entry : entries) sorted.push_back(std::move(items[entry.item]));
  return sorted;
}

double TableSketch::CountDistinct(const Column& column, size_t item_count, size_t run_count) const {
  const auto filled = static_cast<double>(row_count_ - column.null_count);
  const auto rows = static_cast<double>(row_count_);
  // A sample of all rows leaves nothing to estimate.
  const double count = item_count == row_count_ - column.null_count
                           ? static_cast<double>(run_count)
                           : std::min(column.distinct.Estimate(), filled);
  const bool is_unique = run_count == item_count && count > 0.9 * filled;
  if (is_unique) return -filled / rows;
  return count > kGrowingFraction * rows ? -count / rows : count;
}

double TableSketch::AverageWidth(const Column& column) {
  double bytes = 0;
  double count = 0;
  for (const Value& value : column.sample) {
    if (value.is_null()) continue;
    ++count;
    bytes += static_cast<double>(value.physical() == PhysicalType::kVarlen
                                     ? value.bytes().size()
                                     : PhysicalWidth(value.physical()));
  }
  return bytes / std::max(count, 1.0);
}

// Largest first.
std::vector<TableSketch::Run> TableSketch::FindCommon(const std::vector<Run>& runs, bool has_all,
                                                      double average_count, size_t target) {
  // When all rows are in the sample, what is there twice is common; else chance plays a part, but
  // not with few values that are each met again and again.
  const bool is_certain =
      has_all || (runs.size() <= target &&
                  std::ranges::all_of(runs, [](const Run& run) { return run.count > 1; }));
  std::vector<Run> common;
  for (const Run& run : runs) {
    const auto count = static_cast<double>(run.count);
    if (run.count > 1 && (is_certain || count > average_count * kCommonRatio)) {
      common.push_back(run);
    }
  }
  std::ranges::stable_sort(common, std::greater(), &Run::count);
  if (common.size() > target) common.resize(target);
  return common;
}

// Over what is not common.
std::vector<std::string> TableSketch::FindBounds(const std::vector<Item>& items,
                                                 const std::vector<Run>& common, size_t count) {
  std::vector<bool> is_common(items.size(), false);
  for (const Run& run : common) {
    std::fill_n(is_common.begin() + static_cast<ptrdiff_t>(run.begin), run.count, true);
  }
  std::vector<size_t> others;
  for (size_t i = 0; i < items.size(); ++i) {
    if (!is_common[i]) others.push_back(i);
  }
  std::vector<std::string> bounds;
  if (count < 2) return bounds;
  for (size_t bound = 0; bound < count; ++bound) {
    bounds.push_back(items[others[bound * (others.size() - 1) / (count - 1)]].key);
  }
  return bounds;
}

std::vector<std::optional<std::string>> TableSketch::SampledKeys(size_t index) const {
  const Column& column = columns_[index];
  std::vector<std::optional<std::string>> keys(places_.size());
  for (size_t slot = 0; slot < column.sample.size(); ++slot) {
    if (column.is_wide[slot]) continue;
    std::string key;
    const Value& value = column.sample[slot];
    if (value.is_null() || AppendKey(column.key, value, &key).ok()) keys[slot] = std::move(key);
  }
  return keys;
}

catalog::ColumnStatistics TableSketch::Summarize(size_t index, size_t target) const {
  const Column& column = columns_[index];
  const uint64_t filled_count = row_count_ - column.null_count;
  catalog::ColumnStatistics result;
  if (row_count_ == 0) return result;
  const auto row_count = static_cast<double>(row_count_);
  result.null_fraction = static_cast<double>(column.null_count) / row_count;
  const std::vector<Item> items = SortedSample(column);
  if (items.empty()) return result;
  result.width_bytes = AverageWidth(column);

  std::vector<Run> runs;
  std::vector<uint64_t> places;
  for (size_t i = 0; i < items.size(); ++i) {
    if (i == 0 || items[i].key != items[i - 1].key) runs.push_back({.begin = i});
    ++runs.back().count;
    places.push_back(items[i].place);
  }
  result.correlation = Correlate(places);
  result.distinct = CountDistinct(column, items.size(), runs.size());

  const double distinct = result.distinct < 0 ? -result.distinct * row_count : result.distinct;
  const double average_count = static_cast<double>(items.size()) / std::max(distinct, 1.0);
  const std::vector<Run> common =
      FindCommon(runs, items.size() == filled_count, average_count, target);
  for (const Run& run : common) {
    result.common_values.push_back(items[run.begin].key);
    result.common_fractions.push_back(static_cast<double>(run.count) /
                                      static_cast<double>(places_.size()));
  }
  result.bounds = FindBounds(items, common, std::min(target + 1, runs.size() - common.size()));
  return result;
}

}  // namespace helios::compute
