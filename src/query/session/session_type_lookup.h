#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/type_lookup.h"
#include "common/catalog/user_operator.h"
#include "query/sql/name_rights.h"

namespace helios::compute {

// The catalog's lookup plus names of functions and operators, which expr knows: regproc,
// regprocedure, regoper, regoperator, regcollation. A name with a schema is 42501 to a role that
// may not use the schema.
//
// Thread safety: any thread.
class SessionTypeLookup : public catalog::CatalogTypeLookup, public sql::NameRights {
 public:
  SessionTypeLookup(std::shared_ptr<const catalog::Snapshot> snapshot, std::vector<Oid> search_path,
                    Oid role)
      : CatalogTypeLookup(std::move(snapshot), std::move(search_path)), role_(role) {}

  Result<Oid> ResolveName(Oid reg_type, std::string_view text) const override;
  std::optional<std::string> NameOf(Oid reg_type, Oid oid) const override;

  // sql::NameRights
  Status RequireUsage(Oid schema) const override;
  Status RequireCalls(const std::vector<sql::plan::PrivilegeNeed>& needs) const override;
  bool MayRead(Oid role, const catalog::Table& table, int16_t column) const override;
  Result<Oid> ResolveGranted(Oid reg_type, std::string_view text) const override;

 private:
  Result<Oid> ResolveProcedure(std::string_view text) const;
  // The same for the schema that the name has, if any.
  Status RequireUsageFor(std::string_view name) const;
  // Of the catalog, those that the name finds.
  std::vector<const catalog::Routine*> RoutinesNamed(const std::vector<std::string>& name) const;
  std::string NameOfRoutine(Oid reg_type, const catalog::Routine& routine) const;
  std::string NameOfOperator(Oid reg_type, const catalog::UserOperator& op) const;

  const Oid role_;
};

// The functions that read and write values of types as text and bytes, and those that estimate how
// many rows an operator leaves. They have no kernels of their own, but clients look for them:
// 'array_recv' tells that a type is an array, and dumps of operators name 'eqsel'.
const std::vector<std::pair<Oid, std::string>>& TypeFunctions();

// The types that take a length or precision, as numeric(10, 2) does.
std::span<const std::string_view> TypesWithModifier();

}  // namespace helios::compute
