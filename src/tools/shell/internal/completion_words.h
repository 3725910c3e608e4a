// Reads what has been typed, for completion.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace helios::shell {

std::string UpperWord(std::string_view text);
std::string LowerWord(std::string_view text);

// The words of an unfinished statement in upper case. Commas and parentheses are words of their
// own; quoted names keep their quotes and their case.
std::vector<std::string> SplitWords(std::string_view text);

}  // namespace helios::shell
