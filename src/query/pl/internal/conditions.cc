#include "query/pl/internal/conditions.h"

#include <algorithm>

namespace helios::pl {
namespace {

struct NamedState {
  std::string_view name;
  std::string_view sqlstate;
};

constexpr NamedState kConditions[] = {
#define HELIOS_CONDITION(name, sqlstate) {name, sqlstate},
#include "query/pl/internal/conditions.def"
#undef HELIOS_CONDITION
};

}  // namespace

std::vector<std::string_view> FindCondition(std::string_view name) {
  const auto found = std::ranges::equal_range(kConditions, name, {}, &NamedState::name);
  std::vector<std::string_view> states;
  for (const NamedState& condition : found) states.push_back(condition.sqlstate);
  return states;
}

}  // namespace helios::pl
