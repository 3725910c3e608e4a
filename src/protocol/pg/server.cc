#include "protocol/pg/server.h"

#include "protocol/pg/internal/pg_connection.h"

namespace helios::protocol::pg {
namespace {

// What a client gets that is turned away before it has said a word.
std::string RefusalMessage() {
  std::string out;
  ErrorInfo error;
  error.code = ErrorCode::kTooManyConnections;
  error.message = "too many clients are logging in";
  AppendError("FATAL", error, &out);
  return out;
}

}  // namespace

Server::Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options)
    : WireServer({.name = "pg", .title = "PostgreSQL protocol", .refusal = RefusalMessage()},
                 engine, runner, std::move(options)) {}

std::shared_ptr<Connection> Server::Connect(Client client) {
  return std::make_shared<PgConnection>(*this, std::move(client.accepted), std::move(client.ticket),
                                        client.login_deadline_us);
}

bool Server::TakePlace() {
  if (connection_count_.fetch_add(1) >= options().connection_count_max) {
    connection_count_.fetch_sub(1);
    return false;
  }
  return true;
}

void Server::ReturnPlace() { connection_count_.fetch_sub(1); }

}  // namespace helios::protocol::pg
