#pragma once

#include <span>
#include <string_view>

#include "common/base/status.h"
#include "common/expr/kernel/kernel.h"
#include "common/types/type_lookup.h"

namespace helios::expr {

// 42804 when comparing the records meets two fields, one of each, whose types do not compare, or
// one record ends before the other. What a field before that decides needs no more fields.
Status CheckComparable(std::string_view left, std::string_view right, const TypeLookup* lookup);

// *= and its kin, which compare records by the bytes of their fields.
std::span<const KernelEntry> RecordKernels();

}  // namespace helios::expr
