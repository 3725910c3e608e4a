// What a text in a file looks like.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/types/type.h"

namespace helios::files {

// A value is of a kind only if its type gives the same text back, but for spelling: "007" and
// "+49 30" are texts, since a number would lose their beginnings.
enum class ValueKind : uint8_t {
  kNone,  // NULL: goes with every kind.
  kBool,
  kInteger,      // Fits bigint.
  kLongInteger,  // The same, but double precision would change it.
  kNumeric,
  kLongNumeric,
  kFloat,      // With an exponent, or NaN, or infinite.
  kLongFloat,  // Such values beside long integers: only numeric holds both.
  kDate,
  kTime,
  kTimestamp,
  kTimestamptz,
  kUuid,
  kText,
};

// `text` is not NULL.
ValueKind KindOf(std::string_view text);
// The kind of a column that holds values of both.
ValueKind Merge(ValueKind a, ValueKind b);
SqlType TypeOf(ValueKind kind);
// Whether a column of the kind takes such a value as it is.
bool Takes(ValueKind column, ValueKind value);

}  // namespace helios::files
