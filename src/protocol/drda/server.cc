#include "protocol/drda/server.h"

#include <utility>

#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {

ServerMetrics::ServerMetrics()
    : connections(
          sys::Metrics().AddGauge("heliosdb_drda_connections", "Connections with a session, DRDA")),
      connections_total(
          sys::Metrics().AddCounter("heliosdb_drda_connections_total", "Sessions opened, DRDA")),
      authentication_failures(sys::Metrics().AddCounter(
          "heliosdb_drda_authentication_failures_total", "Logins refused, DRDA")),
      statements(sys::Metrics().AddCounter("heliosdb_drda_statements_total",
                                           "Statements executed and queries opened, DRDA")),
      errors(
          sys::Metrics().AddCounter("heliosdb_drda_errors_total", "Errors sent to clients, DRDA")),
      received_bytes(
          sys::Metrics().AddCounter("heliosdb_drda_received_bytes_total", "Bytes received, DRDA")),
      sent_bytes(sys::Metrics().AddCounter("heliosdb_drda_sent_bytes_total", "Bytes sent, DRDA")),
      statement_seconds(sys::Metrics().AddHistogram(
          "heliosdb_drda_statement_seconds", "Time to execute a statement or open a query, DRDA")) {
}

Server::Server(compute::Engine& engine, ConnectionRunner& runner, ServerOptions options)
    : engine_(engine), runner_(runner), options_(std::move(options)) {}

void Server::Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets) {
  listener_ = std::make_unique<Listener>(
      reactor, runner_, std::move(sockets),
      Listener::Options{.login_timeout_us = options_.login_timeout_us},
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
             int64_t login_deadline_us) {
        return NewConnection(std::move(accepted), std::move(ticket), login_deadline_us, {});
      });
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket,
                                                  int64_t login_deadline_us, Decrypted decrypted) {
  return std::make_shared<DrdaConnection>(*this, std::move(accepted), std::move(ticket),
                                          login_deadline_us, std::move(decrypted));
}

}  // namespace helios::protocol::drda
