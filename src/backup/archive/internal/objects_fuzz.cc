// Any bytes as an object of an archive, or as an answer of its store: they are refused, or read.

#include <cstddef>
#include <cstdint>

#include "backup/archive/internal/object_store.h"
#include "backup/archive/internal/objects.h"
#include "common/base/check.h"
#include "common/s3/signature.h"
#include "common/s3/xml.h"
#include "storage/node/archiving/archive_state.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace archive = helios::archive;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(archive::DecodeIdentity(bytes).ok());
  static_cast<void>(archive::Unwrap(1, "END", bytes).ok());
  static_cast<void>(archive::DecodeLog(bytes).ok());
  static_cast<void>(helios::storage::DecodeStamp(bytes).ok());
  archive::NumberOf(bytes);
  helios::s3::XmlTexts(bytes, "Key");
  helios::s3::ParseCredentials(bytes, "default");
  if (const auto manifest = archive::DecodeManifest(bytes); manifest.ok()) {
    HELIOS_CHECK(bytes.starts_with(archive::EncodeManifest(*manifest)));
  }
  const std::string wrapped = archive::Wrap(1, "END", bytes);
  HELIOS_CHECK(*archive::Unwrap(1, "END", wrapped) == bytes);
  return 0;
}
