// Looks into a client's SQL. Names are as the catalog stores
// them, unless a function says otherwise.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "dialect/snowflake/snowflake.h"

namespace helios::protocol::snowflake {

using sql::dialect::Parser;
using sql::dialect::SwapCase;
using sql::dialect::TokenKind;
using sql::dialect::Word;
using Names = std::vector<std::string>;

// The text outlives it.
Parser ParserOf(std::string_view sql);
// The parser's error, or 42601 unless it is at the end.
Status FinishReading(Parser& parser);
// `a.b`, or `IDENTIFIER('a.b')`.
Names ReadObjectName(Parser& parser);
// The same of a whole text.
Result<Names> ReadNamesOf(std::string_view text);
// A name in a connection's options, which needs no quotes even where SQL would want them.
std::string NameOfOption(std::string_view given);

// As clients are shown them, and as the values of options and locations have them.
std::string QuotedName(std::string_view name);
std::string QuotedNames(const Names& names);

// `word` in lower case. Also true where it stands in a text or a longer word.
bool Mentions(std::string_view sql, std::string_view word);

// How a statement begins: CREATE OR REPLACE TEMPORARY TABLE IF NOT EXISTS a.b. Words are in lower
// case, and all queries have the verb "select".
struct Heading {
  std::string verb;
  std::string object;  // Of CREATE, DROP, ALTER, DESCRIBE and SHOW.
  Names name;          // Of CREATE and DROP. Empty: it cannot be read.
  bool replaces = false;
  bool is_temporary = false;
  bool has_if = false;  // IF EXISTS or IF NOT EXISTS.
};
// Leaves the parser behind what it has read.
Heading ReadHeading(Parser& parser);

}  // namespace helios::protocol::snowflake
