// \if, \elif, \else and \endif: which parts of a script run.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace helios::shell {

// The branches that are open. Thread safety: none.
class Conditions {
 public:
  // Whether statements and commands run here.
  bool IsActive() const { return open_.empty() || open_.back().state == State::kRuns; }
  bool IsOpen() const { return !open_.empty(); }

  static bool Knows(std::string_view command);
  // Takes one of the commands. `is_true` evaluates its argument and is asked only when that
  // matters. What has been typed of a statement inside a branch that does not run is cut off
  // `query`. Returns what is wrong; empty: nothing.
  std::string Take(std::string_view command, const std::function<bool()>& is_true,
                   std::string* query);

 private:
  enum class State : unsigned char {
    kRuns,
    kWaits,  // No branch has run yet.
    kOver,   // One has, or the whole is inside a branch that does not run.
  };
  struct Branch {
    State state;
    size_t query_length;  // Where the branch began.
    bool is_else = false;
  };
  std::vector<Branch> open_;
};

}  // namespace helios::shell
