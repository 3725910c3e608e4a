#include "storage_api/row_slots.h"

#include <cstdint>
#include <string>

#include "common/base/codec.h"
#include "common/base/crc32c.h"

namespace helios::hidb {
namespace {

// The fast path for one integer without NULLs: its key is known without the codec.
template <typename Integer>
void FindSlotsOfIntegers(const Vector& key, size_t row_count, Slot* slots) {
  char encoded[9] = {1};
  for (size_t row = 0; row < row_count; ++row) {
    const auto value = static_cast<uint64_t>(int64_t{key.At<Integer>(row)});
    StoreBigEndian(encoded + 1, value ^ uint64_t{1} << 63);
    slots[row] = static_cast<Slot>(Crc32c({encoded, sizeof(encoded)}, 0));
  }
}

}  // namespace

Status FindSlots(std::span<const KeyColumn> columns, const Chunk& keys, Slot* slots) {
  const bool is_one_integer = columns.size() == 1 && IsIntegerType(columns[0].type.oid) &&
                              keys.column(0).validity().AllValid();
  if (is_one_integer && columns[0].physical == PhysicalType::kInt32) {
    FindSlotsOfIntegers<int32_t>(keys.column(0), keys.row_count(), slots);
    return Status::Ok();
  }
  if (is_one_integer && columns[0].physical == PhysicalType::kInt64) {
    FindSlotsOfIntegers<int64_t>(keys.column(0), keys.row_count(), slots);
    return Status::Ok();
  }
  std::string encoded;
  for (size_t row = 0; row < keys.row_count(); ++row) {
    encoded.clear();
    for (size_t i = 0; i < columns.size(); ++i) {
      HELIOS_TRY(AppendKey(columns[i], keys.column(i), row, &encoded));
    }
    slots[row] = SlotOfKey(columns, encoded);
  }
  return Status::Ok();
}

}  // namespace helios::hidb
