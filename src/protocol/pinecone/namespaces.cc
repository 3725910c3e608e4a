// A namespace exists while it has a row. CreateNamespace gives it one of its own, whose id is empty
// and whose metadata lists the fields that the client has called filterable.

#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/filter.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

// The namespaces that have a row under the condition, in the order of their stored names.
Result<std::vector<Namespace>> CountByNamespace(const Target& target, std::string_view condition,
                                                Parameters parameters) {
  std::vector<Namespace> spaces;
  HELIOS_TRY(target.database.Run(
      fmt::format("SELECT namespace::text, count(*) FILTER (WHERE id <> '') FROM {} WHERE {} "
                  "GROUP BY namespace ORDER BY namespace",
                  target.index.table(), condition),
      std::move(parameters), [&](const Chunk& rows, size_t row) {
        if (rows.column(0).IsNull(row)) return Status::Ok();
        spaces.push_back({.name = std::string(rows.column(0).View(row)),
                          .record_count = static_cast<uint64_t>(rows.column(1).At<int64_t>(row))});
        return Status::Ok();
      }));
  return spaces;
}

void NameDefault(Namespace* space) {
  if (space->name.empty()) space->name = "__default__";
}

// Completes a namespace that CountByNamespace has given.
Status AddFilterableFields(const Target& target, Namespace* space) {
  Parameters parameters(target.index.names());
  parameters.Text(space->name);
  NameDefault(space);
  return target.database
      .Run(fmt::format("SELECT metadata::text FROM {} WHERE namespace = $1 AND id = ''",
                       target.index.table()),
           std::move(parameters),
           [&](const Chunk& rows, size_t row) -> Status {
             if (rows.column(0).IsNull(row)) return Status::Ok();
             HELIOS_TRY(const JsonObject own, JsonObject::Parse(rows.column(0).View(row)));
             HELIOS_TRY(space->filterable_fields, own.Texts("filterable"));
             return Status::Ok();
           })
      .status();
}

Status NamespaceNotFound(std::string_view name) {
  return Error(ErrorCode::kUndefinedObject).Message("namespace \"{}\" not found", name);
}

}  // namespace

Result<IndexStats> DescribeIndexStats(const Target& target, std::string_view filter) {
  Parameters parameters(target.index.names());
  HELIOS_TRY(const std::string passes, FilterCondition(target.index, filter, &parameters));
  IndexStats stats;
  HELIOS_TRY(stats.namespaces,
             CountByNamespace(target, passes.empty() ? "true" : passes + " AND id <> ''",
                              std::move(parameters)));
  for (Namespace& space : stats.namespaces) {
    NameDefault(&space);
    stats.record_count += space.record_count;
  }
  if (const Field* const dense = target.index.FindField(kDenseField)) {
    stats.dimension_count = dense->dimension_count;
    stats.metric = dense->metric;
  }
  return stats;
}

Result<NamespacePage> ListNamespaces(const Target& target, const ListNamespacesRequest& request) {
  HELIOS_TRY(const uint32_t length, PageLength(request.limit));
  HELIOS_TRY(std::string last, LastWithPrefix(request.prefix));
  Parameters parameters(target.index.names());
  parameters.Text(request.prefix);
  parameters.Text(std::move(last));
  HELIOS_TRY(std::vector<Namespace> spaces,
             CountByNamespace(target, "namespace BETWEEN $1 AND $2", std::move(parameters)));
  NamespacePage page{.total_count = spaces.size()};
  if (!request.token.empty()) {
    HELIOS_TRY(const std::string after, KeyOfToken(request.token));
    std::erase_if(spaces, [&](const Namespace& space) { return space.name <= after; });
  }
  if (spaces.size() > length) {
    spaces.resize(length);
    page.next_token = TokenAfter(spaces.back().name);
  }
  for (Namespace& space : spaces) HELIOS_TRY(AddFilterableFields(target, &space));
  page.namespaces = std::move(spaces);
  return page;
}

Result<Namespace> CreateNamespace(const Target& target, Namespace space) {
  HELIOS_TRY(std::string name, StoredNamespace(space.name));
  if (name.empty()) return Invalid("a new namespace needs a name other than __default__");
  std::vector<std::string> fields;
  fields.reserve(space.filterable_fields.size());
  for (const std::string& field : space.filterable_fields) fields.push_back(JsonString(field));
  HELIOS_TRY(std::string own,
             CanonicalMetadata(fmt::format(R"({{"filterable":{}}})", JsonbFromElements(fields))));
  Parameters parameters(target.index.names());
  parameters.Text(std::move(name));
  parameters.Jsonb(std::move(own));
  HELIOS_TRY(
      const uint64_t count,
      target.database.Run(fmt::format("INSERT INTO {0} (namespace, id, metadata) SELECT $1, '', $2 "
                                      "WHERE NOT EXISTS (SELECT FROM {0} WHERE namespace = $1)",
                                      target.index.table()),
                          std::move(parameters)));
  if (count == 0) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("namespace \"{}\" already exists", space.name);
  }
  return space;
}

Result<Namespace> DescribeNamespace(const Target& target, std::string_view name) {
  Parameters parameters(target.index.names());
  HELIOS_TRY(const std::string condition, RecordsCondition(target.index, name, {}, &parameters));
  HELIOS_TRY(std::vector<Namespace> spaces,
             CountByNamespace(target, condition, std::move(parameters)));
  if (spaces.empty()) return NamespaceNotFound(name);
  HELIOS_TRY(AddFilterableFields(target, &spaces.front()));
  return std::move(spaces.front());
}

Status DeleteNamespace(const Target& target, std::string_view name) {
  HELIOS_TRY(const uint64_t count,
             Delete(target, {.space = std::string(name), .deletes_all = true}));
  return count > 0 ? Status::Ok() : NamespaceNotFound(name);
}

}  // namespace helios::protocol::pinecone
