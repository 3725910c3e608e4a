#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/range_type.h"
#include "common/types/type.h"

namespace helios {

struct TextFormat;
class TypeLookup;

// The range type, built in or a user's, by the type of ranges or that of multiranges; null for any
// other type. The result lives as long as the lookup, which may be null.
const RangeType* FindRangeType(Oid type, const TypeLookup* lookup);

// A bound of a range. Its value is a number for the subtypes that lie as int8, for int4 and date.
struct RangeBound {
  int64_t number = 0;
  // The value at rest, of numeric and of all other subtypes.
  std::string_view bytes;
  Oid type = kInvalidOid;  // Of `bytes`, if they are no numeric.
  bool is_lower = true;
  bool is_infinite = false;
  bool is_inclusive = false;  // Never of an infinite one.
};

// A value of the subtype as it lies in a Vector; null: no bound on this side. The bound may refer
// to the value's bytes.
RangeBound MakeBound(const RangeType& type, const void* value, bool is_lower, bool is_inclusive);

// By value alone, an infinite bound below or above all.
int CompareBoundValues(const RangeBound& left, const RangeBound& right);
// By where they cut the line of values: [5 lies before (5, and 5) before 5].
int CompareBounds(const RangeBound& left, const RangeBound& right);

struct Range {
  // How the bounds lie in the encoded range. Those of kTyped lie behind the OID of their type.
  enum class Form : uint8_t { kInt32 = 0, kInt64 = 1, kNumeric = 2, kTyped = 3 };
  Form form = Form::kInt32;
  bool is_empty = true;  // Form and bounds say nothing then.
  RangeBound lower;
  RangeBound upper;
};

// A multirange at rest is its ranges, one behind the other, in order, none of them empty, with gaps
// between them. So what takes encoded values takes ranges and multiranges alike, also one of each:
// a range counts as a multirange of at most one. docs/formats/rows.md has the bytes.

// Takes the first range from the front of `*bytes`, which it refers to. False: there is none.
bool TakeRange(std::string_view* bytes, Range* out);
void AppendRange(const Range& range, std::string* out);

// The range between two bounds, in the canonical form of its type. 22000 when the lower is above
// the upper; 22003 or 22008 when the canonical bound is no value of the subtype.
Result<Range> MakeRange(const RangeType& type, RangeBound lower, RangeBound upper);

// Order as PostgreSQL's: empty ranges first, then by lower bound, then by upper.
int CompareRanges(std::string_view left, std::string_view right);
uint64_t HashRanges(std::string_view bytes);

// Operators of ranges and multiranges; all but Contains are false where one side is empty.
bool RangesOverlap(std::string_view left, std::string_view right);   // &&
bool RangesContain(std::string_view outer, std::string_view inner);  // @>
bool RangesContainValue(std::string_view ranges, const RangeBound& value);
bool RangesBefore(std::string_view left, std::string_view right);      // <<
bool RangesNotRightOf(std::string_view left, std::string_view right);  // &<
bool RangesNotLeftOf(std::string_view left, std::string_view right);   // &>
bool RangesTouch(std::string_view left, std::string_view right);       // -|-
// The outermost bounds. False: the value is empty.
bool FindExtent(std::string_view bytes, RangeBound* lower, RangeBound* upper);

// + * - of two ranges. Union and difference are 22000 when the result would not be one range.
Result<std::string> UniteRanges(std::string_view left, std::string_view right);
std::string IntersectRanges(std::string_view left, std::string_view right);
Result<std::string> SubtractRange(std::string_view left, std::string_view right);
// The smallest range over all of them, which may lie behind one another in any order.
std::string MergeRanges(std::string_view ranges);

// All values behind those of a range, as a range without an end; nothing: there are none.
std::string RangeBehind(std::string_view range);

// The multirange of ranges in any order, behind one another as TakeRange reads them.
std::string MakeMultirange(std::string_view ranges);
std::string IntersectMultiranges(std::string_view left, std::string_view right);
std::string SubtractMultirange(std::string_view left, std::string_view right);

// Text and wire forms of a range or multirange type. 22P02, 22P03, 22000 and the subtype's errors.
Result<std::string> ParseRangeText(Oid type, std::string_view text, const TextFormat& format);
Status FormatRangeText(Oid type, std::string_view bytes, const TextFormat& format,
                       std::string* out);
Result<std::string> ParseRangeBinary(Oid type, std::string_view bytes, const TextFormat& format);
Status FormatRangeBinary(Oid type, std::string_view bytes, const TextFormat& format,
                         std::string* out);

}  // namespace helios
