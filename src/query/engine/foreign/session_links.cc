#include "query/engine/foreign/session_links.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/catalog/foreign_data.h"
#include "query/ddl/foreign_data/foreign_options.h"
#include "query/engine/foreign/file_rows.h"
#include "query/engine/foreign/remote_rows.h"
#include "query/session/access/privileges.h"
#include "query/sql/plan/foreign_nodes.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace {

pgclient::Options ConnectionOptions(const catalog::ForeignServer& server,
                                    const catalog::UserMapping& mapping,
                                    const std::string& role_name) {
  pgclient::Options options = {{"fallback_application_name", "postgres_fdw"}};
  if (!catalog::FindOption(mapping.options, "user")) options.emplace_back("user", role_name);
  for (const catalog::ForeignOptions* given : {&server.options, &mapping.options}) {
    for (const std::string& option : *given) {
      const auto [name, value] = catalog::SplitOption(option);
      if (IsConnectionOption(name)) options.emplace_back(name, value);
    }
  }
  return options;
}

}  // namespace

Result<std::shared_ptr<Link>> SessionLinks::Acquire(Oid server_oid, Oid role_oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  const catalog::Role& role = RoleOrNobody(*snapshot, role_oid);
  const catalog::ForeignServer* const server = catalog::FindServer(*snapshot, server_oid);
  const catalog::UserMapping* mapping = catalog::FindUserMapping(*snapshot, server_oid, role_oid);
  if (mapping == nullptr) mapping = catalog::FindUserMapping(*snapshot, server_oid, kInvalidOid);
  if (server == nullptr || mapping == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("user mapping not found for \"{}\"", role.name);
  }
  std::erase_if(links_, [&snapshot](const auto& entry) {
    return !entry.second.link->has_transaction() && snapshot->Find(entry.first.first) == nullptr;
  });
  pgclient::Options options = ConnectionOptions(*server, *mapping, role.name);
  // Under a mapping for PUBLIC that names nobody, each role logs in with its own name.
  const bool names_user = catalog::FindOption(mapping->options, "user").has_value();
  Entry& entry = links_[{mapping->oid, names_user ? kInvalidOid : role_oid}];
  // New options count from the next transaction on.
  if (entry.link == nullptr ||
      (!entry.link->has_transaction() && entry.link->options() != options)) {
    entry.link = std::make_shared<Link>(catalog_.state(), server->name, std::move(options));
  }
  entry.server = server_oid;
  entry.is_kept = catalog::IsOn(catalog::FindOption(server->options, "keep_connections"), true);
  const bool needs_password =
      !role.superuser &&
      catalog::IsOn(catalog::FindOption(mapping->options, "password_required"), true);
  HELIOS_TRY(entry.link->Begin(needs_password));
  return entry.link;
}

Result<std::unique_ptr<exec::SystemTableStream>> SessionLinks::Scan(
    const sql::plan::ForeignScanNode& node, Oid role, std::span<const Value> parameters) {
  if (node.file_table != nullptr) return OpenFileRows(catalog_, node);
  HELIOS_TRY(std::shared_ptr<Link> link, Acquire(node.server, role));
  return OpenRemoteRows(catalog_, std::move(link), node, parameters);
}

Result<uint64_t> SessionLinks::Change(const sql::plan::WriteTarget& target, Oid role,
                                      const std::string& sql, std::span<const Value> parameters,
                                      size_t row_count_max, Chunk* returned) {
  HELIOS_TRY(const std::shared_ptr<Link> link, Acquire(target.foreign->server, role));
  HELIOS_TRY(const std::vector<pgclient::Parameter> texts, RemoteParameters(catalog_, parameters));
  HELIOS_TRY(const pgclient::Rows rows, link->Query(sql, texts));
  const uint64_t count = returned == nullptr ? rows.affected_count() : rows.row_count();
  if (count > row_count_max) {
    return Error(ErrorCode::kCardinalityViolation)
        .Message("the server of foreign table \"{}\" has changed more rows than it was given",
                 target.table_name);
  }
  if (returned == nullptr) return count;
  size_t next = 0;
  while (next < count) {
    HELIOS_TRY(
        AppendRemoteRows(catalog_, rows, target.table_name, target.column_names, &next, returned));
  }
  return count;
}

bool SessionLinks::has_transactions() const {
  return std::ranges::any_of(
      links_, [](const auto& entry) { return entry.second.link->has_transaction(); });
}

Status SessionLinks::Commit() {
  for (const auto& [mapping, entry] : links_) HELIOS_TRY(entry.link->CheckCommittable());
  for (const auto& [mapping, entry] : links_) HELIOS_TRY(entry.link->Commit());
  return Status::Ok();
}

void SessionLinks::Rollback() {
  for (const auto& [mapping, entry] : links_) entry.link->Rollback();
  std::erase_if(links_, [](const auto& entry) {
    return !entry.second.is_kept || !entry.second.link->is_connected();
  });
}

void SessionLinks::RollbackToSavepoint(size_t index) {
  for (const auto& [mapping, entry] : links_) entry.link->RollbackToSavepoint(index);
}

void SessionLinks::ReleaseSavepoint(size_t index) {
  for (const auto& [mapping, entry] : links_) entry.link->ReleaseSavepoint(index);
}

bool SessionLinks::Disconnect(Oid server) {
  bool has_closed = false;
  std::erase_if(links_, [&](const auto& entry) {
    if (server != kInvalidOid && entry.second.server != server) return false;
    if (entry.second.link->has_transaction()) {
      catalog_.state().SendNotice(Notice::Severity::kWarning, "01000",
                                  "cannot close a connection that the transaction uses");
      return false;
    }
    has_closed = has_closed || entry.second.link->is_connected();
    return true;
  });
  return has_closed;
}

Status SessionLinks::Truncate(std::span<const catalog::Table* const> tables, bool restarts_identity,
                              bool cascades) {
  std::map<Oid, std::string> names;  // By server.
  for (const catalog::Table* table : tables) {
    std::string& list = names[table->foreign_server];
    list += (list.empty() ? "" : ", ") + sql::RemoteName(*catalog_.Current(), *table);
  }
  for (const auto& [server, list] : names) {
    HELIOS_TRY(const std::shared_ptr<Link> link, Acquire(server, catalog_.role()));
    HELIOS_TRY(link->Query(fmt::format("TRUNCATE {}{}{}", list,
                                       restarts_identity ? " RESTART IDENTITY" : "",
                                       cascades ? " CASCADE" : ""))
                   .status());
  }
  return Status::Ok();
}

}  // namespace helios::compute
