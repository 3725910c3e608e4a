#include "query/session/transactions/isolation.h"

#include <algorithm>
#include <iterator>

#include "common/base/check.h"

namespace helios::compute {

namespace {

using sql::ast::IsolationLevel;

struct Row {
  std::string_view name;
  IsolationLevel level;
  Isolation isolation;
};

constexpr Row kRows[] = {
    {"read committed", IsolationLevel::kReadCommitted, Isolation::kReadCommitted},
    {"read uncommitted", IsolationLevel::kReadUncommitted, Isolation::kReadCommitted},
    {"repeatable read", IsolationLevel::kRepeatableRead, Isolation::kRepeatableRead},
    {"serializable", IsolationLevel::kSerializable, Isolation::kSerializable},
};

const Row& Find(std::string_view name) {
  const Row* const found = std::ranges::find(kRows, name, &Row::name);
  HELIOS_CHECK(found != std::end(kRows));
  return *found;
}

}  // namespace

std::string_view IsolationName(IsolationLevel level) {
  const Row* const found = std::ranges::find(kRows, level, &Row::level);
  HELIOS_CHECK(found != std::end(kRows));
  return found->name;
}

IsolationLevel IsolationLevelOf(std::string_view name) { return Find(name).level; }

Isolation IsolationOf(std::string_view name) { return Find(name).isolation; }

}  // namespace helios::compute
