#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/types/type_lookup.h"
#include "storage_api/layout.h"

namespace helios::sql {

// The option `sort_key` of a table: the order of rows in its column segments. Users write it as an
// ORDER BY clause has it, with the names of columns. The catalog has their numbers, so that it
// holds whatever names they get. Columns that are dropped leave the key.
inline constexpr std::string_view kSortKeyOption = "sort_key";

// What the catalog stores for the text of a user. 22023 when it is no list of different columns of
// the table, all of types with an order.
Result<std::string> ReadSortKey(std::string_view text, const catalog::Table& table,
                                const TypeLookup& types);
// Whether all columns of the key still have an order; 22023 otherwise.
Status CheckSortKey(const catalog::Table& table, const TypeLookup& types);

// Empty: there is none.
std::vector<hidb::SortKeyPart> SortKeyOf(const catalog::Table& table);
std::string ShowSortKey(const catalog::Table& table);

}  // namespace helios::sql
