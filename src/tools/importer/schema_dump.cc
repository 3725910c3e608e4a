#include "tools/importer/internal/schema_dump.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/hash.h"
#include "common/sys/files.h"
#include "common/sys/program.h"
#include "tools/importer/internal/addresses.h"
#include "tools/importer/internal/fence.h"
#include "tools/importer/internal/journal.h"

namespace helios::importer {
namespace {

// Keys as pairs of a catalog and an OID: primary keys, and indexes that are a replica identity.
constexpr const char* kKeysQuery =
    "SELECT tableoid::oid || ' ' || oid FROM pg_constraint WHERE contype = 'p' OR (contype = 'u' "
    "AND conindid IN (SELECT indexrelid FROM pg_index WHERE indisreplident)) UNION ALL "
    "SELECT 'pg_class'::regclass::oid || ' ' || indexrelid FROM pg_index WHERE indisreplident";

// 0 if it cannot be run.
Result<int> VersionOfProgram(const std::string& path) {
  HELIOS_TRY(const sys::ProgramOutcome outcome,
             sys::RunProgram({.arguments = {path, "--version"}}));
  return ReadMajorVersion(outcome.output);
}

// Its messages are read, so they must be English.
sys::ProgramCall CallFor(const Site& site, std::string program) {
  sys::ProgramCall call = {.arguments = {std::move(program), "--no-password",
                                         "--dbname=" + ConninfoForProgram(site.options())},
                           .environment = {"LC_ALL=C", "PGAPPNAME=heliosdb import",
                                           "PGOPTIONS=-c default_transaction_read_only=off"},
                           .watch = [](std::string_view) { return CheckInterrupt(); }};
  call.environment.push_back(
      fmt::format("PGPASSWORD={}", pgclient::FindOption(site.options(), "password")));
  return call;
}

Status ProgramFailed(std::string_view program, const sys::ProgramOutcome& outcome) {
  HELIOS_TRY(CheckInterrupt());
  const std::vector<std::string_view> lines = SplitAt(outcome.errors, '\n');
  return Error(ErrorCode::kIoError)
      .Message("{} failed with status {}", program, outcome.exit_code)
      .Detail("{}", lines.empty() ? "" : lines.front());
}

Result<std::string> Dump(const std::string& programs, const Site& source,
                         const std::vector<std::string>& options) {
  sys::ProgramCall call = CallFor(source, programs + "pg_dump");
  call.arguments.insert(call.arguments.end(),
                        {"--schema-only", "--encoding=UTF8", "--no-subscriptions",
                         "--no-tablespaces", fmt::format("--exclude-schema={}", kJournalSchema)});
  call.arguments.insert(call.arguments.end(), options.begin(), options.end());
  HELIOS_TRY(sys::ProgramOutcome outcome, sys::RunProgram(std::move(call)));
  if (outcome.exit_code != 0) return ProgramFailed("pg_dump", outcome);
  return std::move(outcome.output);
}

bool IsAlreadyThere(const RefusedEntry& refused) {
  constexpr std::string_view kSigns[] = {"already exists", "multiple primary keys",
                                         "already member"};
  return std::ranges::any_of(kSigns, [&refused](std::string_view sign) {
    return refused.reason.find(sign) != std::string::npos;
  });
}

Status FirstRefusal(const std::vector<RefusedEntry>& refused) {
  if (refused.empty()) return Status::Ok();
  return Obstacle().Message("the target refuses {}: {}", refused[0].entry.title, refused[0].reason);
}

}  // namespace

Result<std::string> FindPrograms(const std::string& wanted, int major_version) {
  constexpr int kNewerVersionCount = 6;
  std::vector<std::string> directories = {wanted + "/"};
  if (wanted.empty()) {
    // The same version first: its script has nothing newer than the source has.
    directories = {fmt::format("/usr/lib/postgresql/{}/bin/", major_version), ""};
    for (int version = major_version; version <= major_version + kNewerVersionCount; ++version) {
      directories.push_back(fmt::format("/usr/lib/postgresql/{}/bin/", version));
      directories.push_back(fmt::format("/usr/pgsql-{}/bin/", version));
    }
  }
  int newest = 0;
  for (const std::string& directory : directories) {
    HELIOS_TRY(const int dump_version, VersionOfProgram(directory + "pg_dump"));
    newest = std::max(newest, dump_version);
    if (dump_version < major_version) continue;
    HELIOS_TRY(const int restore_version, VersionOfProgram(directory + "pg_restore"));
    if (restore_version >= dump_version) return directory;
  }
  return Obstacle()
      .Message("PostgreSQL {} needs pg_dump and pg_restore of that version or a newer one; {}",
               major_version,
               newest == 0 ? "none was found" : fmt::format("pg_dump here has version {}", newest))
      .Hint("Install postgresql-client-{}, or name their directory with --pg-bin.", major_version);
}

Result<std::string> FingerprintSchema(const std::string& programs, const Site& source) {
  HELIOS_TRY(const std::string script, Dump(programs, source, {"--no-publications"}));
  return fmt::format("{:x}", HashSchemaScript(script));
}

std::string KeyOf(const DumpEntry& entry) { return fmt::format("{:x}", HashBytes(entry.title)); }

Result<std::unique_ptr<SchemaDump>> SchemaDump::Take(Site& source, Options options) {
  HELIOS_TRY(std::string directory, sys::CreateTemporaryDirectory("heliosdb-import-"));
  std::unique_ptr<SchemaDump> dump(new SchemaDump(std::move(directory), std::move(options)));
  std::vector<std::string> arguments = {"--format=custom", "--no-sync", "--file=" + dump->path()};
  if (!dump->options_.snapshot.empty())
    arguments.push_back("--snapshot=" + dump->options_.snapshot);
  if (dump->options_.omits_owners) arguments.emplace_back("--no-privileges");
  HELIOS_TRY(Dump(dump->options_.programs, source, arguments));
  HELIOS_TRY(dump->tables_, dump->List("pre-data"));
  HELIOS_TRY(std::vector<DumpEntry> later, dump->List("post-data"));
  // An earlier import has left it.
  const auto is_fence = [](const DumpEntry& entry) { return entry.title.contains(kFenceName); };
  std::erase_if(dump->tables_, is_fence);
  std::erase_if(later, is_fence);
  HELIOS_TRY(const std::vector<std::string> key_list, source.Column(kKeysQuery));
  const std::set<std::string> keys(key_list.begin(), key_list.end());
  for (DumpEntry& entry : later) {
    const bool is_ours = entry.title.find("PUBLICATION ") != std::string::npos &&
                         entry.title.find(" heliosdb_import_") != std::string::npos;
    if (is_ours) continue;
    const bool is_key = keys.contains(fmt::format("{} {}", entry.catalog_oid, entry.oid));
    (is_key ? dump->tables_ : dump->rest_).push_back(std::move(entry));
  }
  return dump;
}

SchemaDump::~SchemaDump() { static_cast<void>(sys::RemoveTree(directory_).ok()); }

void SchemaDump::Skip(const std::vector<std::string>& keys) {
  const auto is_skipped = [&keys](const DumpEntry& entry) {
    return std::ranges::find(keys, KeyOf(entry)) != keys.end();
  };
  std::erase_if(tables_, is_skipped);
  std::erase_if(rest_, is_skipped);
}

Result<std::vector<DumpEntry>> SchemaDump::List(std::string_view section) const {
  HELIOS_TRY(const sys::ProgramOutcome outcome,
             sys::RunProgram({.arguments = {options_.programs + "pg_restore", "--list",
                                            fmt::format("--section={}", section), path()}}));
  if (outcome.exit_code != 0) return ProgramFailed("pg_restore", outcome);
  return ReadDumpEntries(outcome.output);
}

Result<std::vector<RefusedEntry>> SchemaDump::Restore(const Site& target,
                                                      const std::vector<DumpEntry>& entries,
                                                      const std::string& mode,
                                                      std::string_view label,
                                                      Console& console) const {
  std::string list;
  for (const DumpEntry& entry : entries) list += fmt::format("{};\n", entry.number);
  const std::string list_path = directory_ + "/entries";
  HELIOS_TRY(sys::WriteFileAtomically(list_path, list));
  sys::ProgramCall call = CallFor(target, options_.programs + "pg_restore");
  call.arguments.insert(call.arguments.end(),
                        {"--verbose", "--no-tablespaces", "--use-list=" + list_path});
  if (options_.omits_owners) call.arguments.emplace_back("--no-owner");
  if (!mode.empty()) call.arguments.push_back(mode);
  call.arguments.push_back(path());
  size_t begun_count = 0;
  size_t searched = 0;
  call.watch = [&](std::string_view errors) {
    constexpr std::string_view kBegun = "pg_restore: creating ";
    for (size_t at = 0; (at = errors.find(kBegun, searched)) != std::string_view::npos;) {
      searched = at + kBegun.size();
      ++begun_count;
    }
    console.Show(label, static_cast<double>(begun_count) / static_cast<double>(entries.size() + 1),
                 fmt::format("object {} of {}", begun_count, entries.size()));
    return CheckInterrupt();
  };
  HELIOS_TRY(const sys::ProgramOutcome outcome, sys::RunProgram(std::move(call)));
  std::vector<RefusedEntry> refused;
  if (outcome.exit_code == 0) return refused;
  for (Refusal& refusal : ReadRefusals(outcome.errors)) {
    const auto entry = std::ranges::find(entries, refusal.entry_number, &DumpEntry::number);
    refused.push_back({entry == entries.end() ? DumpEntry{.title = "pg_restore"} : *entry,
                       std::move(refusal.reason)});
  }
  HELIOS_TRY(CheckInterrupt());
  // Also where jobs have mixed their messages.
  if (refused.empty()) {
    refused.push_back(
        {{.title = "pg_restore"}, fmt::format("it failed with status {}", outcome.exit_code)});
  }
  // Without options it has come to its end only if it counts its errors.
  if (mode.empty() && outcome.errors.find("errors ignored on restore") == std::string::npos) {
    return FirstRefusal({refused.back()});
  }
  return refused;
}

Result<std::vector<RefusedEntry>> SchemaDump::Try(const Site& scratch, Console& console) const {
  std::vector<DumpEntry> all = tables_;
  all.insert(all.end(), rest_.begin(), rest_.end());
  return Restore(scratch, all, "", "Trying the schema", console);
}

Status SchemaDump::RestoreTables(const Site& target, Console& console) const {
  HELIOS_TRY(const auto refused,
             Restore(target, tables_, "--single-transaction", "Creating tables", console));
  return FirstRefusal(refused);
}

Status SchemaDump::RestoreRest(const Site& target, size_t job_count, Console& console) const {
  constexpr std::string_view kLabel = "Building indexes";
  HELIOS_TRY(std::vector<RefusedEntry> refused,
             Restore(target, rest_, fmt::format("--jobs={}", job_count), kLabel, console));
  if (refused.empty()) return Status::Ok();
  // Jobs mix their messages, and may have been in each other's way. What exists fails at once.
  HELIOS_TRY(refused, Restore(target, rest_, "", kLabel, console));
  std::erase_if(refused, IsAlreadyThere);
  return FirstRefusal(refused);
}

}  // namespace helios::importer
