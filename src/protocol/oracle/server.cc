#include "protocol/oracle/server.h"

#include <utility>

#include "protocol/oracle/internal/oracle_connection.h"
#include "protocol/oracle/packets.h"
#include "sys/crypto.h"
#include "sys/randomness.h"

namespace helios::protocol::oracle {

ServerMetrics::ServerMetrics()
    : connections(sys::Metrics().AddGauge("heliosdb_oracle_connections",
                                          "Connections with a session, Oracle's protocol")),
      connections_total(sys::Metrics().AddCounter("heliosdb_oracle_connections_total",
                                                  "Sessions opened, Oracle's protocol")),
      authentication_failures(sys::Metrics().AddCounter(
          "heliosdb_oracle_authentication_failures_total", "Logins refused, Oracle's protocol")),
      statements(sys::Metrics().AddCounter("heliosdb_oracle_statements_total",
                                           "Calls that execute, Oracle's protocol")),
      errors(sys::Metrics().AddCounter("heliosdb_oracle_errors_total",
                                       "Errors sent to clients, Oracle's protocol")),
      received_bytes(sys::Metrics().AddCounter("heliosdb_oracle_received_bytes_total",
                                               "Bytes received, Oracle's protocol")),
      sent_bytes(sys::Metrics().AddCounter("heliosdb_oracle_sent_bytes_total",
                                           "Bytes sent, Oracle's protocol")),
      statement_seconds(sys::Metrics().AddHistogram(
          "heliosdb_oracle_statement_seconds", "Time of calls that execute, Oracle's protocol")) {}

Server::Server(compute::Engine& engine, compute::OracleVerifiers& verifiers,
               ConnectionRunner& runner, sys::Reactor& reactor, ServerOptions options)
    : engine_(engine),
      verifiers_(verifiers),
      runner_(runner),
      reactor_(reactor),
      options_(std::move(options)),
      mock_secret_(sys::SecureRandomBytes(32)) {}

void Server::Listen(std::vector<sys::ListeningSocket> sockets) {
  constexpr int32_t kNoHandlerIsFree = 12516;
  Listener::Options options{.login_timeout_us = options_.login_timeout_us};
  AppendRefuse(kNoHandlerIsFree, &options.refusal);
  listener_ = std::make_unique<Listener>(
      reactor_, runner_, std::move(sockets), std::move(options),
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
             int64_t login_deadline_us) {
        return NewConnection(std::move(accepted), std::move(ticket), login_deadline_us, {});
      });
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket,
                                                  int64_t login_deadline_us, Decrypted decrypted) {
  return std::make_shared<OracleConnection>(*this, std::move(accepted), std::move(ticket),
                                            login_deadline_us, std::move(decrypted));
}

sys::O5logonVerifier Server::MockVerifier(std::string_view user) const {
  using Verifier = sys::O5logonVerifier;
  return {.salt = sys::HmacSha256(mock_secret_, user).substr(0, Verifier::kSaltBytes),
          .key = sys::SecureRandomBytes(Verifier::kKeyBytes)};
}

}  // namespace helios::protocol::oracle
