// SET TEXTSIZE.
#pragma once

#include <cstddef>
#include <span>

#include "common/types/vector.h"
#include "dialect/tsql/conversation.h"

namespace helios::tsql {

// Cuts the texts and binaries whose types have no length. A character of a Unicode type counts as
// two bytes, any other as one.
Chunk CutLongValues(Chunk rows, std::span<const Column> columns, size_t bytes_max);

}  // namespace helios::tsql
