#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios {

// What the files of the embedding types share. Errors are in pgvector's words.

std::string_view EmbeddingTypeName(Oid type);
// 22000 for NaN and infinity.
Status CheckEmbeddingElement(Oid type, float element);
// 22000 for less than one, 54000 for too many.
Status CheckEmbeddingDimensions(Oid type, int64_t dimension_count);

}  // namespace helios
