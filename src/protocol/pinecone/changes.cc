#include <algorithm>

#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/filter.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

// Checks the record's embeddings, and files them under the names that their fields really have.
Status CheckStoredEmbeddings(const Index& index, Record* record) {
  Record checked;
  for (auto& [name, embedding] : record->embeddings) {
    HELIOS_TRY(const Field* const field, CheckEmbedding(index, name, &embedding));
    // No search would ever find it.
    if (field->metric == Metric::kCosine &&
        std::ranges::all_of(embedding.values, [](float value) { return value == 0; })) {
      return Invalid("the vector of \"{}\" has only zeros, and so no cosine", record->id);
    }
    checked.Put(field->name, std::move(embedding));
  }
  record->embeddings = std::move(checked.embeddings);
  return Status::Ok();
}

Status CheckUpserted(const Index& index, Record* record) {
  HELIOS_TRY(CheckId(record->id));
  HELIOS_TRY(CheckStoredEmbeddings(index, record));
  HELIOS_TRY(record->metadata, CanonicalMetadata(record->metadata));
  bool is_searchable = !record->embeddings.empty();
  for (const Field& field : index.fields()) {
    if (field.kind == Field::Kind::kDense && record->Find(field.name) == nullptr) {
      return Invalid("\"{}\" lacks the dense vector \"{}\" of dimension {}", record->id, field.name,
                     field.dimension_count);
    }
    if (field.kind != Field::Kind::kText) continue;
    const std::optional<std::string_view> text = JsonField(record->metadata, field.name);
    if (!text.has_value()) continue;
    HELIOS_TRY(ReadText(*text, field.name));
    is_searchable = true;
  }
  if (!is_searchable) return Invalid("\"{}\" has no vector and no text to search", record->id);
  return Status::Ok();
}

// The parameters are the namespace, the id, the metadata, and the columns of the vector fields.
std::string UpsertStatement(const Index& index) {
  std::string columns = "namespace, id, metadata";
  std::string values = "$1, $2, $3";
  std::string changes = "metadata = excluded.metadata";
  size_t count = 3;
  const auto add = [&](const std::string& column) {
    columns += ", " + column;
    values += fmt::format(", ${}", ++count);
    changes += fmt::format(", {0} = excluded.{0}", column);
  };
  for (const Field& field : index.fields()) {
    if (field.kind != Field::Kind::kText) add(field.column);
    if (field.kind == Field::Kind::kSparse) add(field.values_column);
  }
  return fmt::format("INSERT INTO {} ({}) VALUES ({}) ON CONFLICT (namespace, id) DO UPDATE SET {}",
                     index.table(), columns, values, changes);
}

// Adds the parameters of a vector field's columns, and gives the assignments to them.
std::string AssignEmbedding(const Field& field, const Embedding& embedding,
                            Parameters* parameters) {
  if (field.kind == Field::Kind::kDense) {
    return fmt::format("{} = {}", field.column, parameters->Dense(embedding.values));
  }
  const std::string indices = parameters->Indices(embedding.indices);
  return fmt::format("{} = {}, {} = {}", field.column, indices, field.values_column,
                     parameters->Reals(embedding.values));
}

Result<std::string> Assignments(const Index& index, const UpdateRequest& request,
                                Parameters* parameters) {
  HELIOS_TRY(std::string metadata, CanonicalMetadata(request.change.metadata));
  const std::string removed = parameters->Texts(request.removed_fields);
  std::string changes = fmt::format("metadata = (metadata - {}) || {}", removed,
                                    parameters->Jsonb(std::move(metadata)));
  for (const Field& field : index.fields()) {
    const bool is_removed = std::ranges::count(request.removed_fields, field.name) > 0;
    if (is_removed && field.kind == Field::Kind::kDense) {
      return Invalid("the dense vector \"{}\" cannot be removed", field.name);
    }
    if (const Embedding* const embedding = request.change.Find(field.name)) {
      changes += ", " + AssignEmbedding(field, *embedding, parameters);
    } else if (is_removed && field.kind == Field::Kind::kSparse) {
      changes += ", " + AssignEmbedding(field, {}, parameters);
    }
  }
  return changes;
}

// An empty filter is none, so that a mistake does not reach all records.
Result<bool> HasFilter(const Index& index, std::string_view filter) {
  Parameters unused;
  HELIOS_TRY(const std::string condition, FilterCondition(index, filter, &unused));
  return !condition.empty();
}

}  // namespace

Result<uint64_t> Upsert(const Target& target, UpsertRequest request) {
  if (request.records.empty()) return Invalid("an upsert needs at least one record");
  HELIOS_TRY(const std::string space, StoredNamespace(request.space));
  for (Record& record : request.records) HELIOS_TRY(CheckUpserted(target.index, &record));
  // Upserts that lock their rows in one order cannot wait for each other in a circle.
  std::ranges::stable_sort(request.records, {}, &Record::id);
  const std::string statement = UpsertStatement(target.index);
  const Embedding none;
  for (Record& record : request.records) {
    Parameters parameters(target.index.names());
    parameters.Text(space);
    parameters.Text(std::move(record.id));
    parameters.Jsonb(std::move(record.metadata));
    for (const Field& field : target.index.fields()) {
      if (field.kind == Field::Kind::kText) continue;
      const Embedding* const embedding = record.Find(field.name);
      AssignEmbedding(field, embedding != nullptr ? *embedding : none, &parameters);
    }
    HELIOS_TRY(target.database.Run(statement, std::move(parameters)));
  }
  return uint64_t{request.records.size()};
}

Result<uint64_t> Update(const Target& target, UpdateRequest request) {
  HELIOS_TRY(const bool has_filter, HasFilter(target.index, request.filter));
  if (has_filter == !request.change.id.empty()) {
    return Invalid("an update needs either an id or a filter");
  }
  if (has_filter && !request.change.embeddings.empty()) {
    return Invalid("an update by filter cannot set vectors");
  }
  HELIOS_TRY(CheckStoredEmbeddings(target.index, &request.change));
  Parameters parameters(target.index.names());
  HELIOS_TRY(std::string condition,
             RecordsCondition(target.index, request.space, request.filter, &parameters));
  if (has_filter) {
    condition += " AND id <> ''";
  } else {
    HELIOS_TRY(CheckId(request.change.id));
    condition += " AND id = " + parameters.Text(request.change.id);
  }
  const std::string& table = target.index.table();
  if (request.is_dry_run) {
    HELIOS_TRY(CanonicalMetadata(request.change.metadata));
    HELIOS_TRY(const int64_t count,
               target.database.Count(
                   fmt::format("SELECT count(*) FROM {} WHERE {}", table, condition), parameters));
    return static_cast<uint64_t>(count);
  }
  HELIOS_TRY(const std::string changes, Assignments(target.index, request, &parameters));
  return target.database.Run(fmt::format("UPDATE {} SET {} WHERE {}", table, changes, condition),
                             std::move(parameters));
}

Result<uint64_t> Delete(const Target& target, const DeleteRequest& request) {
  HELIOS_TRY(const bool has_filter, HasFilter(target.index, request.filter));
  if (int{has_filter} + int{!request.ids.empty()} + int{request.deletes_all} != 1) {
    return Invalid("a delete needs one of ids, a filter and delete_all");
  }
  Parameters parameters(target.index.names());
  HELIOS_TRY(std::string condition,
             RecordsCondition(target.index, request.space, request.filter, &parameters));
  if (has_filter) condition += " AND id <> ''";
  if (!request.ids.empty()) {
    for (const std::string& id : request.ids) HELIOS_TRY(CheckId(id));
    condition += fmt::format(" AND id = ANY({})", parameters.Texts(request.ids));
  }
  return target.database.Run(
      fmt::format("DELETE FROM {} WHERE {}", target.index.table(), condition),
      std::move(parameters));
}

}  // namespace helios::protocol::pinecone
