#pragma once

#include <cstdint>
#include <span>

#include "common/base/status.h"
#include "common/types/charset.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "protocol/pg/channel.h"
#include "protocol/pg/messages.h"

namespace helios::protocol::pg {

// Writes the rows as DataRow messages straight from their vectors into the channel's buffer, and
// sends that whenever it is full. Format codes: none is text for all, one holds for all, else one a
// column. Texts are in `charset` (null: UTF-8); 22P05 when it has not the letters. An error leaves
// no half of a message behind.
Status SendDataRows(const Chunk& rows, std::span<const int16_t> formats, const TextFormat& format,
                    const Charset* charset, Channel& channel);

// Appends one value as such a message has it: its length, or -1 for NULL, and its bytes. After an
// error `out` may have a part of it.
Status AppendValue(const Vector& values, size_t row, Format format, const TextFormat& text_format,
                   const Charset* charset, std::string* out);

}  // namespace helios::protocol::pg
