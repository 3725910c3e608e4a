#pragma once

#include <optional>
#include <utility>

#include "common/base/bounded_work.h"
#include "common/base/status.h"

namespace helios {

// RunBounded for work that returns a Result.
template <typename Work>
auto ComputeBounded(WorkLimits limits, const Work& work) -> decltype(work()) {
  std::optional<decltype(work())> result;
  HELIOS_TRY(RunBounded(limits, [&] {
    result.emplace(work());
    return Status::Ok();
  }));
  return *std::move(result);
}

}  // namespace helios
