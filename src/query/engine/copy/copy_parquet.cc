#include "query/engine/copy/copy_parquet.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "query/engine/copy/copy_output.h"
#include "query/files/partitioned_writer.h"
#include "query/files/table.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/row_security.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {
namespace {

const ast::Option* FindOption(const ast::CopyStatement& statement, std::string_view name) {
  const auto found = std::ranges::find(statement.options, name, &ast::Option::name);
  return found == statement.options.end() ? nullptr : &*found;
}

// Most options of COPY say how texts are written.
Status NoSuchOption(const ast::Option& option) {
  return Error(ErrorCode::kSyntaxError)
      .Message("COPY of a Parquet file does not take the option \"{}\"", option.name)
      .Position(option.location + 1);
}

Status CheckOptions(const ast::CopyStatement& statement) {
  for (const ast::Option& option : statement.options) {
    if (option.name != "format") return NoSuchOption(option);
  }
  if (!statement.file.empty()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("COPY of the format parquet reads files of the server alone")
      .Hint("Name a file there, or send CSV.");
}

// The columns that are loaded. Without a list the file and the table must have the same ones.
Result<std::vector<std::string>> ChooseNames(const catalog::Table& table, const files::Table& file,
                                             const ast::CopyStatement& statement) {
  if (!statement.columns.empty()) {
    return std::vector<std::string>(statement.columns.begin(), statement.columns.end());
  }
  std::vector<std::string> names;
  for (const catalog::Column& column : table.columns) {
    if (!column.dropped && !column.generated) names.push_back(column.name);
  }
  const auto mismatch = [&](std::string_view lacks, const std::string& name) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("{} lacks the column \"{}\"", lacks, name)
        .Hint("Name the columns to load behind the table.")
        .ToStatus();
  };
  for (const std::string& name : names) {
    if (std::ranges::find(file.columns(), name, &files::Column::name) == file.columns().end()) {
      return mismatch(fmt::format("\"{}\"", file.name()), name);
    }
  }
  for (const files::Column& column : file.columns()) {
    if (!column.is_of_path && std::ranges::find(names, column.name) == names.end()) {
      return mismatch(fmt::format("table \"{}\"", table.name), column.name);
    }
  }
  return names;
}

template <typename Writer>
Status WriteAllRows(QueryRunner& runner, const QueryRunner::PlanPtr& plan, Writer& writer) {
  HELIOS_TRY(const std::unique_ptr<RowSource> rows, runner.Start(plan, {}));
  while (true) {
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) return Status::Ok();
    HELIOS_TRY(writer.Write(chunk));
  }
}

Result<files::ParquetCodec> ReadCodec(const ast::Option& option) {
  const std::string name = AsciiLower(option.text);
  if (name == "snappy") return files::ParquetCodec::kSnappy;
  if (name == "zstd") return files::ParquetCodec::kZstd;
  if (name == "none" || name == "uncompressed") return files::ParquetCodec::kNone;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("Parquet files cannot be written with the compression \"{}\"", option.text)
      .Hint("There are snappy, zstd and none.")
      .Position(option.location + 1);
}

}  // namespace

bool IsParquetCopy(const ast::CopyStatement& statement) {
  const ast::Option* const format = FindOption(statement, "format");
  if (format != nullptr) return format->text == "parquet";
  return !statement.program && AsciiLower(statement.file).ends_with(".parquet");
}

Status CopyFromParquet(QueryRunner& runner, const ast::CopyStatement& statement,
                       const files::FilePath& path, UtilityResult* result) {
  HELIOS_TRY(CheckOptions(statement));
  if (runner.state().txn().read_only) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute COPY FROM in a read-only transaction");
  }
  HELIOS_TRY(const catalog::Table* table, FindTableOrView(runner.catalog(), *statement.relation));
  if (table->table_kind != catalog::TableKind::kTable &&
      table->table_kind != catalog::TableKind::kForeign &&
      table->table_kind != catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot copy to {} \"{}\"", KindName(*table), table->name);
  }
  HELIOS_TRY(RefuseCopyTo(runner.catalog(), *table));
  files::Request request;
  request.format = files::Format::kParquet;
  request.paths.push_back(path);
  HELIOS_TRY(const std::shared_ptr<const files::Table> file, files::OpenTable(request));
  HELIOS_TRY(const std::vector<std::string> names, ChooseNames(*table, *file, statement));
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + QuoteIdentifier(name);
  // COPY sets identity columns whatever they say.
  HELIOS_TRY(std::vector<sql::RawStatement> statements,
             sql::ParseServerSql(fmt::format(
                 "INSERT INTO {}.{} ({}) OVERRIDING SYSTEM VALUE "
                 "SELECT {} FROM pg_catalog.read_parquet({})",
                 QuoteIdentifier(runner.catalog().Current()->FindSchema(table->schema)->name),
                 QuoteIdentifier(table->name), list, list, sql::QuoteLiteral(statement.file))));
  auto& insert = ast::As<ast::InsertStatement>(*statements[0].statement);
  if (statement.where != nullptr) insert.source->where = ast::Clone(*statement.where);
  HELIOS_TRY(const uint64_t rows, runner.RunStatement(insert));
  result->facts.affected_rows = rows;
  return Status::Ok();
}

Result<files::ParquetOptions> ReadParquetOptions(const ast::CopyStatement& statement) {
  files::ParquetOptions options;
  for (const ast::Option& option : statement.options) {
    if (option.name == "compression") {
      HELIOS_TRY(options.codec, ReadCodec(option));
    } else if (option.name == "row_group_size") {
      if (option.value_kind != ast::OptionValueKind::kInteger || option.integer < 1) {
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("row_group_size is a number of rows, and at least 1")
            .Position(option.location + 1);
      }
      options.group_rows = static_cast<uint64_t>(option.integer);
    } else if (option.name == "partition_by" && !statement.file.empty()) {
      options.partition_by.assign(option.list.begin(), option.list.end());
      if (option.list.empty()) options.partition_by.push_back(option.text);
    } else if (option.name != "format") {
      return NoSuchOption(option);
    }
  }
  return options;
}

Status CopyToParquet(QueryRunner& runner, const files::FilePath& path,
                     const QueryRunner::PlanPtr& plan, const files::ParquetOptions& options,
                     ResultSink& sink, UtilityResult* result) {
  std::vector<files::Column> columns;
  for (const sql::plan::OutputColumn& column : plan->output) {
    columns.push_back({column.name, column.type});
  }
  if (!options.partition_by.empty()) {
    HELIOS_TRY(files::PartitionedWriter writer,
               files::PartitionedWriter::Begin({path, std::move(columns), options,
                                                &runner.catalog().Lookup(), &runner.memory()}));
    HELIOS_TRY(WriteAllRows(runner, plan, writer));
    HELIOS_TRY(result->facts.affected_rows, writer.Finish());
    return Status::Ok();
  }
  HELIOS_TRY(const std::unique_ptr<CopyOutput> output,
             CopyOutput::Open(path, &runner.memory(), /*is_binary=*/true, columns.size(), sink));
  HELIOS_TRY(const std::unique_ptr<files::ParquetWriter> writer,
             files::ParquetWriter::Begin(
                 std::move(columns), options, &runner.catalog().Lookup(), &runner.memory(),
                 [&output](std::string_view bytes) { return output->Append(bytes); }));
  HELIOS_TRY(WriteAllRows(runner, plan, *writer));
  HELIOS_TRY(writer->Finish());
  HELIOS_TRY(output->Finish());
  result->facts.affected_rows = writer->row_count();
  return Status::Ok();
}

}  // namespace helios::compute
