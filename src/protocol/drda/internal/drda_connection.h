#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/sys/des_exchange.h"
#include "protocol/common/session_connection.h"
#include "protocol/drda/columns.h"
#include "protocol/drda/dss.h"
#include "protocol/drda/internal/cursor.h"
#include "protocol/drda/own_statements.h"
#include "protocol/drda/server.h"
#include "protocol/drda/sqlca.h"

namespace helios::protocol::drda {

// SVRCOD: how grave a reply is.
enum class Severity : uint8_t { kInfo = 0, kWarning = 4, kError = 8 };
// The value of a parameter that says yes.
inline constexpr uint8_t kYes = 0xf1;

// One client of DRDA, from its login until it leaves or is sent away.
class DrdaConnection final : public SessionConnection {
 public:
  DrdaConnection(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
                 int64_t login_deadline_us, Decrypted decrypted);
  ~DrdaConnection() override;

  // Bytes that a shared port has read already would wake nobody.
  bool ServerSpeaksFirst() const override { return stream_ != nullptr; }
  Next Serve(Reason reason, sys::WakeEvent& wake) override;
  // DB2's clients cannot listen.
  void OnNotification() override {}

 private:
  // Each is named after the last command of the login that has passed.
  enum class Stage : uint8_t { kNew, kExcsat, kAccsec, kSecchk, kLoggedIn };

  // What a client has prepared in a section of a package.
  struct Section {
    Status error;  // Why it has no statement.
    std::string text;
    OwnStatement own;
    compute::PreparedPtr prepared;  // Null: the protocol answers it itself.
    bool holds_cursor = false;      // Over a commit.
    std::unique_ptr<Cursor> cursor;
    bool closes_at_end = false;  // The client sends no CLSQRY behind the last row.
  };

  // --- connection.cc
  Next ServeCommands(sys::WakeEvent& wake);
  // Answers the commands that are whole. False: the connection is over.
  bool AnswerCommands();
  void Dispatch(const Command& command);
  // Until when the client may stay silent. False: it has for too long.
  bool MayWait(int64_t* until_us) const;
  bool Flush();
  void Leave();
  bool IsIdle() const;
  void Reply(CodePoint code_point, Severity severity, const std::string& parameters = {});
  // RDBNAM, which many replies must have.
  std::string DatabaseParameter() const { return EncodeObject(CodePoint::kRdbnam, sent_database_); }
  void SendSqlca(Sqlca sqlca);

  // --- login.cc
  void ExchangeAttributes(const Command& command);
  void ChooseMechanism(const Command& command);
  void CheckUser(const Command& command);
  void AccessDatabase(const Command& command);
  Status RequirePrivacy() const;
  // Empty where they are missing, or cannot be decrypted.
  void ReadCredentials(const Command& command, std::string* user, std::string* password) const;
  Status Authenticate(const Command& command);
  Status BeginSession(const Command& command);
  // Empty if the parameter is missing.
  std::string ReadText(const Command& command, CodePoint parameter) const;
  std::string EncodeName(CodePoint parameter, std::string_view ascii) const;

  // --- statements.cc
  // Null: the command names none, or there are too many. The connection then ends.
  Section* FindSection(const Command& command);
  Status PrepareText(std::string_view sqlstt, Section* section);
  void Prepare(const Command& command, Section& section);
  void SendDescription(const Section& section, bool is_of_input);
  std::vector<Column> ColumnsOf(const std::vector<compute::FieldDescription>& fields);
  void ExecuteImmediate(const Command& command);
  void SetRegisters(const Command& command);
  void Execute(const Command& command, Section& section);
  Result<std::vector<WireValue>> ReadValues(const Command& command, const Section& section) const;
  Result<compute::PortalPtr> Bind(const compute::PreparedPtr& prepared,
                                  const std::vector<WireValue>& wire);
  Status Change(const Section& section, const std::vector<WireValue>& values);
  void SendMessageText(const std::vector<WireValue>& values);

  // --- transactions.cc
  Result<compute::PreparedPtr> PrepareInSession(std::string_view text,
                                                std::span<const Oid> types = {});
  Status RunQuietly(std::string_view text);
  struct RegisterChange {
    std::string text;
    std::optional<std::string> schema = {};  // The parameter of SET SCHEMA ?

    bool operator==(const RegisterChange&) const = default;
  };
  Status SetRegister(const RegisterChange& change);
  void RestoreRegisters();
  Status Commit();
  void Rollback();
  void EndUnitOfWork(bool commits);
  // Counts the error. If it takes the whole transaction with it, that is rolled back: true.
  bool NoteError(const Status& error);
  // `failure`: the reply before the SQLCA, unless the transaction has ended. Null: none.
  void SendError(const Status& error, const CodePoint* failure = nullptr);
  void ResetTimeout();

  // --- queries.cc
  void OpenQuery(const Command& command, Section& section);
  Status OpenCursor(const compute::PreparedPtr& prepared, const std::vector<WireValue>& values,
                    Section& section);
  Status CallForRows(const Command& command, const std::vector<WireValue>& values,
                     Section& section);
  void SendOpening(const Section& section);
  void SendRows(Section& section);

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  const int64_t login_deadline_us_;
  std::unique_ptr<sys::Stream> stream_;  // Null until the first byte.
  CommandReader reader_;
  ReplyWriter replies_;
  bool is_over_ = false;  // The replies that there are end the connection.
  int64_t idle_since_us_ = 0;
  sys::KeepaliveOptions keepalive_;  // As the socket has it.

  Stage stage_ = Stage::kNew;
  ClientForm form_;
  bool has_agreed_on_utf8_ = false;
  bool speaks_utf8_ = false;                  // In parameters. Else EBCDIC.
  std::string sent_database_;                 // As the client has last written it.
  std::optional<sys::DesExchange> exchange_;  // None: user and password come as they are.
  compute::SessionOptions client_;
  Status refusal_;  // Of the login, until ACCRDB can be answered with it.

  size_t spooled_bytes_ = 0;
  std::map<std::string, Section, std::less<>>
      sections_;  // By PKGNAMCSN. They go before the session.
  uint64_t query_count_ = 0;
  bool has_updated_ = false;  // In this transaction.
  bool has_timeout_ = false;
  // The SET statements of the open transaction. DB2's registers outlive a rollback.
  std::vector<RegisterChange> register_changes_;
};

}  // namespace helios::protocol::drda
