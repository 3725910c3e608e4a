#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/common/attention_watch.h"
#include "protocol/common/authenticator.h"
#include "protocol/common/connection.h"
#include "protocol/common/decrypted.h"
#include "protocol/common/listener.h"
#include "session/access/oracle_verifiers.h"
#include "session/session.h"
#include "sys/metrics.h"
#include "sys/tls.h"

namespace helios::protocol::oracle {

struct ServerOptions {
  bool trusts = false;                      // Clients that no rule is for need no proof.
  const LoginRules* login_rules = nullptr;  // Outlive the server. Null: none.
  const sys::TlsContext* tls = nullptr;     // Null: no encryption on offer.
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

// Oracle's protocol on a set of sockets.
//
// Thread safety: the const calls and NewConnection, from any thread. Lifetime: engine, verifiers,
// TLS context, reactor and runner outlive it; it outlives its connections (stop the runner first).
class Server {
 public:
  Server(compute::Engine& engine, compute::OracleVerifiers& verifiers, ConnectionRunner& runner,
         sys::Reactor& reactor, ServerOptions options);

  void Listen(std::vector<sys::ListeningSocket> sockets);
  void StopListening() { listener_.reset(); }

  // A connection that nobody runs yet.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket, int64_t login_deadline_us,
                                            Decrypted decrypted);

  compute::Engine& engine() const { return engine_; }
  const ServerOptions& options() const { return options_; }
  const Authenticator& authenticator() const { return authenticator_; }
  const ServerMetrics& metrics() const { return metrics_; }
  compute::OracleVerifiers& verifiers() const { return verifiers_; }
  AttentionWatch& attention_watch() { return attention_watch_; }
  // For a user without a verifier. Its salt is the same each time, as a real one is.
  sys::O5logonVerifier MockVerifier(std::string_view user) const;

 private:
  compute::Engine& engine_;
  compute::OracleVerifiers& verifiers_;
  ConnectionRunner& runner_;
  sys::Reactor& reactor_;
  const ServerOptions options_;
  const Authenticator authenticator_{engine_, options_.trusts, options_.login_rules};
  const ServerMetrics metrics_;
  const std::string mock_secret_;
  AttentionWatch attention_watch_{reactor_};
  std::unique_ptr<Listener> listener_;
};

}  // namespace helios::protocol::oracle
