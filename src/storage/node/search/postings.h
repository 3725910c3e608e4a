// An inverted index of texts, for BM25.
#pragma once

#include <cstdint>
#include <memory>

#include "storage/node/search/content.h"

namespace helios::storage::search {

// A text that has a term.
struct Posting {
  uint16_t offset = 0;  // From the first ordinal of its block.
  uint8_t frequency = 0;
  uint8_t norm = 0;
};

struct PostingBlock {
  uint32_t first = 0;  // Ordinals.
  uint32_t last = 0;
  uint32_t end = 0;  // The number of postings up to the end of this block.
  // The least saturation divided by frequency, which gives the highest score.
  float damping_min = 0;
};
static_assert(sizeof(Posting) == 4 && sizeof(PostingBlock) == 16,
              "at rest: docs/formats/search-segments.md");

// The lengths of so many texts are one block of the file.
inline constexpr uint32_t kLengthsInBlock = 4096;

std::unique_ptr<ContentWriter> MakePostingsWriter(const hidb::VectorIndexOptions& options,
                                                  BlockWriter& file);
std::unique_ptr<Content> MakePostings(const hidb::VectorIndexOptions& options,
                                      const BlockFile& file, uint32_t size);

}  // namespace helios::storage::search
