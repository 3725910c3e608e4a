#pragma once

#include <cstdint>

#include "common/expr/function.h"

namespace helios::expr {

// The next bits of the session's sequence, which setseed() repeats.
uint64_t RandomBits(FunctionCall& call);

// From 0 to `maximum`, each as likely.
uint64_t RandomUpTo(FunctionCall& call, uint64_t maximum);

}  // namespace helios::expr
