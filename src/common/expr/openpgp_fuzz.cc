// Any bytes as a message or key of OpenPGP: its contents or an error. As contents they come back
// whole.

#include <cstddef>
#include <cstdint>

#include "common/expr/internal/openpgp.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace openpgp = helios::expr::openpgp;
  const std::string input(reinterpret_cast<const char*>(data), size);
  (void)openpgp::Decrypt(input, "key");
  (void)openpgp::KeyIdOf(input);
  (void)openpgp::EncryptToKey({}, input, {});
  (void)openpgp::DecryptWithKey(input, input, "key");
  const openpgp::Options options = {.compression = static_cast<uint8_t>(size % 3), .s2k_mode = 1};
  HELIOS_CHECK(openpgp::Decrypt(*openpgp::Encrypt({'b', input}, "key", options), "key")->data ==
               input);
  return 0;
}
