#include "dialect/snowflake/statements/table_load.h"

#include "common/types/io.h"
#include "common/types/text.h"
#include "query/sql/deparse/deparse.h"

namespace helios::protocol::snowflake {
namespace {

constexpr size_t kCopyPieceBytes = size_t{256} << 10;

void AppendCopyText(std::string_view text, std::string* out) {
  for (const char c : text) {
    const char escape = c == '\\'   ? '\\'
                        : c == '\t' ? 't'
                        : c == '\n' ? 'n'
                        : c == '\r' ? 'r'
                                    : '\0';
    if (escape != '\0') out->push_back('\\');
    out->push_back(escape != '\0' ? escape : c);
  }
}

void AppendCopyLine(const TextRow& row, std::string* out) {
  for (const std::optional<std::string>& cell : row) {
    if (&cell != &row.front()) out->push_back('\t');
    if (cell.has_value()) {
      AppendCopyText(*cell, out);
    } else {
      out->append("\\N");
    }
  }
  out->push_back('\n');
}

}  // namespace

Result<uint64_t> LoadRows(const Scope& scope, const Names& table, const Names& columns,
                          const NextRow& next) {
  std::string list;
  for (const std::string& name : columns)
    list += (list.empty() ? "" : ", ") + QuoteIdentifier(name);
  TextRow row;
  bool has_more = true;
  const auto read = [&](std::string* data) -> Result<bool> {
    const size_t size_before = data->size();
    while (has_more && data->size() - size_before < kCopyPieceBytes) {
      HELIOS_TRY(has_more, next(&row));
      if (has_more) AppendCopyLine(row, data);
    }
    return data->size() > size_before;
  };
  const std::string sql =
      fmt::format("COPY {} ({}) FROM STDIN", sql::QuoteQualifiedName(table), list);
  HELIOS_TRY(const gateway::ResultPtr result, scope.run.ExecutePostgreSql(sql, read));
  return result->facts().affected_rows.value_or(0);
}

ScratchTables::~ScratchTables() {
  for (const Names& table : tables_) {
    // If this fails, the table goes with its transaction or its session.
    (void)scope_.Ask("DROP TABLE IF EXISTS " + sql::QuoteQualifiedName(table) + " CASCADE").ok();
  }
}

Result<std::string> ScratchTables::Add(const Names& columns, std::span<const SqlType> types,
                                       const NextRow& next) {
  const Names table = {"pg_temp",
                       fmt::format("helios_rows_{}", ++scope_.state.work().scratch_count)};
  std::string list;
  for (size_t index = 0; index < columns.size(); ++index) {
    list += fmt::format("{}{} {}", index == 0 ? "" : ", ", QuoteIdentifier(columns[index]),
                        FormatType(types[index], nullptr));
  }
  HELIOS_TRY(scope_.Ask(fmt::format("CREATE TEMPORARY TABLE {} ({})", table[1], list)));
  tables_.push_back(table);
  HELIOS_TRY(LoadRows(scope_, table, columns, next));
  return QuotedNames(table);
}

}  // namespace helios::protocol::snowflake
