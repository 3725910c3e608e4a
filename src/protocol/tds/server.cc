#include "protocol/tds/server.h"

#include <utility>

#include "protocol/tds/channel.h"
#include "protocol/tds/internal/tds_connection.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {
namespace {

// What a client gets that is turned away before it has said a word.
std::string TooManyClients() {
  std::string tokens;
  AppendMessage({.number = 17809, .severity = 20, .text = "Too many clients are logging in."},
                &tokens);
  AppendDone({.status = kDoneError}, &tokens);
  std::string packets;
  AppendPackets(PacketType::kReply, tokens, kPacketBytesUsual, &packets);
  return packets;
}

}  // namespace

ServerMetrics::ServerMetrics()
    : connections(
          sys::Metrics().AddGauge("heliosdb_tds_connections", "Connections with a session, TDS")),
      connections_total(
          sys::Metrics().AddCounter("heliosdb_tds_connections_total", "Logins accepted, TDS")),
      authentication_failures(sys::Metrics().AddCounter(
          "heliosdb_tds_authentication_failures_total", "Logins refused, TDS")),
      requests(sys::Metrics().AddCounter("heliosdb_tds_requests_total", "Requests, TDS")),
      errors(sys::Metrics().AddCounter("heliosdb_tds_errors_total", "Errors sent to clients, TDS")),
      received_bytes(
          sys::Metrics().AddCounter("heliosdb_tds_received_bytes_total", "Bytes received, TDS")),
      sent_bytes(sys::Metrics().AddCounter("heliosdb_tds_sent_bytes_total", "Bytes sent, TDS")),
      request_seconds(sys::Metrics().AddHistogram("heliosdb_tds_request_seconds",
                                                  "Duration of requests, TDS")) {}

Server::Server(compute::Engine& engine, ConnectionRunner& runner, sys::Reactor& reactor,
               ServerOptions options)
    : engine_(engine), runner_(runner), reactor_(reactor), options_(std::move(options)) {}

Server::~Server() { StopListening(); }

void Server::Listen(std::vector<sys::ListeningSocket> sockets) {
  Listener::Options options{.keepalive = options_.keepalive,
                            .limits = options_.admission,
                            .login_timeout_us = options_.login_timeout_us,
                            .refusal = TooManyClients()};
  listener_ = std::make_unique<Listener>(
      reactor_, runner_, std::move(sockets), std::move(options),
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
             int64_t login_deadline_us) {
        return NewConnection(std::move(accepted), std::move(ticket), login_deadline_us);
      });
}

void Server::StopListening() {
  if (listener_ != nullptr) listener_->Stop();
  listener_.reset();
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket,
                                                  int64_t login_deadline_us) {
  return std::make_shared<TdsConnection>(*this, std::move(accepted), std::move(ticket),
                                         login_deadline_us);
}

}  // namespace helios::protocol::tds
