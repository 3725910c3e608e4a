#include "dialect/snowflake/statements/table_load.h"

#include "dialect/common/parser/statement_nodes.h"
#include "query/sql/type_name.h"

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
  auto copy = std::make_unique<sql::ast::CopyStatement>();
  copy->relation = std::make_unique<sql::ast::RelationName>(sql::dialect::RelationNamed(table));
  copy->columns = columns;
  copy->from = true;
  HELIOS_TRY(const gateway::ResultPtr result,
             scope.run.ExecuteOwn(std::move(copy), "COPY FROM STDIN", read));
  return result->facts().affected_rows.value_or(0);
}

ScratchTables::~ScratchTables() {
  for (const Names& table : tables_) {
    auto drop = sql::dialect::MakeDrop(sql::ast::ObjectType::kTable,
                                       sql::dialect::ObjectNamed(table), /*if_exists=*/true);
    drop->behavior = sql::ast::DropBehavior::kCascade;
    // If this fails, the table goes with its transaction or its session.
    (void)scope_.run.ExecuteOwn(std::move(drop), "DROP TABLE").ok();
  }
}

Result<Names> ScratchTables::Add(const Names& columns, std::span<const SqlType> types,
                                 const NextRow& next) {
  Names table = {"pg_temp", fmt::format("helios_rows_{}", ++scope_.state.work().scratch_count)};
  auto create = std::make_unique<sql::ast::CreateTableStatement>();
  create->relation = {.name = table[1], .persistence = sql::ast::Persistence::kTemporary};
  for (size_t index = 0; index < columns.size(); ++index) {
    HELIOS_TRY(sql::ast::TypeName type, sql::NameOfType(types[index], nullptr));
    create->columns.push_back(
        {columns[index], std::make_unique<sql::ast::TypeName>(std::move(type))});
  }
  HELIOS_TRY(scope_.run.ExecuteOwn(std::move(create), "CREATE TEMPORARY TABLE"));
  tables_.push_back(table);
  HELIOS_TRY(LoadRows(scope_, table, columns, next));
  return table;
}

}  // namespace helios::protocol::snowflake
