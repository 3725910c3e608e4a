#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "common/sys/mutex.h"
#include "query/session/catalog_records.h"
#include "storage_api/data_groups.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {
struct CatalogNews;
}

namespace helios::compute {

// What a transaction's DDL did: the difference between two snapshots.
struct CatalogChanges {
  std::vector<std::shared_ptr<const catalog::Object>> put;
  std::vector<std::shared_ptr<const catalog::Object>> removed;
  bool empty() const { return put.empty() && removed.empty(); }
};

// Objects of `after` that `before` lacks or has otherwise, and those that are gone.
CatalogChanges DiffSnapshots(const catalog::Snapshot& before, const catalog::Snapshot& after);

// The space of an object's rows, entries or values; 0: it has none.
hidb::SpaceId SpaceOf(const catalog::Object& object);

// `after` with those indexes marked as being built that it has and `before` has not, on tables that
// were there: a transaction's own indexes hold the newest rows, also where its snapshot is older.
std::shared_ptr<const catalog::Snapshot> WithoutNewIndexes(
    const catalog::Snapshot& before, std::shared_ptr<const catalog::Snapshot> after);

// The committed catalogs, shared by every session. Snapshots change only here. DDL in one database
// leaves those of the others as they are, unless it changes roles or databases.
//
// Thread safety: all calls, from any thread.
class CatalogStore {
 public:
  using SnapshotPtr = std::shared_ptr<const catalog::Snapshot>;

  // `groups` learns where the spaces of tables lie. Null: all lie in one group.
  // `is_remote`: storage tells of the commits of other servers only with its answers.
  explicit CatalogStore(hidb::StorageService& storage, hidb::DataGroups* groups = nullptr,
                        bool is_remote = false)
      : storage_(storage), groups_(groups), is_remote_(is_remote) {}

  // Reads every record. An empty catalog is bootstrapped with the superuser's password verifier.
  // One of a release with a single database gets the others.
  Status Load(const std::function<Result<std::string>()>& first_password);

  // Afterwards, this shows all that any server had committed before the call. It takes a call over
  // the network if storage is remote, and nothing otherwise.
  Status CatchUp() const { return is_remote_ ? AskForNews() : Status::Ok(); }
  // The same for all that storage has told of so far: an error if that cannot be read.
  Status TakeNews() const;
  bool is_remote() const { return is_remote_; }

  // The functions below show the newest commit that storage has told of: who was granted a lock
  // that DDL held sees what the DDL did.

  // Null: there is no such database.
  SnapshotPtr Current(Oid database) const { return Newest()->Find(database); }
  // That of some database, for what all have in common.
  SnapshotPtr Shared() const { return Newest()->databases.begin()->second; }
  // Those of all databases. Also the beginning of a new one.
  std::shared_ptr<const Catalogs> Newest() const;
  // What a session has seen of its database, and at which version of the catalogs.
  struct Seen {
    SnapshotPtr snapshot;
    uint64_t version = 0;
  };
  // Makes `seen` current; quick when it is already. False: the database is gone, and `seen` has
  // what was known of it or no more than roles and databases.
  bool Refresh(Oid database, Seen* seen) const;

  // `changes`, made against `base`, on top of `onto`. 40001 when one of the objects was changed by
  // another transaction in between; 42P07 and its kin when a name was taken.
  static Result<SnapshotPtr> Rebase(const CatalogChanges& changes, const catalog::Snapshot& base,
                                    SnapshotPtr onto, uint64_t version);

  // Commits a transaction with its DDL in one atomic step. `request.catalog` is filled in here.
  // `base` says in which database: a new one when the changes bring its record. All that is in a
  // database goes with its record. What is dropped in data groups is listed in
  // Catalogs::dropped_spaces.
  Result<Timestamp> Commit(const CatalogChanges& changes, const catalog::Snapshot& base,
                           hidb::CommitRequest request);
  // Whether the commit drops something there.
  bool DropsElsewhere(const hidb::CommitRequest& request) const;
  // Takes spaces from that list which the group has erased.
  Status ForgetDropped(std::span<const hidb::SpaceId> spaces, uint32_t group);

  // `snapshot` with those indexes marked as being built that became ready after `timestamp`: they
  // have no entries for a reader at that moment.
  SnapshotPtr WithoutLaterIndexes(SnapshotPtr snapshot, Timestamp timestamp) const;
  // 40001 if the table's rows were written anew after `timestamp`: it would seem empty.
  Status CheckHasRowsAt(const catalog::Snapshot& snapshot, Oid oid, Timestamp timestamp) const;
  // Waits until commits that have begun show here. Their locks are free a moment earlier: who got
  // one of them must call this before it looks at the catalog.
  void AwaitCommits();

  // A version number for a private snapshot; never equal to that of a committed one.
  uint64_t NextPrivateVersion();

 private:
  // Writes the first records of databases, with those of `shared`, and reads all anew.
  Status AddDatabases(const std::vector<std::shared_ptr<const catalog::Object>>& shared);
  // What storage has now. `bound`: the records whose definitions were text alone.
  Result<std::shared_ptr<const Catalogs>> Read(std::vector<hidb::CatalogRecord>* bound);
  // The same, and it saves those records where it can.
  Result<std::shared_ptr<const Catalogs>> ReadAndUpgrade();
  Result<hidb::CatalogNews> ReadNews(uint64_t known_version) const;
  Status CommitForgetting(TxnId txn, std::span<const hidb::SpaceId> spaces, uint32_t group);
  void ListDropped(hidb::CommitRequest* request, Catalogs* next) const;
  Status AskForNews() const;
  // Keeps other servers from changing the catalog until the transaction ends.
  Status LockAgainstOthers(TxnId txn);
  // Requires of the next two: commit_mutex_ is held. After an error, the catalogs are as they were.
  Status ReloadIfBehind() const;
  Status Reload(const Catalogs& before) const;

  hidb::StorageService& storage_;
  hidb::DataGroups* const groups_;
  const bool is_remote_;
  // Of a remote catalog: nobody knows here which indexes became ready before this moment.
  Timestamp loaded_at_ = 0;
  mutable sys::Mutex mutex_;  // Guards current_ and the two maps: held briefly.
  // Readers change both where another node commits.
  mutable std::shared_ptr<const Catalogs> current_;
  // A copy of a database has indexes with the OIDs of its template.
  struct ReadyIndex {
    Oid database;
    Oid index;
  };
  // Since the start, by the commit that did it or a later one.
  mutable std::multimap<Timestamp, ReadyIndex> ready_indexes_;
  mutable std::map<std::pair<Oid, Oid>, Timestamp> rows_moved_at_;  // By database and table.
  mutable sys::Mutex commit_mutex_;  // One DDL commit at a time; taken before mutex_.
  std::atomic<int> committing_{0};
  std::atomic<uint64_t> private_version_{uint64_t{1} << 62};
};

}  // namespace helios::compute
