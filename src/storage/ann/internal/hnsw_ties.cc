// Ties hold level 0 together. Links are chosen to be few: of two vectors near each other a node
// keeps the nearer one. By the inner product a long vector is nearer to all others than these are
// to each other, so that all would keep a link to it and to nothing else, and most would have none
// that leads to them. So a new node is tied to one that is there: both lead to each other, and no
// choice of links takes that away. All ties together are a tree, over which every node is reached
// from every other, and a node that goes leaves those that it was tied to tied to each other.
//
// A node has few ties, so that the others of its links can be chosen. Where the nearest have enough
// the way goes on over their ties, to a node that has not: in a tree that branches it is not far.

#include <algorithm>

#include "common/base/hash.h"
#include "storage/ann/internal/hnsw_impl.h"

namespace helios::ann {

using internal::kNoOrdinal;

namespace {

// With two at most there would be no branches.
constexpr size_t kTieCountMin = 3;

}  // namespace

std::vector<uint32_t> HnswIndex::Impl::TiesOf(uint32_t ordinal) const {
  std::lock_guard lock(graph_.LockOf(ordinal));
  std::vector<uint32_t> ties(graph_.link_count_max(0));
  graph_.Links(ordinal, 0, ties.data());
  ties.resize(graph_.TieCount(ordinal));
  return ties;
}

bool HnswIndex::Impl::CanTie(uint32_t ordinal) const {
  return graph_.TieCount(ordinal) < std::max<size_t>(kTieCountMin, options_.m / 2);
}

bool HnswIndex::Impl::TieTo(uint32_t other, uint32_t ordinal, SearchScratch* scratch) {
  {
    std::lock_guard lock(graph_.LockOf(other));
    if (!CanTie(other)) return false;
    AddLink(other, ordinal, 0, /*is_tie=*/true, scratch);
  }
  // Beside this it may have got as many ties as it can have: its list has room for one more.
  std::lock_guard lock(graph_.LockOf(ordinal));
  AddLink(ordinal, other, 0, /*is_tie=*/true, scratch);
  return true;
}

bool HnswIndex::Impl::Tie(uint32_t ordinal, std::span<const uint32_t> near, Among among,
                          SearchScratch* scratch) {
  const auto is_tied_to = [&](uint32_t other) {
    return (among == Among::kAll || !dead_.Test(other)) && TieTo(other, ordinal, scratch);
  };
  if (std::ranges::any_of(near, is_tied_to)) return true;
  scratch->visited.Reset(ordinal_count());
  scratch->visited.Add(ordinal);
  std::vector<uint32_t> open(near.rbegin(), near.rend());
  while (!open.empty()) {
    const uint32_t other = open.back();
    open.pop_back();
    if (!scratch->visited.Add(other)) continue;
    if (is_tied_to(other)) return true;
    const std::vector<uint32_t> ties = TiesOf(other);
    if (ties.empty()) continue;
    open.insert(open.end(), ties.begin(), ties.end());
    // Any of them: always the same one would make long chains.
    std::swap(open.back(), open[open.size() - 1 - HashCombine(ordinal, other) % ties.size()]);
  }
  return false;
}

void HnswIndex::Impl::RemoveLink(uint32_t from, uint32_t to) {
  std::lock_guard lock(graph_.LockOf(from));
  std::vector<uint32_t> links(graph_.link_count_max(0));
  links.resize(graph_.Links(from, 0, links.data()));
  const std::span<const uint32_t> ties = std::span(links).first(graph_.TieCount(from));
  const size_t tie_count = ties.size() - static_cast<size_t>(std::ranges::count(ties, to));
  std::erase(links, to);
  graph_.SetLinks(from, 0, links, tie_count);
}

void HnswIndex::Impl::Untie(uint32_t ordinal, SearchScratch* scratch) {
  std::vector<uint32_t> tied = TiesOf(ordinal);
  for (const uint32_t other : tied) {
    RemoveLink(other, ordinal);
    RemoveLink(ordinal, other);
  }
  // Each to the nearest of those before it, and to one that lives if any does.
  const auto is_alive = [&](uint32_t other) { return !dead_.Test(other); };
  std::partition(tied.begin(), tied.end(), is_alive);
  std::vector<uint32_t> near;
  for (size_t at = 1; at < tied.size(); ++at) {
    near.clear();
    for (const Candidate& candidate : SortFrom(tied[at], std::span(tied).first(at), scratch)) {
      near.push_back(candidate.ordinal);
    }
    std::stable_partition(near.begin(), near.end(), is_alive);
    Tie(tied[at], near, Among::kAll, scratch);
  }
}

void HnswIndex::Impl::TieIslands() {
  const uint32_t entry = graph_.entry();
  if (entry == kNoOrdinal) return;
  const internal::ScratchPool::Lease scratch = scratches_.Take();
  std::vector<bool> is_reached(ordinal_count());
  const auto reach = [&](uint32_t from) {
    std::vector<uint32_t> open{from};
    while (!open.empty()) {
      const uint32_t ordinal = open.back();
      open.pop_back();
      // What has come since is tied to what was there.
      if (ordinal >= is_reached.size() || is_reached[ordinal]) continue;
      is_reached[ordinal] = true;
      const std::vector<uint32_t> ties = TiesOf(ordinal);
      open.insert(open.end(), ties.begin(), ties.end());
    }
  };
  reach(entry);
  for (uint32_t ordinal = 0; ordinal < is_reached.size(); ++ordinal) {
    if (is_reached[ordinal] || !linked_.Test(ordinal) || dead_.Test(ordinal)) continue;
    // On an island of its size another can; if that one is dead, the next round sees to it.
    if (CanTie(ordinal) && Tie(ordinal, std::span(&entry, 1), Among::kAll, &*scratch)) {
      reach(ordinal);
    } else {
      has_islands_ = true;
    }
  }
}

}  // namespace helios::ann
