// What the console asks of a request before it looks at a login. Thread safety: any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "protocol/http/router.h"

namespace helios::protocol::console {

// Whether "host" or "host:port" is loopback by its spelling. No name is looked up, since the owner
// of a name decides where it points.
bool SpellsLoopback(std::string_view authority);

// 42501 unless all of this holds:
// - The request is encrypted, or comes from this machine.
// - No other site's page has sent it. A POST names the console's own origin.
// - If the server trusts its clients, the request names a loopback host. Otherwise a foreign page
//   could point its own name at this machine, and would log in as the superuser.
Status CheckWay(const http::Request& request, bool server_trusts);

// Browsers share cookies among the ports of a host, so the name has the server's port.
std::string CookieName(const http::Request& request);
// The value of that cookie; empty when absent.
std::string_view CookieOf(const http::Request& request);

// The fields of a request: a POST's body, encoded as a form, or else the query.
class Fields {
 public:
  explicit Fields(const http::Request& request);

  // None: it is absent, or badly encoded. 22021 when it is no UTF-8.
  Result<std::optional<std::string>> Find(std::string_view name) const;
  // The same, and 22023 when it is absent.
  Result<std::string> Text(std::string_view name) const;
  // The same, and 22023 unless it is a whole number from 0 to `max`.
  Result<int64_t> Number(std::string_view name, int64_t max) const;

 private:
  http::Request form_;
};

}  // namespace helios::protocol::console
