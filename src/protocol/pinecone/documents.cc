#include "protocol/pinecone/documents.h"

#include <algorithm>
#include <map>

#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/rest_messages.h"

namespace helios::protocol::pinecone {
namespace {

// Members that name a vector field become embeddings, and all others metadata.
Result<Record> ReadDocument(const Index& index, const JsonObject& document) {
  Record record;
  HELIOS_TRY(record.id, document.Text("_id"));
  JsonMap metadata;
  for (const JsonObject::Member& member : document.members()) {
    if (member.name == "_id" || member.name == "_remove_fields" || member.value == "null") continue;
    const Field* const field = index.FindField(member.name);
    if (field != nullptr && field->kind == Field::Kind::kDense) {
      HELIOS_TRY(std::vector<float> values, ReadFloats(member.value, member.name));
      record.Put(member.name, {.values = std::move(values)});
    } else if (field != nullptr && field->kind == Field::Kind::kSparse) {
      HELIOS_TRY(Embedding sparse, rest::ReadSparse(member.value, member.name));
      record.Put(member.name, std::move(sparse));
    } else if (member.name.starts_with('_')) {
      return Invalid("the name of the field \"{}\" begins with _", member.name);
    } else {
      metadata[member.name] = member.value;
    }
  }
  record.metadata = ToJson(metadata);
  return record;
}

// The fields that an answer shows.
class ShownFields {
 public:
  ShownFields(std::vector<std::string> names, bool shows_all_by_default)
      : names_(std::move(names)),
        shows_all_(names_.empty() ? shows_all_by_default : std::ranges::count(names_, "*") > 0) {}

  bool shows_any() const { return shows_all_ || !names_.empty(); }

  Projection ProjectionFor(const Index& index) const {
    Projection projection{.with_metadata = true};
    for (const Field& field : index.fields()) {
      if (Shows(field.name)) projection.vector_fields.push_back(field.name);
    }
    return projection;
  }

  // Without the closing brace.
  void Append(const Record& record, std::string* out) const {
    *out += "{\"_id\":";
    JsonEscape(record.id, out);
    for (const auto& [name, embedding] : record.embeddings) {
      *out += fmt::format(",{}:", JsonString(name));
      if (embedding.indices.empty()) {
        AppendFloats(embedding.values, out);
      } else {
        rest::AppendSparse(embedding, out);
      }
    }
    if (record.metadata.empty()) return;
    for (const JsonMember& member : JsonMembers(record.metadata)) {
      const std::string name = JsonUnescape(member.key).value();  // jsonb has no \u0000.
      if (name == "_id" || name == "_score" || !Shows(name)) continue;
      *out += fmt::format(",{}:{}", member.key, member.value);
    }
  }

 private:
  bool Shows(std::string_view name) const {
    return shows_all_ || std::ranges::count(names_, name) > 0;
  }

  const std::vector<std::string> names_;
  const bool shows_all_;
};

std::string MatchedRecords(uint64_t count) {
  return fmt::format(R"({{"matched_records":{}}})", count);
}

Result<std::string> UpsertDocuments(const Target& target, const std::string& space,
                                    const JsonObject& request) {
  HELIOS_TRY(const std::vector<JsonMember> documents, request.List("documents"));
  UpsertRequest upsert{.space = space};
  for (const JsonMember& element : documents) {
    HELIOS_TRY(const JsonObject document, JsonObject::Of(element.value, "a document"));
    HELIOS_TRY(upsert.records.emplace_back(), ReadDocument(target.index, document));
    HELIOS_TRY(CheckId(upsert.records.back().id));
  }
  HELIOS_TRY(const uint64_t count, Upsert(target, std::move(upsert)));
  return fmt::format(R"({{"upserted_count":{}}})", count);
}

Result<std::string> UpdateDocuments(const Target& target, const std::string& space,
                                    const JsonObject& request) {
  HELIOS_TRY(const std::vector<JsonMember> documents, request.List("documents"));
  if (documents.empty() != request.Has("filter")) {
    return Invalid("an update needs either documents or a filter");
  }
  std::vector<UpdateRequest> updates;
  for (const JsonMember& element : documents) {
    HELIOS_TRY(const JsonObject document, JsonObject::Of(element.value, "a document"));
    UpdateRequest& update = updates.emplace_back(UpdateRequest{.space = space});
    HELIOS_TRY(update.change, ReadDocument(target.index, document));
    HELIOS_TRY(CheckId(update.change.id));
    HELIOS_TRY(update.removed_fields, document.Texts("_remove_fields"));
  }
  if (documents.empty()) {
    HELIOS_TRY(const JsonObject fields, request.Object("set_fields"));
    UpdateRequest& update = updates.emplace_back(
        UpdateRequest{.space = space, .filter = std::string(request.Find("filter"))});
    HELIOS_TRY(update.change, ReadDocument(target.index, fields));
    HELIOS_TRY(update.removed_fields, request.Texts("remove_fields"));
  }
  // In the order in which upserts lock rows.
  std::ranges::stable_sort(updates, [](const UpdateRequest& left, const UpdateRequest& right) {
    return left.change.id < right.change.id;
  });
  uint64_t matched_count = 0;
  for (UpdateRequest& update : updates) {
    HELIOS_TRY(const uint64_t count, Update(target, std::move(update)));
    matched_count += count;
  }
  return MatchedRecords(matched_count);
}

Result<std::string> DeleteDocuments(const Target& target, const std::string& space,
                                    const JsonObject& request) {
  DeleteRequest deletion{.space = space, .filter = std::string(request.Find("filter"))};
  HELIOS_TRY(deletion.ids, request.Texts("ids"));
  HELIOS_TRY(deletion.deletes_all, request.Flag("delete_all"));
  HELIOS_TRY(const uint64_t count, Delete(target, deletion));
  return request.Has("filter") ? MatchedRecords(count) : "{}";
}

Result<RecordPage> PageOfDocuments(const Target& target, const std::string& space,
                                   const JsonObject& request, Projection projection) {
  ListRequest list{.space = space,
                   .filter = std::string(request.Find("filter")),
                   .projection = std::move(projection)};
  HELIOS_TRY(list.prefix, request.Text("prefix"));
  HELIOS_TRY(list.limit, request.Count("limit"));
  HELIOS_TRY(list.token, request.Text("pagination_token"));
  return List(target, list);
}

Result<std::string> FetchDocuments(const Target& target, const std::string& space,
                                   const JsonObject& request) {
  HELIOS_TRY(std::vector<std::string> ids, request.Texts("ids"));
  if (ids.empty() != request.Has("filter")) return Invalid("a fetch needs either ids or a filter");
  HELIOS_TRY(std::vector<std::string> names, request.Texts("include_fields"));
  const ShownFields shown(std::move(names), /*shows_all_by_default=*/true);
  const Projection projection = shown.ProjectionFor(target.index);
  HELIOS_TRY(const RecordPage page, request.Has("filter")
                                        ? PageOfDocuments(target, space, request, projection)
                                        : Fetch(target, {space, std::move(ids), projection}));
  std::string json = "{\"documents\":{";
  for (const Record& record : page.records) {
    AppendComma(&json);
    json += JsonString(record.id) + ':';
    shown.Append(record, &json);
    json += '}';
  }
  json += '}';
  rest::AppendPageEnd(page, "read_units", &json);
  return json;
}

Result<std::string> ListDocuments(const Target& target, const std::string& space,
                                  const JsonObject& request) {
  HELIOS_TRY(const RecordPage page, PageOfDocuments(target, space, request, {}));
  std::string json = "{\"documents\":[";
  for (const Record& record : page.records) {
    AppendComma(&json);
    json += fmt::format(R"({{"_id":{}}})", JsonString(record.id));
  }
  json += ']';
  rest::AppendPageEnd(page, "read_units", &json);
  return json;
}

Result<std::string> SearchDocuments(const Target& target, const std::string& space,
                                    const JsonObject& request) {
  HELIOS_TRY(DocumentSearch search, DecodeDocumentSearch(request));
  HELIOS_TRY(std::vector<std::string> names, request.Texts("include_fields"));
  const ShownFields shown(std::move(names), /*shows_all_by_default=*/false);
  HELIOS_TRY(const std::vector<Record> ranked,
             RankDocuments(target, space, request.Find("filter"), std::move(search)));
  RecordPage fetched{.space = space};
  if (shown.shows_any() && !ranked.empty()) {
    FetchRequest fetch{.space = space, .projection = shown.ProjectionFor(target.index)};
    for (const Record& record : ranked) fetch.ids.push_back(record.id);
    HELIOS_TRY(fetched, Fetch(target, fetch));
  }
  std::map<std::string_view, const Record*> by_id;
  for (const Record& record : shown.shows_any() ? fetched.records : ranked) {
    by_id[record.id] = &record;
  }
  std::string json = "{\"matches\":[";
  for (const Record& match : ranked) {
    const auto found = by_id.find(match.id);
    if (found == by_id.end()) continue;  // It was deleted meanwhile.
    AppendComma(&json);
    shown.Append(*found->second, &json);
    json += ",\"_score\":";
    AppendFloat(match.score, &json);
    json += '}';
  }
  json += ']';
  rest::AppendPageEnd(fetched, "read_units", &json);
  return json;
}

}  // namespace

Result<std::string> CallDocuments(const Target& target, const std::string& space,
                                  std::string_view action, std::string_view body) {
  HELIOS_TRY(const JsonObject request, JsonObject::Parse(body));
  if (action == "upsert") return UpsertDocuments(target, space, request);
  if (action == "update") return UpdateDocuments(target, space, request);
  if (action == "delete") return DeleteDocuments(target, space, request);
  if (action == "fetch") return FetchDocuments(target, space, request);
  if (action == "list") return ListDocuments(target, space, request);
  if (action == "search") return SearchDocuments(target, space, request);
  return Error(ErrorCode::kUndefinedObject).Message("documents have no call \"{}\"", action);
}

}  // namespace helios::protocol::pinecone
