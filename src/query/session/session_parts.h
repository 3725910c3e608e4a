#pragma once

#include <map>
#include <memory>

#include "query/session/queries/portals.h"
#include "query/session/queries/query_runner.h"
#include "query/session/session_catalog.h"
#include "query/session/session_state.h"
#include "query/session/transactions/transaction_block.h"

namespace helios::compute {

// What currval() and lastval() tell: the values that the session took from sequences.
struct SequenceValues {
  std::map<Oid, int64_t> values;
  Oid last = kInvalidOid;

  // On a compute node: values that the session has taken and not used yet.
  struct Cached {
    hidb::SequenceRange range = {.count = 0};
    uint64_t catalog_version = 0;  // DDL may have changed the sequence since.
  };
  std::map<Oid, Cached> cached;
  uint32_t expected_count = 1;  // Of the calls for one sequence that begin with the next.
};

// The parts of a session that its statements work with.
//
// Thread safety: none; the session's thread. Lifetime: what the constructor gets outlives it.
class SessionParts {
 public:
  SessionParts(EngineCore& core, SessionObserver& observer, const SessionOptions& options,
               expr::SessionServices& functions, exec::TriggerRunner& triggers,
               std::unique_ptr<exec::SystemTableSource> system_tables)
      : state_(core, observer, options),
        system_tables_(std::move(system_tables)),
        catalog_(state_),
        runner_(catalog_, portals_, functions, triggers, *system_tables_),
        block_(runner_, portals_) {}
  virtual ~SessionParts() = default;
  SessionParts(const SessionParts&) = delete;
  SessionParts& operator=(const SessionParts&) = delete;

  SessionState& state() { return state_; }
  const SessionState& state() const { return state_; }
  SessionCatalog& catalog() { return catalog_; }
  QueryRunner& runner() { return runner_; }
  TransactionBlock& block() { return block_; }
  PreparedStatements& statements() { return statements_; }
  Portals& portals() { return portals_; }
  SequenceValues& sequences() { return sequences_; }

  // --- what schema changes ask of the layers above them
  // Runs the portal's statement until there are rows to read, or to its end.
  virtual Status StartPortal(Portal& portal, ResultSink& sink) = 0;
  // What CREATE FUNCTION says of a body that is wrong.
  virtual Status CheckRoutine(Oid routine) = 0;

 protected:
  SessionState state_;
  SequenceValues sequences_;
  PreparedStatements statements_;
  Portals portals_;
  std::unique_ptr<exec::SystemTableSource> system_tables_;
  SessionCatalog catalog_;
  QueryRunner runner_;
  TransactionBlock block_;
};

// For statements that commit on their way. 25001 inside of a transaction block,
// and in a routine, whose own statement must go on.
Status RequireNoBlock(SessionParts& session, std::string_view what);

}  // namespace helios::compute
