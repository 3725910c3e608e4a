// Any bytes as the answer to a scan: they are refused, or every value can be read.

#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "storage_api/internal/chunk_codec.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  auto table = std::make_shared<hidb::TableLayout>();
  for (const Oid type : {type_oid::kInt4, type_oid::kText, type_oid::kNumeric, type_oid::kBool,
                         type_oid::kTextArray}) {
    const auto id = static_cast<uint16_t>(table->columns.size() + 1);
    table->columns.push_back({id, {type}, PhysicalTypeOf(type), std::nullopt});
  }
  hidb::ScanRequest request;
  request.table = std::move(table);
  request.columns = {0, 1, 2, 3, 4};
  request.takes_scaled = true;
  hidb::messages::FilteredResultSet message;
  if (!message.ParseFromArray(data, static_cast<int>(size))) return 0;
  Chunk rows;
  const Status status = hidb::ChunkDecoder(request).Decode(message, &rows);
  HELIOS_CHECK(status.ok() || status.Is(ErrorCode::kDataCorrupted));
  if (status.ok()) static_cast<void>(rows.ApproximateBytes());
  return 0;
}
