#include "dialect/snowflake/statements/infer_schema.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/snowflake/statements/file_rows.h"
#include "dialect/snowflake/statements/locations.h"

namespace helios::protocol::snowflake {
namespace {

struct InferredColumn {
  std::string name, type, files;
};

void AddColumnsOf(const StagedFile& file, const FileRows& rows, bool ignores_case,
                  std::vector<InferredColumn>* columns) {
  for (const files::Column& column : rows.columns()) {
    const std::string name = ignores_case ? AsciiUpper(column.name) : column.name;
    const std::string type = TypeTextOf(gateway::ColumnOf({.type = column.type}));
    const auto known = std::ranges::find(*columns, name, &InferredColumn::name);
    if (known == columns->end()) {
      columns->push_back({name, type, file.name});
      continue;
    }
    known->files += ", " + file.name;
    // A column of NULLs alone reads as text, so another file's type tells more.
    if (known->type == "TEXT") known->type = type;
  }
}

}  // namespace

Result<gateway::ResultPtr> InferSchema(const Scope& scope, Parser& parser) {
  Options options;
  sql::dialect::ReadList(parser, [&] {
    const std::string name = AsciiUpper(parser.ReadLabel());
    parser.Expect(Word::kFatArrow);
    const bool is_text = parser.Is(TokenKind::kText);
    options[name] = {is_text ? parser.token().value : std::string(parser.token().text)};
    parser.Advance();
  });
  HELIOS_TRY(parser.error());
  HELIOS_TRY(const FileFormat format, ResolveFormat(scope, TakeFormatOptions(&options)));
  OptionReader reader(std::move(options), "INFER_SCHEMA");
  const std::string text = reader.Text("LOCATION");
  const bool ignores_case = reader.Bool("IGNORE_CASE", false);
  HELIOS_TRY(reader.Finish());
  if (format.type != FileFormat::Type::kParquet) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("INFER_SCHEMA of {} files is not supported", NameOf(format.type));
  }
  HELIOS_TRY(const Location location, FindLocation(scope, text));
  HELIOS_TRY(const std::vector<FilePtr> files, FilesAt(scope, location, ""));
  std::vector<InferredColumn> columns;
  for (const FilePtr& file : files) {
    const Result<std::unique_ptr<FileRows>> rows = OpenRows(*file, format, {});
    if (!rows.ok()) return InFile(*file, rows.status());
    AddColumnsOf(*file, **rows, ignores_case, &columns);
  }
  std::vector<TextRow> rows;
  for (const InferredColumn& column : columns) {
    rows.push_back({column.name, column.type, "true",
                    fmt::format("$1:{}::{}", QuotedName(SwapCase(column.name)), column.type),
                    column.files, std::to_string(rows.size())});
  }
  HELIOS_TRY(Answer answer, scope.Table(StatementType::kSelect,
                                        {{"COLUMN_NAME", type_oid::kText},
                                         {"TYPE", type_oid::kText},
                                         {"NULLABLE", type_oid::kBool},
                                         {"EXPRESSION", type_oid::kText},
                                         {"FILENAMES", type_oid::kText},
                                         {"ORDER_ID", type_oid::kInt8}},
                                        rows));
  return std::move(answer.result);
}

}  // namespace helios::protocol::snowflake
