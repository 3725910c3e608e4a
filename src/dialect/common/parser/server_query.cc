#include "dialect/common/parser/server_query.h"

#include <fmt/format.h>

#include "dialect/common/parser/expressions.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::dialect {

std::string QueryValues::Add(std::string text) {
  texts_.push_back(std::move(text));
  return fmt::format("${}", texts_.size());
}

void QueryValues::FillIn(ast::Statement& query) const {
  if (texts_.empty()) return;
  ast::ReplaceExprs(query, [this](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    return parameter == nullptr ? nullptr : MakeText(texts_.at(parameter->number - 1), -1);
  });
}

std::string NameAsValue(const ast::NameList& names) { return QuoteQualifiedName(names); }

Result<std::unique_ptr<ast::SelectStatement>> ParseServerQuery(const std::string& sql,
                                                               const QueryValues& values) {
  HELIOS_TRY(std::vector<RawStatement> parsed, ParseServerSql(sql));
  HELIOS_CHECK(parsed.size() == 1);
  values.FillIn(*parsed[0].statement);
  return std::unique_ptr<ast::SelectStatement>(
      &ast::As<ast::SelectStatement>(*parsed[0].statement.release()));
}

std::unique_ptr<ast::SelectStatement> MakeServerSelect(Parser& parser, const std::string& sql,
                                                       const QueryValues& values) {
  if (!parser.has_failed()) {
    auto query = ParseServerQuery(sql, values);
    if (query.ok()) return std::move(query).value();
    parser.Fail(std::move(query).status());
  }
  return Make<ast::SelectStatement>(-1);
}

std::unique_ptr<ast::FromSubquery> MakeServerTable(Parser& parser, const std::string& sql,
                                                   std::string alias, int location,
                                                   const QueryValues& values) {
  auto table = Make<ast::FromSubquery>(location);
  table->of_server = true;
  table->alias = std::make_unique<ast::Alias>();
  table->alias->name = std::move(alias);
  table->query = MakeServerSelect(parser, sql, values);
  return table;
}

}  // namespace helios::sql::dialect
