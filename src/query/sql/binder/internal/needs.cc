#include "query/sql/binder/internal/needs.h"

#include <algorithm>

#include "common/catalog/objects.h"

namespace helios::sql::binder {

void Needs::AddLock(Oid table, const std::string& name, hidb::TableLockMode mode) {
  for (plan::TableLockNeed& need : plan_.locks) {
    if (need.object != table) continue;
    // Neither of these two includes the other.
    using enum hidb::TableLockMode;
    const bool are_both =
        std::min(need.mode, mode) == kRowExclusive && std::max(need.mode, mode) == kShare;
    need.mode = are_both ? kShareRowExclusive : std::max(need.mode, mode);
    return;
  }
  plan_.locks.push_back({table, mode, name});
}

void Needs::AddPrivilege(Oid object, catalog::Privilege privilege, int16_t column) {
  AddPrivilegeAs(role_, object, privilege, column);
}

void Needs::AddPrivilegeAs(Oid role, Oid object, catalog::Privilege privilege, int16_t column) {
  for (plan::PrivilegeNeed& need : plan_.privileges) {
    if (need.object != object || need.privilege != privilege || need.role != role) continue;
    // 0 stands for any column, which each of the others is.
    if (column == 0 || need.columns.empty() ||
        std::ranges::find(need.columns, column) != need.columns.end()) {
      return;
    }
    if (need.columns.size() == 1 && need.columns[0] == 0) need.columns.clear();
    need.columns.push_back(column);
    return;
  }
  plan_.privileges.push_back({object, privilege, role, {column}});
}

void Needs::AddSchema(const catalog::Schema& schema) {
  // Names in views were resolved when those were made.
  if (view_depth_ > 0 || schema.oid == catalog::kPgCatalogSchema ||
      schema.oid == catalog::kInformationSchema || schema.name.starts_with("pg_temp_")) {
    return;
  }
  AddPrivilege(schema.oid, catalog::Privilege::kUsage);
}

void Needs::AddDependency(Oid oid) {
  if (view_depth_ > 0 || std::ranges::find(dependencies_, oid) != dependencies_.end()) return;
  dependencies_.push_back(oid);
}

}  // namespace helios::sql::binder
