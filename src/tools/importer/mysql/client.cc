#include "tools/importer/mysql/client.h"

#include <mariadb/errmsg.h>
#include <mariadb/mysql.h>
#include <mariadb/mysqld_error.h>

#include <charconv>

#include "common/base/codec.h"
#include "common/sys/randomness.h"
#include "common/sys/terminal.h"
#include "tools/importer/internal/console.h"

namespace helios::importer::mysql {

namespace {

std::string WithoutPercents(std::string_view text) {
  std::string plain;
  for (size_t at = 0; at < text.size(); ++at) {
    uint8_t byte = 0;
    const char* const digits = text.data() + at + 1;
    const bool is_escape = text[at] == '%' && at + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    plain += is_escape ? static_cast<char>(byte) : text[at];
    if (is_escape) at += 2;
  }
  return plain;
}

// Takes off what stands behind that place.
void CutAt(size_t at, std::string_view* text, std::string* behind) {
  if (at == std::string_view::npos) return;
  *behind = WithoutPercents(text->substr(at + 1));
  *text = text->substr(0, at);
}

}  // namespace

Status ReadAddress(std::string_view uri, Address* address) {
  uri.remove_prefix(uri.find("://") + 3);
  if (const size_t at = uri.rfind('@'); at != std::string_view::npos) {
    std::string_view login = uri.substr(0, at);
    CutAt(login.find(':'), &login, &address->password);
    address->user = WithoutPercents(login);
    uri.remove_prefix(at + 1);
  }
  std::string query;
  CutAt(uri.find('?'), &uri, &query);
  if (!query.empty() && !query.starts_with("ssl-ca="))
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("an address of MySQL takes no parameter but ssl-ca");
  if (!query.empty()) address->ssl_ca = query.substr(query.find('=') + 1);
  CutAt(uri.find('/'), &uri, &address->database);
  if (!uri.ends_with(']')) CutAt(uri.rfind(':'), &uri, &address->port);
  if (uri.starts_with('[') && uri.ends_with(']')) uri = uri.substr(1, uri.size() - 2);
  if (!uri.empty()) address->host = uri;
  return Status::Ok();
}

std::string QuoteName(std::string_view name) {
  std::string quoted = "`";
  for (const char c : name) quoted.append(c == '`' ? 2 : 1, c);
  return quoted + "`";
}

std::string QuoteText(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\' || c == '\0') quoted += '\\';
    quoted += c == '\0' ? '0' : c;
  }
  return quoted + "'";
}

Client::Client(const char* side) : side_(side) {}
Client::~Client() { mysql_close(connection_); }

Status Client::Failure() const {
  HELIOS_TRY(CheckInterrupt());
  const unsigned number = mysql_errno(connection_);
  return Error(number >= CR_MIN_ERROR && number <= CR_MAX_ERROR ? ErrorCode::kConnectionFailure
                                                                : ErrorCode::kDataException)
      .Message("{}: {}", side_, mysql_error(connection_));
}

Status Client::Open(const Address& address, bool uses_tls) {
  constexpr unsigned kConnectSeconds = 10;
  constexpr unsigned kProtocol = MYSQL_PROTOCOL_TCP;
  constexpr unsigned kSendsFiles = 0;
  constexpr my_bool kYes = 1;
  mysql_close(connection_);
  connection_ = mysql_init(nullptr);
  uint16_t port = 0;
  const char* const end = address.port.data() + address.port.size();
  if (std::from_chars(address.port.data(), end, port).ptr != end || port == 0)
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("{}: the port is no number from 1 to 65535", side_);
  mysql_options(connection_, MYSQL_OPT_CONNECT_TIMEOUT, &kConnectSeconds);
  mysql_options(connection_, MYSQL_OPT_PROTOCOL, &kProtocol);
  mysql_options(connection_, MYSQL_OPT_LOCAL_INFILE, &kSendsFiles);
  mysql_options(connection_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  if (uses_tls) mysql_options(connection_, MYSQL_OPT_SSL_ENFORCE, &kYes);
  if (!address.ssl_ca.empty()) {
    mysql_options(connection_, MYSQL_OPT_SSL_CA, address.ssl_ca.c_str());
    mysql_options(connection_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &kYes);
  }
  if (mysql_real_connect(connection_, address.host.c_str(), address.user.c_str(),
                         address.password.c_str(), nullptr, port, nullptr,
                         CLIENT_MULTI_STATEMENTS | CLIENT_FOUND_ROWS) != nullptr)
    return Status::Ok();
  return uses_tls && address.ssl_ca.empty() && mysql_errno(connection_) == CR_SSL_CONNECTION_ERROR
             ? Open(address, /*uses_tls=*/false)
             : Failure();
}

Result<std::unique_ptr<Client>> Client::Connect(const char* side, Address* address,
                                                bool may_ask_password) {
  auto client = std::make_unique<Client>(side);
  Status opened = client->Open(*address, /*uses_tls=*/true);
  if (may_ask_password && address->password.empty() &&
      mysql_errno(client->connection_) == ER_ACCESS_DENIED_ERROR) {
    address->password =
        sys::Terminal::AskSecret(fmt::format("Password of {} at the {}: ", address->user, side))
            .value_or("");
    opened = client->Open(*address, /*uses_tls=*/true);
  }
  HELIOS_TRY(std::move(opened));
  HELIOS_TRY(client->Run(kSessionSettings));
  return client;
}

bool Client::is_mariadb() const { return mariadb_connection(connection_) != 0; }

uint64_t Client::version() const { return mysql_get_server_version(connection_); }

Result<uint64_t> Client::Stream(std::string_view sql,
                                const std::function<Status(const Row&)>& take) {
  if (mysql_real_query(connection_, sql.data(), sql.size()) != 0) return Failure();
  uint64_t matched_count = 0;
  int more = 0;
  for (; more == 0; more = mysql_next_result(connection_)) {
    const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> result(
        mysql_field_count(connection_) == 0 ? nullptr : mysql_use_result(connection_),
        mysql_free_result);
    if (result == nullptr) {
      matched_count += mysql_affected_rows(connection_);
      continue;
    }
    Row row(mysql_num_fields(result.get()));
    while (char* const* const values = mysql_fetch_row(result.get())) {
      const auto* const lengths = mysql_fetch_lengths(result.get());
      for (size_t i = 0; i < row.size(); ++i)
        row[i] = values[i] == nullptr ? Cell() : Cell(std::in_place, values[i], lengths[i]);
      if (Status taken = take(row); !taken.ok()) {
        mariadb_cancel(connection_);  // Else all other rows would be read.
        return taken;
      }
    }
    if (mysql_errno(connection_) != 0) return Failure();
  }
  if (more > 0) return Failure();
  return matched_count;
}

Result<std::vector<std::vector<std::string>>> Client::Rows(std::string_view sql) {
  std::vector<std::vector<std::string>> rows;
  HELIOS_TRY(Stream(sql, [&rows](const Row& row) {
    rows.emplace_back();
    for (const Cell& cell : row) rows.back().push_back(cell.value_or(""));
    return Status::Ok();
  }));
  return rows;
}

Result<std::string> Client::Value(std::string_view sql, size_t column) {
  HELIOS_TRY(const auto rows, Rows(sql));
  return rows.empty() || column >= rows[0].size() ? std::string() : rows[0][column];
}

Status Client::OpenBinlog(const std::string& file, uint64_t offset) {
  HELIOS_TRY(
      Run("SET @master_binlog_checksum = @@global.binlog_checksum, @source_binlog_checksum = "
          "@@global.binlog_checksum, @mariadb_slave_capability = 4"));
  std::string request;
  AppendLittleEndian(&request, static_cast<uint32_t>(offset));
  AppendLittleEndian(&request, uint16_t{0});
  // The source would end the connection of a replica with the same id.
  AppendLittleEndian(&request, sys::SecureRandom32() | uint32_t{1} << 31);
  request += file;
  return connection_->methods->db_command(connection_, COM_BINLOG_DUMP, request.data(),
                                          request.size(), /*skip_check=*/1, nullptr) == 0
             ? Status::Ok()
             : Failure();
}

Result<std::string_view> Client::NextEvent() {
  const size_t byte_count = mysql_net_read_packet(connection_);
  if (mysql_errno(connection_) != 0) return Failure();
  const std::string_view packet(reinterpret_cast<const char*>(connection_->net.read_pos),
                                byte_count);
  if (!packet.starts_with('\0'))
    return Error(ErrorCode::kConnectionFailure).Message("{}: the binlog has ended", side_);
  return packet.substr(1);
}

}  // namespace helios::importer::mysql
