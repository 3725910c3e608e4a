#include "protocol/common/wire_server.h"

#include <utility>

#include "common/sys/randomness.h"

namespace helios::protocol {
namespace {

WireMetrics AddWireMetrics(const WireProtocol& protocol) {
  const auto name = [&](std::string_view end) {
    return fmt::format("heliosdb_{}_{}", protocol.name, end);
  };
  const auto help = [&](std::string_view text) {
    return fmt::format("{}, {}", text, protocol.title);
  };
  const std::string unit(protocol.unit);
  auto& all = sys::Metrics();
  return {all.AddGauge(name("connections"), help("Connections with a session")),
          all.AddCounter(name("connections_total"), help("Sessions opened")),
          all.AddCounter(name("authentication_failures_total"), help("Logins refused")),
          all.AddCounter(name(unit + "s_total"), help("Executed " + unit + "s")),
          all.AddCounter(name("errors_total"), help("Errors sent to clients")),
          all.AddCounter(name("received_bytes_total"), help("Bytes received")),
          all.AddCounter(name("sent_bytes_total"), help("Bytes sent")),
          all.AddHistogram(name(unit + "_seconds"), help("Duration of " + unit + "s"))};
}

}  // namespace

WireServer::WireServer(WireProtocol protocol, compute::Engine& engine, ConnectionRunner& runner,
                       WireOptions options)
    : protocol_(std::move(protocol)),
      engine_(engine),
      runner_(runner),
      options_(std::move(options)),
      metrics_(AddWireMetrics(protocol_)),
      mock_secret_(sys::SecureRandomBytes(32)) {}

void WireServer::Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets) {
  if (sockets.empty()) return;
  listener_ = std::make_unique<Listener>(
      reactor, runner_, std::move(sockets),
      Listener::Options{.keepalive = options_.keepalive,
                        .login_timeout_us = options_.login_timeout_us,
                        .refusal = protocol_.refusal},
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
             int64_t deadline_us) {
        return NewConnection(std::move(accepted), std::move(ticket), deadline_us);
      });
}

std::shared_ptr<Connection> WireServer::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                      Admission::Ticket ticket,
                                                      int64_t login_deadline_us,
                                                      Decrypted decrypted) {
  return Connect({std::move(accepted), std::move(ticket), login_deadline_us, std::move(decrypted)});
}

}  // namespace helios::protocol
