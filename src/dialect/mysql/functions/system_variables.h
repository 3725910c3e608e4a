// Variables of MySQL's sessions. Some are settings of HeliosDB under another name, and some change
// how the session works. The session's settings have all that SET has changed, as
// "mysql.<variable>".
//
// A transaction that is rolled back leaves them as they are, and the current database too.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "query/session/locks/advisory_locks.h"
#include "query/session/session_state.h"

namespace helios::compute {

class SessionImpl;

// What a session keeps for MySQL's statements.
//
// Thread safety: none; the session's thread.
class MySqlVariables final : public DialectData {
 public:
  explicit MySqlVariables(SessionState& state) : state_(state) {}

  // FOUND_ROWS(): how many rows the last query has given, or would have without its limit.
  int64_t found_rows() const;
  // Of the statement under way.
  void set_found_rows(int64_t count);

  int64_t last_insert_id() const;
  void set_last_insert_id(int64_t id);

 private:
  SessionState& state_;

  int64_t found_rows_ = 0;
  uint64_t found_rows_statement_ = 0;  // Which one counted them; 0: none has.
};

MySqlVariables& VariablesOf(SessionImpl& session);

// While it lives, settings change for good.
class LastingChange {
 public:
  explicit LastingChange(SessionImpl& session);
  ~LastingChange();
  LastingChange(const LastingChange&) = delete;

 private:
  Settings& settings_;
  const bool was_in_transaction_;
};

// As @@session.name, or with the scope "global", shows it. Requires: MySQL has the variable.
Result<std::optional<std::string>> GetSystemVariable(SessionImpl& session, std::string_view name,
                                                     std::string_view scope);
// 22023 for a value that the variable cannot have, 0A000 for one that HeliosDB does not do. The
// scope "next" is that of the next transaction where the variable is about one, else the session's.
Status SetSystemVariable(SessionImpl& session, std::string_view name,
                         const std::optional<std::string>& value, std::string_view scope);
Status ResetSystemVariable(SessionImpl& session, std::string_view name, std::string_view scope);

}  // namespace helios::compute
