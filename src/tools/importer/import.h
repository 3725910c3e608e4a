// `heliosdb import`: moves a database from a running PostgreSQL, MySQL or MariaDB.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::importer {

enum class Action : uint8_t {
  kFollow,  // Until the user says to switch.
  kCheck,
  kDetach,
  kSwitch,
  kCopyOnly,
  kCompare,
  kAbandon,
  kSwitchBack,
  kFinish,
};

// What the options of the command say. docs/migrate/from-postgresql.md explains them.
struct Order {
  Action action = Action::kFollow;
  bool checks_for_copy = false;  // With kCheck: for kCopyOnly.

  std::string source;  // A URI or a connection string.
  // The target, as `heliosdb sql` takes it. Empty: the default.
  std::string host;
  std::string port;
  std::string user;
  std::string database;
  bool never_asks_password = false;
  // Keywords that differ when one server connects to the other.
  std::string source_for_target;
  std::string target_for_source;

  bool has_way_back = false;
  bool sets_identity_full = false;
  bool skips_refused = false;
  bool omits_owners = false;
  std::string unlogged;       // "copy", "skip", or empty.
  std::string large_objects;  // The same.

  std::string programs;  // The directory of pg_dump. Empty: it is searched.
  size_t job_count = 4;
  int64_t pause_us_max = 10'000'000;
};

inline bool IsMySqlAddress(std::string_view address) {
  return address.starts_with("mysql://") || address.starts_with("mariadb://");
}

// Carries the order out, and reports on standard output. XX001: all is done, but the two databases
// differ. After any other error the same call resumes.
//
// Thread safety: once in a process, whose signals it takes over.
Status RunImport(const Order& order);

}  // namespace helios::importer
