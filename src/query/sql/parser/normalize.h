#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"

namespace helios::sql {

// A number or a text that stood in a statement.
struct LiftedConstant {
  std::string text;
  Oid type = kInvalidOid;  // kInvalidOid: a text in quotes, whose type its place tells.
};

// A statement with $1, $2 … in the place of constants: statements that differ in these alone have
// the same text.
struct NormalizedStatement {
  std::string text;
  std::vector<LiftedConstant> constants;
};

// Takes constants out of a short SELECT, INSERT, UPDATE or DELETE. Those stay that say what the
// statement is, as in LIMIT 1, ORDER BY 2, interval '1 day' and numeric(10,2). None: it is another
// statement, or has something that is not worth the look, as comments and parameters.
// Requires: standard_conforming_strings is on.
std::optional<NormalizedStatement> Normalize(std::string_view sql);

}  // namespace helios::sql
