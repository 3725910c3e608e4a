#pragma once

#include <memory>

#include "protocol/common/attention_watch.h"
#include "protocol/common/wire_server.h"

namespace helios::protocol::tds {

// SQL Server's wire protocol, TDS. `require_tls` covers all of a connection, not only its login.
// Thread safety and lifetime: as WireServer.
class Server final : public WireServer {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, sys::Reactor& reactor,
         WireOptions options);

  AttentionWatch& attention_watch() { return attention_watch_; }

 private:
  std::shared_ptr<Connection> Connect(Client client) override;

  AttentionWatch attention_watch_;
};

}  // namespace helios::protocol::tds
