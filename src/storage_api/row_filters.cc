#include "storage_api/row_filters.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

#include "common/types/numeric/scaled.h"

namespace helios::hidb {
namespace {

// So many keys travel as a list of hashes.
constexpr size_t kListedHashesMax = 1024;
constexpr size_t kSortedHashesMax = 16 * kListedHashesMax;
// Of a Bloom filter: a key has this many bits of one word. With 12 bits for each key in all, about
// one in fifty other keys seems to be there.
constexpr int kBloomBits = 4;
constexpr size_t kBloomBitsForKey = 12;

// Rows that are looked at before it is decided whether to go on, and the part that must go.
constexpr uint64_t kTrialRows = 4 * kVectorRowsMax;
constexpr uint64_t kDroppedPartMin = 4;  // One row in so many.

size_t WordOf(uint64_t hash, size_t word_count) {
  return static_cast<size_t>((hash >> 32) * word_count >> 32);
}
uint64_t BitsOf(uint64_t hash) {
  uint64_t bits = 0;
  for (int i = 0; i < kBloomBits; ++i) bits |= uint64_t{1} << (hash >> (6 * i) & 63);
  return bits;
}

// How one bound compares with another; nothing if that cannot be said.
std::optional<int> CompareBounds(const Value& left, const Value& right) {
  if (left.is_null() || right.is_null() || left.physical() != right.physical()) return {};
  const Vector a = left.ToConstant();
  Vector b = right.ToConstant();
  b.SetType(a.type());
  if (CompareFunctionOf(a) == nullptr) return {};
  return CompareRows(a, 0, b, 0);
}

// Whether values of the type compare as the signed integers that they lie as.
bool IsSignedInteger(Oid type) {
  return IsIntegerType(type) || type == type_oid::kDate || type == type_oid::kTimestamp ||
         type == type_oid::kTimestamptz;
}

// The rows whose values do not come behind `last`.
template <typename T>
void KeepUpTo(const T* values, size_t row_count, T last, bool descending, Selection* out) {
  out->resize(row_count);
  size_t count = 0;
  for (size_t row = 0; row < row_count; ++row) {
    (*out)[count] = static_cast<SelectionIndex>(row);
    count += (descending ? values[row] >= last : values[row] <= last) ? 1 : 0;
  }
  out->resize(count);
}

// The filter's columns, as far as rows are left.
std::vector<Vector> ValuesOf(const RowFilter& filter, const Chunk& rows) {
  std::vector<Vector> values;
  for (const uint32_t column : filter.columns()) values.push_back(rows.column(column));
  return values;
}

}  // namespace

void DropRows(const PartialWork& work, Chunk* rows) {
  for (RowFilter* const filter : work.row_filters) {
    const size_t row_count = rows->row_count();
    if (row_count == 0) return;
    if (filter->columns().empty()) continue;
    auto selection = std::make_shared<Selection>();
    filter->Select(ValuesOf(*filter, *rows), row_count, selection.get());
    filter->AddDropped(row_count - selection->size());
    if (selection->empty()) {
      *rows = Chunk();
    } else if (selection->size() < row_count) {
      rows->Slice(std::move(selection));
    }
  }
}

bool RangesMeet(const Value& least, const Value& greatest, const Value& other_least,
                const Value& other_greatest) {
  return CompareBounds(greatest, other_least).value_or(0) >= 0 &&
         CompareBounds(least, other_greatest).value_or(0) <= 0;
}

void AddHashes(std::vector<uint64_t> hashes, KeySummary* summary) {
  // Repeated keys among many only make the filter larger than it need be.
  if (hashes.size() <= kSortedHashesMax) {
    std::ranges::sort(hashes);
    hashes.erase(std::unique(hashes.begin(), hashes.end()), hashes.end());
  }
  if (hashes.size() <= kListedHashesMax) {
    summary->hashes = std::move(hashes);
    return;
  }
  summary->bloom.assign(hashes.size() * kBloomBitsForKey / 64 + 1, 0);
  for (const uint64_t hash : hashes) {
    summary->bloom[WordOf(hash, summary->bloom.size())] |= BitsOf(hash);
  }
}

std::span<const uint32_t> KeyFilter::columns() const {
  const uint64_t dropped_count = seen_count_ - passed_count_;
  if (seen_count_ >= kTrialRows && dropped_count * kDroppedPartMin < seen_count_) return {};
  return summary_.columns;
}

bool KeyFilter::Has(uint64_t hash) const {
  if (summary_.bloom.empty()) return std::ranges::binary_search(summary_.hashes, hash);
  const uint64_t bits = BitsOf(hash);
  return (summary_.bloom[WordOf(hash, summary_.bloom.size())] & bits) == bits;
}

bool KeyFilter::MaySelect(const Value& least, const Value& greatest, bool) {
  return summary_.columns.size() != 1 ||
         RangesMeet(summary_.least, summary_.greatest, least, greatest);
}

void KeyFilter::Select(std::span<const Vector> values, size_t row_count, Selection* out) {
  uint64_t hashes[kVectorRowsMax];
  for (size_t i = 0; i < values.size(); ++i) {
    Vector key = values[i];
    EncodeNumbers(row_count, &key);  // The other side has hashed them so.
    HashVector(key, row_count, hashes, i > 0);
  }
  out->resize(row_count);
  SelectionIndex* const rows = out->data();
  size_t count = 0;
  for (size_t row = 0; row < row_count; ++row) {
    rows[count] = static_cast<SelectionIndex>(row);
    count += Has(hashes[row]) ? 1 : 0;
  }
  out->resize(count);
  for (const Vector& value : values) {
    if (value.validity().AllValid()) continue;
    std::erase_if(*out, [&value](SelectionIndex row) { return value.IsNull(row); });
  }
  seen_count_ += row_count;
  passed_count_ += out->size();
}

void FirstRowsFilter::Start(uint64_t row_count) {
  row_count_ = row_count <= kRowCountMax ? row_count : 0;
  compare_ = nullptr;
  keys_ = Vector();
  key_count_ = 0;
  has_last_ = false;
}

std::span<const uint32_t> FirstRowsFilter::columns() const {
  if (row_count_ == 0) return {};
  return {&column_, 1};
}

RowFilterSummary FirstRowsFilter::Summarize() const {
  if (row_count_ == 0) return {};
  return FirstRows{column_, order_, row_count_};
}

int FirstRowsFilter::Compare(const Vector& left, size_t left_row, const Vector& right,
                             size_t right_row) const {
  const bool left_null = left.IsNull(left_row);
  const bool right_null = right.IsNull(right_row);
  if (left_null || right_null) {
    if (left_null && right_null) return 0;
    return left_null == order_.nulls_first ? -1 : 1;
  }
  const size_t width = PhysicalWidth(left.physical());
  const int order = compare_(left.RawData() + left.Position(left_row) * width,
                             right.RawData() + right.Position(right_row) * width);
  return order_.descending ? -order : order;
}

// Plain integers need no call for each row.
bool FirstRowsFilter::DropPlain(const Vector& keys, size_t row_count, Selection* left) const {
  const bool is_plain = has_last_ && !last_.IsNull(0) && keys.kind() == VectorKind::kFlat &&
                        keys.validity().AllValid() && IsSignedInteger(keys.type().oid);
  if (!is_plain) return false;
  if (keys.physical() == PhysicalType::kInt32) {
    KeepUpTo(keys.Data<int32_t>(), row_count, last_.At<int32_t>(0), order_.descending, left);
    return true;
  }
  if (keys.physical() == PhysicalType::kInt64) {
    KeepUpTo(keys.Data<int64_t>(), row_count, last_.At<int64_t>(0), order_.descending, left);
    return true;
  }
  return false;
}

void FirstRowsFilter::Select(std::span<const Vector> values, size_t row_count, Selection* out) {
  Vector keys = values[0];
  EncodeNumbers(row_count, &keys);
  if (compare_ == nullptr) {
    compare_ = CompareFunctionOf(keys);
    if (compare_ == nullptr) row_count_ = 0;  // The sort says what is wrong.
    key_count_max_ = 2 * row_count_ + kVectorRowsMax;
    keys_ = Vector(keys.type(), keys.physical(), key_count_max_);
  }
  Selection left;
  const bool is_narrowed = DropPlain(keys, row_count, &left);
  const size_t left_count = is_narrowed ? left.size() : row_count;
  out->clear();
  for (size_t i = 0; i < left_count; ++i) {
    const size_t row = is_narrowed ? left[i] : i;
    const int order = has_last_ ? Compare(keys, row, last_, 0) : -1;
    if (order > 0) continue;
    out->push_back(static_cast<SelectionIndex>(row));
    if (order < 0 && row_count_ > 0) keys_.CopyFrom(key_count_++, keys, row);
    if (key_count_ == key_count_max_ && row_count_ > 0) Cut();
  }
  if (key_count_ >= 2 * row_count_ && row_count_ > 0) Cut();
}

bool FirstRowsFilter::MaySelect(const Value& least, const Value& greatest, bool has_nulls) {
  if (!has_last_ || (has_nulls && order_.nulls_first)) return true;
  const Value last = Value::FromVector(last_, 0);
  if (last.is_null()) return true;
  const Value& first = order_.descending ? greatest : least;
  const int order = CompareBounds(first, last).value_or(0);
  return order_.descending ? order >= 0 : order <= 0;
}

void FirstRowsFilter::Cut() {
  std::vector<uint32_t> rows(key_count_);
  std::iota(rows.begin(), rows.end(), 0);
  const auto last = rows.begin() + static_cast<ptrdiff_t>(row_count_) - 1;
  std::nth_element(rows.begin(), last, rows.end(), [this](uint32_t left, uint32_t right) {
    return Compare(keys_, left, keys_, right) < 0;
  });
  Vector kept(keys_.type(), keys_.physical(), key_count_max_);
  for (size_t i = 0; i < row_count_; ++i) kept.CopyFrom(i, keys_, rows[i]);
  last_ = Vector(keys_.type(), keys_.physical(), 1);
  last_.CopyFrom(0, keys_, *last);
  has_last_ = true;
  keys_ = std::move(kept);
  key_count_ = row_count_;
}

std::unique_ptr<RowFilter> MakeRowFilter(const RowFilterSummary& summary) {
  if (const auto* keys = std::get_if<KeySummary>(&summary)) {
    return std::make_unique<KeyFilter>(*keys);
  }
  if (const auto* first = std::get_if<FirstRows>(&summary)) {
    auto filter = std::make_unique<FirstRowsFilter>(first->column, first->order);
    filter->Start(first->row_count);
    return filter;
  }
  return nullptr;
}

}  // namespace helios::hidb
