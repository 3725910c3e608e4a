#include "query/engine/analyze/analyze.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <ranges>
#include <utility>

#include "common/base/canceled.h"
#include "common/catalog/column_options.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/engine/analyze/joint_analysis.h"
#include "query/engine/analyze/table_sketch.h"
#include "query/session/acting_as.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {
namespace {

// What was read of a table. Threads have shared out the columns: column i of the table is column
// i / parts.size() of part i % parts.size().
struct Sketch {
  std::vector<TableSketch> parts;

  // All of them have seen the same rows.
  uint64_t row_count() const { return parts[0].row_count(); }
  // As SET STATISTICS and n_distinct of the column say. Null: it is to have none.
  std::shared_ptr<const catalog::ColumnStatistics> Summarize(const catalog::Table& table,
                                                             size_t position) const {
    auto live = table.columns | std::views::filter([](const auto& one) { return !one.dropped; });
    const catalog::Column& column = *std::next(live.begin(), static_cast<ptrdiff_t>(position));
    if (column.statistics_target == 0) return nullptr;
    const size_t target = column.statistics_target < 0
                              ? TableSketch::kDefaultTarget
                              : static_cast<size_t>(column.statistics_target);
    catalog::ColumnStatistics found =
        parts[position % parts.size()].Summarize(position / parts.size(), target);
    const auto option = column.options.find(catalog::kDistinctOption);
    const double told =
        option == column.options.end() ? 0 : catalog::ParseDistinct(option->second).value_or(0);
    if (told != 0) found.distinct = told;
    return std::make_shared<const catalog::ColumnStatistics>(std::move(found));
  }
};

// Reads a table for its statistics.
//
// Thread safety: none.
class Reader {
 public:
  // `workers` null: on this thread alone.
  Reader(QueryRunner& runner, const catalog::Table& table, exec::ExecutionContext context,
         exec::WorkerPool* workers)
      : runner_(runner),
        table_(table),
        layout_(sql::BuildTableLayout(table, runner.catalog().MakePlannerContext())),
        context_(std::move(context)),
        workers_(workers) {
    for (const hidb::ColumnLayout& column : layout_->columns) {
      KeyColumn& key = columns_.emplace_back(column.type, column.physical, SortOrder());
      key.type.oid = BaseTypeOf(runner.catalog(), column.type.oid);
    }
  }

  Result<Sketch> Read() {
    if (sql::IsForeign(&table_)) return ReadForeign();
    const uint64_t expected_rows = storage().EstimateRows(table_.storage_id);
    HELIOS_TRY(Sketch sketch, ReadAll(expected_rows));
    if (sketch.row_count() >= expected_rows / 2) return sketch;
    // Most rows have been deleted, perhaps by this transaction. Of the others, too few were kept.
    return ReadAll(sketch.row_count());
  }

  // Does the work for each column, side by side.
  Status ForEachColumn(const std::function<Status(size_t column)>& work) const {
    return Run(layout_->columns.size(), work);
  }

 private:
  hidb::StorageService& storage() const { return runner_.state().storage(); }

  Status Run(size_t count, const std::function<Status(size_t)>& work) const {
    if (workers_ != nullptr && count > 1) return workers_->Run(count, work);
    for (size_t index = 0; index < count; ++index) HELIOS_TRY(work(index));
    return Status::Ok();
  }

  // With the user mapping of the table's owner.
  Result<Sketch> ReadForeign() const {
    const ActingAs owner(runner_.state(), table_.owner, ActingAs::Kind::kRestricted);
    const catalog::Schema& schema = *runner_.catalog().Current()->FindSchema(table_.schema);
    HELIOS_TRY(const std::vector<sql::RawStatement> parsed,
               sql::Parse(fmt::format("TABLE {}.{}", QuoteIdentifier(schema.name),
                                      QuoteIdentifier(table_.name))));
    sql::PlannerContext context = runner_.catalog().MakePlannerContext();
    HELIOS_TRY(const QueryRunner::PlanPtr plan, runner_.MakePlan(*parsed[0].statement, context));
    HELIOS_TRY(const std::unique_ptr<RowSource> source, runner_.Start(plan, {}));
    Sketch sketch;
    sketch.parts.emplace_back(columns_, /*seed=*/table_.oid, /*expected_rows=*/0);
    while (true) {
      Chunk rows;
      HELIOS_TRY(source->Next(&rows));
      if (rows.row_count() == 0) return sketch;
      rows.Flatten();
      sketch.parts[0].Add(rows);
    }
  }

  Result<Sketch> ReadAll(uint64_t expected_rows) const {
    // Rows would have to be read anew for each part.
    const bool is_by_column =
        workers_ != nullptr && !storage().ListSegments(table_.storage_id).empty();
    const size_t part_count =
        is_by_column ? std::clamp<size_t>(layout_->columns.size(), 1, workers_->worker_count()) : 1;
    std::vector<std::optional<TableSketch>> parts(part_count);
    HELIOS_TRY(Run(part_count, [&](size_t part) -> Status {
      HELIOS_TRY(parts[part], ReadPart(part, part_count, expected_rows));
      return Status::Ok();
    }));
    Sketch sketch;
    for (std::optional<TableSketch>& part : parts) sketch.parts.push_back(std::move(*part));
    return sketch;
  }

  // Every row as the statement sees it, and of its columns each `part_count`th. What lies outside
  // its row is not read: values so wide are in no statistics but the count of NULLs.
  Result<TableSketch> ReadPart(size_t part, size_t part_count, uint64_t expected_rows) const {
    hidb::ScanRequest request;
    request.table = layout_;
    request.ranges.emplace_back();
    request.any_order = true;
    std::vector<KeyColumn> columns;
    for (size_t position = part; position < layout_->columns.size(); position += part_count) {
      const hidb::ColumnLayout& column = layout_->columns[position];
      request.columns.push_back(static_cast<uint32_t>(position));
      columns.push_back(columns_[position]);
      if (column.physical == PhysicalType::kVarlen &&
          !IsKeyType(column.type.oid, column.physical)) {
        request.unread_columns.push_back(static_cast<uint32_t>(position));
      }
    }
    request.view = {.timestamp = context_.snapshot,
                    .writes = context_.writes,
                    .before_command = context_.command};
    request.context = &context_.settings;
    HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, storage().Scan(std::move(request)));
    TableSketch sketch(std::move(columns), /*seed=*/table_.oid, expected_rows);
    while (true) {
      if (runner_.state().canceled()) return Canceled();
      Chunk rows;
      HELIOS_TRY(stream->Next(&rows));
      if (rows.row_count() == 0) return sketch;
      sketch.Add(rows);
    }
  }

  QueryRunner& runner_;
  const catalog::Table& table_;
  const std::shared_ptr<const hidb::TableLayout> layout_;
  std::vector<KeyColumn> columns_;  // Their types below every domain.
  mutable exec::ExecutionContext context_;
  exec::WorkerPool* const workers_;
};

}  // namespace

Status AnalyzeTable(QueryRunner& runner, Oid oid, const std::vector<std::string>& columns,
                    AnalyzeLock lock) {
  SessionCatalog& catalog = runner.catalog();
  const catalog::Table* table = catalog.Current()->FindTable(oid);
  if (table != nullptr && table->table_kind == catalog::TableKind::kPartitioned) {
    return AnalyzePartitioned(runner, *table, columns);
  }
  // Only a user's ANALYZE asks a foreign server.
  const bool is_foreign = sql::IsForeign(table) && lock == AnalyzeLock::kAtOnce;
  if (table == nullptr || (table->storage_id == 0 && !is_foreign)) return Status::Ok();
  const auto take_lock = [&] {
    return catalog.LockRelation(oid, hidb::TableLockMode::kShareUpdateExclusive, table->name);
  };
  if (lock == AnalyzeLock::kAtOnce) {
    HELIOS_TRY(take_lock());
    table = catalog.Current()->FindTable(oid);
  }
  const catalog::Table& seen = *table;
  HELIOS_TRY(exec::ExecutionContext context, runner.MakeExecutionContext({}));
  // Nobody waits for what the server does by itself.
  exec::WorkerPool* const workers = lock == AnalyzeLock::kAtOnce ? context.workers : nullptr;
  Reader reader(runner, seen, std::move(context), workers);
  std::optional<Sketch> read;
  const auto read_all = [&]() -> Status {
    HELIOS_TRY(read, reader.Read());
    return Status::Ok();
  };
  // Others would wait while this one waits for a server.
  HELIOS_TRY(is_foreign ? read_all() : runner.state().core().long_work.Run(read_all));
  const Sketch& sketch = *read;
  std::vector<std::shared_ptr<const catalog::ColumnStatistics>> statistics(seen.columns.size());
  HELIOS_TRY(reader.ForEachColumn([&](size_t index) {
    statistics[index] = sketch.Summarize(seen, index);
    return Status::Ok();
  }));
  // An expression may fail for some row. That is for a user to see, who would run ANALYZE.
  Result<std::vector<JointFacts>> joint = AnalyzeJointly(runner, seen, columns);
  if (!joint.ok() && (lock == AnalyzeLock::kAtOnce || runner.state().canceled())) {
    return std::move(joint).status();
  }
  if (lock == AnalyzeLock::kAtEnd) {
    HELIOS_TRY(take_lock());
    table = catalog.Current()->FindTable(oid);
    if (table->storage_id != seen.storage_id) return Status::Ok();
  }

  DdlEditor editor(catalog);
  const std::shared_ptr<catalog::Table> changed = editor.Copy<catalog::Table>(oid);
  if (columns.empty()) changed->analyzed_rows = sketch.row_count();
  size_t position = 0;
  for (const catalog::Column& read : seen.columns) {
    if (read.dropped) continue;
    const size_t index = position++;
    if (!columns.empty() && std::ranges::find(columns, read.name) == columns.end()) continue;
    for (catalog::Column& column : changed->columns) {
      if (column.number != read.number || column.dropped || column.type != read.type) continue;
      // Those of an empty table would say nothing of the rows that come.
      if (statistics[index] != nullptr && sketch.row_count() > 0) {
        column.statistics = statistics[index];
      }
    }
  }
  editor.Put(changed);
  if (joint.ok()) PutJointFacts(std::move(joint).value(), editor);
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
