// What a column makes of a text that does not fit it: an error, or the nearest value and a warning.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/type_lookup.h"
#include "common/types/io.h"
#include "query/sql/psm.h"

namespace helios::sql::mysql {

// Of sql_mode.
struct Fitting {
  bool is_strict = true;
  bool allows_zero_date = false;
};

using psm::Fitted;

// With `is_strict` what would be a warning is the error.
Result<Fitted> FitText(std::string_view text, SqlType type, std::string_view column,
                       Fitting fitting, const catalog::CatalogTypeLookup& lookup,
                       const TextFormat& format);

// For the variables of stored programs, whose types have no entry in the catalog.
psm::Restriction OnlyLabels(std::vector<std::string> labels, Fitting fitting);
psm::Restriction OnlyMembers(std::vector<std::string> members, Fitting fitting);
psm::Restriction OnlyUnsigned(Fitting fitting);

// What a column of the type has where NULL may not stand and nobody has said more, as Fitted::text.
std::string ImplicitDefault(SqlType type, const catalog::CatalogTypeLookup& lookup);

// Empty: the type is none.
std::vector<std::string> SetMembersOf(Oid type, const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::sql::mysql
