#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/net.h"
#include "common/sys/reactor.h"
#include "common/sys/socket_file.h"
#include "common/sys/tls.h"
#include "protocol/any/server.h"
#include "protocol/common/connection.h"
#include "protocol/common/wire_server.h"
#include "protocol/http/server.h"
#include "server/config.h"
#include "server/dialect_protocols.h"
#include "server/engine_switch.h"

namespace helios::server {

// The sockets of one protocol, on every configured address that can be opened; all have the same
// port. An address may come later than the server, and should not keep clients from the others.
// `host` becomes the first address.
Result<std::vector<sys::ListeningSocket>> OpenPort(const ServerConfig& config, PortSetting setting,
                                                   std::string_view option, std::string* host);
// An address as clients on other machines write it.
std::string UrlHost(const std::string& address);

// Where clients get sessions: a port for each protocol of a database.
//
// Thread safety: none, but port numbers may be read from any thread once Listen is done.
class ClientPorts {
 public:
  ~ClientPorts() { StopListening(); }

  // Takes the ports, at which nobody is served yet: one that is taken should not cost a recovery.
  Status Open(const ServerConfig& config);
  // Where PostgreSQL's clients are served; 0: nowhere.
  uint16_t pg_port() const { return pg_port_ != 0 ? pg_port_ : any_port_.number; }
  // The directories in which that protocol has got a Unix socket.
  const std::vector<std::string>& pg_socket_dirs() const { return pg_socket_dirs_; }

  // What all protocols share. It outlives this object.
  struct Services {
    EngineSwitch& engines;
    protocol::ConnectionRunner& runner;
    sys::Reactor& reactor;
    const sys::TlsContext* tls;  // Null: no encryption.
    const protocol::LoginRules& login_rules;
    protocol::http::Server& http;
    protocol::ConnectionRunner& http_runner;
  };
  void Listen(const ServerConfig& config, const Services& services);
  // Accepts nobody any more, and removes the files of Unix sockets.
  void StopListening();

  // "\"pg\": 5432, \"mysql\": 3306", for the ready file.
  std::string Numbers() const;
  // How to connect, for a person at a terminal.
  std::string Examples() const;

 private:
  // A TCP port that is closed unless the configuration names it.
  struct Port {
    std::vector<sys::ListeningSocket> sockets;  // Until Listen.
    uint16_t number = 0;                        // 0: closed.
    std::string host;                           // The first address that is served.

    Status Open(const ServerConfig& config, PortSetting setting, std::string_view option);
  };

  // Requires: the servers of the other protocols are there.
  void ListenToAny(const ServerConfig& config, const Services& services);
  // Beside the TCP ports of the protocols, as far as the configuration wants them.
  Status OpenUnixSockets(const ServerConfig& config);
  Status OpenUnixSocket(const ServerConfig& config, const std::string& path,
                        std::vector<sys::ListeningSocket>* sockets);

  std::vector<sys::ListeningSocket> pg_sockets_, mysql_sockets_;  // Until Listen.
  uint16_t pg_port_ = 0, mysql_port_ = 0;
  std::string pg_host_, mysql_host_;  // The first addresses that are served.
  Port tds_port_, oracle_port_, db2_port_, any_port_;
  std::vector<std::string> pg_socket_dirs_;
  std::unique_ptr<protocol::WireServer> pg_;
  DialectServers others_;
  std::unique_ptr<protocol::any::Server> any_;
  std::vector<std::unique_ptr<sys::SocketFile>> socket_files_;  // They go before their sockets.
};

}  // namespace helios::server
