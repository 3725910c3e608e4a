#include "protocol/mysql/server.h"

#include "common/sys/clock.h"
#include "protocol/mysql/internal/mysql_connection.h"
#include "protocol/mysql/messages.h"

namespace helios::protocol::mysql {
namespace {

constexpr uint32_t kAlways = kLongPassword | kLongFlag | kFoundRows | kConnectWithDb | kCompress |
                             kIgnoreSpace | kProtocol41 | kInteractive | kTransactions |
                             kSecureConnection | kMultiStatements | kMultiResults |
                             kPsMultiResults | kPluginAuth | kConnectAttributes |
                             kPluginAuthLenencData | kSessionTrack | kDeprecateEof | kZstdCompress;

uint32_t CapabilitiesOf(const WireOptions& options) {
  return kAlways | (options.tls != nullptr ? kSsl : 0) |
         (options.takes_local_files ? kLocalFiles : 0);
}

// What a client gets that is turned away before it has said a word: a whole packet.
std::string RefusalMessage() {
  std::string payload;
  AppendErrorPacket({.number = 1040, .message = "Too many connections"}, &payload);
  std::string packet(4, '\0');
  packet[0] = static_cast<char>(payload.size());
  return packet + payload;
}

}  // namespace

Server::Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options)
    : WireServer({.name = "mysql", .title = "MySQL protocol", .refusal = RefusalMessage()}, engine,
                 runner, std::move(options)),
      capabilities_(CapabilitiesOf(this->options())),
      started_us_(sys::SystemClock().MonotonicMicros()) {}

std::shared_ptr<Connection> Server::Connect(Client client) {
  return std::make_shared<MySqlConnection>(*this, std::move(client.accepted),
                                           std::move(client.ticket), client.login_deadline_us);
}

int64_t Server::UptimeSeconds() const {
  return (sys::SystemClock().MonotonicMicros() - started_us_) / sys::kMicrosPerSecond;
}

const sys::RsaKey& Server::rsa_key() {
  std::call_once(rsa_once_, [this] { rsa_key_ = sys::RsaKey::Make(); });
  return *rsa_key_;
}

}  // namespace helios::protocol::mysql
