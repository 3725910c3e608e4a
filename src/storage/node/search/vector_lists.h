// An inverted file of RaBitQ codes (Gao, Long 2024), with the full vectors for re-ranking.
#pragma once

#include <cstdint>
#include <memory>

#include "storage/node/search/content.h"

namespace helios::storage::search {

// Recall is measured among all vectors, and among a tenth, a hundredth and so on of them: under a
// filter the nearest lie in more lists.
inline constexpr size_t kCurveCount = 5;
inline constexpr uint32_t kCurveThinning = 10;

// The full vectors are the first blocks of the file.
inline Extent ExtentOfVector(const ann::VectorShape& shape, uint32_t ordinal) {
  const size_t bytes = ann::DenseBytes(shape);
  return {ordinal * (bytes + Extent::kChecksumBytes), bytes};
}

std::unique_ptr<ContentWriter> MakeVectorListsWriter(const hidb::VectorIndexOptions& options,
                                                     BlockWriter& file);
std::unique_ptr<Content> MakeVectorLists(const hidb::VectorIndexOptions& options,
                                         const BlockFile& file, uint32_t size);

}  // namespace helios::storage::search
