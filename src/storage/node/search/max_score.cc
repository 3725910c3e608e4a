// Block-max MaxScore (Turtle, Flood 1995; Ding, Suel 2011), over windows of ordinals.
//
// In a window, each term has a bound from its blocks. Terms whose bounds together cannot beat the
// worst hit are optional. The postings of the others are added up, and the optional terms are
// looked up only for texts that may still win.
#include "storage/node/search/max_score.h"

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <utility>
#include <vector>

namespace helios::storage::search {
namespace {

constexpr uint32_t kWindow = 4096;
// Bounds are stored in single precision.
constexpr double kRoundingSlack = 1 - 1e-6;

class MaxScore {
 public:
  MaxScore(std::span<const PostingList> lists, textsearch::Saturation stored,
           const OrdinalSet& excluded, Search* search)
      : excluded_(excluded), search_(*search) {
    for (const PostingList& list : lists) cursors_.push_back({.list = &list});
    const textsearch::Saturation& now = search->text->saturation;
    for (size_t norm = 0; norm < saturations_.size(); ++norm)
      saturations_[norm] = now.Of(static_cast<uint8_t>(norm));
    if (stored.base > 0) damping_factor_ = std::min(damping_factor_, now.base / stored.base);
    if (stored.slope > 0) damping_factor_ = std::min(damping_factor_, now.slope / stored.slope);
    damping_factor_ *= kRoundingSlack;
  }

  void SearchWindow(uint32_t begin, uint32_t end) {
    begin_ = begin;
    end_ = end;
    const double threshold = std::max(-search_.bound(), 0.0f);
    double all_bounds = 0;
    for (Cursor& cursor : cursors_) all_bounds += Enter(cursor);
    if (all_bounds <= threshold) return;
    std::ranges::sort(cursors_, {}, &Cursor::bound);
    size_t optional_count = 0;
    double optional_bounds = 0;
    while (optional_count + 1 < cursors_.size() &&
           optional_bounds + cursors_[optional_count].bound <= threshold) {
      optional_bounds += cursors_[optional_count++].bound;
    }
    for (const Cursor& cursor : std::span(cursors_).subspan(optional_count)) {
      Accumulate(cursor, threshold - (all_bounds - cursor.bound));
    }
    for (uint32_t word = 0; word < met_.size(); ++word) {
      for (uint64_t bits = std::exchange(met_[word], 0); bits != 0; bits &= bits - 1) {
        const uint32_t place =
            word * OrdinalSet::kWordBits + static_cast<uint32_t>(std::countr_zero(bits));
        Complete(begin + place, std::exchange(scores_[place], 0), optional_count, optional_bounds);
      }
    }
  }

 private:
  struct Cursor {
    const PostingList* list = nullptr;
    size_t block = 0;  // No earlier one has a text that is still to come.
    double bound = 0;  // Of the term's scores in the window.
  };

  double ScoreOf(const Cursor& cursor, Posting posting) const {
    return cursor.list->weight * posting.frequency /
           (posting.frequency + saturations_[posting.norm]);
  }
  double BoundOf(const Cursor& cursor, float damping) const {
    return cursor.list->weight / (1 + damping * damping_factor_);
  }

  // The postings of a block from an ordinal on. The search has no branches to mispredict.
  static std::span<const Posting> From(const PostingList& list, size_t block, uint32_t ordinal) {
    const std::span<const Posting> postings = list.PostingsOf(block);
    if (ordinal <= list.blocks[block].first) return postings;
    const uint32_t offset = ordinal - list.blocks[block].first;
    size_t low = 0;
    for (size_t count = postings.size(); count > 1; count -= count / 2) {
      low += static_cast<size_t>(postings[low + count / 2 - 1].offset < offset) * (count / 2);
    }
    return postings.subspan(low);
  }

  // Moves to the first posting at or behind the ordinal. Null: it is not below `end`.
  static const Posting* Seek(Cursor& cursor, uint32_t ordinal, uint32_t end) {
    const std::span<const PostingBlock> blocks = cursor.list->blocks;
    while (cursor.block < blocks.size() && blocks[cursor.block].last < ordinal) ++cursor.block;
    if (cursor.block == blocks.size()) return nullptr;
    const Posting& posting = From(*cursor.list, cursor.block, ordinal).front();
    return blocks[cursor.block].first + posting.offset < end ? &posting : nullptr;
  }

  double Enter(Cursor& cursor) const {
    const std::span<const PostingBlock> blocks = cursor.list->blocks;
    while (cursor.block < blocks.size() && blocks[cursor.block].last < begin_) ++cursor.block;
    float damping = std::numeric_limits<float>::max();
    size_t block = cursor.block;
    for (; block < blocks.size() && blocks[block].first < end_; ++block)
      damping = std::min(damping, blocks[block].damping_min);
    const bool has_postings = block > cursor.block + 1 || Seek(cursor, begin_, end_) != nullptr;
    cursor.bound = has_postings ? BoundOf(cursor, damping) : 0;
    return cursor.bound;
  }

  // A text whose score for this term is at most `needed` cannot win, whatever else it has.
  void Accumulate(const Cursor& cursor, double needed) {
    const std::span<const PostingBlock> blocks = cursor.list->blocks;
    for (size_t block = cursor.block; block < blocks.size() && blocks[block].first < end_;
         ++block) {
      if (BoundOf(cursor, blocks[block].damping_min) <= needed) continue;
      for (const Posting posting : From(*cursor.list, block, begin_)) {
        const uint32_t place = blocks[block].first + posting.offset - begin_;
        if (place >= end_ - begin_) break;
        const double score = ScoreOf(cursor, posting);
        if (score <= needed) continue;
        scores_[place] += score;
        met_[place / OrdinalSet::kWordBits] |= uint64_t{1} << (place % OrdinalSet::kWordBits);
      }
    }
  }

  void Complete(uint32_t ordinal, double score, size_t optional_count, double optional_bounds) {
    const double threshold = -search_.bound();
    if (score + optional_bounds <= threshold || excluded_.Contains(ordinal)) return;
    ++search_.distance_count;
    while (optional_count > 0) {
      Cursor& cursor = cursors_[--optional_count];
      if (const Posting* const posting = Seek(cursor, ordinal, ordinal + 1))
        score += ScoreOf(cursor, *posting);
      optional_bounds -= cursor.bound;
      if (score + optional_bounds <= threshold) return;
    }
    search_.Add(-static_cast<float>(score), ordinal);
  }

  const OrdinalSet& excluded_;
  Search& search_;
  std::vector<Cursor> cursors_;
  std::array<double, UINT8_MAX + 1> saturations_{};
  // No damping is less than this part of what it was when the segment was written.
  double damping_factor_ = 1;
  uint32_t begin_ = 0;
  uint32_t end_ = 0;
  std::vector<double> scores_ = std::vector<double>(kWindow);
  std::array<uint64_t, kWindow / OrdinalSet::kWordBits> met_{};
};

}  // namespace

Status FindTopScores(std::span<const PostingList> lists, textsearch::Saturation stored,
                     uint32_t size, const OrdinalSet& excluded, Search* search) {
  MaxScore scorer(lists, stored, excluded, search);
  for (uint32_t begin = 0; begin < size; begin += kWindow) {
    HELIOS_TRY(search->CheckCanceled());
    scorer.SearchWindow(begin, std::min(begin + kWindow, size));
  }
  return Status::Ok();
}

}  // namespace helios::storage::search
