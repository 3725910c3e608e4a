#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cdc/pgclient/options.h"
#include "cdc/pgclient/rows.h"
#include "common/base/status.h"

struct pg_conn;  // NOLINT(readability-identifier-naming): libpq's.

namespace helios::pgclient {

// Asked at least 20 times a second while a call waits. An error ends the call with that error. May
// be empty.
using Interrupt = std::function<Status()>;

// The value of a parameter as text, or NULL.
using Parameter = std::optional<std::string>;

// A connection to a server that speaks PostgreSQL's protocol. Texts travel as UTF-8.
//
// An error of the other server keeps its SQLSTATE, message, detail, hint and context. A connection
// that broke gives 08006 and stays broken. An interrupted statement is canceled at the other
// server; the connection stays usable if that answers within a second.
//
// Thread safety: one call at a time, from any thread.
class Connection {
 public:
  // 08001 with libpq's reason if it fails, or takes longer than "connect_timeout" (30 s unless
  // given). Only the lookup of a host's name cannot be interrupted.
  static Result<std::unique_ptr<Connection>> Open(const Options& options, Interrupt interrupt);
  // Closes without waiting. The other server rolls an open transaction back.
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void set_interrupt(Interrupt interrupt) { interrupt_ = std::move(interrupt); }
  // Gets notices and warnings, which are dropped otherwise.
  void set_notice_handler(std::function<void(const ErrorInfo&)> handler) {
    notice_handler_ = std::move(handler);
  }

  bool is_broken() const;
  // Whether the server asked for a password.
  bool used_password() const;
  // As in 150004.
  int server_version() const;
  int backend_pid() const;
  // The options in effect, with those that the environment, a service file or a password file gave.
  // Requires: !is_broken().
  Options EffectiveOptions() const;
  // A setting that the server reports, such as "TimeZone"; empty if it does not.
  std::string_view ReportedSetting(const char* name) const;
  enum class TransactionState : uint8_t { kIdle, kOpen, kFailed, kUnknown };
  TransactionState transaction_state() const;

  // Runs one or more statements, or a command of the replication protocol. Returns the answer to
  // the last one, or the first error. After COPY or START_REPLICATION it returns no rows as soon as
  // the server is ready: go on with the calls below.
  Result<Rows> Query(const std::string& sql);
  // Runs one statement with $1, $2 and so on. Not on a connection for replication.
  Result<Rows> Query(const std::string& sql, std::span<const Parameter> parameters);
  Status Prepare(const std::string& name, const std::string& sql);
  Result<Rows> QueryPrepared(const std::string& name, std::span<const Parameter> parameters);

  struct CopyData {
    enum class Kind : uint8_t { kData, kTimeout, kEnd };
    Kind kind = Kind::kEnd;
    std::string_view bytes;  // One message; valid until the next ReadCopy.
  };
  // The next message of COPY TO STDOUT or of a stream of changes. Waits at most `wait_us`; with 0
  // it takes only what has arrived. After kEnd the statement has succeeded, and the connection is
  // free. An interrupt leaves the copy running.
  Result<CopyData> ReadCopy(int64_t wait_us = INT64_MAX);
  // Sends a message of COPY FROM STDIN, or an answer in a stream of changes, and waits until the
  // system has taken it. So pass large pieces.
  Status WriteCopy(std::string_view bytes);
  // Ends COPY FROM STDIN or a stream of changes, whose remaining messages it drops. Returns the
  // answer to the statement.
  Result<Rows> EndCopy();

 private:
  Connection(pg_conn* connection, Interrupt interrupt);

  Status Establish(int64_t deadline_us);
  Status CheckInterrupt() const;
  // Closes the connection, and returns libpq's reason.
  Status Break();
  void Close();
  // Waits for a short while, and reads what has arrived.
  Status Receive(bool wants_to_write, int64_t deadline_us);
  Status Flush();
  // `sent`: what libpq returned when it took the statement.
  Result<Rows> Finish(int sent);
  Result<Rows> Collect();
  void CancelStatement();

  pg_conn* connection_;  // Null once it is broken.
  Interrupt interrupt_;
  std::function<void(const ErrorInfo&)> notice_handler_;
  char* copy_message_ = nullptr;
};

}  // namespace helios::pgclient
