#include "tools/shell/internal/conditions.h"

#include <fmt/format.h>

#include <algorithm>

namespace helios::shell {

bool Conditions::Knows(std::string_view command) {
  return command == "if" || command == "elif" || command == "else" || command == "endif";
}

std::string Conditions::Take(std::string_view command, const std::function<bool()>& is_true,
                             std::string* query) {
  if (command == "if") {
    const State state = !IsActive() ? State::kOver : is_true() ? State::kRuns : State::kWaits;
    open_.push_back({state, query->size()});
    return "";
  }
  if (open_.empty()) return fmt::format("\\{}: no matching \\if", command);
  Branch& branch = open_.back();
  if (branch.is_else && command != "endif") {
    return fmt::format("\\{}: cannot occur after \\else", command);
  }
  if (branch.state != State::kRuns) query->resize(std::min(query->size(), branch.query_length));
  if (command == "endif") {
    open_.pop_back();
    return "";
  }
  branch.query_length = query->size();
  branch.is_else = command == "else";
  if (branch.state == State::kWaits) {
    if (branch.is_else || is_true()) branch.state = State::kRuns;
  } else {
    branch.state = State::kOver;
  }
  return "";
}

}  // namespace helios::shell
