// A file of any bytes gives rows or an error. The first byte chooses the format.
#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"
#include "query/files/table.h"

namespace helios::files {
namespace {

Status ReadAll(const std::string& path, Format format) {
  Request request;
  request.format = format;
  request.paths.push_back({path});
  HELIOS_TRY(const std::shared_ptr<const Table> table, OpenTable(request));
  ScanOptions options;
  for (uint32_t column = 0; column < table->columns().size(); ++column) {
    options.columns.push_back(column);
  }
  HELIOS_TRY(const std::unique_ptr<Scan> scan, table->Open(options));
  while (true) {
    HELIOS_TRY(const std::unique_ptr<Rows> rows, scan->NextPart());
    if (rows == nullptr) return Status::Ok();
    Chunk chunk;
    do {
      HELIOS_TRY(rows->Next(&chunk));
      HELIOS_CHECK(chunk.row_count() == 0 || chunk.column_count() == options.columns.size());
    } while (chunk.row_count() > 0);
  }
}

}  // namespace
}  // namespace helios::files

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a program of its own.
  static const sys::TemporaryDirectory directory;
  if (size == 0) return 0;
  const std::string path = directory.path() + "/input";
  const auto file = sys::File::Create(path);
  HELIOS_CHECK(file.ok());
  HELIOS_CHECK((*file)->Append({reinterpret_cast<const char*>(data) + 1, size - 1}).ok());
  const auto format = static_cast<files::Format>(data[0] % 3);
  (void)files::ReadAll(path, format).ok();
  return 0;
}
