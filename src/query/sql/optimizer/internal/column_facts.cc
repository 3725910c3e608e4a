#include "query/sql/optimizer/internal/column_facts.h"

#include <algorithm>
#include <cstdint>
#include <numeric>

#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "common/types/type_lookup.h"
#include "query/sql/optimizer/internal/cost_model.h"

namespace helios::sql::optimizer {
namespace {

// A value that was not there when the table was analysed may have come since.
constexpr double kNewValueRatio = 0.1;
constexpr double kNewValueShareMax = 0.001;

// Eight bytes of a key from `offset` on, as a number that orders as they do.
uint64_t NumberAt(const std::string& key, size_t offset) {
  uint64_t number = 0;
  for (size_t i = offset; i < offset + 8; ++i) {
    number = number << 8 | (i < key.size() ? static_cast<uint8_t>(key[i]) : 0);
  }
  return number;
}

// Where between two keys a third one lies, from 0 to 1: values are taken to be spread evenly.
double PlaceBetween(const std::string& low, const std::string& high, const std::string& key) {
  const auto differ = std::ranges::mismatch(low, high);
  const auto offset = static_cast<size_t>(differ.in1 - low.begin());
  const uint64_t begin = NumberAt(low, offset);
  const uint64_t end = NumberAt(high, offset);
  if (begin >= end) return 0.5;
  const uint64_t place = std::clamp(NumberAt(key, offset), begin, end);
  return static_cast<double>(place - begin) / static_cast<double>(end - begin);
}

}  // namespace

ColumnFacts::ColumnFacts(const catalog::ColumnStatistics& facts, SqlType type,
                         const TextFormat& format)
    : facts_(facts), format_(format), type_(type) {
  while (format_.lookup != nullptr) {
    const TypeLookup::UserType* user = format_.lookup->FindUserType(type_.oid);
    if (user == nullptr || user->kind != TypeLookup::UserKind::kDomain) break;
    type_ = user->base;
  }
  common_share_ =
      std::accumulate(facts_.common_fractions.begin(), facts_.common_fractions.end(), 0.0);
}

double ColumnFacts::DistinctCount(double table_rows) const {
  return std::max(1.0, facts_.distinct < 0 ? -facts_.distinct * table_rows : facts_.distinct);
}

std::optional<std::string> ColumnFacts::KeyOf(const Value& constant) const {
  if (constant.is_null()) return std::nullopt;
  const PhysicalType physical = PhysicalTypeOf(type_.oid, format_.lookup);
  const KeyColumn column(type_, physical, SortOrder());
  std::string key;
  if (constant.type().oid == type_.oid) {
    if (!AppendKey(column, constant, &key).ok()) return std::nullopt;
    return key;
  }
  // Another type that compares with the column's: by way of its text, if that means anything there.
  const Result<std::string> text = FormatTextValue(constant, format_);
  if (!text.ok()) return std::nullopt;
  const Result<Value> value = ParseTextValue({type_.oid, -1}, *text, format_);
  if (!value.ok() || !AppendKey(column, *value, &key).ok()) return std::nullopt;
  return key;
}

std::optional<double> ColumnFacts::EqualTo(const Value& constant) const {
  const std::optional<std::string> key = KeyOf(constant);
  if (!key.has_value()) return std::nullopt;
  const auto found = std::ranges::find(facts_.common_values, *key);
  if (found != facts_.common_values.end()) {
    return facts_.common_fractions[static_cast<size_t>(found - facts_.common_values.begin())];
  }
  if (facts_.bounds.empty() && !facts_.common_fractions.empty()) {
    return std::min(facts_.common_fractions.back() * kNewValueRatio, kNewValueShareMax);
  }
  const double others = std::max(0.0, 1 - facts_.null_fraction - common_share_);
  // As a share of the rows it does not depend on how many they are now, unless values grow with
  // them.
  if (facts_.distinct < 0) return std::nullopt;
  const auto common_count = static_cast<double>(facts_.common_values.size());
  return others / std::max(1.0, facts_.distinct - common_count);
}

double ColumnFacts::BelowKey(const std::string& key, bool inclusive) const {
  double share = 0;
  for (size_t i = 0; i < facts_.common_values.size(); ++i) {
    const int order = facts_.common_values[i].compare(key);
    if (order < 0 || (order == 0 && inclusive)) share += facts_.common_fractions[i];
  }
  const std::vector<std::string>& bounds = facts_.bounds;
  if (bounds.empty()) return share;
  const double others = std::max(0.0, 1 - facts_.null_fraction - common_share_);
  const auto above = std::ranges::upper_bound(bounds, key);
  if (above == bounds.begin()) return share;
  if (above == bounds.end()) return share + others;
  const auto passed = static_cast<double>(above - bounds.begin() - 1);
  return share + others * (passed + PlaceBetween(*(above - 1), *above, key)) /
                     static_cast<double>(bounds.size() - 1);
}

std::optional<double> ColumnFacts::Below(const Value& constant, bool inclusive) const {
  const std::optional<std::string> key = KeyOf(constant);
  if (!key.has_value()) return std::nullopt;
  return BelowKey(*key, inclusive);
}

std::optional<double> ColumnFacts::BeginningWith(const std::string& prefix) const {
  if (!IsStringType(type_.oid)) return std::nullopt;
  const std::optional<std::string> key = KeyOf(Value::Bytes({type_.oid, -1}, prefix));
  const std::string end = KeyPrefixEnd(prefix);
  if (!key.has_value() || end.empty()) return std::nullopt;
  const std::optional<std::string> end_key = KeyOf(Value::Bytes({type_.oid, -1}, end));
  if (!end_key.has_value()) return std::nullopt;
  const double share = BelowKey(*end_key, false) - BelowKey(*key, false);
  // Between two bounds, bytes say little of how many values begin alike: texts crowd together.
  const std::vector<std::string>& bounds = facts_.bounds;
  if (bounds.size() < 2 || *key < bounds.front() || *key >= bounds.back()) return share;
  const double others = std::max(0.0, 1 - facts_.null_fraction - common_share_);
  return std::max(share, others * kPrefixPart / static_cast<double>(bounds.size() - 1));
}

}  // namespace helios::sql::optimizer
