#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "envelope.pb.h"
#include "storage_api/locks.h"

namespace helios::hidb {

// What compute knows of its open transactions at storage, from the answers that have come.
//
// A transaction joins a data group with its first request there. It goes on to say so until an
// answer tells that it has joined: where a request was lost, so were the locks that it may have
// got, and nobody builds on them.
//
// Thread safety: all calls, from any thread; those for one transaction one at a time.
class KnownTransactions {
 public:
  // It has begun at storage, under a leader of this term.
  void Begin(TxnId txn, uint64_t term);
  // It will join with its next request. Nothing if it is known.
  void Join(TxnId txn, uint64_t owner);
  // Says in a request of the transaction what storage has to know of it.
  void Describe(TxnId txn, messages::Request* request) const;
  // What an answer tells of it.
  void Update(TxnId txn, const messages::TransactionState& state);
  // Nobody knows how far a request of the transaction was carried out.
  void NoteLost(TxnId txn);
  void NoteStaged(TxnId txn);
  // BeginStatement has locked tables in modes up to this one. `is_new`: and has begun the
  // transaction.
  void NoteStatement(TxnId txn, TableLockMode mode, bool is_new);
  // Whether nothing but such calls were made for it, and for no stronger lock.
  bool HasOnlyLocked(TxnId txn, TableLockMode mode) const;
  void NoteOtherCall(TxnId txn);
  // As StorageService::LockMark; none: only storage can say.
  std::optional<uint64_t> LockMark(TxnId txn) const;

  // What storage has to be told when a transaction is rolled back.
  enum class Rest : uint8_t {
    kNothing,  // It has ended, or has never come there.
    kTrifles,  // It has locked and written nothing: nobody waits for its end.
    kMuch,
    kUnknown,  // It may have joined, or may be about to.
  };
  Rest End(TxnId txn);

 private:
  struct Transaction {
    std::optional<uint64_t> term;  // None: no answer has said that it has joined.
    uint64_t owner = 0;            // For whom it joins.
    std::optional<uint64_t> lock_mark = 0;
    bool is_lost = false;  // An answer was.
    bool has_locked = false;
    bool has_staged = false;
    std::optional<TableLockMode> strongest = std::nullopt;  // None: it may hold anything.
  };

  mutable sys::Mutex mutex_;
  std::unordered_map<uint64_t, Transaction> transactions_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::hidb
