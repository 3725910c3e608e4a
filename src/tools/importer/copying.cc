#include "tools/importer/internal/copying.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "cdc/pgclient/quote.h"
#include "tools/importer/internal/jobs.h"
#include "tools/importer/internal/roles.h"

namespace helios::importer {
namespace {

constexpr size_t kCopyPieceBytes = 256 << 10;
constexpr int64_t kLargeObjectPieceBytes = 4 << 20;

// Returns the number of rows.
Result<int64_t> PipeTable(Site& from, Site& to, const Table& table,
                          std::atomic<int64_t>* sent_bytes) {
  std::vector<std::string> names;
  for (const Column& column : table.columns) {
    if (!column.is_generated) names.push_back(column.name);
  }
  const std::string columns = names.empty() ? "" : fmt::format("({})", Joined(names));
  HELIOS_TRY(from.Run(fmt::format("COPY {} {} TO STDOUT", table.name, columns)));
  HELIOS_TRY(to.Run(fmt::format("COPY {} {} FROM STDIN", table.name, columns)));
  std::string piece;
  for (bool has_ended = false; !has_ended;) {
    const auto data = from.connection().ReadCopy();
    HELIOS_TRY(from.Blame(data.status()));
    has_ended = data->kind == pgclient::Connection::CopyData::Kind::kEnd;
    piece += data->bytes;
    if (piece.size() < kCopyPieceBytes && !(has_ended && !piece.empty())) continue;
    HELIOS_TRY(CheckInterrupt());
    HELIOS_TRY(to.Blame(to.connection().WriteCopy(piece)));
    *sent_bytes += static_cast<int64_t>(piece.size());
    piece.clear();
  }
  const Result<pgclient::Rows> answer = to.connection().EndCopy();
  if (answer.ok()) return static_cast<int64_t>(answer->affected_count());
  Status failure = to.Blame(answer.status());
  failure.mutable_info().message += ", in " + table.title;
  return failure;
}

// `objects` has rows of OID, owner, comment, and whether it has privileges.
Status CopyLargeObject(Site& from, Site& to, const pgclient::Rows& objects, size_t row,
                       bool has_owners) {
  const int64_t oid = NumberOf(objects.Text(row, 0));
  const std::string object = fmt::format("LARGE OBJECT {}", oid);
  std::string sql = fmt::format("SELECT lo_create({});", oid);
  if (has_owners) {
    sql += fmt::format("ALTER {} OWNER TO {};", object, pgclient::QuoteName(objects.Text(row, 1)));
  }
  if (!objects.IsNull(row, 2)) {
    sql += fmt::format("COMMENT ON {} IS {};", object, pgclient::QuoteText(objects.Text(row, 2)));
  }
  if (has_owners && objects.Text(row, 3) == "t") {
    const std::string acl =
        fmt::format("(SELECT lomacl FROM pg_largeobject_metadata WHERE oid = {})", oid);
    HELIOS_TRY(const std::string grants, GrantStatements(from, acl, object));
    sql += grants;
  }
  for (int64_t offset = 0;; offset += kLargeObjectPieceBytes) {
    HELIOS_TRY(const std::string hex,
               from.Value(fmt::format("SELECT encode(lo_get({}, {}, {}), 'hex')", oid, offset,
                                      kLargeObjectPieceBytes)));
    HELIOS_TRY(to.Run(fmt::format("{} SELECT lo_put({}, {}, decode({}, 'hex'))", sql, oid, offset,
                                  pgclient::QuoteText(hex))));
    if (static_cast<int64_t>(hex.size()) < 2 * kLargeObjectPieceBytes) return Status::Ok();
    sql.clear();
  }
}

}  // namespace

Result<int64_t> CopyTables(const Site& from, const std::string& snapshot, Site& to,
                           const std::vector<Table>& tables, size_t job_count, Console& console) {
  constexpr const char* kAsReplica = "SET LOCAL session_replication_role = replica; ";
  if (tables.empty()) return 0;
  HELIOS_TRY(to.Run(fmt::format("{}TRUNCATE {}", kAsReplica, OnlyList(tables))));
  int64_t total_bytes = 1;
  for (const Table& table : tables) total_bytes += table.byte_count;
  std::atomic<int64_t> row_count = 0;
  std::atomic<int64_t> done_count = 0;
  // For each table, the bytes of text so far. These stand in for its bytes on disk until it ends.
  std::vector<std::atomic<int64_t>> done_bytes(tables.size());
  Jobs jobs = {.thread_count_max = job_count, .task_count = tables.size()};
  jobs.begin = [&snapshot](Site& reader, Site& writer) {
    HELIOS_TRY(reader.ImportSnapshot(snapshot));
    return writer.Run("SET session_replication_role = replica");
  };
  jobs.work = [&](Site& reader, Site& writer, size_t task) {
    HELIOS_TRY(const int64_t copied, PipeTable(reader, writer, tables[task], &done_bytes[task]));
    done_bytes[task] = tables[task].byte_count;
    row_count += copied;
    ++done_count;
    return Status::Ok();
  };
  jobs.show = [&] {
    int64_t bytes = 0;
    for (size_t i = 0; i < tables.size(); ++i) {
      bytes += std::min(done_bytes[i].load(), tables[i].byte_count);
    }
    console.Show("Copying", static_cast<double>(bytes) / static_cast<double>(total_bytes),
                 fmt::format("{} of {} tables", done_count.load(), tables.size()));
  };
  HELIOS_TRY(RunJobs(from, to, jobs));
  return row_count.load();
}

Result<int64_t> CopyLargeObjects(Site& from, Site& to, bool has_owners) {
  HELIOS_TRY(const pgclient::Rows objects,
             from.Query("SELECT oid, pg_get_userbyid(lomowner), obj_description(oid, "
                        "'pg_largeobject'), lomacl IS NOT NULL FROM pg_largeobject_metadata"));
  // A session of its own, whose end rolls back after an error.
  HELIOS_TRY(Site writer, to.OpenAnother());
  HELIOS_TRY(writer.Run("BEGIN; SELECT count(lo_unlink(oid)) FROM pg_largeobject_metadata"));
  for (size_t i = 0; i < objects.row_count(); ++i) {
    HELIOS_TRY(CheckInterrupt());
    HELIOS_TRY(CopyLargeObject(from, writer, objects, i, has_owners));
  }
  HELIOS_TRY(writer.Run("COMMIT"));
  return static_cast<int64_t>(objects.row_count());
}

Result<SequenceCarrier> SequenceCarrier::Prepare(Site& from, Site& to) {
  HELIOS_TRY(
      const pgclient::Rows rows,
      from.Query(fmt::format("SELECT n.nspname, c.relname FROM pg_class c JOIN pg_namespace n "
                             "ON n.oid = c.relnamespace WHERE c.relkind = 'S' AND {}",
                             kIsUserSchema)));
  SequenceCarrier carrier(from, to);
  for (size_t i = 0; i < rows.row_count(); ++i) {
    carrier.names_.push_back(pgclient::QuoteName(rows.Text(i, 0), rows.Text(i, 1)));
  }
  carrier.carried_.resize(rows.row_count());
  return carrier;
}

Status SequenceCarrier::Carry() {
  // pg_sequences would hide the value of a sequence that has been set and not called since.
  constexpr size_t kBatchCount = 100;
  std::string statements;
  for (size_t first = 0; first < names_.size(); first += kBatchCount) {
    std::vector<std::string> queries;
    for (size_t i = first; i < std::min(first + kBatchCount, names_.size()); ++i) {
      queries.push_back(fmt::format("SELECT {}, last_value, is_called FROM {}", i, names_[i]));
    }
    HELIOS_TRY(const pgclient::Rows rows, from_->Query(Joined(queries, " UNION ALL ")));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      const size_t i = static_cast<size_t>(NumberOf(rows.Text(row, 0))) % names_.size();
      const std::string state =
          fmt::format("'{}', {}", NumberOf(rows.Text(row, 1)), rows.Text(row, 2) == "t");
      if (std::exchange(carried_[i], state) == state) continue;
      statements += fmt::format("SELECT setval({}, {});", pgclient::QuoteText(names_[i]), state);
    }
  }
  return statements.empty() ? Status::Ok() : to_->Run(statements);
}

Result<int64_t> RefreshViews(Site& from, Site& to, Console& console) {
  HELIOS_TRY(const std::vector<std::string> names, ReadFilledViews(from));
  int64_t count = 0;
  for (const std::string& name : names) {
    // The import may have left it out.
    HELIOS_TRY(const std::string oid,
               to.Value(fmt::format("SELECT to_regclass({})", pgclient::QuoteText(name))));
    if (oid.empty()) continue;
    console.Show("Filling views", static_cast<double>(count) / static_cast<double>(names.size()),
                 name);
    // Its functions may count on the search path that the database's users have.
    HELIOS_TRY(to.Run("SET LOCAL search_path TO DEFAULT; REFRESH MATERIALIZED VIEW " + name));
    ++count;
  }
  return count;
}

}  // namespace helios::importer
