// Ranges and multiranges: their bytes, their order and their operators.
//
// Operators walk over the ranges of both sides at once. Each side is in order and has gaps between
// its ranges, so a range that lies before the other side's present one never meets a later one.

#include "common/types/range.h"

#include <algorithm>
#include <vector>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/compare.h"
#include "common/types/datetime/datetime.h"
#include "common/types/internal/sink.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios {
namespace {

// The first byte of a range, at rest: docs/formats/rows.md. The upper two bits are Range::Form.
constexpr uint8_t kEmpty = 0x01, kLowerInclusive = 0x02, kUpperInclusive = 0x04,
                  kLowerInfinite = 0x08, kUpperInfinite = 0x10;
constexpr int kFormShift = 6;

// Bytes that stand behind their length take this much in front.
constexpr size_t kLengthBytes = sizeof(uint32_t);

// Requires: a type whose bounds are of the form kTyped. User types lie as bytes here.
bool TakeTypedBound(std::string_view* bytes, RangeBound* bound) {
  const PhysicalType physical = PhysicalTypeOf(bound->type);
  size_t length = PhysicalWidth(physical);
  if (physical == PhysicalType::kVarlen) {
    if (bytes->size() < kLengthBytes) return false;
    length = LoadLittleEndian<uint32_t>(bytes->data());
    bytes->remove_prefix(kLengthBytes);
  }
  if (bytes->size() < length) return false;
  bound->bytes = bytes->substr(0, length);
  bytes->remove_prefix(length);
  return true;
}

bool TakeBound(std::string_view* bytes, Range::Form form, RangeBound* bound) {
  if (bound->is_infinite) return true;
  switch (form) {
    case Range::Form::kInt32:
      if (bytes->size() < sizeof(int32_t)) return false;
      bound->number = LoadLittleEndian<int32_t>(bytes->data());
      bytes->remove_prefix(sizeof(int32_t));
      return true;
    case Range::Form::kInt64:
      if (bytes->size() < sizeof(int64_t)) return false;
      bound->number = LoadLittleEndian<int64_t>(bytes->data());
      bytes->remove_prefix(sizeof(int64_t));
      return true;
    case Range::Form::kTyped:
      return TakeTypedBound(bytes, bound);
    case Range::Form::kNumeric:
      break;
  }
  if (bytes->size() < kLengthBytes) return false;
  const uint32_t length = LoadLittleEndian<uint32_t>(bytes->data());
  bytes->remove_prefix(kLengthBytes);
  if (length == 0 || bytes->size() < length) return false;
  bound->bytes = bytes->substr(0, length);
  bytes->remove_prefix(length);
  return true;
}

void AppendBound(const RangeBound& bound, Range::Form form, std::string* out) {
  if (bound.is_infinite) return;
  switch (form) {
    case Range::Form::kInt32:
      AppendLittleEndian(out, static_cast<int32_t>(bound.number));
      return;
    case Range::Form::kInt64:
      AppendLittleEndian(out, bound.number);
      return;
    case Range::Form::kTyped:
      if (PhysicalTypeOf(bound.type) != PhysicalType::kVarlen) break;
      [[fallthrough]];
    case Range::Form::kNumeric:
      AppendLittleEndian(out, static_cast<uint32_t>(bound.bytes.size()));
      break;
  }
  out->append(bound.bytes);
}

Range::Form FormOf(const RangeType& type) {
  if (type.physical == PhysicalType::kInt64) return Range::Form::kInt64;
  switch (type.order_type) {
    case type_oid::kInt4:
    case type_oid::kDate:
      return Range::Form::kInt32;
    case type_oid::kNumeric:
      return Range::Form::kNumeric;
    default:
      return Range::Form::kTyped;
  }
}

// Calls `use` with the bound's value as it lies in a Vector, but perhaps not aligned.
template <typename Use>
auto WithTypedValue(const RangeBound& bound, const Use& use) {
  if (PhysicalTypeOf(bound.type) != PhysicalType::kVarlen) return use(bound.bytes.data());
  const StringRef value(bound.bytes);
  return use(static_cast<const void*>(&value));
}

int CompareTyped(const RangeBound& left, const RangeBound& right) {
  const CompareFunction compare = CompareFunctionOf(left.type, PhysicalTypeOf(left.type));
  // No range type has such bounds, but bytes from outside may.
  if (compare == nullptr || left.type != right.type) return left.bytes.compare(right.bytes);
  return WithTypedValue(left, [&](const void* a) {
    return WithTypedValue(right, [&](const void* b) { return compare(a, b); });
  });
}

uint64_t HashTyped(const RangeBound& bound) {
  return WithTypedValue(bound, HashFunctionOf(bound.type, PhysicalTypeOf(bound.type)));
}

// Whether anything lies between the bounds.
bool HoldsAnything(const RangeBound& lower, const RangeBound& upper) {
  const int order = CompareBoundValues(lower, upper);
  return order < 0 || (order == 0 && lower.is_inclusive && upper.is_inclusive);
}

// As the bound needs it. A range without bounds may come from a key, which does not tell the form.
Range::Form FormFor(const RangeBound& bound, Range::Form form) {
  if (bound.is_infinite) return form;
  if (bound.type != kInvalidOid) return Range::Form::kTyped;
  if (!bound.bytes.empty()) return Range::Form::kNumeric;
  return form == Range::Form::kInt32 ? form : Range::Form::kInt64;
}

// `form`: of a range that one of the bounds is from.
Range Between(Range::Form form, const RangeBound& lower, const RangeBound& upper) {
  Range range;
  range.is_empty = !HoldsAnything(lower, upper);
  if (range.is_empty) return range;
  range.form = FormFor(lower.is_infinite ? upper : lower, form);
  range.lower = lower;
  range.upper = upper;
  return range;
}

// The bound of what lies on its other side.
RangeBound Complement(RangeBound bound) {
  bound.is_lower = !bound.is_lower;
  bound.is_inclusive = !bound.is_inclusive;
  return bound;
}

// What is left of `range` before and behind `other`. Requires: neither is empty.
Range PartBefore(const Range& range, const Range& other) {
  if (other.lower.is_infinite) return {};
  const RangeBound end = Complement(other.lower);
  return Between(range.form, range.lower, CompareBounds(range.upper, end) <= 0 ? range.upper : end);
}
Range PartBehind(const Range& range, const Range& other) {
  if (other.upper.is_infinite) return {};
  const RangeBound begin = Complement(other.upper);
  return Between(range.form, CompareBounds(range.lower, begin) >= 0 ? range.lower : begin,
                 range.upper);
}

// Requires: neither is empty.
Range Intersection(const Range& left, const Range& right) {
  return Between(left.form, CompareBounds(left.lower, right.lower) >= 0 ? left.lower : right.lower,
                 CompareBounds(left.upper, right.upper) <= 0 ? left.upper : right.upper);
}

// Makes `*into` reach over `range` too.
void Widen(const Range& range, Range* into) {
  if (into->is_empty) {
    *into = range;
    return;
  }
  if (CompareBounds(into->lower, range.lower) >= 0) into->lower = range.lower;
  if (CompareBounds(into->upper, range.upper) <= 0) into->upper = range.upper;
}

// Whether nothing fits between the end of one range and the beginning of another, which share
// nothing.
bool Meet(const RangeBound& upper, const RangeBound& lower) {
  return CompareBoundValues(upper, lower) == 0 && upper.is_inclusive != lower.is_inclusive;
}

int CompareOne(const Range& left, const Range& right) {
  if (left.is_empty || right.is_empty) return (right.is_empty ? 1 : 0) - (left.is_empty ? 1 : 0);
  const int order = CompareBounds(left.lower, right.lower);
  return order != 0 ? order : CompareBounds(left.upper, right.upper);
}

// The value behind a discrete one.
Result<int64_t> Successor(Oid subtype, int64_t value) {
  switch (subtype) {
    case type_oid::kInt4:
      if (value == INT32_MAX) return OutOfRange("integer");
      return value + 1;
    case type_oid::kDate:
      if (!IsFiniteDate(static_cast<int32_t>(value))) return value;
      if (value + 1 < kDateEnd) return value + 1;
      return Error(ErrorCode::kDatetimeFieldOverflow).Message("date out of range");
    default:
      if (value == INT64_MAX) return OutOfRange("bigint");
      return value + 1;
  }
}

// An infinite date has no successor: its bound stays as it is.
Status MakeCanonical(Oid subtype, bool inclusive, RangeBound* bound) {
  if (bound->is_infinite || bound->is_inclusive == inclusive) return Status::Ok();
  if (subtype == type_oid::kDate && !IsFiniteDate(static_cast<int32_t>(bound->number))) {
    return Status::Ok();
  }
  HELIOS_TRY(bound->number, Successor(subtype, bound->number));
  bound->is_inclusive = inclusive;
  return Status::Ok();
}

// The next range that is not empty.
bool TakeFilled(std::string_view* bytes, Range* out) {
  while (TakeRange(bytes, out)) {
    if (!out->is_empty) return true;
  }
  return false;
}

std::string Encode(const Range& range) {
  std::string out;
  AppendRange(range, &out);
  return out;
}

}  // namespace

const RangeType* FindRangeType(Oid type, const TypeLookup* lookup) {
  if (const RangeType* const known = FindRangeType(type)) return known;
  if (lookup == nullptr || !HoldsRanges(type)) return nullptr;
  const TypeLookup::UserType* const user = lookup->FindUserType(type);
  return user == nullptr || user->kind != TypeLookup::UserKind::kRange ? nullptr : &user->range;
}

RangeBound MakeBound(const RangeType& type, const void* value, bool is_lower, bool is_inclusive) {
  RangeBound bound;
  bound.is_lower = is_lower;
  bound.is_infinite = value == nullptr;
  if (bound.is_infinite) return bound;
  bound.is_inclusive = is_inclusive;
  switch (FormOf(type)) {
    case Range::Form::kInt32:
      bound.number = LoadRaw<int32_t>(value);
      return bound;
    case Range::Form::kInt64:
      bound.number = LoadRaw<int64_t>(value);
      return bound;
    case Range::Form::kTyped:
      bound.type = type.order_type;
      break;
    case Range::Form::kNumeric:
      break;
  }
  bound.bytes =
      type.physical == PhysicalType::kVarlen
          ? static_cast<const StringRef*>(value)->view()
          : std::string_view(static_cast<const char*>(value), PhysicalWidth(type.physical));
  return bound;
}

int CompareBoundValues(const RangeBound& left, const RangeBound& right) {
  if (left.is_infinite || right.is_infinite) {
    const auto side = [](const RangeBound& bound) {
      return bound.is_infinite ? (bound.is_lower ? -1 : 1) : 0;
    };
    return std::clamp(side(left) - side(right), -1, 1);
  }
  if (left.type != kInvalidOid) return CompareTyped(left, right);
  if (!left.bytes.empty()) return CompareNumericEncoded(left.bytes, right.bytes);
  return left.number < right.number ? -1 : (left.number > right.number ? 1 : 0);
}

int CompareBounds(const RangeBound& left, const RangeBound& right) {
  const int order = CompareBoundValues(left, right);
  if (order != 0 || left.is_infinite) return order;
  const auto side = [](const RangeBound& bound) {
    return bound.is_inclusive ? 0 : (bound.is_lower ? 1 : -1);
  };
  return std::clamp(side(left) - side(right), -1, 1);
}

bool TakeRange(std::string_view* bytes, Range* out) {
  if (bytes->empty()) return false;
  const auto flags = static_cast<uint8_t>((*bytes)[0]);
  bytes->remove_prefix(1);
  *out = Range();
  out->is_empty = (flags & kEmpty) != 0;
  if (out->is_empty) return true;
  out->form = static_cast<Range::Form>(flags >> kFormShift);
  out->lower.is_infinite = (flags & kLowerInfinite) != 0;
  out->lower.is_inclusive = (flags & kLowerInclusive) != 0;
  out->upper.is_lower = false;
  out->upper.is_infinite = (flags & kUpperInfinite) != 0;
  out->upper.is_inclusive = (flags & kUpperInclusive) != 0;
  if (out->form == Range::Form::kTyped) {
    if (bytes->size() < sizeof(Oid)) {
      *bytes = {};
      return false;
    }
    out->lower.type = out->upper.type = LoadLittleEndian<Oid>(bytes->data());
    bytes->remove_prefix(sizeof(Oid));
  }
  if (TakeBound(bytes, out->form, &out->lower) && TakeBound(bytes, out->form, &out->upper)) {
    return true;
  }
  *bytes = {};  // Damaged: there is nothing more to read.
  return false;
}

void AppendRange(const Range& range, std::string* out) {
  if (range.is_empty) {
    out->push_back(static_cast<char>(kEmpty));
    return;
  }
  uint8_t flags = static_cast<uint8_t>(static_cast<uint8_t>(range.form) << kFormShift);
  if (range.lower.is_infinite) flags |= kLowerInfinite;
  if (range.lower.is_inclusive) flags |= kLowerInclusive;
  if (range.upper.is_infinite) flags |= kUpperInfinite;
  if (range.upper.is_inclusive) flags |= kUpperInclusive;
  out->push_back(static_cast<char>(flags));
  if (range.form == Range::Form::kTyped) {
    AppendLittleEndian(out, range.lower.is_infinite ? range.upper.type : range.lower.type);
  }
  AppendBound(range.lower, range.form, out);
  AppendBound(range.upper, range.form, out);
}

Result<Range> MakeRange(const RangeType& type, RangeBound lower, RangeBound upper) {
  if (CompareBoundValues(lower, upper) > 0) {
    return Error(ErrorCode::kDataException)
        .Message("range lower bound must be less than or equal to range upper bound");
  }
  if (!HoldsAnything(lower, upper)) return Range();
  if (type.is_discrete) {
    HELIOS_TRY(MakeCanonical(type.subtype, true, &lower));
    HELIOS_TRY(MakeCanonical(type.subtype, false, &upper));
  }
  return Between(FormOf(type), lower, upper);
}

int CompareRanges(std::string_view left, std::string_view right) {
  Range a;
  Range b;
  while (true) {
    const bool has_a = TakeRange(&left, &a);
    const bool has_b = TakeRange(&right, &b);
    if (!has_a || !has_b) return (has_a ? 1 : 0) - (has_b ? 1 : 0);
    if (const int order = CompareOne(a, b); order != 0) return order;
  }
}

uint64_t HashRanges(std::string_view bytes) {
  const auto hash = [](const RangeBound& bound) -> uint64_t {
    if (bound.is_infinite) return 1;
    const uint64_t value = bound.type != kInvalidOid ? HashTyped(bound)
                           : bound.bytes.empty()     ? HashInt(static_cast<uint64_t>(bound.number))
                                                     : HashNumericEncoded(bound.bytes);
    return HashCombine(bound.is_inclusive ? 2 : 3, value);
  };
  uint64_t result = 0;
  for (Range range; TakeRange(&bytes, &range);) {
    result =
        HashCombine(result, range.is_empty ? 4 : HashCombine(hash(range.lower), hash(range.upper)));
  }
  return result;
}

bool RangesOverlap(std::string_view left, std::string_view right) {
  Range a;
  Range b;
  if (!TakeFilled(&left, &a) || !TakeFilled(&right, &b)) return false;
  while (true) {
    if (CompareBounds(a.upper, b.lower) < 0) {
      if (!TakeFilled(&left, &a)) return false;
    } else if (CompareBounds(b.upper, a.lower) < 0) {
      if (!TakeFilled(&right, &b)) return false;
    } else {
      return true;
    }
  }
}

namespace {
// Requires: `inner` is not empty, and not before an inner range that was asked for earlier.
bool Covers(std::string_view* rest, Range* outer, const Range& inner) {
  while (CompareBounds(outer->upper, inner.upper) < 0) {
    if (!TakeFilled(rest, outer)) return false;
  }
  return CompareBounds(outer->lower, inner.lower) <= 0;
}
}  // namespace

bool RangesContain(std::string_view outer, std::string_view inner) {
  Range a;
  Range b;
  if (!TakeFilled(&inner, &b)) return true;
  if (!TakeFilled(&outer, &a)) return false;
  do {
    if (!Covers(&outer, &a, b)) return false;
  } while (TakeFilled(&inner, &b));
  return true;
}

bool RangesContainValue(std::string_view ranges, const RangeBound& value) {
  Range point;
  point.is_empty = false;
  point.lower = point.upper = value;
  point.lower.is_lower = true;
  point.upper.is_lower = false;
  Range range;
  return TakeFilled(&ranges, &range) && Covers(&ranges, &range, point);
}

bool FindExtent(std::string_view bytes, RangeBound* lower, RangeBound* upper) {
  Range range;
  if (!TakeFilled(&bytes, &range)) return false;
  *lower = range.lower;
  do {
    *upper = range.upper;
  } while (TakeFilled(&bytes, &range));
  return true;
}

namespace {
struct Extents {
  RangeBound left_lower, left_upper, right_lower, right_upper;
  bool are_known;

  Extents(std::string_view left, std::string_view right)
      : are_known(FindExtent(left, &left_lower, &left_upper) &&
                  FindExtent(right, &right_lower, &right_upper)) {}
};
}  // namespace

bool RangesBefore(std::string_view left, std::string_view right) {
  const Extents both(left, right);
  return both.are_known && CompareBounds(both.left_upper, both.right_lower) < 0;
}
bool RangesNotRightOf(std::string_view left, std::string_view right) {
  const Extents both(left, right);
  return both.are_known && CompareBounds(both.left_upper, both.right_upper) <= 0;
}
bool RangesNotLeftOf(std::string_view left, std::string_view right) {
  const Extents both(left, right);
  return both.are_known && CompareBounds(both.left_lower, both.right_lower) >= 0;
}
bool RangesTouch(std::string_view left, std::string_view right) {
  const Extents both(left, right);
  return both.are_known &&
         (Meet(both.left_upper, both.right_lower) || Meet(both.right_upper, both.left_lower));
}

Result<std::string> UniteRanges(std::string_view left, std::string_view right) {
  Range a;
  Range b;
  if (!TakeFilled(&left, &a)) return std::string(right);
  if (!TakeFilled(&right, &b)) return Encode(a);
  const bool is_apart = CompareBounds(a.upper, b.lower) < 0 || CompareBounds(b.upper, a.lower) < 0;
  if (is_apart && !Meet(a.upper, b.lower) && !Meet(b.upper, a.lower)) {
    return Error(ErrorCode::kDataException)
        .Message("result of range union would not be contiguous");
  }
  Widen(b, &a);
  return Encode(a);
}

std::string IntersectRanges(std::string_view left, std::string_view right) {
  Range a;
  Range b;
  if (!TakeFilled(&left, &a) || !TakeFilled(&right, &b)) return Encode(Range());
  return Encode(Intersection(a, b));
}

Result<std::string> SubtractRange(std::string_view left, std::string_view right) {
  Range a;
  Range b;
  const std::string_view whole = left;
  if (!TakeFilled(&left, &a) || !TakeFilled(&right, &b)) return std::string(whole);
  const Range before = PartBefore(a, b);
  const Range behind = PartBehind(a, b);
  if (!before.is_empty && !behind.is_empty) {
    return Error(ErrorCode::kDataException)
        .Message("result of range difference would not be contiguous");
  }
  return Encode(before.is_empty ? behind : before);
}

std::string MergeRanges(std::string_view ranges) {
  Range all;
  for (Range range; TakeFilled(&ranges, &range);) Widen(range, &all);
  return Encode(all);
}

std::string RangeBehind(std::string_view range) {
  Range behind;
  if (!TakeFilled(&range, &behind) || behind.upper.is_infinite) return "";
  behind.lower = Complement(behind.upper);
  behind.upper = RangeBound();
  behind.upper.is_lower = false;
  behind.upper.is_infinite = true;
  return Encode(behind);
}

std::string MakeMultirange(std::string_view ranges) {
  std::vector<Range> sorted;
  for (Range range; TakeFilled(&ranges, &range);) sorted.push_back(range);
  std::ranges::stable_sort(sorted,
                           [](const Range& a, const Range& b) { return CompareOne(a, b) < 0; });
  std::string out;
  Range last;
  for (const Range& range : sorted) {
    const bool has_gap = !last.is_empty && CompareBounds(last.upper, range.lower) < 0 &&
                         !Meet(last.upper, range.lower);
    if (has_gap) {
      AppendRange(last, &out);
      last = range;
    } else {
      Widen(range, &last);
    }
  }
  if (!last.is_empty) AppendRange(last, &out);
  return out;
}

std::string IntersectMultiranges(std::string_view left, std::string_view right) {
  std::string out;
  Range a;
  Range b;
  if (!TakeFilled(&left, &a) || !TakeFilled(&right, &b)) return out;
  while (true) {
    const Range common = Intersection(a, b);
    if (!common.is_empty) AppendRange(common, &out);
    const bool left_ends_first = CompareBounds(a.upper, b.upper) < 0;
    if (!(left_ends_first ? TakeFilled(&left, &a) : TakeFilled(&right, &b))) return out;
  }
}

std::string SubtractMultirange(std::string_view left, std::string_view right) {
  std::string out;
  Range taken;
  bool has_taken = TakeFilled(&right, &taken);
  for (Range rest; TakeFilled(&left, &rest);) {
    while (has_taken && !rest.is_empty) {
      if (CompareBounds(rest.upper, taken.lower) < 0) break;  // The next of `left` may meet it.
      const Range before = PartBefore(rest, taken);
      if (!before.is_empty) AppendRange(before, &out);
      rest = PartBehind(rest, taken);
      if (!rest.is_empty) has_taken = TakeFilled(&right, &taken);
    }
    if (!rest.is_empty) AppendRange(rest, &out);
  }
  return out;
}

}  // namespace helios
