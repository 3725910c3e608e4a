#include "protocol/tds/server.h"

#include <utility>

#include "protocol/tds/channel.h"
#include "protocol/tds/internal/tds_connection.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {
namespace {

// What a client gets that is turned away before it has said a word.
std::string TooManyClients() {
  std::string tokens;
  AppendMessage({.number = 17809, .severity = 20, .text = "Too many clients are logging in."},
                &tokens);
  AppendDone({.status = kDoneError}, &tokens);
  std::string packets;
  AppendPackets(PacketType::kReply, tokens, kPacketBytesUsual, &packets);
  return packets;
}

}  // namespace

Server::Server(compute::Engine& engine, ConnectionRunner& runner, sys::Reactor& reactor,
               WireOptions options)
    : WireServer({.name = "tds", .title = "TDS", .unit = "request", .refusal = TooManyClients()},
                 engine, runner, std::move(options)),
      attention_watch_(reactor) {}

std::shared_ptr<Connection> Server::Connect(Client client) {
  return std::make_shared<TdsConnection>(*this, std::move(client.accepted),
                                         std::move(client.ticket), client.login_deadline_us);
}

}  // namespace helios::protocol::tds
