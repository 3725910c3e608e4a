#include "server/config.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/base/ascii.h"
#include "common/rpc/channel.h"
#include "common/rpc/fabric.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/net.h"
#include "common/sys/thread.h"
#include "server/cluster_config.h"
#include "server/roles.h"

namespace helios::server {
namespace {

constexpr uint64_t kGroupLogBytesMin = 1 << 20;

Error Invalid() { return Error(ErrorCode::kConfigFileError); }

Result<uint64_t> ParseNumber(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) {
    return Invalid().Message("\"{}\" is not a number", text);
  }
  return number;
}

// A number and what follows it.
Result<uint64_t> SplitUnit(std::string_view text, std::string_view* unit) {
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  HELIOS_TRY(const uint64_t number, ParseNumber(text.substr(0, digits)));
  *unit = text.substr(digits);
  while (unit->starts_with(' ')) unit->remove_prefix(1);
  return number;
}

// `usual`: what "on" stands for; 0: the protocol has none.
Result<PortSetting> ParsePort(std::string_view text, uint16_t usual = 0) {
  if (text == "off") return PortSetting{};
  if (text == "on" && usual != 0) return PortSetting{true, usual};
  auto number = ParseNumber(text);
  if (!number.ok() || *number > 65535) {
    return Invalid().Message("\"{}\" is not a port (0 to 65535, or off)", text);
  }
  return PortSetting{true, static_cast<uint16_t>(*number)};
}

constexpr uint16_t kMySqlPort = 3306, kTdsPort = 1433, kOraclePort = 1521, kDb2Port = 50000;

template <PortSetting ServerConfig::*Field, uint16_t Usual = 0>
Status SetPort(std::string_view text, ServerConfig* config) {
  HELIOS_TRY(config->*Field, ParsePort(text, Usual));
  return Status::Ok();
}

// "0770", "770": octal, as chmod has it.
Result<uint32_t> ParsePermissions(std::string_view text) {
  uint32_t mode = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mode, 8);
  if (text.empty() || error != std::errc() || end != text.data() + text.size() || mode > 0777) {
    return Invalid().Message("\"{}\" is not a file mode, as 0777 or 0770", text);
  }
  return mode;
}

// Where Debian's libpq looks, and where that of PostgreSQL's own sources does.
std::vector<std::string> UsualSocketDirs() { return {"/var/run/postgresql", "/tmp"}; }

Status SetSocketDirs(std::string_view text, ServerConfig* config) {
  config->socket_dirs.clear();
  config->usual_socket_dirs.clear();
  // The name of a directory may have a comma, or be one of the words.
  if (const Result<bool> is_one = sys::IsDirectory(std::string(text)); is_one.ok() && *is_one) {
    config->socket_dirs.emplace_back(text);
    return Status::Ok();
  }
  for (std::string& name : SplitList(text)) {
    if (name == "auto") {
      config->usual_socket_dirs = UsualSocketDirs();
    } else if (name != "off") {
      config->socket_dirs.push_back(std::move(name));
    }
  }
  return Status::Ok();
}

Status SetCount(std::string_view text, uint64_t minimum, uint64_t maximum, uint64_t* to) {
  HELIOS_TRY(const uint64_t number, ParseNumber(text));
  if (number < minimum || number > maximum) {
    return Invalid().Message("{} is not between {} and {}", number, minimum, maximum);
  }
  *to = number;
  return Status::Ok();
}

template <typename T>
Status SetChoice(std::string_view text, std::vector<std::pair<std::string_view, T>> choices,
                 T* to) {
  std::string names;
  for (const auto& [name, value] : choices) {
    if (text == name) {
      *to = value;
      return Status::Ok();
    }
    if (!names.empty()) names += ", ";
    names += name;
  }
  return Invalid().Message("\"{}\" is not one of: {}", text, names);
}

std::vector<Setting> MakeSettings() {  // NOLINT(readability-function-size): a list.
  using Text = std::string_view;
  return {
      {"data_dir", "--data-dir", "DIR", "Data directory (default heliosdb-data)",
       [](Text text, ServerConfig* c) {
         if (text.empty()) return Invalid().Message("the path is empty").ToStatus();
         c->data_dir = text;
         return Status::Ok();
       }},
      {"listen", "--listen", "ADDR",
       "Addresses to listen on, by comma; * for all "
       "(default 127.0.0.1)",
       [](Text text, ServerConfig* c) {
         c->listen = SplitList(text);
         if (c->listen.empty()) return Invalid().Message("no address").ToStatus();
         return Status::Ok();
       }},
      {"socket_dir", "--socket-dir", "DIR",
       "Directories for Unix sockets, by comma; auto for those where psql looks, off for none "
       "(default auto)",
       SetSocketDirs},
      {"unix_socket_permissions", "--unix-socket-permissions", "MODE",
       "Who may write to the Unix socket, and so connect, as for chmod (default 0777)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->socket_permissions, ParsePermissions(text));
         return Status::Ok();
       }},
      {"roles", "--roles", "LIST",
       "Role to play: storage, compute or metadata; without it all of them, in one process",
       SetRoles},
      {"ports.pg", "--pg-port", "PORT",
       "PostgreSQL protocol: 0 for any free port, off for none "
       "(default 5432)",
       SetPort<&ServerConfig::pg>},
      {"ports.http", "--http-port", "PORT",
       "HTTP: metrics, health, and clients of Snowflake, Databricks and Pinecone (default 8080)",
       SetPort<&ServerConfig::http>},
      {"ports.mysql", "--mysql-port", "PORT",
       "MySQL protocol: 0 for any free port, off for none (default 3306 beside the default "
       "--pg-port, else off)",
       SetPort<&ServerConfig::mysql, kMySqlPort>},
      {"ports.tds", "--tds-port", "PORT", "TDS, for SQL Server's clients: on is 1433 (default off)",
       SetPort<&ServerConfig::tds, kTdsPort>},
      {"ports.sqlserver", "--sqlserver-port", "PORT", "Another name of --tds-port",
       SetPort<&ServerConfig::tds, kTdsPort>},
      {"ports.oracle", "--oracle-port", "PORT",
       "For the thin drivers of Oracle: on is 1521 (default off)",
       SetPort<&ServerConfig::oracle, kOraclePort>},
      {"ports.db2", "--db2-port", "PORT",
       "DRDA, for open clients of DB2: on is 50000 (default off)",
       SetPort<&ServerConfig::db2, kDb2Port>},
      {"ports.any", "--any-port", "PORT",
       "One port for the clients of all protocols but MySQL's (default off)",
       SetPort<&ServerConfig::any>},
      {"ports.hidb", "--hidb-port", "PORT",
       "Between servers of a group: the port of this one's address in --group-members",
       SetPort<&ServerConfig::hidb>},
      {"group.members", "--group-members", "LIST",
       "Addresses (host:port) of the high-availability group, this one included",
       [](Text text, ServerConfig* c) {
         c->group_members = SplitList(text);
         if (c->group_members.empty()) return Invalid().Message("no address").ToStatus();
         return Status::Ok();
       }},
      {"group.witness", "--witness", "ADDR",
       "The one of them that votes and keeps no data (default none)",
       [](Text text, ServerConfig* c) {
         c->group_witness = text;
         return Status::Ok();
       }},
      {"group.self", "--group-self", "ADDR",
       "The one of them that this server is (default: what this machine and --hidb-port say)",
       [](Text text, ServerConfig* c) {
         c->group_self = text;
         return Status::Ok();
       }},
      {"group.join", "--group-join", "ADDR",
       "A member of a group that this server joins, with an empty directory and --group-self",
       [](Text text, ServerConfig* c) {
         c->group_join = text;
         return Status::Ok();
       }},
      {"group.replace", "--group-replace", "ADDR", "The member whose place it takes there",
       [](Text text, ServerConfig* c) {
         c->group_replace = text;
         return Status::Ok();
       }},
      {"group.log_size", "--group-log-size", "SIZE",
       "Log that is kept for members that are away; others get a copy of the data (default 1GB)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->group_log_bytes, ParseSize(text, /*whole=*/0));
         if (c->group_log_bytes >= kGroupLogBytesMin) return Status::Ok();
         return Invalid().Message("\"{}\" is less than 1MB", text).ToStatus();
       }},
      {"group.secret_file", "--group-secret-file", "FILE",
       "Holds the secret by which members know each other, the same for all",
       [](Text text, ServerConfig* c) {
         c->group_secret_file = text;
         return Status::Ok();
       }},
      {"group.name", "--group", "NAME",
       "The data group that this server belongs to, as g2; with --roles storage",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->group, ParseGroupName(text));
         return Status::Ok();
       }},
      {"cluster.fabric", "--fabric", "LIST",
       "Transports for bulk data between servers: auto, off, or some of shm, verbs and tcp",
       [](Text text, ServerConfig* c) {
         c->fabric = text;
         return rpc::ParseProviders(text).status();
       }},
      {"cluster.servers", "--cluster", "LIST",
       "Addresses (host:port) of the servers of the metadata group; with --roles storage or "
       "compute",
       [](Text text, ServerConfig* c) {
         c->cluster = SplitList(text);
         for (const std::string& address : c->cluster) HELIOS_TRY(rpc::ParseAddress(address));
         return Status::Ok();
       }},
      {"cluster.lost_data", "--lost-data", "NAME",
       "Names data of this group that are lost for ever: it goes on without them",
       [](Text text, ServerConfig* c) {
         c->lost_data = text;
         return Status::Ok();
       }},
      {"cluster.data_groups", "--data-group", "NAME=LIST",
       "A data group and the addresses of its servers, as g2=db4:7432; may be repeated",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->data_groups, ParseDataGroups(text));
         return Status::Ok();
       }},
      {"mysql.local_infile", "--mysql-local-infile", "on|off",
       "Whether LOAD DATA LOCAL may ask MySQL's clients for their files (default off)",
       [](Text text, ServerConfig* c) {
         return SetChoice<bool>(text, {{"on", true}, {"off", false}}, &c->mysql_local_infile);
       }},
      {"auth.method", "--auth", "scram|trust", "Authentication method (default scram)",
       [](Text text, ServerConfig* c) {
         return SetChoice<AuthSetting>(
             text, {{"scram", AuthSetting::kScram}, {"trust", AuthSetting::kTrust}}, &c->auth);
       }},
      {"auth.superuser_password_file", "--superuser-password-file", "FILE",
       "Holds the first password of superuser helios; read at the first start",
       [](Text text, ServerConfig* c) {
         c->superuser_password_file = text;
         return Status::Ok();
       },
       true},
      {"tls.mode", "--tls", "on|off|required",
       "Encryption: offered, not offered, or demanded of "
       "clients that come over TCP (default on)",
       [](Text text, ServerConfig* c) {
         return SetChoice<TlsSetting>(text,
                                      {{"on", TlsSetting::kOn},
                                       {"off", TlsSetting::kOff},
                                       {"required", TlsSetting::kRequired}},
                                      &c->tls);
       }},
      {"tls.cert_file", "--tls-cert-file", "FILE", "Certificate chain, PEM (default: self-signed)",
       [](Text text, ServerConfig* c) {
         c->tls_cert_file = text;
         return Status::Ok();
       },
       true},
      {"tls.key_file", "--tls-key-file", "FILE", "Private key, PEM",
       [](Text text, ServerConfig* c) {
         c->tls_key_file = text;
         return Status::Ok();
       },
       true},
      {"memory_limit", "--memory-limit", "SIZE",
       "Memory for data and queries: 4GB, 512MB, 60% "
       "(default 60% of the machine's)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->memory_limit_bytes, ParseSize(text, sys::MachineMemoryBytes()));
         return Status::Ok();
       }},
      {"http.clients", "--http-clients", "on|off",
       "Whether the HTTP port takes logins: console, Snowflake, Databricks, Pinecone (default on)",
       [](Text text, ServerConfig* c) {
         return SetChoice<bool>(text, {{"on", true}, {"off", false}}, &c->serves_http_clients);
       }},
      {"http.console", "--http-console", "on|off",
       "Whether the HTTP port serves the console (default on)",
       [](Text text, ServerConfig* c) {
         return SetChoice<bool>(text, {{"on", true}, {"off", false}}, &c->serves_console);
       }},
      {"http.console_login_time", "--http-console-login-time", "TIME",
       "How long a login to the console lasts (default 12h)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->console_login_us, ParseDuration(text));
         return c->console_login_us > 0 ? Status::Ok() : Invalid().Message("it must be above 0");
       }},
      {"http.result_limit", "--http-result-limit", "SIZE",
       "Disk for results that clients over HTTP have not fetched yet (default 8GB)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->http_result_bytes_max, ParseSize(text, sys::MachineMemoryBytes()));
         return Status::Ok();
       }},
      {"threads", "--threads", "N", "Threads that queries may use (default: one a processor)",
       [](Text text, ServerConfig* c) { return SetCount(text, 1, 1024, &c->thread_count); }},
      {"limits.superuser_reserved_connections", "--superuser-reserved-connections", "N",
       "Connections beyond max_connections that only superusers get (default 3)",
       [](Text text, ServerConfig* c) {
         return SetCount(text, 0, 100, &c->reserved_connection_count);
       }},
      {"limits.max_connections", "--max-connections", "N",
       "Clients at the same time "
       "(default 10000)",
       [](Text text, ServerConfig* c) {
         return SetCount(text, 1, 1'000'000, &c->connection_count_max);
       }},
      {"limits.max_prepared_transactions", "--max-prepared-transactions", "N",
       "Transactions that PREPARE TRANSACTION may leave open at the same time (default 0: none)",
       [](Text text, ServerConfig* c) {
         return SetCount(text, 0, 262'143, &c->prepared_count_max);
       }},
      {"limits.max_active_sessions", "--max-active-sessions", "N",
       "Clients served at the same time; others wait their turn (default 1024)",
       [](Text text, ServerConfig* c) {
         return SetCount(text, 1, 100'000, &c->active_session_count_max);
       }},
      {"limits.login_timeout", "--login-timeout", "TIME", "Time to log in (default 60s)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->login_timeout_us, ParseDuration(text));
         return Status::Ok();
       }},
      {"shutdown_grace", "--shutdown-grace", "TIME",
       "Time that running statements get when the server is told to stop (default 30s)",
       [](Text text, ServerConfig* c) {
         HELIOS_TRY(c->shutdown_grace_us, ParseDuration(text));
         return Status::Ok();
       },
       true},
      {"ready_file", "--ready-file", "FILE",
       "Written once clients are served: process id and ports",
       [](Text text, ServerConfig* c) {
         c->ready_file = text;
         return Status::Ok();
       }},
      {"stop_after", "--stop-after", "PID",
       "Stop in order once this process has ended: the program that the server belongs to",
       [](Text text, ServerConfig* c) {
         return SetCount(text, 1, INT32_MAX, &c->stop_after_process);
       }},
      {"log.level", "--log-level", "LEVEL", "debug, info, warning or error (default info)",
       [](Text text, ServerConfig* c) {
         return SetChoice<sys::LogLevel>(text,
                                         {{"debug", sys::LogLevel::kDebug},
                                          {"info", sys::LogLevel::kInfo},
                                          {"warning", sys::LogLevel::kWarning},
                                          {"error", sys::LogLevel::kError}},
                                         &c->log.level);
       },
       true},
      {"log.format", "--log-format", "text|json", "How log lines look (default text)",
       [](Text text, ServerConfig* c) {
         return SetChoice<bool>(text, {{"text", false}, {"json", true}}, &c->log.json);
       },
       true},
      {"log.file", "--log-file", "FILE", "Where log lines go (default standard error)",
       [](Text text, ServerConfig* c) {
         c->log.file = text;
         return Status::Ok();
       },
       true},
      {"settings", "--set", "NAME=VALUE",
       "A parameter for every session, as log_min_duration_statement=1s; may be repeated",
       [](Text text, ServerConfig* c) {
         const size_t equals = text.find('=');
         if (equals == text.npos) {
           return Invalid().Message("\"{}\" is not of the form name=value", text).ToStatus();
         }
         const Text name = text.substr(0, equals);
         const Text value = text.substr(equals + 1);
         HELIOS_TRY(compute::ServerSettings::Check(name, value));
         c->session_settings.emplace_back(name, value);
         return Status::Ok();
       },
       true},
  };
}

}  // namespace

const std::vector<Setting>& AllSettings() {
  static const std::vector<Setting> settings = [] {
    std::vector<Setting> all = MakeSettings();
    AddWatchSettings(&all);
    std::ranges::copy(LoginSettings(), std::back_inserter(all));
    AddMachineSettings(&all);
    AddArchiveSettings(&all);
    AddEncryptionSettings(&all);
    return all;
  }();
  return settings;
}

std::vector<std::string> SplitList(std::string_view text) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    std::string_view part = text.substr(0, comma);
    while (part.starts_with(' ')) part.remove_prefix(1);
    while (part.ends_with(' ')) part.remove_suffix(1);
    if (!part.empty()) parts.emplace_back(part);
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return parts;
}

Result<uint64_t> ParseSize(std::string_view text, uint64_t whole) {
  const auto invalid = [text] {
    return Invalid().Message("\"{}\" is not a size, as 4GB, 512MB or 60%", text);
  };
  std::string_view unit;
  auto number = SplitUnit(text, &unit);
  if (!number.ok()) return invalid();
  int shift = 0;
  if (unit == "%") {
    if (*number == 0 || *number > 100) return invalid();
    return whole / 100 * *number;
  }
  // 4GB, 4G, and 4GiB and 4Gi of those who write what it means.
  const auto is_unit = [unit](char letter) {
    const std::string_view rest = unit.substr(std::min<size_t>(unit.size(), 1));
    return !unit.empty() && AsciiUpper(unit[0]) == letter &&
           (rest.empty() || rest == "B" || rest == "iB" || rest == "i");
  };
  if (unit.empty() || unit == "B") {
    shift = 0;
  } else if (is_unit('K')) {
    shift = 10;
  } else if (is_unit('M')) {
    shift = 20;
  } else if (is_unit('G')) {
    shift = 30;
  } else if (is_unit('T')) {
    shift = 40;
  } else {
    return invalid();
  }
  if (*number > UINT64_MAX >> shift) return invalid();
  return *number << shift;
}

Result<int64_t> ParseDuration(std::string_view text) {
  const auto invalid = [text] {
    return Invalid().Message("\"{}\" is not a time, as 30s, 500ms, 2min or 1h", text);
  };
  std::string_view unit;
  auto number = SplitUnit(text, &unit);
  // A year at most: far from any overflow.
  if (!number.ok() || *number > 366ull * 24 * 3600 * 1000) return invalid();
  int64_t factor = 0;
  if (unit == "ms") factor = 1'000;
  if (unit == "s" || unit.empty()) factor = 1'000'000;
  if (unit == "min") factor = 60'000'000;
  if (unit == "h") factor = 3'600'000'000;
  if (unit == "d") factor = 86'400'000'000;
  const auto value = static_cast<int64_t>(*number);
  if (factor == 0 || value > INT64_MAX / 4 / factor) return invalid();
  return value * factor;
}

namespace {

Status CheckGroup(const ServerConfig& config) {
  const std::vector<std::string>& members = config.group_members;
  if (!config.group_join.empty()) {
    if (!members.empty() || config.group_self.empty()) {
      return Invalid().Message(
          "--group-join goes with --group-self, this server's own address, and not with "
          "--group-members");
    }
    if (config.group_witness.empty() || config.group_witness == config.group_self) {
      return Status::Ok();
    }
    return Invalid().Message(
        "--witness beside --group-join says that this server is one, and repeats --group-self");
  }
  if (members.empty()) {
    const bool has_groups = config.only_stores || HasDataGroups(config);
    if (config.group_witness.empty() && (has_groups || config.group_self.empty())) {
      return Status::Ok();
    }
    return Invalid().Message("--witness and --group-self say nothing without --group-members");
  }
  std::vector<std::string> sorted = members;
  std::ranges::sort(sorted);
  if (members.size() < 3 || std::ranges::adjacent_find(sorted) != sorted.end()) {
    return Invalid()
        .Message("--group-members needs three different addresses at least")
        .Hint("Two servers with data and a witness survive the loss of any one of the three.");
  }
  bool is_local = true;
  for (const std::string& member : members) {
    HELIOS_TRY(const rpc::Address address, rpc::ParseAddress(member));
    is_local &= sys::IsLoopbackHost(address.host);
  }
  if (!config.group_witness.empty() && !std::ranges::binary_search(sorted, config.group_witness)) {
    return Invalid().Message("the witness {} is not among --group-members", config.group_witness);
  }
  if (!is_local && config.group_secret_file.empty()) {
    return Invalid()
        .Message("a group over a network needs --group-secret-file")
        .Hint(
            "Make one with: head -c 32 /dev/urandom | base64, readable by the server alone, and "
            "copy it to every member.");
  }
  return Status::Ok();
}

}  // namespace

std::string_view OtherSqlPortOption(const ServerConfig& config) {
  if (config.mysql.is_open) return "--mysql-port";
  if (config.tds.is_open) return "--tds-port";
  if (config.oracle.is_open) return "--oracle-port";
  if (config.db2.is_open) return "--db2-port";
  return config.any.is_open ? "--any-port" : "";
}

Status FinishConfig(ServerConfig* config) {
  if (config->memory_limit_bytes == 0) {
    config->memory_limit_bytes = sys::MachineMemoryBytes() / 100 * 60;
  }
  constexpr uint64_t kMemoryBytesMin = uint64_t{64} << 20;
  if (config->memory_limit_bytes < kMemoryBytesMin) {
    return Invalid()
        .Message("a memory limit of {} bytes is too low: 64MB are the least",
                 config->memory_limit_bytes)
        .Hint(
            "memory_limit, or --memory-limit, sets it; the default is 60% of what this machine "
            "or control group has.");
  }
  if (config->thread_count == 0) config->thread_count = sys::ProcessorCount();
  HELIOS_TRY(CheckCluster(config));
  // Who has moved or closed PostgreSQL's port has plans of their own for the machine's ports.
  if (!config->given.contains("ports.mysql") && config->pg.is_open &&
      config->pg.port == ServerConfig().pg.port) {
    config->mysql = {true, kMySqlPort};
  }
  // Nobody looks for the socket of a port that was chosen by chance.
  if (!config->given.contains("socket_dir") && config->pg.is_open && config->pg.port != 0) {
    config->usual_socket_dirs = UsualSocketDirs();
  }
  const bool has_port =
      config->pg.is_open || config->http.is_open || !OtherSqlPortOption(*config).empty();
  if (!has_port && HasClients(*config)) {
    return Invalid().Message("every port is off: nobody could connect");
  }
  if (config->auth == AuthSetting::kTrust) {
    for (const std::string& address : config->listen) {
      if (sys::IsLoopbackHost(address)) continue;
      return Invalid()
          .Message("--auth trust would let everybody who reaches {} in without a password", address)
          .Hint("Listen on loopback addresses alone, or use --auth scram.");
    }
  }
  HELIOS_TRY(CheckGroup(*config));
  HELIOS_TRY(CheckWatchConfig(*config));
  HELIOS_TRY(FinishLoginConfig(config));
  if (config->tls_cert_file.empty() != config->tls_key_file.empty()) {
    return Invalid().Message(
        "tls.cert_file and tls.key_file belong together: one of them is missing");
  }
  config->data_dir = sys::AbsolutePath(config->data_dir);
  return CheckArchive(config);
}

}  // namespace helios::server
