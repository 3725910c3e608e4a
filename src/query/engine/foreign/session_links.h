#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "query/engine/foreign/link.h"
#include "query/session/foreign_links.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// The links of a session, one for each user mapping and remote user that it has used.
//
// Thread safety: none. Lifetime: `catalog` outlives it.
class SessionLinks : public ForeignLinks {
 public:
  explicit SessionLinks(SessionCatalog& catalog) : catalog_(catalog) {}

  // The link by which `role` reaches the server, within a remote transaction. Shared with the scans
  // that read from it. 42704 without a user mapping.
  Result<std::shared_ptr<Link>> Acquire(Oid server, Oid role);

  Result<std::unique_ptr<exec::SystemTableStream>> Scan(const sql::plan::ForeignScanNode& node,
                                                        Oid role,
                                                        std::span<const Value> parameters) override;
  Result<uint64_t> Change(const sql::plan::WriteTarget& target, Oid role, const std::string& sql,
                          std::span<const Value> parameters, size_t row_count_max,
                          Chunk* returned) override;

  bool has_transactions() const override;
  Status Commit() override;
  void Rollback() override;
  void RollbackToSavepoint(size_t index) override;
  void ReleaseSavepoint(size_t index) override;
  bool Disconnect(Oid server) override;
  Status Truncate(std::span<const catalog::Table* const> tables, bool restarts_identity,
                  bool cascades) override;

 private:
  struct Entry {
    std::shared_ptr<Link> link;
    Oid server = kInvalidOid;
    bool is_kept = true;  // Beyond the transaction.
  };

  SessionCatalog& catalog_;
  // By user mapping and role. The role is kInvalidOid if the mapping names the remote user.
  std::map<std::pair<Oid, Oid>, Entry> links_;
};

}  // namespace helios::compute
