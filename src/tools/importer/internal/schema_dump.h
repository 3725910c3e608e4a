#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/listings.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// The directory of a pg_dump and a pg_restore that can read this version, with a slash at its end.
// Empty: those of PATH. If `wanted` names a directory, no other is tried.
Result<std::string> FindPrograms(const std::string& wanted, int major_version);

// Changes when the schema does, but not by what an import does to it.
Result<std::string> FingerprintSchema(const std::string& programs, const Site& source);

// What the target did not take.
struct RefusedEntry {
  DumpEntry entry;
  std::string reason;
};
// Names an entry in this dump and in later ones.
std::string KeyOf(const DumpEntry& entry);

// The schema of the source, as pg_dump has written it to a temporary file. It has two parts:
// - The *tables*: pg_dump's section pre-data, and the keys by which changes find their rows.
// HeliosDB
//   stores rows in the order of their primary key, so adding that later would write them twice.
// - The *rest*: indexes, foreign keys, triggers and policies, which are faster after the rows.
//
// Thread safety: none.
class SchemaDump {
 public:
  struct Options {
    std::string programs;  // From FindPrograms.
    std::string snapshot;  // Empty: now.
    bool omits_owners = false;
  };
  static Result<std::unique_ptr<SchemaDump>> Take(Site& source, Options options);
  // Removes the file.
  ~SchemaDump();

  // Leaves out the entries with these keys from now on.
  void Skip(const std::vector<std::string>& keys);
  size_t rest_count() const { return rest_.size(); }

  // Restores both parts, as far as the database takes them.
  Result<std::vector<RefusedEntry>> Try(const Site& scratch, Console& console) const;
  // All or nothing.
  Status RestoreTables(const Site& target, Console& console) const;
  // Keeps what an earlier call has made.
  Status RestoreRest(const Site& target, size_t job_count, Console& console) const;

 private:
  SchemaDump(std::string directory, Options options)
      : directory_(std::move(directory)), options_(std::move(options)) {}

  std::string path() const { return directory_ + "/schema.dump"; }
  Result<std::vector<DumpEntry>> List(std::string_view section) const;
  // `mode` is an option of pg_restore, or empty.
  Result<std::vector<RefusedEntry>> Restore(const Site& target,
                                            const std::vector<DumpEntry>& entries,
                                            const std::string& mode, std::string_view label,
                                            Console& console) const;

  const std::string directory_;
  const Options options_;
  std::vector<DumpEntry> tables_;
  std::vector<DumpEntry> rest_;
};

}  // namespace helios::importer
