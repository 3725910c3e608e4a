#include "tools/importer/internal/addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>

#include "common/sys/terminal.h"

namespace helios::importer {
namespace {

using pgclient::FindOption;
using pgclient::Options;

// Every libpq from version 13 on knows these. Files are left out: they lie on this machine.
constexpr std::string_view kServerKeywords[] = {
    "host", "hostaddr", "port", "user", "password", "dbname", "sslmode", "channel_binding"};
constexpr std::string_view kProgramKeywords[] = {
    "host",    "hostaddr", "port",   "user",        "dbname",          "sslmode",
    "sslcert", "sslkey",   "sslcrl", "sslrootcert", "channel_binding", "connect_timeout"};

template <typename Keywords>
Options Chosen(const Options& options, const Keywords& keywords) {
  Options chosen;
  for (const std::string_view keyword : keywords) {
    const std::string_view value = FindOption(options, keyword);
    if (!value.empty()) chosen.emplace_back(keyword, value);
  }
  // Of several hosts only the one that writes will do. Older versions do not know this value.
  if (FindOption(options, "target_session_attrs") == "primary") {
    chosen.emplace_back("target_session_attrs", "primary");
  }
  return chosen;
}

bool IsConninfo(std::string_view text) {
  return text.find('=') != std::string_view::npos || text.starts_with("postgresql://") ||
         text.starts_with("postgres://");
}

Result<Options> ParseAddress(const std::string& text) {
  HELIOS_TRY(Options options, pgclient::ParseConninfo(text));
  if (!FindOption(options, "sslpassword").empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("sslpassword is not supported")
        .Hint("pg_dump could get it only by its arguments, which others can read.");
  }
  return options;
}

// Leaves the password that was typed in `options`.
Result<Site> OpenAsking(const std::string& role, Options* options, const Order& order) {
  Result<Site> site = Site::Open(role, *options);
  if (site.ok() || order.never_asks_password ||
      site.status().info().message.find("no password supplied") == std::string::npos) {
    return site;
  }
  const auto password = sys::Terminal::AskSecret(fmt::format("Password for the {}: ", role));
  if (!password.has_value()) return site;
  options->emplace_back("password", *password);
  return Site::Open(role, *options);
}

Result<Options> TargetOptions(const Order& order, std::string_view database) {
  Options options;
  const auto add = [&options](const char* keyword, const std::string& given, const char* variable,
                              std::string_view fallback) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && *value != '\0') fallback = value;
    options.emplace_back(keyword, given.empty() ? fallback : given);
  };
  add("host", order.host, "PGHOST", "localhost");
  add("port", order.port, "PGPORT", "5432");
  add("user", order.user, "PGUSER", "helios");
  options.emplace_back("dbname", database);
  if (IsConninfo(order.database)) {
    HELIOS_TRY(const Options given, ParseAddress(order.database));
    options.insert(options.end(), given.begin(), given.end());
  } else if (!order.database.empty()) {
    options.emplace_back("dbname", order.database);
  }
  return options;
}

}  // namespace

Result<Site> OpenSource(const Order& order) {
  if (!IsConninfo(order.source)) {
    return Error(ErrorCode::kSyntaxError)
        .Message("the source is no address of PostgreSQL")
        .Hint("Write it as postgresql://USER@HOST:PORT/DATABASE.");
  }
  HELIOS_TRY(Options options, ParseAddress(order.source));
  return OpenAsking("source", &options, order);
}

Result<TargetServer> OpenTarget(const Order& order, const Site& source) {
  HELIOS_TRY(Options options, TargetOptions(order, source.database()));
  const std::string database(FindOption(options, "dbname"));
  Result<Site> direct = OpenAsking("target", &options, order);
  if (direct.ok()) return TargetServer{std::move(direct).value(), database, true};
  // libpq does not tell the SQLSTATE of a refused login.
  if (direct.status().info().message.find("does not exist") == std::string::npos) {
    return direct.status();
  }
  options.emplace_back("dbname", "postgres");
  Result<Site> server = Site::Open("target", options);
  if (!server.ok()) return direct.status();
  return TargetServer{std::move(server).value(), database, false};
}

Result<std::string> ConninfoForServer(const Options& options, const std::string& changes) {
  HELIOS_TRY(const Options changed, pgclient::ParseConninfo(changes));
  Options chosen = Chosen(options, kServerKeywords);
  std::erase_if(chosen, [&changed](const auto& option) {
    return !FindOption(changed, option.first == "hostaddr" ? "host" : option.first).empty();
  });
  chosen.insert(chosen.end(), changed.begin(), changed.end());
  return pgclient::FormatConninfo(chosen);
}

std::string ConninfoForProgram(const Options& options) {
  return pgclient::FormatConninfo(Chosen(options, kProgramKeywords));
}

}  // namespace helios::importer
