// Vectors without codes: sparse ones, bits, and those under L1. A search compares all of them.
#pragma once

#include <cstdint>
#include <memory>

#include "storage/node/search/content.h"

namespace helios::storage::search {

std::unique_ptr<ContentWriter> MakePlainVectorsWriter(const hidb::VectorIndexOptions& options,
                                                      BlockWriter& file);
std::unique_ptr<Content> MakePlainVectors(const hidb::VectorIndexOptions& options,
                                          const BlockFile& file, uint32_t size);

}  // namespace helios::storage::search
