#pragma once

#include <cstdint>

#include "common/types/search/characters.h"

namespace helios {

// Whether labels of ltree may have the character.
inline bool IsLabelCode(uint32_t code) {
  return code == '_' || code == '-' || IsLetterOrDigitCode(code);
}

}  // namespace helios
