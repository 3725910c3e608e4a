#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/encryption.h"
#include "common/sys/net.h"
#include "common/types/text_format.h"
#include "common/types/value.h"
#include "query/session/placeholders.h"
#include "query/session/policy.h"
#include "query/session/result.h"
#include "query/session/scram_verifier.h"
#include "query/session/session_options.h"

namespace helios::compute {

class ReplicationClient;  // replication_client.h

struct Notification {
  int32_t sender_pid = 0;
  std::string channel;
  std::string payload;
};

struct StatementDescription {
  std::vector<Oid> parameter_types;
  // Absent: the statement returns no rows.
  std::optional<std::vector<FieldDescription>> fields;
};

// A statement that its session has prepared. Whoever holds it may bind it any number of times.
// Lifetime: the session outlives it.
struct PreparedHandle {
  virtual ~PreparedHandle() = default;
  std::string text;
  StatementDescription description;
};
// Shared by those who hold the statement, its portals and its names.
using PreparedPtr = std::shared_ptr<PreparedHandle>;

// A prepared statement with its parameters, perhaps half-way through its rows. It is closed when
// its transaction ends, or its holder lets go of it. Lifetime: the session outlives it.
class PortalHandle {
 public:
  virtual ~PortalHandle() = default;
  bool is_open() const { return is_open_; }

 protected:
  void set_is_open(bool is_open) { is_open_ = is_open; }

 private:
  bool is_open_ = false;
};
using PortalPtr = std::unique_ptr<PortalHandle>;

enum class ExecuteOutcome : uint8_t {
  kComplete,   // OnComplete or OnEmptyQuery was called.
  kSuspended,  // max_rows rows were sent and there may be more.
};

enum class TransactionStatus : char { kIdle = 'I', kInTransaction = 'T', kFailed = 'E' };

// One client's conversation with the database: its settings, its transaction, and the statements
// that it runs. Protocols own the wire; a session knows no wire.
//
// A client's message is one call of ExecuteSimple, or some calls that end with EndMessage.
//
// Thread safety: calls come from one thread at a time, except Cancel, Terminate and the const
// queries marked so. An error leaves the session usable, in the state that TransactionStatus tells.
// Destroying a session rolls back its transaction.
class Session {
 public:
  virtual ~Session() = default;

  // Runs a text of one or more statements. The error of the failing one is returned, not sent to
  // the sink.
  virtual Status ExecuteSimple(std::string_view sql, ResultSink& sink) = 0;
  // The same for a replication connection, whose text may also be a command of its own.
  virtual Status ExecuteReplication(std::string_view text, ResultSink& sink, ReplicationClient&) {
    return ExecuteSimple(text, sink);
  }

  // --- prepared statements and portals: objects in the hands of the caller
  // `parameter_types`: those that the client declares; others are inferred.
  virtual Result<PreparedPtr> Prepare(std::string_view sql,
                                      std::span<const Oid> parameter_types) = 0;
  // From a tree that the protocol has made itself. `text`: for the log, and for error positions.
  virtual Result<PreparedPtr> Prepare(sql::ast::StatementPtr statement, std::string text,
                                      std::span<const Oid> parameter_types) = 0;
  // As ExecuteSimple, for such a tree without parameters.
  Status ExecuteTree(sql::ast::StatementPtr statement, std::string text, ResultSink& sink);
  // One statement that the protocol has written: see sql::ParseServerSql.
  Result<PreparedPtr> PrepareServerSql(std::string_view text,
                                       std::span<const Oid> parameter_types = {},
                                       const Placeholders& placeholders = {});
  // `portal` becomes a new one, and what it was is closed. Null: it is made. An error leaves it as
  // it was, unless its transaction ends.
  virtual Status Bind(const PreparedPtr& prepared, std::vector<Value> parameters,
                      PortalPtr* portal) = 0;
  // Null: no rows. Valid until the portal is closed. Requires, as Execute: it is open.
  virtual const std::vector<FieldDescription>* DescribePortal(const PortalHandle& portal) = 0;
  // None: the field is no plain column of a table, or that has gone.
  virtual std::optional<FieldOrigin> FindOrigin(const FieldDescription& field) = 0;
  // max_rows 0: all.
  virtual Result<ExecuteOutcome> Execute(PortalHandle& portal, int64_t max_rows,
                                         ResultSink& sink) = 0;
  // Ends the implicit transaction, unless only COMMIT does: commits, or rolls back after an error.
  // A commit that fails is the result.
  virtual Status EndMessage(ResultSink& sink) = 0;
  // Tells the session that the protocol met an error of its own (malformed parameters, ...).
  virtual void AbortStatement() = 0;

  // --- names that SQL gives to prepared statements (PREPARE, EXECUTE, DEALLOCATE) and cursors
  // (DECLARE, FETCH, CLOSE). A protocol may share them; no other call needs one.
  // 42P05 when the name is taken.
  virtual Status NameStatement(std::string_view name, PreparedPtr prepared) = 0;
  // Null: there is none.
  virtual PreparedPtr FindStatement(std::string_view name) = 0;
  virtual void ForgetStatement(std::string_view name) = 0;
  // Hands the portal over. 42P03 when the name is taken, and the portal is closed.
  virtual Status NamePortal(std::string_view name, PortalPtr portal) = 0;
  // Null: there is none. Valid until the portal is closed.
  virtual PortalHandle* FindPortal(std::string_view name) = 0;
  virtual void ClosePortal(std::string_view name) = 0;

  // From the next statement on (SET autocommit, SET sql_mode). An open transaction stays as it is.
  virtual void SetPolicy(const SessionPolicy& policy) = 0;

  // What a setting has now, and empty if there is none of this name. Also those that SQL makes up,
  // as "mysql.autocommit".
  virtual std::string GetSetting(std::string_view name) const = 0;

  virtual TransactionStatus transaction_status() const = 0;
  // How values are written as text for this client now (DateStyle, TimeZone, ...).
  virtual const TextFormat& text_format() const = 0;
  // The same for reading parameters: the types of users are as the catalog has them now.
  virtual const TextFormat& ParameterFormat() = 0;

  // --- asynchronous matters
  // Settings reported to clients (ParameterStatus) that changed since the last call.
  virtual std::vector<std::pair<std::string, std::string>> TakeParameterChanges() = 0;
  // NOTIFYs that arrived; delivered outside transactions only. SessionObserver::OnNotification
  // wakes an idle connection.
  virtual std::vector<Notification> TakeNotifications() = 0;
  // Microseconds that the client may stay idle in the present state, and the error that then ends
  // the connection; no value: for ever. (idle_in_transaction_session_timeout, idle_session_timeout)
  struct IdleLimit {
    int64_t microseconds;
    Status error;
  };
  virtual std::optional<IdleLimit> idle_limit() const = 0;

  // Ends the running statement with 57014, if one runs. Any thread.
  virtual void Cancel() = 0;

  virtual int32_t process_id() const = 0;
  // The role that has logged in.
  virtual Oid login_role() const { return kInvalidOid; }
  // Whether a new login from this host would be let in, and begin with the same settings.
  virtual bool IsLoginCurrent(const std::string& /*client_host*/) { return true; }

  // --- for the connection and the server's log
  // How the connection is to be watched now. (tcp_keepalives_*, tcp_user_timeout)
  virtual const sys::KeepaliveOptions& keepalive() const = 0;
  // Writes an error that the protocol found by itself to the server's log, where the session's
  // settings ask for it. `statement`: the text that it is about; empty: none.
  virtual void LogError(const Status& error, std::string_view statement) = 0;
};

// What a session tells its connection out of turn. Any thread; must not call back into the session.
class SessionObserver {
 public:
  virtual ~SessionObserver() = default;
  // There is something for TakeNotifications.
  virtual void OnNotification() = 0;
  // The session must end with this error (pg_terminate_backend, shutdown): the connection sends it
  // as FATAL, once the running statement (which is canceled) is over, and closes.
  virtual void OnTerminate(Status reason) = 0;
};

// The compute role as protocols see it. Thread safety: all calls, from any thread.
class Engine {
 public:
  virtual ~Engine() = default;

  // Absent when the role does not exist, may not log in or has no password: the protocol then runs
  // a mock exchange, so that a client cannot tell.
  virtual std::optional<ScramVerifier> FindScramVerifier(std::string_view user) = 0;
  // The role that an access token stands for. Absent when the token is unknown, revoked or expired,
  // or the role may not log in.
  virtual std::optional<std::string> FindTokenOwner(std::string_view /*token*/) {
    return std::nullopt;
  }
  // Absent when the role does not exist or may not log in.
  virtual std::optional<Oid> FindLoginRole(std::string_view /*user*/) { return std::nullopt; }
  // What ALTER ROLE ... SET has given a role that may log in; empty: nothing.
  virtual std::string FindRoleSetting(std::string_view /*user*/, std::string_view /*name*/) {
    return {};
  }
  // Whether a role is `group`, or has been granted it, directly or through others.
  virtual bool IsMemberOf(std::string_view /*user*/, std::string_view /*group*/) { return false; }

  // For an authenticated user. 3D000 unknown database, 28000 role may not log in, 53300 too many
  // connections, 57P03 shutting down, 22023 bad start-up setting. `observer` outlives the session.
  virtual Result<std::unique_ptr<Session>> OpenSession(const SessionOptions& options,
                                                       SessionObserver& observer) = 0;
  // Tells the audit log of a client that a protocol has not let in. `client` has what is known of
  // it. OpenSession tells of its own refusals itself.
  virtual void NoteRefusedLogin(const SessionOptions& /*client*/, const Status& /*reason*/) {}
  // A number for a session to come, where the protocol names it before the login. 0: there is none
  // now.
  virtual int32_t NewProcessId() { return 0; }
  // The settings to report at start (ParameterStatus), in order, as this session has them now.
  virtual std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const Session& session) = 0;

  // For clients that cancel over a second connection. The key of a session is random and proves
  // that the client knows it. Unknown pairs are ignored.
  virtual void CancelSession(int32_t process_id, uint32_t secret_key) = 0;
  virtual uint32_t SecretKey(const Session& session) const = 0;
};

}  // namespace helios::compute
