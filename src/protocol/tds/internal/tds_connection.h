#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "dialect/tsql/conversation.h"
#include "protocol/common/attention_watch.h"
#include "protocol/common/listener.h"
#include "protocol/common/session_connection.h"
#include "protocol/tds/channel.h"
#include "protocol/tds/login_messages.h"
#include "protocol/tds/procedures.h"
#include "protocol/tds/reply.h"
#include "protocol/tds/server.h"

namespace helios::protocol::tds {

// One client of TDS: its login (login.cc), then its requests (serve.cc) until it leaves or is sent
// away.
class TdsConnection final : public SessionConnection,
                            private tsql::SessionHost,
                            private AttentionWatch::Watched {
 public:
  TdsConnection(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
                int64_t login_deadline_us);
  ~TdsConnection() override;

  Next Serve(Reason reason, sys::WakeEvent& wake) override;
  // These clients cannot listen.
  void OnNotification() override {}

 private:
  enum class Stage : uint8_t { kNew, kAwaitsPrelogin, kAwaitsLogin, kLoggedIn };

  static int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }
  // A client that does not take its last words is not waited for longer than this.
  static int64_t GoodbyeDeadline() { return NowUs() + 2 * sys::kMicrosPerSecond; }

  compute::Session& current_session() override { return *session(); }
  Status ReplaceSession(std::string_view database) override;
  bool IsInterrupted() override { return has_attention_ || is_canceled(); }
  void LookForAttention() override;

  // --- login: errors end the connection
  // TDS 8 begins with TLS.
  Status AcceptEarlyTls();
  // `carrier`: as in sys::AcceptOptions.
  Status AcceptTls(sys::Stream* carrier);
  void UseStream(std::unique_ptr<sys::Stream> stream);
  Status AnswerLoginMessage(const Channel::Incoming& message);
  Status AnswerPrelogin(std::string_view message);
  Status LogIn(std::string_view message);
  Status Authenticate(const Login& login, const sys::Encryption& of_login);
  // Whether the proof of the login is one that the rules accept for this database.
  Status CheckRules(const compute::SessionOptions& client) const;
  // In the database of the login.
  Status BeginSession();
  Status Welcome(const Login& login);
  void Refuse(const Status& reason);

  // --- requests
  Next ServeMessages(Reason reason);
  // Until when the client may stay idle; an error if it has for too long.
  Status CheckIdleTime(int64_t* until_us) const;
  // False: the connection is over.
  bool Answer(const Channel::Incoming& message);
  bool AnswerAttention();
  // After an error the answer is not ended yet.
  Status RunRequest(const Channel::Incoming& message, Reply& reply);
  Status RunCalls(std::string_view message, Reply& reply);
  Status RunBulkLoad(const Channel::Incoming& first, Reply& reply);
  // Appends the next packet of a bulk load. False: the last one has come before.
  Result<bool> ReadBulkPacket(std::string* bytes);
  Status Reset(uint8_t status, Reply& reply);
  // The last words. They answer a request that is yet to come.
  void SendLast(const Status& status);
  void EndSession();

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  const int64_t login_deadline_us_;
  sys::KeepaliveOptions keepalive_;  // As the socket has it.
  Channel channel_;
  sys::WakeEvent* wake_ = nullptr;
  Stage stage_ = Stage::kNew;
  bool encrypts_only_login_ = false;
  compute::SessionOptions client_;  // As it has logged in.
  LoginMethod method_ = LoginMethod::kReject;

  // They go before the session, the second first.
  std::unique_ptr<tsql::Conversation> conversation_;
  std::optional<Procedures> procedures_;
  uint64_t transaction_number_ = 0;
  int64_t idle_since_us_ = 0;

  // Bytes have come while a request ran: its client has canceled it, or has left.
  std::atomic<bool> has_attention_{false};
  // The bytes that come are those of a bulk load.
  std::atomic<bool> is_in_bulk_load_{false};
  bool owes_attention_answer_ = false;  // An attention has ended a bulk load.
  bool is_out_of_step_ = false;         // The next message cannot be found any more.
};

}  // namespace helios::protocol::tds
