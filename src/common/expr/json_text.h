#pragma once

#include <string>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"

namespace helios::expr {

// Appends a value as to_json writes it. Errors as of FormatText. Thread safety: any thread.
Status AppendJson(const Vector& vector, size_t row, const TextFormat& format, std::string* out);

}  // namespace helios::expr
