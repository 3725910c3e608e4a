#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Makes SERIALIZABLE transactions serializable in the order of their commit timestamps. It
// validates backwards (Kung and Robinson 1981): a transaction is refused if one that was validated
// after its snapshot has written what it read. Transactions that only read see one snapshot of that
// order, and need no validation.
//
// Only transactions at this level take part, as in PostgreSQL.
//
// A prepared transaction is validated when it is prepared, because nothing may refuse its commit
// later. Until it ends, transactions that write what it has read are refused instead. So its reads
// are still right at the timestamp of its commit. A branch may have that timestamp before this node
// hears of it. So until it ends, those who have read what it writes are refused too.
//
// Memory is bounded: beyond kKeyBytesMax of written keys the oldest commits are forgotten. A
// transaction with a snapshot before one of those is refused, as if the two were in conflict.
//
// Thread safety: all calls, from any thread.
class CommitValidator {
 public:
  static constexpr size_t kKeyBytesMax = 64 << 20;

  // `oldest_snapshot`: no snapshot in use, now or later, is older.
  explicit CommitValidator(std::function<Timestamp()> oldest_snapshot)
      : oldest_snapshot_(std::move(oldest_snapshot)) {}

  // Commits up to `timestamp` were validated elsewhere. So older snapshots are refused.
  void ForgetUpTo(Timestamp timestamp);

  // Validates a commit and begins its timestamp, in one step. So the order of validation is the
  // order of timestamps, and a snapshot with a commit has all that were validated before it.
  // Refuses with 40001.
  Result<Timestamp> Begin(const hidb::CommitRequest& request,
                          const std::function<Result<Timestamp>()>& begin_timestamp);

  // Validates a transaction that is being prepared, and remembers it until EndPrepared. Refuses
  // with 40001. Requires: nobody changes `reads` any more.
  enum class Kind : uint8_t { kWhole, kBranch };
  Status Prepare(const hidb::CommitRequest& request, std::shared_ptr<const hidb::ReadSet> reads,
                 Kind kind = Kind::kWhole);
  // The same for one that was prepared before a restart.
  void RestorePrepared(const hidb::CommitRequest& request,
                       std::shared_ptr<const hidb::ReadSet> reads, Kind kind);
  // Before a branch commits under this timestamp. Nothing for one that is not remembered.
  void NoteBranch(TxnId txn, Timestamp timestamp);
  // After its commit or rollback; nothing for a transaction that is not remembered.
  void EndPrepared(TxnId txn);

  // Commits that some snapshot in use does not see.
  size_t remembered_count() const;

 private:
  struct Commit {
    Timestamp timestamp = 0;
    bool wrote_unknown = false;  // Staged writes are not at hand singly: it may be anything.
    std::map<hidb::SpaceId, std::vector<std::string>> keys;
    size_t key_bytes = 0;
  };
  struct Prepared {
    std::shared_ptr<const hidb::ReadSet> reads;
    Commit writes;  // Without a timestamp.
    Kind kind = Kind::kWhole;
  };
  static Commit WritesOf(const hidb::CommitRequest& request);
  // Whether others have written what the transaction has read, or it writes what a prepared one
  // has.
  bool IsRefused(const hidb::CommitRequest& request, const Commit& mine) const
      HELIOS_REQUIRES(mutex_);
  void Remember(Commit commit) HELIOS_REQUIRES(mutex_);
  void ForgetOld(Timestamp oldest) HELIOS_REQUIRES(mutex_);
  void ForgetOldest() HELIOS_REQUIRES(mutex_);
  static bool Conflicts(const Commit& commit, const hidb::ReadSet& reads);

  const std::function<Timestamp()> oldest_snapshot_;
  mutable sys::Mutex mutex_;
  // By timestamp; those that a snapshot in use does not see.
  std::deque<Commit> commits_ HELIOS_GUARDED_BY(mutex_);
  size_t key_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;                   // Of all of them.
  std::map<uint64_t, Prepared> prepared_ HELIOS_GUARDED_BY(mutex_);  // By transaction.
  // The newest commit that was forgotten for its memory, or never known.
  Timestamp forgotten_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::storage
