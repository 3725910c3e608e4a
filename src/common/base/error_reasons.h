#pragma once

#include <cstdint>

namespace helios {

// Tells apart errors that share a code. The list, with the subjects of each, is error_reasons.def.
enum class ErrorReason : uint16_t {
  kNone = 0,
#define HELIOS_ERROR_REASON(name, number) name = number,
#include "common/base/error_reasons.def"
#undef HELIOS_ERROR_REASON
};

}  // namespace helios
