#pragma once

#include <cstdint>
#include <span>

#include "storage/node/search/postings.h"

namespace helios::storage::search {

// The postings of a term. Each block has some, and lies behind the one before it.
struct PostingList {
  Block bytes;  // Keeps the spans valid.
  std::span<const PostingBlock> blocks;
  std::span<const Posting> postings;
  double weight = 0;

  std::span<const Posting> PostingsOf(size_t block) const {
    const uint32_t begin = block == 0 ? 0 : blocks[block - 1].end;
    return postings.subspan(begin, blocks[block].end - begin);
  }
};

// Adds the texts with the highest scores to the search. `stored`: the saturation by which the
// bounds of the blocks were computed.
Status FindTopScores(std::span<const PostingList> lists, textsearch::Saturation stored,
                     uint32_t size, const OrdinalSet& excluded, Search* search);

}  // namespace helios::storage::search
