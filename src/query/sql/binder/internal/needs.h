#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/sql/plan/plan.h"
#include "storage_api/locks.h"

namespace helios::sql::binder {

// What a statement needs before it runs, collected while it is bound: locks on tables, privileges,
// and for definitions the objects that they depend on. Nothing is listed twice.
//
// Thread safety: none. Lifetime: the plan outlives it.
class Needs {
 public:
  explicit Needs(plan::Plan* plan) : plan_(*plan) {}

  // The strongest mode asked for counts.
  void AddLock(Oid table, const std::string& name, hidb::TableLockMode mode);
  // For role(). `column`: an attnum; 0: the whole object, or any of its columns.
  void AddPrivilege(Oid object, catalog::Privilege privilege, int16_t column = 0);
  void AddPrivilegeAs(Oid role, Oid object, catalog::Privilege privilege, int16_t column = 0);
  // USAGE: a name was written with this schema.
  void AddSchema(const catalog::Schema& schema);
  // The statement itself names this object; what a view names, the view depends on.
  void AddDependency(Oid oid);
  const std::vector<Oid>& dependencies() const { return dependencies_; }

  // With whose rights the part that is being bound reads and writes: those of a view's owner, or
  // kInvalidOid for the session's role.
  Oid& role() { return role_; }
  Oid role() const { return role_; }
  // How many views stand around that part.
  int& view_depth() { return view_depth_; }

 private:
  plan::Plan& plan_;
  std::vector<Oid> dependencies_;
  Oid role_ = kInvalidOid;
  int view_depth_ = 0;
};

}  // namespace helios::sql::binder
