// Any bytes as a posting list: they are refused, or every row can be read.

#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "storage_api/posting_list.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  hidb::PostingReader reader;
  if (!reader.Open(bytes)) return 0;
  size_t row_bytes = 0;
  while (reader.Next()) row_bytes += reader.row_key().size();
  HELIOS_CHECK(!reader.Next());
  static_cast<void>(row_bytes);
  static_cast<void>(hidb::WordOfPostings(bytes, bytes));
  return 0;
}
