#include "protocol/mysql/server.h"

#include "protocol/mysql/internal/mysql_connection.h"
#include "protocol/mysql/messages.h"
#include "sys/clock.h"
#include "sys/randomness.h"

namespace helios::protocol::mysql {
namespace {

constexpr uint32_t kAlways = kLongPassword | kLongFlag | kFoundRows | kConnectWithDb | kCompress |
                             kIgnoreSpace | kProtocol41 | kInteractive | kTransactions |
                             kSecureConnection | kMultiStatements | kMultiResults |
                             kPsMultiResults | kPluginAuth | kConnectAttributes |
                             kPluginAuthLenencData | kSessionTrack | kDeprecateEof | kZstdCompress;

uint32_t CapabilitiesOf(const ServerOptions& options) {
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

ServerMetrics::ServerMetrics()
    : connections(sys::Metrics().AddGauge("heliosdb_mysql_connections",
                                          "Connections with a session, MySQL protocol")),
      connections_total(sys::Metrics().AddCounter("heliosdb_mysql_connections_total",
                                                  "Sessions opened, MySQL protocol")),
      authentication_failures(sys::Metrics().AddCounter(
          "heliosdb_mysql_authentication_failures_total", "Logins refused, MySQL protocol")),
      statements(sys::Metrics().AddCounter("heliosdb_mysql_statements_total",
                                           "Query and Execute commands, MySQL protocol")),
      errors(sys::Metrics().AddCounter("heliosdb_mysql_errors_total",
                                       "Errors sent to clients, MySQL protocol")),
      received_bytes(sys::Metrics().AddCounter("heliosdb_mysql_received_bytes_total",
                                               "Bytes received, MySQL protocol")),
      sent_bytes(sys::Metrics().AddCounter("heliosdb_mysql_sent_bytes_total",
                                           "Bytes sent, MySQL protocol")),
      statement_seconds(
          sys::Metrics().AddHistogram("heliosdb_mysql_statement_seconds",
                                      "Duration of Query and Execute commands, MySQL protocol")) {}

Server::Server(compute::Engine& engine, ConnectionRunner& runner, ServerOptions options)
    : engine_(engine),
      runner_(runner),
      options_(std::move(options)),
      capabilities_(CapabilitiesOf(options_)),
      mock_secret_(sys::SecureRandomBytes(32)),
      started_us_(sys::SystemClock().MonotonicMicros()) {}

Server::~Server() { StopListening(); }

void Server::Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets) {
  Listener::Options options{.keepalive = options_.keepalive,
                            .limits = options_.admission,
                            .login_timeout_us = options_.login_timeout_us,
                            .refusal = RefusalMessage()};
  listeners_.push_back(std::make_unique<Listener>(
      reactor, runner_, std::move(sockets), std::move(options),
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
             int64_t login_deadline_us) {
        return NewConnection(std::move(accepted), std::move(ticket), login_deadline_us);
      }));
}

uint16_t Server::port() const { return listeners_.empty() ? 0 : listeners_.front()->port(); }

void Server::StopListening() {
  for (const auto& listener : listeners_) listener->Stop();
  listeners_.clear();
}

int64_t Server::UptimeSeconds() const {
  return (sys::SystemClock().MonotonicMicros() - started_us_) / sys::kMicrosPerSecond;
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket,
                                                  int64_t login_deadline_us) {
  return std::make_shared<MySqlConnection>(*this, std::move(accepted), std::move(ticket),
                                           login_deadline_us);
}

const sys::RsaKey& Server::rsa_key() {
  std::call_once(rsa_once_, [this] { rsa_key_ = sys::RsaKey::Make(); });
  return *rsa_key_;
}

}  // namespace helios::protocol::mysql
