// The calls about the records of an index. REST and gRPC differ only in how they fill these
// requests and write these answers.
//
// Each call runs in the transaction of its database, with the role's rights. It checks the whole
// request, and fails with 22023 or the error of a statement. Filters and metadata are JSON that
// JsonObject::Parse has taken; empty ones are absent. Thread safety: that of the database.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/pinecone/database.h"
#include "protocol/pinecone/record.h"

namespace helios::protocol::pinecone {

// The index of a request, and the session that serves it.
struct Target {
  Database& database;
  const Index& index;
};

// What an answer shows of a record beside its id.
struct Projection {
  std::vector<std::string> vector_fields;  // Those that the index lacks are passed over.
  bool with_metadata = false;
  // Fetch and List leave out records without a vector, for which clients refuse the whole answer.
  bool needs_vector = false;

  // For the calls about vectors.
  static Projection Of(bool with_values, bool with_metadata);
};

// Nothing is billed, so each read reports the least that Pinecone would.
inline constexpr uint32_t kReadUnits = 1;

struct RecordPage {
  std::string space;  // The namespace, as the request has named it.
  std::vector<Record> records;
  std::string next_token;  // Empty: nothing follows.
};

// --- changes.cc

struct UpsertRequest {
  std::string space;
  std::vector<Record> records;
};
// Of several records with one id, the last one stays. Gives the number of records.
Result<uint64_t> Upsert(const Target& target, UpsertRequest request);

// Changes the record with the id, or those that pass the filter.
struct UpdateRequest {
  std::string space;
  Record change;  // Its embeddings replace the record's, and its metadata is added.
  std::vector<std::string> removed_fields;
  std::string filter;
  bool is_dry_run = false;
};
// Gives the number of records that match.
Result<uint64_t> Update(const Target& target, UpdateRequest request);

// With one of the three.
struct DeleteRequest {
  std::string space;
  std::vector<std::string> ids;
  std::string filter;
  bool deletes_all = false;
};
// Gives the number of records that it has deleted.
Result<uint64_t> Delete(const Target& target, const DeleteRequest& request);

// --- reads.cc

struct FetchRequest {
  std::string space;
  std::vector<std::string> ids;
  Projection projection = Projection::Of(true, true);
};
// By id. Unknown ids are left out.
Result<RecordPage> Fetch(const Target& target, const FetchRequest& request);

struct ListRequest {
  std::string space;
  std::string prefix;
  std::string filter;
  std::optional<uint32_t> limit;
  std::string token;
  Projection projection;
};
// In the order of the ids' bytes.
Result<RecordPage> List(const Target& target, const ListRequest& request);

// --- search.cc

inline constexpr uint32_t kTopKMax = 10'000;

// By the embeddings of `query`, or by those of the record with its id. With a dense and a sparse
// one, the score is the sum of both inner products.
struct QueryRequest {
  std::string space;
  Record query;
  uint32_t top_k = 0;
  std::string filter;
  Projection projection;
  // These two lengthen or shorten the list of candidates that the graph search keeps.
  std::optional<double> scan_factor;
  std::optional<uint32_t> candidates_max;
};
// The best one first.
Result<RecordPage> Query(const Target& target, QueryRequest request);
// Gives a new session the length of that list, unless a setting has chosen it.
Status PrepareSearches(Database& database);

// --- namespaces.cc

struct Namespace {
  std::string name;  // The default one is "__default__".
  uint64_t record_count = 0;
  std::vector<std::string> filterable_fields;  // As CreateNamespace was told.
};

struct IndexStats {
  std::vector<Namespace> namespaces;  // Without their fields.
  uint64_t record_count = 0;
  std::optional<uint32_t> dimension_count;  // None: the index is sparse.
  Metric metric = Metric::kDotProduct;
};
// Counts the records that pass the filter.
Result<IndexStats> DescribeIndexStats(const Target& target, std::string_view filter);

struct ListNamespacesRequest {
  std::string prefix;
  std::optional<uint32_t> limit;
  std::string token;
};
struct NamespacePage {
  std::vector<Namespace> namespaces;
  uint64_t total_count = 0;  // On all pages.
  std::string next_token;
};
Result<NamespacePage> ListNamespaces(const Target& target, const ListNamespacesRequest& request);
// 42710 when it exists.
Result<Namespace> CreateNamespace(const Target& target, Namespace space);
// These two give 42704 when it does not exist.
Result<Namespace> DescribeNamespace(const Target& target, std::string_view name);
Status DeleteNamespace(const Target& target, std::string_view name);

}  // namespace helios::protocol::pinecone
