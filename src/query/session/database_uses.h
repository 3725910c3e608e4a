#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// What pg_stat_database tells of a database since the server started.
struct DatabaseCounts {
  std::atomic<uint64_t> commits{0};
  std::atomic<uint64_t> rollbacks{0};
  std::atomic<uint64_t> deadlocks{0};
  std::atomic<uint64_t> sessions{0};
  // Rows that the statements of clients have returned or changed themselves.
  std::atomic<uint64_t> returned_rows{0}, inserted_rows{0}, updated_rows{0}, deleted_rows{0};
};

// How many sessions each database has, and who is about to copy, rename or drop one. Whoever does
// so claims the database: sessions that begin there wait until the claim ends.
//
// Thread safety: all calls, from any thread.
class DatabaseUses {
 public:
  // A session begins to use the database. 57P03 when a claim on it lasts too long. 57014.
  Status Enter(Oid database, const std::atomic<bool>* canceled = nullptr);
  void Leave(Oid database);

  // Made at zero when there are none.
  std::shared_ptr<DatabaseCounts> CountsOf(Oid database);
  // The database is gone.
  void ForgetCounts(Oid database);

  // Any number of sessions may copy a database at the same time.
  enum class Purpose : uint8_t { kCopy, kChange };
  // Keeps new sessions out of a database while it lives.
  class Claim {
   public:
    Claim(DatabaseUses& uses, Oid database, Purpose purpose)
        : uses_(uses), database_(database), purpose_(purpose) {}
    ~Claim();
    Claim(const Claim&) = delete;
    Claim& operator=(const Claim&) = delete;

    // Waits for the claims that are in the way. 57014.
    Status Take(const std::atomic<bool>& canceled);
    // How many sessions use the database beside `own_count`. Those that are about to end get some
    // time for it. 57014. Requires: the claim is taken.
    Result<size_t> CountOthers(size_t own_count, const std::atomic<bool>& canceled);

   private:
    DatabaseUses& uses_;
    const Oid database_;
    const Purpose purpose_;
    bool is_taken_ = false;
  };

 private:
  struct Use {
    size_t session_count = 0;
    size_t copier_count = 0;
    bool is_changing = false;
    bool is_unused() const { return session_count == 0 && copier_count == 0 && !is_changing; }
  };
  void ForgetIfUnused(Oid database) HELIOS_REQUIRES(mutex_);

  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::map<Oid, Use> uses_ HELIOS_GUARDED_BY(mutex_);
  std::map<Oid, std::shared_ptr<DatabaseCounts>> counts_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::compute
