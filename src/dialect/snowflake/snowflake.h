// Snowflake's dialect of SQL, and what a protocol needs to look into its texts.
//
// Thread safety: any thread. All that is returned by reference lives for ever.
#pragma once

#include <string_view>
#include <vector>

#include "dialect/common/parser/syntax.h"
#include "query/sql/dialect.h"

namespace helios::sql {

// Has no modes. `?` and `:1` are the parameters $1 and so on. Statements of a text are read one
// after the other, so that those before an error run.
const Dialect& Snowflake();

namespace dialect::snowflake {

// From the name that Snowflake's clients see to the stored one, and back: ORDERS is stored orders.
using dialect::SwapCase;

inline constexpr Lexis kLexis = {.has_backslashes = true,
                                 .name_case = NameCase::kSwapped,
                                 .escapes = Escapes::kSnowflake,
                                 .has_slash_comments = true,
                                 .has_dollar_texts = true,
                                 .has_dollar_variables = true,
                                 .has_stages = true};
// For a Parser, and its signs() for a Lexer.
const Syntax& SyntaxOf();
const binder::Rules& RulesOf();

// The statements of a text, without their semicolons and the comments around them. They are not
// checked.
std::vector<std::string_view> SplitStatements(std::string_view text);

}  // namespace dialect::snowflake
}  // namespace helios::sql
