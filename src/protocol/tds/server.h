#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocol/common/attention_watch.h"
#include "protocol/common/authenticator.h"
#include "protocol/common/connection.h"
#include "protocol/common/listener.h"
#include "session/session.h"
#include "sys/metrics.h"
#include "sys/tls.h"

namespace helios::protocol::tds {

struct ServerOptions {
  bool trusts = false;                      // Clients that no rule is for need no password.
  const LoginRules* login_rules = nullptr;  // Outlive the server. Null: none.
  const sys::TlsContext* tls = nullptr;     // Null: no encryption on offer.
  bool require_tls = false;                 // For all of a connection, not only for its login.
  // For clients that name no database, or `master`.
  std::string database = "helios";
  // Why nobody can log in now, asked before a client proves who it is; empty: everybody can.
  std::function<Status()> check_ready;
  int64_t login_timeout_us = 60 * sys::kMicrosPerSecond;
  // How long an active connection keeps its thread while its client thinks.
  int64_t linger_us = 100'000;
  Admission::Limits admission;
  sys::KeepaliveOptions keepalive;
};

struct ServerMetrics {
  ServerMetrics();
  sys::Gauge& connections;
  sys::Counter& connections_total;
  sys::Counter& authentication_failures;
  sys::Counter& requests;
  sys::Counter& errors;
  sys::Counter& received_bytes;
  sys::Counter& sent_bytes;
  sys::Histogram& request_seconds;
};

// SQL Server's wire protocol, TDS, on a set of sockets.
//
// Thread safety: all calls, from any thread. Lifetime: engine, TLS context, reactor and runner
// outlive it; it outlives its connections (stop the runner first).
class Server {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, sys::Reactor& reactor,
         ServerOptions options);
  ~Server();

  // Requires: at least one socket, and no call before.
  void Listen(std::vector<sys::ListeningSocket> sockets);
  void StopListening();

  // A connection that nobody runs yet, and of which no byte has been read. It needs no Listen.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket, int64_t login_deadline_us);

  compute::Engine& engine() { return engine_; }
  const ServerOptions& options() const { return options_; }
  const Authenticator& authenticator() const { return authenticator_; }
  const ServerMetrics& metrics() const { return metrics_; }
  AttentionWatch& attention_watch() { return attention_watch_; }

 private:
  compute::Engine& engine_;
  ConnectionRunner& runner_;
  sys::Reactor& reactor_;
  const ServerOptions options_;
  const Authenticator authenticator_{engine_, options_.trusts, options_.login_rules};
  const ServerMetrics metrics_;
  AttentionWatch attention_watch_{reactor_};
  std::unique_ptr<Listener> listener_;
};

}  // namespace helios::protocol::tds
