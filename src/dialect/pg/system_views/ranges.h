#pragma once

#include "common/catalog/constraint.h"
#include "common/types/type.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

// The operator class of each type for btree has this and the type's OID as its own.
inline constexpr Oid kBtreeClassBase = 0x70000000;
// The polymorphic types that have one for the types of users.
inline constexpr Oid kTypesWithClass[] = {type_oid::kAnyArray, type_oid::kAnyEnum,
                                          type_oid::kRecord, type_oid::kAnyRange,
                                          type_oid::kAnyMultirange};

Status FillPgRange(SessionCatalog& catalog, SystemRowBuilder& rows);
// Of pg_cast: from each range type of users to its multiranges.
void AddRangeCasts(const catalog::Snapshot& snapshot, SystemRowBuilder& rows);

// pg_constraint.conexclop: the operators of an exclusion constraint.
std::vector<Oid> ExclusionOperators(const catalog::Snapshot& snapshot,
                                    const catalog::Constraint& constraint);

}  // namespace helios::compute
