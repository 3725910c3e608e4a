// Values that go into a column as they are take one COPY FROM STDIN for each file. With expressions
// they go into a temporary table first, from which the dialect runs INSERT ... SELECT.
#include "dialect/snowflake/statements/copy_into.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/snowflake/errors/errors.h"
#include "dialect/snowflake/statements/locations.h"
#include "dialect/snowflake/statements/picker.h"
#include "dialect/snowflake/statements/table_load.h"

namespace helios::protocol::snowflake {
namespace {

using OnError = CopyStatement::OnError;

struct CopyPlan {
  CopyStatement copy;
  FileFormat format;
  Names table;  // Without its database.
  std::vector<gateway::Column> columns;
  Selection selection;

  Names ColumnNames() const {
    Names names;
    for (const gateway::Column& column : columns) names.push_back(column.field.name);
    return names;
  }
};

struct FileOutcome {
  uint64_t parsed = 0, loaded = 0, errors = 0;
  std::optional<std::string> first_error, first_line, first_column;

  void NoteError(const Status& error, size_t line) {
    if (errors++ > 0) return;
    first_error = error.info().message;
    if (line > 0) first_line = std::to_string(line);
    if (!error.info().column.empty()) first_column = SwapCase(error.info().column);
  }
};

bool IsOfData(const Status& error) {
  const std::string_view state = SqlState(error.code());
  return state.starts_with("22") || state.starts_with("23") || error.Is(ErrorCode::kDataCorrupted);
}

Result<Selection> SelectionOf(const CopyPlan& plan) {
  const CopyStatement& copy = plan.copy;
  const FileFormat::Type type = plan.format.type;
  if (!copy.select_list.empty()) return ReadSelection(copy.select_list, type);
  Selection selection;
  const bool is_by_name = copy.match != CopyStatement::Match::kByPosition;
  if (is_by_name && type == FileFormat::Type::kCsv && !plan.format.parses_header) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("MATCH_BY_COLUMN_NAME wants PARSE_HEADER = TRUE for CSV");
  }
  const bool is_one_variant =
      plan.columns.size() == 1 && plan.columns[0].type == gateway::WireType::kJson;
  if (!is_by_name && type != FileFormat::Type::kCsv && !is_one_variant) {
    return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kFormatHasOneColumn)
        .Message(
            "{} file format can produce one and only one column of type variant, object, or "
            "array.",
            NameOf(type))
        .Hint("Use MATCH_BY_COLUMN_NAME, or COPY with a query.");
  }
  for (const gateway::Column& column : plan.columns) {
    Pick pick{
        .kind = type == FileFormat::Type::kParquet ? Pick::Kind::kWholeRow : Pick::Kind::kPosition,
        .position = selection.picks.size()};
    if (is_by_name) {
      pick = {.kind = Pick::Kind::kField,
              .field = SwapCase(column.field.name),
              .ignores_case = copy.match == CopyStatement::Match::kByNameInAnyCase};
    }
    selection.picks.push_back(std::move(pick));
  }
  return selection;
}

Result<CopyPlan> PlanCopy(const Scope& scope, CopyStatement copy, const Location& location) {
  CopyPlan plan{.copy = std::move(copy)};
  HELIOS_TRY(plan.format, ResolveFormat(scope, plan.copy.format.empty() ? location.stage.format
                                                                        : plan.copy.format));
  HELIOS_TRY(const gateway::ResultPtr target,
             scope.DescribeTable(plan.copy.table, plan.copy.columns));
  plan.columns = target->columns();
  plan.table = plan.copy.table;
  if (plan.table.size() == 3) plan.table.erase(plan.table.begin());
  HELIOS_TRY(plan.selection, SelectionOf(plan));
  if (plan.selection.list.empty() && plan.selection.picks.size() != plan.columns.size()) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("the query of COPY gives {} values for {} columns", plan.selection.picks.size(),
                 plan.columns.size());
  }
  if (!plan.selection.list.empty() && plan.copy.on_error == OnError::kContinue) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("ON_ERROR = CONTINUE is not supported where the query of COPY has expressions");
  }
  return plan;
}

// Loads one file. Thread safety and lifetime: as the scope.
class FileLoad {
 public:
  FileLoad(const Scope& scope, const CopyPlan& plan, const StagedFile& file, FileRows& rows,
           FileOutcome* outcome)
      : scope_(scope),
        plan_(plan),
        rows_(rows),
        picker_(plan.selection.picks, rows, plan.format.type, file.name),
        outcome_(*outcome) {}

  Status Run() {
    if (!plan_.selection.list.empty()) return RunQuery();
    HELIOS_TRY(outcome_.loaded, LoadRows(scope_, plan_.table, plan_.ColumnNames(),
                                         [&](TextRow* out) { return NextConverted(out); }));
    return Status::Ok();
  }

 private:
  Result<bool> NextPicked(TextRow* out) {
    Result<bool> has_row = rows_.Next(&row_);
    if (!has_row.ok()) return AtLine(std::move(has_row).status());
    if (*has_row) picker_.Take(row_, ++outcome_.parsed, out);
    return has_row;
  }

  Result<bool> NextConverted(TextRow* out) {
    while (true) {
      HELIOS_TRY(const bool has_row, NextPicked(out));
      if (!has_row) return false;
      const Status converted = ConvertRow(out);
      if (converted.ok()) return true;
      if (plan_.copy.on_error != OnError::kContinue) return AtLine(converted);
      outcome_.NoteError(converted, rows_.line());
    }
  }

  Status AtLine(Status error) const {
    error.mutable_info().context = fmt::format("line {}", rows_.line());
    return error;
  }

  Status ConvertRow(TextRow* out) const {
    const size_t wanted = plan_.format.parses_header ? rows_.columns().size() : out->size();
    if (plan_.format.type == FileFormat::Type::kCsv && plan_.format.checks_column_count &&
        plan_.copy.select_list.empty() && row_.size() != wanted) {
      return Error(ErrorCode::kBadCopyFileFormat)
          .Message(
              "Number of columns in file ({}) does not match that of the corresponding table "
              "({})",
              row_.size(), wanted)
          .Hint("ERROR_ON_COLUMN_COUNT_MISMATCH = FALSE in the file format lets that pass.");
    }
    for (size_t index = 0; index < out->size(); ++index) {
      const gateway::Column& column = plan_.columns[index];
      Status status = picker_.Convert(index, column.field.type.oid, &(*out)[index]);
      if (status.ok() && plan_.copy.on_error == OnError::kContinue) {
        status = CheckValue(column, (*out)[index]);
      }
      if (status.ok()) continue;
      status.mutable_info().column = column.field.name;
      return status;
    }
    return Status::Ok();
  }

  // What would end COPY FROM STDIN, found before the row is sent.
  Status CheckValue(const gateway::Column& column, const std::optional<std::string>& text) const {
    if (text.has_value()) {
      HELIOS_TRY(ValidateUtf8(*text));
      return ParseTextValue(column.field.type, *text, scope_.run.session().text_format()).status();
    }
    if (!column.is_not_null) return Status::Ok();
    return Error(ErrorCode::kNotNullViolation).Message("NULL result in a non-nullable column");
  }

  Status RunQuery() {
    Names names;
    std::vector<SqlType> types = picker_.types();
    // A list of constants alone still gives a row for each one of the file.
    if (types.empty()) types.push_back({type_oid::kText});
    while (names.size() < types.size()) names.push_back(fmt::format("c{}", names.size() + 1));
    ScratchTables tables(scope_);
    HELIOS_TRY(const Names table, tables.Add(names, types, [&](TextRow* out) {
      Result<bool> has_row = NextPicked(out);
      out->resize(names.size());
      return has_row;
    }));
    HELIOS_TRY(const gateway::ResultPtr result,
               scope_.Execute("INSERT INTO ? (?) SELECT ? FROM ?",
                              {NameTokens(plan_.table), NameTokens(plan_.ColumnNames(), ","),
                               plan_.selection.list, NameTokens(table)}));
    outcome_.loaded = result->facts().affected_rows.value_or(0);
    return Status::Ok();
  }

  const Scope& scope_;
  const CopyPlan& plan_;
  FileRows& rows_;
  const Picker picker_;
  FileOutcome& outcome_;
  TextRow row_;
};

Result<FileOutcome> LoadFile(const Scope& scope, const CopyPlan& plan, const StagedFile& file) {
  FileOutcome outcome;
  const auto load = [&]() -> Status {
    HELIOS_TRY(const std::unique_ptr<FileRows> rows,
               OpenRows(file, plan.format, scope.run.session().text_format()));
    return FileLoad(scope, plan, file, *rows, &outcome).Run();
  };
  const bool may_skip = plan.copy.on_error != OnError::kAbort;
  const Status loaded = may_skip ? scope.run.AllOrNone(load) : load();
  if (loaded.ok()) return outcome;
  if (!may_skip || !IsOfData(loaded)) return InFile(file, loaded);
  outcome.loaded = 0;
  outcome.NoteError(InFile(file, loaded), 0);
  return outcome;
}

Result<std::vector<FilePtr>> ChooseFiles(const Scope& scope, const CopyStatement& copy,
                                         const Location& location) {
  if (copy.files.empty()) return FilesAt(scope, location, copy.pattern);
  std::vector<FilePtr> chosen;
  for (const std::string& name : copy.files) {
    const bool lacks_slash = !location.prefix.empty() && !location.prefix.ends_with('/');
    const std::string path = location.prefix + (lacks_slash ? "/" : "") + name;
    HELIOS_TRY(const std::vector<FilePtr> files, FilesAt(scope, {location.stage, path}, ""));
    if (files.empty() || files.front()->name != path) {
      return Error(ErrorCode::kUndefinedFile).Message("Remote file '{}' was not found.", path);
    }
    if (std::ranges::count(chosen, files.front()) == 0) chosen.push_back(files.front());
  }
  return chosen;
}

// Changes when the table is replaced or truncated, after which Snowflake loads a file again.
Result<std::string> HistoryKeyOf(const Scope& scope, const Names& table) {
  HELIOS_TRY(const std::string storage,
             scope.Ask("SELECT pg_catalog.format('%s/%s', oid, relfilenode) FROM "
                       "pg_catalog.pg_class WHERE oid = pg_catalog.to_regclass($1)",
                       {sql::dialect::NameAsValue(table)}));
  return storage + "/" + scope.run.database();
}

TextRow ReportOf(std::string name, const FileOutcome& outcome, OnError on_error) {
  return {std::move(name),
          outcome.errors == 0   ? "LOADED"
          : outcome.loaded == 0 ? "LOAD_FAILED"
                                : "PARTIALLY_LOADED",
          std::to_string(outcome.parsed),
          std::to_string(outcome.loaded),
          std::to_string(on_error == OnError::kContinue ? outcome.parsed : 1),
          std::to_string(outcome.errors),
          outcome.first_error,
          outcome.first_line,
          std::nullopt,
          outcome.first_column};
}

Result<Answer> ReportAnswer(const Scope& scope, std::span<const TextRow> report) {
  if (report.empty())
    return scope.Say(StatementType::kCopy, "Copy executed with 0 files processed.");
  constexpr Oid kText = type_oid::kText;
  constexpr Oid kCount = type_oid::kInt8;
  return scope.Table(StatementType::kCopy,
                     {{"file", kText},
                      {"status", kText},
                      {"rows_parsed", kCount},
                      {"rows_loaded", kCount},
                      {"error_limit", kCount},
                      {"errors_seen", kCount},
                      {"first_error", kText},
                      {"first_error_line", kCount},
                      {"first_error_character", kCount},
                      {"first_error_column_name", kText}},
                     report);
}

}  // namespace

Result<Answer> RunCopyInto(const Scope& scope, Parser& parser) {
  HELIOS_TRY(CopyStatement copy, ReadCopyStatement(parser));
  HELIOS_TRY(const Location location, FindLocation(scope, copy.location));
  HELIOS_TRY(const CopyPlan plan, PlanCopy(scope, std::move(copy), location));
  HELIOS_TRY(const std::vector<FilePtr> files, ChooseFiles(scope, plan.copy, location));
  HELIOS_TRY(const std::string key, HistoryKeyOf(scope, plan.table));
  StageStore* stages = &scope.services.stages;
  const Oid role = scope.state.role();
  const uint64_t stage_id = location.stage.id;
  std::vector<TextRow> report;
  std::vector<FilePtr> loaded;
  HELIOS_TRY(scope.run.AllOrNone([&]() -> Status {
    for (const FilePtr& file : files) {
      if (!plan.copy.forces && stages->IsLoaded(role, stage_id, *file, key)) continue;
      HELIOS_TRY(const FileOutcome outcome, LoadFile(scope, plan, *file));
      report.push_back(ReportOf(location.ShownName(*file), outcome, plan.copy.on_error));
      if (outcome.errors == 0 || outcome.loaded > 0) loaded.push_back(file);
    }
    return Status::Ok();
  }));
  scope.state.work().on_commit.emplace_back([=, purges = plan.copy.purges] {
    for (const FilePtr& file : loaded) {
      stages->NoteLoaded(role, stage_id, *file, key);
      if (purges) stages->RemoveFile(role, stage_id, *file);
    }
  });
  return ReportAnswer(scope, report);
}

}  // namespace helios::protocol::snowflake
