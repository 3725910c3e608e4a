// The triggers that PostgreSQL has for each foreign key.
//
// Foreign keys work without them here. A table has one only while it is disabled: DISABLE TRIGGER
// ALL leaves it as a note that the table goes without its side of the key.
#pragma once

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/catalog/trigger.h"

namespace helios::catalog {

// Their functions, RI_FKey_check_ins and RI_FKey_noaction_del, which have no record. The first one
// is of the table with the foreign key, the other one of the table that it references.
inline constexpr Oid kCheckReferences = 1644;
inline constexpr Oid kCheckReferenced = 1654;

inline bool IsOfKey(const Trigger& trigger) {
  return trigger.function == kCheckReferences || trigger.function == kCheckReferenced;
}

// Whether rows of the table go without what `function` stands for. `key`: the constraint's OID.
inline bool IsOff(const Table& table, Oid key, Oid function) {
  return std::ranges::any_of(table.triggers, [&](const Trigger& trigger) {
    return trigger.function == function && trigger.constraint == key && trigger.enabled == 'D';
  });
}

}  // namespace helios::catalog
