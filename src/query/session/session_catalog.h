#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/catalog/type_lookup.h"
#include "query/session/catalog_store.h"
#include "query/session/session_state.h"
#include "query/sql/plan/plan.h"
#include "query/sql/planner.h"
#include "storage_api/statements.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// The catalog as one session sees it: what is committed, with the session's temporary objects and
// its transaction's own DDL. Also the locks that keep objects and names as they were seen.
//
// Plain pointers to objects are good until their statement ends: what Current() has given out is
// kept so long. After a wait for a lock an object may be gone all the same.
//
// Thread safety: none; the session's thread. Lifetime: `state` outlives it.
class SessionCatalog {
 public:
  explicit SessionCatalog(SessionState& state) : state_(state) {}
  SessionCatalog(const SessionCatalog&) = delete;
  SessionCatalog& operator=(const SessionCatalog&) = delete;

  SessionState& state() { return state_; }
  // As whom the session looks.
  Oid role() const { return state_.role(); }

  // --- looking
  std::shared_ptr<const catalog::Snapshot> Current() { return Refreshed(); }
  // The same for a look in passing: all sessions share the count of those that hold the snapshot.
  // Good until the statement ends, or until the next DDL of its transaction.
  const catalog::Snapshot& Glance() { return *Refreshed(); }
  // The name of the session's database, as it is now.
  std::string DatabaseName();
  // Names as this session resolves them, over Current().
  const catalog::CatalogTypeLookup& Lookup();
  // The same for who keeps evaluators beyond the transaction: they point to it.
  std::shared_ptr<const catalog::CatalogTypeLookup> ShareLookup() {
    Lookup();
    return lookup_;
  }
  // Schema OIDs of the search path that exist, the temporary schema first.
  std::vector<Oid> SearchPath();
  bool WritesOnlyTemporary(const sql::plan::Plan& plan);
  // What planning a statement takes.
  sql::PlannerContext MakePlannerContext();
  // Whether the session has switched off the foreign keys that this table has.
  bool SkipsForeignKeys(Oid table);
  // 42501 unless the current role, or the one that a need names, has all these privileges.
  Status CheckPrivileges(const std::vector<sql::plan::PrivilegeNeed>& needs);
  // A role on whose objects the client's own statements need no privileges: see OwnershipChain.
  Oid& chain_owner() { return chain_owner_; }

  // --- other compute nodes. Nothing of this costs anything where group 0 is here.
  // Current() shows afterwards what they had committed before the call. Errors as of Rebase.
  Status CatchUp();
  // For a statement that has a plan already: its first lock on a table will bring the news.
  void DeferCatchUp() { owes_catch_up_ = state_.core().catalog.is_remote(); }
  // CatchUp, unless that lock was taken meanwhile.
  Status CatchUpIfDeferred() { return owes_catch_up_ ? CatchUp() : Status::Ok(); }
  // LockTable for each table of the plan, and CatchUp, by Transaction::LockWithSnapshot.
  Status LockWithSnapshot(const sql::plan::Plan& plan);
  // A statement has parameters of these types. The text of some, as of an enum, names objects.
  void NoteParameters(std::span<const Oid> types);
  bool has_names_in_parameters() const { return has_names_in_parameters_; }

  // --- changing
  Result<Oid> NewOid();
  // Replaces the transaction's own catalog by the result of a DDL statement, which began from
  // `base`.
  void Set(std::shared_ptr<const catalog::Snapshot> base,
           std::shared_ptr<const catalog::Snapshot> next);
  // Puts the transaction's own DDL onto what others have committed. 40001 and 42P07 as of
  // CatalogStore::Rebase. Not while an editor is at work.
  Status Rebase();
  // The schema of this session's temporary tables; kInvalidOid: there is none yet.
  Oid temporary_schema() const { return temporary_schema_; }
  // The same, made when it is first needed. 42501 without the right to it.
  Result<Oid> MakeTemporarySchema();

  // --- locks, until the transaction ends
  Status LockTable(hidb::SpaceId object, hidb::TableLockMode mode, const std::string& name);
  // The same for statements that are not planned: Current() is up to date once the lock is there.
  // 42P01 when the relation went away while the statement waited, 55006 as of RequireUnused.
  Status LockRelation(Oid oid, hidb::TableLockMode mode, const std::string& name);
  // 55006 while a statement around this one uses the table.
  Status RequireUnused(Oid table, const std::string& name);
  // 55006 while a trigger or a foreign key of the table waits for COMMIT: it knows the rows as they
  // are. `command` is named in the error.
  Status RequireNothingWaits(const catalog::Table& table, std::string_view command);
  // Keeps others from making an object of this name in the schema (none: a schema). Afterwards
  // Current() has what they made before.
  Status LockName(Oid schema, std::string_view name);

  // --- ends
  // A new statement: lets go of what Current() has given out.
  void BeginStatement();
  // Commits the transaction's writes, with its DDL in the same step.
  Result<Timestamp> Commit(hidb::CommitRequest&& request);
  // After a rollback: names mean again what they meant before.
  void ForgetLookup();
  // The session ends: frees the storage of its temporary tables. Requires: no transaction is open.
  void FreeTemporaryTables();
  bool HasTemporaryRows() const;

 private:
  Status NoteLocked(std::span<const hidb::StatementRequest::Lock> locks);
  // Good until the next call.
  const std::shared_ptr<const catalog::Snapshot>& Refreshed();
  bool IsTemporary(const catalog::Object& object) const;
  // `snapshot` with the session's temporary objects.
  std::shared_ptr<const catalog::Snapshot> Overlay(
      std::shared_ptr<const catalog::Snapshot> snapshot) const;

  SessionState& state_;
  Oid chain_owner_ = kInvalidOid;
  CatalogStore::Seen shared_;  // The last time, by this statement or transaction.
  std::vector<std::shared_ptr<const catalog::Snapshot>> seen_;  // By this statement.

  bool owes_catch_up_ = false;
  bool has_names_in_parameters_ = false;

  Oid temporary_schema_ = kInvalidOid;
  std::vector<std::shared_ptr<const catalog::Object>> temporary_objects_;  // The schema too.
  std::shared_ptr<const catalog::Snapshot> overlay_;  // Of overlay_base_ and these.
  std::shared_ptr<const catalog::Snapshot> overlay_base_;

  // Made from Current(), these settings and this role. Shared as ShareLookup says.
  std::shared_ptr<catalog::CatalogTypeLookup> lookup_;
  struct EarlierLookup {
    Oid role;
    std::shared_ptr<catalog::CatalogTypeLookup> lookup;
  };
  std::vector<EarlierLookup> earlier_lookups_;  // Of this transaction.
  uint64_t lookup_generation_ = 0;
  Oid lookup_role_ = kInvalidOid;
};

}  // namespace helios::compute
