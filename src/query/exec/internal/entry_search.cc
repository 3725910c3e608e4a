#include "query/exec/internal/entry_search.h"

#include <optional>

#include "common/expr/similarity.h"

namespace helios::exec {
namespace {

using sql::plan::EntrySearch;

std::optional<expr::SimilarityKind> SimilarityOf(hidb::EntryOperator op) {
  switch (op) {
    case hidb::EntryOperator::kIsSimilar:
      return expr::SimilarityKind::kText;
    case hidb::EntryOperator::kHasSimilarWord:
      return expr::SimilarityKind::kWord;
    case hidb::EntryOperator::kHasSimilarWholeWords:
      return expr::SimilarityKind::kWholeWords;
    default:
      return std::nullopt;
  }
}

}  // namespace

Result<hidb::EntryQuery> EvaluateSearch(const EntrySearch& search, const hidb::IndexLayout& index,
                                        expr::EvalContext& context) {
  if (search.kind == EntrySearch::Kind::kCondition) {
    HELIOS_TRY(const Value argument, expr::EvaluateConstant(*search.argument, context));
    double similarity_min = 0;
    if (const auto kind = SimilarityOf(search.op)) {
      HELIOS_TRY(similarity_min, expr::SimilarityThreshold(context, *kind));
    }
    return hidb::MakeEntryQuery({search.part, index.parts[search.part]}, search.op, argument,
                                similarity_min);
  }
  std::vector<hidb::EntryQuery> parts;
  for (const EntrySearch& part : search.parts) {
    HELIOS_TRY(hidb::EntryQuery query, EvaluateSearch(part, index, context));
    parts.push_back(std::move(query));
  }
  return search.kind == EntrySearch::Kind::kAll ? hidb::FindAll(std::move(parts))
                                                : hidb::FindAny(std::move(parts));
}

}  // namespace helios::exec
