#pragma once

#include <cstdint>
#include <memory>

#include "common/base/status.h"
#include "query/session/changes/change.h"

namespace helios::compute {

struct EngineCore;

// Reads the committed transactions of one database from the change log, in the order of their
// commits. It gives only what is durable, and holds one part of a large transaction at a time.
//
// Thread safety: none. Lifetime: `core` outlives it.
class ChangeReader {
 public:
  // Begins with the first transaction that ends above `start`.
  ChangeReader(EngineCore& core, Oid database, Lsn start);
  ~ChangeReader();
  ChangeReader(const ChangeReader&) = delete;

  // Null: the log has no more now, which happens only between transactions. It never waits, so
  // ask again after kPauseMicros. The change is valid until the next call. 55000 when the log has
  // lost what comes next.
  Result<const Change*> Next();
  static constexpr int64_t kPauseMicros = 10'000;

  // All transactions that end up to here have been given. It passes those of other databases too.
  Lsn position() const;

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

// The end of the last commit in the change log that is visible now.
Result<Lsn> EndOfChangeLog(EngineCore& core);

}  // namespace helios::compute
