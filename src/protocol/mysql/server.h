#pragma once

#include <memory>
#include <mutex>

#include "common/sys/rsa.h"
#include "protocol/common/wire_server.h"
#include "protocol/mysql/password_proof.h"

namespace helios::protocol::mysql {

// MySQL's wire protocol. Thread safety and lifetime: as WireServer.
class Server final : public WireServer {
 public:
  Server(compute::Engine& engine, ConnectionRunner& runner, WireOptions options);

  // What clients may use, if they can.
  uint32_t capabilities() const { return capabilities_; }
  int64_t UptimeSeconds() const;
  KnownKeys& known_keys() { return known_keys_; }
  // For passwords that come without TLS. Made when the first client asks for it.
  const sys::RsaKey& rsa_key();

 private:
  std::shared_ptr<Connection> Connect(Client client) override;

  const uint32_t capabilities_;
  const int64_t started_us_;
  KnownKeys known_keys_;
  std::once_flag rsa_once_;
  std::unique_ptr<sys::RsaKey> rsa_key_;
};

}  // namespace helios::protocol::mysql
