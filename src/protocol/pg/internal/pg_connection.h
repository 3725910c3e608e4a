#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "protocol/common/listener.h"
#include "protocol/common/session_connection.h"
#include "protocol/pg/channel.h"
#include "protocol/pg/messages.h"
#include "protocol/pg/server.h"
#include "protocol/pg/sink.h"
#include "query/session/session.h"

namespace helios::protocol::pg {

// One client of PostgreSQL's protocol: start-up and authentication (startup.cc), then messages
// (pg_connection.cc, extended_query.cc) until it leaves or is sent away.
class PgConnection final : public SessionConnection {
 public:
  PgConnection(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
               int64_t login_deadline_us);
  ~PgConnection() override;

  Next Serve(Reason reason, sys::WakeEvent& wake) override;
  void OnNotification() override {
    has_been_notified_ = true;
    Wake();
  }

 private:
  // --- start-up: an error is sent as FATAL. A false result: closed without a word.
  Result<bool> StartUp();
  Result<bool> NegotiateEncryption(StartupPacket* packet);
  Result<bool> AcceptTls();
  Result<Channel::Incoming> ReadOrEnd(Result<Channel::Incoming> (Channel::*read)(int64_t));
  Status CheckStartup(const StartupPacket& packet, compute::SessionOptions* options);
  // All that may refuse a client before its session is opened.
  Status Admit(const StartupPacket& packet, compute::SessionOptions* options);
  Status Authenticate(compute::SessionOptions* options);
  Result<std::string> ReadClearPassword();
  Status AuthenticateScram(const std::string& user);
  Result<std::string> ReadSasl();
  Status BeginSession(const compute::SessionOptions& options);

  // --- messages
  Next ServeMessages(Reason reason);
  // Handles one message; false when the connection is over.
  bool Dispatch(char type, std::string_view body);
  bool SimpleQuery(std::string_view body);
  Status ExecuteReplication(std::string_view text, PgSink& sink);
  bool Sync();
  // Runs one extended-query message.
  bool Extended(char type, std::string_view body);
  Status HandleExtended(char type, std::string_view body);
  Status Parse(std::string_view body);
  Status Bind(std::string_view body);
  Status Describe(std::string_view body);
  Status Execute(std::string_view body);
  Status CloseTarget(std::string_view body);

  // --- FunctionCall (function_call.cc)
  struct CalledFunction {
    std::string sql;
    std::vector<Oid> argument_types;
  };
  bool CallFunction(std::string_view body);
  Status RunFunction(std::string_view body, PgSink& client);
  // 42883, and 0A000 for what is no plain function.
  Result<CalledFunction> FindFunction(Oid oid, PgSink& client);
  // Runs a statement of the protocol's own and hands over its rows.
  Status RunStatement(std::string_view sql, std::span<const Oid> types,
                      std::vector<Value> parameters, PgSink& client,
                      const std::function<Status(const Chunk&)>& on_rows);

  // What the client calls so, an empty name being the protocol's own. 26000, 34000.
  Result<compute::PreparedPtr> FindStatement(std::string_view name);
  Result<compute::PortalHandle*> FindPortal(std::string_view name);

  // A text of the client: itself, or what `decoded` gets. 22021, 22P05.
  Result<std::string_view> ToUtf8(std::string_view text, std::string* decoded) const;
  Result<Value> DecodeParameter(SqlType type, std::string_view bytes, bool is_text) const;
  Result<std::vector<Value>> DecodeParameters(const BindMessage& message,
                                              const std::vector<Oid>& types) const;
  Status CheckResultFormats(const BindMessage& message, const compute::PortalHandle& portal);
  // Takes the message's. None: text.
  void SetFormats(BindMessage* message);
  const std::vector<int16_t>& FormatsOf(std::string_view portal) const;

  // ReadyForQuery, with what has to be told before it.
  void Ready();
  void SendNotifications();
  std::string EncodedLossy(const std::string& text) const;
  // Takes the session's changed settings: Ready tells the client of them, and its encoding holds
  // from now on.
  void NoteChanges();
  void SetCharset(std::string_view name);
  void SendError(const Status& status);
  // The last words.
  void SendFatal(const Status& status);
  PgSink MakeSink(std::span<const int16_t> formats);
  // Whether a client outside a transaction is between two requests.
  bool IsIdle() const;
  void Leave();

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  const int64_t login_deadline_us_;
  sys::KeepaliveOptions keepalive_;  // As the socket has it.
  Channel channel_;
  sys::WakeEvent* wake_ = nullptr;
  // Without a name, which SQL does not see. They go before the session.
  compute::PreparedPtr unnamed_statement_;
  compute::PortalPtr unnamed_portal_;
  const Charset* charset_ = nullptr;  // Of the client's texts; null: UTF-8.
  std::map<std::string, std::string> changes_;
  // Nothing has happened in the session since its changes were taken.
  bool changes_are_noted_ = false;
  bool has_place_ = false;
  bool is_replication_ = false;
  bool is_broken_ = false;  // The client is gone or out of step.
  bool skip_until_sync_ = false;
  // Between an extended message and its Sync: answers wait for that, or for Flush.
  bool in_extended_ = false;
  int64_t idle_since_us_ = 0;
  uint64_t counted_received_ = 0;
  uint64_t counted_sent_ = 0;
  BindMessage bind_;  // The last one: its room serves the next.
  // Result formats of portals that ask for some: of the unnamed one, and of others by name.
  std::vector<int16_t> unnamed_formats_;
  std::unordered_map<std::string, std::vector<int16_t>> portal_formats_;
  std::unordered_map<Oid, CalledFunction> functions_;  // Built-in ones that were called.

  // Somebody who listens hears at once what comes; the first time, soon.
  std::atomic<bool> has_been_notified_{false};
};

}  // namespace helios::protocol::pg
