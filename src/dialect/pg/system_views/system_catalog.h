#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/catalog/constraint.h"
#include "common/catalog/objects.h"
#include "common/expr/function_registry.h"
#include "dialect/pg/system_views/row_builder.h"
#include "query/ddl/objects/object_address.h"
#include "query/exec/executor.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

class SessionImpl;

// Fills the rows of one system table as the session sees them: from its catalog or, where the rows
// are statements and portals, from the session itself.
using SystemTableGenerator =
    std::variant<Status (*)(SessionCatalog& catalog, SystemRowBuilder& rows),
                 Status (*)(SessionImpl& session, SystemRowBuilder& rows)>;

// Whether it is known what rows a system table has, be it none.
bool HasRowsOf(std::string_view name);

// System tables for a session's executions.
std::unique_ptr<exec::SystemTableSource> MakeSystemTableSource(SessionImpl& session);

// Calls `visit` with each object in OID order, or with the wanted one alone.
template <typename Visit>
void ForEachObject(const catalog::Snapshot& snapshot, std::optional<Oid> wanted, Visit visit) {
  if (wanted.has_value()) {
    if (const catalog::Object* object = snapshot.Find(*wanted)) visit(*object);
    return;
  }
  for (const auto& [oid, object] : snapshot.objects()) visit(*object);
}
// The same for tables and views.
template <typename Visit>
void ForEachTable(const catalog::Snapshot& snapshot, std::optional<Oid> wanted, Visit visit) {
  ForEachObject(snapshot, wanted, [&visit](const catalog::Object& object) {
    if (object.kind() == catalog::ObjectKind::kTable) {
      visit(static_cast<const catalog::Table&>(object));
    }
  });
}

// The constraints of a table or domain; null: the object has none.
const std::vector<catalog::Constraint>* ConstraintsOf(const catalog::Object& object);
// The column with this default, as it is stored; null: none, or several of different types.
const catalog::Column* ColumnWithDefault(const catalog::Table& table, std::string_view sql);
// The collation that values of a type have; 0: they have none.
Oid CollationOf(const catalog::Snapshot& snapshot, Oid type);

inline constexpr Oid kDefaultCollation = 100, kCCollation = 950, kPosixCollation = 951;
// Casts have no OIDs of their own; they are numbered from here, in the registry's order.
inline constexpr Oid kFirstCastOid = 10000;

// The extension whose type the cast is from or to; empty: it is always there.
std::string_view ExtensionOfCast(const expr::Cast& cast);

// {=r/helios,bob=arw/helios}: an acl as aclitem[], or nothing.
std::vector<std::string> AclItems(const catalog::Snapshot& snapshot, const catalog::Acl& acl);

// --- generators, by file
Status FillPgClass(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAttribute(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAttrdef(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgIndex(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTrigger(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgEventTrigger(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgConstraint(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillSequenceState(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgSequence(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgDepend(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPartitionedTable(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgInherits(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgDescription(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgRewrite(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgType(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgEnum(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgCollation(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAm(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgOpclass(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgProc(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgOperator(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgCast(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAggregate(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgLanguage(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgSeclabel(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgSeclabels(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgNamespace(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgInitPrivs(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgDatabase(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAuthid(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgRoles(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillRoleLimits(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillTokens(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgUser(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgAuthMembers(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTablespace(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgExtension(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillAvailableExtensions(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillAvailableExtensionVersions(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgShdescription(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgSettings(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgLocks(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatActivity(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatSsl(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatProgressCreateIndex(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatReplication(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillInDoubtTransactions(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPreparedXacts(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPreparedStatements(SessionImpl& session, SystemRowBuilder& rows);
Status FillPgCursors(SessionImpl& session, SystemRowBuilder& rows);
Status FillPgTimezoneNames(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTimezoneAbbrevs(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatUserTables(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStats(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatistic(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatUserIndexes(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatioTables(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatioIndexes(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatioSequences(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillSegments(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillTableStorage(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillShards(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatDatabase(SessionCatalog& catalog, SystemRowBuilder& rows);
// Any view of EngineOptions::read_server_view. The second is 42501 without pg_read_all_stats.
Status FillFromServer(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillFromServerForMonitors(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
