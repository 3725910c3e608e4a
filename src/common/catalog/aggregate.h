// What CREATE AGGREGATE says of an aggregate besides its name, arguments and result. Those are a
// routine's: routine.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/types/type.h"

namespace helios::catalog {

struct Aggregate {
  // Functions are OIDs, of users' functions or built-in ones. kInvalidOid: there is none.
  struct Steps {
    Oid transition = kInvalidOid;
    Oid state = kInvalidOid;             // The type of the state; may be polymorphic.
    std::optional<std::string> initial;  // The first state, as text. Absent: NULL.
    Oid final = kInvalidOid;             // Without one, the state is the result.
    bool final_extra = false;            // It takes the aggregate's arguments too, all NULL.
    char final_modify = 'r';             // PostgreSQL's letter in pg_aggregate.aggfinalmodify.
    int32_t state_bytes = 0;             // An estimate: shown only.
  };
  Steps plain;
  // For frames that leave rows behind, with the function that takes a row out of the state. Without
  // a transition, `plain` serves them too.
  Steps moving;
  Oid inverse = kInvalidOid;
  // States are never combined or written down, so that these are only shown.
  Oid combine = kInvalidOid;
  // With what ORDER BY … LIMIT 1 would give the same: shown only.
  Oid sort_operator = kInvalidOid;

  // The functions that there are.
  std::vector<Oid> Functions() const;
};

}  // namespace helios::catalog
