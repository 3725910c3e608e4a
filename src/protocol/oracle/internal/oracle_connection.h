#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/sys/o5logon.h"
#include "dialect/oracle/conversation.h"
#include "protocol/common/session_connection.h"
#include "protocol/oracle/endings.h"
#include "protocol/oracle/handshake.h"
#include "protocol/oracle/lobs.h"
#include "protocol/oracle/packets.h"
#include "protocol/oracle/server.h"
#include "protocol/oracle/statements.h"

namespace helios::protocol::oracle {

// One client of Oracle's protocol, from its first packet until it leaves or is sent away.
class OracleConnection final : public SessionConnection,
                               private AttentionWatch::Watched,
                               private Statements::Host {
 public:
  OracleConnection(Server& server, sys::ListeningSocket::Accepted accepted,
                   Admission::Ticket ticket, int64_t login_deadline_us, Decrypted decrypted);
  ~OracleConnection() override;

  // Bytes that a shared port has read already would wake nobody.
  bool ServerSpeaksFirst() const override { return stream_ != nullptr; }
  Next Serve(Reason reason, sys::WakeEvent& wake) override;
  // Oracle's clients cannot listen.
  void OnNotification() override {}

 private:
  // Each is named after what has passed last.
  enum class Stage : uint8_t { kNew, kConnect, kAccept, kDataTypes, kSessionKey, kLogin };

  struct Call {
    Function function = Function::kPing;
    std::optional<Statements::Request> request;
    LobCall lob;
  };

  // --- connection.cc
  Next ServePackets();
  // False: the connection is over.
  bool Receive(int64_t deadline_us, bool* is_silent);
  void TakePacket(const Packet& packet);
  // Waits for the next packet of a message that has begun. False: none comes.
  bool ReadMore();
  // Until when the client may stay silent. False: it has for too long.
  bool MayWait(int64_t* until_us) const;
  // If that fails, the connection is over.
  void Send(std::string_view packets);
  void SendAnswer();
  // Has the client drop what it has sent and received. The ending is sent once it confirms that.
  void Resynchronize();
  void Leave();
  void LookForAttention() override;
  std::string& answer() override { return answer_; }
  Status SendSome() override;
  Status CheckInterruption() const override;
  const TextFormat& text_format() const override { return session()->text_format(); }

  // --- login.cc
  void TakeConnect(const Packet& packet);
  void AnswerLoginMessage();
  Status AnswerLoginCall(Reader& reader);
  Status SendSessionKey(const LoginCall& call);
  Status CheckPassword(const LoginCall& call);
  Status LogIn(const LoginCall& call);
  void Welcome();
  void Refuse(const Status& reason);

  // --- dialogue.cc
  void AnswerCall();
  Result<Call> ReadCall(Reader& reader);
  Status TakePiggyback(Function function, Reader& reader);
  Status RunCall(Call call);
  Status ApplySettings();
  void NoteError(const Status& error);

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  const int64_t login_deadline_us_;
  std::unique_ptr<sys::Stream> stream_;  // Null until the first byte.
  sys::WakeEvent* wake_ = nullptr;       // While it is served.
  PacketReader packets_;
  std::string message_;  // As far as it has come.
  std::string answer_;   // As far as it has not been sent.
  Ending ending_;
  bool is_over_ = false;
  bool awaits_reset_ = false;
  std::atomic<bool> has_break_{false};  // Set by the reactor's thread too.
  int64_t idle_since_us_ = 0;
  sys::KeepaliveOptions keepalive_;  // As the socket has it.

  Stage stage_ = Stage::kNew;
  size_t login_packet_count_ = 0;
  Connect connect_;
  bool names_sid_ = false;  // In the place of a service.
  ClientForm form_;
  compute::SessionOptions client_;
  LoginMethod method_ = LoginMethod::kReject;
  bool uses_name_as_password_ = false;
  std::optional<sys::O5logonExchange> exchange_;

  // What piggybacks have asked for. It is done before the next call.
  std::map<std::string, std::string> new_settings_;
  std::optional<std::string> new_schema_;
  // They go before the session, the last one first.
  std::unique_ptr<helios::oracle::Conversation> conversation_;
  std::optional<Lobs> lobs_;
  std::optional<Statements> statements_;
};

}  // namespace helios::protocol::oracle
