#include "common/expr/leakproof.h"

#include <algorithm>

namespace helios::expr {

namespace {

constexpr Oid kLeakproof[] = {
#define HELIOS_LEAKPROOF(oid, name) oid,
#include "common/expr/tables/generated/leakproof.def"
#undef HELIOS_LEAKPROOF
};
static_assert(std::ranges::is_sorted(kLeakproof));

}  // namespace

bool IsLeakproof(Oid function) { return std::ranges::binary_search(kLeakproof, function); }

}  // namespace helios::expr
