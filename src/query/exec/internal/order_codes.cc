#include "query/exec/internal/order_codes.h"

#include <algorithm>

#include "common/types/datetime/datetime.h"
#include "common/types/numeric/wide.h"
#include "common/types/order_code.h"

namespace helios::exec {

bool FindOrderCodes(const Vector& values, size_t row_count, uint64_t* codes) {
  const auto fill = [&](auto coder) {
    const size_t width = PhysicalWidth(values.physical());
    const char* const data = values.RawData();
    const bool is_plain = values.kind() == VectorKind::kFlat && values.validity().AllValid();
    for (size_t row = 0; row < row_count; ++row) {
      codes[row] = is_plain             ? coder(data + row * width)
                   : values.IsNull(row) ? 0
                                        : coder(data + values.Position(row) * width);
    }
  };
  if (IsScaled(values)) {
    fill([scale = ScaleOf(values)](const void* place) {
      return RoughOrderCodeOf({*static_cast<const int64_t*>(place), scale});
    });
  } else if (values.type().oid == type_oid::kNumeric) {
    fill([](const void* place) { return RoughOrderCodeOf(*static_cast<const StringRef*>(place)); });
  } else if (values.type().oid == type_oid::kDate) {
    fill([](const void* place) {
      const __int128 micros = __int128{*static_cast<const int32_t*>(place)} * kMicrosPerDay;
      return OrderCodeOf(static_cast<int64_t>(std::clamp<__int128>(micros, INT64_MIN, INT64_MAX)));
    });
  } else {
    return WithOrderCoder(values.type().oid, values.physical(), fill);
  }
  return true;
}

}  // namespace helios::exec
