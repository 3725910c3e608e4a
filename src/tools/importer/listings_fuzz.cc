// Any bytes as what PostgreSQL's programs print: values, and never more than there were bytes.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "tools/importer/internal/listings.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace importer = helios::importer;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  HELIOS_CHECK(importer::ReadDumpEntries(text).size() <= size);
  HELIOS_CHECK(importer::ReadRefusals(text).size() <= size);
  HELIOS_CHECK(importer::ReadNameList(text).size() <= size + 1);
  importer::ReadMajorVersion(text);
  importer::HashSchemaScript(text);
  return 0;
}
