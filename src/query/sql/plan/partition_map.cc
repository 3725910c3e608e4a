#include "query/sql/plan/partition_map.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/expr/partition_functions.h"
#include "common/types/io.h"
#include "common/types/text_format.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::plan {
namespace {

using Bound = catalog::PartitionBound;

// Above every value that may follow, and what a NULL begins with.
constexpr char kAboveValues = '\x02';

uint64_t HashPlace(uint64_t modulus, uint64_t remainder) { return modulus << 32 | remainder; }

}  // namespace

Result<std::shared_ptr<const PartitionMap>> PartitionMap::Make(const catalog::PartitionKey& key,
                                                               std::span<const Bound* const> bounds,
                                                               const TypeLookup& lookup) {
  std::shared_ptr<PartitionMap> map(new PartitionMap());
  map->strategy_ = key.strategy;
  for (const catalog::PartitionKey::Part& part : key.parts) {
    const SqlType type = WithoutDomains(part.type, lookup);
    map->columns_.emplace_back(type, PhysicalTypeOf(type.oid, &lookup), SortOrder{});
  }
  map->partition_count_ = static_cast<uint32_t>(bounds.size());
  for (uint32_t i = 0; i < bounds.size(); ++i) HELIOS_TRY(map->Add(*bounds[i], i, lookup));
  std::ranges::sort(map->ranges_, {}, &Range::lower);
  return std::shared_ptr<const PartitionMap>(std::move(map));
}

Status PartitionMap::Add(const Bound& bound, uint32_t partition, const TypeLookup& lookup) {
  if (bound.is_default) {
    default_ = partition;
    return Status::Ok();
  }
  switch (strategy_) {
    case Strategy::kRange: {
      Range range{"", "", partition};
      HELIOS_TRY(range.lower, Encode(bound.lower, lookup));
      HELIOS_TRY(range.upper, Encode(bound.upper, lookup));
      ranges_.push_back(std::move(range));
      return Status::Ok();
    }
    case Strategy::kList:
      for (const Bound::Value& value : bound.list) {
        HELIOS_TRY(std::string encoded, Encode({&value, 1}, lookup));
        values_.emplace(std::move(encoded), partition);
      }
      return Status::Ok();
    case Strategy::kHash: {
      const auto modulus = static_cast<uint32_t>(bound.modulus);
      if (std::ranges::find(moduli_, modulus) == moduli_.end()) moduli_.push_back(modulus);
      remainders_[HashPlace(modulus, static_cast<uint32_t>(bound.remainder))] = partition;
      return Status::Ok();
    }
  }
  return Status::Ok();
}

Result<std::string> PartitionMap::Encode(std::span<const Bound::Value> values,
                                         const TypeLookup& lookup) const {
  // As text in the catalog was written, whatever the session's settings are.
  TextFormat format;
  format.lookup = &lookup;
  std::string encoded;
  for (size_t i = 0; i < values.size(); ++i) {
    if (values[i].kind == Bound::Value::Kind::kMinimum) return encoded;
    if (values[i].kind == Bound::Value::Kind::kMaximum) return encoded + kAboveValues;
    Value value = Value::Null(columns_[i].type);
    if (values[i].kind == Bound::Value::Kind::kValue) {
      HELIOS_TRY(value, ParseTextValue(columns_[i].type, values[i].text, format));
    }
    HELIOS_TRY(AppendKey(columns_[i], value, &encoded));
  }
  return encoded;
}

uint32_t PartitionMap::FindRange(const std::string& key) const {
  auto range = std::ranges::upper_bound(ranges_, key, {}, &Range::lower);
  if (range == ranges_.begin()) return default_;
  --range;
  return key < range->upper ? range->partition : default_;
}

uint32_t PartitionMap::FindHash(std::span<const Vector* const> keys, size_t row) const {
  const uint64_t hash = expr::PartitionHash(keys, row);
  for (const uint32_t modulus : moduli_) {
    const auto found = remainders_.find(HashPlace(modulus, hash % modulus));
    if (found != remainders_.end()) return found->second;
  }
  return kNone;
}

Result<uint32_t> PartitionMap::Find(std::span<const Vector* const> keys, size_t row) const {
  if (strategy_ == Strategy::kHash) return FindHash(keys, row);
  std::string encoded;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (strategy_ == Strategy::kRange && keys[i]->IsNull(row)) return default_;
    HELIOS_TRY(AppendKey(columns_[i], *keys[i], row, &encoded));
  }
  if (strategy_ == Strategy::kRange) return FindRange(encoded);
  const auto found = values_.find(encoded);
  return found == values_.end() ? default_ : found->second;
}

bool PartitionMap::ReadWholeKey(const hidb::KeyRange& range, std::vector<Vector>* values) const {
  if (range.begin.empty() || range.end != KeyPrefixEnd(range.begin)) return false;
  std::string_view rest = range.begin;
  for (const KeyColumn& column : columns_) {
    Vector value(column.type, column.physical, 1);
    if (rest.empty() || !DecodeKey(column, &rest, &value, 0).ok()) return false;
    values->push_back(std::move(value));
  }
  return rest.empty();
}

// The default partition takes what lies between the others, and keys with a NULL.
void PartitionMap::SelectRanges(const hidb::KeyRange& range, std::vector<bool>* wanted) const {
  std::vector<Vector> values;
  const bool is_whole = ReadWholeKey(range, &values);
  const bool has_null =
      is_whole && std::ranges::any_of(values, [](const Vector& value) { return value.IsNull(0); });
  if (has_null) return WantDefault(wanted);
  if (columns_.size() > 1 && !is_whole) WantDefault(wanted);
  std::string_view covered_to = range.begin;
  // They do not overlap, so that their upper ends ascend too.
  const auto first = std::ranges::upper_bound(ranges_, range.begin, {}, &Range::upper);
  for (const Range& part : std::span(first, ranges_.end())) {
    if (!range.end.empty() && part.lower >= range.end) break;
    if (part.lower > covered_to) WantDefault(wanted);
    (*wanted)[part.partition] = true;
    covered_to = part.upper;
  }
  if (range.end.empty() || covered_to < range.end) {
    // One key lies where it begins.
    if (!is_whole || covered_to == range.begin) WantDefault(wanted);
  }
}

void PartitionMap::SelectValues(const hidb::KeyRange& range, std::vector<bool>* wanted) const {
  for (auto value = values_.lower_bound(range.begin); value != values_.end(); ++value) {
    if (!range.end.empty() && value->first >= range.end) break;
    (*wanted)[value->second] = true;
    if (value->first == range.begin && range.end == KeyPrefixEnd(range.begin)) return;
  }
  WantDefault(wanted);
}

void PartitionMap::SelectHash(const hidb::KeyRange& range, std::vector<bool>* wanted) const {
  std::vector<Vector> values;
  if (!ReadWholeKey(range, &values)) {
    wanted->assign(partition_count_, true);
    return;
  }
  std::vector<const Vector*> keys;
  for (const Vector& value : values) keys.push_back(&value);
  if (const uint32_t partition = FindHash(keys, 0); partition != kNone) (*wanted)[partition] = true;
}

std::vector<bool> PartitionMap::FindAll(std::span<const hidb::KeyRange> ranges) const {
  std::vector<bool> wanted(partition_count_, false);
  for (const hidb::KeyRange& range : ranges) {
    if (strategy_ == Strategy::kRange) SelectRanges(range, &wanted);
    if (strategy_ == Strategy::kList) SelectValues(range, &wanted);
    if (strategy_ == Strategy::kHash) SelectHash(range, &wanted);
  }
  return wanted;
}

Result<uint32_t> PartitionMap::FindOverlap(const Bound& bound, const TypeLookup& lookup) const {
  if (bound.is_default) return kNone;
  if (strategy_ == Strategy::kHash) {
    for (const auto& [place, partition] : remainders_) {
      const uint64_t modulus = place >> 32, remainder = place & 0xffffffff;
      const uint64_t smaller = std::min<uint64_t>(modulus, static_cast<uint32_t>(bound.modulus));
      if (remainder % smaller == static_cast<uint32_t>(bound.remainder) % smaller) return partition;
    }
    return kNone;
  }
  if (strategy_ == Strategy::kList) {
    for (const Bound::Value& value : bound.list) {
      HELIOS_TRY(const std::string encoded, Encode({&value, 1}, lookup));
      if (const auto found = values_.find(encoded); found != values_.end()) return found->second;
    }
    return kNone;
  }
  HELIOS_TRY(const std::string lower, Encode(bound.lower, lookup));
  HELIOS_TRY(const std::string upper, Encode(bound.upper, lookup));
  const auto found = std::ranges::find_if(
      ranges_, [&](const Range& range) { return lower < range.upper && range.lower < upper; });
  return found == ranges_.end() ? kNone : found->partition;
}

Result<bool> PartitionMap::IsEmptyRange(const Bound& bound, const TypeLookup& lookup) const {
  HELIOS_TRY(const std::string lower, Encode(bound.lower, lookup));
  HELIOS_TRY(const std::string upper, Encode(bound.upper, lookup));
  return lower >= upper;
}

Result<std::string> PartitionMap::PlaceOf(const Bound& bound, const TypeLookup& lookup) const {
  std::string place;
  if (bound.is_default) return std::string(1, '\x7f');
  if (strategy_ == Strategy::kHash) {
    AppendBigEndian<uint32_t>(&place, static_cast<uint32_t>(bound.modulus));
    AppendBigEndian<uint32_t>(&place, static_cast<uint32_t>(bound.remainder));
    return place;
  }
  if (strategy_ == Strategy::kRange) return Encode(bound.lower, lookup);
  for (const Bound::Value& value : bound.list) {
    HELIOS_TRY(std::string encoded, Encode({&value, 1}, lookup));
    if (place.empty() || encoded < place) place = std::move(encoded);
  }
  return place;
}

}  // namespace helios::sql::plan
