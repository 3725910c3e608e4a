// Any bytes as a commit of the change log, or as one of its parts: they are read or refused.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/codec.h"
#include "query/session/changes/entry_reader.h"
#include "storage_api/change_log.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(helios::hidb::DecodeLoggedCommit(bytes).ok());
  static_cast<void>(helios::hidb::DecodeChangeRecord(bytes).ok());
  helios::compute::EntryReader entries;
  helios::compute::Change change;
  helios::ByteReader part(bytes);
  while (entries.Read(&part, &change).ok()) continue;
  return 0;
}
