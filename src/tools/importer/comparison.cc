#include "tools/importer/internal/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <span>
#include <utility>
#include <vector>

#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/jobs.h"

namespace helios::importer {
namespace {

struct Tally {
  int64_t row_count = 0;
  std::string sum;
  std::string failure;  // Why the table could not be read.

  bool operator==(const Tally&) const = default;
};

struct ComparedTable {
  std::string title;
  std::string query;
  int64_t byte_count = 0;
  std::array<Tally, 2> tallies;  // Of `from` and of `to`.
};

// A sum does not depend on the order of rows, and unlike XOR it counts equal rows.
std::string TallyQuery(const std::string& row, const std::string& table) {
  return fmt::format(
      "SELECT count(*), sum(('x' || substr(md5(convert_to(ROW({})::text, 'UTF8')), 1, "
      "15))::bit(60)::bigint) FROM ONLY {}",
      row, table);
}

ComparedTable ToCompared(const Table& table) {
  std::vector<std::string> names(table.columns.size());
  for (size_t i = 0; i < names.size(); ++i) names[i] = table.columns[i].name;
  return {table.title, TallyQuery(Joined(names), table.name), table.byte_count, {}};
}

Result<std::vector<ComparedTable>> ListCompared(Site& site, const ComparisonScope& scope) {
  HELIOS_TRY(const std::vector<Table> tables, ReadTables(site));
  std::vector<ComparedTable> compared;
  for (const Table& table : tables) {
    if (scope.skipped_tables.contains(table.name)) continue;
    compared.push_back(ToCompared(table));
  }
  return compared;
}

Status TakeTally(Site& site, const std::string& query, Tally* tally) {
  const Result<pgclient::Rows> rows = site.Query("SAVEPOINT tally; " + query);
  if (rows.ok()) {
    *tally = {.row_count = NumberOf(rows->Text(0, 0)), .sum = std::string(rows->Text(0, 1))};
    return site.Run("RELEASE tally");
  }
  if (!rows.status().Is(ErrorCode::kUndefinedTable) &&
      !rows.status().Is(ErrorCode::kUndefinedColumn)) {
    return rows.status();
  }
  tally->failure = rows.status().info().message;
  return site.Run("ROLLBACK TO tally; RELEASE tally");
}

Status TakeTallies(Moment& from, const Moment& to, size_t job_count,
                   std::span<ComparedTable> tables, Console& console) {
  double total_bytes = 1;
  for (const ComparedTable& table : tables)
    total_bytes += 2 * static_cast<double>(table.byte_count);
  std::atomic<int64_t> done_bytes = 0;
  std::atomic<size_t> done_count = 0;
  Jobs jobs = {.thread_count_max = job_count, .task_count = 2 * tables.size()};
  jobs.begin = [&](Site& first, Site& second) {
    HELIOS_TRY(first.ImportSnapshot(from.snapshot));
    return second.ImportSnapshot(to.snapshot);
  };
  jobs.work = [&](Site& first, Site& second, size_t task) {
    ComparedTable& table = tables[task / 2];
    HELIOS_TRY(TakeTally(task % 2 == 0 ? first : second, table.query, &table.tallies[task % 2]));
    done_bytes += table.byte_count;
    ++done_count;
    return Status::Ok();
  };
  jobs.show = [&] {
    console.Show("Comparing", static_cast<double>(done_bytes.load()) / total_bytes,
                 fmt::format("{} of {} tables", done_count.load() / 2, tables.size()));
  };
  return RunJobs(from.site, to.site, jobs);
}

std::string Difference(const ComparedTable& table, const Site& from, const Site& to) {
  const auto& [first, second] = table.tallies;
  if (!first.failure.empty() || !second.failure.empty()) return first.failure + second.failure;
  if (first.row_count == second.row_count) {
    return fmt::format("both have {}, with other values", Counted(first.row_count, "row"));
  }
  return fmt::format("{} at the {}, {} at the {}", Counted(first.row_count, "row"), from.role(),
                     second.row_count, to.role());
}

}  // namespace

Result<Moment> Moment::Open(const Site& site) {
  HELIOS_TRY(Site session, site.OpenAnother());
  return Moment{std::move(session), ""};
}

Status Moment::Keep() {
  HELIOS_TRY(snapshot, site.ExportSnapshot());
  return Status::Ok();
}

Result<std::vector<Table>> FindDiffering(Moment& from, const Moment& to,
                                         const std::vector<Table>& tables, size_t job_count,
                                         Console& console) {
  std::vector<ComparedTable> compared(tables.size());
  std::ranges::transform(tables, compared.begin(), ToCompared);
  HELIOS_TRY(TakeTallies(from, to, job_count, compared, console));
  std::vector<Table> differing;
  for (size_t i = 0; i < tables.size(); ++i) {
    if (compared[i].tallies[0] != compared[i].tallies[1]) differing.push_back(tables[i]);
  }
  return differing;
}

Status Compare(Moment& from, const Moment& to, const ComparisonScope& scope, Console& console) {
  HELIOS_TRY(std::vector<ComparedTable> tables, ListCompared(from.site, scope));
  const size_t table_count = tables.size();
  if (scope.has_large_objects) {
    tables.push_back(
        {"large objects", TallyQuery("oid, md5(lo_get(oid))", "pg_largeobject_metadata"), 0, {}});
  }
  HELIOS_TRY(TakeTallies(from, to, scope.job_count, tables, console));
  int64_t row_count = 0;
  int64_t differing_count = 0;
  for (size_t i = 0; i < tables.size(); ++i) {
    const auto& [first, second] = tables[i].tallies;
    if (i < table_count) row_count += first.row_count;
    if (first == second) continue;
    ++differing_count;
    console.Say(fmt::format("Differs: {}: {}.", tables[i].title,
                            Difference(tables[i], from.site, to.site)));
  }
  if (differing_count > 0) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("the databases differ in {}", Counted(differing_count, "table"));
  }
  console.Say(fmt::format("Compared {} with {}: counts and sums are equal.",
                          Counted(static_cast<int64_t>(table_count), "table"),
                          Counted(row_count, "row")));
  return Status::Ok();
}

}  // namespace helios::importer
