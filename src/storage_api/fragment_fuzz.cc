// Any bytes as a request to storage: it is refused, or its filter can be evaluated.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage_api/fragment.h"
#include "storage_api/scan_columns.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  MemoryTracker memory("fuzzer", size_t{64} << 20);
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto fragment = hidb::DecodeFragment(bytes, &memory, /*canceled=*/nullptr);
  if (!fragment.ok()) return 0;
  const hidb::ScanRequest& request = (*fragment)->request();
  if (request.filter == nullptr) return 0;
  Chunk rows;
  for (const hidb::TypeForm& column : hidb::ColumnsOf(request)) {
    rows.AddColumn(Vector::ConstantNull(column.type, column.physical));
  }
  rows.SetRowCount(3);
  Selection selection;
  static_cast<void>(
      expr::Evaluator(*request.filter, *request.context).Select(rows, &selection).ok());
  return 0;
}
