// The extension pg_trgm: how similar texts are, by their trigrams.

#include "common/types/trigrams.h"

#include "common/expr/internal/extension_families.h"
#include "common/expr/similarity.h"
#include "common/types/array.h"
#include "common/types/io.h"

namespace helios::expr {
namespace {

constexpr const char* SettingOf(SimilarityKind kind) {
  switch (kind) {
    case SimilarityKind::kText:
      return "pg_trgm.similarity_threshold";
    case SimilarityKind::kWord:
      return "pg_trgm.word_similarity_threshold";
    case SimilarityKind::kWholeWords:
      return "pg_trgm.strict_word_similarity_threshold";
  }
  return "";
}

// What the session answers to a function with text arguments.
Result<std::string> AskSession(EvalContext& context, std::string_view function,
                               std::span<const Value> arguments) {
  if (context.session == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} cannot be used in this place", function);
  }
  std::vector<Vector> values;
  std::vector<const Vector*> pointers;
  for (const Value& argument : arguments) values.push_back(argument.ToConstant());
  for (const Vector& value : values) pointers.push_back(&value);
  Vector answer{SqlType{type_oid::kText}};
  HELIOS_TRY(context.session->Call(function, pointers, 0, &answer, 0));
  return std::string(answer.View(0));
}

Result<float> SetLimit(FunctionCall& call, float limit) {
  const Value arguments[] = {Value::Text(SettingOf(SimilarityKind::kText)),
                             Value::Text(fmt::format("{}", limit)), Value::Bool(false)};
  HELIOS_TRY(const std::string shown, AskSession(call.context, "set_config", arguments));
  return ParseFloat32(shown);
}

Status ShowLimit(FunctionCall& call, Arguments, size_t row_count, Vector* out) {
  HELIOS_TRY(const double limit, SimilarityThreshold(call.context, SimilarityKind::kText));
  for (size_t row = 0; row < row_count; ++row) out->Set<float>(row, static_cast<float>(limit));
  return Status::Ok();
}

std::string ShowTrigrams(std::string_view text) {
  ArrayBuilder builder(type_oid::kText);
  for (const Trigram trigram : TrigramsOf(text)) builder.AddBytes(FormatTrigram(trigram));
  return builder.Finish();
}

// How similar the second text is to the first, or the first to the second: a word is looked for in
// the other one.
template <SimilarityKind kKind, bool kWordIsSecond>
Result<float> Similarity(FunctionCall& call, std::string_view left, std::string_view right) {
  if constexpr (kKind == SimilarityKind::kText) return TextSimilarity(left, right);
  if constexpr (kWordIsSecond) std::swap(left, right);
  return WordSimilarity(left, right,
                        kKind == SimilarityKind::kWord ? WordExtent::kAny : WordExtent::kWholeWords,
                        call.context.canceled);
}

template <SimilarityKind kKind, bool kWordIsSecond>
Result<float> Distance(FunctionCall& call, std::string_view left, std::string_view right) {
  HELIOS_TRY(const float similarity, (Similarity<kKind, kWordIsSecond>(call, left, right)));
  return 1 - similarity;
}

template <SimilarityKind kKind, bool kWordIsSecond>
Status IsSimilar(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  HELIOS_TRY(const double threshold, SimilarityThreshold(call.context, kKind));
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    HELIOS_TRY(
        const float similarity,
        (Similarity<kKind, kWordIsSecond>(call, arguments[0]->View(row), arguments[1]->View(row))));
    out->Data<uint8_t>()[row] = similarity >= threshold ? 1 : 0;
  }
  return Status::Ok();
}

constexpr SimilarityKind kText = SimilarityKind::kText;
constexpr SimilarityKind kWord = SimilarityKind::kWord;
constexpr SimilarityKind kWhole = SimilarityKind::kWholeWords;

constexpr KernelEntry kKernels[] = {
    {"set_limit", Map<SetLimit>},
    {"show_limit", ShowLimit},
    {"show_trgm", Map<ShowTrigrams>},
    {"similarity", Map<Similarity<kText, false>>},
    {"similarity_op", IsSimilar<kText, false>},
    {"similarity_dist", Map<Distance<kText, false>>},
    {"word_similarity", Map<Similarity<kWord, false>>},
    {"word_similarity_op", IsSimilar<kWord, false>},
    {"word_similarity_commutator_op", IsSimilar<kWord, true>},
    {"word_similarity_dist_op", Map<Distance<kWord, false>>},
    {"word_similarity_dist_commutator_op", Map<Distance<kWord, true>>},
    {"strict_word_similarity", Map<Similarity<kWhole, false>>},
    {"strict_word_similarity_op", IsSimilar<kWhole, false>},
    {"strict_word_similarity_commutator_op", IsSimilar<kWhole, true>},
    {"strict_word_similarity_dist_op", Map<Distance<kWhole, false>>},
    {"strict_word_similarity_dist_commutator_op", Map<Distance<kWhole, true>>},
};

}  // namespace

Result<double> SimilarityThreshold(EvalContext& context, SimilarityKind kind) {
  const Value arguments[] = {Value::Text(SettingOf(kind))};
  HELIOS_TRY(const std::string shown, AskSession(context, "current_setting", arguments));
  return ParseFloat64(shown);
}

std::span<const KernelEntry> TrigramKernels() { return kKernels; }

}  // namespace helios::expr
