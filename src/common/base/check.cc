#include "common/base/check.h"

#include <cstdio>
#include <cstdlib>

namespace helios::internal {

void CheckFailed(const char* condition, const char* file, int line) {
  std::fprintf(stderr, "%s:%d: check failed: %s\n", file, line, condition);
  std::fflush(stderr);
  std::abort();
}

}  // namespace helios::internal
