#include "protocol/pinecone/control.h"

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

constexpr size_t kCommentBytesMax = size_t{64} << 10;

Status WriteComment(Database& database, const Index& index) {
  const std::string comment = index.Comment();
  if (comment.size() > kCommentBytesMax) {
    return Invalid("the definition of an index has at most {} bytes", kCommentBytesMax);
  }
  // Defaults may have taken it past a limit. An index that cannot be read cannot be deleted either.
  HELIOS_TRY(Index::FromComment(index.name(), comment));
  compute::Placeholders placeholders = index.names();
  const std::string constant = placeholders.AddConstant(comment);
  return database.RunOnce(fmt::format("COMMENT ON TABLE {} IS {}", index.table(), constant),
                          placeholders);
}

// Nobody else changes the comment until the transaction ends.
Result<Index> LockIndex(Database& database, const std::string& name) {
  HELIOS_TRY(const Index index, database.ReadIndex(name));
  HELIOS_TRY(database.RunOnce("BEGIN"));
  HELIOS_TRY(database.RunOnce(fmt::format("LOCK {} IN SHARE UPDATE EXCLUSIVE MODE", index.table()),
                              index.names()));
  return database.ReadIndex(name);
}

}  // namespace

Result<std::vector<Index>> ListIndexes(Database& database) {
  Parameters parameters;
  parameters.Text(std::string(kCommentStart));
  std::vector<Index> indexes;
  HELIOS_TRY(database.Run(
      "SELECT relname::text, description FROM pg_catalog.pg_description "
      "JOIN pg_catalog.pg_class ON oid = objoid "
      "WHERE classoid = 'pg_catalog.pg_class'::regclass AND objsubid = 0 "
      "AND starts_with(description, $1) AND pg_table_is_visible(oid) "
      "AND has_table_privilege(oid, 'SELECT, INSERT, UPDATE, DELETE') ORDER BY relname",
      std::move(parameters), [&](const Chunk& rows, size_t row) {
        std::string name(rows.column(0).View(row));
        if (!CheckIndexName(name).ok()) return Status::Ok();
        // A comment that somebody has spoilt must not hide the other indexes.
        Result<Index> index = Index::FromComment(std::move(name), rows.column(1).View(row));
        if (index.ok()) indexes.push_back(std::move(*index));
        return Status::Ok();
      }));
  return indexes;
}

Result<Index> CreateIndex(Database& database, const JsonObject& request) {
  HELIOS_TRY(std::string name, request.Text("name"));
  if (!request.Has("name")) name = "index-" + sys::HexEncode(sys::SecureRandomBytes(6));
  HELIOS_TRY(CheckIndexName(name));
  HELIOS_TRY(Index index, Index::FromRequest(name, request));
  // A table further along the search path would be hidden by the new one.
  Parameters parameters;
  parameters.Text(name);
  HELIOS_TRY(const int64_t count,
             database.Count("SELECT count(pg_catalog.to_regclass(quote_ident($1)))",
                            std::move(parameters)));
  if (count > 0) {
    return Error(ErrorCode::kDuplicateTable)
        .Message("an index or a table \"{}\" already exists", name);
  }
  HELIOS_TRY(database.RunOnce("CREATE EXTENSION IF NOT EXISTS vector"));
  compute::Placeholders placeholders = index.names();
  for (const std::string& statement : index.Definition(&placeholders)) {
    HELIOS_TRY(database.RunOnce(statement, placeholders));
  }
  HELIOS_TRY(WriteComment(database, index));
  return index;
}

Result<Index> ConfigureIndex(Database& database, const std::string& name,
                             const JsonObject& request) {
  HELIOS_TRY(Index index, LockIndex(database, name));
  HELIOS_TRY(index.Configure(request));
  HELIOS_TRY(WriteComment(database, index));
  return index;
}

Status DeleteIndex(Database& database, const std::string& name) {
  HELIOS_TRY(const Index index, LockIndex(database, name));
  if (index.is_protected()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("deletion protection is enabled for index \"{}\"", name)
        .Hint("Disable it with configure_index first.");
  }
  return database.RunOnce("DROP TABLE " + index.table(), index.names());
}

}  // namespace helios::protocol::pinecone
