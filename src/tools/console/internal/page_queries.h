// The fixed SQL behind the console's pages. Thread safety: any thread.
#pragma once

#include <array>
#include <span>
#include <string_view>

namespace helios::protocol::console {

// One statement of a route below /console/api/. Each fails by itself, so a page shows all that its
// role may see.
struct PageQuery {
  std::string_view method;
  std::string_view route;  // "storage/" takes the rest of the path as the field "id".
  std::string_view part;   // Its name in the answer.
  std::string_view sql;
  // The request's fields that are bound to $1, $2, ... An absent field is NULL.
  std::array<std::string_view, 3> fields = {};
};
std::span<const PageQuery> PageQueries();

}  // namespace helios::protocol::console
