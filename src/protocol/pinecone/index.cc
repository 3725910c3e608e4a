#include "protocol/pinecone/index.h"

#include <algorithm>
#include <utility>

#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kIndexNameBytesMax = 45;
constexpr uint32_t kDimensionsMax = 16000;
constexpr size_t kFieldNameBytesMax = 64;
constexpr size_t kSchemaFieldsMax = 200;
constexpr size_t kTagsMax = 20;
constexpr size_t kTagNameBytesMax = 80;
constexpr size_t kTagValueBytesMax = 120;

constexpr std::string_view kMetricNames[] = {"cosine", "euclidean", "dotproduct"};
constexpr std::string_view kOperatorClasses[] = {"vector_cosine_ops", "vector_l2_ops",
                                                 "vector_ip_ops"};
constexpr std::string_view kMetadataTypes[] = {"string", "string_list", "boolean", "integer",
                                               "float"};
constexpr std::pair<std::string_view, std::string_view> kLanguages[] = {
    {"ar", "arabic"},     {"da", "danish"},   {"de", "german"},  {"el", "greek"},
    {"en", "english"},    {"es", "spanish"},  {"fi", "finnish"}, {"fr", "french"},
    {"hu", "hungarian"},  {"it", "italian"},  {"nl", "dutch"},   {"no", "norwegian"},
    {"pt", "portuguese"}, {"ro", "romanian"}, {"ru", "russian"}, {"sv", "swedish"},
    {"ta", "tamil"},      {"tr", "turkish"}};

Status ReadDenseField(const JsonObject& definition, Field* field, JsonMap* shown) {
  HELIOS_TRY(const std::optional<uint32_t> dimension_count, definition.Count("dimension"));
  field->dimension_count = dimension_count.value_or(0);
  if (field->dimension_count < 1 || field->dimension_count > kDimensionsMax) {
    return Invalid("\"dimension\" must be from 1 to {}", kDimensionsMax);
  }
  HELIOS_TRY(const std::string metric, definition.Text("metric"));
  const auto* found = metric.empty() ? kMetricNames : std::ranges::find(kMetricNames, metric);
  if (found == std::end(kMetricNames)) {
    return Invalid("\"metric\" must be cosine, euclidean or dotproduct, not \"{}\"", metric);
  }
  field->metric = static_cast<Metric>(found - kMetricNames);
  (*shown)["dimension"] = std::to_string(field->dimension_count);
  (*shown)["metric"] = JsonString(*found);
  return Status::Ok();
}

Status ReadTextField(const JsonObject& definition, Field* field, JsonMap* shown) {
  HELIOS_TRY(const JsonObject search, definition.Object("full_text_search"));
  if (search.Has("ngram")) return Unsupported("full-text search by n-grams");
  if (search.Find("lowercase") == "false") return Unsupported("full-text search that minds case");
  HELIOS_TRY(std::string language, search.Text("language"));
  if (language.empty()) language = "en";
  const auto* found = std::ranges::find_if(kLanguages, [&](const auto& names) {
    return names.first == language || names.second == language;
  });
  if (found == std::end(kLanguages)) return Invalid("unknown language \"{}\"", language);
  HELIOS_TRY(const bool stems, search.Flag("stemming"));
  HELIOS_TRY(const bool drops_stop_words, search.Flag("stop_words"));
  if (stems != drops_stop_words) return Unsupported("one of stemming and stop_words alone");
  field->kind = Field::Kind::kText;
  field->configuration = stems ? found->second : "simple";
  (*shown)["full_text_search"] =
      fmt::format(R"({{"language":"{}","stemming":{},"stop_words":{},"lowercase":true}})",
                  found->first, stems, stems);
  return Status::Ok();
}

// The older shape says at the top what the newer one says in a field.
Result<std::pair<std::string_view, std::string>> FieldOfOlderShape(const JsonObject& request) {
  HELIOS_TRY(const std::string type, request.Text("vector_type"));
  HELIOS_TRY(const std::string metric, request.Text("metric"));
  if (type == "sparse") {
    if (request.Has("dimension")) return Invalid("a sparse index has no dimension");
    if (!metric.empty() && metric != "dotproduct") {
      return Invalid("the metric of a sparse index must be dotproduct");
    }
    return std::pair(kSparseField, std::string(R"({"type":"sparse_vector"})"));
  }
  if (!type.empty() && type != "dense") return Invalid("\"vector_type\" must be dense or sparse");
  HELIOS_TRY(const std::optional<uint32_t> dimension_count, request.Count("dimension"));
  return std::pair(kDenseField,
                   fmt::format(R"({{"type":"dense_vector","dimension":{},"metric":{}}})",
                               dimension_count.value_or(0), JsonString(metric)));
}

}  // namespace

std::string_view MetricName(Metric metric) { return kMetricNames[static_cast<size_t>(metric)]; }

Status CheckIndexName(std::string_view name) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  if (name.empty() || name.size() > kIndexNameBytesMax || !std::ranges::all_of(name, is_allowed) ||
      name.front() == '-' || name.back() == '-') {
    return Invalid("the name of an index has 1 to {} lower-case letters, digits and inner hyphens",
                   kIndexNameBytesMax);
  }
  return Status::Ok();
}

Result<Index> Index::FromRequest(std::string name, const JsonObject& request) {
  if (request.Has("embed")) return Unsupported("indexes that embed text");
  if (request.Has("cmek_id")) return Unsupported("an encryption key for each index");
  if (request.Has("source_collection") || request.Has("source_backup_id")) {
    return Unsupported("indexes made from a collection or a backup");
  }
  Index index;
  index.table_ = index.names_.AddName(name);
  index.name_ = std::move(name);
  HELIOS_TRY(index.ReadSchema(request));
  HELIOS_TRY(index.ReadDeployment(request));
  HELIOS_TRY(index.ReadOptions(request));
  return index;
}

Result<Index> Index::FromComment(std::string name, std::string_view comment) {
  HELIOS_TRY(const JsonObject whole, JsonObject::Parse(comment));
  HELIOS_TRY(const JsonObject definition, whole.Object("pinecone"));
  return FromRequest(std::move(name), definition);
}

Status Index::ReadSchema(const JsonObject& request) {
  HELIOS_TRY(const JsonObject schema, request.Object("schema"));
  HELIOS_TRY(const JsonObject fields, schema.Object("fields"));
  if (fields.members().size() > kSchemaFieldsMax) {
    return Invalid("a schema has at most {} fields", kSchemaFieldsMax);
  }
  // In the order of their names, as the comment has them.
  for (const auto& [name, value] : ToMap(fields)) {
    HELIOS_TRY(const JsonObject definition, JsonObject::Of(value, "a field of the schema"));
    HELIOS_TRY(AddField(name, definition));
  }
  if (fields_.empty()) {
    HELIOS_TRY(const auto field, FieldOfOlderShape(request));
    HELIOS_TRY(const JsonObject definition, JsonObject::Parse(field.second));
    HELIOS_TRY(AddField(std::string(field.first), definition));
  }
  // Such an index takes sparse values without having declared them.
  if (fields_.size() == 1 && fields_[0].name == kDenseField &&
      fields_[0].metric == Metric::kDotProduct) {
    fields_.push_back({.name = std::string(kSparseField), .kind = Field::Kind::kSparse});
  }
  for (Field& field : fields_) NameColumns(&field);
  return Status::Ok();
}

void Index::NameColumns(Field* field) {
  switch (field->kind) {
    case Field::Kind::kDense:
      field->column = names_.AddName(field->name == kDenseField ? "embedding" : field->name);
      break;
    case Field::Kind::kSparse: {
      const std::string stem = field->name == kSparseField ? "sparse" : field->name;
      field->column = names_.AddName(stem + "_indices");
      field->values_column = names_.AddName(stem + "_values");
      break;
    }
    case Field::Kind::kText:
      field->column = names_.AddName(field->name + "_words");
      break;
  }
}

Status Index::AddField(const std::string& name, const JsonObject& definition) {
  HELIOS_TRY(const std::string type, definition.Text("type"));
  const bool is_reserved = (name == kDenseField && type == "dense_vector") ||
                           (name == kSparseField && type == "sparse_vector");
  if (name.empty() || name.size() > kFieldNameBytesMax || name[0] == '$' ||
      (name[0] == '_' && !is_reserved)) {
    return Invalid("\"{}\" cannot be the name of a field", name);
  }
  if (type == "semantic_text" || definition.Has("embed") || definition.Has("sparse_embed")) {
    return Unsupported("fields that embed text");
  }
  JsonMap shown;
  if (!type.empty()) shown["type"] = JsonString(type);
  HELIOS_TRY(const std::string description, definition.Text("description"));
  if (!description.empty()) shown["description"] = JsonString(description);
  if (type == "dense_vector") {
    HELIOS_TRY(ReadDenseField(definition, &fields_.emplace_back(Field{.name = name}), &shown));
  } else if (type == "sparse_vector") {
    fields_.push_back({.name = name, .kind = Field::Kind::kSparse});
  } else if (type.empty() || std::ranges::count(kMetadataTypes, type) > 0) {
    HELIOS_TRY(const bool is_filterable, definition.Flag("filterable"));
    shown["filterable"] = is_filterable ? "true" : "false";
    if (type == "string" && definition.Has("full_text_search")) {
      HELIOS_TRY(ReadTextField(definition, &fields_.emplace_back(Field{.name = name}), &shown));
    }
  } else {
    return Invalid("the field \"{}\" has the unknown type \"{}\"", name, type);
  }
  schema_[name] = ToJson(shown);
  return Status::Ok();
}

Status Index::ReadDeployment(const JsonObject& request) {
  HELIOS_TRY(const JsonObject deployment, request.Object("deployment"));
  HELIOS_TRY(const JsonObject spec, request.Object("spec"));
  JsonMap merged = deployment_;
  for (const auto& [name, value] : ToMap(deployment)) merged[name] = value;
  for (const JsonObject::Member& kind : spec.members()) {
    if (kind.value == "null") continue;
    HELIOS_TRY(const JsonObject details, JsonObject::Of(kind.value, "spec"));
    if (details.Has("source_collection")) return Unsupported("indexes made from a collection");
    for (const auto& [name, value] : ToMap(details)) merged[name] = value;
    merged["deployment_type"] = JsonString(kind.name == "serverless" ? "managed" : kind.name);
    HELIOS_TRY(ReadCapacity(details));
  }
  HELIOS_TRY(ReadCapacity(request));
  return SetDeployment(std::move(merged));
}

// Keeps the members that clients need to read a description, and sees that their types fit.
Status Index::SetDeployment(JsonMap deployment) {
  const std::string type = deployment.try_emplace("deployment_type", "\"managed\"").first->second;
  if (!deployment_.empty() && deployment_["deployment_type"] != type) {
    return Invalid("the type of an index's deployment cannot change");
  }
  JsonMap kept;
  if (type == "\"managed\"") {
    kept = {{"cloud", "\"aws\""}, {"region", "\"us-east-1\""}};
  } else if (type == "\"pod\"") {
    kept = {{"environment", "\"\""}, {"pod_type", "\"p1.x1\""}, {"replicas", "1"}, {"shards", "1"}};
  } else if (type == "\"byoc\"") {
    kept = {{"environment", "\"\""}};
  } else {
    return Invalid("unknown type of deployment {}", type);
  }
  for (auto& [name, value] : kept) {
    const auto given = deployment.find(name);
    if (given == deployment.end()) continue;
    if (JsonTypeOf(given->second) != JsonTypeOf(value)) {
      return Invalid("\"{}\" must be a {}", name, JsonTypeName(JsonTypeOf(value)));
    }
    value = given->second;
  }
  kept["deployment_type"] = type;
  deployment_ = std::move(kept);
  return Status::Ok();
}

Status Index::ReadCapacity(const JsonObject& holder) {
  if (!holder.Has("read_capacity")) return Status::Ok();
  HELIOS_TRY(const JsonObject capacity, holder.Object("read_capacity"));
  HELIOS_TRY(const std::string mode, capacity.Text("mode"));
  if (mode != "OnDemand" && mode != "Dedicated") {
    return Invalid("the mode of read_capacity must be OnDemand or Dedicated");
  }
  capacity_["mode"] = JsonString(mode);
  if (mode == "OnDemand") {
    capacity_.erase("dedicated");
    return Status::Ok();
  }
  HELIOS_TRY(const JsonObject given, capacity.Object("dedicated"));
  HELIOS_TRY(const JsonObject before, JsonObject::Of(capacity_["dedicated"], "dedicated"));
  JsonMap dedicated = ToMap(given);
  dedicated.merge(ToMap(before));
  dedicated.merge(JsonMap{{"node_type", "\"b1\""}, {"scaling", "\"Manual\""}});
  capacity_["dedicated"] = ToJson(dedicated);
  return Status::Ok();
}

Status Index::ReadOptions(const JsonObject& request) {
  HELIOS_TRY(const std::string protection, request.Text("deletion_protection"));
  if (protection == "enabled" || protection == "disabled") {
    is_protected_ = protection == "enabled";
  } else if (!protection.empty()) {
    return Invalid("\"deletion_protection\" must be enabled or disabled");
  }
  HELIOS_TRY(const JsonObject tags, request.Object("tags"));
  for (const JsonObject::Member& tag : tags.members()) {
    HELIOS_TRY(const std::string value, ReadText(tag.value, "tags"));
    if (tag.name.empty() || tag.name.size() > kTagNameBytesMax ||
        value.size() > kTagValueBytesMax) {
      return Invalid("a tag has a name of 1 to {} bytes and a value of at most {}",
                     kTagNameBytesMax, kTagValueBytesMax);
    }
    if (value.empty()) {
      tags_.erase(tag.name);
    } else {
      tags_[tag.name] = JsonString(value);
    }
  }
  if (tags_.size() > kTagsMax) return Invalid("an index has at most {} tags", kTagsMax);
  return Status::Ok();
}

Status Index::Configure(const JsonObject& request) {
  if (request.Has("embed")) return Unsupported("indexes that embed text");
  if (request.Has("schema")) return Unsupported("changes of an index's schema");
  HELIOS_TRY(ReadDeployment(request));
  return ReadOptions(request);
}

std::string Index::Comment() const {
  return fmt::format(
      R"({{"pinecone":{{"schema":{{"fields":{}}},"deployment":{},"read_capacity":{},)"
      R"("deletion_protection":"{}","tags":{}}}}})",
      ToJson(schema_), ToJson(deployment_), ToJson(capacity_),
      is_protected_ ? "enabled" : "disabled", ToJson(tags_));
}

std::string Index::DescribeCapacity() const {
  JsonMap capacity = capacity_;
  capacity["status"] = R"({"state":"Ready"})";
  return ToJson(capacity);
}

std::string Index::DescribeSpec() const {
  JsonMap details = deployment_;
  const std::string type = details["deployment_type"];
  details.erase("deployment_type");
  if (type == "\"pod\"") {
    details["pods"] = details["replicas"];
  } else {
    details["read_capacity"] = DescribeCapacity();
  }
  return fmt::format("{{{}:{}}}", type == "\"managed\"" ? "\"serverless\"" : type, ToJson(details));
}

std::string Index::Describe(std::string_view host) const {
  JsonMap shown = {
      {"name", JsonString(name_)},
      {"host", JsonString(host)},
      {"status", R"({"ready":true,"state":"Ready"})"},
      {"deletion_protection", is_protected_ ? "\"enabled\"" : "\"disabled\""},
      {"tags", tags_.empty() ? "null" : ToJson(tags_)},
      {"schema", fmt::format(R"({{"fields":{}}})", ToJson(schema_))},
      {"deployment", ToJson(deployment_)},
      {"read_capacity", DescribeCapacity()},
      {"spec", DescribeSpec()},
  };
  const Field* const dense = FindField(kDenseField);
  if (dense != nullptr) shown["dimension"] = std::to_string(dense->dimension_count);
  shown["metric"] = JsonString(MetricName(dense != nullptr ? dense->metric : Metric::kDotProduct));
  shown["vector_type"] = dense != nullptr ? "\"dense\"" : "\"sparse\"";
  return ToJson(shown);
}

std::vector<std::string> Index::Definition(compute::Placeholders* placeholders) const {
  std::string columns;
  std::vector<std::string> statements(1);
  for (const Field& field : fields_) {
    std::string method = fmt::format("gin ({})", field.column);
    switch (field.kind) {
      case Field::Kind::kDense:
        columns += fmt::format("{} vector.vector({}), ", field.column, field.dimension_count);
        method = fmt::format("hnsw ({} {})", field.column,
                             kOperatorClasses[static_cast<size_t>(field.metric)]);
        break;
      case Field::Kind::kSparse:
        columns += fmt::format("{} bigint[], {} real[], ", field.column, field.values_column);
        break;
      case Field::Kind::kText:
        columns += fmt::format(
            "{} tsvector GENERATED ALWAYS AS (to_tsvector('{}', metadata ->> {})) STORED, ",
            field.column, field.configuration, placeholders->AddConstant(field.name));
        break;
    }
    statements.push_back(fmt::format("CREATE INDEX ON {} USING {}", table_, method));
  }
  statements[0] = fmt::format(
      R"(CREATE TABLE {} (namespace text COLLATE "C" NOT NULL DEFAULT '', id text COLLATE "C", )"
      R"({}metadata jsonb NOT NULL DEFAULT '{{}}', PRIMARY KEY (namespace, id)))",
      table_, columns);
  return statements;
}

const Field* Index::FindField(std::string_view name) const {
  const Field* only = nullptr;
  size_t count = 0;
  for (const Field& field : fields_) {
    if (field.name == name) return &field;
    if ((name == kDenseField && field.kind == Field::Kind::kDense) ||
        (name == kSparseField && field.kind == Field::Kind::kSparse)) {
      only = &field;
      ++count;
    }
  }
  return count == 1 ? only : nullptr;
}

}  // namespace helios::protocol::pinecone
