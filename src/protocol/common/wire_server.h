#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/sys/metrics.h"
#include "common/sys/tls.h"
#include "protocol/auth/authenticator.h"
#include "protocol/common/connection.h"
#include "protocol/common/decrypted.h"
#include "protocol/common/listener.h"
#include "query/session/session.h"

namespace helios::protocol {

struct WireOptions {
  bool trusts = false;                      // Clients that no rule is for need no password.
  const LoginRules* login_rules = nullptr;  // Outlive the server. Null: none.
  const sys::TlsContext* tls = nullptr;     // Null: no encryption on offer.
  bool require_tls = false;                 // Of clients that come over a network.
  std::string database = "helios";          // For clients that name none, or only a schema.
  std::string version;                      // Of HeliosDB.
  size_t connection_count_max = 10'000;     // Of PostgreSQL's protocol, with those that log in.
  bool takes_local_files = false;           // Whether MySQL's LOAD DATA LOCAL may ask for files.
  // Why nobody can log in now, asked before a client proves who it is; empty: everybody can.
  std::function<Status()> check_ready;
  int64_t login_timeout_us = 60 * sys::kMicrosPerSecond;
  // How long an active connection keeps its thread while its client thinks.
  int64_t linger_us = 100'000;
  sys::KeepaliveOptions keepalive;
};

struct WireProtocol {
  std::string_view name;  // In the names of metrics.
  std::string_view title;
  std::string_view unit = "statement";  // What the metrics count and time.
  std::string refusal;           // For a client that is turned away before it has said a word.
  bool takes_decrypted = false;  // Its clients may begin TLS without ALPN.
};

struct WireMetrics {
  sys::Gauge& connections;
  sys::Counter& connections_total;
  sys::Counter& authentication_failures;
  sys::Counter& statements;
  sys::Counter& errors;
  sys::Counter& received_bytes;
  sys::Counter& sent_bytes;
  sys::Histogram& statement_seconds;
};

// A wire protocol on a set of sockets: listener, authentication and metrics. A subclass makes the
// connections.
//
// Thread safety: all but Listen and StopListening, from any thread. Lifetime: engine, TLS context,
// reactor and runner outlive it; it outlives its connections (stop the runner first).
class WireServer {
 public:
  // Requires: it does not listen.
  virtual ~WireServer() = default;

  // Nothing without sockets.
  void Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets);
  void StopListening() { listener_.reset(); }

  // A connection that nobody runs yet. It needs no Listen.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket, int64_t login_deadline_us,
                                            Decrypted decrypted = {});

  compute::Engine& engine() const { return engine_; }
  const WireOptions& options() const { return options_; }
  const Authenticator& authenticator() const { return authenticator_; }
  const WireMetrics& metrics() const { return metrics_; }
  bool takes_decrypted() const { return protocol_.takes_decrypted; }
  // Makes the challenges for unknown users look like real ones.
  const std::string& mock_secret() const { return mock_secret_; }

 protected:
  struct Client {
    sys::ListeningSocket::Accepted accepted;
    Admission::Ticket ticket;
    int64_t login_deadline_us = 0;
    Decrypted decrypted;
  };
  WireServer(WireProtocol protocol, compute::Engine& engine, ConnectionRunner& runner,
             WireOptions options);

 private:
  virtual std::shared_ptr<Connection> Connect(Client client) = 0;

  const WireProtocol protocol_;
  compute::Engine& engine_;
  ConnectionRunner& runner_;
  const WireOptions options_;
  const Authenticator authenticator_{engine_, options_.trusts, options_.login_rules};
  const WireMetrics metrics_;
  const std::string mock_secret_;
  std::unique_ptr<Listener> listener_;
};

}  // namespace helios::protocol
