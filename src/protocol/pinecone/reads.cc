#include "protocol/pinecone/calls.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/rows.h"

namespace helios::protocol::pinecone {
namespace {

// `clauses`: what follows WHERE.
Result<std::vector<Record>> SelectRecords(const Target& target, const Projection& projection,
                                          std::string_view clauses, Parameters parameters) {
  RecordReader reader(target.index, projection);
  HELIOS_TRY(target.database.Run(
      fmt::format("SELECT {} FROM {} WHERE {}", reader.columns(), target.index.table(), clauses),
      std::move(parameters),
      [&](const Chunk& rows, size_t row) { return reader.Read(rows, row); }));
  return std::move(reader.records());
}

RecordPage Shown(RecordPage page, const Projection& projection) {
  if (projection.needs_vector) {
    std::erase_if(page.records, [](const Record& record) { return record.embeddings.empty(); });
  }
  return page;
}

}  // namespace

Result<RecordPage> Fetch(const Target& target, const FetchRequest& request) {
  if (request.ids.empty()) return Invalid("a fetch needs at least one id");
  for (const std::string& id : request.ids) HELIOS_TRY(CheckId(id));
  Parameters parameters(target.index.names());
  HELIOS_TRY(std::string clauses, RecordsCondition(target.index, request.space, {}, &parameters));
  clauses += fmt::format(" AND id = ANY({})", parameters.Texts(request.ids));
  RecordPage page{.space = request.space};
  HELIOS_TRY(page.records,
             SelectRecords(target, request.projection, clauses, std::move(parameters)));
  return Shown(std::move(page), request.projection);
}

Result<RecordPage> List(const Target& target, const ListRequest& request) {
  HELIOS_TRY(const uint32_t length, PageLength(request.limit));
  Parameters parameters(target.index.names());
  HELIOS_TRY(std::string clauses,
             RecordsCondition(target.index, request.space, request.filter, &parameters));
  // The first page begins behind the empty id, which is a namespace's own row.
  std::string after;
  if (!request.token.empty()) {
    HELIOS_TRY(after, KeyOfToken(request.token));
  }
  // One lower bound, so that the key's range begins at it.
  const bool starts_at_prefix = after < request.prefix;
  clauses += starts_at_prefix ? " AND id >= " + parameters.Text(request.prefix)
                              : " AND id > " + parameters.Text(std::move(after));
  HELIOS_TRY(std::string last, LastWithPrefix(request.prefix));
  clauses += " AND id <= " + parameters.Text(std::move(last));
  clauses += " ORDER BY id LIMIT " + parameters.Integer(int64_t{length} + 1);
  RecordPage page{.space = request.space};
  HELIOS_TRY(page.records,
             SelectRecords(target, request.projection, clauses, std::move(parameters)));
  if (page.records.size() > length) {
    page.records.pop_back();
    page.next_token = TokenAfter(page.records.back().id);
  }
  return Shown(std::move(page), request.projection);
}

}  // namespace helios::protocol::pinecone
