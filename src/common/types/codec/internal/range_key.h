#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/codec/key_codec.h"
#include "common/types/type.h"

namespace helios {

// Ranges and multiranges as bytes whose memcmp order is that of CompareRanges
// (docs/formats/keys.md). `type`: of ranges or of multiranges.
Status AppendRangeKey(Oid type, std::string_view ranges, std::string* key);

// Reads what AppendRangeKey wrote from the front of `*key` and removes it there; false on malformed
// bytes. Bounds come back as keys keep them: numerics without their scale. `depth`: how many values
// the ranges lie in, counting themselves.
bool ReadRangeKey(Oid type, int depth, std::string_view* key, std::string* ranges);

// DecodeKey for a value that lies in others: their number has a bound.
Status DecodeInnerKey(const KeyColumn& column, int depth, std::string_view* key, Vector* out,
                      size_t row);

}  // namespace helios
