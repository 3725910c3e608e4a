#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::files {

// How dates are written, in the manner of strptime: "%d/%m/%Y". It knows %d, %m, %Y, %y (1970 to
// 2069) and %b (the first three letters of the month's English name).
//
// Thread safety: as a value type.
class DateFormat {
 public:
  // 22023 unless it names a day, a month and a year.
  static Result<DateFormat> Make(std::string format);

  // Days since 2000-01-01; nothing when the text is no such date.
  std::optional<int32_t> Parse(std::string_view text) const;

 private:
  explicit DateFormat(std::string format) : format_(std::move(format)) {}

  std::string format_;
};

}  // namespace helios::files
