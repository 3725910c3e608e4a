#include "common/textsearch/bm25.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "common/base/codec.h"
#include "common/types/array.h"

namespace helios::textsearch {
namespace {

constexpr uint32_t kPlainNorms = 24;
constexpr uint32_t kMantissas = 8;

const Term* FindTerm(std::span<const Term> terms, std::string_view word) {
  const auto found = std::ranges::lower_bound(terms, word, {}, &Term::word);
  return found != terms.end() && found->word == word ? &*found : nullptr;
}

Result<double> ReadFactor(ByteReader& reader) {
  HELIOS_TRY(const uint64_t bits, reader.LittleEndian<uint64_t>());
  const auto factor = std::bit_cast<double>(bits);
  constexpr double kFactorMax = 1e15;
  if (factor >= 0 && factor <= kFactorMax) return factor;
  return Error(ErrorCode::kDataCorrupted).Message("malformed BM25 query");
}

}  // namespace

Status ReadTerms(std::string_view vector, std::vector<Term>* terms) {
  terms->clear();
  ByteReader reader(vector);
  HELIOS_TRY(const uint64_t count, reader.Varint());
  while (terms->size() < count) {
    Term& term = terms->emplace_back();
    HELIOS_TRY(term.word, reader.LengthPrefixed());
    HELIOS_TRY(term.frequency, reader.LittleEndian<uint8_t>());
  }
  return Status::Ok();
}

uint32_t LengthOf(std::span<const Term> terms) {
  uint32_t length = 0;
  for (const Term& term : terms) length += term.frequency;
  return length;
}

Result<std::string> TermCounter::Count(Oid configuration, const TypeLookup* lookup, Oid type,
                                       std::string_view value) {
  if (configuration == kInvalidOid) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("the text search configuration of a bm25 index does not exist")
        .Hint("Create it again under the name that text_config has, or drop the index.");
  }
  HELIOS_TRY(const Configuration* const found,
             normalizer_.RequireConfiguration(configuration, lookup));
  words_.clear();
  uint32_t place = 0;
  if (ElementTypeOf(type, lookup) == kInvalidOid) {
    normalizer_.AppendWords(*found, value, &place, &words_);
  } else {
    const ArrayReader texts(value);
    for (uint32_t i = 0; i < texts.size(); ++i) {
      if (!texts.IsNull(i)) normalizer_.AppendWords(*found, texts.Bytes(i), &place, &words_);
    }
  }
  std::vector<std::string_view> sorted(words_.size());
  std::ranges::transform(words_, sorted.begin(), &PlacedWord::word);
  std::ranges::sort(sorted);
  std::string terms;
  size_t count = 0;
  for (size_t first = 0, end = 0; first < sorted.size(); first = end, ++count) {
    while (end < sorted.size() && sorted[end] == sorted[first]) ++end;
    AppendLengthPrefixed(&terms, sorted[first]);
    terms.push_back(static_cast<char>(std::min<size_t>(end - first, UINT8_MAX)));
  }
  std::string vector;
  AppendVarint(&vector, count);
  return vector + terms;
}

uint8_t NormOfLength(uint32_t length) {
  if (length < kPlainNorms + kMantissas) return static_cast<uint8_t>(length);
  const uint32_t rest = std::min<uint32_t>(length, INT32_MAX) - kPlainNorms;
  const uint32_t shift = std::bit_width(rest) - std::bit_width(kMantissas);
  return static_cast<uint8_t>(kPlainNorms + shift * kMantissas + (rest >> shift));
}

uint32_t LengthOfNorm(uint8_t norm) {
  if (norm < kPlainNorms + kMantissas) return norm;
  const uint32_t rest = norm - kPlainNorms;
  return kPlainNorms + ((kMantissas + rest % kMantissas) << (rest / kMantissas - 1));
}

std::string CorpusCounts::Encode() const {
  std::string bytes;
  AppendVarint(&bytes, text_count);
  AppendVarint(&bytes, length_sum);
  for (const uint64_t count : texts_with_term) AppendVarint(&bytes, count);
  return bytes;
}

Status CorpusCounts::Add(std::string_view encoded) {
  ByteReader reader(encoded);
  const auto add_to = [&reader](uint64_t& sum) -> Status {
    HELIOS_TRY(const uint64_t count, reader.Varint());
    sum += count;
    return Status::Ok();
  };
  HELIOS_TRY(add_to(text_count));
  HELIOS_TRY(add_to(length_sum));
  for (uint64_t& count : texts_with_term) HELIOS_TRY(add_to(count));
  return Status::Ok();
}

Saturation Saturation::For(double k1, double b, const CorpusCounts& counts) {
  if (counts.length_sum == 0) return {k1, 0};
  return {k1 * (1 - b),
          k1 * b * static_cast<double>(counts.text_count) / static_cast<double>(counts.length_sum)};
}

void WeightedQuery::Weigh(double k1, double b, const CorpusCounts& counts) {
  saturation = Saturation::For(k1, b, counts);
  const auto all = static_cast<double>(counts.text_count);
  for (size_t i = 0; i < words.size(); ++i) {
    const auto some = static_cast<double>(counts.texts_with_term[i]);
    words[i].weight *= some == 0 ? 0 : (k1 + 1) * std::log((all + 1) / (some + 0.5));
  }
}

float WeightedQuery::Score(std::span<const Term> terms) const {
  const double damping = saturation.Of(NormOfLength(LengthOf(terms)));
  double score = 0;
  for (const Word& word : words) {
    const Term* const term = FindTerm(terms, word.text);
    if (term != nullptr) score += word.weight * term->frequency / (term->frequency + damping);
  }
  return static_cast<float>(score);
}

void WeightedQuery::Count(std::span<const Term> terms, CorpusCounts* counts) const {
  ++counts->text_count;
  counts->length_sum += LengthOf(terms);
  for (size_t i = 0; i < words.size(); ++i) {
    if (FindTerm(terms, words[i].text) != nullptr) ++counts->texts_with_term[i];
  }
}

std::string WeightedQuery::Encode() const {
  std::string bytes;
  AppendLittleEndian(&bytes, configuration);
  AppendLittleEndian(&bytes, std::bit_cast<uint64_t>(saturation.base));
  AppendLittleEndian(&bytes, std::bit_cast<uint64_t>(saturation.slope));
  for (const Word& word : words) {
    AppendLengthPrefixed(&bytes, word.text);
    AppendLittleEndian(&bytes, std::bit_cast<uint64_t>(word.weight));
  }
  return bytes;
}

Result<WeightedQuery> WeightedQuery::Decode(std::string_view bytes) {
  ByteReader reader(bytes);
  WeightedQuery query;
  HELIOS_TRY(query.configuration, reader.LittleEndian<Oid>());
  HELIOS_TRY(query.saturation.base, ReadFactor(reader));
  HELIOS_TRY(query.saturation.slope, ReadFactor(reader));
  while (!reader.empty()) {
    Word& word = query.words.emplace_back();
    HELIOS_TRY(word.text, reader.LengthPrefixed());
    HELIOS_TRY(word.weight, ReadFactor(reader));
  }
  return query;
}

NamedQuery NamedQuery::Parse(std::string_view value) {
  const size_t colon = value.find(':');
  if (colon == std::string_view::npos) return {{}, value};
  return {value.substr(0, colon), value.substr(colon + 1)};
}

std::string NamedQuery::Format() const {
  if (index.empty() && words.find(':') == std::string_view::npos) return std::string(words);
  return fmt::format("{}:{}", index, words);
}

}  // namespace helios::textsearch
