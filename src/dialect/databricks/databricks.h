// Databricks' dialect of SQL, and what a protocol needs to look into its texts.
//
// Thread safety: any thread. All that is returned by reference lives for ever.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/syntax.h"
#include "query/sql/dialect.h"

namespace helios::sql {

// Has no modes: it is Databricks' with ANSI_MODE. Names match in any case.
const Dialect& Databricks();

namespace dialect::databricks {

inline constexpr Lexis kLexis = {.name_begin = '`',
                                 .name_end = '`',
                                 .double_quotes_hold_text = true,
                                 .has_backslashes = true,
                                 .escapes = Escapes::kDatabricks,
                                 .has_nested_comments = true,
                                 .has_dollar_texts = true,
                                 .has_raw_texts = true,
                                 .has_number_suffixes = true};
// For a Parser, and its signs() for a Lexer.
const Syntax& SyntaxOf();
const binder::Rules& RulesOf();

// The names of the markers `:name` in the first statement, by first appearance: they are the
// parameters $1 and so on. Markers `?` are numbered by position, and have no names. Of a statement
// with an error, the names before the error.
std::vector<std::string> ParameterNames(std::string_view text);

}  // namespace dialect::databricks
}  // namespace helios::sql
