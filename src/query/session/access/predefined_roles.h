#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"

// The roles that every server has, with PostgreSQL's names and OIDs. No record holds them: they are
// part of every snapshot, and memberships lie with the members.
namespace helios::compute {

inline constexpr Oid kPgMonitor = 3373;
inline constexpr Oid kPgReadAllSettings = 3374;
inline constexpr Oid kPgReadAllStats = 3375;
inline constexpr Oid kPgStatScanTables = 3377;
inline constexpr Oid kPgSignalBackend = 4200;
inline constexpr Oid kPgCheckpoint = 4544;
inline constexpr Oid kPgReadServerFiles = 4569;
inline constexpr Oid kPgWriteServerFiles = 4570;
inline constexpr Oid kPgExecuteServerProgram = 4571;
inline constexpr Oid kPgDatabaseOwner = 6171;  // Its one member is the database's owner.
inline constexpr Oid kPgReadAllData = 6181;
inline constexpr Oid kPgWriteAllData = 6182;
inline constexpr Oid kPgMaintain = 6337;

std::vector<std::shared_ptr<const catalog::Role>> PredefinedRoles();
bool IsPredefined(Oid role);
// 42939 when the role is one of them, which nobody alters.
Status RefuseReserved(const catalog::Role& role, std::string_view detail);

// Whether the role may do what `predefined` allows; superusers may.
bool HasPredefinedRole(const catalog::Snapshot& snapshot, Oid role, Oid predefined);

}  // namespace helios::compute
