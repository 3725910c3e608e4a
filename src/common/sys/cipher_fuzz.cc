// Any bytes as a key file, as something sealed and as the header of a file: a value or an error.
#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "common/sys/cipher_file.h"
#include "common/sys/master_keys.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using helios::sys::CipherHeader;
  using helios::sys::MasterKeys;
  static const auto kKeys = MasterKeys::Parse(std::string(64, '7'), "the fuzzer").value();
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(MasterKeys::Parse(bytes, "the input").ok());
  HELIOS_CHECK(!kKeys->Open(bytes, "other").ok());
  HELIOS_CHECK(kKeys->Open(kKeys->Seal(bytes, "name"), "name").value() == bytes);
  const auto header = CipherHeader::Decode(bytes.substr(0, CipherHeader::kUsedBytes), "file");
  if (header.ok() && header->has_value()) HELIOS_CHECK(!(*header)->KeyIn(nullptr, "file").ok());
  return 0;
}
