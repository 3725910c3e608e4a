#include "storage/node/search/postings.h"

#include <algorithm>
#include <bit>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "storage/node/search/max_score.h"
#include "storage/node/search/sorted_table.h"

namespace helios::storage::search {
namespace {

constexpr size_t kHiddenTermsMax = 4096;

class Postings final : public Content {
 public:
  Postings(const BlockFile& file, uint32_t size) : file_(file), size_(size) {}

  Status Open(ByteReader& footer) override {
    HELIOS_TRY(length_sum_, footer.Varint());
    HELIOS_TRY(const uint64_t base, footer.LittleEndian<uint64_t>());
    HELIOS_TRY(const uint64_t slope, footer.LittleEndian<uint64_t>());
    saturation_ = {std::bit_cast<double>(base), std::bit_cast<double>(slope)};
    HELIOS_TRY(ReadArray(footer, &lengths_));
    if (lengths_.size() * kLengthsInBlock < size_) return Malformed();
    return dictionary_.Open(file_, footer);
  }

  size_t memory_bytes() const override { return dictionary_.memory_bytes(); }

  Status Find(const OrdinalSet& excluded, Search* search) const override {
    std::vector<PostingList> lists;
    for (const auto& word : search->text->words) {
      HELIOS_TRY(const TermEntry entry, LookUp(word.text));
      if (entry.posting_count == 0) continue;
      HELIOS_TRY(lists.emplace_back(), ReadList(entry));
      lists.back().weight = word.weight;
    }
    return lists.empty() ? Status::Ok()
                         : FindTopScores(lists, saturation_, size_, excluded, search);
  }

  Status Count(const Hidden& hidden, const textsearch::WeightedQuery& query,
               textsearch::CorpusCounts* counts) const override {
    const sys::MutexLock lock(mutex_);
    if (counted_ != hidden || hidden_with_term_.size() > kHiddenTermsMax) {
      HELIOS_TRY(hidden_length_, SumLengths(*hidden));
      hidden_with_term_.clear();
      counted_ = hidden;
    }
    counts->text_count += size_ - hidden->size();
    counts->length_sum += length_sum_ - hidden_length_;
    for (size_t i = 0; i < query.words.size(); ++i) {
      HELIOS_TRY(const TermEntry entry, LookUp(query.words[i].text));
      counts->texts_with_term[i] += entry.posting_count;
      if (entry.posting_count == 0 || hidden->size() == 0) continue;
      if (!hidden_with_term_.contains(entry.offset)) {
        HELIOS_TRY(const PostingList list, ReadList(entry));
        hidden_with_term_[entry.offset] = CountAmong(list, *hidden);
      }
      counts->texts_with_term[i] -= hidden_with_term_[entry.offset];
    }
    return Status::Ok();
  }

 private:
  struct TermEntry {
    uint64_t posting_count = 0;
    uint64_t block_count = 0;
    uint64_t offset = 0;
  };

  Result<TermEntry> LookUp(std::string_view word) const {
    std::string found;
    HELIOS_TRY(dictionary_.Find(
        word, [&](uint32_t /*ordinal*/, std::string_view value) { found = value; }));
    TermEntry entry;
    if (found.empty()) return entry;
    ByteReader reader(found);
    HELIOS_TRY(entry.posting_count, reader.Varint());
    HELIOS_TRY(entry.block_count, reader.Varint());
    HELIOS_TRY(entry.offset, reader.Varint());
    if (entry.posting_count > size_ || entry.block_count > entry.posting_count) return Malformed();
    return entry;
  }

  Result<PostingList> ReadList(const TermEntry& entry) const {
    const size_t block_bytes = entry.block_count * sizeof(PostingBlock);
    const Extent extent{entry.offset, block_bytes + entry.posting_count * sizeof(Posting)};
    PostingList list;
    HELIOS_TRY(list.bytes, file_.Read(extent));
    if (list.bytes->size() != extent.bytes) return Malformed();
    list.blocks = {reinterpret_cast<const PostingBlock*>(list.bytes->data()), entry.block_count};
    list.postings = {reinterpret_cast<const Posting*>(list.bytes->data() + block_bytes),
                     entry.posting_count};
    uint32_t end = 0;
    for (const PostingBlock& block : list.blocks) {
      if (block.end <= std::exchange(end, block.end) || !(block.damping_min >= 0))
        return Malformed();
    }
    if (end != entry.posting_count) return Malformed();
    return list;
  }

  static uint32_t CountAmong(const PostingList& list, const OrdinalSet& set) {
    const std::vector<uint64_t>& words = set.words();
    uint32_t count = 0;
    for (size_t at = 0; at < list.blocks.size(); ++at) {
      const PostingBlock& block = list.blocks[at];
      const size_t end = std::min<size_t>(block.last / OrdinalSet::kWordBits + 1, words.size());
      size_t word = block.first / OrdinalSet::kWordBits;
      while (word < end && words[word] == 0) ++word;
      if (word >= end) continue;
      for (const Posting posting : list.PostingsOf(at))
        count += set.Contains(block.first + posting.offset) ? 1 : 0;
    }
    return count;
  }

  Result<uint64_t> SumLengths(const OrdinalSet& set) const {
    std::vector<uint32_t> ordinals;
    set.ForEach([&](uint32_t ordinal) { ordinals.push_back(ordinal); });
    uint64_t sum = 0;
    for (size_t at = 0; at < ordinals.size();) {
      const uint32_t number = ordinals[at] / kLengthsInBlock;
      HELIOS_TRY(const Block block, file_.Read(lengths_[number]));
      for (; at < ordinals.size() && ordinals[at] / kLengthsInBlock == number; ++at) {
        const size_t offset = ordinals[at] % kLengthsInBlock * sizeof(uint32_t);
        if (offset + sizeof(uint32_t) > block->size()) return Malformed();
        sum += LoadLittleEndian<uint32_t>(block->data() + offset);
      }
    }
    return sum;
  }

  const BlockFile& file_;
  const uint32_t size_;
  uint64_t length_sum_ = 0;
  textsearch::Saturation saturation_;
  std::vector<Extent> lengths_;
  SortedTable dictionary_;

  // What the last set of hidden texts takes from the counts. Terms go by the offset of their list.
  mutable sys::Mutex mutex_;
  mutable Hidden counted_ HELIOS_GUARDED_BY(mutex_);
  mutable uint64_t hidden_length_ HELIOS_GUARDED_BY(mutex_) = 0;
  mutable std::unordered_map<uint64_t, uint32_t> hidden_with_term_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<Content> MakePostings(const hidb::VectorIndexOptions& /*options*/,
                                      const BlockFile& file, uint32_t size) {
  return std::make_unique<Postings>(file, size);
}

}  // namespace helios::storage::search
