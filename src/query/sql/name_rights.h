#pragma once

#include "query/sql/planner.h"

namespace helios::sql {

// Who may name and read things, as a session knows it: its lookup is one of these. Text of the
// catalog is bound with a lookup that is none, since whoever wrote it was asked.
//
// Thread safety: any thread.
class NameRights {
 public:
  virtual ~NameRights() = default;
  // 42501 unless objects of the schema may be named.
  virtual Status RequireUsage(Oid schema) const = 0;
  // 42501 unless the functions among the needs may be called. For calls that are evaluated while a
  // statement is bound, before its plan is asked for its needs.
  virtual Status RequireCalls(const std::vector<plan::PrivilegeNeed>& needs) const = 0;
  // Whether the role (kInvalidOid: the session's) may see all values of the column. Column 0: of
  // all columns.
  virtual bool MayRead(Oid role, const catalog::Table& table, int16_t column) const = 0;
  // An object by its name, wherever it is.
  virtual Result<Oid> ResolveGranted(Oid reg_type, std::string_view text) const = 0;
};

// 42501 when one of the needs is a schema whose objects may not be named. For definitions, which
// need no other right before they are used.
Status RequireNames(const std::vector<plan::PrivilegeNeed>& needs, const PlannerContext& context);

// The error of a definition or call that names nothing. Who may not look into the schema is told
// that (42501), not what is missing there.
Status RefuseClosed(Status status, const PlannerContext& context);

// ResolveTypeName for text of the catalog: it asks for no right.
Result<SqlType> ResolveGrantedTypeName(const ast::TypeName& type, const PlannerContext& context);

}  // namespace helios::sql
