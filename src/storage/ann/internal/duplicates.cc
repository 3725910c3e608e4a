#include "storage/ann/internal/duplicates.h"

#include "storage/ann/internal/ordinal_bits.h"

namespace helios::ann::internal {

uint32_t Duplicates::NodeOf(uint32_t ordinal) const {
  if (count_.load(std::memory_order_relaxed) == 0) return ordinal;
  std::shared_lock lock(mutex_);
  const auto node = node_of_.find(ordinal);
  return node == node_of_.end() ? ordinal : node->second;
}

void Duplicates::AddLocked(uint32_t node, uint32_t ordinal) {
  std::vector<Word>& words = of_node_[node].words;
  const uint32_t number = ordinal / kWordBits;
  auto word = std::ranges::lower_bound(words, number, {}, &Word::number);
  if (word == words.end() || word->number != number) word = words.insert(word, {number, 0});
  word->bits |= uint64_t{1} << (ordinal % kWordBits);
  node_of_[ordinal] = node;
  count_.fetch_add(1, std::memory_order_relaxed);
}

Duplicates::Removal Duplicates::DeleteLocked(uint32_t ordinal) {
  const auto found = node_of_.find(ordinal);
  if (found == node_of_.end()) {
    const auto group = of_node_.find(ordinal);
    if (group != of_node_.end()) group->second.is_node_deleted = true;
    return {.node = ordinal, .is_abandoned = group == of_node_.end()};
  }
  Removal removal{.node = found->second, .was_duplicate = true};
  node_of_.erase(found);
  count_.fetch_sub(1, std::memory_order_relaxed);
  const auto group = of_node_.find(removal.node);
  std::vector<Word>& words = group->second.words;
  const auto word = std::ranges::lower_bound(words, ordinal / kWordBits, {}, &Word::number);
  word->bits &= ~(uint64_t{1} << (ordinal % kWordBits));
  if (word->bits == 0) words.erase(word);
  if (words.empty()) {
    removal.is_abandoned = group->second.is_node_deleted;
    of_node_.erase(group);
  }
  return removal;
}

size_t Duplicates::memory_bytes() const {
  // A node of either table, as the standard library lays them out, and a word.
  constexpr size_t kBytesEach = 2 * 56 + sizeof(Word);
  return count() * kBytesEach;
}

}  // namespace helios::ann::internal
