// What PostgreSQL's programs print, read as values. Any bytes are fine: lines that fit no form are
// passed over.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace helios::importer {

// Without the empty parts.
std::vector<std::string_view> SplitAt(std::string_view text, char separator);

// The 15 of "pg_dump (PostgreSQL) 15.4"; 0 if there is none.
int ReadMajorVersion(std::string_view text);

// One object of a dump.
struct DumpEntry {
  int64_t number = 0;
  int64_t catalog_oid = 0;  // Both may be 0.
  int64_t oid = 0;
  std::string title;  // As in "INDEX public by_day ada": kind, schema, name and owner.
};
// Of pg_restore --list.
std::vector<DumpEntry> ReadDumpEntries(std::string_view listing);

struct Refusal {
  int64_t entry_number = 0;  // 0: it belongs to no entry.
  std::string reason;        // Without the statement, which may hold a password.
};
// Of pg_restore --verbose, with one job: the first error of each entry.
std::vector<Refusal> ReadRefusals(std::string_view errors);

// A hash of a dump as text. Comments, and what an import itself changes, do not count.
uint64_t HashSchemaScript(std::string_view script);

// The names in a setting such as search_path: `"$user", Public` has `$user` and `public`.
std::vector<std::string> ReadNameList(std::string_view list);

}  // namespace helios::importer
