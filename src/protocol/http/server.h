#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "common/sys/metrics.h"
#include "common/sys/tls.h"
#include "protocol/common/connection.h"
#include "protocol/common/decrypted.h"
#include "protocol/common/listener.h"
#include "protocol/http/router.h"

namespace helios::protocol::http {

struct ServerOptions {
  size_t header_bytes_max = 16 * 1024;
  size_t body_bytes_max = 1 << 20;
  // From the first byte of a request to its last, and for taking the response. Each 64 KiB add a
  // second.
  int64_t request_timeout_us = 10 * sys::kMicrosPerSecond;
  // Between two requests of a connection.
  int64_t keep_alive_us = 60 * sys::kMicrosPerSecond;
  Admission::Limits limits{.total_max = 1024, .per_address_max = 256};
  // Null: no encryption. Otherwise a connection is encrypted if its client begins so.
  const sys::TlsContext* tls = nullptr;

  // The rest is about routes for clients of the database (Route::is_for_clients).
  bool require_tls = false;
  // More at a time get 503. The runner needs more threads than this, to have some for operators.
  size_t client_requests_max = 512;
  // Their connections leave `limits` to operators. More of them are closed after each request.
  size_t client_connections_max = 4096;
};

// HTTP/1.1 and HTTP/2, plain and through TLS, on one port.
//
// Lifetime: router, reactor and runner outlive it; it outlives its connections.
class Server {
 public:
  Server(const Router& router, ConnectionRunner& runner, ServerOptions options);
  ~Server();

  void Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets);
  uint16_t port() const;
  void StopListening();

  // A connection that nobody runs yet.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket);
  // The same for a port that other protocols share. Operators' pages and web pages are not there.
  std::shared_ptr<Connection> NewConnection(sys::ListeningSocket::Accepted accepted,
                                            Admission::Ticket ticket, int64_t login_deadline_us,
                                            Decrypted decrypted);

 private:
  friend class HttpConnection;

  size_t BodyBytesMax(const Request& head) const;
  // Unpacks the body, and asks the route if the request may go there.
  Response Handle(const Route* route, Request request) const;

  const Router& router_;
  ConnectionRunner& runner_;
  const ServerOptions options_;
  // Found here: connections are made on the reactor's thread, which may not wait for the registry.
  sys::Counter& requests_;
  std::atomic<size_t> client_request_count_{0};
  // Shared with the tickets of connections.
  const std::shared_ptr<Admission> client_connections_;
  std::vector<std::unique_ptr<Listener>> listeners_;
};

}  // namespace helios::protocol::http
