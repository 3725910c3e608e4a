// The two messages with which a client begins: PRELOGIN and LOGIN7.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::protocol::tds {

enum class EncryptionWish : uint8_t {
  kLoginOnly = 0,
  kAll = 1,
  kNone = 2,
  kRequired = 3,
};

struct Prelogin {
  EncryptionWish encryption = EncryptionWish::kNone;
  bool wants_mars = false;
  bool knows_federation = false;
};
// 08P01.
Result<Prelogin> DecodePrelogin(std::string_view message);
// It leads a client that wants MARS to go on without.
void AppendPreloginAnswer(const Prelogin& asked, EncryptionWish encryption, std::string* out);

// The server's answer to a client's wish, and what both then do.
struct EncryptionChoice {
  EncryptionWish answer = EncryptionWish::kNone;
  bool encrypts_login = false;
  bool encrypts_all = false;
};
EncryptionChoice ChooseEncryption(EncryptionWish wish, bool has_tls, bool requires_tls);

inline constexpr uint32_t kVersion73 = 0x730a0003, kVersion74 = 0x74000004, kVersion80 = 0x08000000;

struct Login {
  uint32_t version = 0;
  uint32_t packet_bytes = 0;  // 0: the server's choice.
  std::string user;
  std::string password;
  std::string application;
  std::string language;
  std::string database;
  // What the client asks for and the server lacks, in words. Empty: nothing.
  std::string_view unsupported;
};
// 08P01, 22021.
Result<Login> DecodeLogin(std::string_view message);

}  // namespace helios::protocol::tds
