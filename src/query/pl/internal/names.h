// What the names in a PL/pgSQL body mean.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "query/pl/internal/tree.h"

namespace helios::pl {

// The variable that `names` begin with, seen from an entry of tree.names, and how many of them lead
// to it: 1, or 2 after the label of its block. The innermost block wins. Names may go on behind a
// variable only if `has_fields` says so.
std::optional<std::pair<VariableId, size_t>> FindName(
    const Tree& tree, uint32_t seen_from, std::span<const std::string> names,
    const std::function<bool(VariableId)>& has_fields);

}  // namespace helios::pl
