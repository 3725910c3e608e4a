// Searches by vectors.
//
// A dense search in a large namespace walks the table's HNSW index; a small namespace is read by
// its key and sorted. A sparse search reads the records that share an index with the query, which
// the GIN index finds. A hybrid search takes the best of those, and the nearest of all others.

#include <algorithm>
#include <charconv>

#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

// Pinecone's clients have no setting for recall, so the default is longer than SQL's.
constexpr int kCandidatesDefault = 100;
constexpr double kCandidatesMax = 1000;
// So many records are sorted in about the time of a search through the graph.
constexpr int64_t kSmallNamespaceRowsMax = 400;

constexpr std::string_view kDistanceOperators[] = {"<=>", "<->", "<#>"};

// The embeddings of a query, with their fields.
struct SearchedVectors {
  const Field* dense_field = nullptr;
  const Field* sparse_field = nullptr;
  const Embedding* dense = nullptr;
  const Embedding* sparse = nullptr;
};

Result<SearchedVectors> CheckSearched(const Index& index, Record* query) {
  SearchedVectors searched;
  for (auto& [name, embedding] : query->embeddings) {
    HELIOS_TRY(const Field* const field, CheckEmbedding(index, name, &embedding));
    const bool is_dense = field->kind == Field::Kind::kDense;
    (is_dense ? searched.dense_field : searched.sparse_field) = field;
    (is_dense ? searched.dense : searched.sparse) = &embedding;
  }
  if (searched.dense != nullptr && searched.sparse != nullptr &&
      searched.dense_field->metric != Metric::kDotProduct) {
    return Invalid("a query with a dense and a sparse vector needs the metric dotproduct");
  }
  return searched;
}

float ScoreOfDistance(Metric metric, double distance) {
  switch (metric) {
    case Metric::kCosine:
      return static_cast<float>(1 - distance);
    case Metric::kEuclidean:
      return static_cast<float>(distance * distance);
    default:
      return static_cast<float>(0 - distance);
  }
}

Status SetCandidateCount(Database& database, const QueryRequest& request) {
  if (!request.scan_factor.has_value() && !request.candidates_max.has_value()) return Status::Ok();
  if (!(request.scan_factor.value_or(1) > 0)) return Invalid("\"scanFactor\" must be positive");
  const std::string setting = database.session().GetSetting("hnsw.ef_search");
  uint32_t usual = kCandidatesDefault;
  std::from_chars(setting.data(), setting.data() + setting.size(), usual);
  const double count = request.candidates_max.value_or(usual) * request.scan_factor.value_or(1);
  Parameters parameters;
  parameters.Text(
      std::to_string(static_cast<int>(count < 1 ? 1 : std::min(kCandidatesMax, count))));
  return database
      .Run(
          "SELECT set_config('hnsw.ef_search', $1, true), "
          "set_config('hnsw.target_recall', '0', true)",
          std::move(parameters))
      .status();
}

Result<bool> IsSmallNamespace(const Target& target, const std::string& space) {
  const auto count = [&]() -> Result<double> {
    Parameters parameters(target.index.names());
    HELIOS_TRY(const std::string condition, RecordsCondition(target.index, space, {}, &parameters));
    HELIOS_TRY(const int64_t row_count,
               target.database.Count(
                   fmt::format("SELECT count(*) FROM (SELECT FROM {} WHERE {} LIMIT {}) first",
                               target.index.table(), condition, kSmallNamespaceRowsMax + 1),
                   std::move(parameters)));
    return static_cast<double>(row_count);
  };
  HELIOS_TRY(
      const double row_count,
      target.database.Estimate(fmt::format("rows/{}/{}", target.index.name(), space), count));
  return row_count <= kSmallNamespaceRowsMax;
}

// Writes the statement of a search. Its rows have the reader's columns, then a distance.
class SearchWriter {
 public:
  SearchWriter(const Index& index, const RecordReader& reader, std::string condition,
               uint32_t top_k, Parameters& parameters)
      : index_(index),
        reader_(reader),
        condition_(std::move(condition)),
        parameters_(parameters),
        limit_(parameters.Integer(top_k)) {}

  std::string Write(const SearchedVectors& searched, bool is_small_namespace) {
    std::string dense;
    if (searched.dense != nullptr) {
      const Metric metric = searched.dense_field->metric;
      // The zero vector has no direction. Clients send it to get any records that pass a filter.
      if (metric == Metric::kCosine &&
          std::ranges::all_of(searched.dense->values, [](float value) { return value == 0; })) {
        return Select("1::float8", condition_ + " AND id > ''", "id");
      }
      dense = fmt::format("{} {} {}", searched.dense_field->column,
                          kDistanceOperators[static_cast<size_t>(metric)],
                          parameters_.Dense(searched.dense->values));
      if (searched.sparse == nullptr) return Nearest(dense, condition_, is_small_namespace);
    }
    const Field& field = *searched.sparse_field;
    const std::string indices = parameters_.Indices(searched.sparse->indices);
    const std::string shares = fmt::format("{} && {}", field.column, indices);
    const std::string product =
        fmt::format("sparse_inner_product({}, {}, {}, {})", field.column, field.values_column,
                    indices, parameters_.Reals(searched.sparse->values));
    const std::string sharing =
        Select(fmt::format("({}) - {}", dense.empty() ? "0" : dense, product),
               fmt::format("{} AND {}", condition_, shares), DistanceColumn());
    if (dense.empty()) return sharing;
    const std::string others = Nearest(
        dense, fmt::format("{} AND ({}) IS NOT TRUE", condition_, shares), is_small_namespace);
    return fmt::format("({}) UNION ALL ({}) ORDER BY {} LIMIT {}", sharing, others,
                       DistanceColumn(), limit_);
  }

 private:
  std::string DistanceColumn() const { return std::to_string(reader_.column_count() + 1); }

  std::string Select(std::string_view distance, std::string_view condition,
                     std::string_view order) const {
    return fmt::format("SELECT {}, {} FROM {} WHERE {} ORDER BY {} LIMIT {}", reader_.columns(),
                       distance, index_.table(), condition, order, limit_);
  }

  // A plan serves all values of its parameters. Seeing the namespace, the planner would read all of
  // it by the key, however large it is. It cannot see into coalesce, and so takes the graph.
  std::string Nearest(std::string_view distance, const std::string& condition,
                      bool is_small_namespace) const {
    return Select(distance,
                  is_small_namespace ? condition : fmt::format("coalesce({}, false)", condition),
                  DistanceColumn());
  }

  const Index& index_;
  const RecordReader& reader_;
  const std::string condition_;
  Parameters& parameters_;
  const std::string limit_;
};

}  // namespace

Status PrepareSearches(Database& database) {
  return database.RunOnce(
      fmt::format("SELECT set_config(name, '{}', false), "
                  "set_config('hnsw.target_recall', current_setting('hnsw.target_recall'), false) "
                  "FROM pg_catalog.pg_settings "
                  "WHERE name = 'hnsw.ef_search' AND source = 'default'",
                  kCandidatesDefault));
}

Result<RecordPage> Query(const Target& target, QueryRequest request) {
  if (request.top_k < 1 || request.top_k > kTopKMax) {
    return Invalid("\"topK\" must be from 1 to {}", kTopKMax);
  }
  if (request.query.id.empty() == request.query.embeddings.empty()) {
    return Invalid("a query needs either a vector or an id");
  }
  Parameters parameters(target.index.names());
  HELIOS_TRY(std::string condition,
             RecordsCondition(target.index, request.space, request.filter, &parameters));
  RecordPage page{.space = request.space};
  if (!request.query.id.empty()) {
    HELIOS_TRY(RecordPage found,
               Fetch(target, {request.space, {request.query.id}, Projection::Of(true, false)}));
    if (found.records.empty()) return page;
    request.query = std::move(found.records[0]);
  }
  HELIOS_TRY(const SearchedVectors searched, CheckSearched(target.index, &request.query));
  HELIOS_TRY(SetCandidateCount(target.database, request));
  HELIOS_TRY(const bool is_small_namespace, IsSmallNamespace(target, request.space));
  RecordReader reader(target.index, request.projection);
  const std::string statement =
      SearchWriter(target.index, reader, std::move(condition), request.top_k, parameters)
          .Write(searched, is_small_namespace);
  const Metric metric =
      searched.dense != nullptr ? searched.dense_field->metric : Metric::kDotProduct;
  HELIOS_TRY(target.database.Run(
      statement, std::move(parameters), [&](const Chunk& rows, size_t row) -> Status {
        const Vector& distances = rows.column(reader.column_count());
        if (distances.type().oid != type_oid::kFloat8) return AlteredColumn();
        if (distances.IsNull(row)) return Status::Ok();  // It has no vector.
        HELIOS_TRY(reader.Read(rows, row));
        reader.records().back().score = ScoreOfDistance(metric, distances.At<double>(row));
        return Status::Ok();
      }));
  page.records = std::move(reader.records());
  return page;
}

}  // namespace helios::protocol::pinecone
