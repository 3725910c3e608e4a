#include "storage/column/internal/column_summary.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <type_traits>

#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"

namespace helios::column {
namespace {

constexpr size_t kValuesMax = 32;
constexpr size_t kValueBytesMax = 1024;
// Bounds are kept in memory for each unit. Longer strings are cut, other values have no bound.
constexpr size_t kStringBoundBytesMax = 24;
constexpr size_t kOtherBoundBytesMax = 64;
// A filter that nobody asked for may cost this part of the column.
constexpr uint64_t kFreeFilterPart = 64;
constexpr size_t kFreeFilterHashesMax = 4096;

// U+10FFFF, above which no character begins.
constexpr std::string_view kLastCharacter = "\xf4\x8f\xbf\xbf";

bool IsOrderedByBytes(Oid type) { return IsStringType(type) || type == type_oid::kBytea; }

std::string_view CutBetweenCharacters(std::string_view text, size_t bytes_max) {
  size_t end = bytes_max;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return text.substr(0, end);
}

// The pointer that functions of common/types/compare.h want, and what it points to.
struct RawValue {
  explicit RawValue(const Value& value) {
    if (value.physical() == PhysicalType::kVarlen) {
      const StringRef string(value.bytes());
      std::memcpy(bytes.data(), &string, sizeof(string));
    } else {
      bytes = value.As<std::array<char, 16>>();
    }
  }
  alignas(16) std::array<char, 16> bytes;
};

// Calls `visit` with a pointer to each value of the unit, at least once for each distinct one.
template <typename Visit>
void VisitValues(const ColumnBuffer& buffer, const UnitDistinct& distinct, Visit visit) {
  const auto visit_all = [&](const auto& values) {
    for (size_t row = 0; row < values.size(); ++row) {
      if (!buffer.IsNull(row)) visit(values[row]);
    }
  };
  const auto visit_entries = [&](const auto& entries) {
    for (const auto& entry : entries) visit(entry);
  };
  switch (buffer.form()) {
    case ColumnBuffer::Form::kIntegers:
      return distinct.integers.has_value() ? visit_entries(distinct.integers->entries)
                                           : visit_all(buffer.integers());
    case ColumnBuffer::Form::kWide:
      return distinct.wides.has_value() ? visit_entries(distinct.wides->entries)
                                        : visit_all(buffer.wides());
    case ColumnBuffer::Form::kStrings:
      return distinct.strings.has_value() ? visit_entries(distinct.strings->entries)
                                          : visit_all(buffer.strings());
  }
}

Value MakeValue(const ColumnBuffer& buffer, int64_t integer) { return buffer.ValueOf(integer); }
Value MakeValue(const ColumnBuffer& buffer, const WideValue& wide) {
  Value value = Value::Fixed(buffer.spec().type, wide);
  value.SetPhysical(buffer.spec().physical);
  return value;
}
Value MakeValue(const ColumnBuffer& buffer, const StringRef& string) {
  return Value::Bytes(buffer.spec().type, std::string(string.view()));
}

bool IsFloat(PhysicalType physical) {
  return physical == PhysicalType::kFloat32 || physical == PhysicalType::kFloat64;
}

// What stands for a NULL is one of the values.
void AddIntegerBounds(const ColumnBuffer& buffer, std::span<const int64_t> values, ZoneMap* zone) {
  int64_t min = values[0];
  int64_t max = values[0];
  for (const int64_t value : values) {
    min = std::min(min, value);
    max = std::max(max, value);
  }
  zone->min = buffer.ValueOf(min);
  zone->max = buffer.ValueOf(max);
}

// Hashes integers a vector at a time.
void CountIntegers(const ColumnBuffer& buffer, DistinctSketch* sketch) {
  const ColumnSpec& spec = buffer.spec();
  uint64_t hashes[kVectorRowsMax];
  for (size_t first = 0; first < buffer.row_count(); first += kVectorRowsMax) {
    const auto some =
        buffer.integers().subspan(first, std::min(kVectorRowsMax, buffer.row_count() - first));
    Vector values = buffer.is_scaled() ? Vector(ScaledType(buffer.scale()), PhysicalType::kInt64)
                                       : Vector(spec.type, spec.physical);
    if (PhysicalWidth(values.physical()) == sizeof(int64_t)) {
      std::ranges::copy(some, values.Data<int64_t>());
    } else {
      std::ranges::transform(some, values.Data<int32_t>(),
                             [](int64_t value) { return static_cast<int32_t>(value); });
    }
    EncodeNumbers(some.size(), &values);
    HashVector(values, some.size(), hashes, /*combine=*/false);
    // Most hashes begin with too few zeros to raise any place.
    const uint64_t mask = sketch->MaskOfLowRanks();
    size_t count = 0;
    for (const uint64_t hash : std::span(hashes, some.size())) {
      hashes[count] = hash;
      count += (hash & mask) == 0 ? 1 : 0;
    }
    for (const uint64_t hash : std::span(hashes, count)) sketch->Add(hash);
  }
}

}  // namespace

// Comparing and hashing jsonb would parse each document three times. So it has neither bounds nor
// a filter, and its texts are counted.
ColumnSummary::ColumnSummary(const ColumnSpec& spec)
    : compare_(spec.type.oid == type_oid::kJsonb ? nullptr
                                                 : CompareFunctionOf(spec.type.oid, spec.physical)),
      hash_(HashFunctionOf(spec.type.oid == type_oid::kJsonb ? type_oid::kText : spec.type.oid,
                           spec.physical)),
      has_hashes_(spec.type.oid != type_oid::kJsonb) {
  column_.spec = spec;
  column_.zone.min = Value::Null(spec.type);
  column_.zone.max = Value::Null(spec.type);
}

int ColumnSummary::Compare(const Value& left, const Value& right) const {
  const RawValue a(left);
  const RawValue b(right);
  return compare_(a.bytes.data(), b.bytes.data());
}

ZoneMap ColumnSummary::AddUnit(const ColumnBuffer& buffer, const UnitDistinct& distinct) {
  ZoneMap zone;
  zone.min = Value::Null(column_.spec.type);
  zone.max = Value::Null(column_.spec.type);
  zone.row_count = static_cast<uint32_t>(buffer.row_count());
  zone.null_count = static_cast<uint32_t>(buffer.null_count());
  if (zone.null_count < zone.row_count) {
    if (compare_ != nullptr) AddBounds(buffer, distinct, &zone);
    AddDistinct(buffer, distinct);
  }
  MergeZone(zone);
  return zone;
}

void ColumnSummary::AddBounds(const ColumnBuffer& buffer, const UnitDistinct& distinct,
                              ZoneMap* zone) const {
  const auto find = [&]<typename T>(std::span<const T> /*values*/, auto is_less) {
    const T* min = nullptr;
    const T* max = nullptr;
    VisitValues(buffer, distinct, [&](const auto& value) {
      if constexpr (std::is_same_v<std::decay_t<decltype(value)>, T>) {
        if (min == nullptr || is_less(value, *min)) min = &value;
        if (max == nullptr || is_less(*max, value)) max = &value;
      }
    });
    zone->min = MakeValue(buffer, *min);
    zone->max = MakeValue(buffer, *max);
  };
  const auto is_less = [&](const auto& left, const auto& right) {
    return compare_(&left, &right) < 0;
  };
  switch (buffer.form()) {
    case ColumnBuffer::Form::kIntegers:
      // Coefficients of one scale order as their numerics, and bits of floats do not.
      if (IsFloat(buffer.spec().physical)) return find(buffer.integers(), is_less);
      return AddIntegerBounds(
          buffer, distinct.integers.has_value() ? distinct.integers->entries : buffer.integers(),
          zone);
    case ColumnBuffer::Form::kWide:
      return find(buffer.wides(), is_less);
    case ColumnBuffer::Form::kStrings:
      break;
  }
  find(buffer.strings(), is_less);
  const Oid type = buffer.spec().type.oid;
  if (!IsOrderedByBytes(type)) {
    if (zone->min.bytes().size() > kOtherBoundBytesMax) zone->min = Value::Null({type});
    if (zone->max.bytes().size() > kOtherBoundBytesMax) zone->max = Value::Null({type});
    return;
  }
  if (zone->min.bytes().size() > kStringBoundBytesMax) {
    // What a string begins with is not above it.
    const std::string_view cut = CutBetweenCharacters(zone->min.bytes(), kStringBoundBytesMax);
    zone->min = Value::Bytes(buffer.spec().type, std::string(cut));
  }
  if (zone->max.bytes().size() > kStringBoundBytesMax) {
    const std::string_view cut = CutBetweenCharacters(zone->max.bytes(), kStringBoundBytesMax);
    Value bound = Value::Bytes(buffer.spec().type, std::string(cut) + std::string(kLastCharacter));
    const bool is_above = Compare(bound, zone->max) >= 0;
    zone->max = is_above ? std::move(bound) : Value::Null(buffer.spec().type);
  }
}

void ColumnSummary::MergeZone(const ZoneMap& zone) {
  ZoneMap& whole = column_.zone;
  const bool is_first = whole.null_count == whole.row_count;
  whole.row_count += zone.row_count;
  whole.null_count += zone.null_count;
  if (zone.null_count == zone.row_count) return;
  // One unit without a bound leaves the segment without it.
  const auto merge = [&](const Value& bound, int sign, Value* of_whole) {
    if (is_first || (!of_whole->is_null() && bound.is_null())) {
      *of_whole = bound;
    } else if (!of_whole->is_null() && Compare(bound, *of_whole) * sign > 0) {
      *of_whole = bound;
    }
  };
  merge(zone.min, -1, &whole.min);
  merge(zone.max, 1, &whole.max);
}

void ColumnSummary::AddDistinct(const ColumnBuffer& buffer, const UnitDistinct& distinct) {
  const bool are_few =
      distinct.integers.has_value() || distinct.wides.has_value() || distinct.strings.has_value();
  if (!are_few) {
    has_values_ = false;
    column_.values.clear();
  }
  std::vector<uint64_t> hashes;
  const bool wants_hashes = has_hashes_ && (are_few || column_.spec.has_lookups);
  if (!are_few && !wants_hashes && buffer.form() == ColumnBuffer::Form::kIntegers &&
      PhysicalWidth(buffer.spec().physical) >= sizeof(int32_t)) {
    CountIntegers(buffer, &column_.distinct);
    return KeepHashes({}, are_few);
  }
  VisitValues(buffer, distinct, [&](const auto& value) {
    uint64_t hash = 0;
    if constexpr (std::is_same_v<std::decay_t<decltype(value)>, int64_t>) {
      if (buffer.is_scaled()) {
        const StringRef encoded = EncodeSmallNumeric(value, buffer.scale());
        hash = hash_(&encoded);
      } else {
        hash = hash_(&value);
      }
    } else {
      hash = hash_(&value);
    }
    column_.distinct.Add(hash);
    if (wants_hashes) hashes.push_back(hash);
    if (has_values_) has_values_ = AddToValues(MakeValue(buffer, value));
  });
  KeepHashes(std::move(hashes), are_few);
}

bool ColumnSummary::AddToValues(const Value& value) {
  for (const Value& known : column_.values) {
    if (known.SameAs(value)) return true;
  }
  value_bytes_ += value.physical() == PhysicalType::kVarlen ? value.bytes().size() : 0;
  if (column_.values.size() < kValuesMax && value_bytes_ <= kValueBytesMax) {
    column_.values.push_back(value);
    return true;
  }
  column_.values.clear();
  return false;
}

void ColumnSummary::KeepHashes(std::vector<uint64_t> hashes, bool are_few) {
  if (!has_hashes_) return;
  hashes_.insert(hashes_.end(), hashes.begin(), hashes.end());
  // A filter that was asked for has no limit, so its hashes are sorted once, at the end.
  if (column_.spec.has_lookups) return;
  SortHashes();
  if (are_few && hashes_.size() <= kFreeFilterHashesMax) return;
  has_hashes_ = false;
  hashes_ = {};
}

void ColumnSummary::SortHashes() {
  std::sort(hashes_.begin(), hashes_.end());
  hashes_.erase(std::unique(hashes_.begin(), hashes_.end()), hashes_.end());
}

SegmentColumn ColumnSummary::Finish(uint64_t encoded_bytes) {
  column_.encoded_bytes = encoded_bytes;
  if (has_hashes_ && !hashes_.empty() && !has_values_) {
    SortHashes();
    BloomFilter bloom(hashes_);
    const bool is_free = bloom.byte_count() <= encoded_bytes / kFreeFilterPart;
    if (column_.spec.has_lookups || is_free) column_.bloom = std::move(bloom);
  }
  return std::move(column_);
}

}  // namespace helios::column
