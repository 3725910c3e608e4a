#include "protocol/pinecone/grpc_messages.h"

#include <algorithm>
#include <cmath>

#include "common/base/codec.h"
#include "common/types/text.h"
#include "messages.pb.h"
#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone::grpc {
namespace {

constexpr size_t kFrameBytes = 5;
// Of metadata that SQL has written. Clients' protobuf libraries stop at 100 levels of messages.
constexpr size_t kStructDepthMax = 24;
constexpr size_t kErrorTextBytesMax = 2000;

template <typename Message>
Result<Message> Unframe(std::string_view body) {
  if (body.size() < kFrameBytes ||
      LoadBigEndian<uint32_t>(body.data() + 1) != body.size() - kFrameBytes) {
    return Invalid("a call takes exactly one message");
  }
  if (body[0] != 0) return Unsupported("compressed gRPC messages");
  Message message;
  if (!message.ParseFromArray(body.data() + kFrameBytes,
                              static_cast<int>(body.size() - kFrameBytes))) {
    return Invalid("the message is malformed");
  }
  return message;
}

std::string Frame(const google::protobuf::MessageLite& message) {
  std::string body(1, '\0');
  AppendBigEndian<uint32_t>(&body, static_cast<uint32_t>(message.ByteSizeLong()));
  message.AppendToString(&body);
  return body;
}

// --- Struct and JSON. The library bounds the depth of what it parses.

Status AppendStruct(const wire::Struct& object, std::string* json);

Status AppendCheckedText(std::string_view text, std::string* json) {
  HELIOS_TRY(ValidateUtf8(text));
  JsonEscape(text, json);
  return Status::Ok();
}

Status AppendValue(const wire::Value& value, std::string* json) {
  switch (value.kind_case()) {
    case wire::Value::kNumber:
      if (!std::isfinite(value.number())) return Invalid("numbers in metadata must be finite");
      *json += fmt::format("{}", value.number());
      return Status::Ok();
    case wire::Value::kText:
      return AppendCheckedText(value.text(), json);
    case wire::Value::kFlag:
      *json += value.flag() ? "true" : "false";
      return Status::Ok();
    case wire::Value::kObject:
      return AppendStruct(value.object(), json);
    case wire::Value::kList:
      *json += '[';
      for (const wire::Value& element : value.list().values()) {
        AppendComma(json);
        HELIOS_TRY(AppendValue(element, json));
      }
      *json += ']';
      return Status::Ok();
    default:
      *json += "null";
      return Status::Ok();
  }
}

Status AppendStruct(const wire::Struct& object, std::string* json) {
  // Clients' maps have a random order. In one order, equal filters share a statement.
  std::vector<const wire::Struct::Entry*> entries;
  for (const wire::Struct::Entry& entry : object.fields()) entries.push_back(&entry);
  std::ranges::stable_sort(
      entries, [](const auto* left, const auto* right) { return left->key() < right->key(); });
  *json += '{';
  for (const wire::Struct::Entry* const entry : entries) {
    AppendComma(json);
    HELIOS_TRY(AppendCheckedText(entry->key(), json));
    *json += ':';
    HELIOS_TRY(AppendValue(entry->value(), json));
  }
  *json += '}';
  return Status::Ok();
}

Result<std::string> JsonOfStruct(const wire::Struct& object) {
  std::string json;
  if (object.fields_size() > 0) HELIOS_TRY(AppendStruct(object, &json));
  return json;
}

// Strings of jsonb have no zero character, which is all that unescaping can refuse.
std::string TextOfJsonb(std::string_view token) { return JsonUnescape(token).value(); }

void FillStruct(std::string_view jsonb, size_t depth, wire::Struct* object);

// What a Value cannot hold goes as its JSON text.
void FillValue(std::string_view jsonb, size_t depth, wire::Value* value) {
  const JsonType type = JsonTypeOf(jsonb);
  if (type == JsonType::kString) {
    value->set_text(TextOfJsonb(jsonb));
  } else if (type == JsonType::kBool) {
    value->set_flag(jsonb == "true");
  } else if (type == JsonType::kNull) {
    value->set_null(0);
  } else if (type == JsonType::kObject && depth < kStructDepthMax) {
    FillStruct(jsonb, depth + 1, value->mutable_object());
  } else if (type == JsonType::kArray && depth < kStructDepthMax) {
    wire::Value::List* const list = value->mutable_list();
    for (const JsonMember& element : JsonMembers(jsonb)) {
      FillValue(element.value, depth + 1, list->add_values());
    }
  } else if (const Result<double> number = ReadNumber(jsonb, ""); number.ok()) {
    value->set_number(*number);
  } else {
    value->set_text(std::string(jsonb));
  }
}

void FillStruct(std::string_view jsonb, size_t depth, wire::Struct* object) {
  for (const JsonMember& member : JsonMembers(jsonb)) {
    wire::Struct::Entry* const entry = object->add_fields();
    entry->set_key(TextOfJsonb(member.key));
    FillValue(member.value, depth, entry->mutable_value());
  }
}

// --- Records. Several messages have an id, values and a sparse vector, under different numbers.

template <typename Message>
Record RecordOfMessage(const Message& message) {
  Record record{.id = message.id()};
  record.Put(kDenseField, {.values = {message.values().begin(), message.values().end()}});
  const wire::Sparse& sparse = message.sparse();
  record.Put(kSparseField, {.values = {sparse.values().begin(), sparse.values().end()},
                            .indices = {sparse.indices().begin(), sparse.indices().end()}});
  return record;
}

template <typename Message>
void FillRecord(const Record& record, Message* message) {
  message->set_id(record.id);
  if (const Embedding* const dense = record.Find(kDenseField)) {
    message->mutable_values()->Add(dense->values.begin(), dense->values.end());
  }
  if (const Embedding* const sparse = record.Find(kSparseField)) {
    wire::Sparse* const out = message->mutable_sparse();
    out->mutable_indices()->Add(sparse->indices.begin(), sparse->indices.end());
    out->mutable_values()->Add(sparse->values.begin(), sparse->values.end());
  }
  if (!record.metadata.empty()) FillStruct(record.metadata, 0, message->mutable_metadata());
}

template <typename Message>
std::optional<uint32_t> LimitOf(const Message& message) {
  return message.has_limit() ? std::optional(message.limit()) : std::nullopt;
}

template <typename Message>
std::string FramePage(const RecordPage& page, Message* message) {
  message->set_space(page.space);
  message->mutable_usage()->set_read_units(kReadUnits);
  if constexpr (!std::is_same_v<Message, wire::QueryResponse>) {
    if (!page.next_token.empty()) message->mutable_pagination()->set_next(page.next_token);
  }
  return Frame(*message);
}

uint32_t Capped(uint64_t count) {
  return static_cast<uint32_t>(std::min<uint64_t>(count, INT32_MAX));
}

void FillNamespace(const Namespace& space, wire::NamespaceResponse* message) {
  message->set_name(space.name);
  message->set_record_count(space.record_count);
  for (const std::string& field : space.filterable_fields) {
    wire::Schema::Entry* const entry = message->mutable_schema()->add_fields();
    entry->set_key(field);
    entry->mutable_value()->set_filterable(true);
    message->mutable_indexed_fields()->add_names(field);
  }
}

}  // namespace

Result<UpsertRequest> DecodeUpsert(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::UpsertRequest>(body));
  UpsertRequest request{.space = message.space()};
  for (const wire::Vector& vector : message.vectors()) {
    Record& record = request.records.emplace_back(RecordOfMessage(vector));
    HELIOS_TRY(CheckId(record.id));
    HELIOS_TRY(record.metadata, JsonOfStruct(vector.metadata()));
  }
  return request;
}

Result<UpdateRequest> DecodeUpdate(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::UpdateRequest>(body));
  UpdateRequest request{.space = message.space(),
                        .change = RecordOfMessage(message),
                        .is_dry_run = message.dry_run()};
  HELIOS_TRY(request.change.metadata, JsonOfStruct(message.metadata()));
  HELIOS_TRY(request.filter, JsonOfStruct(message.filter()));
  return request;
}

Result<DeleteRequest> DecodeDelete(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::DeleteRequest>(body));
  DeleteRequest request{.space = message.space(),
                        .ids = {message.ids().begin(), message.ids().end()},
                        .deletes_all = message.delete_all()};
  HELIOS_TRY(request.filter, JsonOfStruct(message.filter()));
  return request;
}

Result<FetchRequest> DecodeFetch(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::FetchRequest>(body));
  return FetchRequest{.space = message.space(),
                      .ids = {message.ids().begin(), message.ids().end()}};
}

Result<ListRequest> DecodeFetchByMetadata(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::FetchByMetadataRequest>(body));
  ListRequest request{.space = message.space(),
                      .limit = LimitOf(message),
                      .token = message.token(),
                      .projection = Projection::Of(true, true)};
  HELIOS_TRY(request.filter, JsonOfStruct(message.filter()));
  return request;
}

Result<ListRequest> DecodeList(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::ListRequest>(body));
  return ListRequest{.space = message.space(),
                     .prefix = message.prefix(),
                     .limit = LimitOf(message),
                     .token = message.token()};
}

Result<QueryRequest> DecodeQuery(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::QueryRequest>(body));
  if (message.queries_size() > 0) return Unsupported("several queries in one request");
  QueryRequest request{
      .space = message.space(),
      .query = RecordOfMessage(message),
      .top_k = message.top_k(),
      .projection = Projection::Of(message.include_values(), message.include_metadata())};
  if (message.has_scan_factor()) request.scan_factor = message.scan_factor();
  if (message.has_max_candidates()) request.candidates_max = message.max_candidates();
  HELIOS_TRY(request.filter, JsonOfStruct(message.filter()));
  return request;
}

Result<std::string> DecodeStats(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::StatsRequest>(body));
  return JsonOfStruct(message.filter());
}

Result<Namespace> DecodeNamespace(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::NamespaceRequest>(body));
  Namespace space{.name = message.name()};
  for (const wire::Schema::Entry& field : message.schema().fields()) {
    HELIOS_TRY(ValidateUtf8(field.key()));
    if (field.value().filterable()) space.filterable_fields.push_back(field.key());
  }
  return space;
}

Result<ListNamespacesRequest> DecodeListNamespaces(std::string_view body) {
  HELIOS_TRY(const auto message, Unframe<wire::ListNamespacesRequest>(body));
  return ListNamespacesRequest{
      .prefix = message.prefix(), .limit = LimitOf(message), .token = message.token()};
}

std::string EncodeEmpty() { return Frame(wire::CountResponse()); }

std::string EncodeCount(uint64_t count) {
  wire::CountResponse message;
  message.set_count(Capped(count));
  return Frame(message);
}

std::string EncodeFetched(const RecordPage& page) {
  wire::FetchResponse message;
  for (const Record& record : page.records) {
    wire::FetchResponse::Entry* const entry = message.add_vectors();
    entry->set_key(record.id);
    FillRecord(record, entry->mutable_value());
  }
  return FramePage(page, &message);
}

std::string EncodeListed(const RecordPage& page) {
  wire::ListResponse message;
  for (const Record& record : page.records) message.add_vectors()->set_id(record.id);
  return FramePage(page, &message);
}

std::string EncodeMatches(const RecordPage& page) {
  wire::QueryResponse message;
  for (const Record& record : page.records) {
    wire::QueryResponse::Match* const match = message.add_matches();
    match->set_score(record.score);
    FillRecord(record, match);
  }
  return FramePage(page, &message);
}

std::string EncodeStats(const IndexStats& stats) {
  wire::StatsResponse message;
  for (const Namespace& space : stats.namespaces) {
    wire::StatsResponse::Entry* const entry = message.add_namespaces();
    entry->set_key(space.name);
    entry->mutable_value()->set_count(Capped(space.record_count));
  }
  if (stats.dimension_count.has_value()) message.set_dimension(*stats.dimension_count);
  message.set_total_count(Capped(stats.record_count));
  message.set_metric(std::string(MetricName(stats.metric)));
  message.set_vector_type(stats.dimension_count.has_value() ? "dense" : "sparse");
  return Frame(message);
}

std::string EncodeNamespace(const Namespace& space) {
  wire::NamespaceResponse message;
  FillNamespace(space, &message);
  return Frame(message);
}

std::string EncodeNamespaces(const NamespacePage& page) {
  wire::ListNamespacesResponse message;
  for (const Namespace& space : page.namespaces) FillNamespace(space, message.add_namespaces());
  if (!page.next_token.empty()) message.mutable_pagination()->set_next(page.next_token);
  message.set_total_count(static_cast<int32_t>(Capped(page.total_count)));
  return Frame(message);
}

std::string EncodeErrorText(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    // Clients bound the size of trailers. The cut lies between characters.
    if (encoded.size() > kErrorTextBytesMax && (c & 0xc0) != 0x80) break;
    if (c > ' ' && c <= '~' && c != '%') {
      encoded += c;
    } else {
      encoded += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return encoded;
}

}  // namespace helios::protocol::pinecone::grpc
