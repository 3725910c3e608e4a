// Triggers that do the work of a statement on a view, which has no rows of its own.
#pragma once

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/catalog/trigger.h"

namespace helios::catalog {

// INSTEAD OF: a further bit of Trigger::type.
inline constexpr uint8_t kInsteadOf = 1 << 6;

// Whether the view has one for the event: Trigger::kInsert and others.
inline bool HasInsteadOf(const Table& view, uint8_t event) {
  const auto replaces = [event](const Trigger& trigger) { return trigger.Is(kInsteadOf | event); };
  return std::ranges::any_of(view.triggers, replaces);
}

}  // namespace helios::catalog
