#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/gateway/gateway.h"

namespace helios::protocol::console {

// One login of a browser, with the sessions that it has opened.
//
// Thread safety: all calls, from any thread. Lifetime: the gateway outlives it.
class Visit {
 public:
  struct Facts {
    gateway::Identity identity;
    std::string database;    // The one that the login has named.
    std::string stored_key;  // Of the role's password at the login; empty: it had none.
    int64_t end_us = 0;      // On the monotonic clock.
  };
  Visit(gateway::Gateway& gateway, Facts facts);

  const Facts& facts() const { return facts_; }
  // Pages send it with each POST. Other sites cannot read it.
  const std::string& csrf_token() const { return csrf_token_; }

  // The read-only session for fixed SQL in this database. It is opened when there is none, and ends
  // soon after its last use. Errors as of Gateway::OpenSession.
  Result<gateway::SessionPtr> PageSession(const http::Request& request,
                                          const std::string& database);
  // Opens a session for a person's own SQL, and returns its number. Errors as above. With `role`
  // it is a session of that role, and 42501 if the role cannot have one. That requires a superuser.
  Result<int64_t> OpenEditor(const http::Request& request, const std::string& database,
                             const std::optional<std::string>& role);
  // Also of a session that has ended by itself. The login's role, if there is no such editor.
  Oid RoleOfEditor(int64_t number);
  // 08006, or the reason why it has ended.
  Result<gateway::SessionPtr> FindEditor(int64_t number);
  void CloseEditor(int64_t number);
  // Cancels what runs, and rolls back. No session can be opened afterwards.
  void End();

 private:
  // Keeps the session, and closes the oldest one at the bound. Requires: the mutex is held.
  Status Keep(const gateway::SessionPtr& session, std::string page_database);

  struct Kept {
    gateway::SessionPtr session;
    std::string page_database;  // Empty: it is an editor's.
  };

  gateway::Gateway& gateway_;
  const Facts facts_;
  const std::string csrf_token_;
  std::mutex mutex_;  // Guards all below. Taken before the gateway's.
  std::map<int64_t, Kept> sessions_;
  int64_t last_number_ = 0;
  bool is_ended_ = false;
};
// Shared by the table of visits and by requests.
using VisitPtr = std::shared_ptr<Visit>;

// The visits by their cookies. A visit ends with its time, or when its proof holds no more: the
// token is revoked, or the role's password has changed, has expired or is gone.
//
// Thread safety: all calls, from any thread. Lifetime: all arguments outlive it.
class Visits {
 public:
  Visits(gateway::Gateway& gateway, compute::Engine& engine, const sys::Clock& clock)
      : gateway_(gateway), engine_(engine), clock_(clock) {}

  VisitPtr Make(gateway::Identity identity, std::string database, int64_t lifetime_us);
  // Returns its cookie. At a bound for each role, that role's oldest visit ends.
  std::string Add(VisitPtr visit);
  // Null: there is none, or it has ended.
  VisitPtr Find(std::string_view cookie);
  void End(std::string_view cookie);

 private:
  std::string StoredKeyOf(std::string_view user) const;
  void EndExpired();

  gateway::Gateway& gateway_;
  compute::Engine& engine_;
  const sys::Clock& clock_;
  std::mutex mutex_;
  // By the hash of the cookie, so that the time of a search tells nothing. Guarded by mutex_.
  std::map<std::string, VisitPtr> visits_;
};

}  // namespace helios::protocol::console
