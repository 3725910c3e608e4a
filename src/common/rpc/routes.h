#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "common/rpc/channel.h"
#include "common/sys/mutex.h"

namespace helios::rpc {

// Lets several services share a port. A connection to "host:port/name" begins with a frame that has
// the name, and goes to the service that was added under it.
//
// Thread safety: all calls, from any thread; Remove not from a handler.
class Routes {
 public:
  // Serves one connection until it ends.
  using Handler = std::function<void(Channel& channel)>;

  // Requires: no service has the name.
  void Add(const std::string& name, Handler handler);
  // Ends the service's connections. Its handler does not run once this returns.
  void Remove(const std::string& name);
  // For the acceptor of the port. A connection that names no known service just ends.
  void Serve(Channel& channel);
  // The same where somebody has read the first frame.
  void Serve(const Frame& name, Channel& channel);

 private:
  struct Service {
    Handler handler;
    std::set<Channel*> channels;
    bool is_closed = false;
  };

  sys::Mutex mutex_;
  sys::CondVar ended_;  // A connection has.
  std::map<std::string, Service> services_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::rpc
