#include <algorithm>
#include <map>
#include <set>

#include "protocol/pinecone/documents.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/rest_messages.h"
#include "protocol/pinecone/text_search.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kScoringClausesMax = 100;
constexpr size_t kFusedClausesMax = 10;
constexpr uint32_t kRankConstantDefault = 60;
constexpr uint32_t kWindowDefaultMin = 100;

Result<Ranking> ReadRanking(const JsonObject& clause) {
  HELIOS_TRY(const std::string type, clause.Text("type"));
  HELIOS_TRY(const std::string query, clause.Text("query"));
  HELIOS_TRY(std::vector<std::string> listed, clause.Texts("fields"));
  if (clause.Has("field")) {
    HELIOS_TRY(listed.emplace_back(), clause.Text("field"));
  }
  const std::set<std::string> fields(listed.begin(), listed.end());
  Ranking ranking;
  if (type == "query_string") {
    if (!fields.empty()) return Invalid("a query string names its fields itself");
    HELIOS_TRY(ranking.text, ParseQueryString(query));
  } else if (type == "text") {
    if (fields.empty()) return Invalid("a clause of the type text needs a field");
    for (const std::string& field : fields) {
      ranking.text.parts.push_back({.field = field, .text = query});
    }
  } else if (type == "dense_vector" || type == "sparse_vector") {
    HELIOS_TRY(Embedding embedding,
               rest::ReadSparse(clause.Find("sparse_values"), "sparse_values"));
    if (type == "dense_vector") {
      HELIOS_TRY(embedding.values, ReadFloats(clause.Find("values"), "values"));
    }
    if (fields.size() != 1 || embedding.empty()) {
      return Invalid("a clause of the type {} needs one field and a vector", type);
    }
    ranking.vector.Put(*fields.begin(), std::move(embedding));
  } else if (type == "embed" || type == "sparse_embed") {
    return Unsupported("queries that embed text");
  } else {
    return Invalid("unknown type of clause \"{}\"", type);
  }
  return ranking;
}

Status ReadShare(const JsonObject& fusion, const std::string& alias, uint32_t top_k,
                 Ranking* ranking) {
  HELIOS_TRY(const JsonObject clauses, fusion.Object("clauses"));
  HELIOS_TRY(const JsonObject own, clauses.Object(alias));
  if (!clauses.members().empty() && !clauses.Has(alias)) {
    return Invalid("the clauses of the fusion lack the alias \"{}\"", alias);
  }
  HELIOS_TRY(const std::optional<double> weight, own.Number("weight"));
  ranking->weight = weight.value_or(1);
  if (ranking->weight <= 0) return Invalid("the weight of a clause must be positive");
  HELIOS_TRY(const std::optional<uint32_t> window,
             (own.Has("window") ? own : fusion).Count("window"));
  ranking->window = window.value_or(std::max(top_k, kWindowDefaultMin));
  if (ranking->window < top_k || ranking->window > kTopKMax) {
    return Invalid("the window of a fusion must be from top_k to {}", kTopKMax);
  }
  return Status::Ok();
}

Result<std::vector<Record>> RankBy(const Target& target, const std::string& space,
                                   std::string_view filter, Ranking ranking) {
  if (ranking.vector.embeddings.empty()) {
    return SearchText(target, space, filter, ranking.text, ranking.window);
  }
  HELIOS_TRY(RecordPage page, Query(target, {.space = space,
                                             .query = std::move(ranking.vector),
                                             .top_k = ranking.window,
                                             .filter = std::string(filter)}));
  return std::move(page.records);
}

}  // namespace

Result<DocumentSearch> DecodeDocumentSearch(const JsonObject& request) {
  DocumentSearch search;
  HELIOS_TRY(const std::optional<uint32_t> top_k, request.Count("top_k"));
  search.top_k = top_k.value_or(0);
  if (search.top_k < 1 || search.top_k > kTopKMax) {
    return Invalid("\"top_k\" must be from 1 to {}", kTopKMax);
  }
  HELIOS_TRY(const std::vector<JsonMember> clauses, request.List("score_by"));
  if (clauses.empty() || clauses.size() > kScoringClausesMax) {
    return Invalid("\"score_by\" has 1 to {} clauses", kScoringClausesMax);
  }
  HELIOS_TRY(const JsonObject fusion, request.Object("fusion"));
  HELIOS_TRY(const std::string type, fusion.Text("type"));
  if (!type.empty() && type != "rrf") return Invalid("unknown type of fusion \"{}\"", type);
  bool is_fused = request.Has("fusion");
  std::set<std::string_view> seen;
  for (const JsonMember& element : clauses) {
    if (!seen.insert(element.value).second && !request.Has("fusion")) continue;
    HELIOS_TRY(const JsonObject clause, JsonObject::Of(element.value, "a clause"));
    HELIOS_TRY(const std::string alias, clause.Text("alias"));
    HELIOS_TRY(Ranking ranking, ReadRanking(clause));
    HELIOS_TRY(ReadShare(fusion, alias, search.top_k, &ranking));
    // Distances cannot be added to other scores.
    is_fused = is_fused || (clauses.size() > 1 && !ranking.vector.embeddings.empty());
    search.rankings.push_back(std::move(ranking));
  }
  if (is_fused) {
    if (clauses.size() > kFusedClausesMax) {
      return Invalid("a fusion has at most {} clauses", kFusedClausesMax);
    }
    HELIOS_TRY(const std::optional<uint32_t> constant, fusion.Count("rank_constant"));
    search.rank_constant = constant.value_or(kRankConstantDefault);
    return search;
  }
  // The scores of text clauses add up.
  Ranking only{.vector = std::move(search.rankings[0].vector), .window = search.top_k};
  for (Ranking& ranking : search.rankings) only.text.parts.push_back(std::move(ranking.text));
  search.rankings = {std::move(only)};
  return search;
}

Result<std::vector<Record>> RankDocuments(const Target& target, const std::string& space,
                                          std::string_view filter, DocumentSearch search) {
  if (!search.rank_constant.has_value()) {
    return RankBy(target, space, filter, std::move(search.rankings[0]));
  }
  std::map<std::string, double> scores;
  for (Ranking& ranking : search.rankings) {
    const double weight = ranking.weight;
    HELIOS_TRY(const std::vector<Record> ranked, RankBy(target, space, filter, std::move(ranking)));
    double place = *search.rank_constant;
    for (const Record& record : ranked) scores[record.id] += weight / ++place;
  }
  std::vector<Record> best;
  best.reserve(scores.size());
  for (const auto& [id, score] : scores) {
    best.push_back({.id = id, .score = static_cast<float>(score)});
  }
  KeepBest(search.top_k, &best);
  return best;
}

}  // namespace helios::protocol::pinecone
