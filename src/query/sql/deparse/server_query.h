// What stands in text for ast::FromSubquery::of_server.
#pragma once

#include <string_view>

namespace helios::sql {

// The alias of such a query over the catalog. In the stored text of a view, it keeps PostgreSQL's
// rules under those of any dialect. Anybody can write the alias, so it gives no rights.
inline constexpr std::string_view kServerQueryAlias = "(query of the server)";

}  // namespace helios::sql
