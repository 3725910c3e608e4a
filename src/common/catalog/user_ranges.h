// Range types that users made. With each one go the type of its multiranges and the functions that
// make values of the two; they are objects of their own, which nobody drops alone.
#pragma once

#include <string_view>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/types/range_type.h"

namespace helios::catalog {

// pg_language: functions of the server. In the catalog they are the constructors of users' ranges.
inline constexpr std::string_view kInternalLanguage = "internal";

// `type`: of ranges or of multiranges. Without a subtype when the snapshot has no such range type.
RangeType DescribeRange(const Snapshot& snapshot, Oid type);

// What goes with the range type; nothing for any other object.
std::vector<Oid> PartsOfRange(const Snapshot& snapshot, const Object& object);
// The range type that the object goes with; null: it is no such part.
const UserType* RangeOfPart(const Snapshot& snapshot, const Object& part);

}  // namespace helios::catalog
