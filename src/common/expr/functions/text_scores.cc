// The extension pg_textsearch.
#include "common/expr/text_scores.h"

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/expr/internal/extension_families.h"
#include "common/expr/kernel/array_values.h"
#include "common/textsearch/bm25.h"

namespace helios::expr {
namespace {

std::string QueryOfWords(std::string_view words) {
  return textsearch::NamedQuery{{}, words}.Format();
}
std::string QueryOfIndex(std::string_view words, std::string_view index) {
  return textsearch::NamedQuery{index, words}.Format();
}

Status OutsideOfQuery() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("BM25 scores are not supported here")
      .Hint("Use <@> in a query.");
}
Result<double> ScoreWithoutIndex(std::string_view /*text*/, std::string_view /*query*/) {
  return OutsideOfQuery();
}

Result<std::string> WeighTerms(FunctionCall& call, std::string_view query, int64_t index) {
  if (call.context.term_weigher == nullptr) return OutsideOfQuery();
  const bool is_text = call.argument_types[0].oid == type_oid::kText;
  return call.context.term_weigher->Weigh(is_text ? QueryOfWords(query) : std::string(query),
                                          static_cast<Oid>(index));
}

struct Scoring {
  std::string weights;
  textsearch::WeightedQuery query;
  textsearch::TermCounter counter;
  std::vector<textsearch::Term> terms;
};

Result<double> ScoreText(FunctionCall& call, std::string_view text, std::string_view weights) {
  auto& state = CallState<Scoring>(call);
  if (state.weights != weights) {
    HELIOS_TRY(state.query, textsearch::WeightedQuery::Decode(weights));
    state.weights = weights;
  }
  HELIOS_TRY(const std::string vector,
             state.counter.Count(state.query.configuration, call.context.text_format.lookup,
                                 call.argument_types[0].oid, text));
  HELIOS_TRY(textsearch::ReadTerms(vector, &state.terms));
  const double score = state.query.Score(state.terms);
  return score > 0 ? -score : 0.0;
}

constexpr KernelEntry kKernels[] = {
    {"bm25_query", Map<QueryOfWords>},
    {"bm25_named_query", Map<QueryOfIndex>},
    {"bm25_without_index", Map<ScoreWithoutIndex>},
};

ScalarFunction MakeStable(std::string_view name, std::vector<Oid> arguments, Oid result,
                          ScalarKernel kernel) {
  return {.oid = kInvalidOid,
          .name = name,
          .arguments = std::move(arguments),
          .result = result,
          .volatility = Volatility::kStable,
          .kernel = kernel,
          .needs_session = true};
}

}  // namespace

std::span<const KernelEntry> TextScoreKernels() { return kKernels; }

bool IsUnplannedScore(const ScalarFunction& function) {
  return function.kernel == ScalarKernel{Map<ScoreWithoutIndex>};
}
bool IsNamedQuery(const ScalarFunction& function) {
  return function.kernel == ScalarKernel{Map<QueryOfIndex>};
}

const ScalarFunction* TermWeightsFunction() {
  static const ScalarFunction function = MakeStable(
      "bm25_weights", {type_oid::kText, type_oid::kInt8}, type_oid::kBytea, Map<WeighTerms>);
  return &function;
}

const ScalarFunction* TextScoreFunction() {
  static const ScalarFunction function = MakeStable(
      "bm25_score", {type_oid::kText, type_oid::kBytea}, type_oid::kFloat8, Map<ScoreText>);
  return &function;
}

}  // namespace helios::expr
