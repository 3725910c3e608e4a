#include "common/catalog/index_names.h"

#include <fmt/format.h>

#include "common/base/ascii.h"
#include "common/base/hash.h"
#include "common/types/text.h"

namespace helios::catalog {

namespace {

// Stands for a table's name that is too long, or has a dot.
std::string HashOfName(std::string_view name) { return fmt::format("{:016x}", HashBytes(name)); }

std::string WithTableName(const std::string& table, const std::string& local_name) {
  std::string name = table + "." + local_name;
  if (name.size() <= kNameBytesMax && !table.contains('.')) return name;
  // Messages show this name, so the table's part gives way first.
  if (local_name.size() + 1 < kNameBytesMax) {
    return HashOfName(table).substr(0, kNameBytesMax - 1 - local_name.size()) + "." + local_name;
  }
  return name;
}

std::string CutAndNumber(const std::string& name, int number) {
  const std::string suffix = number == 1 ? "" : fmt::format("~{}", number);
  return std::string(TruncateName(suffix + name).substr(suffix.size())) + suffix;
}

}  // namespace

const Index* FindLocalIndex(const Snapshot& snapshot, const Table& table, std::string_view name) {
  const Index* found = nullptr;
  for (const Oid oid : table.indexes) {
    const Index* const index = snapshot.FindIndex(oid);
    if (index == nullptr || !EqualsIgnoringCase(LocalNameOf(*index), name)) continue;
    if (found == nullptr || LocalNameOf(*index) == name) found = index;
  }
  return found;
}

std::string ChooseIndexName(const Snapshot& snapshot, const Table& table, const Index& index,
                            bool begins_with_table) {
  const auto is_free = [&](const std::string& name) {
    const Object* const other = snapshot.FindRelation(table.schema, name);
    if (other != nullptr) return other->oid == index.oid;
    return name != table.name && (!index.unique || table.FindConstraint(name) == nullptr);
  };
  std::string name = CutAndNumber(index.local_name, 1);
  if (!begins_with_table && is_free(name)) return name;
  for (int number = 1;; ++number) {
    name = CutAndNumber(WithTableName(table.name, index.local_name), number);
    if (is_free(name)) return name;
  }
}

std::string_view ImpliedLocalName(const Table& table, std::string_view name) {
  constexpr size_t kOidDigitsMin = 5;
  if (const size_t dot = name.find('.'); dot != name.npos && dot > 0 && dot + 1 < name.size()) {
    const std::string prefix(name.substr(0, dot));
    // The primary key tells an earlier name of the table.
    if (prefix == table.name || HashOfName(table.name).starts_with(prefix) ||
        table.FindConstraint(prefix + ".PRIMARY") != nullptr) {
      return name.substr(dot + 1);
    }
  }
  const size_t sign = name.find_last_not_of("0123456789");
  const bool ends_in_oid =
      sign != name.npos && sign > 0 && name[sign] == '$' && name.size() - sign > kOidDigitsMin;
  return ends_in_oid ? name.substr(0, sign) : name;
}

}  // namespace helios::catalog
