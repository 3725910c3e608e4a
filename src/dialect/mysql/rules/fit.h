// What a column makes of a text that does not fit it: an error, or the nearest value and a warning.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/type_lookup.h"
#include "common/types/io.h"

namespace helios::sql::mysql {

// Of sql_mode.
struct Fitting {
  bool is_strict = true;
  bool allows_zero_date = false;
};

struct Fitted {
  std::string text;  // The type's input function reads it. Of byte strings: the bytes.
  Status warning;
};

// With `is_strict` what would be a warning is the error.
Result<Fitted> FitText(std::string_view text, SqlType type, std::string_view column,
                       Fitting fitting, const catalog::CatalogTypeLookup& lookup,
                       const TextFormat& format);

// What a column of the type has where NULL may not stand and nobody has said more, as Fitted::text.
std::string ImplicitDefault(SqlType type, const catalog::CatalogTypeLookup& lookup);

// Empty: the type is none.
std::vector<std::string> SetMembersOf(Oid type, const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::sql::mysql
