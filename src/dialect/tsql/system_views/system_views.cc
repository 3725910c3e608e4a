// The views of sys and INFORMATION_SCHEMA, as queries over PostgreSQL's catalogs.
#include <algorithm>

#include "dialect/tsql/procedural/batch.h"
#include "dialect/tsql/tsql.h"

namespace helios::sql::dialect::tsql {

namespace {

struct SystemView {
  std::string_view name;
  std::string_view query;
};
constexpr SystemView kSystemViews[] = {
#define HELIOS_VIEW(name, query) {name, query},
#include "dialect/tsql/system_views/system_views.def"
#undef HELIOS_VIEW
};

// `scope`: the condition on the schema of an object.
std::string ExpandView(std::string_view name, std::string_view scope) {
  const auto* const view = std::ranges::find(kSystemViews, name, &SystemView::name);
  if (view == std::end(kSystemViews)) return "";
  std::string query;
  std::string_view rest = view->query;
  for (size_t open = 0; (open = rest.find('{')) != std::string_view::npos;) {
    const size_t close = rest.find('}', open);
    const std::string_view part = rest.substr(open + 1, close - open - 1);
    query += rest.substr(0, open);
    query += part == "name"    ? fmt::format("::varchar(128) COLLATE pg_catalog.{}", kCollation)
             : part == "scope" ? std::string(scope)
                               : "(" + ExpandView(part, scope) + ")";
    rest.remove_prefix(close + 1);
  }
  return query.append(rest);
}

}  // namespace

std::string QueryOfSystemView(std::string_view name, bool is_of_temporary_tables) {
  const bool is_for_functions = name.find('.') == std::string_view::npos;
  return ExpandView(name, is_for_functions         ? "true"
                          : is_of_temporary_tables ? "n.is_temporary"
                                                   : "NOT n.is_temporary");
}

}  // namespace helios::sql::dialect::tsql
