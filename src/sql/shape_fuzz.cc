// Any bytes have a shape, whose text is bounded and whose id does not depend on the options.

#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "sql/shape.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const auto has = [flags = data[0]](int bit) { return (flags >> bit & 1) != 0; };
  const helios::sql::Quoting quoting{has(0), has(1), has(2), has(3),
                                     has(4), has(5), has(6), has(7)};
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const helios::sql::Shape cut = ShapeOf(text, quoting, {.text_bytes_max = 16});
  HELIOS_CHECK(cut.text.size() <= 16 * 12 + 4);
  HELIOS_CHECK(cut.id == ShapeOf(text, quoting, {.keeps_comments = true}).id);
  return 0;
}
