#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/own_statements.h"
#include "protocol/common/listener.h"
#include "protocol/common/session_connection.h"
#include "protocol/mysql/channel.h"
#include "protocol/mysql/internal/prepared.h"
#include "protocol/mysql/messages.h"
#include "protocol/mysql/server.h"
#include "protocol/mysql/sink.h"

namespace helios::protocol::mysql {

// One client of MySQL's protocol: greeting and login (login.cc), then commands (commands.cc,
// prepared_commands.cc) until it leaves or is sent away.
class MySqlConnection final : public SessionConnection {
 public:
  MySqlConnection(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
                  int64_t login_deadline_us);
  ~MySqlConnection() override;

  bool ServerSpeaksFirst() const override { return true; }
  Next Serve(Reason reason, sys::WakeEvent& wake) override;
  // MySQL's clients cannot listen.
  void OnNotification() override {}

 private:
  enum class Stage : uint8_t { kNew, kGreeted, kLoggedIn };

  // --- login: errors end the connection
  Status Greet();
  Status LogIn();
  Result<Login> ReadLogin();
  Status AcceptTls();
  Result<std::string> ReadAnswer();
  // 1045: `is_denied_` is set.
  Status Authenticate(const Login& login);
  Status CheckStoredPassword(const Login& login);
  // For methods that ask the client for nothing.
  Status SkipProof(const Login& login);
  // The password or token as it is, for somebody else to check.
  Result<std::string> ReadSecret(const Login& login);
  // By caching_sha2_password. Whoever logs in may have sent it already.
  Result<std::string> ReadProof(const Login& login);
  Result<std::string> ReadPassword();
  void SendAuthData(std::string_view data);
  // `role`: as compute::SessionOptions::role.
  Status BeginSession(const Login& login, Oid role = kInvalidOid);
  // Tells why a login has failed, which ends the connection.
  void Refuse(const Status& reason);
  compute::SessionOptions MakeSessionOptions(const Login& login) const;
  std::string Account() const;

  // --- commands
  Next ServeCommands(Reason reason);
  // Until when the client may stay idle; an error if it has for too long.
  Status CheckIdleTime(int64_t* until_us) const;
  // False: the connection is over.
  bool Dispatch(std::string_view payload);
  bool Query(std::string_view text);
  // What a session has run; the result is ended, or an error is sent.
  // `text`: the statement, for errors. `flags`: more of Ok::status.
  bool EndCommand(Status status, MySqlSink& sink, std::string_view text, uint16_t flags = 0);
  bool ChangeUser(std::string_view payload);
  bool ResetConnection();
  Status SetOption(std::string_view payload);
  bool ListFields(std::string_view payload);
  // SendOk, or the error.
  bool AnswerStatus(const Status& status);
  // 3D000, and 42501.
  Status UseDatabase(std::string_view name);
  Status AnswerConditions(const sql::mysql::ShowConditions& show);
  // A text of the protocol's own, in MySQL's dialect.
  Status RunQuietly(std::string_view text);

  // --- prepared statements
  bool Prepare(std::string_view text);
  bool Execute(std::string_view payload);
  bool Fetch(std::string_view payload);
  bool ResetStatement(std::string_view payload);
  void TakeLongData(std::string_view payload);
  void CloseStatement(std::string_view payload);
  // The statement for values of these types, and the values in the types that it takes.
  Result<compute::PreparedPtr> PlanFor(ClientStatement& statement,
                                       const std::vector<WireValue>& wire,
                                       std::vector<Value>* values);
  // What the client has sent for the parameters. Long data are used up.
  Result<std::vector<WireValue>> ReadValues(ClientStatement& statement, ExecuteMessage message);
  // False: there can be no cursor, and the statement has not run.
  Result<bool> OpenCursor(ClientStatement& statement, const compute::PreparedHandle& prepared,
                          const std::vector<Value>& values, MySqlSink& sink);
  void CloseCursor(ClientStatement& statement);
  // 1243.
  Result<ClientStatement*> FindClientStatement(std::string_view payload, std::string_view command);

  // --- answers
  MySqlSink MakeSink(std::string_view text);
  void SendOk();
  // `sink`: of the statement that has failed; null: there was none.
  void SendError(const Status& status, std::string_view text = {}, MySqlSink* sink = nullptr);
  void SendWireError(const WireError& error);
  // The last words. They answer a command that is yet to come.
  void SendLast(const Status& status);
  // A text of the client: itself, or what `decoded` gets. 22021.
  Result<std::string_view> ToUtf8(std::string_view text, std::string* decoded) const;

  // --- what the session has become
  // Of a statement that is complete: for Ok::changes.
  std::string TakeChanges(const compute::StatementFacts& facts);
  // Looks at what SET and USE may have changed.
  void FollowSettings();
  void FollowWaitTimeout();
  compute::SessionPolicy MakePolicy() const;
  uint16_t StatusFlags() const;
  bool IsIdle() const;
  void Leave();

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  int64_t login_deadline_us_;        // Also of a change of user.
  sys::KeepaliveOptions keepalive_;  // As the socket has it.
  Channel channel_;
  sys::WakeEvent* wake_ = nullptr;
  Stage stage_ = Stage::kNew;
  int32_t process_id_ = 0;
  std::string salt_;
  uint32_t capabilities_ = 0;
  Login login_;                                // Who it is now.
  LoginMethod method_ = LoginMethod::kReject;  // Of the last login.
  bool is_denied_ = false;                     // The password was wrong, or missing.
  bool has_password_ = false;

  ClientCharset charset_;
  std::string database_;  // Where names without one are looked for; empty: nowhere.
  bool is_autocommit_ = true;
  uint64_t mode_bits_ = 0;  // Of sql_mode.
  uint64_t select_limit_ = UINT64_MAX;
  bool takes_several_statements_ = false;
  bool must_commit_ = false;  // An open transaction, now that autocommit is on.
  std::string changes_;       // That the client has not been told: Ok::changes.
  bool is_broken_ = false;    // The client is gone or out of step.
  std::vector<Condition> conditions_;
  // They go before the session.
  std::map<uint32_t, ClientStatement> statements_;
  uint32_t last_statement_id_ = 0;

  int64_t idle_since_us_ = 0;
  int64_t wait_timeout_us_ = 0;  // MySQL's variable.
  uint64_t counted_received_ = 0;
  uint64_t counted_sent_ = 0;
};

}  // namespace helios::protocol::mysql
