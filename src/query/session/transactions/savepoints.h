// Points of a transaction to which it can return: those of SAVEPOINT, and those without a name that
// exception blocks of routines set.
#pragma once

#include <cstddef>
#include <string>

#include "query/session/queries/portals.h"
#include "query/session/session_state.h"

namespace helios::compute {

// Adds one behind those that there are. Requires: a transaction.
void AddSavepoint(SessionState& state, std::string name);
// Forgets this one and those behind it; what was done stays.
void ReleaseSavepoint(SessionState& state, size_t index);
// Takes back what was done since this one, which stays. `keeps_locks`: for a statement that is run
// again, and whose rows nobody else is to change meanwhile.
void RollbackToSavepoint(SessionState& state, Portals& portals, size_t index, bool keeps_locks);

// A savepoint without a name around a piece of work. One that is neither released nor undone is
// forgotten: an error goes on, and whoever handles it takes the work back.
//
// Thread safety: none; the session's thread.
class SubTransaction {
 public:
  SubTransaction(SessionState& state, Portals& portals)
      : state_(state), portals_(portals), index_(state.txn().savepoints.size()) {
    AddSavepoint(state_, "");
  }
  ~SubTransaction() {
    if (state_.has_txn() && state_.txn().savepoints.size() > index_) {
      state_.txn().savepoints.resize(index_);
    }
  }
  SubTransaction(const SubTransaction&) = delete;

  // Whether the work has ended the transaction, and this with it.
  bool is_over() const { return !state_.has_txn() || state_.txn().savepoints.size() <= index_; }
  void Release() { ReleaseSavepoint(state_, index_); }
  // The work may then begin again.
  void Undo(bool keeps_locks = false) {
    RollbackToSavepoint(state_, portals_, index_, keeps_locks);
  }

 private:
  SessionState& state_;
  Portals& portals_;
  const size_t index_;
};

}  // namespace helios::compute
