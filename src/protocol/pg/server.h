#pragma once

#include <atomic>
#include <memory>

#include "protocol/common/wire_server.h"

namespace helios::protocol::pg {

// PostgreSQL's wire protocol. Thread safety and lifetime: as WireServer.
class Server final : public WireServer {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options);

  // A place among connection_count_max; false when there is none.
  bool TakePlace();
  void ReturnPlace();

 private:
  std::shared_ptr<Connection> Connect(Client client) override;

  std::atomic<size_t> connection_count_{0};
};

}  // namespace helios::protocol::pg
