#include "query/ddl/objects/mentioned_names.h"

#include <algorithm>

#include "common/catalog/partition.h"
#include "common/catalog/policy.h"
#include "common/catalog/routine.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "query/ddl/objects/stored_texts.h"

namespace helios::compute {

bool MayMention(const catalog::Object& object, std::string_view name) {
  // Quotes double these, or write them in other ways.
  if (name.find_first_of("\"'\\") != name.npos) return true;
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  const auto has_name = [&](std::string_view text) {
    const auto same = [&](char a, char b) { return lower(a) == lower(b); };
    return std::search(text.begin(), text.end(), name.begin(), name.end(), same) != text.end();
  };
  bool is_found = false;
  VisitExpressions(object, [&](const std::string& sql) { is_found = is_found || has_name(sql); });
  if (is_found) return true;
  if (object.kind() == catalog::ObjectKind::kTable) {
    const auto& table = static_cast<const catalog::Table&>(object);
    return has_name(table.view_sql) ||
           std::ranges::any_of(table.policies, [&](const catalog::Policy& policy) {
             return has_name(policy.using_sql) || has_name(policy.check_sql);
           });
  }
  return object.kind() == catalog::ObjectKind::kRoutine &&
         has_name(static_cast<const catalog::Routine&>(object).analyzed_body);
}

}  // namespace helios::compute
