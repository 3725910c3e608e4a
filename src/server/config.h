#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/sys/log.h"
#include "query/session/settings/server_settings.h"
#include "server/archive_config.h"
#include "server/encryption_config.h"
#include "server/login_config.h"
#include "server/machine_config.h"
#include "server/watch_config.h"

namespace helios::server {

// A port of a protocol: a number (0: any free one) or closed.
struct PortSetting {
  bool is_open = false;
  uint16_t port = 0;
};

enum class AuthSetting : uint8_t { kScram, kTrust };
enum class TlsSetting : uint8_t { kOn, kOff, kRequired };

using SettingTexts = std::vector<std::pair<std::string, std::string>>;  // Option, text.

// Everything that a server may be told at its start (docs/reference/configuration.md).
struct ServerConfig {
  SettingTexts options;  // As the command line has them: for reading the file again.
  std::string config_file;
  std::map<std::string, std::string, std::less<>> given;  // What was set, by key, as text.
  std::string data_dir = "heliosdb-data";
  std::vector<std::string> listen = {"127.0.0.1"};
  std::vector<std::string> socket_dirs;  // A Unix socket in each of them, or no start.
  // Where PostgreSQL's clients look by themselves: a socket in those of them that allow it.
  std::vector<std::string> usual_socket_dirs;
  uint32_t socket_permissions = 0777;
  PortSetting pg = {true, 5432};
  PortSetting mysql;
  bool mysql_local_infile = false;  // Whether LOAD DATA LOCAL is allowed.
  PortSetting tds;                  // SQL Server's protocol.
  PortSetting oracle;
  PortSetting db2;
  PortSetting any;  // For each protocol whose client speaks first.
  PortSetting http = {true, 8080};
  PortSetting hidb;  // Says which of the group's members this server is; closed: nothing is said.
  std::vector<std::string> group_members;  // Addresses; empty: this server is alone.
  std::string group_witness;
  std::string group_self;
  std::string group_secret_file;
  std::string group_join;     // A member of the group that this server is to join.
  std::string group_replace;  // Whose place it takes; empty: nobody's.
  uint64_t group_log_bytes = uint64_t{1} << 30;
  bool only_stores = false;          // The role storage, without SQL.
  bool only_computes = false;        // The role compute: SQL, without data.
  bool only_metadata = false;        // The role metadata: group 0 without clients and their tables.
  uint32_t group = 0;                // The data group that this server belongs to; 0: it runs SQL.
  std::vector<std::string> cluster;  // Of a server outside of group 0: the addresses of that.
  std::string lost_data;  // Of a data group: the name of data that it had and that are gone.
  std::map<uint32_t, std::vector<std::string>> data_groups;  // Of those: addresses, by number.
  MachineConfig machine;
  std::string fabric = "auto";  // As rpc::ParseProviders takes it.
  AuthSetting auth = AuthSetting::kScram;
  LoginConfig logins;
  std::string superuser_password_file;
  TlsSetting tls = TlsSetting::kOn;
  std::string tls_cert_file;  // Empty, both: a self-signed pair in the data directory.
  std::string tls_key_file;
  uint64_t memory_limit_bytes = 0;  // Filled in by FinishConfig.
  uint64_t thread_count = 0;        // Filled in by FinishConfig.
  bool serves_http_clients = true;
  bool serves_console = true;  // Only together with serves_http_clients.
  int64_t console_login_us = int64_t{12} * 3600 * 1'000'000;
  uint64_t http_result_bytes_max = uint64_t{8} << 30;  // On disk, of all clients.
  uint64_t connection_count_max = 10'000;
  uint64_t reserved_connection_count = 3;  // So many more, for superusers.
  WatchConfig watch;
  uint64_t prepared_count_max = 0;  // Transactions of two-phase commits.
  uint64_t active_session_count_max = 1'024;
  int64_t login_timeout_us = 60'000'000;
  int64_t shutdown_grace_us = 30'000'000;
  uint64_t stop_after_process = 0;  // 0: none.
  std::string ready_file;
  EncryptionConfig keys;
  // Opened from `keys` when the server starts, and shared with its stores. Null: files are plain.
  std::shared_ptr<kv::Encryption> encryption;
  ArchiveConfig archive;
  sys::LogOptions log;
  compute::ServerSettings::Texts session_settings;  // Parameters for every session.
};

// One thing that can be configured: `key` in the file ("ports.pg"), `option` on the command line
// ("--pg-port"), the same text for both.
struct Setting {
  std::string_view key;
  std::string_view option;
  std::string_view value_name;
  std::string_view help;
  Status (*set)(std::string_view text, ServerConfig* config);
  // Whether a running server takes a new value when it reads its configuration again.
  bool reloads = false;
};
const std::vector<Setting>& AllSettings();
// The option that somebody meant by `unknown`; empty: no idea.
std::string_view SimilarOption(std::string_view unknown);
// The same for a key of the file; null: no idea.
const Setting* SimilarSetting(std::string_view key);

// Defaults, then the file that "--config" names, then `options` from the command line. F0000 with
// the file's line, or the option's name, in the message.
Result<ServerConfig> MakeConfig(const SettingTexts& options);
// The file's part of that. `file_name` is for messages.
Status ApplyToml(std::string_view text, std::string_view file_name, ServerConfig* config);
// Checks what concerns more than one setting, and fills in what depends on the machine.
Status FinishConfig(ServerConfig* config);

// The option of an open port for SQL other than PostgreSQL's; empty: there is none.
std::string_view OtherSqlPortOption(const ServerConfig& config);

// "a, b": the parts between commas, without blanks around them.
std::vector<std::string> SplitList(std::string_view text);
// "512MB", "4GB", "60%" (of `whole`), "1048576". Units are powers of 1024.
Result<uint64_t> ParseSize(std::string_view text, uint64_t whole);
// "30s", "500ms", "2min", "1h", "7d"; a bare number is seconds.
Result<int64_t> ParseDuration(std::string_view text);

}  // namespace helios::server
