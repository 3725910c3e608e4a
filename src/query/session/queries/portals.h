#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/session/queries/portal.h"

namespace helios::compute {

class Portals;

// A portal as its client holds it, or `Portals` if it has a name.
class OpenPortal final : public PortalHandle {
 public:
  OpenPortal() = default;
  ~OpenPortal() override;

  // Requires: is_open().
  Portal& portal() { return *portal_; }
  const Portal& portal() const { return *portal_; }

 private:
  friend class Portals;
  void Set(Portal&& portal);
  // What it holds goes now: its rows may read a transaction that is about to end.
  void Close();

  std::optional<Portal> portal_;
  Portals* list_ = nullptr;  // Where it stands without a name.
};

// The open portals and cursors of a session, and what becomes of them when a transaction ends. SQL
// sees those that have a name.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives what it has given out.
class Portals {
 public:
  using ByName = std::map<std::string, std::unique_ptr<OpenPortal>, std::less<>>;

  Portals() = default;
  Portals(const Portals&) = delete;
  ~Portals() { CloseAll(); }

  // --- without a name
  // `handle` becomes the portal, and what it was before is closed. Null: it is made.
  void Hold(Portal&& portal, std::unique_ptr<PortalHandle>* handle);
  // Whether there is one besides this, which may be null.
  bool HoldsOther(const PortalHandle* handle) const {
    return !unnamed_.empty() && (unnamed_.size() > 1 || unnamed_.front() != handle);
  }

  // --- by name
  // Null: there is none. The pointer is good until the portal is closed.
  Portal* Find(std::string_view name);
  OpenPortal* FindOpen(std::string_view name);
  // Replaces the one of this name.
  Portal& Put(Portal&& portal);
  // False: there is one of this name, and the given one is closed. Requires: it is open.
  bool Name(std::string name, std::unique_ptr<PortalHandle> handle);
  // False: there was none. Requires: it is not running.
  bool Close(std::string_view name);
  // But for those that are running.
  void CloseCursors();
  const ByName& named() const { return named_; }

  // While its statement begins, a portal is not among the others: the statement may end the
  // transaction, and all of them with it. Unless PutBack is called, the portal is closed.
  class Starting {
   public:
    Starting(Portals& portals, OpenPortal& open);
    ~Starting();
    Starting(const Starting&) = delete;
    // Replaces one of its name that was made meanwhile.
    void PutBack();

   private:
    Portals& portals_;
    OpenPortal* open_;        // Without a name; null: it has one, or was put back.
    ByName::node_type node_;  // The same by name.
  };

  // Whether rows of some portal are still being read, at the snapshot with which that began.
  bool HasOpenRows() const;

  // --- transactions
  // Calls `keep` with each cursor WITH HOLD of the transaction, which then outlives it.
  Status HoldCursors(const std::function<Status(Portal&)>& keep);
  void CloseAtCommit();
  void CloseAtRollback();
  // Closes what was made by command `first` or later. The portal that runs ROLLBACK TO is not here.
  void CloseSince(hidb::CommandId first);
  // An error in a block: ends portals, but for those that ROLLBACK TO a savepoint at command
  // `first` leaves alone.
  void FailSince(hidb::CommandId first);
  void CloseAll();

 private:
  friend class OpenPortal;
  template <typename Predicate>
  void CloseIf(const Predicate& ends);

  ByName named_;
  std::vector<OpenPortal*> unnamed_;
};

}  // namespace helios::compute
