#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"

struct st_mysql;

namespace helios::importer::mysql {

struct Address {
  std::string host = "localhost";
  std::string port = "3306";
  std::string user;
  std::string password;
  std::string database;
  std::string ssl_ca;  // Empty: TLS where the server offers it, without a check of its certificate.
};
// mysql://USER:PASSWORD@HOST:PORT/DATABASE?ssl-ca=FILE. What it does not say stays. 22023.
Status ReadAddress(std::string_view uri, Address* address);

using Cell = std::optional<std::string>;
using Row = std::vector<Cell>;

std::string QuoteName(std::string_view name);
std::string QuoteText(std::string_view text);

inline constexpr char kSessionSettings[] =
    "SET time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO', autocommit = "
    "1, net_write_timeout = 3600, wait_timeout = 2000000";

// A session at MySQL, MariaDB or HeliosDB's port for MySQL: in UTF-8, in UTC, and with backslashes
// as escapes.
//
// Thread safety: none. Errors name the side, and never repeat a statement.
class Client {
 public:
  // `side`: "source" or "target". A password that the user types goes into the address.
  static Result<std::unique_ptr<Client>> Connect(const char* side, Address* address,
                                                 bool may_ask_password);
  explicit Client(const char* side);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  bool is_mariadb() const;
  uint64_t version() const;  // 80402 for 8.4.2.
  // One or more statements. Returns how many rows they have matched.
  Result<uint64_t> Run(std::string_view sql) {
    return Stream(sql, [](const Row&) { return Status::Ok(); });
  }
  Result<uint64_t> Stream(std::string_view sql, const std::function<Status(const Row&)>& take);
  // NULL is an empty text.
  Result<std::vector<std::vector<std::string>>> Rows(std::string_view sql);
  // Of the first row; empty if there is none.
  Result<std::string> Value(std::string_view sql, size_t column = 0);

  // From here on the session gives only events.
  Status OpenBinlog(const std::string& file, uint64_t offset);
  // Valid until the next call.
  Result<std::string_view> NextEvent();

 private:
  Status Failure() const;
  Status Open(const Address& address, bool uses_tls);

  const char* const side_;
  st_mysql* connection_ = nullptr;
};

}  // namespace helios::importer::mysql
