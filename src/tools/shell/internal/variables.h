// The shell's variables. Those that steer the shell take only values that it understands.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace helios::shell {

// On, true, yes or 1 in any case, and their opposites. Nothing when the word is neither.
std::optional<bool> ReadSwitch(std::string_view word);

// Thread safety: none.
class Variables {
 public:
  // Those that steer the shell have their defaults.
  Variables();

  // Returns what is wrong with name or value, and then changes nothing. Empty: nothing.
  std::string Set(const std::string& name, const std::string& value);
  // One that steers the shell gets its default back, a switch is off.
  void Unset(const std::string& name);

  std::optional<std::string> Find(std::string_view name) const;
  // The value of a variable that steers the shell.
  const std::string& Of(std::string_view name) const { return values_.find(name)->second; }
  bool IsOn(std::string_view name) const { return ReadSwitch(Of(name)).value_or(false); }

  const std::map<std::string, std::string, std::less<>>& all() const { return values_; }

 private:
  std::map<std::string, std::string, std::less<>> values_;
};

}  // namespace helios::shell
