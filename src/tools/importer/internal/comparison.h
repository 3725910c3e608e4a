#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "common/base/status.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// A database as it was at one moment. The session keeps that moment for as long as it lives.
struct Moment {
  Site site;
  std::string snapshot;

  // Opens the session; Keep then takes only one round trip.
  static Result<Moment> Open(const Site& site);
  Status Keep();
};

struct ComparisonScope {
  std::set<std::string> skipped_tables;  // Quoted.
  bool has_large_objects = true;
  size_t job_count = 1;
};

// Compares each table of `from` with its namesake by the number of rows and the sum of their
// hashes. Says the result. XX001 if they differ.
Status Compare(Moment& from, const Moment& to, const ComparisonScope& scope, Console& console);

// The same for some tables, without a word.
Result<std::vector<Table>> FindDiffering(Moment& from, const Moment& to,
                                         const std::vector<Table>& tables, size_t job_count,
                                         Console& console);

}  // namespace helios::importer
