#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/sys/metrics.h"
#include "common/sys/tls.h"
#include "protocol/any/classify.h"
#include "protocol/common/connection.h"
#include "protocol/common/decrypted.h"
#include "protocol/common/listener.h"
#include "protocol/common/wire_server.h"

namespace helios::protocol::any {

// One port for all protocols whose clients speak first. It finds out which one a client speaks, and
// hands the socket to that protocol's server, with its ticket and its login deadline.
//
// Thread safety: none. Lifetime: runners, servers, reactor and TLS context outlive it; it outlives
// its connections (stop the runner first).
class Server {
 public:
  // `runner` has the clients until their protocol is known. `tls` null: there is no encryption.
  Server(ConnectionRunner& runner, const sys::TlsContext* tls);

  // `server` has NewConnection(accepted, ticket, login_deadline_us). If that takes a Decrypted too,
  // its clients may use TLS without ALPN. Requires: Listen has not been called.
  template <typename Other>
  void AddHandler(Protocol protocol, ConnectionRunner& runner, Other& server) {
    using Accepted = sys::ListeningSocket::Accepted;
    constexpr bool kTakesDecrypted = requires(Other & other) {
      other.NewConnection(Accepted(), Admission::Ticket(), 0, Decrypted());
    };
    bool takes_decrypted = kTakesDecrypted;
    if constexpr (std::derived_from<Other, WireServer>) takes_decrypted = server.takes_decrypted();
    handlers_[protocol] = {&runner, takes_decrypted,
                           [&server](Accepted accepted, Admission::Ticket ticket,
                                     int64_t deadline_us, [[maybe_unused]] Decrypted decrypted) {
                             if constexpr (kTakesDecrypted) {
                               return server.NewConnection(std::move(accepted), std::move(ticket),
                                                           deadline_us, std::move(decrypted));
                             } else {
                               return server.NewConnection(std::move(accepted), std::move(ticket),
                                                           deadline_us);
                             }
                           }};
  }

  void Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets,
              Listener::Options options);
  void StopListening() { listener_.reset(); }

 private:
  friend class Newcomer;

  struct Handler {
    ConnectionRunner* runner = nullptr;
    bool takes_decrypted = false;
    std::function<std::shared_ptr<Connection>(sys::ListeningSocket::Accepted, Admission::Ticket,
                                              int64_t, Decrypted)>
        open;
  };

  ConnectionRunner& runner_;
  const sys::TlsContext* const tls_;
  sys::Counter& unknown_clients_;
  std::map<Protocol, Handler> handlers_;
  std::unique_ptr<Listener> listener_;
};

}  // namespace helios::protocol::any
