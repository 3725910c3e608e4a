#include "server/client_ports.h"

#include <algorithm>

#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"
#include "protocol/pg/server.h"
#include "server/version.h"

namespace helios::server {

Result<std::vector<sys::ListeningSocket>> OpenPort(const ServerConfig& config, PortSetting setting,
                                                   std::string_view option, std::string* host) {
  std::vector<sys::ListeningSocket> sockets;
  if (!setting.is_open) return sockets;
  std::vector<Status> failures;
  for (const std::string& address : config.listen) {
    const uint16_t port = sockets.empty() ? setting.port : sockets.front().port();
    auto opened = sys::ListenTcp(address, port);
    if (!opened.ok()) {
      failures.push_back(std::move(opened).status());
      continue;
    }
    if (sockets.empty()) *host = address;
    for (auto& socket : *opened) sockets.push_back(std::move(socket));
  }
  if (sockets.empty() && !failures.empty()) {
    std::string& hint = failures[0].mutable_info().hint;
    if (!hint.empty()) hint += fmt::format(" The options are {} and --listen.", option);
    return failures[0];
  }
  for (const Status& failure : failures) {
    sys::Log(sys::LogLevel::kWarning, "an address is not served, the others are",
             {{"reason", failure.info().message}, {"option", option}});
  }
  return sockets;
}

std::string UrlHost(const std::string& address) {
  if (address == "0.0.0.0" || address == "::") return sys::HostName();
  return address.find(':') == std::string::npos ? address : "[" + address + "]";
}

Status ClientPorts::OpenUnixSocket(const ServerConfig& config, const std::string& path,
                                   std::vector<sys::ListeningSocket>* sockets) {
  HELIOS_TRY(auto file, sys::SocketFile::Listen(path, config.socket_permissions, sockets));
  socket_files_.push_back(std::move(file));
  return Status::Ok();
}

Status ClientPorts::OpenUnixSockets(const ServerConfig& config) {
  const auto open_pg = [&](const std::string& dir) -> Status {
    if (pg_port_ == 0 || std::ranges::count(pg_socket_dirs_, dir) > 0) return Status::Ok();
    HELIOS_TRY(OpenUnixSocket(config, fmt::format("{}/.s.PGSQL.{}", dir, pg_port_), &pg_sockets_));
    pg_socket_dirs_.push_back(dir);
    return Status::Ok();
  };
  for (const std::string& dir : config.socket_dirs) {
    HELIOS_TRY(open_pg(dir));
    if (mysql_port_ == 0) continue;
    const std::string path = fmt::format("{}/.s.MYSQL.{}", dir, mysql_port_);
    HELIOS_TRY(OpenUnixSocket(config, path, &mysql_sockets_));
  }
  for (const std::string& dir : config.usual_socket_dirs) {
    if (!sys::PathExists(dir)) continue;
    // Often it is PostgreSQL's, and nobody else may write there.
    if (const Status opened = open_pg(dir); !opened.ok()) {
      sys::Log(sys::LogLevel::kInfo, "a usual directory gets no Unix socket",
               {{"reason", opened.info().message}, {"option", "--socket-dir"}});
    }
  }
  return Status::Ok();
}

Status ClientPorts::Port::Open(const ServerConfig& config, PortSetting setting,
                               std::string_view option) {
  HELIOS_TRY(sockets, OpenPort(config, setting, option, &host));
  if (!sockets.empty()) number = sockets.front().port();
  return Status::Ok();
}

Status ClientPorts::Open(const ServerConfig& config) {
  HELIOS_TRY(pg_sockets_, OpenPort(config, config.pg, "--pg-port", &pg_host_));
  PortSetting mysql_port = config.mysql;
  if (!HasDialectProtocols()) {
    if (!config.given.contains("ports.mysql")) mysql_port.is_open = false;
    if (mysql_port.is_open || config.tds.is_open || config.oracle.is_open || config.db2.is_open) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("this build has no protocol of MySQL, SQL Server, Oracle or DB2")
          .Hint("Close their ports, or build with -DHELIOS_DIALECTS=ON.");
    }
  }
  auto mysql = OpenPort(config, mysql_port, "--mysql-port", &mysql_host_);
  if (mysql.ok()) {
    mysql_sockets_ = std::move(*mysql);
  } else if (config.given.contains("ports.mysql")) {
    return std::move(mysql).status();
  } else {
    // Often MySQL itself has it.
    sys::Log(sys::LogLevel::kWarning, "MySQL's clients are not served",
             {{"reason", mysql.status().info().message}, {"option", "--mysql-port"}});
  }
  if (!pg_sockets_.empty()) pg_port_ = pg_sockets_.front().port();
  if (!mysql_sockets_.empty()) mysql_port_ = mysql_sockets_.front().port();
  HELIOS_TRY(tds_port_.Open(config, config.tds, "--tds-port"));
  HELIOS_TRY(oracle_port_.Open(config, config.oracle, "--oracle-port"));
  HELIOS_TRY(db2_port_.Open(config, config.db2, "--db2-port"));
  HELIOS_TRY(any_port_.Open(config, config.any, "--any-port"));
  return OpenUnixSockets(config);
}

void ClientPorts::Listen(const ServerConfig& config, const Services& services) {
  const protocol::WireOptions options{
      .trusts = config.auth == AuthSetting::kTrust,
      .login_rules = &services.login_rules,
      .tls = services.tls,
      .require_tls = config.tls == TlsSetting::kRequired,
      .version = kSourceVersion,
      // Who is a superuser shows only after the login, so the engine decides who gets a place.
      .connection_count_max = config.connection_count_max + config.reserved_connection_count +
                              protocol::Admission::Limits().total_max,
      .takes_local_files = config.mysql_local_infile,
      .check_ready = [&engines = services.engines] { return engines.status(); },
      .login_timeout_us = config.login_timeout_us};
  if (!pg_sockets_.empty() || config.any.is_open) {
    pg_ = std::make_unique<protocol::pg::Server>(services.engines, services.runner, options);
  }
  others_ =
      MakeDialectServers(config, options, services.engines, services.runner, services.reactor);
  const auto listen = [&](protocol::WireServer* server, std::vector<sys::ListeningSocket> sockets) {
    if (server != nullptr) server->Listen(services.reactor, std::move(sockets));
  };
  listen(pg_.get(), std::move(pg_sockets_));
  listen(others_.mysql.get(), std::move(mysql_sockets_));
  listen(others_.tds.get(), std::move(tds_port_.sockets));
  listen(others_.oracle.get(), std::move(oracle_port_.sockets));
  listen(others_.drda.get(), std::move(db2_port_.sockets));
  if (config.any.is_open) ListenToAny(config, services);
}

void ClientPorts::ListenToAny(const ServerConfig& config, const Services& services) {
  using protocol::any::Protocol;
  any_ = std::make_unique<protocol::any::Server>(services.runner, services.tls);
  any_->AddHandler(Protocol::kPostgreSql, services.runner, *pg_);
  if (others_.tds != nullptr) any_->AddHandler(Protocol::kTds, services.runner, *others_.tds);
  any_->AddHandler(Protocol::kHttp, services.http_runner, services.http);
  if (others_.oracle != nullptr)
    any_->AddHandler(Protocol::kOracle, services.runner, *others_.oracle);
  if (others_.drda != nullptr) any_->AddHandler(Protocol::kDrda, services.runner, *others_.drda);
  any_->Listen(services.reactor, std::move(any_port_.sockets),
               {.login_timeout_us = config.login_timeout_us});
}

void ClientPorts::StopListening() {
  // While the sockets are ours: later the names may be another server's.
  socket_files_.clear();
  if (any_ != nullptr) any_->StopListening();
  for (const auto* server : {&pg_, &others_.mysql, &others_.tds, &others_.oracle, &others_.drda}) {
    if (*server != nullptr) (*server)->StopListening();
  }
}

std::string ClientPorts::Numbers() const {
  std::string numbers;
  const std::pair<std::string_view, uint16_t> ports[] = {
      {"pg", pg_port_},          {"mysql", mysql_port_},
      {"tds", tds_port_.number}, {"oracle", oracle_port_.number},
      {"db2", db2_port_.number}, {"any", any_port_.number}};
  for (const auto& [name, port] : ports) {
    if (port != 0) numbers += fmt::format("{}\"{}\": {}", numbers.empty() ? "" : ", ", name, port);
  }
  return numbers;
}

std::string ClientPorts::Examples() const {
  const auto host_of = [](const std::string& address) {
    return address == "*" ? "127.0.0.1" : UrlHost(address);
  };
  std::string examples;
  if (pg_port_ != 0) {
    examples +=
        fmt::format("  psql \"postgresql://helios@{}:{}/helios\"\n", host_of(pg_host_), pg_port_);
  }
  for (const std::string& dir : pg_socket_dirs_) {
    examples += fmt::format("  psql -h {} -p {} -U helios   # by Unix socket, which is faster\n",
                            dir, pg_port_);
  }
  if (mysql_port_ != 0) {
    examples +=
        fmt::format("  mysql -h {} -P {} -u helios -p\n", host_of(mysql_host_), mysql_port_);
  }
  if (tds_port_.number != 0) {
    examples +=
        fmt::format("  tsql -H {} -p {} -U helios\n", host_of(tds_port_.host), tds_port_.number);
  }
  if (oracle_port_.number != 0) {
    examples += fmt::format("  jdbc:oracle:thin:@{}:{}/helios\n", host_of(oracle_port_.host),
                            oracle_port_.number);
  }
  if (db2_port_.number != 0) {
    examples += fmt::format("  jdbc:derby://{}:{}/helios;user=helios\n", host_of(db2_port_.host),
                            db2_port_.number);
  }
  if (any_port_.number != 0) {
    examples += fmt::format("  {}:{} serves the clients of all protocols but MySQL's\n",
                            host_of(any_port_.host), any_port_.number);
  }
  return examples;
}

}  // namespace helios::server
