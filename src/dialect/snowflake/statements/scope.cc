#include "dialect/snowflake/statements/scope.h"

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/server_query.h"

namespace helios::protocol::snowflake {
namespace {

// Only the last % has to give back characters.
bool FitsLike(std::string_view text, std::string_view pattern) {
  size_t at = 0;
  size_t in_pattern = 0;
  std::optional<std::pair<size_t, size_t>> resume;
  while (at < text.size()) {
    const std::string_view rest = pattern.substr(in_pattern);
    const size_t escape = rest.size() > 1 && rest[0] == '\\' ? 1 : 0;
    if (rest.starts_with('%')) {
      resume = {at, ++in_pattern};
    } else if (!rest.empty() &&
               (rest[0] == '_' || AsciiLower(rest[escape]) == AsciiLower(text[at]))) {
      ++at;
      in_pattern += 1 + escape;
    } else if (resume.has_value()) {
      at = ++resume->first;
      in_pattern = resume->second;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('%', in_pattern) == std::string_view::npos;
}

}  // namespace

Result<Answer> Scope::Table(StatementType type, std::vector<std::pair<std::string, Oid>> columns,
                            std::span<const TextRow> rows) const {
  for (auto& column : columns) column.first = SwapCase(column.first);
  HELIOS_TRY(gateway::ResultPtr result, run.MakeResult(columns, rows));
  return Answer{.type = type, .result = std::move(result)};
}

Result<Answer> Scope::Say(StatementType type, std::string text) const {
  const TextRow row = {std::move(text)};
  return Table(type, {{"status", type_oid::kText}}, {&row, 1});
}

Result<std::string> Scope::Ask(const char* postgresql,
                               const std::vector<std::string>& values) const {
  sql::dialect::QueryValues given;
  for (const std::string& value : values) {
    HELIOS_TRY(ValidateUtf8(value));
    given.Add(value);
  }
  HELIOS_TRY(auto query, sql::dialect::ParseServerQuery(postgresql, given));
  HELIOS_TRY(const gateway::ResultPtr result, run.ExecuteOwn(std::move(query), postgresql));
  return FirstValueOf(*result);
}

Result<gateway::ResultPtr> Scope::Execute(const char* words,
                                          const std::vector<Tokens>& parts) const {
  HELIOS_TRY(const sql::ast::StatementPtr tree, SubstitutedText::Of(TokensOf(words, parts)).Read());
  return run.Execute(words, {}, tree.get());
}

Result<gateway::ResultPtr> Scope::DescribeTable(const Names& table, const Names& columns) const {
  static constexpr char kWords[] = "SELECT ? FROM ?";
  const Tokens list = columns.empty() ? TokensOf("*") : NameTokens(columns, ",");
  HELIOS_TRY(const sql::ast::StatementPtr tree,
             SubstitutedText::Of(TokensOf(kWords, {list, NameTokens(table)})).Read());
  return run.Describe(kWords, nullptr, tree.get());
}

Result<std::string> FirstValueOf(const gateway::StoredResult& result) {
  std::string text;
  if (result.row_count() == 0 || result.columns().empty()) return text;
  HELIOS_TRY(const gateway::Page page, result.ReadPage(0));
  if (!page.columns[0].IsNull(0)) AppendText(result.columns()[0], page.columns[0], 0, &text);
  return text;
}

void ReadLike(Parser& parser, size_t name_column, std::vector<TextRow>* rows) {
  if (!parser.Take("like")) return;
  const std::string pattern = parser.ReadText();
  std::erase_if(
      *rows, [&](const TextRow& row) { return !FitsLike(row[name_column].value_or(""), pattern); });
}

}  // namespace helios::protocol::snowflake
