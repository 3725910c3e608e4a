#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/encryption.h"
#include "query/session/policy.h"

namespace helios::sql {
class Dialect;
}

namespace helios::compute {

// Who opens a session, and how.
struct SessionOptions {
  std::string user;
  std::string database;
  // Reads what the client sends, and outlives the session. Null: PostgreSQL's.
  const sql::Dialect* dialect = nullptr;
  // Both ends of the connection, hosts in numbers; empty: no TCP connection.
  std::string client_host, server_host;
  uint16_t client_port = 0, server_port = 0;
  sys::Encryption encryption;
  // How the client has proved itself: "trust", "password", "token", "key pair", "certificate",
  // "ldap" or "oidc". Empty: a session of the server's own.
  std::string authentication;
  // Start-up settings: application_name, client_encoding, DateStyle, TimeZone, options ("-c a=b").
  std::vector<std::pair<std::string, std::string>> settings;
  bool is_replication =
      false;  // The client asks for changes, which takes the attribute REPLICATION.
  SessionPolicy policy;
  // From Engine::NewProcessId, for a client that has heard it already. 0: it gets one now.
  int32_t process_id = 0;
  // The role that `user` named when the client proved itself; a later role of that name is refused.
  // None: the client has just done so.
  Oid role = kInvalidOid;
  int32_t replaced_process_id =
      0;  // A session that ends once this one is open: it counts for no limit.
};

}  // namespace helios::compute
