#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace helios::sys {

// The certificate of a client, which has proved that it has the key.
struct ClientCertificate {
  std::string problem;      // Why it is not trusted; all below is then empty. Empty: it is trusted.
  std::string common_name;  // Empty also when there are several.
  std::string subject;      // RFC 2253, as is the issuer.
  std::string issuer;
};

// What the two sides of a connection have agreed on. The texts are constants of the program.
struct Encryption {
  std::string_view version;  // "TLSv1.3"; empty: the connection is not encrypted.
  std::string_view cipher;   // "TLS_AES_256_GCM_SHA384"
  int key_bits = 0;
  // Shared with the stream. Null: the client has shown none.
  std::shared_ptr<const ClientCertificate> client;
};

}  // namespace helios::sys
