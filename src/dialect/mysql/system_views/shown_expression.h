#pragma once

#include <string>
#include <string_view>

namespace helios::sql::mysql {

// `name`
std::string ShowName(std::string_view name);
// 'text'
std::string ShowText(std::string_view text);

// An expression of the catalog as MySQL writes it: a check, a default, a part of a key. What only
// PostgreSQL's clients can have written stays as it is.
std::string ShowExpression(std::string_view stored);

}  // namespace helios::sql::mysql
