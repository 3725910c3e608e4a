#include <algorithm>
#include <bit>
#include <memory>
#include <numeric>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "storage/node/search/postings.h"
#include "storage/node/search/sorted_table.h"

namespace helios::storage::search {
namespace {

constexpr uint32_t kBlockPostings = 128;
constexpr size_t kTermBytes = 112;  // Of memory, without its postings.

class PostingsWriter final : public ContentWriter {
 public:
  PostingsWriter(const hidb::VectorIndexOptions& options, BlockWriter& file)
      : options_(options), file_(file) {}

  Status Add(std::string_view value) override {
    HELIOS_TRY(textsearch::ReadTerms(value, &read_));
    const auto ordinal = static_cast<uint32_t>(lengths_.size());
    for (const textsearch::Term& term : read_) {
      const auto [entry, is_new] = terms_.try_emplace(std::string(term.word));
      Gathered& gathered = entry->second;
      const size_t capacity = gathered.postings.capacity();
      AppendVarint(&gathered.postings, ordinal - std::exchange(gathered.last, ordinal));
      gathered.postings.push_back(static_cast<char>(term.frequency));
      held_bytes_ +=
          gathered.postings.capacity() - capacity + (is_new ? kTermBytes + term.word.size() : 0);
    }
    lengths_.push_back(textsearch::LengthOf(read_));
    return Status::Ok();
  }

  size_t held_bytes() const override { return held_bytes_ + BytesOf(lengths_).size(); }

  Status Finish(const BuildLimits& limits, std::string* footer) override {
    textsearch::CorpusCounts counts;
    counts.text_count = lengths_.size();
    counts.length_sum = std::accumulate(lengths_.begin(), lengths_.end(), uint64_t{0});
    saturation_ = textsearch::Saturation::For(options_.k1, options_.b, counts);
    AppendVarint(footer, counts.length_sum);
    AppendLittleEndian(footer, std::bit_cast<uint64_t>(saturation_.base));
    AppendLittleEndian(footer, std::bit_cast<uint64_t>(saturation_.slope));
    std::vector<Extent> extents;
    constexpr size_t kStep = kLengthsInBlock * sizeof(uint32_t);
    for (size_t at = 0; at < BytesOf(lengths_).size(); at += kStep) {
      HELIOS_TRY(extents.emplace_back(), file_.Add(BytesOf(lengths_).substr(at, kStep)));
    }
    AppendLengthPrefixed(footer, BytesOf(extents));

    std::vector<std::pair<std::string_view, std::string_view>> sorted;
    sorted.reserve(terms_.size());
    for (const auto& [word, gathered] : terms_) sorted.emplace_back(word, gathered.postings);
    std::ranges::sort(sorted);
    SortedTableWriter dictionary(file_);
    for (const auto& [word, postings] : sorted) {
      HELIOS_TRY(limits.check());
      HELIOS_TRY(const std::string entry, WriteList(postings));
      HELIOS_TRY(dictionary.Add(word, entry));
    }
    return dictionary.Finish(footer);
  }

 private:
  struct Gathered {
    uint32_t last = 0;
    std::string postings;  // For each the gap to the ordinal before it, and the frequency.
  };

  // Returns the term's entry in the dictionary.
  Result<std::string> WriteList(std::string_view gathered) {
    std::vector<PostingBlock> blocks;
    std::vector<Posting> postings;
    uint32_t ordinal = 0;
    uint32_t room = 0;
    for (ByteReader reader(gathered); !reader.empty(); --room) {
      HELIOS_TRY(const uint64_t gap, reader.Varint());
      HELIOS_TRY(const uint8_t frequency, reader.LittleEndian<uint8_t>());
      ordinal += static_cast<uint32_t>(gap);
      const uint8_t norm = textsearch::NormOfLength(lengths_[ordinal]);
      const auto damping = static_cast<float>(saturation_.Of(norm) / frequency);
      if (room == 0 || ordinal - blocks.back().first > UINT16_MAX) {
        blocks.push_back({.first = ordinal, .damping_min = damping});
        room = kBlockPostings;
      }
      PostingBlock& block = blocks.back();
      postings.push_back({static_cast<uint16_t>(ordinal - block.first), frequency, norm});
      block.last = ordinal;
      block.end = static_cast<uint32_t>(postings.size());
      block.damping_min = std::min(block.damping_min, damping);
    }
    HELIOS_TRY(const Extent extent,
               file_.Add(std::string(BytesOf(blocks)).append(BytesOf(postings))));
    std::string entry;
    AppendVarint(&entry, postings.size());
    AppendVarint(&entry, blocks.size());
    AppendVarint(&entry, extent.offset);
    return entry;
  }

  const hidb::VectorIndexOptions options_;
  BlockWriter& file_;
  std::unordered_map<std::string, Gathered> terms_;
  std::vector<uint32_t> lengths_;
  size_t held_bytes_ = 0;
  textsearch::Saturation saturation_;
  std::vector<textsearch::Term> read_;
};

}  // namespace

std::unique_ptr<ContentWriter> MakePostingsWriter(const hidb::VectorIndexOptions& options,
                                                  BlockWriter& file) {
  return std::make_unique<PostingsWriter>(options, file);
}

}  // namespace helios::storage::search
