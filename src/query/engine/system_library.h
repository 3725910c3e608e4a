#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "common/types/value.h"
#include "query/exec/executor.h"
#include "query/session/engine_core.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

class SessionImpl;

// One call of a built-in function in FROM that runs SQL, within a frame of its own.
struct SetCall {
  SessionImpl& session;
  std::span<const Value> arguments;
  std::span<const SqlType> columns;  // Of the result, as the statement has them.
  KeptRows& rows;                    // Takes the result.
};
using SetFunction = Status (*)(const SetCall& call);

// What a dialect brings to sessions beside its language: tables that describe the database, and
// functions that ask the session.
//
// Thread safety: all calls, each from the thread of its session.
class SystemLibrary {
 public:
  virtual ~SystemLibrary() = default;
  // The rows of system tables as the session sees them, which outlives the result. The session may
  // still be under construction.
  virtual std::unique_ptr<exec::SystemTableSource> OpenTables(SessionImpl& session) const = 0;
  // Calls a function for one row. 0A000: there is none of this name.
  virtual Status Call(SessionImpl& session, std::string_view function,
                      std::span<const Vector* const> arguments, size_t row, Vector* out,
                      size_t out_row) const = 0;
  // The function in FROM with this OID; null: it is a user's.
  virtual SetFunction FindSetFunction(Oid oid) const = 0;

  // Work that the dialect does by itself until the result goes. Null: it has none.
  struct Job {
    virtual ~Job() = default;
  };
  virtual std::unique_ptr<Job> StartJob(EngineCore& /*core*/) const { return nullptr; }
};

}  // namespace helios::compute
