// What is looked at before an import changes anything.
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/import.h"
#include "tools/importer/internal/addresses.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/schema_dump.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// Says each finding at once, and counts the problems.
//
// Thread safety: none.
class Findings {
 public:
  explicit Findings(Console& console) : console_(console) {}

  // The import cannot begin. Both are sentences.
  void Problem(const std::string& what, const std::string& remedy);
  void Note(const std::string& what);
  bool has_problems() const { return problem_count_ > 0; }
  // An error if there was a problem.
  Status Verdict() const;
  Console& console() { return console_; }

 private:
  Console& console_;
  int problem_count_ = 0;
};

// For every import.
Status CheckSource(Site& source, Findings& findings);
Status CheckTarget(TargetServer& target, Findings& findings);
// For one that follows changes.
Status CheckReplication(Site& source, const Order& order, Findings& findings);
Status CheckTables(Site& source, const Order& order, Findings& findings);
// A part of CheckTables, for tables and objects that have come since.
Status CheckUnpublished(Site& source, const Order& order, Findings& findings);

// Restores the schema into a database of the target that it drops again. Returns the keys of the
// entries to leave out, which the order must allow. Requires: the target has the roles.
Result<std::vector<std::string>> TrySchema(const SchemaDump& dump, Site& source, Site& target,
                                           const std::string& scratch, const Order& order,
                                           Findings& findings);

// Those of the whole server that change what values and statements mean.
Status CheckSettings(Site& source, Site& target, Findings& findings);

}  // namespace helios::importer
