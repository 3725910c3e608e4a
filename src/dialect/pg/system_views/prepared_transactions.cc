// The transactions between the two phases of their commit, in all databases.
#include "query/session/transactions/prepared_transactions.h"

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/session_catalog.h"
#include "storage_api/prepared.h"

namespace helios::compute {

Status FillPgPreparedXacts(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  HELIOS_TRY(const std::vector<PreparedState> listed, ListPrepared(catalog.state().storage()));
  for (const PreparedState& one : listed) {
    rows.Set("transaction", hidb::XidOf(one.txn));
    rows.Set("gid", one.gid);
    rows.Set("prepared", one.note.prepared_us);
    if (const catalog::Role* const owner = snapshot->FindRole(one.note.owner)) {
      rows.Set("owner", owner->name);
    }
    if (const catalog::Database* const database = snapshot->FindDatabase(one.note.database)) {
      rows.Set("database", database->name);
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillInDoubtTransactions(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const hidb::InDoubtBranch& branch : catalog.state().storage().prepared().ListInDoubt()) {
    rows.Set("transaction", hidb::XidOf(branch.txn));
    rows.Set("participant", fmt::format("g{}", branch.group));
    rows.Set("deciding_group", fmt::format("g{}", branch.decider));
    rows.Set("age_ms", branch.age_us / 1000);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
