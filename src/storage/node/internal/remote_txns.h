#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"

namespace helios::storage {

// The transactions of group 0 that work in this data group too. Their server may vanish, and
// somebody else then ends them. So each call for one of them is entered here: nobody ends a
// transaction while a call for it is under way.
//
// A new leader knows none of them. It refuses their calls, because their locks are lost.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its calls.
class RemoteTxns {
 public:
  // A call for a transaction, from Enter until this object goes.
  class Call {
   public:
    Call(Call&& other) noexcept
        : remote_txns_(std::exchange(other.remote_txns_, nullptr)), txn_(other.txn_) {}
    Call& operator=(Call&& other) noexcept {
      std::swap(remote_txns_, other.remote_txns_);
      std::swap(txn_, other.txn_);
      return *this;
    }
    ~Call() {
      if (remote_txns_ != nullptr) remote_txns_->Leave(txn_);
    }
    // The transaction has ended, or is prepared: nobody else may end it as a remote transaction.
    void SetGone() { remote_txns_->SetGone(txn_); }

   private:
    friend class RemoteTxns;
    Call(RemoteTxns* remote_txns, TxnId txn) : remote_txns_(remote_txns), txn_(txn) {}

    RemoteTxns* remote_txns_;
    TxnId txn_;
  };

  // `begin` takes the transaction up elsewhere, the first time, and may refuse it. 40001 when it
  // does, or when the transaction lies below the bound.
  Status Join(TxnId txn, int64_t now_us, const std::function<bool()>& begin);
  // 40001 when it is not here.
  Result<Call> Enter(TxnId txn);
  // Lets no more calls for it begin, and returns when none is under way. Meanwhile it calls
  // `interrupt` again and again. False: the transaction was not here, or is gone by itself.
  bool Remove(TxnId txn, const std::function<void()>& interrupt);

  // Nobody below joins any more.
  void SetBound(TxnId first);
  // Those below `before` that joined until `joined_us`.
  std::vector<TxnId> List(TxnId before, int64_t joined_us) const;

 private:
  struct RemoteTxn {
    int64_t joined_us = 0;
    size_t call_count = 0;
    bool is_leaving = false;  // Somebody removes it.
    bool is_gone = false;     // It has ended by itself.
  };
  void Leave(TxnId txn);
  void SetGone(TxnId txn);

  mutable sys::Mutex mutex_;
  sys::CondVar left_;
  // An entry stays while a call for it is under way, or somebody removes it.
  std::map<uint64_t, RemoteTxn> remote_txns_ HELIOS_GUARDED_BY(mutex_);
  uint64_t bound_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::storage
