#include "protocol/oracle/server.h"

#include <utility>

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "protocol/oracle/internal/oracle_connection.h"
#include "protocol/oracle/packets.h"

namespace helios::protocol::oracle {

static std::string NoHandlerIsFree() {
  constexpr int32_t kNumber = 12516;
  std::string packet;
  AppendRefuse(kNumber, &packet);
  return packet;
}

Server::Server(compute::Engine& engine, compute::OracleVerifiers& verifiers,
               ConnectionRunner& runner, sys::Reactor& reactor, WireOptions options)
    : WireServer({.name = "oracle",
                  .title = "Oracle's protocol",
                  .refusal = NoHandlerIsFree(),
                  .takes_decrypted = true},
                 engine, runner, std::move(options)),
      verifiers_(verifiers),
      attention_watch_(reactor) {}

std::shared_ptr<Connection> Server::Connect(Client client) {
  return std::make_shared<OracleConnection>(*this, std::move(client.accepted),
                                            std::move(client.ticket), client.login_deadline_us,
                                            std::move(client.decrypted));
}

sys::O5logonVerifier Server::MockVerifier(std::string_view user) const {
  using Verifier = sys::O5logonVerifier;
  return {.salt = sys::HmacSha256(mock_secret(), user).substr(0, Verifier::kSaltBytes),
          .key = sys::SecureRandomBytes(Verifier::kKeyBytes)};
}

}  // namespace helios::protocol::oracle
