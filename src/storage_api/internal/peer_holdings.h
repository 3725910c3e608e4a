#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage_api/fragment_answer.h"
#include "storage_api/storage_service.h"
#include "storage_api/switchover.h"

namespace helios::hidb {

// Ends the work on a request, or on a scan. Shared by the request, by the scan that it began, and
// by whoever cancels them.
using CancelFlag = std::shared_ptr<std::atomic<bool>>;

// What a server holds at storage, by the numbers of its requests: snapshots, scans and
// transactions.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the storage.
class PeerHoldings {
 public:
  // Snapshots of data groups are held in group 0, which tells them what to keep.
  PeerHoldings(StorageService& storage, bool keeps_snapshots)
      : storage_(storage), keeps_snapshots_(keeps_snapshots) {}
  ~PeerHoldings() { Leave(); }
  PeerHoldings(const PeerHoldings&) = delete;

  // --- requests that are being served
  // 08006 after Leave, kDataCorrupted for a number that another one has.
  Result<CancelFlag> BeginRequest(uint64_t number);
  void EndRequest(uint64_t number);
  void Cancel(uint64_t number);

  // --- snapshots
  void AddSnapshot(uint64_t number, std::unique_ptr<SnapshotLease> lease);
  // 40001 if no snapshot keeps what is seen at this moment. To be asked before a read and after it:
  // a snapshot that is not held here may be released meanwhile.
  Status CheckView(Timestamp timestamp);

  // --- scans
  struct OpenScan {
    CancelFlag canceled;  // The answer looks at it to its end.
    std::unique_ptr<FragmentAnswer> answer;
    Timestamp snapshot = 0;
    size_t part_size = 0;  // Messages that the next part of the answer may have.
    bool is_busy = false;
  };
  // The caller reads from it until LeaveScan.
  OpenScan& AddScan(uint64_t number, OpenScan scan);
  // Null: there is none, or another request reads from it.
  OpenScan* EnterScan(uint64_t number);
  // It goes if it has ended.
  void LeaveScan(uint64_t number);

  // --- transactions, each used by one request at a time
  void AddTransaction(uint64_t number, TxnId txn);
  // Waits for other requests of the transaction. 40001 if the server has no such transaction.
  Status EnterTransaction(TxnId txn, const CancelFlag& canceled);
  // The same for one that may come with this request. True: it does, and the caller has it join at
  // storage. 40001 if the server has given it up meanwhile.
  Result<bool> AdmitTransaction(TxnId txn, uint64_t number, const CancelFlag& canceled);
  void LeaveTransaction(TxnId txn);
  // Requires of the rest: the caller has entered the transaction.
  void NoteStaged(TxnId txn, const WriteSet::StagedList& staged);
  bool HasStaged(TxnId txn, Timestamp timestamp);
  // It has ended at storage, or nobody owns it any more.
  void ForgetTransaction(TxnId txn);

  // --- spaces of temporary tables, which go with their server
  void NoteCommit(const CommitRequest& request);

  // --- switchover
  // Adds all but the scans to `work`, and describes it for Inherit. Until TakeBack, Leave undoes
  // nothing. Requires: no request uses a transaction.
  std::string HandOver(OpenWork* work);
  void TakeBack();
  // Requires: no request has come yet.
  void Inherit(std::string_view described, const InheritedWork& work);
  bool IsInherited(TxnId txn);

  // --- the end
  // Ends the requests of the transaction that are being served, then the transaction.
  void Abort(TxnId txn);
  // The same for one whose request may still be on its way: it will not join any more.
  void Refuse(TxnId txn);
  // What a request took, which ends first if it is still being served.
  void Release(uint64_t number);
  // Ends all requests, waits for them, and releases everything.
  void Leave();

 private:
  struct Transaction {
    uint64_t begun_by = 0;
    CancelFlag user;  // Of the request that uses it; null: none.
    std::set<Timestamp> staged;
    bool is_inherited = false;
  };

  // False: the server has no such transaction.
  bool Enter(TxnId txn, const CancelFlag& canceled, sys::MutexLock& lock) HELIOS_REQUIRES(mutex_);

  void DropTemporary();

  StorageService& storage_;
  const bool keeps_snapshots_;
  sys::Mutex mutex_;
  sys::CondVar changed_;  // Somebody has left.
  bool has_left_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_handed_over_ HELIOS_GUARDED_BY(mutex_) = false;
  std::map<uint64_t, CancelFlag> requests_ HELIOS_GUARDED_BY(mutex_);
  std::map<uint64_t, std::unique_ptr<SnapshotLease>> snapshots_ HELIOS_GUARDED_BY(mutex_);
  std::multiset<Timestamp> snapshot_times_ HELIOS_GUARDED_BY(mutex_);
  std::map<uint64_t, OpenScan> scans_ HELIOS_GUARDED_BY(mutex_);
  std::map<TxnId, Transaction> transactions_ HELIOS_GUARDED_BY(mutex_);
  std::set<SpaceId> temporary_spaces_ HELIOS_GUARDED_BY(mutex_);
  std::set<TxnId> refused_ HELIOS_GUARDED_BY(mutex_);  // The newest of them.
};

}  // namespace helios::hidb
