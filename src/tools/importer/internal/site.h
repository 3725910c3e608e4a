#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cdc/pgclient/connection.h"
#include "cdc/pgclient/options.h"
#include "cdc/pgclient/rows.h"
#include "common/base/status.h"

namespace helios::importer {

// The row of the session's database in pg_database.
inline constexpr const char* kThisDatabase = "FROM pg_database WHERE datname = current_database()";

// An error that the user can mend.
inline Error Obstacle() { return Error(ErrorCode::kObjectNotInPrerequisiteState); }

// 0 if the text is no number.
int64_t NumberOf(std::string_view text);
std::string Joined(const std::vector<std::string>& parts, std::string_view separator = ", ");

// A session in one of the two databases. It may write, has no timeouts, finds unqualified names in
// pg_catalog alone, and writes values as every other such session does. Errors say where they
// arose.
//
// Thread safety: one call at a time, from any thread. OpenAnother from any thread at any time.
class Site {
 public:
  // `role` is "source" or "target".
  static Result<Site> Open(std::string role, const pgclient::Options& options);
  // A further session, in the same database unless another is named.
  Result<Site> OpenAnother(std::string_view database = {}) const;
  // Replaces a connection that has broken.
  Status Mend();

  const std::string& role() const { return role_; }
  // With what the environment has added, and with the password.
  const pgclient::Options& options() const { return options_; }
  std::string_view database() const { return pgclient::FindOption(options_, "dbname"); }
  // "shop at db1:5432".
  std::string Address() const;
  int major_version() const { return major_version_; }
  bool is_heliosdb() const { return is_heliosdb_; }
  bool is_superuser() const { return is_superuser_; }
  pgclient::Connection& connection() { return *connection_; }

  // Several statements in one text are one transaction.
  Status Run(const std::string& sql);
  Result<pgclient::Rows> Query(const std::string& sql);
  // The first cell; empty if there is none.
  Result<std::string> Value(const std::string& sql);
  Result<int64_t> Number(const std::string& sql);
  Result<std::vector<std::string>> Column(const std::string& sql);
  Result<bool> Finds(const std::string& sql);

  // Begins a transaction that keeps this moment, and returns a name for it.
  Result<std::string> ExportSnapshot();
  // Begins one that sees the moment of another session.
  Status ImportSnapshot(const std::string& name);

  Status Blame(Status status) const;

 private:
  Site() = default;

  std::string role_;
  pgclient::Options options_;
  int major_version_ = 0;
  bool is_heliosdb_ = false;
  bool is_superuser_ = false;
  std::unique_ptr<pgclient::Connection> connection_;
};

}  // namespace helios::importer
