#include "protocol/drda/server.h"

#include <utility>

#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {

Server::Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options)
    : WireServer({.name = "drda", .title = "DRDA", .takes_decrypted = true}, engine, runner,
                 std::move(options)) {}

std::shared_ptr<Connection> Server::Connect(Client client) {
  return std::make_shared<DrdaConnection>(*this, std::move(client.accepted),
                                          std::move(client.ticket), client.login_deadline_us,
                                          std::move(client.decrypted));
}

}  // namespace helios::protocol::drda
