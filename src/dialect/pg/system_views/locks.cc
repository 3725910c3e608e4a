// pg_locks: locks on tables and advisory locks, held and waited for, and whose end transactions
// wait for. As in PostgreSQL a row that is locked shows only through those that wait for its
// transaction.

#include <set>
#include <vector>

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

// As SessionState::LockOwner has it.
Oid DatabaseOfLocks(uint64_t owner) { return static_cast<Oid>(owner >> 32); }

// What all rows end with. A prepared transaction has no process.
void EndRow(SystemRowBuilder& rows, int32_t process_id, TxnId txn, std::string_view mode,
            bool granted) {
  rows.Set("virtualtransaction",
           fmt::format("{}/{}", process_id > 0 ? process_id : -1, txn.value()));
  if (process_id > 0) {
    rows.Set("pid", process_id);
  } else {
    rows.SetNull("pid");
  }
  rows.Set("mode", mode);
  rows.Set("granted", granted);
  rows.Set("fastpath", false);
  rows.End();
}

void AddTransaction(SystemRowBuilder& rows, const hidb::LockParty& who, TxnId txn,
                    std::string_view mode, bool granted) {
  rows.Set("locktype", "transactionid");
  rows.Set("transactionid", hidb::XidOf(txn));
  EndRow(rows, static_cast<int32_t>(who.owner), who.txn, mode, granted);
}

void AddAdvisory(SystemRowBuilder& rows, const AdvisoryLocks::State& state) {
  rows.Set("locktype", "advisory");
  rows.Set("database", state.key.database);
  // As PostgreSQL splits the keys: the last column tells one of 8 bytes from two of 4.
  rows.Set("classid", static_cast<Oid>(state.key.value >> 32));
  rows.Set("objid", static_cast<Oid>(state.key.value));
  rows.Set("objsubid", state.key.is_pair ? 2 : 1);
  EndRow(rows, state.process_id, TxnId(), state.shared ? "ShareLock" : "ExclusiveLock",
         state.granted);
}

}  // namespace

Status FillPgLocks(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const Catalogs> catalogs = catalog.state().core().catalog.Newest();
  const std::shared_ptr<const catalog::Snapshot> own = catalog.Current();
  // Else it is a name, which DDL has locked.
  const auto is_relation = [&](Oid database, Oid oid) {
    if (database == own->database()) return own->Find(oid) != nullptr;
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalogs->Find(database);
    return snapshot != nullptr && snapshot->Find(oid) != nullptr;
  };
  std::set<uint64_t> shown;  // Transactions, each of which holds the lock on itself.
  const auto show = [&](const hidb::LockParty& party) {
    if (!shown.insert(party.txn.value()).second) return;
    AddTransaction(rows, party, party.txn, "ExclusiveLock", true);
  };
  for (const hidb::LockState& state : catalog.state().storage().Locks(hidb::LockScope::kAll)) {
    show(state.who);
    for (const hidb::LockParty& blocker : state.blockers) show(blocker);
    if (state.object == 0) {
      for (const hidb::LockParty& blocker : state.blockers) {
        AddTransaction(rows, state.who, blocker.txn, state.mode, false);
      }
    } else if (const Oid database = DatabaseOfLocks(state.who.owner);
               is_relation(database, state.object)) {
      rows.Set("locktype", "relation");
      rows.Set("database", database);
      rows.Set("relation", state.object);
      EndRow(rows, static_cast<int32_t>(state.who.owner), state.who.txn, state.mode,
             state.blockers.empty());
    }
  }
  HELIOS_TRY(const std::vector<AdvisoryLocks::State> advisory,
             catalog.state().core().coordinator->ListLocks());
  for (const AdvisoryLocks::State& state : advisory) {
    // Those of no database guard replication slots.
    if (state.key.database != kInvalidOid) AddAdvisory(rows, state);
  }
  return Status::Ok();
}

}  // namespace helios::compute
