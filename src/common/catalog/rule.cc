#include "common/catalog/rule.h"

#include <algorithm>

namespace helios::catalog {

std::vector<const Rule*> RulesOf(const Snapshot& snapshot, Oid table) {
  std::vector<const Rule*> rules;
  for (const Object* user : snapshot.UsersOf(table)) {
    if (user->kind() == ObjectKind::kRule) rules.push_back(static_cast<const Rule*>(user));
  }
  std::ranges::stable_sort(rules, {}, &Rule::name);
  return rules;
}

std::string_view WordOf(Rule::Event event) {
  if (event == Rule::Event::kInsert) return "INSERT";
  return event == Rule::Event::kUpdate ? "UPDATE" : "DELETE";
}

}  // namespace helios::catalog
