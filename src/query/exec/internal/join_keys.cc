#include "query/exec/internal/join_keys.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <tuple>

#include "common/types/compare.h"
#include "common/types/numeric/scaled.h"
#include "query/exec/internal/scan.h"

namespace helios::exec {
namespace {

// Rows of a build side may repeat their keys. Past so many for each key that would be worth a
// look-up, they are not even counted.
constexpr uint64_t kRepeatsMax = 16;

// Rows that are looked at before it is decided whether to go on, and the part that must go.
constexpr uint64_t kTrialRows = 4 * kVectorRowsMax;
constexpr uint64_t kDroppedPartMin = 4;  // One row in so many.
constexpr uint64_t kPausedRows = 16 * kTrialRows;

// For some of a join's keys the filter hashes those of the build side again, if it has no more
// rows.
constexpr uint64_t kSomeKeysRowsMax = 1 << 18;

// Numbers of the build side are kept as bits where these take no more than its slots do, or little.
// Never more than 32 MB: no memory limit counts them.
constexpr uint64_t kNumberBitsMin = uint64_t{1} << 23;
constexpr uint64_t kNumberBitsMax = uint64_t{1} << 28;
constexpr uint64_t kNumberBitsOfRow = 64;

// Bounds are looked for among so many keys: more would mostly spread over all that the scan has.
constexpr size_t kBoundedRowsMax = 4096;

// One key of several gets a filter of its own where the scan has so many times the table's rows.
constexpr double kScannedRowsOfKeyMin = 16;

std::vector<Vector> GatherKeys(const JoinTable& table, std::span<const uint32_t> keys,
                               std::span<char* const> rows) {
  std::vector<Vector> values;
  for (const uint32_t key : keys) values.push_back(table.Gather(key, rows));
  return values;
}

// Calls `visit` with the hash of the keys `keys` of each row, as HashVector has it, until that
// returns false.
template <typename Visit>
void ForEachHash(const JoinTable& table, std::span<const uint32_t> keys, const Visit& visit) {
  bool goes_on = true;
  table.ForEachBatch([&](std::span<char* const> rows) {
    if (!goes_on) return;
    uint64_t hashes[kVectorRowsMax];
    const std::vector<Vector> values = GatherKeys(table, keys, rows);
    for (size_t i = 0; i < values.size(); ++i) HashVector(values[i], rows.size(), hashes, i > 0);
    for (size_t row = 0; row < rows.size() && goes_on; ++row) goes_on = visit(hashes[row]);
  });
}

// The numbers that the table's rows have in a key; null: they are none, or lie too far apart.
std::unique_ptr<const NumberBits> NumbersOf(const JoinTable& table, uint32_t key) {
  NumberBits::Bounds bounds;
  table.ForEachBatch(
      [&](std::span<char* const> rows) { bounds.Include(table.Gather(key, rows), rows.size()); });
  const uint64_t span_max =
      std::clamp(table.row_count() * kNumberBitsOfRow, kNumberBitsMin, kNumberBitsMax);
  if (bounds.are_empty() || bounds.span() > span_max) return nullptr;
  auto bits = std::make_unique<NumberBits>(table.layout().columns[key].physical, bounds);
  table.ForEachBatch(
      [&](std::span<char* const> rows) { bits->Add(table.Gather(key, rows), rows.size()); });
  bits->Finish();
  return bits;
}

}  // namespace

JoinKeyFilter::JoinKeyFilter(QueryState& query, const plan::ScanNode& scan,
                             const plan::ScanNode::JoinKeys& keys, std::shared_ptr<JoinBuild> build,
                             std::optional<size_t> only)
    : query_(query),
      scan_(scan),
      keys_(keys),
      build_(std::move(build)),
      has_one_of_several_(only.has_value()) {
  const std::span all(keys.columns);
  for (const auto& [key, column] : only.has_value() ? all.subspan(*only, 1) : all) {
    key_numbers_.push_back(key);
    columns_.push_back(column);
  }
}

// Whether the table's rows have more different values in the columns `looked_up` than are worth a
// look-up each. False may be wrong by a few.
bool JoinKeyFilter::HasMoreKeys(const JoinTable& table, std::span<const uint32_t> looked_up) const {
  const uint64_t count_max = keys_.lookup_keys_max;
  if (table.row_count() <= count_max) return false;
  HashBits known(count_max);
  ForEachHash(table, looked_up, [&](uint64_t hash) {
    known.Add(hash);
    return known.count() <= count_max;
  });
  return known.count() > count_max;
}

Result<bool> JoinKeyFilter::FindRanges(std::vector<hidb::KeyRange>* ranges) const {
  const JoinTable* table = build_->table.get();
  if (keys_.lookup.empty() || table == nullptr || has_one_of_several_ ||
      table->row_count() > keys_.lookup_keys_max * kRepeatsMax ||
      query_.memory()->WouldExceed(table->row_count() * kRangeBytes)) {
    return false;
  }
  const std::vector<KeyColumn> columns =
      keys_.index != nullptr ? KeyColumnsOf(*keys_.index) : KeyColumnsOf(*scan_.layout);
  // What the scan's own bounds fix stands in front of the join's keys.
  std::string prefix;
  size_t own_part_count = 0;
  for (; keys_.lookup[own_part_count] == plan::ScanNode::JoinKeys::kOwnBound; ++own_part_count) {
    const expr::Expr& equal = *scan_.bounds[0].equal[own_part_count];
    HELIOS_TRY(const Value value, expr::EvaluateConstant(equal, query_.eval));
    if (value.is_null()) {
      ranges->clear();
      return true;
    }
    HELIOS_TRY(AppendKey(columns[own_part_count], value, &prefix));
  }
  const std::span<const uint32_t> looked_up = std::span(keys_.lookup).subspan(own_part_count);
  if (HasMoreKeys(*table, looked_up)) return false;
  std::vector<std::string> found;
  const auto add_keys = [&](std::span<char* const> rows) -> Status {
    const std::vector<Vector> values = GatherKeys(*table, looked_up, rows);
    for (size_t row = 0; row < rows.size(); ++row) {
      // NULL equals nothing.
      if (std::ranges::any_of(values, [&](const Vector& v) { return v.IsNull(row); })) continue;
      std::string& key = found.emplace_back(prefix);
      for (size_t i = 0; i < values.size(); ++i) {
        HELIOS_TRY(AppendKey(columns[own_part_count + i], values[i], row, &key));
      }
    }
    return Status::Ok();
  };
  Status status;
  table->ForEachBatch([&](std::span<char* const> rows) {
    if (status.ok()) status = add_keys(rows);
  });
  HELIOS_TRY(std::move(status));
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  if (found.size() > keys_.lookup_keys_max) return false;
  ranges->clear();
  ranges->reserve(found.size());
  for (std::string& key : found) {
    std::string end = KeyPrefixEnd(key);
    ranges->push_back({std::move(key), std::move(end)});
  }
  return true;
}

void JoinKeyFilter::Start() {
  table_ = keys_.drops_rows ? build_->table.get() : nullptr;
  some_keys_ = nullptr;
  numbers_ = table_ != nullptr ? table_->numbers() : nullptr;
  bounds_.reset();
  summary_.reset();
  seen_rows_ = passed_rows_ = paused_rows_ = 0;
  if (table_ != nullptr && columns_.size() < table_->key_count()) {
    const auto row_count = static_cast<double>(table_->row_count());
    if (row_count * kScannedRowsOfKeyMin < ScannedRows(query_, scan_)) numbers_ = FindNumbers();
    if (numbers_ == nullptr && (has_one_of_several_ || table_->row_count() > kSomeKeysRowsMax)) {
      table_ = nullptr;
    } else if (numbers_ == nullptr) {
      some_keys_ = &FindSomeKeys();
    }
  }
  has_asked_numbers_ = numbers_ != nullptr;
}

// The copies of a scan, and the scans of a table's partitions, open one after the other: the first
// one hashes the keys for all.
const HashBits& JoinKeyFilter::FindSomeKeys() const {
  const auto [known, is_new] = build_->some_keys.try_emplace(key_numbers_, table_->row_count());
  HashBits& hashes = known->second;
  if (is_new) {
    ForEachHash(*table_, key_numbers_, [&hashes](uint64_t hash) {
      hashes.Add(hash);
      return true;
    });
  }
  return hashes;
}

uint64_t JoinKeyFilter::build_row_count() const {
  return build_->table == nullptr ? 0 : build_->table->row_count();
}

std::span<const uint32_t> JoinKeyFilter::columns() const {
  if (table_ == nullptr) return {};
  return columns_;
}

const NumberBits* JoinKeyFilter::FindNumbers() const {
  if (columns_.size() != 1 || !NumberBits::CanHold(scan_.types[columns_[0]].oid) ||
      static_cast<double>(table_->row_count()) > ScannedRows(query_, scan_)) {
    return nullptr;
  }
  const sys::MutexLock lock(build_->numbers_mutex);
  const auto [known, is_new] = build_->numbers.try_emplace(key_numbers_[0]);
  if (is_new) known->second = NumbersOf(*table_, key_numbers_[0]);
  return known->second.get();
}

// A row that only seems to match is dropped by the join.
size_t JoinKeyFilter::SelectByHash(std::span<const Vector> values, size_t row_count,
                                   SelectionIndex* out) const {
  uint64_t hashes[kVectorRowsMax];
  for (size_t i = 0; i < values.size(); ++i) {
    Vector key = values[i];
    EncodeNumbers(row_count, &key);  // The join has hashed them so.
    HashVector(key, row_count, hashes, i > 0);
  }
  size_t count = 0;
  if (some_keys_ != nullptr) {
    for (size_t row = 0; row < row_count; ++row) {
      out[count] = static_cast<SelectionIndex>(row);
      count += some_keys_->MayHave(hashes[row]) ? 1 : 0;
    }
    return count;
  }
  for (size_t row = 0; row < row_count; ++row) table_->Prefetch(hashes[row]);
  for (size_t row = 0; row < row_count; ++row) {
    out[count] = static_cast<SelectionIndex>(row);
    count += table_->Find(hashes[row]) != nullptr ? 1 : 0;
  }
  return count;
}

void JoinKeyFilter::Select(std::span<const Vector> values, size_t row_count, Selection* out) {
  out->resize(row_count);
  if (paused_rows_ > 0) {
    paused_rows_ -= std::min<uint64_t>(paused_rows_, row_count);
    std::iota(out->begin(), out->end(), SelectionIndex{0});
    return;
  }
  const size_t count = numbers_ != nullptr ? numbers_->Select(values[0], row_count, out->data())
                                           : SelectByHash(values, row_count, out->data());
  out->resize(count);
  seen_rows_ += row_count;
  passed_rows_ += count;
  if (seen_rows_ < kTrialRows) return;
  if ((seen_rows_ - passed_rows_) * kDroppedPartMin < seen_rows_) {
    paused_rows_ = kPausedRows;
  } else if (!has_asked_numbers_) {
    has_asked_numbers_ = true;
    numbers_ = FindNumbers();
  }
  seen_rows_ = passed_rows_ = 0;
}

std::pair<Value, Value> JoinKeyFilter::FindBounds() const {
  std::pair<Value, Value> bounds;
  if (table_ == nullptr || columns_.size() != 1 || table_->row_count() > kBoundedRowsMax) {
    return bounds;
  }
  table_->ForEachBatch([&](std::span<char* const> rows) {
    const Vector keys = table_->Gather(key_numbers_[0], rows);
    if (CompareFunctionOf(keys) == nullptr) return;
    std::optional<size_t> least;
    std::optional<size_t> greatest;
    for (size_t row = 0; row < rows.size(); ++row) {
      if (keys.IsNull(row)) continue;
      if (!least || CompareRows(keys, row, keys, *least) < 0) least = row;
      if (!greatest || CompareRows(keys, row, keys, *greatest) > 0) greatest = row;
    }
    if (!least) return;
    const auto is_new = [&](const Value& known, size_t row, int sign) {
      return known.is_null() || sign * CompareRows(keys, row, known.ToConstant(), 0) > 0;
    };
    if (is_new(bounds.first, *least, -1)) bounds.first = Value::FromVector(keys, *least);
    if (is_new(bounds.second, *greatest, 1)) bounds.second = Value::FromVector(keys, *greatest);
  });
  return bounds;
}

bool JoinKeyFilter::MaySelect(const Value& least, const Value& greatest, bool) {
  if (numbers_ != nullptr && !least.is_null() && !greatest.is_null() &&
      least.physical() == numbers_->physical()) {
    NumberBits::Bounds zone;
    zone.Include(least.ToConstant(), 1);
    zone.Include(greatest.ToConstant(), 1);
    return numbers_->HasAny(zone);
  }
  if (!bounds_.has_value()) bounds_ = FindBounds();
  return hidb::RangesMeet(bounds_->first, bounds_->second, least, greatest);
}

hidb::RowFilterSummary JoinKeyFilter::Summarize() const {
  if (table_ == nullptr || has_one_of_several_) return {};
  if (summary_.has_value()) return *summary_;
  hidb::KeySummary& summary = summary_.emplace();
  summary.columns = columns_;
  std::tie(summary.least, summary.greatest) = FindBounds();
  std::vector<uint64_t> hashes;
  hashes.reserve(table_->row_count());
  ForEachHash(*table_, key_numbers_, [&](uint64_t hash) {
    hashes.push_back(hash);
    return true;
  });
  hidb::AddHashes(std::move(hashes), &summary);
  return summary;
}

}  // namespace helios::exec
