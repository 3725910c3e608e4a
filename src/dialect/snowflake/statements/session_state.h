#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/parameters.h"
#include "protocol/gateway/held_session.h"

namespace helios::protocol::snowflake {

struct Services;

// Where a session is, by the names that clients see. Empty: it has none.
struct Context {
  std::string database, schema, role, warehouse;
};

// What the API keeps with a session. Its temporary stages end with it.
//
// Thread safety: the calls from any thread; `work` only from the session's queries.
class SessionState {
 public:
  SessionState(std::shared_ptr<Services> services, std::string user, Oid role, bool prefers_arrow,
               SessionParameters parameters);
  ~SessionState();
  SessionState(const SessionState&) = delete;

  int64_t id() const { return id_; }
  const std::string& user() const { return user_; }
  Oid role() const { return role_; }
  const std::string& secret() const { return secret_; }  // Seals its tokens.
  bool prefers_arrow() const { return prefers_arrow_; }

  SessionParameters parameters() const;
  void set_parameters(SessionParameters parameters);
  Context context() const;
  void set_context(Context context);

  struct Work {
    // False: the database of the login was not there, and the session is in the default one.
    bool has_database = true;
    std::deque<std::string> last_ids;  // Of its last statements, the newest last.
    size_t statement_count = 0;
    size_t scratch_count = 0;
    std::string put_location;  // Of its last PUT.
    std::vector<std::function<void()>> on_commit;
  };
  Work& work() { return work_; }

 private:
  const std::shared_ptr<Services> services_;
  const std::string user_;
  const Oid role_;
  const int64_t id_;
  const std::string secret_;
  const bool prefers_arrow_;
  mutable std::mutex mutex_;  // Guards the next two.
  SessionParameters parameters_;
  Context context_;
  Work work_;
};

}  // namespace helios::protocol::snowflake
