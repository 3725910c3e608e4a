#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocol/common/authenticator.h"
#include "protocol/common/connection.h"
#include "protocol/common/decrypted.h"
#include "protocol/common/listener.h"
#include "session/session.h"
#include "sys/metrics.h"
#include "sys/tls.h"

namespace helios::protocol::drda {

struct ServerOptions {
  bool trusts = false;                      // Clients that no rule is for need no password.
  const LoginRules* login_rules = nullptr;  // Outlive the server. Null: none.
  const sys::TlsContext* tls = nullptr;     // Null: no encryption on offer.
  // Otherwise only of clients on other machines, since DRDA cannot protect passwords.
  bool require_tls = false;
  std::string version;  // Of HeliosDB.
  // Why nobody can log in now, asked before a client proves who it is; empty: everybody can.
  std::function<Status()> check_ready;
  int64_t login_timeout_us = 60 * sys::kMicrosPerSecond;
  // How long an active connection keeps its thread while its client thinks.
  int64_t linger_us = 100'000;
};

struct ServerMetrics {
  ServerMetrics();
  sys::Gauge& connections;
  sys::Counter& connections_total;
  sys::Counter& authentication_failures;
  sys::Counter& statements;
  sys::Counter& errors;
  sys::Counter& received_bytes;
  sys::Counter& sent_bytes;
  sys::Histogram& statement_seconds;
};

// DRDA on a set of sockets.
//
// Thread safety: the const calls and NewConnection, from any thread. Lifetime: engine, TLS context,
// reactor and runner outlive it; it outlives its connections (stop the runner first).
class Server {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, ServerOptions options);

  void Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets);
  void StopListening() { listener_.reset(); }

  // A connection that nobody runs yet.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket, int64_t login_deadline_us,
                                            Decrypted decrypted);

  compute::Engine& engine() const { return engine_; }
  const ServerOptions& options() const { return options_; }
  const Authenticator& authenticator() const { return authenticator_; }
  const ServerMetrics& metrics() const { return metrics_; }

 private:
  compute::Engine& engine_;
  ConnectionRunner& runner_;
  const ServerOptions options_;
  const Authenticator authenticator_{engine_, options_.trusts, options_.login_rules};
  const ServerMetrics metrics_;
  std::unique_ptr<Listener> listener_;
};

}  // namespace helios::protocol::drda
