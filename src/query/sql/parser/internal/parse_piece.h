// The steps of Parse, for texts that are parsed a piece at a time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "query/sql/parser/internal/text_map.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

// Whether the grammar may see the text. `cuts`, if not null: where the text can be cut.
Status CheckText(std::string_view text, const TextMap& map, const ParseOptions& options,
                 std::vector<size_t>* cuts);

// The statements from byte `begin` to `end` of a checked text, located and with errors as in the
// whole.
Result<std::vector<RawStatement>> ParsePiece(std::string_view text, size_t begin, size_t end,
                                             const TextMap& map, const ParseOptions& options);

}  // namespace helios::sql
