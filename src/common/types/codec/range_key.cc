// A bound is a key column of its own: no lower bound is a NULL in front of all values, no upper
// bound one behind them. Between equal values a byte says on which side the bound cuts.
//
// The type table does not know the subtypes of users' ranges, so there each value stands behind its
// type. All bounds of a range type have the same one, which leaves the order to the values.

#include "common/types/codec/internal/range_key.h"

#include <cstring>

#include "common/base/codec.h"
#include "common/types/codec/internal/key_layout.h"
#include "common/types/codec/key_codec.h"
#include "common/types/internal/sink.h"
#include "common/types/range.h"

namespace helios {
namespace {

constexpr char kNoMore = 0x00, kRangeFollows = 0x01;
constexpr char kCutsBefore = 0x00, kCutsBehind = 0x01;

KeyColumn ColumnOf(Oid subtype, bool is_lower) {
  return KeyColumn({subtype}, SortOrder{.descending = false, .nulls_first = is_lower});
}

// The type as whose value the key has the bound of a user's range.
Oid KeyTypeOf(const Range& range, const RangeBound& bound) {
  switch (range.form) {
    case Range::Form::kInt32:
      return type_oid::kInt4;
    case Range::Form::kInt64:
      return type_oid::kInt8;
    case Range::Form::kNumeric:
      return type_oid::kNumeric;
    case Range::Form::kTyped:
      break;
  }
  return bound.type;
}

// What MakeBound asks of a range type over the subtype.
RangeType TypeOver(Oid subtype) {
  return {.subtype = subtype, .physical = PhysicalTypeOf(subtype), .order_type = subtype};
}

Value ValueOf(Oid subtype, const RangeBound& bound) {
  const SqlType type{subtype};
  const PhysicalType physical = PhysicalTypeOf(subtype);
  if (physical == PhysicalType::kVarlen) return Value::Bytes(type, std::string(bound.bytes));
  if (bound.type != kInvalidOid) {
    struct Raw {
      char bytes[16];
    } raw{};
    std::memcpy(raw.bytes, bound.bytes.data(), bound.bytes.size());
    return Value::Fixed(type, raw);
  }
  if (physical == PhysicalType::kInt64) return Value::Fixed(type, bound.number);
  return Value::Fixed(type, static_cast<int32_t>(bound.number));
}

Status AppendBoundKey(Oid type, const Range& range, const RangeBound& bound, std::string* key) {
  const RangeType* const known = FindRangeType(type);
  const Oid subtype = known != nullptr ? known->subtype : KeyTypeOf(range, bound);
  const KeyColumn column = ColumnOf(subtype, bound.is_lower);
  if (bound.is_infinite) return AppendKey(column, Value::Null({subtype}), key);
  if (known == nullptr) {
    key->push_back(kTagValue);
    AppendBigEndian(key, subtype);
  }
  HELIOS_TRY(AppendKey(column, ValueOf(subtype, bound), key));
  key->push_back(bound.is_inclusive == bound.is_lower ? kCutsBefore : kCutsBehind);
  return Status::Ok();
}

// A bound as it was read, with the vector that it refers to.
struct ReadBound {
  Vector value;
  RangeBound bound;
  Oid subtype = kInvalidOid;  // None, for a user's range without this bound.
};

// `type`: null for users' ranges.
bool ReadBoundKey(const RangeType* type, bool is_lower, int depth, std::string_view* key,
                  ReadBound* out) {
  if (type != nullptr) {
    out->subtype = type->subtype;
  } else if (!key->empty() && (*key)[0] == kTagValue) {
    key->remove_prefix(1);
    if (key->size() < sizeof(Oid)) return false;
    out->subtype = LoadBigEndian<Oid>(key->data());
    key->remove_prefix(sizeof(Oid));
    // A value must follow.
    if (out->subtype == kInvalidOid || key->empty() || (*key)[0] != kTagValue) return false;
  }
  out->value = Vector({out->subtype}, PhysicalTypeOf(out->subtype), 1);
  if (!DecodeInnerKey(ColumnOf(out->subtype, is_lower), depth, key, &out->value, 0).ok()) {
    return false;
  }
  const RangeType over = TypeOver(out->subtype);
  if (out->value.IsNull(0)) {
    out->bound = MakeBound(over, nullptr, is_lower, false);
    return true;
  }
  if (key->empty() || ((*key)[0] != kCutsBefore && (*key)[0] != kCutsBehind)) return false;
  const bool cuts_before = (*key)[0] == kCutsBefore;
  key->remove_prefix(1);
  out->bound = MakeBound(over, RawAt(out->value, 0), is_lower, cuts_before == is_lower);
  return true;
}

bool ReadOne(const RangeType* type, int depth, std::string_view* key, std::string* ranges) {
  ReadBound lower;
  ReadBound upper;
  if (!ReadBoundKey(type, true, depth, key, &lower) ||
      !ReadBoundKey(type, false, depth, key, &upper)) {
    return false;
  }
  const bool has_both = !lower.bound.is_infinite && !upper.bound.is_infinite;
  if (has_both && lower.subtype != upper.subtype) return false;
  const RangeType over = TypeOver(lower.bound.is_infinite ? upper.subtype : lower.subtype);
  const Result<Range> range = MakeRange(type != nullptr ? *type : over, lower.bound, upper.bound);
  if (!range.ok() || range->is_empty) return false;
  AppendRange(*range, ranges);
  return true;
}

}  // namespace

Status AppendRangeKey(Oid type, std::string_view ranges, std::string* key) {
  Range range;
  while (TakeRange(&ranges, &range)) {
    if (range.is_empty) break;
    key->push_back(kRangeFollows);
    HELIOS_TRY(AppendBoundKey(type, range, range.lower, key));
    HELIOS_TRY(AppendBoundKey(type, range, range.upper, key));
  }
  if (range.is_empty || IsMultirangeType(type)) key->push_back(kNoMore);
  return Status::Ok();
}

bool ReadRangeKey(Oid type, int depth, std::string_view* key, std::string* ranges) {
  const RangeType* const known = FindRangeType(type);
  const bool is_range = IsRangeType(type);
  ranges->clear();
  while (!key->empty()) {
    const char next = (*key)[0];
    key->remove_prefix(1);
    if (next == kNoMore) {
      if (is_range) AppendRange(Range(), ranges);
      return true;
    }
    if (next != kRangeFollows || !ReadOne(known, depth, key, ranges)) return false;
    if (is_range) return true;
  }
  return false;
}

}  // namespace helios
