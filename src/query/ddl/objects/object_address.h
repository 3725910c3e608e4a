// How system catalogs and event triggers name an object, whatever its kind.
#pragma once

#include <cstdint>
#include <utility>

#include "common/base/ids.h"
#include "common/catalog/column.h"
#include "common/catalog/snapshot.h"

namespace helios::compute {

// An object as system catalogs name it: the OID of the catalog that lists it, its own, and the
// number of a column or 0.
struct ObjectAddress {
  Oid catalog = kInvalidOid;
  Oid object = kInvalidOid;
  int32_t column = 0;
};

// OIDs of the catalogs themselves, for classid columns.
inline constexpr Oid kPgClassOid = 1259, kPgTypeOid = 1247, kPgConstraintOid = 2606,
                     kPgNamespaceOid = 2615, kPgRewriteOid = 2618, kPgAttrdefOid = 2604,
                     kPgAuthidOid = 1260, kPgDatabaseOid = 1262, kPgExtensionOid = 3079,
                     kPgProcOid = 1255, kPgOperatorOid = 2617, kPgCastOid = 2605,
                     kPgTriggerOid = 2620, kPgPolicyOid = 3256;

// Synthetic OIDs of things that have none of their own: a column's default, a view's rule.
Oid DefaultOid(Oid table, int16_t column);
Oid RuleOid(Oid view);
Oid ViewOfRule(Oid rule);
// The table and column of a default; no table: there is none with this OID.
// `is_meant`: null, or what the column has instead of a default.
std::pair<Oid, int16_t> ColumnOfDefault(const catalog::Snapshot& snapshot, Oid value,
                                        bool (*is_meant)(const catalog::Column&) = nullptr);

}  // namespace helios::compute
