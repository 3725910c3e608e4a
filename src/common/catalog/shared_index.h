#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace helios::catalog {

// Entries in the order of their keys, kept in immutable blocks that copies share. A copy costs one
// pointer for each block and an edit one new block, so each version of a large index is cheap.
//
// `KeyOf` is a function object that gives an entry's key; keys compare with <, and no two entries
// have the same.
//
// Thread safety: any number of readers, or one writer. Iterators end with the next edit.
template <typename Entry, typename KeyOf>
class SharedIndex {
  using Block = std::vector<Entry>;  // In order, never empty.
  using BlockPtr = std::shared_ptr<const Block>;

 public:
  using Key = std::decay_t<decltype(KeyOf()(std::declval<const Entry&>()))>;

  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = Entry;
    using difference_type = std::ptrdiff_t;
    using pointer = const Entry*;
    using reference = const Entry&;

    Iterator() = default;
    reference operator*() const { return *entry_; }
    pointer operator->() const { return entry_; }
    Iterator& operator++() {
      if (++entry_ == (*block_)->data() + (*block_)->size()) *this = Iterator(block_ + 1, last_);
      return *this;
    }
    Iterator operator++(int) {
      Iterator old = *this;
      ++*this;
      return old;
    }
    bool operator==(const Iterator& other) const { return entry_ == other.entry_; }

   private:
    friend SharedIndex;
    Iterator(const BlockPtr* block, const BlockPtr* last, size_t position = 0)
        : block_(block), last_(last), entry_(block == last ? nullptr : &(**block)[position]) {}
    bool StartsBlock() const { return entry_ == (*block_)->data(); }

    const BlockPtr* block_ = nullptr;
    const BlockPtr* last_ = nullptr;
    const Entry* entry_ = nullptr;  // Null: the end.
  };

  Iterator begin() const { return Iterator(blocks_.data(), blocks_.data() + blocks_.size()); }
  Iterator end() const { return Iterator(); }
  size_t size() const { return size_; }
  bool empty() const { return blocks_.empty(); }

  // The first entry whose key is not below `key`.
  Iterator lower_bound(const Key& key) const {
    const size_t block = FindBlock(key);
    if (block == blocks_.size()) return end();
    return Iterator(blocks_.data() + block, blocks_.data() + blocks_.size(),
                    Position(*blocks_[block], key));
  }
  Iterator find(const Key& key) const {
    const Iterator found = lower_bound(key);
    return found == end() || key < KeyOf()(*found) ? end() : found;
  }

  // Adds the entry, in the place of the one with the same key if there is one.
  void Put(Entry entry) {
    const Key key = KeyOf()(entry);
    size_t at = FindBlock(key);
    if (at == blocks_.size()) {
      // Behind all others: most entries come in order, and their blocks are to become full.
      if (blocks_.empty() || blocks_.back()->size() >= kBlockEntriesMax) {
        blocks_.push_back(std::make_shared<const Block>(1, std::move(entry)));
        ++size_;
        return;
      }
      --at;
    }
    Block block = *blocks_[at];
    const size_t position = Position(block, key);
    if (position < block.size() && !(key < KeyOf()(block[position]))) {
      block[position] = std::move(entry);
    } else {
      block.insert(At(block, position), std::move(entry));
      ++size_;
    }
    if (block.size() > kBlockEntriesMax) {
      const auto middle = At(block, kBlockEntriesMax / 2);
      blocks_.insert(At(blocks_, at + 1), std::make_shared<const Block>(middle, block.end()));
      block.erase(middle, block.end());
    }
    blocks_[at] = std::make_shared<const Block>(std::move(block));
  }

  // Removes the entry with this key if there is one.
  void Erase(const Key& key) {
    if (find(key) == end()) return;
    const size_t at = FindBlock(key);
    Block block = *blocks_[at];
    block.erase(At(block, Position(block, key)));
    --size_;
    if (at + 1 < blocks_.size() && block.size() + blocks_[at + 1]->size() <= kBlockEntriesMax / 2) {
      block.insert(block.end(), blocks_[at + 1]->begin(), blocks_[at + 1]->end());
      blocks_.erase(At(blocks_, at + 1));
    }
    if (block.empty()) {
      blocks_.erase(At(blocks_, at));
    } else {
      blocks_[at] = std::make_shared<const Block>(std::move(block));
    }
  }

  // Calls visit(const Entry* old_entry, const Entry* new_entry) for each key at which the two are
  // not the same, in order; null: there is none. Shared blocks are passed over.
  template <typename Visit>
  static void Compare(const SharedIndex& before, const SharedIndex& after, Visit visit) {
    constexpr const Entry* kNone = nullptr;
    Iterator a = before.begin(), b = after.begin();
    while (a != before.end() && b != after.end()) {
      if (*a.block_ == *b.block_ && a.StartsBlock() && b.StartsBlock()) {
        a = Iterator(a.block_ + 1, a.last_);
        b = Iterator(b.block_ + 1, b.last_);
        continue;
      }
      const Key old_key = KeyOf()(*a), new_key = KeyOf()(*b);
      if (old_key < new_key) {
        visit(&*a++, kNone);
      } else if (new_key < old_key) {
        visit(kNone, &*b++);
      } else {
        if (!(*a == *b)) visit(&*a, &*b);
        ++a;
        ++b;
      }
    }
    for (; a != before.end(); ++a) visit(&*a, kNone);
    for (; b != after.end(); ++b) visit(kNone, &*b);
  }

 private:
  static constexpr size_t kBlockEntriesMax = 64;

  // The first block with a key that is not below `key`.
  size_t FindBlock(const Key& key) const {
    const auto below = [&key](const BlockPtr& block) { return KeyOf()(block->back()) < key; };
    const auto found = std::partition_point(blocks_.begin(), blocks_.end(), below);
    return static_cast<size_t>(found - blocks_.begin());
  }
  static size_t Position(const Block& block, const Key& key) {
    const auto below = [&key](const Entry& entry) { return KeyOf()(entry) < key; };
    const auto found = std::partition_point(block.begin(), block.end(), below);
    return static_cast<size_t>(found - block.begin());
  }

  template <typename Container>
  static auto At(Container& container, size_t position) {
    return container.begin() + static_cast<std::ptrdiff_t>(position);
  }

  std::vector<BlockPtr> blocks_;
  size_t size_ = 0;
};

}  // namespace helios::catalog
