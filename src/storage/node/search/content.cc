#include "storage/node/search/content.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "storage/ann/list_quantizer.h"
#include "storage/node/search/plain_vectors.h"
#include "storage/node/search/postings.h"
#include "storage/node/search/vector_lists.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage::search {

void Search::Add(float rank, uint32_t ordinal, std::string_view value) {
  if (!(rank < bound())) return;
  if (hits.size() == count) {
    std::ranges::pop_heap(hits, {}, &Hit::rank);
    hits.pop_back();
  }
  hits.push_back({rank, part, ordinal, std::string(value)});
  std::ranges::push_heap(hits, {}, &Hit::rank);
}

Status Search::CheckCanceled() const {
  return canceled != nullptr && canceled->load(std::memory_order_relaxed) ? Canceled()
                                                                          : Status::Ok();
}

const ContentKind& KindOf(const hidb::VectorIndexOptions& options) {
  static constexpr ContentKind kPostings{MakePostingsWriter, MakePostings};
  static constexpr ContentKind kLists{MakeVectorListsWriter, MakeVectorLists};
  static constexpr ContentKind kPlain{MakePlainVectorsWriter, MakePlainVectors};
  if (options.is_text()) return kPostings;
  return ann::ListQuantizer::CanEncode(ShapeOf(options), options.metric) ? kLists : kPlain;
}

}  // namespace helios::storage::search
