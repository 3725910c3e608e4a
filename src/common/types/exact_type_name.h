// Names of types for text that is parsed again, as that of a dump.
#pragma once

#include <string>

#include "common/types/io.h"

namespace helios {

// As FormatType, but it reads back as the same type. To the grammar, `character` and `bit` without
// a length have the length 1.
inline std::string FormatExactType(SqlType type, const TypeLookup* lookup) {
  std::string name = FormatType(type, lookup);
  const std::string element = name.substr(0, name.find('['));
  if (element == "character") return name.replace(0, element.size(), "bpchar");
  if (element == "bit") return name.replace(0, element.size(), "\"bit\"");
  return name;
}

}  // namespace helios
