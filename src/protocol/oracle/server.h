#pragma once

#include <memory>
#include <string_view>

#include "protocol/common/attention_watch.h"
#include "protocol/common/wire_server.h"
#include "query/session/access/oracle_verifiers.h"

namespace helios::protocol::oracle {

// Oracle's wire protocol. Thread safety and lifetime: as WireServer.
class Server final : public WireServer {
 public:
  Server(compute::Engine& engine, compute::OracleVerifiers& verifiers, ConnectionRunner& runner,
         sys::Reactor& reactor, WireOptions options);

  AttentionWatch& attention_watch() { return attention_watch_; }
  compute::OracleVerifiers& verifiers() const { return verifiers_; }
  // For a user without a verifier. Its salt is the same each time, as a real one is.
  sys::O5logonVerifier MockVerifier(std::string_view user) const;

 private:
  std::shared_ptr<Connection> Connect(Client client) override;

  compute::OracleVerifiers& verifiers_;
  AttentionWatch attention_watch_;
};

}  // namespace helios::protocol::oracle
