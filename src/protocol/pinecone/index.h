// What an index is: its fields, the columns that hold them, and what clients have said about it.
// The definition is JSON in the comment of the index's table (ADR 58).
//
// Thread safety: as a value type. Errors: 22023, or 0A000 for what needs a model or a backup.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/pinecone/json.h"
#include "query/session/placeholders.h"

namespace helios::protocol::pinecone {

// The names under which the calls about vectors know an index's one dense and one sparse field.
inline constexpr std::string_view kDenseField = "_values";
inline constexpr std::string_view kSparseField = "_sparse_values";

// A table is an index if its comment begins so.
inline constexpr std::string_view kCommentStart = "{\"pinecone\":";

enum class Metric : uint8_t { kCosine, kEuclidean, kDotProduct };
std::string_view MetricName(Metric metric);

// A field that is searched. All others lie in the metadata and nowhere else.
struct Field {
  enum class Kind : uint8_t { kDense, kSparse, kText };
  std::string name;
  Kind kind = Kind::kDense;
  uint32_t dimension_count = 0;  // Of kDense.
  Metric metric = Metric::kDotProduct;
  std::string configuration;  // Of kText: the name of a text search configuration.
  // A placeholder. It holds the vector, the indices of a sparse vector, or the words of a text.
  std::string column;
  std::string values_column;  // Of kSparse, a placeholder too.
};

class Index {
 public:
  // From the body of POST /indexes, in either of its shapes.
  static Result<Index> FromRequest(std::string name, const JsonObject& request);
  // From any comment of a table.
  static Result<Index> FromComment(std::string name, std::string_view comment);
  // Applies the body of PATCH /indexes/{name}. An error may leave a part of it applied.
  Status Configure(const JsonObject& request);

  std::string Comment() const;
  // In both shapes at once.
  std::string Describe(std::string_view host) const;
  // The statements that make the table and its indexes. Requires: `placeholders` is a copy of
  // names().
  std::vector<std::string> Definition(compute::Placeholders* placeholders) const;

  const std::string& name() const { return name_; }
  const std::string& table() const { return table_; }  // A placeholder.
  // What the placeholders of the table and the columns stand for.
  const compute::Placeholders& names() const { return names_; }
  bool is_protected() const { return is_protected_; }
  const std::vector<Field>& fields() const { return fields_; }
  // Null: there is none. kDenseField and kSparseField find the only field of their kind.
  const Field* FindField(std::string_view name) const;

 private:
  Status ReadSchema(const JsonObject& request);
  Status AddField(const std::string& name, const JsonObject& definition);
  void NameColumns(Field* field);
  Status ReadDeployment(const JsonObject& request);
  Status SetDeployment(JsonMap deployment);
  Status ReadCapacity(const JsonObject& holder);
  Status ReadOptions(const JsonObject& request);
  std::string DescribeCapacity() const;
  std::string DescribeSpec() const;

  std::string name_;
  compute::Placeholders names_;
  std::string table_;
  std::vector<Field> fields_;
  JsonMap schema_;  // Of each field, as Describe shows it.
  // Where Pinecone would run the index, and on what. Both are only shown again.
  JsonMap deployment_;
  JsonMap capacity_ = {{"mode", "\"OnDemand\""}};
  JsonMap tags_;
  bool is_protected_ = false;
};

// Lower-case letters, digits and inner hyphens, at most 45.
Status CheckIndexName(std::string_view name);

}  // namespace helios::protocol::pinecone
