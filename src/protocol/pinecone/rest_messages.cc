#include "protocol/pinecone/rest_messages.h"

#include <charconv>

#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone::rest {
namespace {

// The members that hold the two embeddings have other names in a query than in a record.
Result<Record> ReadRecord(const JsonObject& object, std::string_view dense_name = "values",
                          std::string_view sparse_name = "sparseValues") {
  Record record;
  HELIOS_TRY(record.id, object.Text("id"));
  HELIOS_TRY(std::vector<float> values, ReadFloats(object.Find(dense_name), dense_name));
  record.Put(kDenseField, {.values = std::move(values)});
  HELIOS_TRY(Embedding sparse, ReadSparse(object.Find(sparse_name), sparse_name));
  record.Put(kSparseField, std::move(sparse));
  return record;
}

Result<std::optional<uint32_t>> LimitOfUrl(const http::Request& request) {
  const std::optional<std::string> text = request.Parameter("limit");
  if (!text.has_value()) return std::optional<uint32_t>();
  uint32_t limit = 0;
  const char* const end = text->data() + text->size();
  const std::from_chars_result read = std::from_chars(text->data(), end, limit);
  if (read.ec != std::errc() || read.ptr != end) return Invalid("\"limit\" must be a whole number");
  return std::optional(limit);
}

// Without the closing brace.
void AppendRecordMembers(const Record& record, std::string* out) {
  *out += "{\"id\":";
  JsonEscape(record.id, out);
  *out += ",\"values\":";
  const Embedding* const dense = record.Find(kDenseField);
  AppendFloats(dense != nullptr ? dense->values : std::span<const float>(), out);
  if (const Embedding* const sparse = record.Find(kSparseField)) {
    *out += ",\"sparseValues\":";
    AppendSparse(*sparse, out);
  }
  if (!record.metadata.empty()) {
    *out += ",\"metadata\":";
    *out += record.metadata;
  }
}

void AppendNextToken(std::string_view token, std::string* out) {
  if (!token.empty()) *out += fmt::format(R"(,"pagination":{{"next":{}}})", JsonString(token));
}

}  // namespace

Result<Embedding> ReadSparse(std::string_view value, std::string_view what) {
  HELIOS_TRY(const JsonObject object, JsonObject::Of(value, what));
  Embedding sparse;
  HELIOS_TRY(sparse.indices, ReadCounts(object.Find("indices"), "indices"));
  HELIOS_TRY(sparse.values, ReadFloats(object.Find("values"), "values"));
  return sparse;
}

void AppendSparse(const Embedding& sparse, std::string* out) {
  *out += "{\"indices\":[";
  for (const uint32_t index : sparse.indices) {
    AppendComma(out);
    *out += std::to_string(index);
  }
  *out += "],\"values\":";
  AppendFloats(sparse.values, out);
  *out += '}';
}

void AppendPageEnd(const RecordPage& page, std::string_view units, std::string* out) {
  AppendNextToken(page.next_token, out);
  *out += fmt::format(R"(,"namespace":{},"usage":{{"{}":{}}}}})", JsonString(page.space), units,
                      kReadUnits);
}

Result<UpsertRequest> DecodeUpsert(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  UpsertRequest request;
  HELIOS_TRY(request.space, object.Text("namespace"));
  HELIOS_TRY(const std::vector<JsonMember> vectors, object.List("vectors"));
  for (const JsonMember& element : vectors) {
    HELIOS_TRY(const JsonObject vector, JsonObject::Of(element.value, "a vector"));
    HELIOS_TRY(Record record, ReadRecord(vector));
    HELIOS_TRY(CheckId(record.id));
    record.metadata = vector.Find("metadata");
    request.records.push_back(std::move(record));
  }
  return request;
}

Result<UpdateRequest> DecodeUpdate(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  UpdateRequest request{.filter = std::string(object.Find("filter"))};
  HELIOS_TRY(request.space, object.Text("namespace"));
  HELIOS_TRY(request.change, ReadRecord(object));
  request.change.metadata = object.Find("setMetadata");
  HELIOS_TRY(request.is_dry_run, object.Flag("dryRun"));
  return request;
}

Result<DeleteRequest> DecodeDelete(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  DeleteRequest request{.filter = std::string(object.Find("filter"))};
  HELIOS_TRY(request.space, object.Text("namespace"));
  HELIOS_TRY(request.ids, object.Texts("ids"));
  HELIOS_TRY(request.deletes_all, object.Flag("deleteAll"));
  return request;
}

Result<ListRequest> DecodeFetchByMetadata(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  ListRequest request{.filter = std::string(object.Find("filter")),
                      .projection = Projection::Of(true, true)};
  HELIOS_TRY(request.space, object.Text("namespace"));
  HELIOS_TRY(request.limit, object.Count("limit"));
  HELIOS_TRY(request.token, object.Text("paginationToken"));
  return request;
}

Result<QueryRequest> DecodeQuery(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  HELIOS_TRY(const std::vector<JsonMember> queries, object.List("queries"));
  if (!queries.empty()) return Unsupported("several queries in one request");
  QueryRequest request{.filter = std::string(object.Find("filter"))};
  HELIOS_TRY(request.space, object.Text("namespace"));
  HELIOS_TRY(request.query, ReadRecord(object, "vector", "sparseVector"));
  HELIOS_TRY(const std::optional<uint32_t> top_k, object.Count("topK"));
  request.top_k = top_k.value_or(0);
  HELIOS_TRY(const bool with_values, object.Flag("includeValues"));
  HELIOS_TRY(const bool with_metadata, object.Flag("includeMetadata"));
  request.projection = Projection::Of(with_values, with_metadata);
  HELIOS_TRY(request.scan_factor, object.Number("scanFactor"));
  HELIOS_TRY(request.candidates_max, object.Count("maxCandidates"));
  return request;
}

Result<std::string> DecodeStats(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  return std::string(object.Find("filter"));
}

Result<Namespace> DecodeNamespace(std::string_view body) {
  HELIOS_TRY(const JsonObject object, JsonObject::Parse(body));
  Namespace space;
  HELIOS_TRY(space.name, object.Text("name"));
  HELIOS_TRY(const JsonObject schema, object.Object("schema"));
  HELIOS_TRY(const JsonObject fields, schema.Object("fields"));
  for (const JsonObject::Member& field : fields.members()) {
    HELIOS_TRY(const JsonObject properties, JsonObject::Of(field.value, "a field of the schema"));
    HELIOS_TRY(const bool is_filterable, properties.Flag("filterable"));
    if (is_filterable) space.filterable_fields.push_back(field.name);
  }
  return space;
}

FetchRequest DecodeFetch(const http::Request& request) {
  return {.space = request.Parameter("namespace").value_or(""), .ids = request.Parameters("ids")};
}

Result<ListRequest> DecodeList(const http::Request& request) {
  HELIOS_TRY(const std::optional<uint32_t> limit, LimitOfUrl(request));
  return ListRequest{.space = request.Parameter("namespace").value_or(""),
                     .prefix = request.Parameter("prefix").value_or(""),
                     .limit = limit,
                     .token = request.Parameter("paginationToken").value_or("")};
}

Result<ListNamespacesRequest> DecodeListNamespaces(const http::Request& request) {
  HELIOS_TRY(ListRequest list, DecodeList(request));
  return ListNamespacesRequest{std::move(list.prefix), list.limit, std::move(list.token)};
}

std::string EncodeFetched(const RecordPage& page) {
  std::string json = "{\"vectors\":{";
  for (const Record& record : page.records) {
    AppendComma(&json);
    JsonEscape(record.id, &json);
    json += ':';
    AppendRecordMembers(record, &json);
    json += '}';
  }
  json += '}';
  AppendPageEnd(page, "readUnits", &json);
  return json;
}

std::string EncodeListed(const RecordPage& page) {
  std::string json = "{\"vectors\":[";
  for (const Record& record : page.records) {
    AppendComma(&json);
    json += fmt::format(R"({{"id":{}}})", JsonString(record.id));
  }
  json += ']';
  AppendPageEnd(page, "readUnits", &json);
  return json;
}

std::string EncodeMatches(const RecordPage& page) {
  std::string json = "{\"matches\":[";
  for (const Record& record : page.records) {
    AppendComma(&json);
    AppendRecordMembers(record, &json);
    json += ",\"score\":";
    AppendFloat(record.score, &json);
    json += '}';
  }
  json += ']';
  AppendPageEnd(page, "readUnits", &json);
  return json;
}

std::string EncodeStats(const IndexStats& stats) {
  JsonMap spaces;
  for (const Namespace& space : stats.namespaces) {
    spaces[space.name] = fmt::format(R"({{"vectorCount":{}}})", space.record_count);
  }
  JsonMap shown = {{"namespaces", ToJson(spaces)},
                   {"indexFullness", "0.0"},
                   {"totalVectorCount", std::to_string(stats.record_count)},
                   {"metric", JsonString(MetricName(stats.metric))},
                   {"vectorType", stats.dimension_count.has_value() ? "\"dense\"" : "\"sparse\""}};
  if (stats.dimension_count.has_value()) {
    shown["dimension"] = std::to_string(*stats.dimension_count);
  }
  return ToJson(shown);
}

std::string EncodeNamespace(const Namespace& space) {
  JsonMap shown = {{"name", JsonString(space.name)},
                   {"record_count", std::to_string(space.record_count)}};
  if (space.filterable_fields.empty()) return ToJson(shown);
  JsonMap fields;
  std::vector<std::string> names;
  for (const std::string& field : space.filterable_fields) {
    fields[field] = R"({"filterable":true})";
    names.push_back(JsonString(field));
  }
  shown["schema"] = ToJson({{"fields", ToJson(fields)}});
  shown["indexed_fields"] = ToJson({{"fields", JsonbFromElements(names)}});
  return ToJson(shown);
}

std::string EncodeNamespaces(const NamespacePage& page) {
  std::string json = "{\"namespaces\":[";
  for (const Namespace& space : page.namespaces) {
    AppendComma(&json);
    json += EncodeNamespace(space);
  }
  json += ']';
  AppendNextToken(page.next_token, &json);
  return json + fmt::format(R"(,"total_count":{}}})", page.total_count);
}

}  // namespace helios::protocol::pinecone::rest
