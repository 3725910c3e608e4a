#include "query/sql/long_names.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

bool UsesLongName(std::string_view text, const catalog::Snapshot& snapshot) {
  const std::vector<std::string> names = FindLongIdentifiers(text);
  if (names.empty()) return false;
  const auto is_used = [&names](const auto& part) {
    return std::ranges::count(names, part.name) != 0;
  };
  for (const auto& [oid, object] : snapshot.objects()) {
    if (is_used(*object)) return true;
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (std::ranges::any_of(table.columns, is_used) ||
        std::ranges::any_of(table.constraints, is_used)) {
      return true;
    }
  }
  return false;
}

}  // namespace helios::sql
