#include "storage_api/vector_values.h"

#include "common/types/embedding.h"

namespace helios::hidb {

bool HasDistances(const VectorIndexOptions& options, std::string_view value) {
  if (options.is_text()) return true;
  if (options.type == type_oid::kBit) return value.size() == options.dimension_count;
  if (EmbeddingView(options.type, value).dimension_count() != options.dimension_count) return false;
  return options.metric != ann::Metric::kCosine || !IsZeroEmbedding(options.type, value);
}

}  // namespace helios::hidb
