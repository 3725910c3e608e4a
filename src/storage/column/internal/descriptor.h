#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/column/segment.h"

namespace helios::column {

// The descriptor of a segment as bytes: docs/formats/segment.md.
std::string EncodeDescriptor(const SegmentContents& contents);
// XX001 when the bytes are damaged, 0A000 when they have a newer format.
Result<SegmentContents> DecodeDescriptor(std::string_view bytes);

// What a segment compares its pages with.
uint32_t PageChecksum(std::string_view page);

}  // namespace helios::column
