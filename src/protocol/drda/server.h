#pragma once

#include <memory>

#include "protocol/common/wire_server.h"

namespace helios::protocol::drda {

// DB2's wire protocol, DRDA. It cannot protect passwords, so clients on other machines always need
// TLS. Thread safety and lifetime: as WireServer.
class Server final : public WireServer {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options);

 private:
  std::shared_ptr<Connection> Connect(Client client) override;
};

}  // namespace helios::protocol::drda
