// Words of texts: their trigrams, without regard to case.
#include <algorithm>
#include <cmath>

#include "common/types/case_folding.h"
#include "common/types/trigrams.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

std::string TrigramWord(const EntryPart& part, Trigram trigram) {
  std::string word(1, static_cast<char>(part.number));
  AppendTrigram(trigram, &word);
  return word;
}

std::vector<EntryQuery> FindEach(const EntryPart& part, std::vector<Trigram> trigrams) {
  std::ranges::sort(trigrams);
  trigrams.erase(std::unique(trigrams.begin(), trigrams.end()), trigrams.end());
  std::vector<EntryQuery> queries;
  queries.reserve(trigrams.size());
  for (const Trigram trigram : trigrams) queries.push_back(FindWord(TrigramWord(part, trigram)));
  return queries;
}

// A similarity is at most the part of the argument's trigrams that the text has.
EntryQuery FindSimilar(const EntryPart& part, std::string_view argument, double similarity_min) {
  const size_t count = TrigramsOf(argument).size();
  size_t needed = 0;
  while (needed < count &&
         static_cast<float>(needed) / static_cast<float>(count) < similarity_min) {
    ++needed;
  }
  if (needed == 0) return {};  // So is a text without any.
  std::vector<EntryQuery> queries = FindEach(part, TrigramsOf(FoldText(argument)));
  // Trigrams that differ in case alone have one word together.
  const size_t shared_count = count - std::min(count, queries.size());
  return FindAtLeast(needed - std::min(needed, shared_count), std::move(queries));
}

}  // namespace

void AppendTextWords(const EntryPart& part, std::string_view text,
                     std::vector<std::string>* words) {
  for (const Trigram trigram : TrigramsOf(FoldText(text))) {
    words->push_back(TrigramWord(part, trigram));
  }
}

EntryQuery FindPiece(const EntryPart& part, TextPiece piece) {
  piece.text = FoldText(piece.text);
  std::vector<Trigram> trigrams;
  AppendTrigramsOf(piece, &trigrams);
  return FindAll(FindEach(part, std::move(trigrams)));
}

EntryQuery MakeTextQuery(const EntryPart& part, EntryOperator op, std::string_view argument,
                         double similarity_min) {
  switch (op) {
    case EntryOperator::kEqual:
      return FindPiece(part, {std::string(argument), false, false});
    case EntryOperator::kLike:
      return FindLike(part, argument);
    case EntryOperator::kMatchesRegex:
      return FindRegex(part, argument);
    case EntryOperator::kIsSimilar:
    case EntryOperator::kHasSimilarWord:
    case EntryOperator::kHasSimilarWholeWords:
      return FindSimilar(part, argument, similarity_min);
    default:
      return {};
  }
}

}  // namespace helios::hidb
