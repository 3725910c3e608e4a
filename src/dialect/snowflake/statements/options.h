// The options behind a statement: TYPE = CSV, NULL_IF = ('a', 'b'), FILE_FORMAT = (TYPE = JSON).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/snowflake/statements/reading.h"

namespace helios::protocol::snowflake {

// By name in upper case; an option inside of another is "FILE_FORMAT.TYPE". A value is what a text
// holds, or a word, a name or a number as it is written.
using Options = std::map<std::string, std::vector<std::string>, std::less<>>;

// Up to the end, or to a closing parenthesis.
Options ReadOptions(Parser& parser);
// Removes those inside of `outer`, and gives them by their own names.
Options TakeInner(std::string_view outer, Options* options);

// Hands out options one by one, and keeps the first error. Thread safety: none.
class OptionReader {
 public:
  // `subject`: what has the options, for errors.
  OptionReader(Options options, std::string_view subject)
      : options_(std::move(options)), subject_(subject) {}

  std::optional<std::vector<std::string>> List(std::string_view name);
  std::string Text(std::string_view name, std::string_view otherwise = "");
  // In upper case. Any but the choices is refused, and the first of them is the default.
  std::string Choice(std::string_view name, std::initializer_list<std::string_view> choices);
  bool Bool(std::string_view name, bool otherwise);
  int32_t Count(std::string_view name, int32_t otherwise);
  void FailValue(std::string_view name, std::string_view value);
  // 22023 for a wrong value. 0A000 for a refused one, and for an option that nobody has asked for.
  Status Finish() const;

 private:
  Options options_;
  const std::string subject_;
  Status error_;
};

}  // namespace helios::protocol::snowflake
