#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/net.h"
#include "common/sys/reactor.h"
#include "common/sys/thread.h"

namespace helios::rpc {

// Takes connections of other servers, each on a thread of its own. It ends a connection whose other
// machine has been silent for 3 s. A server that only reads slowly keeps its connection.
//
// Thread safety: all calls, from any thread; Stop not from a handler.
class Acceptor {
 public:
  // Serves one connection until it ends.
  using Handler = std::function<void(Channel& channel)>;

  // Listens on "host:port"; `tls`, which may be null, outlives the acceptor.
  static Result<std::unique_ptr<Acceptor>> Open(std::string_view address,
                                                const sys::TlsContext* tls, Handler handler);
  ~Acceptor();
  // Ends all connections; no handler runs once this returns.
  void Stop();

 private:
  struct Place {
    sys::ListeningSocket socket;
    std::unique_ptr<sys::Reactor::Watch> watch;
  };
  // What has come on a connection.
  struct Pulse {
    int fd = -1;
    uint32_t packet_count = 0;
    int silent_look_count = 0;
  };
  Acceptor(const sys::TlsContext* tls, Handler handler);
  void Await(Place* place);
  void Serve(sys::Socket socket);
  void EndSilentConnections();

  const sys::TlsContext* const tls_;
  const Handler handler_;
  sys::Mutex mutex_;
  std::unordered_map<Channel*, Pulse> channels_;  // Guarded by mutex_, as is the next.
  bool is_stopping_ = false;
  std::vector<std::unique_ptr<Place>> places_;
  sys::ElasticPool pool_;
  sys::Reactor reactor_;
};

}  // namespace helios::rpc
