#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "query/exec/change_listener.h"
#include "query/session/catalog_store.h"

namespace helios::compute {

struct EngineCore;
class LoggedTable;
class SessionCatalog;

// Writes what the transactions of a session change into their write sets, as parts of the change
// log. So savepoints, staging and the commit treat them as they treat rows.
//
// Thread safety: none. All calls require an open transaction. Lifetime: `catalog` outlives it.
class ChangeWriter final : public exec::ChangeListener {
 public:
  explicit ChangeWriter(SessionCatalog& catalog);
  ~ChangeWriter() override;

  // Whether the database has slots. A statement asks after it has locked its tables: who makes the
  // first slot waits only for those who hold such locks.
  bool IsWanted();

  bool WantsWholeRows(const Target& target) override;
  Status NoteInsert(const Target& target, const Chunk& rows) override;
  Status NoteUpdate(const Target& target, const Rows& old_rows, const Rows& new_rows) override;
  Status NoteDelete(const Target& target, const Rows& old_rows) override;

  // These two do nothing unless IsWanted.
  struct TruncateOptions {
    bool cascades = false;
    bool restarts_sequences = false;
  };
  Status NoteTruncate(std::span<const Oid> tables, TruncateOptions options);
  Status NoteMessage(std::string_view prefix, std::string_view content);

  // The last write of a transaction, before it commits or is prepared.
  Status Seal();

 private:
  struct Known {
    std::unique_ptr<LoggedTable> table;  // Null: its changes are not logged.
    uint64_t defined_in = 0;             // The `epoch_` in which a part has told its definition.
  };
  Known& Find(const Target& target);
  // Begins a part with rows of the table. Null: they are not logged.
  LoggedTable* BeginRows(const Target& target);
  void BeginPart();
  void AddDefinition(const LoggedTable& table);
  TextFormat PlainFormat();
  Status EndPartIfFull();
  Status EndPart();

  SessionCatalog& catalog_;
  CatalogStore::Seen seen_;
  bool is_wanted_ = false;  // In `seen_`.

  std::shared_ptr<const catalog::Snapshot> snapshot_;  // Which `known_` is made from.
  std::unordered_map<Oid, Known> known_;

  TxnId txn_;  // The last one that has written parts.
  uint64_t offset_ = 0;
  uint64_t rollback_count_ = 0;
  // Changes whenever the definitions that were written may be gone.
  uint64_t epoch_ = 1;
  std::string part_;
};

// Commits a message of no transaction to the log, whatever becomes of the session's own.
Status CommitMessage(EngineCore& core, Oid database, std::string_view prefix,
                     std::string_view content);

}  // namespace helios::compute
