#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/journal.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// The way of changes from one database to another: a publication and a slot at `from`, and a
// subscription at `to`. All three have the same name. Each call may be repeated after an error.
//
// Thread safety: none. The sites and the journal, which is that of `from`, must outlive it.
class Feed {
 public:
  // `name` needs no quotes.
  Feed(Site& from, Journal& journal, Site& to, std::string name)
      : from_(from), journal_(journal), to_(to), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  Site& from() { return from_; }
  Site& to() { return to_; }
  Journal& journal() { return journal_; }

  // Adds these to the published tables. A table without a replica identity gets FULL if that is
  // allowed, and is an error otherwise: published as it is, it would refuse UPDATE and DELETE.
  Status Publish(std::vector<Table> tables, bool may_set_full);
  // The quoted names.
  Result<std::vector<std::string>> ReadPublished();

  enum class Start : uint8_t { kWithCopy, kDisabled };
  Result<bool> IsSubscribed();
  // Requires: !IsSubscribed().
  Status Subscribe(const std::string& conninfo, Start start);
  Status SetConnection(const std::string& conninfo);
  // Has it copy the tables that were published after it began.
  Status Refresh();
  Result<int64_t> CountSubscribedTables();
  Status Enable();
  Status Disable();
  // After Disable.
  Status AwaitWorkersEnd();
  // Returns once the first copy of all tables is complete.
  Status AwaitCopy(const std::vector<Table>& tables, Console& console);
  // An error if the subscription has stopped or keeps failing. Call it again and again.
  Status CheckHealth();

  // A position behind all that has committed so far. It arrives without further writes.
  Result<std::string> Mark();
  // Bytes of the log before `mark` that `to` has not confirmed. Without a mark: before its end.
  Result<int64_t> BytesBehind(const std::string& mark = "");
  // The feed will pass over all that committed before `mark`.
  Status SkipTo(const std::string& mark);
  // Changes of rows that wait in the slot of a disabled subscription. Requires: `from` is
  // PostgreSQL.
  Result<int64_t> CountWaitingChanges();

  Status DropSubscription();
  Status DropSlot();
  // Also puts back the replica identities.
  Status DropPublication();
  Result<bool> IsSlotActive();

 private:
  Status SetIdentity(const std::string& table, const char* identity);
  Status Unpublish();
  Status AwaitSlotFree();
  std::string SlotRow() const;
  std::string SubscriptionRow() const;
  // Of helios_subscriptions. Empty if the subscriber is PostgreSQL.
  Result<std::string> ReadOwnStatus(const char* column);

  Site& from_;
  Journal& journal_;
  Site& to_;
  const std::string name_;

  // A count of errors, and what it was when the subscription last got further.
  struct ErrorWatch {
    std::optional<std::string> progress;
    int64_t count_before = 0;

    int64_t CountSinceProgress(std::string_view now, int64_t count);
  };
  ErrorWatch copy_errors_;
  ErrorWatch apply_errors_;
};

}  // namespace helios::importer
