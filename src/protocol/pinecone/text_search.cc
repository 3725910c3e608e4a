// Full-text search, ranked by BM25 (Robertson and Zaragoza 2009) with Lucene's constants and form.
//
// 1. The field's text search configuration turns each text of the query into words.
// 2. The GIN index counts the records of the namespace that have each word.
// 3. It finds those that have any wanted word, and each is matched and scored by its tsvector.
//
// The average length of a field is that of the namespace's first records.

#include "protocol/pinecone/text_search.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "common/types/search/tsvector.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

constexpr double kSaturation = 1.2;     // k1
constexpr double kLengthWeight = 0.75;  // b
constexpr size_t kQueryWordsMax = 1024;
constexpr int kSampledRows = 1000;

struct QueryWord {
  std::string word;
  uint32_t place = 0;
};

// A word or a phrase in one field, or a group.
struct TextTerm {
  TextClause::Need need = TextClause::Need::kOptional;
  double weight = 1;  // The boost, and for words their rarity.
  size_t field = 0;   // Among the searched ones.
  std::vector<QueryWord> words;
  std::vector<TextTerm> parts;
};

struct SearchedField {
  const Field* field = nullptr;
  double record_count = 0;
  double length_average = 1;
  std::string wanted;  // A tsquery for any word that can make a record match.
};

double LengthOf(const TsvectorReader& words) {
  double length = 0;
  for (uint32_t at = 0; at < words.size(); ++at) length += words.position_count(at);
  return length;
}

std::string TsqueryOfWord(std::string_view word) {
  std::string quoted = "'";
  for (const char c : word) {
    if (c == '\'' || c == '\\') quoted += c;
    quoted += c;
  }
  return quoted + '\'';
}

// How often the words stand in the text at their distances from each other.
double FrequencyOf(const std::vector<QueryWord>& phrase, const TsvectorReader& text) {
  std::vector<uint32_t> starts;
  for (const QueryWord& word : phrase) {
    const uint32_t entry = text.LowerBound(word.word);
    if (entry == text.size() || text.word(entry) != word.word) return 0;
    if (phrase.size() == 1) return text.position_count(entry);
    std::vector<uint32_t> kept;
    for (uint32_t at = 0; at < text.position_count(entry); ++at) {
      const uint32_t start = text.position(entry, at).place() - word.place;
      if (&word == &phrase.front() || std::ranges::count(starts, start) > 0) kept.push_back(start);
    }
    starts = std::move(kept);
  }
  return static_cast<double>(starts.size());
}

class TextSearch {
 public:
  TextSearch(const Target& target, std::string space) : target_(target), space_(std::move(space)) {}

  Result<TextTerm> Resolve(const TextClause& clause, std::string_view field, bool is_wanted) {
    if (!clause.field.empty()) field = clause.field;
    is_wanted = is_wanted && clause.need != TextClause::Need::kForbidden;
    TextTerm term{.need = clause.need, .weight = clause.boost};
    for (const TextClause& part : clause.parts) {
      HELIOS_TRY(TextTerm resolved, Resolve(part, field, is_wanted));
      // Stop words and punctuation neither match nor keep from matching.
      if (!resolved.parts.empty()) term.parts.push_back(std::move(resolved));
    }
    if (!clause.parts.empty()) return term;
    bool has_field = false;
    for (const Field& candidate : target_.index.fields()) {
      if (candidate.kind != Field::Kind::kText || (!field.empty() && candidate.name != field)) {
        continue;
      }
      has_field = true;
      HELIOS_TRY(AddWords(clause, candidate, is_wanted, &term));
    }
    if (has_field) return term;
    return Invalid("index \"{}\" has no field \"{}\" with full-text search", target_.index.name(),
                   field);
  }

  Result<std::vector<Record>> Rank(const TextTerm& query, std::string_view filter, uint32_t top_k) {
    Parameters parameters(target_.index.names());
    HELIOS_TRY(const std::string condition,
               RecordsCondition(target_.index, space_, filter, &parameters));
    std::string columns = "id::text";
    std::string has_word;
    for (const SearchedField& searched : fields_) {
      columns += fmt::format(", {}::tsvector", searched.field->column);
      if (searched.wanted.empty()) continue;
      has_word += fmt::format("{}{} @@ {}::tsquery", has_word.empty() ? "" : " OR ",
                              searched.field->column, parameters.Text(searched.wanted));
    }
    std::vector<Record> best;
    if (has_word.empty()) return best;
    HELIOS_TRY(target_.database.Run(fmt::format("SELECT {} FROM {} WHERE {} AND ({})", columns,
                                                target_.index.table(), condition, has_word),
                                    std::move(parameters), [&](const Chunk& rows, size_t row) {
                                      const std::optional<double> score = Score(query, rows, row);
                                      if (!score.has_value() || rows.column(0).IsNull(row))
                                        return Status::Ok();
                                      best.push_back({.id = std::string(rows.column(0).View(row)),
                                                      .score = static_cast<float>(*score)});
                                      if (best.size() > 2 * size_t{top_k}) KeepBest(top_k, &best);
                                      return Status::Ok();
                                    }));
    KeepBest(top_k, &best);
    return best;
  }

 private:
  Result<std::vector<QueryWord>> WordsOf(const Field& field, const std::string& text) {
    Parameters parameters;
    parameters.Text(text);
    std::vector<QueryWord> words;
    HELIOS_TRY(target_.database.Run(
        fmt::format("SELECT pg_catalog.to_tsvector('{}', $1)", field.configuration),
        std::move(parameters), [&](const Chunk& rows, size_t row) {
          for (const Lexeme& lexeme : ReadTsvector(rows.column(0).View(row))) {
            for (const LexemePosition position : lexeme.positions) {
              words.push_back({lexeme.word, position.place()});
            }
          }
          return Status::Ok();
        }));
    word_count_ += std::max<size_t>(words.size(), 1);
    if (word_count_ > kQueryWordsMax) {
      return Invalid("a query has at most {} words in all its fields", kQueryWordsMax);
    }
    return words;
  }

  // `test` may name $2, which is `argument`.
  Result<double> CountRecords(std::string_view test, std::string argument) {
    Parameters parameters(target_.index.names());
    HELIOS_TRY(const std::string condition,
               RecordsCondition(target_.index, space_, {}, &parameters));
    parameters.Text(std::move(argument));
    HELIOS_TRY(const int64_t count,
               target_.database.Count(fmt::format("SELECT count(*) FROM {} WHERE {} AND {}",
                                                  target_.index.table(), condition, test),
                                      std::move(parameters)));
    return static_cast<double>(count);
  }

  Result<double> SampleLength(const Field& field) {
    Parameters parameters(target_.index.names());
    HELIOS_TRY(const std::string condition,
               RecordsCondition(target_.index, space_, {}, &parameters));
    double length = 0;
    double count = 0;
    HELIOS_TRY(target_.database.Run(
        fmt::format("SELECT {0}::tsvector FROM {1} WHERE {2} AND {0} IS NOT NULL LIMIT {3}",
                    field.column, target_.index.table(), condition, kSampledRows),
        std::move(parameters), [&](const Chunk& rows, size_t row) {
          length += LengthOf(TsvectorReader(rows.column(0).View(row)));
          ++count;
          return Status::Ok();
        }));
    return length > 0 ? length / count : 1;
  }

  // Its place among fields_.
  Result<size_t> UseField(const Field& field) {
    const auto known = std::ranges::find(fields_, &field, &SearchedField::field);
    if (known != fields_.end()) return static_cast<size_t>(known - fields_.begin());
    const std::string key =
        fmt::format("{}/{}/{}", target_.index.name(), JsonString(field.name), space_);
    const auto count = [&] { return CountRecords(field.column + " IS NOT NULL", ""); };
    const auto sample = [&] { return SampleLength(field); };
    SearchedField searched{.field = &field};
    HELIOS_TRY(searched.record_count, target_.database.Estimate("texts/" + key, count));
    HELIOS_TRY(searched.length_average, target_.database.Estimate("length/" + key, sample));
    fields_.push_back(std::move(searched));
    return fields_.size() - 1;
  }

  Status AddWords(const TextClause& clause, const Field& field, bool is_wanted, TextTerm* group) {
    HELIOS_TRY(const std::vector<QueryWord> words, WordsOf(field, clause.text));
    HELIOS_TRY(const size_t place, UseField(field));
    SearchedField& searched = fields_[place];
    for (const QueryWord& word : words) {
      if (!clause.is_phrase || &word == &words.front()) {
        group->parts.push_back({.weight = 0, .field = place});
      }
      TextTerm& term = group->parts.back();
      term.words.push_back(word);
      if (!is_wanted) continue;
      const std::string query = TsqueryOfWord(word.word);
      searched.wanted += (searched.wanted.empty() ? "" : " | ") + query;
      HELIOS_TRY(const double having, CountRecords(field.column + " @@ $2::tsquery", query));
      const double lacking = std::max(searched.record_count - having, 0.0);
      term.weight += std::log(1 + (lacking + 0.5) / (having + 0.5));
    }
    return Status::Ok();
  }

  // None: the row does not match. Its columns are the id, then the words of fields_.
  std::optional<double> Score(const TextTerm& term, const Chunk& rows, size_t row) const {
    if (!term.words.empty()) {
      const Vector& column = rows.column(1 + term.field);
      if (column.IsNull(row)) return std::nullopt;
      const TsvectorReader text(column.View(row));
      const double frequency = FrequencyOf(term.words, text);
      if (frequency == 0) return std::nullopt;
      const double length = LengthOf(text) / fields_[term.field].length_average;
      return term.weight * frequency * (kSaturation + 1) /
             (frequency + kSaturation * (1 - kLengthWeight + kLengthWeight * length));
    }
    std::optional<double> sum;
    for (const TextTerm& part : term.parts) {
      const std::optional<double> score = Score(part, rows, row);
      if (part.need ==
          (score.has_value() ? TextClause::Need::kForbidden : TextClause::Need::kRequired)) {
        return std::nullopt;
      }
      if (score.has_value()) sum = sum.value_or(0) + term.weight * *score;
    }
    return sum;
  }

  const Target& target_;
  const std::string space_;
  std::vector<SearchedField> fields_;
  size_t word_count_ = 0;
};

}  // namespace

void KeepBest(uint32_t top_k, std::vector<Record>* records) {
  std::ranges::sort(*records, [](const Record& left, const Record& right) {
    return left.score != right.score ? left.score > right.score : left.id < right.id;
  });
  if (records->size() > top_k) records->resize(top_k);
}

Result<std::vector<Record>> SearchText(const Target& target, const std::string& space,
                                       std::string_view filter, const TextClause& query,
                                       uint32_t top_k) {
  TextSearch search(target, space);
  HELIOS_TRY(const TextTerm term, search.Resolve(query, "", /*is_wanted=*/true));
  return search.Rank(term, filter, top_k);
}

}  // namespace helios::protocol::pinecone
