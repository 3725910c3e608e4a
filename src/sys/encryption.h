#pragma once

#include <string_view>

namespace helios::sys {

// What the two sides of a connection have agreed on. The texts are constants of the program.
struct Encryption {
  std::string_view version;  // "TLSv1.3"; empty: the connection is not encrypted.
  std::string_view cipher;   // "TLS_AES_256_GCM_SHA384"
  int key_bits = 0;
};

}  // namespace helios::sys
