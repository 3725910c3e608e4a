#include "tools/console/internal/guard.h"

#include <algorithm>

#include "common/types/io.h"
#include "common/types/text.h"

namespace helios::protocol::console {
namespace {

bool IsLoopbackAddress(std::string_view host) {
  if (host.starts_with("::ffff:")) host.remove_prefix(7);
  return host == "::1" || (host.starts_with("127.") &&
                           host.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace

bool SpellsLoopback(std::string_view authority) {
  if (authority == "[::1]" || authority.starts_with("[::1]:")) return true;
  const std::string_view host = authority.substr(0, authority.find(':'));
  return host == "localhost" || IsLoopbackAddress(host);
}

Status CheckWay(const http::Request& request, bool server_trusts) {
  if (request.encryption.version.empty() && !IsLoopbackAddress(request.client.host)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("the console needs https beyond the server's own machine")
        .Hint("Open the same address with https.");
  }
  if (server_trusts && !SpellsLoopback(request.Header("host"))) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("a server that asks for no passwords shows its console at localhost alone");
  }
  const std::string_view origin = request.Header("origin");
  const std::string_view site = request.Header("sec-fetch-site");
  const bool is_own = origin.empty() ? request.method != "POST" : origin == request.Origin();
  if (!is_own || (!site.empty() && site != "same-origin" && site != "none")) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("the request does not come from the console's own pages")
        .Hint("A proxy must pass on the header Host, and set X-Forwarded-Proto.");
  }
  return Status::Ok();
}

std::string CookieName(const http::Request& request) {
  return fmt::format("heliosdb_console_{}", request.server.port);
}

std::string_view CookieOf(const http::Request& request) {
  const std::string wanted = CookieName(request) + "=";
  // HTTP/2 sends a header for each cookie.
  for (const auto& [name, value] : request.headers) {
    if (name != "cookie") continue;
    for (std::string_view rest = value; !rest.empty();) {
      std::string_view cookie = rest.substr(0, rest.find(';'));
      rest.remove_prefix(std::min(rest.size(), cookie.size() + 1));
      while (cookie.starts_with(' ')) cookie.remove_prefix(1);
      if (cookie.starts_with(wanted)) return cookie.substr(wanted.size());
    }
  }
  return {};
}

Fields::Fields(const http::Request& request) {
  form_.query = request.method == "POST" ? request.body : request.query;
}

Result<std::optional<std::string>> Fields::Find(std::string_view name) const {
  std::optional<std::string> value = form_.Parameter(name);
  if (value.has_value()) HELIOS_TRY(ValidateUtf8(*value));
  return value;
}

Result<std::string> Fields::Text(std::string_view name) const {
  HELIOS_TRY(std::optional<std::string> value, Find(name));
  if (value.has_value()) return std::move(*value);
  return Error(ErrorCode::kInvalidParameterValue).Message("the field \"{}\" is missing", name);
}

Result<int64_t> Fields::Number(std::string_view name, int64_t max) const {
  HELIOS_TRY(const std::string text, Text(name));
  const Result<int64_t> number = ParseInt64(text);
  if (number.ok() && *number >= 0 && *number <= max) return *number;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("the field \"{}\" must be a number from 0 to {}", name, max);
}

}  // namespace helios::protocol::console
