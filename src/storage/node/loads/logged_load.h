#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage/kv/table_load.h"
#include "storage/node/commit_log.h"
#include "storage/node/loads/lane.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Takes the place of table files in a group, whose members must all get the versions of a load: it
// appends them to the shared log, piece by piece. Unlike files, they are in the store before
// Finish. They stay there without it, until their staged timestamp is swept.
//
// Thread safety: none. Lifetime: shorter than the log.
class LoggedLoad final : public kv::TableLoad {
 public:
  // Lets another thread end the load, which may outlive its transaction for a moment. A version
  // that came after the sweep would count as committed.
  class Gate {
   public:
    // Waits for an append under way. Later ones fail with 57014.
    void Close();
    Status Append(CommitLog& log, kv::WriteBatch* batch);

   private:
    sys::Mutex mutex_;
    bool is_closed_ HELIOS_GUARDED_BY(mutex_) = false;
  };

  // Requires: `timestamp` is registered as staged, for the keys of the space from `first_key` on.
  LoggedLoad(CommitLog& log, Timestamp timestamp, hidb::SpaceId space, std::string first_key);

  // Shared with whoever closes it.
  const std::shared_ptr<Gate>& gate() const { return gate_; }

  Status BeginFile(kv::Family family) override;
  // Requires: stored keys that ascend, also from file to file.
  Status Put(std::string_view key, std::string_view value) override;
  Result<bool> Finish() override;

 private:
  using Piece = std::unique_ptr<kv::WriteBatch>;

  Status HandPiece();

  CommitLog& log_;
  const Timestamp timestamp_;
  const hidb::SpaceId space_;
  const std::string first_key_;
  Piece piece_;
  const std::shared_ptr<Gate> gate_ = std::make_shared<Gate>();
  kv::Family family_ = kv::Family::kRows;
  size_t last_key_bytes_ = 0;
  Lane lane_;  // Appends a piece while the next one is filled.
};

}  // namespace helios::storage
